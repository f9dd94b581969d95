import * as fc from 'fast-check';
import { asciiBytes, concatBytes, toBase64Url } from '../bytes';
import { portableHash } from '../portable-hash';
import { purposeDigest, purposeHash } from '../hash';
import { millis, nodeId, view, type Millis } from '../ids';
import {
  clientId,
  decodeEnvelope,
  encodeEnvelopeBody,
  envelopeBodyHash,
  parseProposalId,
  proposalId,
  assembleEnvelope,
  signerKey,
  type Envelope,
  type EnvelopeBody,
  type Signer,
} from './envelope';
import {
  CATEGORIES,
  CLIENT_CATEGORIES,
  METADATA_BYTES_MAX,
  PRIORITIES,
  VALUE_BYTES_MAX,
  type Category,
  type Priority,
  type Request,
} from './request';
import { createSwarm, someRequest } from '../testing/swarm';
import { LayoutError, Writer } from '../wire';

fc.configureGlobal({ ...fc.readConfigureGlobal(), numRuns: 200 });

const LIMITS = { requestsMax: 10, envelopeBytesMax: 400_000 };
const NONCE_MAX = 0xffff_ffff_ffff_ffffn;
const gateway: Signer = { kind: 'gateway', nodeId: nodeId('n1'), acceptedView: view(3) };
const client: Signer = { kind: 'client', publicKey: new Uint8Array(32).fill(9) };

const decode = (bytes: Uint8Array, limits = LIMITS): Envelope => decodeEnvelope(portableHash, bytes, limits);
const sealed = (body: EnvelopeBody, signature: Uint8Array = new Uint8Array(64)): Envelope =>
  assembleEnvelope(portableHash, body, encodeEnvelopeBody(body), signature);

const anyId = fc.stringMatching(/^[A-Za-z0-9_-]{1,63}$/);
const anyRequest: fc.Arbitrary<Request> = fc.record({
  value: fc.uint8Array({ minLength: 1, maxLength: 40 }),
  category: fc.constantFrom(...CATEGORIES),
  priority: fc.constantFrom(...PRIORITIES),
  proposer: fc.oneof(fc.constant(''), anyId),
  metadata: fc.uint8Array({ maxLength: 20 }),
  expiresAt: fc.maxSafeNat() as fc.Arbitrary<Millis>,
});
const anySigner: fc.Arbitrary<Signer> = fc.oneof(
  fc.uint8Array({ minLength: 32, maxLength: 600 }).map((publicKey) => ({ kind: 'client' as const, publicKey })),
  fc
    .tuple(anyId, fc.maxSafeNat())
    .map(([name, at]) => ({ kind: 'gateway' as const, nodeId: nodeId(name), acceptedView: view(at) })),
);
const anyBody: fc.Arbitrary<EnvelopeBody> = fc.record({
  signer: anySigner,
  firstNonce: fc.bigInt({ min: 0n, max: NONCE_MAX - 9n }),
  requests: fc.array(anyRequest, { minLength: 1, maxLength: 6 }),
});

it('an envelope (signed group of requests) round-trips through its encoding', async () => {
  await fc.assert(
    fc.property(anyBody, fc.uint8Array({ maxLength: 512 }), (body, signature) => {
      const envelope = sealed(body, signature);
      expect(decode(envelope.bytes)).toEqual(envelope);
      expect(decode(envelope.bytes).requests).toEqual(body.requests);
    }),
  );
});

it('a decoded request bundle reports its request count, categories, highest priority, deadline range and common submitter', async () => {
  await fc.assert(
    fc.property(anyBody, (body) => {
      const { requests } = body;
      const deadlines = requests.map(({ expiresAt }) => expiresAt);
      const proposers = [...new Set(requests.map(({ proposer }) => proposer))];
      expect(decode(sealed(body).bytes).summary).toEqual({
        count: requests.length,
        categories: [...new Set(requests.map(({ category }) => category))],
        priority: Math.max(...requests.map(({ priority }) => PRIORITIES.indexOf(priority))),
        earliestDeadline: Math.min(...deadlines),
        latestDeadline: Math.max(...deadlines),
        proposer: proposers.length === 1 ? proposers[0] : undefined,
      });
    }),
  );
});

