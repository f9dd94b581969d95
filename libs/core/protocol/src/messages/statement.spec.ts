import * as fc from 'fast-check';
import { asciiBytes, concatBytes, fromHex } from '../bytes';
import { epoch, memberIndex, sequence, view, type Digest } from '../ids';
import { EVIDENCE_KINDS, MESSAGE_KINDS, type MessageKind, type Statement } from './messages';
import { envelopeSigningBytes, statementBytes, type SigningDomain } from './statement';
import { someDigest } from '../testing/swarm';

fc.configureGlobal({ ...fc.readConfigureGlobal(), numRuns: 500 });

const kinds = Object.keys(MESSAGE_KINDS) as MessageKind[];
// Use only a few values per field. Two different statements are most likely to encode to the same bytes if most of
// their fields are equal, or if a byte can move from one field into the next.
const few = fc.constantFrom(0, 1, 2, 0x0100, 0x0101);
const anyDigest: fc.Arbitrary<Digest> = fc.constantFrom('a', 'b', 'c').map(someDigest);
const anyStatement: fc.Arbitrary<Statement> = fc.record({
  kind: fc.constantFrom(...kinds),
  epoch: few.map(epoch),
  view: few.map(view),
  sequence: few.map(sequence),
  digest: anyDigest,
  sender: few.map(memberIndex),
});
const anyDomain: fc.Arbitrary<SigningDomain> = fc.record({ swarmId: anyDigest, tableHash: anyDigest });

const domain: SigningDomain = { swarmId: someDigest('swarm'), tableHash: someDigest('table') };
const statement: Statement = {
  kind: 'commit',
  epoch: epoch(1),
  view: view(2),
  sequence: sequence(3),
  digest: someDigest('batch'),
  sender: memberIndex(4),
};

it('a statement (the signed header of a consensus message) has the 145-byte layout of the specification', () => {
  const bytes = statementBytes(domain, statement);
  expect(bytes).toHaveLength(145);
  expect(bytes.toHex()).toBe(
    [
      asciiBytes('concordat/1 statement\n').toHex(),
      domain.swarmId,
      domain.tableHash,
      '03',
      '0004',
      '0000000000000001',
      '0000000000000002',
      '0000000000000003',
      statement.digest,
    ].join(''),
  );
});

it('the bytes to sign are equal only for equal message headers and signing domains', async () => {
  let equal = 0;
  await fc.assert(
    fc.property(anyDomain, anyStatement, anyDomain, anyStatement, (domainA, a, domainB, b) => {
      const same = JSON.stringify([domainA, a]) === JSON.stringify([domainB, b]);
      if (same) equal++;
      expect(statementBytes(domainA, a).toHex() === statementBytes(domainB, b).toHex()).toBe(same);
    }),
  );
  expect(equal).toBeLessThan(100);
});

it('the bytes to sign change with every field of the message header and its signing domain', () => {
  const others: [SigningDomain, Statement][] = [
    [domain, statement],
    [{ ...domain, swarmId: someDigest('other') }, statement],
    [{ ...domain, tableHash: someDigest('other') }, statement],
    [{ swarmId: domain.tableHash, tableHash: domain.swarmId }, statement],
    ...kinds
      .filter((kind) => kind !== 'commit')
      .map((kind): [SigningDomain, Statement] => [domain, { ...statement, kind }]),
    [domain, { ...statement, epoch: epoch(9) }],
    [domain, { ...statement, view: view(9) }],
    [domain, { ...statement, sequence: sequence(9) }],
    [domain, { ...statement, digest: someDigest('other') }],
    [domain, { ...statement, sender: memberIndex(9) }],
  ];
  expect(Object.keys(statement)).toHaveLength(6);
  expect(new Set(others.map(([at, said]) => statementBytes(at, said).toHex())).size).toBe(others.length);
});

it('the bytes to sign ignore properties that are not fields of the message header', () => {
  const more = { ...statement, signature: new Uint8Array(64), batch: 'x' };
  expect(statementBytes(domain, more).toHex()).toBe(statementBytes(domain, statement).toHex());
});

it('the signed bytes of an envelope (group of requests) cover the cluster id and the body hash', () => {
  const bodyHash = fromHex(someDigest('body'));
  const bytes = envelopeSigningBytes(domain.swarmId, bodyHash);
  expect(bytes.toHex()).toBe(
    concatBytes(asciiBytes('concordat/1 request\n'), fromHex(domain.swarmId), bodyHash).toHex(),
  );
  expect(envelopeSigningBytes(someDigest('other'), bodyHash).toHex()).not.toBe(bytes.toHex());
  expect(envelopeSigningBytes(domain.swarmId, fromHex(someDigest('other'))).toHex()).not.toBe(bytes.toHex());
});

it('the signed bytes of a consensus message and of a group of requests are never a prefix of each other', async () => {
  await fc.assert(
    fc.property(anyDomain, anyStatement, anyDigest, (at, said, body) => {
      const envelope = envelopeSigningBytes(at.swarmId, fromHex(body)).toHex();
      const vote = statementBytes(at, said).toHex();
      expect(vote.startsWith(envelope) || envelope.startsWith(vote)).toBe(false);
    }),
  );
});

it('the wire codes of message kinds and the list of kinds of misbehaviour evidence do not change', () => {
  expect(MESSAGE_KINDS).toEqual({
    prePrepare: 1,
    prepare: 2,
    commit: 3,
    checkpoint: 4,
    viewChange: 5,
    newView: 6,
    status: 7,
    fetch: 8,
    batch: 9,
    decided: 10,
    requests: 11,
    epochChange: 12,
    snapshot: 13,
    chunk: 14,
    proposal: 15,
    vote: 16,
    timeout: 17,
    syncInfo: 18,
    stable: 19,
  });
  expect(EVIDENCE_KINDS).toEqual([...kinds.slice(0, 6), 'proposal', 'vote', 'timeout']);
});
