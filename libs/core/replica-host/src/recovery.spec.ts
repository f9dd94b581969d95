import { Ledger } from '@concordat/consensus';
import {
  createEpochTable,
  Epochs,
  memberIndex,
  nodeId,
  portableHash,
  sequence,
  ZERO_DIGEST,
} from '@concordat/protocol';
import { encodeDurableRecord, type LogRecord } from '@concordat/records';
import type { EpochStart } from './ports';
import { recoverMember } from './recovery';
import { FakeDecisions } from './testing/fake-ports';
import { certificateFor } from './testing/messages';

const members = [1, 2, 3, 4].map((n) => ({
  nodeId: nodeId(`node-${n}`),
  publicKey: new Uint8Array(32).fill(n),
  weight: 1,
}));
const table = createEpochTable({ members });
const place = () => memberIndex(0);
const epochs = new Epochs(portableHash, table);
const stateBytes = new Ledger({
  hash: portableHash,
  swarmId: ZERO_DIGEST,
  epochs,
  committee: epochs.newest,
  executionVerifier: { verify: () => false, possesses: () => false, proves: () => false },
  modules: [],
}).encode();
const state = (n: number): LogRecord =>
  encodeDurableRecord({ kind: 'state', sequence: sequence(n), state: stateBytes });

/**
 * Runs recovery on these records, with a decision store that ends at `lastSequence` and contains the decisions in
 * `kept`.
 */
function recovering(records: LogRecord[], lastSequence: number, kept: number[] = [], readFails = false) {
  const journal: string[] = [];
  const decisions = Object.assign(new FakeDecisions(journal), { lastSequence });
  decisions.kept = kept.map((n) => ({ sequence: sequence(n), batch: undefined, certificate: certificateFor(n) }));
  decisions.reads.held = readFails;
  const outcomes: (EpochStart | Error)[] = [];
  const options = { hash: portableHash, genesis: table, memberIndexOf: place, records, tornTail: false, decisions };
  recoverMember(options, (outcome) => outcomes.push(outcome));
  if (readFails) decisions.reads.let(new Error('EIO'));
  return { outcomes, writes: journal.filter((line) => !line.startsWith('read')) };
}

describe('crash recovery of a member from its saved state and committed batches (decisions)', () => {
  it.each([
    { name: 'a state at the last stored decision', last: 64, kept: [], writes: [] },
    { name: 'a state and the decisions after it', last: 66, kept: [65, 66], writes: [] },
    {
      name: 'a state ahead of the stored decisions, and records the gap',
      last: 50,
      kept: [],
      writes: ['gap 51..64'],
    },
    {
      name: 'the older state if a transferred state did not become durable',
      last: 128,
      kept: [65],
      writes: ['reopen 66'],
    },
  ])('resumes from $name', ({ last, kept, writes }) => {
    const recovered = { state: { sequence: 64 }, decided: kept.map((n) => ({ sequence: n })) };
    expect(recovering([state(64)], last, kept)).toMatchObject({ outcomes: [{ recovered }], writes });
  });

  it('reports an unreadable decision store, and does not modify it', () => {
    expect(recovering([state(64)], 66, [65, 66], true)).toEqual({ outcomes: [new Error('EIO')], writes: [] });
  });

  it('rejects a state from an unknown epoch', () => {
    const strange = stateBytes.slice();
    strange[20] = (strange[20] ?? 0) ^ 1;
    const record = encodeDurableRecord({ kind: 'state', sequence: sequence(64), state: strange });
    expect(() => recovering([record], 64)).toThrow('the stored state belongs to an unknown epoch');
  });
});