it('the id, body hash and signer key of an envelope (signed group of requests) are derived from its bytes', () => {
  const bytes = encodeEnvelopeBody({ signer: client, firstNonce: 5n, requests: [someRequest('a')] });
  const envelope = decode(concatBytes(bytes, Uint8Array.of(0, 2, 7, 7)));
  expect(envelope.id).toBe(purposeDigest(portableHash, 'envelope', envelope.bytes));
  expect(envelope.bodyHash.toHex()).toBe(purposeDigest(portableHash, 'envelope-body', bytes));
  expect(envelopeBodyHash(portableHash, bytes).toHex()).toBe(envelope.bodyHash.toHex());
  expect(envelope.signerKey).toBe(`c:${toBase64Url(purposeHash(portableHash, 'client', client.publicKey))}`);
  expect(Array.from(envelope.signature)).toEqual([7, 7]);
});

it('the encoding of an envelope (signed group of requests) matches the specification', () => {
  const request: Request = {
    value: asciiBytes('{}'),
    category: 'configuration',
    priority: 'critical',
    proposer: 'p',
    metadata: asciiBytes('{"a":1}'),
    expiresAt: millis(0x010203),
  };
  const tail = ['0000000000010203', '05', '03', '0170', '000000027b7d', '00077b2261223a317d'].join('');
  expect(encodeEnvelopeBody({ signer: gateway, firstNonce: NONCE_MAX, requests: [request] }).toHex()).toBe(
    ['01', '02', '026e31', '0000000000000003', 'ffffffffffffffff', '0001', tail].join(''),
  );
  expect(encodeEnvelopeBody({ signer: client, firstNonce: 1n, requests: [request] }).toHex()).toBe(
    ['01', '01', '0020', '09'.repeat(32), '0000000000000001', '0001', tail].join(''),
  );
});

it('a cluster member and a client count as different request signers, even if their ids are equal', () => {
  expect(signerKey(portableHash, gateway)).toBe('g:n1');
  const id = clientId(portableHash, client.publicKey);
  expect(id).toMatch(/^[A-Za-z0-9_-]{43}$/);
  expect(signerKey(portableHash, { ...gateway, nodeId: nodeId(id) })).not.toBe(signerKey(portableHash, client));
});

