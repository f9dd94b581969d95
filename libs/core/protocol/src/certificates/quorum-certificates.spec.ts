import type { QuorumCertificate, TimeoutCertificate, TimeoutSignature, ViewProof } from './linear-certificates';
import { portableHash } from '../portable-hash';
import { NULL_DIGEST } from '../hash';
import { memberIndex, sequence, view } from '../ids';
import type { BlockProposal, Timeout } from '../messages/messages';
import {
  checkProposal,
  checkQuorumCertificate,
  checkTimeout,
  checkTimeoutCertificate,
  checkViewProof,
  rootOf,
  timeoutDigest,
} from './quorum-certificates';
import { forgedTimeout, Forger, type Lie } from '../testing/forger';
import { createSwarm, someDigest, type Named, type Slot, type TestSwarm } from '../testing/swarm';

const swarm = createSwarm({ engine: 'hotstuff' });
const isolating = createSwarm({ engine: 'hotstuff', isolated: [3] });
const later = createSwarm({ engine: 'hotstuff', epoch: 1, baseSequence: 16 });
const forger = new Forger(swarm);
const { root } = swarm;
const block = { view: 5, sequence: 9, digest: someDigest('block') };
const other = { ...block, digest: someDigest('other') };

/** Ways in which forged signatures can differ from the statement that the certificate claims. */
const lies: [what: string, lie: Lie][] = [
  ['a COMMIT', { code: 3 }],
  ['a proposal', { code: 15 }],
  ['another epoch', { epoch: 1 }],
  ['another member table', { tableHash: someDigest('table') }],
  ['another swarm', { swarmId: someDigest('swarm') }],
  ['the key of another member', { key: 1 }],
];

const certificate = (
  { view: inView, sequence: height, digest }: Slot,
  signatures: QuorumCertificate['signatures'],
) => ({
  view: view(inView),
  sequence: sequence(height),
  digest,
  signatures,
});

describe('HotStuff quorum certificates', () => {
  const what = 'quorum certificate';
  const check = (signatures: QuorumCertificate['signatures'], slot: Slot = block, by: TestSwarm = swarm) =>
    checkQuorumCertificate(by.committee, certificate(slot, signatures), by.context);
  const reason = (...args: Parameters<typeof check>): string | undefined => check(...args)?.reason;

  it.each([[[0, 1, 2]], [[0, 2, 3]], [[1, 2, 3]], [[0, 1, 2, 3]]])(
    'are valid when signed by a quorum (signers: %s)',
    (senders) => expect(check(forger.votes(senders, block))).toBeUndefined(),
  );

  const rows: [what: string, signatures: QuorumCertificate['signatures'], reason: string][] = [
    ['a duplicate signer', forger.votes([0, 2, 2], block), `${what}: signer 2 appears twice`],
    ['a quorum plus a duplicate signer', forger.votes([0, 1, 2, 2], block), `${what}: signer 2 appears twice`],
    ['a non-member signer', forger.votes([0, 1, 2, 4], block), `${what}: signer 4 is not a member`],
    [
      'one signer less than a quorum',
      forger.votes([1, 3], block),
      `${what}: the signers have a total weight of 2, which is below the quorum of 3`,
    ],
    ['no signers', [], `${what}: the signers have a total weight of 0, which is below the quorum of 3`],
    ...lies.map(([name, lie]): [string, QuorumCertificate['signatures'], string] => [
      `signatures of ${name}`,
      forger.votes([0, 2, 3], block, lie),
      `${what}: signature of member 0 is invalid`,
    ]),
    [
      'a quorum plus a vote for another block',
      [...forger.votes([0, 1, 2], block), forger.vote(3, other)],
      `${what}: signature of member 3 is invalid`,
    ],
    [
      'one vote in another view',
      [...forger.votes([0, 1], block), forger.vote(2, { ...block, view: 6 })],
      `${what}: signature of member 2 is invalid`,
    ],
    [
      'one vote at another height',
      [forger.vote(0, { ...block, sequence: 10 }), ...forger.votes([1, 2], block)],
      `${what}: signature of member 0 is invalid`,
    ],
    [
      'an empty signature',
      [...forger.votes([0, 1], block), { sender: memberIndex(3), signature: new Uint8Array(0) }],
      `${what}: signature of member 3 is invalid`,
    ],
  ];
  it.each(rows)('are rejected with %s', (_, signatures, expected) =>
    expect(check(signatures)).toMatchObject({ code: 'bad_certificate', reason: expected }),
  );

  it('allow a signer that is excluded as Byzantine, but do not count it towards the quorum', () => {
    const by = new Forger(isolating);
    expect(reason(by.votes([0, 1, 3], block), block, isolating)).toBe(
      `${what}: the signers have a total weight of 2, which is below the quorum of 3`,
    );
    expect(reason(by.votes([0, 1, 2, 3], block), block, isolating)).toBeUndefined();
  });

  it('are valid only for blocks after the start of the epoch', () => {
    const by = new Forger(later);
    const [at, above] = [16, 17].map((height) => ({ ...block, sequence: height })) as [Slot, Slot];
    expect(reason(by.votes([0, 1, 2], at), at, later)).toBe(
      `${what}: sequence 16 is too low: the epoch begins after sequence 16`,
    );
    expect(reason(by.votes([0, 1, 2], above), above, later)).toBeUndefined();
  });
});

