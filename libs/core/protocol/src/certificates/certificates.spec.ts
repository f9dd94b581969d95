import * as fc from 'fast-check';
import {
  checkCheckpointCertificate,
  checkCommitCertificate,
  checkpointDigest,
  checkPreparedCertificate,
  type CheckpointCertificate,
  type CommitCertificate,
  type PreparedCertificate,
} from './certificates';
import { listedSignatures, type CertificateVerifier } from './quorum-signatures';
import { portableHash } from '../portable-hash';
import { NULL_DIGEST, purposeDigest, ZERO_DIGEST } from '../hash';
import { memberIndex, sequence, view } from '../ids';
import { createSwarm, someContent, someDigest, toyKeys, type TestSwarm } from '../testing/swarm';
import { statementBytes } from '../messages/statement';
import { Writer } from '../wire';

fc.configureGlobal({ ...fc.readConfigureGlobal(), numRuns: 200 });

const swarm = createSwarm();
const digest = someDigest('batch');
const slot = { view: 5, sequence: 16, digest };
// With four members, member 1 leads view 5.
const LEADER = 1;

/** Returns the reason why the certificate is invalid, or undefined if it is valid. */
const commit = (certificate: CommitCertificate, by: TestSwarm = swarm): string | undefined =>
  checkCommitCertificate(by.committee, portableHash, certificate, by.context)?.reason;
const prepared = (certificate: PreparedCertificate, by: TestSwarm = swarm): string | undefined =>
  checkPreparedCertificate(by.committee, certificate, by.context)?.reason;
const checkpoint = (certificate: CheckpointCertificate, by: TestSwarm = swarm): string | undefined =>
  checkCheckpointCertificate(by.committee, portableHash, certificate, by.context)?.reason;

/** Swarms that differ from the swarm under test, although their members have the same names and signing keys. */
const others: [what: string, other: TestSwarm][] = [
  ['another epoch', createSwarm({ epoch: 1 })],
  ['another swarm name', createSwarm({ name: 'other' })],
  ['another swarm of the same name and table', createSwarm({ random: someDigest('other random') })],
  ['another member table', createSwarm({ table: { clientsMax: 9 } })],
];

/** Returns a function that signs votes with this swarm's id and keys, but with a different member table hash. */
function underTable(tableHash = someDigest('other table')): TestSwarm['votes'] {
  const domain = { swarmId: swarm.id, tableHash };
  return (kind, at, senders) =>
    senders.map((sender) => ({
      sender: memberIndex(sender),
      signature: toyKeys.sign(`n${String(sender)}`, statementBytes(domain, swarm.statement(kind, sender, at))),
    }));
}

/**
 * Returns a function that signs votes with this swarm's id and member table hash, but with a different epoch number.
 */
const inEpoch =
  (epoch: number): TestSwarm['votes'] =>
  (kind, at, senders) =>
    senders.map((sender) => {
      const said = { ...swarm.statement(kind, sender, at), epoch: createSwarm({ epoch }).committee.epoch };
      return { sender: memberIndex(sender), signature: swarm.sign(said) };
    });

const unsigned = (member: number, what: string): string => `${what}: signature of member ${String(member)} is invalid`;