describe('the decoder for envelopes (signed groups of requests)', () => {
  const { bytes } = sealed({ signer: gateway, firstNonce: 7n, requests: [someRequest('a'), someRequest('b')] });

  it('rejects truncated input and a trailing byte', () => {
    for (let length = 0; length < bytes.length; length++)
      expect(() => decode(bytes.subarray(0, length))).toThrow(LayoutError);
    expect(() => decode(Uint8Array.of(...bytes, 0))).toThrow(LayoutError);
  });

  it('either fails or yields a different envelope id if any one input byte is changed', () => {
    for (let at = 0; at < bytes.length; at++) {
      for (const mask of [0x01, 0x80, 0xff]) {
        const changed = bytes.with(at, bytes[at]! ^ mask);
        let read: Envelope;
        try {
          read = decode(changed);
        } catch (error) {
          expect(error).toBeInstanceOf(LayoutError);
          continue;
        }
        expect(read.id).not.toBe(decode(bytes).id);
        expect(sealed(read, read.signature).bytes).toEqual(changed);
      }
    }
  });

  /** Encodes an envelope manually, so that one field can be made invalid. */
  const by = (part: {
    layout?: number;
    kind?: number;
    signer?: Writer;
    nonce?: bigint;
    count?: number;
    category?: number;
    priority?: number;
    proposer?: string;
    valueBytes?: number;
    metadataBytes?: number;
    signatureBytes?: number;
  }): Uint8Array => {
    const signer = part.signer ?? new Writer().text('n1').u64(0);
    return new Writer()
      .u8(part.layout ?? 1)
      .u8(part.kind ?? 2)
      .raw(signer.bytes())
      .bigU64(part.nonce ?? 0n)
      .u16(part.count ?? 1)
      .u64(5)
      .u8(part.category ?? 0)
      .u8(part.priority ?? 0)
      .text(part.proposer ?? '')
      .long(new Uint8Array(part.valueBytes ?? 1))
      .short(new Uint8Array(part.metadataBytes ?? 0))
      .short(new Uint8Array(part.signatureBytes ?? 64))
      .bytes();
  };
  const refused: [name: string, part: Parameters<typeof by>[0]][] = [
    ['layout 0', { layout: 0 }],
    ['layout 2', { layout: 2 }],
    ['signer kind 0', { kind: 0 }],
    ['signer kind 3', { kind: 3 }],
    ['a client key of 31 bytes', { kind: 1, signer: new Writer().short(new Uint8Array(31)) }],
    ['a client key of 601 bytes', { kind: 1, signer: new Writer().short(new Uint8Array(601)) }],
    ['an invalid gateway id', { signer: new Writer().text('a.b').u64(0) }],
    ['a gateway without a name', { signer: new Writer().text('').u64(0) }],
    ['a gateway id of 64 characters', { signer: new Writer().text('x'.repeat(64)).u64(0) }],
    ['no request', { count: 0 }],
    ['fewer requests than its count', { count: 2 }],
    ['an unknown category', { category: CATEGORIES.length }],
    ['an unknown priority', { priority: PRIORITIES.length }],
    ['an invalid proposer id', { proposer: 'a b' }],
    ['a proposer of 64 characters', { proposer: 'x'.repeat(64) }],
    ['no value', { valueBytes: 0 }],
    ['an oversized value', { valueBytes: VALUE_BYTES_MAX + 1 }],
    ['oversized metadata', { metadataBytes: METADATA_BYTES_MAX + 1 }],
    ['a signature of 513 bytes', { signatureBytes: 513 }],
  ];
  it.each(refused)('rejects an envelope with %s', (_, part) => expect(() => decode(by(part))).toThrow(LayoutError));

  it.each([
    ['with default fields', {}],
    [
      'with every field at its limit',
      {
        category: CATEGORIES.length - 1,
        priority: PRIORITIES.length - 1,
        proposer: 'x'.repeat(63),
        valueBytes: VALUE_BYTES_MAX,
        metadataBytes: METADATA_BYTES_MAX,
        signatureBytes: 512,
        nonce: NONCE_MAX,
      },
    ],
    ['with an empty signature, which is verified later', { signatureBytes: 0 }],
  ] satisfies typeof refused)('accepts an envelope %s', (_, part) => expect(decode(by(part)).bytes).toEqual(by(part)));

  it('rejects an envelope whose consecutive request nonces would run past 2^64 - 1', () => {
    const requests = [someRequest('a'), someRequest('b')];
    const { bytes: last } = sealed({ signer: gateway, firstNonce: NONCE_MAX - 1n, requests });
    expect(proposalId(decode(last), 1)).toBe(`n1:3:${String(NONCE_MAX)}`);
    const { bytes: beyond } = sealed({ signer: gateway, firstNonce: NONCE_MAX, requests });
    expect(() => decode(beyond)).toThrow('last nonce exceeds the limit');
  });

  it('rejects more requests or bytes than the epoch allows', () => {
    expect(() => decode(bytes, { ...LIMITS, requestsMax: 1 })).toThrow(LayoutError);
    expect(decode(bytes, { ...LIMITS, requestsMax: 2 }).requests).toHaveLength(2);
    expect(() => decode(bytes, { ...LIMITS, envelopeBytesMax: bytes.length - 1 })).toThrow(LayoutError);
    expect(decode(bytes, { ...LIMITS, envelopeBytesMax: bytes.length }).requests).toHaveLength(2);
  });

  it('rejects a request count of 65535 when only 3 bytes remain', () => {
    const lie = new Writer()
      .u8(1)
      .u8(2)
      .text('n1')
      .u64(0)
      .bigU64(0n)
      .u16(0xffff)
      .raw(Uint8Array.of(1, 2, 3))
      .bytes();
    expect(() => decode(lie, { ...LIMITS, requestsMax: 0xffff })).toThrow(
      '65535 items do not fit into the remaining 3 bytes',
    );
  });

  it('throws nothing but its malformed-input error on random bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 120 }), fc.boolean(), (junk, headed) => {
        const any = headed ? Uint8Array.of(1, 2, 2, 0x6e, 0x31, ...junk) : junk;
        try {
          const read = decode(any);
          expect(sealed(read, read.signature).bytes).toEqual(any);
        } catch (error) {
          expect(error).toBeInstanceOf(LayoutError);
        }
      }),
      { numRuns: 2000 },
    );
  });
});

