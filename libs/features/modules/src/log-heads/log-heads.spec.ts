import { encodeGrowth, LogChain, signHead, type LogEvent, RESTORES_MAX } from '@concordat/audit-log';
import type { Ledger } from '@concordat/consensus';
import { envelopeOf, nextEpochOf, testCommittee, testLedger, testSignature } from '@concordat/consensus/testing';
import { appoint, type KeySigner } from '@concordat/guards';
import {
  asciiBytes,
  createBatch,
  portableHash as hash,
  ZERO_DIGEST,
  Committee,
  type EpochTable,
  type Millis,
  type Sequence,
  type Signer,
} from '@concordat/protocol';
import { LOGS_MAX, type LogHeadsView } from './log-heads';
import { gateway } from '../testing/swarm-key';
import { STANDARD_MODULES } from '../standard-modules';
import { logHeadsModule } from './module';

const signerOf = (name: string): KeySigner => {
  const publicKey = hash(asciiBytes(name));
  return { publicKey, sign: (bytes) => testSignature(publicKey, bytes) };
};
const committee: Committee = testCommittee(4, { operators: [signerOf('operator').publicKey] });
const UNTIL = 50_000;
const event = (text: string): LogEvent => ({
  kind: 'proof',
  ...{ proof: hash(asciiBytes(text)).toHex(), member: 'n', fault: 'equivocation', epoch: 0 },
});

/** Returns a log of `size` entries. Different values of `past` give conflicting histories. */
function logOf(size: number, past = 'true'): LogChain {
  const chain = new LogChain(hash);
  for (let at = 0; at < size; at++) chain.append(event(`${past} ${String(at)}`), at, false);
  return chain;
}

interface Asked {
  readonly log?: string;
  readonly past?: string;
  /** The log size from which the consistency proof starts. */
  readonly from?: number;
  readonly by?: string;
  readonly until?: number;
  readonly key?: string;
  /** The name in the head, if it is not that of the logger. */
  readonly name?: string;
  readonly hasAppointment?: boolean;
}

/** Returns the value of a request that asks the members to order the head of an audit log with `size` entries. */
function growthOf(
  size: number,
  {
    log = 'logger',
    past,
    from = 0,
    by = 'operator',
    until = UNTIL,
    key = log,
    name = log,
    hasAppointment = true,
  }: Asked = {},
) {
  const { tree } = logOf(size, past);
  const { publicKey } = signerOf(log);
  return encodeGrowth({
    head: signHead(ZERO_DIGEST, { log: name, size, root: tree.root().toHex() }, { ...signerOf(key), publicKey }),
    ...(hasAppointment && {
      appointment: appoint(ZERO_DIGEST, { nodeId: log, role: 'memory-logger', publicKey, until }, signerOf(by)),
    }),
    proof: from === 0 ? [] : tree.consistency(from).map((each) => each.toHex()),
  });
}

/** A fixture that executes requests one at a time on a ledger. */
class Bench {
  ledger: Ledger = testLedger(committee, STANDARD_MODULES);
  private nonce = 0n;

  ask(value: Uint8Array, signer: Signer = gateway('node-0'), time = 1000): 'counts' | 'invalid' {
    const options = { category: 'log_head', value, signer, nonce: ++this.nonce, expiresAt: time + 1 } as const;
    const batch = createBatch(hash, time as Millis, [envelopeOf('A', options)]);
    const { outcomes } = this.ledger.execute((this.ledger.executed + 1) as Sequence, batch);
    return outcomes[0] === 0 ? 'counts' : 'invalid';
  }

  get heads(): LogHeadsView['all'] {
    return this.ledger.moduleView(logHeadsModule).all;
  }
}

/** Returns a fixture in which the members have ordered the head of an audit log with four entries. */
function witnessed(): Bench {
  const bench = new Bench();
  expect(bench.ask(growthOf(4))).toBe('counts');
  return bench;
}

describe("the replicated registry of audit logs' Merkle roots", () => {
  it("stores only a log's latest root, with the consensus sequence number at which it was recorded", () => {
    const bench = witnessed();
    expect(bench.ask(growthOf(9, { from: 4 }))).toBe('counts');
    expect(bench.heads).toEqual([{ log: 'logger', size: 9, root: logOf(9).tree.root().toHex(), sequence: 2 }]);
  });

  it('accepts a root submitted through a member, but not one submitted directly by a client', () => {
    const client = { kind: 'client', publicKey: hash(asciiBytes('client')) } as const;
    expect([new Bench().ask(growthOf(4), client), new Bench().ask(growthOf(4))]).toEqual(['invalid', 'counts']);
  });

  it('can check whether it would accept a root, without changing its state', () => {
    const { ledger } = witnessed();
    const before = ledger.encode();
    const turn = { signer: gateway('node-0'), time: 1000 as Millis, sequence: 2 as Sequence };
    expect(ledger.moduleView(logHeadsModule).refusalOf({ ...turn, value: growthOf(3) })).toEqual({
      refused: 'the log has 3 entries, but had 4 before',
    });
    expect(ledger.moduleView(logHeadsModule).refusalOf({ ...turn, value: growthOf(9, { from: 4 }) })).toBeUndefined();
    expect(ledger.encode()).toEqual(before);
  });

  it('rejects an additional log when it is full, but still accepts new roots for registered logs', () => {
    const bench = new Bench();
    for (let at = 0; at < LOGS_MAX; at++) expect(bench.ask(growthOf(1, { log: `log-${String(at)}` }))).toBe('counts');
    expect(bench.ask(growthOf(1, { log: 'one-more' }))).toBe('invalid');
    expect(bench.ask(growthOf(2, { log: 'log-0', from: 1 }))).toBe('counts');
  });
});