describe('HotStuff timeout certificates', () => {
  const what = 'timeout certificate';
  const highest = { view: 5, digest: block.digest };
  const older = { view: 3, digest: someDigest('older') };
  const check = (timeouts: readonly TimeoutSignature[], by: TestSwarm = swarm) =>
    checkTimeoutCertificate(by.committee, portableHash, { view: view(7), timeouts }, by.context);
  const all = (senders: readonly number[], lie: Lie = {}): TimeoutSignature[] =>
    senders.map((sender) => forger.timeout(sender, highest, { view: 7 }, lie));

  it('carry signatures that each cover the highest certified block known to that signer', () =>
    expect(timeoutDigest(portableHash, { view: view(5), digest: block.digest })).toBe(forgedTimeout(highest)));

  it('are valid with a quorum, even if the signers report different highest blocks', () => {
    expect(check(all([0, 1, 3]))).toBeUndefined();
    const mixed = [
      forger.timeout(0, root, { view: 7 }),
      forger.timeout(2, older, { view: 7 }),
      forger.timeout(3, highest, { view: 7 }),
    ];
    expect(check(mixed)).toBeUndefined();
  });

  const rows: [what: string, timeouts: readonly TimeoutSignature[], reason: string][] = [
    ['a duplicate signer', all([0, 2, 2]), `${what}: signer 2 appears twice`],
    [
      'a duplicate signer that reports different blocks',
      [...all([0, 1, 2]), forger.timeout(2, older, { view: 7 })],
      `${what}: signer 2 appears twice`,
    ],
    ['a non-member signer', all([0, 1, 2, 4]), `${what}: signer 4 is not a member`],
    [
      'one signer less than a quorum',
      all([0, 3]),
      `${what}: the signers have a total weight of 2, which is below the quorum of 3`,
    ],
    ['no signers', [], `${what}: the signers have a total weight of 0, which is below the quorum of 3`],
    ...lies.map(([name, lie]): [string, readonly TimeoutSignature[], string] => [
      `signatures of ${name}`,
      all([0, 2, 3], lie),
      `${what}: signature of member 0 is invalid`,
    ]),
    ['VOTE signatures', all([0, 2, 3], { code: 16 }), `${what}: signature of member 0 is invalid`],
    [
      'a TIMEOUT for another view',
      [...all([0, 1]), forger.timeout(2, highest, { view: 8 })],
      `${what}: signature of member 2 is invalid`,
    ],
    [
      'a TIMEOUT whose block digest was altered',
      [...all([0, 1]), forger.timeout(2, highest, { view: 7, highest: { ...highest, digest: other.digest } })],
      `${what}: signature of member 2 is invalid`,
    ],
    [
      'a TIMEOUT whose block was replaced with an older one',
      [...all([0, 1]), forger.timeout(2, older, { view: 7, highest })],
      `${what}: signature of member 2 is invalid`,
    ],
    [
      'a TIMEOUT whose block view was altered',
      [...all([0, 1]), forger.timeout(2, { ...highest, view: 4 }, { view: 7, highest })],
      `${what}: signature of member 2 is invalid`,
    ],
  ];
  it.each(rows)('are rejected with %s', (_, timeouts, expected) =>
    expect(check(timeouts)).toMatchObject({ code: 'bad_certificate', reason: expected }),
  );

  it('allow a signer that is excluded as Byzantine, but do not count it towards the quorum', () => {
    const by = new Forger(isolating);
    const given = (senders: readonly number[]) => senders.map((sender) => by.timeout(sender, highest, { view: 7 }));
    expect(check(given([0, 1, 3]), isolating)?.reason).toBe(
      `${what}: the signers have a total weight of 2, which is below the quorum of 3`,
    );
    expect(check(given([0, 1, 2, 3]), isolating)).toBeUndefined();
  });
});