describe('PBFT commit certificates', () => {
  const good = swarm.commitCertificate(slot, [0, 2, 3]);
  const listed = listedSignatures(good.signatures);
  const signed = (signatures: CommitCertificate['signatures']): CommitCertificate => ({ ...good, signatures });

  it.each([[[0, 1, 2]], [[0, 2, 3]], [[1, 2, 3]], [[0, 1, 2, 3]]])(
    'are valid when signed by at least three of four members (signers: %s)',
    (senders) => expect(commit(swarm.commitCertificate(slot, senders))).toBeUndefined(),
  );

  it('are valid for the null batch', () =>
    expect(commit(swarm.commitCertificate({ ...slot, digest: NULL_DIGEST }, [0, 2, 3]))).toBeUndefined());

  const notSigned = unsigned(0, 'commit certificate');
  const rows: [what: string, certificate: CommitCertificate, reason: string][] = [
    ['an altered view', { ...good, view: view(6) }, notSigned],
    ['an altered sequence', { ...good, sequence: sequence(17) }, notSigned],
    ['an altered digest', { ...good, digest: someDigest('other') }, notSigned],
    ['the digest altered to the null batch', { ...good, digest: NULL_DIGEST }, notSigned],
    ['PREPARE signatures', signed(swarm.votes('prepare', slot, [0, 2, 3])), notSigned],
    ['PRE-PREPARE signatures', signed(swarm.votes('prePrepare', slot, [0, 2, 3])), notSigned],
    ['CHECKPOINT signatures', signed(swarm.votes('checkpoint', slot, [0, 2, 3])), notSigned],
    ['signatures in another epoch', signed(inEpoch(1)('commit', slot, [0, 2, 3])), notSigned],
    ['signatures for another member table', signed(underTable()('commit', slot, [0, 2, 3])), notSigned],
    [
      'a non-member signer',
      signed([...listed, ...swarm.votes('commit', slot, [4])]),
      'commit certificate: signer 4 is not a member',
    ],
    [
      'a duplicate signer',
      signed(swarm.votes('commit', slot, [0, 2, 2])),
      'commit certificate: signer 2 appears twice',
    ],
    [
      'a quorum plus a duplicate signer',
      signed(swarm.votes('commit', slot, [0, 2, 3, 3])),
      'commit certificate: signer 3 appears twice',
    ],
    [
      'one signer less than a quorum',
      signed(listed.slice(0, 2)),
      'commit certificate: the signers have a total weight of 2, which is below the quorum of 3',
    ],
    [
      'no signers',
      signed([]),
      'commit certificate: the signers have a total weight of 0, which is below the quorum of 3',
    ],
    [
      'a signature copied from another member',
      signed(listed.with(1, { ...listed[1]!, signature: listed[0]!.signature })),
      unsigned(2, 'commit certificate'),
    ],
    [
      'a quorum plus an invalid signature',
      signed([...listed.slice(0, 1), { sender: memberIndex(1), signature: new Uint8Array(64) }, ...listed.slice(1)]),
      unsigned(1, 'commit certificate'),
    ],
    ['an empty signature', signed(listed.with(0, { sender: memberIndex(0), signature: new Uint8Array(0) })), notSigned],
  ];
  it.each(rows)('are rejected with %s', (_, certificate, reason) => {
    expect(commit(certificate)).toBe(reason);
    expect(checkCommitCertificate(swarm.committee, portableHash, certificate, swarm.context)?.code).toBe(
      'bad_certificate',
    );
  });

  it.each(others)('are rejected if signed for %s', (_, other) => {
    const certificate = other.commitCertificate(slot, [0, 2, 3]);
    expect(commit(certificate, other)).toBeUndefined();
    expect(commit(certificate)).toBe(notSigned);
  });
});

