import { join } from 'node:path';
import { type LogEntry, type TicketNote, isRunning, ticketNoteIn } from '@concordat/audit-log';
import { connect, type SwarmClient } from '@concordat/client';
import { genesisToJson } from '@concordat/protocol';
import { isFinal, type Ticket, type TicketState } from '@concordat/shared-state';
import { until } from '@concordat/until';
import { concordat } from './testing/command-line';
import { Executors, type Point } from './testing/executors';
import { type MemberProcess, Swarm } from './testing/swarm';

const AMOUNT = 90;
/**
 * The time after which a started ticket of the kind `brief` becomes `unsure`. A slow executor must reach its
 * effect before then. Tickets of the kind `patient` never become `unsure` during the test.
 */
const SETTLE_MS = 8_000;

let swarm: Swarm;
let logger: MemberProcess;
let executors: Executors;
let operator: SwarmClient;
let agent: SwarmClient;
let approver: SwarmClient;
let invoices = 0;

beforeAll(async () => {
  swarm = await Swarm.start({ engine: 'hotstuff' });
  ({ process: logger } = await swarm.createGuard('memory-logger', { HEAD_INTERVAL_MS: '500' }, 'logger'));
  logger.start();
  executors = new Executors(swarm);
  const reach = { servers: swarm.members.map(({ url }) => url), genesis: genesisToJson(swarm.genesis) };
  operator = await connect({ ...reach, privateKey: swarm.operator.privateKey });
  [agent, approver] = [await connect(reach), await connect(reach)];
  await operator.tickets.setBudget('money', 100_000);
  const terms = {
    ...({ requesters: 'anybody', budget: 'money', rule: 1 } as const),
    ...{ approvers: [{ id: approver.tickets.id! }], executors: [executors.id] },
  };
  await operator.tickets.setPolicy({ ...terms, name: 'patient', kinds: ['patient'], receipt_ms: 600_000 });
  await operator.tickets.setPolicy({ ...terms, name: 'brief', kinds: ['brief'], settle_ms: SETTLE_MS });
});
afterAll(async () => {
  await Promise.all([operator, agent, approver].map((client) => client.close()));
  await swarm.stop();
});

function asked(kind: string, more: { readonly lifeMs?: number } = {}): Promise<Ticket> {
  const invoice = ++invoices;
  const payment = { invoice, amount: AMOUNT, iban: 'DE00-private' };
  return agent.tickets.request({
    kind,
    key: `invoice-${String(invoice)}`,
    arguments: payment,
    costMax: AMOUNT,
    ...more,
  });
}
const granted = async (kind: string): Promise<Ticket> => approver.tickets.vote(await asked(kind), true);
/** Returns the ticket's state, and how many times its effect has run. */
const standing = async (ticket: Ticket): Promise<[TicketState, number]> => [
  (await agent.tickets.get(ticket.id)).state,
  executors.effectsOf(ticket),
];
const reached = (ticket: Ticket, state: TicketState): Promise<Ticket> =>
  agent.tickets.wait(ticket.id, { until: [state], waitMs: 60_000 });

describe("a client that is killed while executing a ticket's action, and restarts before the ticket times out", () => {
  it.each<[Point, [TicketState, number], object, [TicketState, number]]>([
    ['before the start', ['granted', 0], { repeated: false }, ['done', 1]],
    ['before the mark', ['started', 0], { repeated: false }, ['done', 1]],
    ['before the effect', ['started', 0], { code: 'UNSURE' }, ['started', 0]],
    ['before the result', ['started', 1], { code: 'UNSURE' }, ['started', 1]],
    ['before the finish', ['started', 1], { repeated: true }, ['done', 1]],
  ])(
    'never runs the action twice (killed %s; ticket state and run count after the kill: %j; retry result: %j)',
    async (point, left, answer, end) => {
      const ticket = await granted('patient');
      await executors.killAt(ticket, point);
      expect(await standing(ticket)).toEqual(left);
      expect(await executors.execute(ticket)).toMatchObject(answer);
      expect(await standing(ticket)).toEqual(end);
    },
  );

  it('does not repeat the action, even if its local record of executions was lost', async () => {
    const ticket = await granted('patient');
    await executors.killAt(ticket, 'before the result');
    expect(await executors.execute(ticket, { store: 'new-disk' })).toEqual({ code: 'WRONG_STATE' });
    expect(await standing(ticket)).toEqual(['started', 1]);
  });
});