const justifyOf = (slot: Slot, senders: readonly number[] = [0, 1, 2]): QuorumCertificate =>
  certificate(slot, forger.votes(senders, slot));
const timeoutsOf = (inView: number, ...named: readonly Named[]): TimeoutCertificate => ({
  view: view(inView),
  timeouts: named.map((highest, sender) => forger.timeout(sender, highest, { view: inView })),
});
const named: Named = { view: block.view, digest: block.digest };
const justify = justifyOf(block);
const older: Named = { view: 3, digest: someDigest('older') };
const newer: Named = { view: 6, digest: someDigest('newer') };

describe('proof that a HotStuff view has started', () => {
  const check = (inView: number, proof: Partial<ViewProof>) =>
    checkViewProof(
      swarm.committee,
      portableHash,
      view(inView),
      { justify: undefined, timeouts: undefined, ...proof },
      swarm.context,
    );

  const good: [what: string, view: number, proof: Partial<ViewProof>][] = [
    ['for view 1 without any certificate', 1, {}],
    ['with a quorum certificate for the previous view', 6, { justify }],
    ['with a timeout certificate for the previous view', 8, { justify, timeouts: timeoutsOf(7, named, older, root) }],
    [
      'with a quorum certificate newer than all TIMEOUTs report',
      8,
      { justify, timeouts: timeoutsOf(7, older, older, root) },
    ],
    ['with a timeout certificate and no certified block', 2, { timeouts: timeoutsOf(1, root, root, root) }],
    ['for the maximum view number', Number.MAX_SAFE_INTEGER, { justify: justifyOf({ ...block, view: 2 ** 53 - 2 }) }],
  ];
  it.each(good)('is valid %s', (_, inView, proof) => expect(check(inView, proof)).toBeUndefined());

  const light = 'timeout certificate: the signers have a total weight of 2, which is below the quorum of 3';
  const rows: [what: string, view: number, proof: Partial<ViewProof>, code: string, reason: string][] = [
    ['view 0', 0, {}, 'malformed', 'view 0 must be later than view 0 of its quorum certificate'],
    [
      'a quorum certificate for the same view',
      5,
      { justify },
      'malformed',
      'view 5 must be later than view 5 of its quorum certificate',
    ],
    [
      'a quorum certificate for a later view',
      4,
      { justify },
      'malformed',
      'view 4 must be later than view 5 of its quorum certificate',
    ],
    [
      'a quorum certificate for the same view, plus a timeout certificate',
      5,
      { justify, timeouts: timeoutsOf(4, root, root, root) },
      'malformed',
      'view 5 must be later than view 5 of its quorum certificate',
    ],
    [
      'a view gap and no timeout certificate',
      7,
      { justify },
      'malformed',
      'the message has neither a quorum certificate nor a timeout certificate for the previous view',
    ],
    [
      'no certificate in view 2',
      2,
      {},
      'malformed',
      'the message has neither a quorum certificate nor a timeout certificate for the previous view',
    ],
    [
      'an unnecessary timeout certificate',
      6,
      { justify, timeouts: timeoutsOf(5, named, named, named) },
      'malformed',
      'unexpected timeout certificate: the previous view has a quorum certificate',
    ],
    [
      'a timeout certificate in view 1',
      1,
      { timeouts: timeoutsOf(0, root, root, root) },
      'malformed',
      'unexpected timeout certificate: the previous view has a quorum certificate',
    ],
    [
      'a timeout certificate for an older view',
      8,
      { justify, timeouts: timeoutsOf(6, named, named, named) },
      'malformed',
      'the timeout certificate is for view 6, and does not start view 8',
    ],
    [
      'a timeout certificate for the same view',
      8,
      { justify, timeouts: timeoutsOf(8, named, named, named) },
      'malformed',
      'the timeout certificate is for view 8, and does not start view 8',
    ],
    [
      'a certificate older than one that a timeout names',
      8,
      { justify, timeouts: timeoutsOf(7, named, newer, root) },
      'bad_certificate',
      'the quorum certificate is for view 5, but a timeout refers to view 6',
    ],
    [
      'no certificate where a timeout names one',
      8,
      { timeouts: timeoutsOf(7, root, root, older) },
      'bad_certificate',
      'the quorum certificate is for view 0, but a timeout refers to view 3',
    ],
    [
      'a quorum certificate with too few signers',
      6,
      { justify: justifyOf(block, [0, 1]) },
      'bad_certificate',
      'quorum certificate: the signers have a total weight of 2, which is below the quorum of 3',
    ],
    [
      'too few block votes, despite a valid timeout certificate',
      8,
      { justify: justifyOf(block, [0, 1]), timeouts: timeoutsOf(7, root, root, root) },
      'bad_certificate',
      'quorum certificate: the signers have a total weight of 2, which is below the quorum of 3',
    ],
    ['too few TIMEOUTs', 8, { justify, timeouts: timeoutsOf(7, root, root) }, 'bad_certificate', light],
    [
      'an empty timeout certificate',
      8,
      { justify, timeouts: { view: view(7), timeouts: [] } },
      'bad_certificate',
      light.replace('2', '0'),
    ],
  ];
  it.each(rows)('is rejected with %s', (_, inView, proof, code, reason) =>
    expect(check(inView, proof)).toMatchObject({ code, reason }),
  );
});

