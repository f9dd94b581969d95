import { LoneMember } from '@concordat/tooling/testing';
import { withEndAdvice } from './refusals';

it('an operator who settles a ticket while its receipt is valid learns when to retry', async () => {
  const member = new LoneMember();
  const { tickets } = member.client();
  const { tickets: operator } = member.operator;
  await operator.setPolicy({ name: 'pay', kinds: ['pay'], rule: 0, requesters: 'anybody', executors: [tickets.id!] });
  const action = { kind: 'pay', arguments: {} };
  const { id } = await tickets.start((await tickets.request({ ...action, key: 'k' })).id, { ...action, store: 's' });
  await tickets.finish(id, { outcome: 'unsure' });
  const error = await operator
    .finish(id, { outcome: 'done' })
    .catch((thrown: unknown) => withEndAdvice(thrown, ['ticket', 'settle'], String));
  expect(String(error)).toContain('Repeat this command after 1970-01-01T00:01:00.000Z');
});
