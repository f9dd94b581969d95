import { portableHash as hash, utf8Bytes } from '@concordat/protocol';
import { encodeGrowth, validateGrowth, validateHead, readGrowth, type LogGrowth } from './head';
import { appointed, headOf, logOf, NOW, signerOf, SWARM_ID, verify } from './testing/log';

const { chain } = logOf(9);
const basis = { hash, swarmId: SWARM_ID, operators: [signerOf('operator').publicKey], verify };
const growth: LogGrowth = {
  head: headOf(chain),
  appointment: appointed(),
  proof: chain.tree.consistency(4).map((bytes) => bytes.toHex()),
};

describe('a request to record an audit log head (size and Merkle root)', () => {
  it('is unchanged by encoding and decoding', () => expect(readGrowth(encodeGrowth(growth))).toEqual(growth));

  it.each([
    ['non-canonical JSON', JSON.stringify(growth), 'the request must be canonical JSON'],
    ['invalid JSON', '{', 'the request must be JSON text in UTF-8'],
    ['an unknown field', JSON.stringify({ ...growth, more: 1 }), 'more is not a known field'],
    ['an empty head', JSON.stringify({ ...growth, head: { ...growth.head, value: {} } }), 'head.value.log is missing'],
  ])('is rejected if it has %s', (_, text, reason) => expect(readGrowth(utf8Bytes(text))).toBe(reason));
});

describe('verification of an audit log head that a logging service signed', () => {
  it.each([
    ['accepts a head from an appointed logger', appointed(), undefined],
    [
      'rejects a signer that was appointed for another role',
      appointed('logger', { role: 'orchestrator' }),
      'a guard with the role orchestrator may not write a log',
    ],
    [
      "rejects another key's appointment",
      appointed('logger', { of: 'thief' }),
      'the appointment is for a different key',
    ],
    [
      "rejects another log's appointment",
      appointed('other', { of: 'logger' }),
      'the appointment is for a different log: other',
    ],
    [
      'rejects an expired appointment',
      appointed('logger', { until: NOW - 1 }),
      'the appointment of logger has expired',
    ],
    [
      'rejects an appointment that no operator signed',
      appointed('logger', { by: 'logger' }),
      /not signed by an operator/,
    ],
  ])('%s', (_, appointment, fault) => {
    const found = validateHead(growth.head, appointment, basis, NOW);
    if (fault === undefined) expect(found).toBeUndefined();
    else expect(found).toMatch(fault);
  });

  it('rejects a head that was changed after signing', () => {
    const head = { ...growth.head, value: { ...growth.head.value, size: 10 } };
    expect(validateHead(head, appointed(), basis, NOW)).toBe("the head's signature is invalid");
  });
});

describe('the consistency check between two audit log heads (size and Merkle root)', () => {
  const at = (size: number) => headOf(chain, size).value;
  it.each([
    ['accepts a longer log with a valid proof', at(4), at(9), undefined],
    ['accepts the same head again', at(9), at(9), undefined],
    ['rejects a shorter log', at(9), at(4), 'the log has 4 entries, but had 9 before'],
    [
      'rejects another root at the same size',
      at(9),
      { ...at(9), root: at(8).root },
      /^an earlier head has the same size/,
    ],
    [
      'rejects a log that does not extend the earlier log',
      { ...at(4), root: at(3).root },
      at(9),
      /^the log does not extend the earlier log of 4 entries/,
    ],
  ])('%s', (_, earlier, later, fault) => {
    const found = validateGrowth(hash, earlier, later, growth.proof);
    if (fault === undefined) expect(found).toBeUndefined();
    else expect(found).toMatch(fault);
  });
});
