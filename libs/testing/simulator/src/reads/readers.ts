// These clients only read, and never fall back to ordering. They therefore keep asking while the swarm cannot decide,
// which is when members have stale states.

import { isFailure, type Outcomes, type Result, type UnorderedRead } from '@concordat/shared-state';
import type { KeyOperation } from '../linearizability/history';
import type { Acting } from '../state/state-handler';
import { KINDS } from '../tickets/draws';
import type { UnorderedReads } from './unordered-reads';

/** The longest pause between two questions, in steps of the clients. */
const PAUSE_STEPS = 4;

function* pause({ stage }: UnorderedReads): Acting {
  for (let steps = stage.random.between(1, PAUSE_STEPS); steps > 0; steps--) yield;
}

/** Converts a read of the modelled keys for the linearizability checker. A list is a transaction that gets each key. */
function asKeyCall(
  read: UnorderedRead,
  result: Result,
  keys: readonly string[],
): Pick<KeyOperation, 'call' | 'answer'> | undefined {
  if (isFailure(result)) return undefined;
  if (read.op === 'get') return { call: read, answer: result };
  if (read.op !== 'list' || read.prefix !== 'k/' || read.limit !== undefined) return undefined;
  const { entries } = result as Outcomes['list'];
  const results = keys.map((key) => ({ entry: entries.find((entry) => entry.key === key) ?? null }));
  return {
    call: { op: 'txn', then: keys.map((key) => ({ op: 'get', key })) },
    answer: { revision: result.revision, succeeded: true, results },
  };
}

/** Reads keys, lists and the lock, and adds the reads of `keys` to `history`. */
export function* readState(reads: UnorderedReads, keys: readonly string[], history: KeyOperation[]): Acting {
  const { cluster, random } = reads.stage;
  const draw = (): UnorderedRead =>
    random.pick<UnorderedRead>([
      { op: 'get', key: random.pick(keys) },
      { op: 'get', key: random.pick(keys) },
      { op: 'list', prefix: 'k/' },
      { op: 'list', prefix: random.pick(['k/', 'l/']), limit: 2, keys_only: true },
      { op: 'get_lock', name: 'lock' },
    ]);
  for (;;) {
    yield* pause(reads);
    const asked = random.chance(0.2) ? [draw(), draw()] : [draw()];
    const startMs = cluster.elapsedMs;
    const results = (yield* reads.read(asked)) ?? [];
    for (const [index, result] of results.entries()) {
      const operation = asKeyCall(asked[index] as UnorderedRead, result, keys);
      if (operation !== undefined) history.push({ ...operation, startMs, endMs: cluster.elapsedMs });
    }
  }
}

/** Reads tickets, policies and halts. `ticketIds` returns the tickets that exist. */
export function* readTickets(reads: UnorderedReads, ticketIds: () => Iterable<number>): Acting {
  const { random } = reads.stage;
  for (;;) {
    yield* pause(reads);
    const ticket = random.pick([random.between(1, 20), ...ticketIds()]);
    const kind = random.pick(KINDS);
    const other = random.pick<UnorderedRead>([
      { op: 'find_ticket', kind, key: `deed-${random.between(1, 6)}` },
      { op: 'list_tickets', kind },
      { op: 'get_policy', name: kind },
      { op: 'list_policies' },
      { op: 'list_halts' },
    ]);
    yield* reads.read([random.chance(0.5) ? { op: 'get_ticket', ticket } : other]);
  }
}

/** Reads the keys, policies and halts that operators change. */
export function* readOperatorState(reads: UnorderedReads): Acting {
  const choices: readonly UnorderedRead[] = [
    { op: 'get', key: '~agent/key' },
    { op: 'list', prefix: '~agent/' },
    { op: 'list_policies' },
    { op: 'list_halts' },
  ];
  for (;;) yield* reads.read([reads.stage.random.pick(choices)]);
}