describe('with long terms, a timeout certificate', () => {
  const long = createSwarm({ engine: 'hotstuff', table: { protocol: 6 } });

  it.each([
    [7, 4_096, true],
    [4_095, 4_096, true],
    [4_096, 8_192, true],
    [7, 8, false],
    [7, 4_097, false],
    [7, 8_192, false],
    [4_096, 4_096, false],
  ])('for view %d starts view %d: %s', (ended, started, isValid) => {
    const timeouts = [0, 1, 2].map((sender) => new Forger(long).timeout(sender, long.root, { view: ended }));
    const proof = { justify: undefined, timeouts: { view: view(ended), timeouts } };
    const rejection = checkViewProof(long.committee, portableHash, view(started), proof, long.context);
    expect(rejection?.code).toBe(isValid ? undefined : 'malformed');
  });
});

describe('HotStuff proposals', () => {
  const proposal = (change: Partial<BlockProposal> = {}): BlockProposal => ({
    ...swarm.statement('proposal', 3, { view: 6, sequence: 10, digest: NULL_DIGEST }),
    kind: 'proposal',
    parent: { view: view(named.view), digest: named.digest },
    batchDigest: NULL_DIGEST,
    justify,
    timeouts: undefined,
    batch: undefined,
    ...change,
  });
  const check = (change: Partial<BlockProposal> = {}) =>
    checkProposal(swarm.committee, portableHash, proposal(change), swarm.context);
  const first: Partial<BlockProposal> = { view: view(1), sequence: sequence(1), parent: root, justify: undefined };

  it("are valid if their parent is the block that their quorum certificate names, or the epoch's initial block", () => {
    expect(check()).toBeUndefined();
    expect(check(first)).toBeUndefined();
    expect(check({ view: view(8), timeouts: timeoutsOf(7, named, named, root) })).toBeUndefined();
    expect(rootOf(portableHash, later.committee)).toMatchObject({ view: 0, sequence: 16 });
  });

  const rows: [what: string, change: Partial<BlockProposal>, reason: string][] = [
    [
      'a parent that is not the certified block',
      { parent: { view: view(5), digest: other.digest } },
      "the proposal's parent is not the block that its quorum certificate certifies",
    ],
    [
      'the wrong parent view',
      { parent: { view: view(4), digest: block.digest } },
      "the proposal's parent is not the block that its quorum certificate certifies",
    ],
    [
      'a reference to the root block but a certificate for another block',
      { parent: root },
      "the proposal's parent is not the block that its quorum certificate certifies",
    ],
    [
      'a parent without a certificate',
      { justify: undefined },
      "the proposal's parent is not the block that its quorum certificate certifies",
    ],
    [
      'the root of another epoch',
      { ...first, parent: later.root },
      "the proposal's parent is not the block that its quorum certificate certifies",
    ],
    ['the same height as the parent', { sequence: sequence(9) }, "height 9 does not follow the parent's height 9"],
    ['a skipped height', { sequence: sequence(11) }, "height 11 does not follow the parent's height 9"],
    [
      'a first block at height 2',
      { ...first, sequence: sequence(2) },
      "height 2 does not follow the parent's height 0",
    ],
    [
      'no certificate for the previous view',
      { view: view(7) },
      'the message has neither a quorum certificate nor a timeout certificate for the previous view',
    ],
    [
      'an invalid quorum certificate',
      { justify: { ...justify, signatures: forger.votes([0, 1, 2], other) } },
      'quorum certificate: signature of member 0 is invalid',
    ],
  ];
  it.each(rows)('are rejected with %s', (_, change, reason) => expect(check(change)?.reason).toBe(reason));

  it("must continue from the previous epoch's last block height, not restart at 1, when a new epoch begins", () => {
    const change = { view: view(1), parent: later.root, justify: undefined };
    const at = (height: number) =>
      checkProposal(later.committee, portableHash, { ...proposal(change), sequence: sequence(height) }, later.context)
        ?.reason;
    expect(at(17)).toBeUndefined();
    expect(at(1)).toBe("height 1 does not follow the parent's height 16");
  });
});