describe('PBFT prepared certificates', () => {
  const good = swarm.preparedCertificate(slot, [0, 3]);
  const what = 'prepared certificate';
  const leaderless = "prepared certificate: the leader's signature is invalid";
  const notSigned = unsigned(0, what);
  const signed = (signatures: PreparedCertificate['signatures']): PreparedCertificate => ({ ...good, signatures });
  const led = (leaderSignature: Uint8Array): PreparedCertificate => ({ ...good, leaderSignature });
  const proposal = swarm.statement('prePrepare', LEADER, slot);

  it.each([[[0, 2]], [[0, 3]], [[2, 3]], [[0, 2, 3]]])(
    'are valid when signed by the leader and at least two of three backups (backups: %s)',
    (senders) => expect(prepared(swarm.preparedCertificate(slot, senders))).toBeUndefined(),
  );

  const rows: [what: string, certificate: PreparedCertificate, reason: string][] = [
    ['the view altered to another view of the same leader', { ...good, view: view(9) }, notSigned],
    ['the view altered to one that a signer leads', { ...good, view: view(4) }, `${what}: signer 0 appears twice`],
    ['the view altered to one with another leader', { ...good, view: view(6) }, notSigned],
    ['an altered sequence', { ...good, sequence: sequence(17) }, notSigned],
    ['an altered digest', { ...good, digest: someDigest('other') }, notSigned],
    ['COMMIT signatures', signed(swarm.votes('commit', slot, [0, 3])), notSigned],
    ['PRE-PREPAREs of backups', signed(swarm.votes('prePrepare', slot, [0, 3])), notSigned],
    ['signatures in another epoch', signed(inEpoch(1)('prepare', slot, [0, 3])), notSigned],
    ['signatures for another member table', signed(underTable()('prepare', slot, [0, 3])), notSigned],
    ['a non-member signer', signed(swarm.votes('prepare', slot, [0, 4])), `${what}: signer 4 is not a member`],
    ['a duplicate signer', signed(swarm.votes('prepare', slot, [0, 0])), `${what}: signer 0 appears twice`],
    ['the leader counted twice', signed(swarm.votes('prepare', slot, [0, LEADER])), `${what}: signer 1 appears twice`],
    [
      'one signer less than a quorum, counting the leader',
      signed(good.signatures.slice(0, 1)),
      `${what}: the signers have a total weight of 2, which is below the quorum of 3`,
    ],
    [
      "only the leader's signature",
      signed([]),
      `${what}: the signers have a total weight of 1, which is below the quorum of 3`,
    ],
    ["a PREPARE as the leader's proposal", led(swarm.sign({ ...proposal, kind: 'prepare' })), leaderless],
    ["a COMMIT as the leader's proposal", led(swarm.sign({ ...proposal, kind: 'commit' })), leaderless],
    [
      "the leader's proposal of another digest",
      led(swarm.sign({ ...proposal, digest: someDigest('other') })),
      leaderless,
    ],
    ["the leader's proposal of another sequence", led(swarm.sign({ ...proposal, sequence: sequence(17) })), leaderless],
    ["the leader's proposal in another view", led(swarm.sign({ ...proposal, view: view(9) })), leaderless],
    ["another member's proposal", led(swarm.sign({ ...proposal, sender: memberIndex(0) })), leaderless],
    ['no proposal', led(new Uint8Array(0)), leaderless],
  ];
  it.each(rows)('are rejected with %s', (_, certificate, reason) => expect(prepared(certificate)).toBe(reason));

  it.each(others)('are rejected if signed for %s', (_, other) => {
    const certificate = other.preparedCertificate(slot, [0, 3]);
    expect(prepared(certificate, other)).toBeUndefined();
    expect(prepared(certificate)).toBe(notSigned);
  });
});

