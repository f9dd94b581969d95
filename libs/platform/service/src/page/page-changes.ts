import { ANSWER_MS, type AnswerOf, type RequestOf } from '@concordat/api';
import { nativeHash } from '@concordat/crypto';
import { isTableChange, type OperatorChange, recordedChange } from '@concordat/shared-state';
import { type PageAnswers } from './page-answers';

/** The page polls, and each check makes a member ask all others. */
export const CHECKED_CHANGES_MAX = 8;

/** Returns a result page of the pending changes, with who could vote after each change of the member table. */
export async function pageChanges(
  answers: Pick<PageAnswers, 'ofMembers'>,
  request: RequestOf<'list_changes'>,
): Promise<AnswerOf<'get_page_changes'>> {
  const page = await answers.ofMembers('list_changes', request);
  const ofTable = page.changes.filter(({ change }) => isTableChange(change as OperatorChange));
  const checks = await Promise.all(
    ofTable.slice(0, CHECKED_CHANGES_MAX).map(({ id, change }) =>
      answers.ofMembers('check_change', { change }, { timeoutMs: ANSWER_MS }).then(
        (check) => [[id, check] as const],
        // The change is listed without its check.
        () => [],
      ),
    ),
  );
  return {
    ...page,
    // A module is unreadable as one JSON string, so the page shows its hash. `concordat operator change show` prints the code.
    changes: page.changes.map((pending) => ({
      ...pending,
      change: recordedChange(nativeHash, pending.change as OperatorChange),
    })),
    ...(ofTable.length > 0 && { checks: Object.fromEntries(checks.flat()) }),
  };
}
