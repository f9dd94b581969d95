import { type PageAnswers } from './page-answers';
import { CHECKED_CHANGES_MAX, pageChanges } from './page-changes';

const CHECK = { loses_quorum: true, warning: 'no quorum', after: null };

function checksOf(kinds: readonly string[], check: () => Promise<unknown>) {
  const changes = kinds.map((kind, index) => ({ id: String(index), change: { kind } }));
  const ofMembers = (name: string) => (name === 'list_changes' ? Promise.resolve({ changes }) : check());
  return pageChanges({ ofMembers } as Pick<PageAnswers, 'ofMembers'>, {}).then(({ checks }) => checks);
}

it('checks the first changes of the member table, and no other changes', async () => {
  const checks = await checksOf(['override', ...Array<string>(CHECKED_CHANGES_MAX + 1).fill('leave')], () =>
    Promise.resolve(CHECK),
  );
  expect(Object.entries(checks ?? {})).toEqual(
    Array.from({ length: CHECKED_CHANGES_MAX }, (_, index) => [String(index + 1), CHECK]),
  );
});

it('lists a change that no member can check', async () => {
  expect(await checksOf(['leave'], () => Promise.reject(new Error('no member responds')))).toEqual({});
});