describe('checkpoint certificates', () => {
  const content = someContent('state');
  const good = swarm.checkpointCertificate(16, content, [0, 2, 3]);
  const listed = listedSignatures(good.signatures);
  const what = 'checkpoint certificate';
  const notSigned = unsigned(0, what);
  const said = { view: 0, sequence: 16, digest: checkpointDigest(portableHash, sequence(16), content) };
  const signed = (signatures: CheckpointCertificate['signatures']): CheckpointCertificate => ({ ...good, signatures });
  const changed = (change: Partial<typeof content>): CheckpointCertificate => ({
    ...good,
    content: { ...content, ...change },
  });

  it('are valid when signed by a quorum', () => expect(checkpoint(good)).toBeUndefined());

  it("carry signatures that cover the sequence number, the state, the end of the epoch and the next epoch's membership", () => {
    const all = { stateDigest: digest, boundary: sequence(32), nextTableHash: someDigest('next') };
    const bytes = new Writer().u64(16).digest(digest).u64(32).digest(someDigest('next')).bytes();
    expect(checkpointDigest(portableHash, sequence(16), all)).toBe(purposeDigest(portableHash, 'checkpoint', bytes));
  });

  const rows: [what: string, certificate: CheckpointCertificate, reason: string][] = [
    [
      'sequence 0',
      { ...good, sequence: sequence(0) },
      `${what}: sequence 0 is too low: the epoch begins after sequence 0`,
    ],
    [
      'a sequence between two checkpoints',
      { ...good, sequence: sequence(17) },
      `${what}: sequence 17 is not a multiple of the checkpoint interval`,
    ],
    ['an altered sequence', { ...good, sequence: sequence(24) }, notSigned],
    ['an altered state digest', changed({ stateDigest: someDigest('other') }), notSigned],
    ['an altered epoch boundary', changed({ boundary: sequence(32) }), notSigned],
    ['an altered next member table', changed({ nextTableHash: someDigest('next') }), notSigned],
    [
      'the state digest and table hash swapped',
      changed({ stateDigest: ZERO_DIGEST, nextTableHash: content.stateDigest }),
      notSigned,
    ],
    ['COMMIT signatures', signed(swarm.votes('commit', said, [0, 2, 3])), notSigned],
    ['signatures for a non-zero view', signed(swarm.votes('checkpoint', { ...said, view: 1 }, [0, 2, 3])), notSigned],
    ['signatures in another epoch', signed(inEpoch(1)('checkpoint', said, [0, 2, 3])), notSigned],
    ['signatures for another member table', signed(underTable()('checkpoint', said, [0, 2, 3])), notSigned],
    ['a non-member signer', signed(swarm.votes('checkpoint', said, [0, 2, 4])), `${what}: signer 4 is not a member`],
    ['a duplicate signer', signed(swarm.votes('checkpoint', said, [0, 0, 2])), `${what}: signer 0 appears twice`],
    [
      'one signer less than a quorum',
      signed(listed.slice(1)),
      `${what}: the signers have a total weight of 2, which is below the quorum of 3`,
    ],
  ];
  it.each(rows)('are rejected with %s', (_, certificate, reason) => expect(checkpoint(certificate)).toBe(reason));

  it.each(others)('are rejected if signed for %s', (_, other) => {
    const certificate = other.checkpointCertificate(16, content, [0, 2, 3]);
    expect(checkpoint(certificate, other)).toBeUndefined();
    expect(checkpoint(certificate)).toBe(notSigned);
  });
});

