import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  EffectError,
  fileStore,
  type PolicyTerms,
  StateError,
  type SwarmClient,
  type Ticket,
  type TicketRequest,
} from '@concordat/client';
import { CliError, EXIT } from '@concordat/tooling';
import { LoneMember } from '@concordat/tooling/testing';
import { until } from '@concordat/until';
import { Output } from '../output/output';
import { CapturedSurroundings } from '../testing/captured';
import { Run, type RunParts } from './run-once';

interface Changes extends Partial<Omit<RunParts, 'request'>> {
  readonly request?: Partial<TicketRequest>;
  /** The name of the store's directory. */
  readonly disk?: string;
  /** Stands for the command, and resolves with its exit code. */
  readonly work?: (ticket: Ticket) => Promise<number>;
}

const REQUEST = { kind: 'deploy', key: 'release 1', resource: 'web', arguments: { command: ['./deploy.sh'] } };

let folder: string;
let member: LoneMember;
let agent: SwarmClient;
let approver: SwarmClient;
let printed: CapturedSurroundings;
let runs: number;

const setPolicy = (terms: Partial<PolicyTerms> = {}): Promise<unknown> =>
  member.operator.tickets.setPolicy({
    ...{ name: 'deploy', kinds: ['deploy'], requesters: 'anybody', executors: [agent.tickets.id!], rule: 1 },
    ...{ approvers: [{ id: approver.tickets.id! }], ...terms },
  });
const tickets = async (): Promise<readonly Ticket[]> => (await approver.tickets.list()).tickets;
const prints = (text: string): Promise<unknown> => until(text, () => printed.errText.includes(text));

async function vote(approve = true): Promise<Ticket> {
  const isAwaited = ({ waiting_for: ids }: Ticket): boolean => ids.includes(approver.tickets.id!);
  const ticket = await until('a ticket waits', async () => (await tickets()).find(isAwaited));
  return approver.tickets.vote(ticket, approve, { reason: 'Friday' });
}

/** Resolves with the exit code, or with the code of an error from the client. */
async function run({ request, disk = 'disk', work, ...parts }: Changes = {}): Promise<number | string> {
  const output = new Output(printed, true);
  const effect: RunParts['effect'] = {
    end: undefined,
    async run(_, ticket) {
      runs++;
      effect.end = (await work?.(ticket)) ?? 0;
      if (effect.end !== 0) throw new EffectError('failed', `exit code ${effect.end}`);
    },
  };
  const running = new Run({
    ...{ swarm: agent, request: { ...REQUEST, ...request }, args: [], isNamed: true },
    ...{ effect, output, signal: new AbortController().signal, waitMs: undefined, timeoutMs: 60_000 },
    store: await fileStore(join(folder, disk)),
    command: (words, signer) => `${words.join(' ')} as ${signer}`,
    linkOf: () => undefined,
    ...parts,
  });
  return running.toEnd().catch((thrown: unknown) => {
    if (thrown instanceof StateError) return thrown.code;
    if (!(thrown instanceof CliError)) throw thrown;
    output.failure(thrown);
    return thrown.exitCode;
  });
}

/** Starts a ticket as a process on another machine would. */
async function startElsewhere(request: TicketRequest = REQUEST): Promise<Ticket> {
  const { id } = await agent.tickets.request(request);
  const { kind, resource, arguments: args, salt } = request;
  return agent.tickets.start(id, { kind, resource, arguments: args, salt, store: 'elsewhere' });
}

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'concordat-run-'));
  member = new LoneMember(undefined, Date.now());
  agent = member.client();
  approver = member.client();
  printed = new CapturedSurroundings();
  runs = 0;
  await setPolicy();
});
afterEach(async () => {
  await agent.close();
  rmSync(folder, { recursive: true });
});

