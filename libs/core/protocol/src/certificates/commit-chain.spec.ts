import { readCommitCertificate, writeCommitCertificate } from './certificate-codec';
import {
  chainHeaders,
  checkCommitCertificate,
  UNDECIDED_MAX,
  type CommitCertificate,
  type CommitChain,
} from './certificates';
import { portableHash } from '../portable-hash';
import { NULL_DIGEST } from '../hash';
import { sequence, view, type Digest } from '../ids';
import { forgedBlock, Forger, type Header, type Lie } from '../testing/forger';
import { createSwarm, someDigest, type Named, type TestSwarm } from '../testing/swarm';
import { LayoutError, Reader, Writer } from '../wire';

const swarm = createSwarm({ engine: 'hotstuff' });
const plain = createSwarm();
const what = 'commit certificate';
const batch = someDigest('batch');
const parent: Named = { view: 4, digest: someDigest('parent') };

/**
 * The options for building a chain of HotStuff blocks. The blocks that follow the decided block contain the null batch
 * unless `batches` is set.
 */
interface Recipe {
  readonly view?: number;
  readonly sequence?: number;
  readonly parent?: Named;
  /** The views of the blocks that follow the decided block. */
  readonly above?: readonly number[];
  readonly batches?: readonly Digest[];
  readonly signers?: readonly number[];
  readonly by?: TestSwarm;
  readonly lie?: Lie;
}

/**
 * Builds a commit certificate directly from the specification, without the code under test. Links the block headers
 * manually, and adds votes for the last block.
 */
function forge(recipe: Recipe = {}): CommitCertificate {
  const { by = swarm, signers = [0, 1, 3], above = [6, 7], lie } = recipe;
  let header: Header = {
    view: recipe.view ?? 5,
    sequence: recipe.sequence ?? 9,
    parent: recipe.parent ?? parent,
    batch,
  };
  const decided = header;
  const chain: CommitChain['above'][number][] = [];
  for (const [index, inView] of above.entries()) {
    const own = recipe.batches?.[index] ?? NULL_DIGEST;
    const below = { view: header.view, digest: forgedBlock(header) };
    header = { view: inView, sequence: header.sequence + 1, parent: below, batch: own };
    chain.push({ view: view(inView), batch: own });
  }
  const voted = { view: header.view, sequence: header.sequence, digest: forgedBlock(header) };
  return {
    view: view(decided.view),
    sequence: sequence(decided.sequence),
    digest: batch,
    signatures: new Forger(by).votes(signers, voted, lie),
    chain: { parent: { view: view(decided.parent.view), digest: decided.parent.digest }, above: chain },
  };
}

const check = (certificate: CommitCertificate, by: TestSwarm = swarm) =>
  checkCommitCertificate(by.committee, portableHash, certificate, by.context);
const reason = (...args: Parameters<typeof check>): string | undefined => check(...args)?.reason;
const unsigned = (member: number): string => `${what}: signature of member ${String(member)} is invalid`;

const good = forge();
const chainOf = ({ chain }: CommitCertificate): CommitChain => chain!;
const changed = (change: Partial<CommitChain>, certificate = good): CommitCertificate => ({
  ...certificate,
  chain: { ...chainOf(certificate), ...change },
});