describe('weighted quorums', () => {
  /** The total weight is 10 and the faulty weight is at most 2, so a quorum needs a weight above 6. */
  const even = createSwarm({ weights: [2, 2, 2, 2, 1, 1] });
  const at = { ...slot, view: 0 };

  it('require more than (total weight + faulty weight) / 2', () => {
    expect(commit(even.commitCertificate(at, [0, 1, 2]), even)).toBe(
      'commit certificate: the signers have a total weight of 6, which is below the quorum of 7',
    );
    expect(commit(even.commitCertificate(at, [1, 2, 4, 5]), even)).toBe(
      'commit certificate: the signers have a total weight of 6, which is below the quorum of 7',
    );
    expect(commit(even.commitCertificate(at, [0, 1, 2, 4]), even)).toBeUndefined();
    expect(prepared(even.preparedCertificate(at, [1, 2]), even)).toBe(
      'prepared certificate: the signers have a total weight of 6, which is below the quorum of 7',
    );
    expect(prepared(even.preparedCertificate(at, [1, 2, 5]), even)).toBeUndefined();
  });

  it('depend on the weight of the signers, not on their number', () => {
    const heavy = createSwarm({ weights: [5, 5, 5, 1, 1, 1], table: { f: 1 } });
    expect(heavy.committee.quorumWeight).toBe(12);
    expect(commit(heavy.commitCertificate(at, [0, 1, 3]), heavy)).toBe(
      'commit certificate: the signers have a total weight of 11, which is below the quorum of 12',
    );
    expect(commit(heavy.commitCertificate(at, [0, 3, 4, 5]), heavy)).toBe(
      'commit certificate: the signers have a total weight of 8, which is below the quorum of 12',
    );
    expect(commit(heavy.commitCertificate(at, [0, 1, 3, 4]), heavy)).toBeUndefined();
  });

  it('require 6 of 9 equal members when f = 2, so 2f + 1 is not enough', () => {
    const nine = createSwarm({ n: 9 });
    expect(nine.committee.f).toBe(2);
    expect(commit(nine.commitCertificate(at, [0, 1, 2, 3, 4, 5]), nine)).toBeUndefined();
    expect(commit(nine.commitCertificate(at, [0, 1, 2, 3, 4]), nine)).toBe(
      'commit certificate: the signers have a total weight of 5, which is below the quorum of 6',
    );
  });

  it('need at most two thirds of the total weight, if that total is divisible by three', async () => {
    const weights = fc.array(fc.integer({ min: 1, max: 30 }), { minLength: 1, maxLength: 12 });
    await fc.assert(
      fc.property(weights, fc.nat(3), (chosen, f) => {
        const faulty = chosen
          .toSorted((a, b) => b - a)
          .slice(0, f)
          .reduce((sum, weight) => sum + weight, 0);
        const total = chosen.reduce((sum, weight) => sum + weight, 0);
        fc.pre(3 * faulty < total && chosen.length >= 3 * f + 1 && total % 3 === 0);
        expect((2 * total) / 3).toBeGreaterThanOrEqual(
          createSwarm({ weights: chosen, table: { f } }).committee.quorumWeight,
        );
      }),
      { numRuns: 40 },
    );
  });
});

describe('the quorum certificate verifier', () => {
  const counted = (): { verify: CertificateVerifier; count: () => number } => {
    let count = 0;
    return {
      verify: {
        ...swarm.context,
        verifyStatement(statement, signature) {
          count++;
          return swarm.context.verifyStatement(statement, signature);
        },
      },
      count: () => count,
    };
  };

  it('verifies no signature if the signers are too few, unknown or duplicated', () => {
    const { verify, count } = counted();
    for (const senders of [
      [0, 2],
      [0, 2, 4],
      [0, 2, 2],
    ])
      expect(
        checkCommitCertificate(swarm.committee, portableHash, swarm.commitCertificate(slot, senders), verify),
      ).toBeDefined();
    for (const senders of [[0], [0, 4], [0, LEADER]])
      expect(checkPreparedCertificate(swarm.committee, swarm.preparedCertificate(slot, senders), verify)).toBeDefined();
    expect(count()).toBe(0);
  });

  it('verifies each signature of a valid certificate once', () => {
    const { verify, count } = counted();
    expect(
      checkCommitCertificate(swarm.committee, portableHash, swarm.commitCertificate(slot, [0, 1, 2, 3]), verify),
    ).toBeUndefined();
    expect(count()).toBe(4);
    expect(checkPreparedCertificate(swarm.committee, swarm.preparedCertificate(slot, [0, 2]), verify)).toBeUndefined();
    expect(count()).toBe(7);
  });
});

it('a commit certificate is rejected if one bit is flipped in any signature', async () => {
  const certificate = swarm.commitCertificate(slot, [0, 2, 3]);
  const listed = listedSignatures(certificate.signatures);
  await fc.assert(
    fc.property(fc.nat(2), fc.nat(63), fc.nat(7), (which, byte, bit) => {
      const vote = listed[which]!;
      const signature = vote.signature.with(byte, vote.signature[byte]! ^ (1 << bit));
      const signatures = listed.with(which, { ...vote, signature });
      expect(commit({ ...certificate, signatures })).toBe(unsigned(vote.sender, 'commit certificate'));
    }),
  );
});