describe("recording an audit log's head (size and Merkle root) through consensus", () => {
  it.each([
    ['a log whose history was rewritten', growthOf(9, { from: 4, past: 'forged' })],
    ['another log of the same size', growthOf(4, { past: 'forged' })],
    ['a log that was rolled back', growthOf(3)],
    ['the same head again', growthOf(4)],
    ['a longer log without a proof', growthOf(9)],
    ['a logger that no operator appointed', growthOf(4, { log: 'other', by: 'other' })],
    ['a head that its logger did not sign', growthOf(9, { from: 4, key: 'thief' })],
    ['a logger whose appointment has expired', growthOf(9, { from: 4, until: 999 })],
    ['a malformed request', asciiBytes('{}')],
  ])('fails for %s', (_, value) => {
    const bench = witnessed();
    const { heads } = bench;
    expect(bench.ask(value)).toBe('invalid');
    expect(bench.heads).toEqual(heads);
  });
});

it('the recorded Merkle roots of audit logs are listed in a deterministic order and survive a restore of the state machine', () => {
  const [one, other] = [new Bench(), new Bench()];
  for (const log of ['a', 'b']) one.ask(growthOf(1, { log }));
  for (const log of ['b', 'a']) other.ask(growthOf(1, { log }));
  expect(one.heads.map(({ log }) => log)).toEqual(other.heads.map(({ log }) => log));
  const again = testLedger(committee, STANDARD_MODULES);
  again.restore(one.ledger.encode());
  expect([again.moduleView(logHeadsModule).all, again.encode()]).toEqual([one.heads, one.ledger.encode()]);
});

it('the recorded Merkle roots of audit logs survive a cluster reconfiguration', () => {
  const bench = witnessed();
  const { heads } = bench;
  bench.ledger = nextEpochOf(bench.ledger);
  expect(bench.heads).toEqual(heads);
  expect(bench.ask(growthOf(9, { past: 'forged' }))).toBe('invalid');
});

function benchWith(fields: Partial<EpochTable>, protocol = 3): Bench {
  const members = committee.table.members.map((member) => ({ ...member, protocol }));
  const bench = new Bench();
  bench.ledger = testLedger(new Committee({ ...committee.table, members, ...fields }, hash), STANDARD_MODULES);
  return bench;
}

it("in a cluster that requires two operators' approval, only audit loggers listed in the configuration can record Merkle roots", () => {
  const operators = ['operator', 'second'].map((name) => signerOf(name).publicKey);
  const guard = {
    nodeId: 'logger',
    role: 'memory-logger',
    publicKey: signerOf('logger').publicKey,
    until: UNTIL,
  } as const;
  const bench = benchWith({ operators, operatorThreshold: 2, guards: [guard] });
  expect(bench.ask(growthOf(1, { hasAppointment: false }))).toBe('counts');
  expect(bench.ask(growthOf(2, { from: 1, by: 'former operator' }))).toBe('counts');
  expect(bench.ask(growthOf(1, { name: 'other' }))).toBe('invalid');
  expect(bench.ask(growthOf(1, { log: 'other' }))).toBe('invalid');
  expect(bench.ask(growthOf(1, { log: 'other', hasAppointment: false }))).toBe('invalid');
});

describe('an audit log that is restored from a backup under a new, numbered name', () => {
  const restore = (count: number): Uint8Array => growthOf(2, { name: `logger_restored_${String(count)}` });
  function begun(protocol = 3): Bench {
    const bench = benchWith({}, protocol);
    bench.ask(growthOf(4));
    return bench;
  }

  it('prevents further Merkle roots from being recorded for the log that it replaces', () => {
    const bench = begun();
    expect([bench.ask(restore(1)), bench.ask(growthOf(9, { from: 4 }))]).toEqual(['counts', 'invalid']);
    expect(bench.heads).toMatchObject([{ log: 'logger', size: 4 }, { size: 2 }]);
  });

  it('is rejected if the number in its name is out of sequence or above the maximum', () => {
    const bench = begun();
    expect(bench.ask(restore(2))).toBe('invalid');
    for (let count = 1; count <= RESTORES_MAX; count++) expect(bench.ask(restore(count))).toBe('counts');
    expect(bench.ask(restore(RESTORES_MAX + 1))).toBe('invalid');
  });

  it('cannot be registered by a logging service other than the one that wrote the original log', () => {
    expect(begun().ask(growthOf(2, { log: 'other', name: 'logger_restored_1' }))).toBe('invalid');
  });

  it('is treated as unrelated to the original log in the older protocol version 2', () => {
    const bench = begun(2);
    const requests = [restore(1), growthOf(2, { log: 'logger_restored_1' }), growthOf(9, { from: 4 })];
    expect(requests.map((request) => bench.ask(request))).toEqual(['invalid', 'counts', 'counts']);
  });
});