describe("a client that is killed while executing a ticket's action, and restarts after the ticket has timed out", () => {
  const tickets = new Map<Point, Ticket>();
  beforeAll(async () => {
    for (const point of ['before the mark', 'before the effect', 'before the result', 'before the finish'] as const) {
      tickets.set(point, await granted('brief'));
      await executors.killAt(tickets.get(point)!, point);
    }
    for (const ticket of tickets.values()) await reached(ticket, 'unsure');
  });

  it.each<[Point, number, object, TicketState]>([
    ['before the mark', 0, { code: 'NO_EFFECT' }, 'no_effect'],
    ['before the finish', 1, { repeated: true }, 'done'],
  ])(
    'reports the outcome itself if its local records show whether the action ran (killed %s; runs: %i)',
    async (point, effects, answer, end) => {
      const ticket = tickets.get(point)!;
      expect(await standing(ticket)).toEqual(['unsure', effects]);
      expect(await executors.execute(ticket)).toMatchObject(answer);
      expect(await standing(ticket)).toEqual([end, effects]);
    },
  );

  it.each<[Point, number, 'no_effect' | 'done']>([
    ['before the effect', 0, 'no_effect'],
    ['before the result', 1, 'done'],
  ])(
    'leaves the outcome to an operator if its local records do not show whether the action ran (killed %s; runs: %i)',
    async (point, effects, outcome) => {
      const ticket = tickets.get(point)!;
      expect(await executors.execute(ticket)).toEqual({ code: 'UNSURE' });
      expect(await standing(ticket)).toEqual(['unsure', effects]);
      await operator.tickets.finish(ticket.id, { outcome });
      expect(await executors.execute(ticket)).toMatchObject({
        code: outcome === 'done' ? 'RESULT_UNAVAILABLE' : 'NO_EFFECT',
      });
      expect(await standing(ticket)).toEqual([outcome, effects]);
    },
  );
});

it('open tickets keep their budget reservations and deadlines after all members are killed', async () => {
  const [waiting, ready, begun] = [await asked('patient'), await granted('patient'), await granted('patient')];
  await executors.killAt(begun, 'before the finish');
  const all = (): Promise<unknown[]> =>
    Promise.all([agent.tickets.budgets(), ...[waiting, ready, begun].map(({ id }) => agent.tickets.get(id))]);
  const before = await all();
  const unheard = await asked('patient', { lifeMs: 1_000 });
  const processes = [...swarm.members, logger];
  await Promise.all(processes.map((each) => each.end('SIGKILL')));
  for (const each of processes) each.start();
  await swarm.healthy();

  expect((await reached(unheard, 'lapsed')).state).toBe('lapsed');
  expect(await all()).toEqual(before);
  await approver.tickets.vote(waiting, true);
  for (const ticket of [waiting, ready, begun]) {
    expect(await executors.execute(ticket)).toMatchObject({ repeated: ticket === begun });
    expect(await standing(ticket)).toEqual(['done', 1]);
  }
});

describe('tickets in the audit log', () => {
  const entries = async (): Promise<LogEntry[]> => {
    const all: LogEntry[] = [];
    for (let from: unknown = 0; typeof from === 'number';) {
      const { body } = await logger.get(`/api/v1/log/entries?from=${String(from)}`);
      all.push(...(body['entries'] as LogEntry[]));
      from = body['next'];
    }
    return all;
  };
  const notesThrough = (revision: number): Promise<TicketNote[]> =>
    until(`the log has revision ${String(revision)}`, async () => {
      const notes = (await entries())
        .flatMap(({ event }) => ticketNoteIn(event) ?? [])
        .filter(({ about }) => about !== 'access');
      return notes.some((note) => 'revision' in note && note.revision === revision) ? notes : undefined;
    });

  it('every ticket change is recorded once and in order, and has the arguments only once the ticket has started or ended', async () => {
    const { revision: last } = await operator.tickets.halt({ kind: 'brief' });
    const changes: object[] = [];
    for await (const change of agent.tickets.watch({ after: 0 })) {
      if ('ticket' in change) {
        const { revision, id, state, kind, digest, requester, executor, cost, fence } = change.ticket;
        changes.push({ about: 'ticket', revision, id, state, kind, digest, requester, executor, cost, fence });
      } else changes.push({ about: 'terms', ...change });
      if (change.revision === last) break;
    }
    expect(changes.length).toBeGreaterThan(3 * invoices);
    expect(await notesThrough(last)).toMatchObject(changes);
    for (const note of await notesThrough(last))
      expect(JSON.stringify(note).includes('DE00-private')).toBe(
        note.about === 'ticket' && (isRunning(note.state) || isFinal(note.state as TicketState)),
      );
  });

  it('ticket changes that the swarm discarded while the audit logger was down are logged as missing, and the log still verifies', async () => {
    await logger.end('SIGKILL');
    const { revision: missed } = await asked('patient');
    await operator.state.setLimits({ history_bytes: 0 });
    await operator.state.setLimits({ history_bytes: 100_000 });
    const { revision: kept } = await asked('patient');
    logger.start();
    // The dropped history could also have contained operators' changes. Their feed records its own gap, in any order.
    const notes = await until('the gap in the changes', async () => {
      const all = await notesThrough(kept);
      return ['change-gap', 'recovery'].every((kind) => all.some(({ about }) => about === kind)) ? all : undefined;
    });
    expect(notes.filter(({ about }) => about !== 'change-gap' && about !== 'request').slice(-5)).toMatchObject([
      { about: 'terms', name: 'halt/kind/brief' },
      { about: 'gap', from: missed, through: missed + 1 },
      { about: 'ticket', id: kept, state: 'asked' },
      { about: 'ticket', id: missed, state: 'asked', recovered: true },
      { about: 'recovery', from: missed, through: missed + 1 },
    ]);
    const verdict = await concordat(
      'audit',
      'log',
      'verify',
      '--server',
      logger.url,
      '--genesis',
      join(swarm.folder, 'genesis.json'),
    );
    expect(verdict).toMatchObject({ exitCode: 0, body: { holds: true } });
  });
});
