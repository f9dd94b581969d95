import { type WatchedChange } from '@concordat/client';
import { canonicalJson } from '@concordat/protocol';
import { ApprovedOverrides } from './approved-overrides';
import { type OverridePorts, Overrides } from './overrides';

const NOW = 1_800_000_000_000;
const RECONCILE = { kind: 'members', command: { kind: 'reconcile' } };
const MAXIMUM = { kind: 'level', level: 'maximum' };
const applied = (revision: number, command: Record<string, unknown>, time = NOW): WatchedChange => ({
  ...{ id: 'id', revision, time, role: 'operator', approvers: ['a', 'b'] },
  change: { kind: 'override', command },
});

/** Returns a function that starts an orchestrator on this history, and the actions of all its runs. */
function swarmWith(history: readonly WatchedChange[], compacted = 0) {
  const actions: string[] = [];
  let executed = 0;
  const ports: Omit<OverridePorts, 'notes' | 'changes'> = {
    members: { command: () => Promise.resolve([{ node: 'n0', body: {}, refused: undefined }]) },
    chosenLevel: () => ({ level: 'minimal', at: NOW + 20_000 }),
    setLevel: () => undefined,
    report: ({ action, operator, done }) => {
      if (done) actions.push(`${action} by ${operator!}`);
    },
    now: () => NOW,
    monotonicMs: () => 0,
  };
  const nextPage = (from: number) => {
    const after = Math.max(from, compacted);
    const changes = history
      .filter(({ revision }) => revision > after)
      .map((each) => ({ kind: 'terms', key: '', revision: each.revision, value: JSON.stringify(each) }) as const);
    return Promise.resolve({ after, revision: 10, changes });
  };
  const start = (): ApprovedOverrides =>
    new ApprovedOverrides({
      pages: { nextPage },
      recordOf: (wanted) =>
        Promise.resolve(history.find(({ change }) => canonicalJson(change) === canonicalJson(wanted)) ?? null),
      executed,
      saveExecuted: (revision) => (executed = revision),
      execute: (command, record) => new Overrides(ports as OverridePorts).executeApproved(command, record),
      pause: () => Promise.resolve(),
    });
  return { actions, start };
}

it('the threat response service executes each operator-approved command exactly once, even across a restart', async () => {
  const { actions, start } = swarmWith([applied(2, MAXIMUM), applied(3, RECONCILE)]);
  const first = start();
  await Promise.all([first.poll(), first.outcomeAt(3)]);
  expect(await first.outcomeAt(2)).toEqual({ done: true, detail: 'maximum' });
  await start().poll();
  expect(actions).toEqual(['level by a, b', 'reconcile by a, b']);
});

it('the threat response service does not execute a manual command that operators approved more than a minute ago', async () => {
  const overrides = swarmWith([applied(2, RECONCILE, NOW - 60_001), applied(3, RECONCILE, NOW - 60_000)]).start();
  await expect(overrides.outcomeAt(2)).rejects.toThrow('more than 60 s ago');
  expect(await overrides.outcomeAt(3)).toMatchObject({ done: true });
});

it('the threat response service applies an operator-approved strictness setting exactly once, even if the members have compacted that part of their history', async () => {
  const { actions, start } = swarmWith([applied(2, MAXIMUM, 0)], 5);
  await start().poll();
  await start().poll();
  expect(actions).toEqual(['level by a, b']);
});

it('the threat response service reports an error and takes no action if an operator command is malformed or does not exist', async () => {
  const { actions, start } = swarmWith([applied(2, { kind: 'level', level: 'huge' })]);
  await expect(start().outcomeAt(2)).rejects.toThrow('must be a valid command');
  await expect(start().outcomeAt(99)).rejects.toThrow('no override of revision 99');
  expect(actions).toEqual([]);
});