describe('`ticket run` with an approver', () => {
  it.each([0, 3])('returns the exit code %d again after the disk, cost and key have changed', async (code) => {
    expect((await Promise.all([run({ work: () => Promise.resolve(code) }), vote()]))[0]).toBe(code);
    agent = member.client();
    await setPolicy();
    expect(await run({ disk: 'empty', request: { costMax: 9 } })).toBe(code);
    expect(runs).toBe(1);
    expect(printed.errText).toContain('"repeated"');
    expect(await run({ request: { arguments: { command: ['other'] } } })).toBe('KEY_REUSED');
  });

  it("prints the approver's reason for a rejection, and asks again only with --again", async () => {
    const [code, { id }] = await Promise.all([run(), vote(false)]);
    expect([code, await run()]).toEqual([EXIT.noLeave, EXIT.noLeave]);
    expect(printed.errText).toContain('rejects: Friday; use --again');
    expect(await run({ request: { again: id }, waitMs: 0 })).toBe(EXIT.stillWaiting);
  });

  it.each([
    [true, 'asked', 'left_open'],
    [false, 'revoked', 'revoked'],
  ])('leaves its ticket open after --wait only with --once (--once: %s)', async (isNamed, state, event) => {
    expect(await run({ isNamed, waitMs: 0 })).toBe(EXIT.stillWaiting);
    expect(await tickets()).toMatchObject([{ state }]);
    expect(printed.errText).toContain(`"event":"${event}"`);
  });

  it('needs one approval for two processes that wait with different stores', async () => {
    const first = run();
    await prints('"waiting"');
    printed = new CapturedSurroundings();
    const second = run({ disk: 'other' });
    await prints('"waiting"');
    await vote();
    expect([await first, await second, runs]).toEqual([0, 0, 1]);
  });

  it('asks again if the approver is replaced while it waits', async () => {
    const running = run();
    await prints('"waiting"');
    approver = member.client();
    await setPolicy();
    await vote();
    expect(await running).toBe(0);
  });

  it.each([undefined, 60_000])('asks again when a budget has room again (--wait: %s)', async (waitMs) => {
    const setLimit = (limit: number): Promise<unknown> => member.operator.tickets.setBudget('daily', limit);
    await setLimit(5);
    await setPolicy({ budget: 'daily' });
    const changes = { request: { costMax: 5 }, waitMs };
    const first = run(changes);
    await prints('"waiting"');
    await setLimit(4);
    await vote();
    await prints(waitMs === undefined ? 'when the budget has room' : 'over_budget');
    await setLimit(5);
    const last = waitMs === undefined ? run(changes) : first;
    await vote();
    expect([await first, await last]).toEqual([waitMs === undefined ? EXIT.noLeave : 0, 0]);
  });

  it('is refused under a budget until it has a cost, which may be 0', async () => {
    await member.operator.tickets.setBudget('daily', 5);
    await setPolicy({ budget: 'daily', rule: 0 });
    expect([await run(), runs]).toEqual(['INVALID_FIELD', 0]);
    expect([await run({ request: { costMax: 0 } }), runs]).toEqual([0, 1]);
  });

  it('keeps its approval while tickets are halted', async () => {
    await run({ waitMs: 0 });
    await vote();
    await member.operator.tickets.halt('all');
    expect(await run()).toBe('HALTED');
    expect(await tickets()).toMatchObject([{ state: 'granted' }]);
  });
});

describe('`ticket run` beside other runs', () => {
  beforeEach(() => setPolicy({ rule: 0, exclusive: true }));

  it('waits for a ticket that was started with another --store', async () => {
    const { id } = await startElsewhere();
    const running = run();
    await prints('started_elsewhere');
    await agent.tickets.finish(id, { outcome: 'failed', reason: 'exit code 3' });
    expect([await running, runs]).toEqual([3, 0]);
  });

  it('waits for a command that is still running although its ticket is marked "unsure"', async () => {
    let second: number | string | undefined;
    const work = async ({ id }: Ticket): Promise<number> => {
      await agent.tickets.finish(id, { outcome: 'unsure' });
      second = await run({ waitMs: 50 });
      return 0;
    };
    expect([await run({ work }), second, runs]).toEqual([0, EXIT.stillWaiting, 1]);
  });

  it('does not run while an equal command is unsure, also without --once, and succeeds after `done`', async () => {
    const { id } = await startElsewhere();
    await agent.tickets.finish(id, { outcome: 'unsure' });
    expect([await run(), await run({ isNamed: false, request: { key: 'random' } })]).toEqual([
      EXIT.unsure,
      EXIT.unsure,
    ]);
    expect(printed.errText).toContain(`ticket settle ${id} done as client`);
    await agent.tickets.finish(id, { outcome: 'done' });
    expect([await run(), runs]).toEqual([0, 0]);
  });

  it("returns the command's exit code if the report fails, and reports it in the next run", async () => {
    jest.spyOn(agent.tickets, 'finish').mockRejectedValueOnce(new StateError('UNKNOWN_OUTCOME', 'no response'));
    expect(await run({ work: () => Promise.resolve(3) })).toBe(3);
    expect(printed.errText).toContain('"unreported"');
    expect([await run(), runs]).toEqual([3, 1]);
    expect(await tickets()).toMatchObject([{ state: 'failed' }]);
  });

  it('starts when a busy resource is released, also after the watch history was compacted', async () => {
    const { id } = await startElsewhere({ ...REQUEST, key: 'other' });
    const watch = jest.spyOn(agent.tickets, 'watch').mockImplementationOnce(() => {
      throw new StateError('COMPACTED', 'gone');
    });
    const running = run();
    await until('the second watch', () => watch.mock.calls.length === 2);
    await agent.tickets.finish(id, { outcome: 'done' });
    expect(await running).toBe(0);
    expect(printed.errText.match(/"busy"/g)).toHaveLength(1);
  });
});

describe('`ticket run` after the swarm has forgotten its key', () => {
  it('returns the first exit code, and runs the command again only with --reuse', async () => {
    await setPolicy({ rule: 0, keep_ms: 500, remember_ms: 0 });
    await run({ work: () => Promise.resolve(3) });
    member.advance(1000);
    await setPolicy({ rule: 0 });
    expect([await run(), runs, await tickets()]).toEqual([3, 1, []]);
    expect([await run({ reuse: true }), runs]).toEqual([0, 2]);
  });
});