describe('HotStuff commit certificates', () => {
  const longer = forge({ above: [8, 12, 13, 14], batches: [NULL_DIGEST, someDigest('more')] });

  it.each<[what: string, certificate: CommitCertificate]>([
    ['two descendant blocks in consecutive views', good],
    ['signatures from all members', forge({ signers: [0, 1, 2, 3] })],
    ['view gaps before the last three blocks', longer],
    ['the epoch’s first block', forge({ view: 1, sequence: 1, parent: swarm.root, above: [2, 3] })],
    ['non-empty descendant blocks', forge({ batches: [someDigest('a'), someDigest('b')] })],
    ['a chain of the maximum length', forge({ above: Array.from({ length: UNDECIDED_MAX }, (_, i) => 6 + i) })],
    ['the maximum height', forge({ sequence: Number.MAX_SAFE_INTEGER - 2 })],
  ])('are valid with %s', (_, certificate) => expect(check(certificate)).toBeUndefined());

  it('contain enough data to rebuild the hash-linked headers of the committed block and its descendants', () => {
    const headers = chainHeaders(portableHash, longer, chainOf(longer));
    expect(headers.map((header) => [header.view, header.sequence])).toEqual([
      [5, 9],
      [8, 10],
      [12, 11],
      [13, 12],
      [14, 13],
    ]);
    expect(headers[0]?.parent).toEqual(parent);
    for (const [index, below] of headers.slice(0, -1).entries())
      expect(headers[index + 1]?.parent).toEqual({ view: below.view, digest: forgedBlock(below) });
  });

  const max = Number.MAX_SAFE_INTEGER;
  const above = (...views: readonly number[]): CommitChain['above'] =>
    views.map((own) => ({ view: view(own), batch: NULL_DIGEST }));
  const rows: [what: string, certificate: CommitCertificate, reason: string][] = [
    ['no chain', { ...good, chain: undefined as never }, `${what}: a HotStuff certificate must have a chain`],
    ['no descendant blocks', forge({ above: [] }), `${what}: the chain has fewer than the three required blocks`],
    ['only one descendant block', forge({ above: [6] }), `${what}: the chain has fewer than the three required blocks`],
    [
      'a view gap before the second block',
      forge({ above: [7, 8] }),
      `${what}: its last three views are not consecutive`,
    ],
    [
      'a view gap before the third block',
      forge({ above: [6, 8] }),
      `${what}: its last three views are not consecutive`,
    ],
    [
      'a view gap after three consecutive blocks',
      forge({ above: [6, 7, 9] }),
      `${what}: its last three views are not consecutive`,
    ],
    ['two blocks in the same view', forge({ above: [5, 6, 7] }), `${what}: its views are not in ascending order`],
    ['views that descend', forge({ view: 8, above: [5, 6, 7] }), `${what}: its views are not in ascending order`],
    [
      'the last three views in descending order',
      forge({ above: [4, 3] }),
      `${what}: its last three views are not consecutive`,
    ],
    [
      'a parent in the same view as the decided block',
      forge({ parent: { ...parent, view: 5 } }),
      `${what}: its views are not in ascending order`,
    ],
    [
      'a parent in a later view than the decided block',
      forge({ parent: { ...parent, view: 6 } }),
      `${what}: its views are not in ascending order`,
    ],
    [
      'a decided block in view 0',
      forge({ view: 0, parent: { ...parent, view: 0 }, above: [1, 2] }),
      `${what}: its views are not in ascending order`,
    ],
    ['sequence 0', forge({ sequence: 0 }), `${what}: sequence 0 is too low: the epoch begins after sequence 0`],
    [
      'a chain above the maximum length',
      forge({ above: Array.from({ length: UNDECIDED_MAX + 1 }, (_, i) => 6 + i) }),
      `${what}: the chain has 2049 blocks, which exceeds the limit of 2048`,
    ],
    [
      'heights above 2^53 - 1',
      { ...good, sequence: sequence(max), chain: { ...chainOf(good), above: above(6, 7) } },
      `${what}: the height of the last block exceeds the limit of 2^53-1`,
    ],
    [
      'a last height above 2^53 - 1',
      { ...good, sequence: sequence(max - 1) },
      `${what}: the height of the last block exceeds the limit of 2^53-1`,
    ],
    [
      'all views at 2^53 - 1',
      { ...good, view: view(max), chain: { ...chainOf(good), above: above(max, max) } },
      `${what}: its last three views are not consecutive`,
    ],
    [
      'one signer too few',
      forge({ signers: [0, 3] }),
      `${what}: the signers have a total weight of 2, which is below the quorum of 3`,
    ],
    ['a duplicate signer', forge({ signers: [0, 1, 1] }), `${what}: signer 1 appears twice`],
    ['a non-member signer', forge({ signers: [0, 1, 2, 4] }), `${what}: signer 4 is not a member`],
    ['PBFT COMMIT signatures', forge({ lie: { code: 3 } }), unsigned(0)],
    ['votes of another epoch', forge({ lie: { epoch: 1 } }), unsigned(0)],
    ['votes for another member table', forge({ lie: { tableHash: someDigest('table') } }), unsigned(0)],
    ['votes in another swarm', forge({ lie: { swarmId: someDigest('swarm') } }), unsigned(0)],
    ['votes for the second-to-last block', changed({ above: above(6, 7, 8) }, forge({ above: [6, 7] })), unsigned(0)],
    ['an altered batch', { ...good, digest: someDigest('other') }, unsigned(0)],
    ['an altered sequence', { ...good, sequence: sequence(10) }, unsigned(0)],
    ['an altered view', { ...longer, view: view(6) }, unsigned(0)],
    ['an altered parent', changed({ parent: { view: view(4), digest: someDigest('other') } }), unsigned(0)],
    ['an altered parent view', changed({ parent: { view: view(3), digest: parent.digest } }), unsigned(0)],
    [
      'an altered batch in a descendant block',
      changed({ above: chainOf(good).above.with(0, { view: view(6), batch: someDigest('other') }) }),
      unsigned(0),
    ],
    [
      'an altered batch in the last block',
      changed({ above: chainOf(good).above.with(1, { view: view(7), batch: someDigest('other') }) }),
      unsigned(0),
    ],
    [
      'an altered view in a descendant block',
      changed({ above: chainOf(longer).above.with(0, { view: view(9), batch: NULL_DIGEST }) }, longer),
      unsigned(0),
    ],
    ['a block left out', changed({ above: chainOf(longer).above.slice(1) }, longer), unsigned(0)],
  ];
  it.each(rows)('are rejected with %s', (_, certificate, expected) =>
    expect(check(certificate)).toMatchObject({ code: 'bad_certificate', reason: expected }),
  );

  it('do not count a signer that is excluded as Byzantine towards the quorum', () => {
    const by = createSwarm({ engine: 'hotstuff', isolated: [3] });
    expect(reason(forge({ by }), by)).toBe(
      `${what}: the signers have a total weight of 2, which is below the quorum of 3`,
    );
    expect(reason(forge({ by, signers: [0, 1, 2, 3] }), by)).toBeUndefined();
  });

  it('are valid only for sequences after the start of their epoch', () => {
    const by = createSwarm({ engine: 'hotstuff', epoch: 1, baseSequence: 8 });
    expect(reason(forge({ by }), by)).toBeUndefined();
    expect(reason(forge({ by, sequence: 8 }), by)).toBe(
      `${what}: sequence 8 is too low: the epoch begins after sequence 8`,
    );
  });

  it('must include a chain of block headers, while PBFT certificates must not', () => {
    expect(reason(good, plain)).toBe(`${what}: a PBFT certificate must not have a chain`);
    const committed = plain.commitCertificate({ view: 5, sequence: 9, digest: batch }, [0, 1, 3]);
    expect(reason(committed, plain)).toBeUndefined();
    expect(reason({ ...committed, chain: chainOf(good) }, plain)).toBe(
      `${what}: a PBFT certificate must not have a chain`,
    );
    expect(reason(swarm.commitCertificate({ view: 5, sequence: 9, digest: batch }, [0, 1, 3]))).toBe(
      `${what}: a HotStuff certificate must have a chain`,
    );
  });

  it.each<[what: string, certificate: CommitCertificate]>([
    ['the signers are below the quorum', forge({ signers: [0, 3] })],
    ['the chain is too short', forge({ above: [6] })],
    ['the views are not consecutive', forge({ above: [6, 8] })],
    ['the chain is too long', forge({ above: Array.from({ length: UNDECIDED_MAX + 1 }, (_, i) => 6 + i) })],
    ['the height overflows', { ...good, sequence: sequence(max) }],
  ])('are rejected before any hashing or signature check if %s', (_, certificate) => {
    const never = (): never => {
      throw new Error('asked');
    };
    expect(
      checkCommitCertificate(swarm.committee, never, certificate, { verifyStatement: never, verifyAggregate: never }),
    ).toBeDefined();
  });
});