describe('encoding the body of an envelope (signed group of requests)', () => {
  const body = (change: Partial<Request>, firstNonce = 0n): EnvelopeBody => ({
    signer: gateway,
    firstNonce,
    requests: [someRequest('a', change)],
  });
  const rows: [name: string, act: () => unknown][] = [
    ['an unknown category', () => encodeEnvelopeBody(body({ category: 'other' as Category }))],
    ['an unknown priority', () => encodeEnvelopeBody(body({ priority: 'urgent' as Priority }))],
    ['a nonce above 2^64 - 1', () => encodeEnvelopeBody(body({}, NONCE_MAX + 1n))],
    ['a nonce below 0', () => encodeEnvelopeBody(body({}, -1n))],
    ['a deadline above 2^53 - 1', () => encodeEnvelopeBody(body({ expiresAt: (2 ** 53) as Millis }))],
    ['a non-ASCII proposer', () => encodeEnvelopeBody(body({ proposer: 'é' }))],
    ['metadata of 64 KiB', () => encodeEnvelopeBody(body({ metadata: new Uint8Array(0x10000) }))],
  ];
  it.each(rows)('throws for %s', (_, act) => expect(act).toThrow(RangeError));
});

describe('the text format of request ids', () => {
  it('gives each request a unique id, which parses back to the signer and nonce', async () => {
    await fc.assert(
      fc.property(anyBody, (body) => {
        const envelope = sealed(body);
        const ids = body.requests.map((_, index) => proposalId(envelope, index));
        expect(new Set(ids).size).toBe(ids.length);
        ids.forEach((id, index) => {
          const accepted = body.signer.kind === 'gateway' ? { acceptedView: body.signer.acceptedView } : {};
          const key = { signerKey: envelope.signerKey, nonce: body.firstNonce + BigInt(index), ...accepted };
          expect(parseProposalId(id)).toEqual(key);
        });
      }),
    );
  });

  it('accepts only the canonical form of an id', async () => {
    const piece = fc.stringMatching(/^(?:[a-z0]{0,3}|[0-9]{0,21})$/);
    await fc.assert(
      fc.property(fc.array(piece, { minLength: 1, maxLength: 4 }), (pieces) => {
        const text = pieces.join(':');
        const key = parseProposalId(text);
        if (key === undefined) return;
        const view = key.acceptedView === undefined ? '' : `${String(key.acceptedView)}:`;
        expect(`${key.signerKey.slice(2)}:${view}${String(key.nonce)}`).toBe(text);
      }),
      { numRuns: 2000 },
    );
  });

  it.each([
    ['n0:0:0', 'g:n0', 0n, 0],
    ['n0:12:18446744073709551615', 'g:n0', NONCE_MAX, 12],
    ['n0:9007199254740991:1', 'g:n0', 1n, Number.MAX_SAFE_INTEGER],
    ['abc:5', 'c:abc', 5n, undefined],
  ])(
    'yields the signer, the nonce and an optional view number when parsed: %s',
    (text, signer, nonce, acceptedView) => {
      expect(parseProposalId(text)).toEqual({
        signerKey: signer,
        nonce,
        ...(acceptedView === undefined ? {} : { acceptedView }),
      });
    },
  );

  it.each([
    '',
    'n0',
    ':5',
    'n0:',
    'n0:01',
    'n0:0:01',
    'n0:00:1',
    'n0:-1',
    'n0:1:2:3',
    'n0:+1',
    'n0:1.0',
    'n0: 1',
    'n0:1\n',
    'a.b:1',
    `${'x'.repeat(64)}:1`,
    'n0:18446744073709551616',
    'n0:0:18446744073709551616',
    'n0:9007199254740992:1',
    'n0:0x1',
  ])('rejects a malformed id: %j', (text) => expect(parseProposalId(text)).toBeUndefined());
});

it('an envelope (signed group of requests) has the highest priority of its requests', () => {
  const swarm = createSwarm();
  const of = (...priorities: Priority[]): number =>
    swarm.gatewayEnvelope(
      0,
      1n,
      priorities.map((priority) => someRequest('a', { priority })),
    ).summary.priority;
  expect([of('low'), of('normal'), of('low', 'critical', 'normal'), of('high', 'low')]).toEqual([0, 1, 3, 2]);
});

it('the wire codes of request categories and priorities do not change', () => {
  expect(CATEGORIES).toEqual([
    'general',
    'model_update',
    'strategy_change',
    'resource_allocation',
    'safety_critical',
    'configuration',
    'system',
    'swarm_key',
    'ballot',
    'ballot_key',
    'log_head',
    'state',
  ]);
  expect(CLIENT_CATEGORIES).toEqual(CATEGORIES.slice(0, 7));
  expect(PRIORITIES).toEqual(['low', 'normal', 'high', 'critical']);
});