describe('HotStuff TIMEOUT messages', () => {
  const check = (change: Partial<Timeout>) =>
    checkTimeout(
      swarm.committee,
      portableHash,
      {
        ...swarm.statement('timeout', 2, { view: 8, sequence: 0, digest: NULL_DIGEST }),
        kind: 'timeout',
        highest: { view: view(named.view), digest: named.digest },
        justify,
        timeouts: timeoutsOf(7, named, older, root),
        ...change,
      },
      swarm.context,
    )?.reason;

  it('are valid with a certificate for their highest block and proof that their view started', () => {
    expect(check({})).toBeUndefined();
    expect(check({ view: view(6), timeouts: undefined })).toBeUndefined();
    expect(check({ view: view(1), highest: root, justify: undefined, timeouts: undefined })).toBeUndefined();
  });

  const rows: [what: string, change: Partial<Timeout>, reason: string][] = [
    [
      'a highest block that is not the certified block',
      { highest: { view: view(5), digest: other.digest } },
      "the TIMEOUT's highest block is not the block that its quorum certificate certifies",
    ],
    [
      'the wrong view for the highest block',
      { highest: { view: view(7), digest: block.digest } },
      "the TIMEOUT's highest block is not the block that its quorum certificate certifies",
    ],
    [
      'a reference to the root block but a certificate for another block',
      { highest: root },
      "the TIMEOUT's highest block is not the block that its quorum certificate certifies",
    ],
    [
      'a block without a certificate',
      { justify: undefined },
      "the TIMEOUT's highest block is not the block that its quorum certificate certifies",
    ],
    [
      'a timeout certificate for the wrong view',
      { view: view(10) },
      'the timeout certificate is for view 7, and does not start view 10',
    ],
    [
      'no certificate for the previous view',
      { timeouts: undefined },
      'the message has neither a quorum certificate nor a timeout certificate for the previous view',
    ],
    [
      'a far-future view and no certificates',
      { view: view(1_000), highest: root, justify: undefined, timeouts: undefined },
      'the message has neither a quorum certificate nor a timeout certificate for the previous view',
    ],
  ];
  it.each(rows)('are rejected with %s', (_, change, reason) => expect(check(change)).toBe(reason));
});