describe('HotStuff commit certificate encoding', () => {
  const bytesOf = (certificate: CommitCertificate): Uint8Array => {
    const writer = new Writer();
    writeCommitCertificate(writer, certificate);
    return writer.bytes();
  };
  const read = (bytes: Uint8Array): CommitCertificate => {
    const reader = new Reader(bytes);
    const certificate = readCommitCertificate(reader, swarm.limits);
    reader.end();
    return certificate;
  };

  it.each([[[6, 7]], [[8, 9, 10]], [Array.from({ length: UNDECIDED_MAX }, (_, i) => 6 + i)]])(
    'preserves a certificate and its chain of block headers through encoding and decoding (case %s)',
    (above) => {
      const certificate = forge({ above });
      expect(read(bytesOf(certificate))).toEqual(certificate);
    },
  );

  it('rejects truncated input and trailing bytes', () => {
    const bytes = bytesOf(forge({ above: [6, 7, 8] }));
    for (let length = 0; length < bytes.length; length++)
      expect(() => read(bytes.subarray(0, length))).toThrow(LayoutError);
    expect(() => read(Uint8Array.of(...bytes, 0))).toThrow(LayoutError);
  });

  it('rejects too many blocks, and a block count larger than the data', () => {
    const long = forge({ above: Array.from({ length: UNDECIDED_MAX + 1 }, (_, i) => 6 + i) });
    expect(() => read(bytesOf(long))).toThrow('length 2049');
    const bytes = bytesOf(good);
    const countAt = bytes.length - 2 * 40 - 2;
    expect(() => read(bytes.with(countAt, 0x07).with(countAt + 1, 0xff))).toThrow('2047 items do not fit');
  });
});
