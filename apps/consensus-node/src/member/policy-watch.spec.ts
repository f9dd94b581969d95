import { PasskeyBench } from '@concordat/shared-state/testing';
import { POLICIES_PER_STEP, PolicyWatch } from './policy-watch';

let bench: PasskeyBench;
let watch: PolicyWatch;
let logged: object[];
let nowMs = 0;

function step(): number {
  watch.check((nowMs += 5_000));
  return watch.count;
}

beforeEach(() => {
  bench = new PasskeyBench();
  logged = [];
  const member = { now: () => bench.time, shared: { view: bench.state } };
  watch = new PolicyWatch(member as never, { warn: (fields) => logged.push(fields) });
});

it("reports a policy from its approver's expiry until it is repaired, and names it once, only in the log", () => {
  bench.revoke(bench.ticket);
  bench.policy({ rule: 1, approvers: [{ id: bench.alice.id }] });
  bench.run('n0', { ...bench.alice.admission('alice'), expires_at: bench.time + 1 });
  expect(step()).toBe(0);
  bench.time++;
  expect([step(), step(), logged]).toEqual([1, 1, [{ policy: 'payments' }]]);
  expect(JSON.stringify(watch.problems())).not.toContain('payments');
  bench.policy();
  expect([step(), watch.problems()]).toEqual([0, []]);
});

it('reports a waiting ticket for which the remaining approvers are too few', () => {
  bench.run('n0', { op: 'revoke_client', id: bench.alice.id });
  expect(step()).toBe(0);
  bench.vote(bench.ticket, 'bob', { approve: false });
  expect([step(), logged]).toEqual([1, [{ policy: 'payments', ticket: bench.ticket }]]);
});

it('examines a limited number of policies in one step', () => {
  bench.run('n0', { op: 'revoke_client', id: bench.alice.id });
  for (let index = 0; index <= POLICIES_PER_STEP; index++)
    bench.policy({ name: `a${index}`, kinds: [`a${index}`], rule: 1, approvers: [{ id: bench.alice.id }] });
  expect([step(), step()]).toEqual([POLICIES_PER_STEP, POLICIES_PER_STEP + 1]);
});
