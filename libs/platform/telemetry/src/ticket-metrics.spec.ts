import {
  asciiBytes,
  clientId,
  Committee,
  createEpochTable,
  nodeId,
  portableHash as hash,
  signerKey,
  ZERO_DIGEST,
} from '@concordat/protocol';
import { encodeStateRequest, isFailure, SharedState, type StateRequest } from '@concordat/shared-state';
import { createMeters } from './meters';
import { createMetrics } from './metrics';
import { createTicketMetrics } from './ticket-metrics';

const keyOf = (name: string): Uint8Array => hash(asciiBytes(name));
const members = ['n0', 'n1', 'n2', 'n3'].map((name) => ({ nodeId: nodeId(name), publicKey: keyOf(name) }));
const signer = { kind: 'client', publicKey: keyOf('operator') } as const;
const committee = new Committee(createEpochTable({ members, operators: [signer.publicKey] }), hash);
const approvers = [{ id: clientId(hash, keyOf('approver')) }];
const ask = (kind: string, key: string, cost = 0): StateRequest => ({
  op: 'ask',
  kind,
  key,
  arguments: '1',
  cost_max: cost,
});

/**
 * Returns a state in which tickets of the kind `free` are granted immediately, and tickets of the kind `voted` wait for
 * votes.
 */
function stateOf() {
  const state = new SharedState({ hash, swarmId: ZERO_DIGEST, committee, verify: () => false });
  const run = (request: StateRequest, time = 0): number => {
    const result = state.executorOf({ signer, signerKey: signerKey(hash, signer) }, time)(encodeStateRequest(request));
    state.endBatch();
    if (isFailure(result)) throw new Error(result.message);
    return result.revision;
  };
  const terms = { op: 'set_policy', requesters: 'anybody', executors: [clientId(hash, signer.publicKey)] } as const;
  run({ op: 'set_budget', name: 'pay', limit: 100, window_ms: 60_000 });
  run({ ...terms, name: 'free', kinds: ['free'], rule: 0, budget: 'pay' });
  run({ ...terms, name: 'voted', kinds: ['voted'], rule: 1, approvers });
  const end = (key: string, cost: number, outcome: 'done' | 'unsure'): void => {
    const ticket = run(ask('free', key, cost));
    const { digest = '' } = state.tickets.registry.get(ticket) ?? {};
    run({ op: 'start', ticket, kind: 'free', resource: '', digest, store: 's' });
    run({ op: 'finish', ticket, outcome });
  };
  return { state, run, end };
}

/** Returns a function that scrapes the ticket series whose value is not 0. */
function scraper() {
  const meters = createMeters(undefined, { processMetrics: false });
  const metrics = createTicketMetrics(meters);
  return async ({ tickets }: SharedState, nowMs = 0): Promise<string[]> => {
    metrics.sample(tickets, nowMs);
    return (await meters.scrape()).body.split('\n').filter((line) => /^ticket\S+ [^0]/.test(line));
  };
}

describe('ticket metrics', () => {
  it('report open and ended tickets, the longest wait, spending budgets and emergency stops (halts)', async () => {
    const [{ state, run, end }, scrape] = [stateOf(), scraper()];
    end('a', 30, 'done');
    end('b', 20, 'unsure');
    run(ask('free', 'c', 5));
    run(ask('voted', 'd'), 2_000);
    run(ask('voted', 'e'), 5_000);
    run({ op: 'halt', scope: 'kind', name: 'voted' }, 5_000);
    expect(await scrape(state, 10_000)).toEqual([
      ...['tickets_open{state="asked"} 2', 'tickets_open{state="granted"} 1', 'tickets_open{state="unsure"} 1'],
      ...['tickets_oldest_asked_seconds 8', 'tickets_ended_total{state="done"} 1', 'ticket_halts{scope="kind"} 1'],
      'ticket_budget_limit{budget="pay"} 100',
      'ticket_budget_spent{budget="pay"} 30',
      'ticket_budget_reserved{budget="pay"} 25',
    ]);
    // The budget's time window has ended, so the spent amount is reported as 0, even though no request has arrived
    // since.
    expect((await scrape(state, 60_000)).join()).not.toContain('ticket_budget_spent');
  });

  it('show neither the name nor an amount of a budget in a public scrape', async () => {
    const { state, run, end } = stateOf();
    run({ op: 'set_budget', name: 'pay', limit: 500_000, window_ms: 60_000 });
    end('a', 129_900, 'done');
    const metrics = createMetrics();
    metrics.tickets.sample(state.tickets, 0);
    expect((await metrics.scrape(true)).body.match(/^ticket_budget.*/gm)).toEqual([
      'ticket_budget_limit{budget="#1"} 100',
      'ticket_budget_spent{budget="#1"} 26',
      'ticket_budget_reserved{budget="#1"} 0',
    ]);
  });

  it("count each finished ticket exactly once, even if a state transfer replaces the member's state between scrapes", async () => {
    const [first, second, scrape] = [stateOf(), stateOf(), scraper()];
    first.end('a', 0, 'done');
    await scrape(first.state);
    expect(await scrape(first.state)).toContain('tickets_ended_total{state="done"} 1');
    first.end('b', 0, 'done');
    second.end('c', 0, 'done');
    expect(await scrape(second.state)).toContain('tickets_ended_total{state="done"} 3');
  });

  it('export only the 32 budgets that are currently most used', async () => {
    const [{ state, run, end }, scrape] = [stateOf(), scraper()];
    const limits = async (nowMs: number) => (await scrape(state, nowMs)).filter((line) => line.includes('_limit'));
    for (let n = 0; n < 40; n++) run({ op: 'set_budget', name: `b${n}`, limit: 1 });
    end('a', 1, 'done');
    const [before, after] = [await limits(0), await limits(60_000)];
    expect([before.length, after.length]).toEqual([32, 32]);
    expect([before, after].map((lines) => lines.join().includes('"pay"'))).toEqual([true, false]);
  });
});
