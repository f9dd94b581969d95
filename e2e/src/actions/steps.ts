import type { PolicyTerms, Ticket } from '@concordat/client';
import { until } from '@concordat/until';
import type { Cell, Outcome } from './cell';
import type { Settings } from './drivers/driver';
import type { Family } from './entry-points';

export type Step = (cell: Cell) => unknown;

/** A value for all entry points, except for the families that have their own. */
type ByFamily<Value> = { readonly all: Value } & Partial<Readonly<Record<Family, Value>>>;
export type Expected = Outcome | ByFamily<Outcome>;

const outcomeFor = ({ family }: Cell, expected: Expected): Outcome =>
  typeof expected === 'string' ? expected : (expected[family] ?? expected.all);

export const steps =
  (...all: readonly Step[]): Step =>
  async (cell) => {
    for (const step of all) await step(cell);
  };

export const byFamily =
  (choices: ByFamily<readonly Step[]>): Step =>
  (cell) =>
    steps(...(choices[cell.family] ?? choices.all))(cell);

// The caller

/** Changes the settings of all later calls. */
export const use =
  (changes: Partial<Settings>): Step =>
  (cell) =>
    (cell.settings = { ...cell.settings, ...changes });

/** Changes the settings of the calls in one step. */
export const using =
  (changes: Partial<Settings>, step: Step): Step =>
  (cell) => {
    const { settings } = cell;
    return steps(use(changes), step, () => (cell.settings = settings))(cell);
  };

export const call =
  (expected: Expected, changes?: Partial<Settings>): Step =>
  (cell) =>
    cell.expectOutcome(cell.begin(changes), outcomeFor(cell, expected));

/** Begins a call that waits as long as necessary. `ends` checks its outcome. */
export const beginWaitingCall: Step = (cell) => (cell.background = cell.begin({ waits: true }));

/** Begins a call, and continues when the bank has paid but not responded. */
export const beginEffect: Step = async (cell) => {
  cell.bank.holdsNext = true;
  cell.background = cell.begin();
  let hasEnded = false;
  void cell.background.reply.then(({ text }) => {
    hasEnded = true;
    if (cell.bank.holdsNext) cell.text = text;
  });
  await until('the call reaches the bank or ends', () => hasEnded || !cell.bank.holdsNext);
  expect({ hasEnded }).toEqual({ hasEnded: false });
};

export const bankResponds: Step = ({ bank }) => bank.respond!();

export const ends =
  (outcome: Outcome): Step =>
  (cell) =>
    cell.expectOutcome(cell.background!, outcome);

/** Makes one call for each of the settings, at the same time. One call must run, and the others end meanwhile. */
export const race =
  (others: Expected, ...replicas: readonly Partial<Settings>[]): Step =>
  async (cell) => {
    const { bank } = cell;
    bank.holdsNext = true;
    const calls = replicas.map((changes) => cell.begin(changes));
    const pending = new Set(calls);
    for (const each of calls) void each.reply.then(() => pending.delete(each));
    await until('one call is at the bank, and the others have ended', () => !bank.holdsNext && pending.size === 1);
    const [winner] = pending;
    bank.respond!();
    await cell.expectOutcome(winner!, 'ran');
    for (const each of calls)
      if (each !== winner) await cell.expectOutcome({ ...each, paymentsBefore: 1 }, outcomeFor(cell, others));
  };

export const kill: Step = ({ driver }) => driver.kill();

/** Makes later calls with the current version, while the release's processes keep running. */
export const addUpgradedReplica = steps(use({ replica: 2 }), (cell) => (cell.installation = cell.shared.current));

export const upgrade = steps(kill, addUpgradedReplica);

// Approvers and operators

const newestTicket = (cell: Cell, state: Ticket['state']): Promise<Ticket> =>
  until(`the newest ticket is ${state}`, async () => {
    const [ticket] = await cell.tickets();
    return ticket?.state === state && ticket;
  });

export const untilTicketIs =
  (state: Ticket['state']): Step =>
  (cell) =>
    newestTicket(cell, state);

const vote =
  (isApproval: boolean, reason: string): Step =>
  async (cell) => {
    const approver = cell.as(cell.approver);
    const ticket = await until(`a ticket waits for ${cell.approver}`, async () =>
      (await cell.tickets()).find((each) => each.state === 'asked' && each.waiting_for.includes(approver.id!)),
    );
    await approver.vote(ticket, isApproval, { reason });
  };

export const approve = vote(true, '');
export const reject = (reason: string): Step => vote(false, reason);

export const policy =
  (terms: Partial<PolicyTerms>): Step =>
  (cell) =>
    cell.setPolicy(terms);

export const replaceApprover = steps((cell) => (cell.approver = 'bob'), policy({}));

export const budget =
  (limit: number): Step =>
  async (cell) => {
    await cell.as('operator').setBudget(cell.kind, limit);
    await cell.setPolicy({ budget: cell.kind });
  };

/** Has the effect of the policy's `settle_ms`. A short `settle_ms` would make the earlier steps depend on timing. */
export const markUnsure: Step = async (cell) => {
  const started = (await cell.tickets()).find(({ state }) => state === 'started');
  if (started !== undefined) await cell.as('executor').finish(started.id, { outcome: 'unsure' });
};

/** Pastes the command from the latest reply into a shell, at once unless the reply names a time. */
export const pasteSettleCommand =
  (outcome: 'done' | 'no_effect'): Step =>
  async ({ text, installation, swarm }) => {
    const command = new RegExp(`\`(concordat ticket settle \\d+ ${outcome}( [^\`]*)?)\``);
    expect(text).toMatch(command);
    const time = /\d{4}-\d\d-\d\dT[\d:.]+Z/.exec(text)?.[0];
    if (time !== undefined) await until(`it is ${time}`, () => Date.now() >= Date.parse(time));
    const shell = installation.shell(command.exec(text)![1]!, swarm.project);
    expect({ exitCode: await shell.exitCode, errors: shell.log }).toEqual({ exitCode: 0, errors: '' });
  };

export const moveToSuccessor = steps(kill, async (cell) => (cell.swarm = await cell.swarm.startSuccessor()));

// Checks

/** Checks the states of all tickets of the scenario, oldest first. */
export const tickets =
  (...states: readonly Ticket['state'][]): Step =>
  async (cell) =>
    expect((await cell.tickets()).map(({ state }) => state).reverse()).toEqual(states);

/** Checks that the newest ticket tells its approvers about the first one. */
export const showsFirstTicket: Step = async (cell) => {
  const all = await cell.tickets();
  const { id, state } = all.at(-1)!;
  expect(all[0]?.purpose).toContain(`ticket ${id}, ${state}`);
};

export const replyContains =
  (part: string): Step =>
  ({ text }) =>
    expect(text).toContain(part);
