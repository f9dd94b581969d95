import {
  Committee,
  createBatch,
  encodeMessage,
  HEADER_BYTES,
  purposeDigest,
  epoch,
  InvariantError,
  isRejection,
  memberIndex,
  MESSAGE_KINDS,
  millis,
  reject,
  REJECTION_CODES,
  view,
  wireLimits,
  type MessageKind,
  type Signed,
  type Statement,
} from '@concordat/protocol';
import * as fc from 'fast-check';
import { nativeHash } from './hash';
import type { MessageVerifier } from './message-verifier';
import { signatureSuite } from './signature-suite';
import type { MemberSigner } from './signer';
import { gatewayBody, request, someDigest, TestSwarm } from './testing/swarm';
import { codeOf, counting, verifyCode as openCodeBy } from './testing/verdicts';

const swarm = new TestSwarm();
const drafts = swarm.drafts();
const messages = swarm.messages();
const messageVerifier = swarm.messageVerifier();
const linear = new TestSwarm('ed25519', 4, 'linear', 'hotstuff');
const linearMessages = linear.messages();

/** A message of one kind, with the swarm that signed it and a verifier for that swarm. */
interface Said {
  readonly kind: MessageKind;
  readonly engine: string;
  readonly by: TestSwarm;
  readonly opener: MessageVerifier;
  readonly message: Signed;
}

const saidIn = (by: TestSwarm, all: Record<MessageKind, Signed>, kinds: readonly MessageKind[]): Said[] => {
  const shared = by.messageVerifier();
  const { engine } = by.committee.table;
  return kinds.map((kind) => ({ kind, engine, by, opener: shared, message: all[kind] }));
};
/** One message of every PBFT kind, plus the kinds that only HotStuff has or that differ in HotStuff. */
const said = [
  ...saidIn(swarm, messages, swarm.kinds),
  ...saidIn(
    linear,
    linearMessages,
    linear.kinds.filter((kind) => kind === 'decided' || !swarm.kinds.includes(kind)),
  ),
];

it('the test fixtures for message verification include a consensus message of every kind', () =>
  expect(new Set(said.map(({ kind }) => kind))).toEqual(new Set(Object.keys(MESSAGE_KINDS))));

const openCode = (message: Signed, by = messageVerifier): string => openCodeBy(by, message);

describe('message verification', () => {
  it.each(said)('accepts and decodes a valid $engine $kind message', ({ opener: messageVerifier, message }) => {
    expect(messageVerifier.verify(encodeMessage(message))).toEqual(message);
  });

  it.each(said)('rejects a $engine $kind with any byte changed', ({ kind, opener: messageVerifier, message }) => {
    const bytes = encodeMessage(message);
    const verdicts = new Set<string>();
    for (let at = 0; at < bytes.length; at++) {
      // Skip the signature bytes of an epoch change message. The verifier never checks that signature, because the
      // sender may be a member that the receiver does not know yet.
      if (kind === 'epochChange' && at >= HEADER_BYTES + 2 && at < HEADER_BYTES + 2 + 64) continue;
      for (const bit of [0x01, 0x80])
        verdicts.add(codeOf(messageVerifier.verify(bytes.with(at, (bytes[at] ?? 0) ^ bit))));
    }
    expect(verdicts).not.toContain('accepted');
    for (const verdict of verdicts) expect(REJECTION_CODES).toContain(verdict);
  });

  it.each(said)(
    'rejects a $engine $kind message that is truncated or has trailing bytes',
    ({ kind, opener: messageVerifier, message }) => {
      const bytes = encodeMessage(message);
      const payloadAt = HEADER_BYTES + 2 + 64;
      for (let length = 0; length < bytes.length; length++) {
        // One truncation is valid: a PRE-PREPARE that ends just before its batch. Its signature covers only the header
        // with the batch's digest.
        const vote = kind === 'prePrepare' && length === payloadAt;
        expect([length, isRejection(messageVerifier.verify(bytes.subarray(0, length)))]).toEqual([length, !vote]);
      }
      expect(isRejection(messageVerifier.verify(Uint8Array.from([...bytes, 0])))).toBe(true);
    },
  );

  it('never throws on random bytes, and accepts them only if they are the canonical encoding of a message', async () => {
    const valid = said.map(({ message }) => encodeMessage(message));
    const junk = fc.uint8Array({ maxLength: 400 });
    const spliced = fc
      .tuple(fc.constantFrom(...valid), fc.nat(2000), junk)
      .map(([bytes, at, tail]) => Uint8Array.from([...bytes.subarray(0, at), ...tail]));
    await fc.assert(
      fc.property(
        fc.oneof(junk, spliced),
        fc.constantFrom(swarm.messageVerifier(), linear.messageVerifier()),
        (bytes, messageVerifier) => {
          const result = messageVerifier.verify(bytes);
          if (isRejection(result)) expect(REJECTION_CODES).toContain(result.code);
          else expect(encodeMessage(result)).toEqual(bytes);
          expect(codeOf(messageVerifier.verifyEnvelopeBytes(bytes))).not.toBe('accepted');
        },
      ),
      { numRuns: 1000 },
    );
  });

  it('rejects a random payload signed by a member, without throwing', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...said), fc.uint8Array({ minLength: 1, maxLength: 300 }), (one, payload) => {
        const { kind, by, opener: messageVerifier } = one;
        const { sender, view } = one.message;
        // Sign a message with a random payload. This digest omits the header fields that `payloadDigest` includes, so
        // the verifier may reject the message for its digest or for its layout.
        const digest = purposeDigest(nativeHash, 'payload', payload);
        const statement = by.statement(kind, sender, { view, digest });
        const vote = {
          ...statement,
          kind: 'prepare' as const,
          signature: by.member(sender).signStatement(statement),
        };
        const bytes = Uint8Array.from([...encodeMessage(vote).with(1, MESSAGE_KINDS[kind]), ...payload]);
        expect(['malformed', 'bad_digest']).toContain(codeOf(messageVerifier.verify(bytes)));
      }),
      { numRuns: 500 },
    );
  });

  const { draft } = drafts.prepare;
  const stranger = swarm.signer(signatureSuite('ed25519').generate().privateKey);
  const key = swarm.keys[1]!.privateKey;
  const otherSwarm = swarm.signer(key, { swarmId: someDigest('other') });
  const otherTable = swarm.signer(key, { tableHash: someDigest('other') });
  const later = { ...swarm.statement('prepare', 1, { sequence: 1 }), epoch: epoch(1) };
  const rows: { name: string; message: Signed; code: string }[] = [
    {
      name: 'a sender that is not a member',
      message: swarm.signMessage(4, draft, stranger.signStatement),
      code: 'not_a_member',
    },
    {
      name: "a non-member's signature in a member's name",
      message: swarm.signMessage(1, draft, stranger.signStatement),
      code: 'bad_signature',
    },
    {
      name: "another member's signature",
      message: swarm.signMessage(1, draft, swarm.member(2).signStatement),
      code: 'bad_signature',
    },
    {
      name: 'another epoch',
      message: { ...later, signature: swarm.member(1).signStatement(later) },
      code: 'wrong_epoch',
    },
    {
      name: 'a proposal from a non-leader',
      message: swarm.signMessage(1, drafts.prePrepare.draft),
      code: 'not_the_leader',
    },
    {
      name: 'a NEW-VIEW from a non-leader',
      message: swarm.signMessage(2, drafts.newView.draft),
      code: 'not_the_leader',
    },
    { name: 'a PREPARE by the leader', message: swarm.signMessage(0, draft), code: 'malformed' },
    {
      name: 'a signature for another swarm',
      message: swarm.signMessage(1, draft, otherSwarm.signStatement),
      code: 'bad_signature',
    },
    {
      name: 'a signature under another epoch table',
      message: swarm.signMessage(1, draft, otherTable.signStatement),
      code: 'bad_signature',
    },
    {
      name: 'a signature made for another kind',
      message: { ...messages.prepare, kind: 'commit' },
      code: 'bad_signature',
    },
    {
      name: 'an empty signature',
      message: { ...messages.prepare, signature: new Uint8Array(0) },
      code: 'bad_signature',
    },
    {
      name: 'a batch that does not match the signed digest',
      message: swarm.signMessage(0, { ...drafts.prePrepare.draft, digest: someDigest('other') }),
      code: 'bad_digest',
    },
  ];
  it.each(rows)('rejects an invalid message ($name) with the error code $code', ({ message, code }) =>
    expect(openCode(message)).toBe(code),
  );
});

describe("verification of a member's signed statement, such as a vote (verifyStatement)", () => {
  it('accepts only an unmodified statement that its sender signed in the current epoch', () => {
    const statement = swarm.statement('commit', 1, { sequence: 1 });
    const by = (signer: MemberSigner, change: Partial<Statement> = {}): boolean => {
      const said = { ...statement, ...change };
      return messageVerifier.verifyStatement(said, signer.signStatement(said));
    };
    expect(by(swarm.member(1))).toBe(true);
    expect(by(swarm.member(2))).toBe(false);
    expect(by(swarm.member(1), { epoch: epoch(1) })).toBe(false);
    expect(by(swarm.member(1), { sender: memberIndex(4) })).toBe(false);
    expect(
      messageVerifier.verifyStatement({ ...statement, view: view(1) }, swarm.member(1).signStatement(statement)),
    ).toBe(false);
  });
});

describe('the verifier of consensus messages', () => {
  it("checks that the sender is a member, then applies the caller's message filter, before it checks any signature", () => {
    const { suite, checks } = counting();
    const asked: MessageKind[] = [];
    const closed = swarm.messageVerifier({
      suite,
      admit(statement) {
        asked.push(statement.kind);
        return reject('outside_window', 'closed');
      },
    });
    expect(openCode(messages.commit, closed)).toBe('outside_window');
    expect(openCode({ ...messages.commit, epoch: epoch(1) }, closed)).toBe('wrong_epoch');
    expect(openCode({ ...messages.commit, sender: memberIndex(9) }, closed)).toBe('not_a_member');
    expect(asked).toEqual(['commit']);
    expect(checks()).toBe(0);
  });

  it("does not check the signatures embedded in a message if the sender's own signature is invalid", () => {
    const { suite, checks } = counting();
    const forged = { ...messages.viewChange, signature: messages.commit.signature };
    expect(openCode(forged, swarm.messageVerifier({ suite }))).toBe('bad_signature');
    expect(checks()).toBe(1);
  });

  it('rejects an oversized message before any signature check', () => {
    const { suite, checks } = counting();
    const { messageBytesMax } = wireLimits(swarm.committee.table);
    const huge = new Uint8Array(messageBytesMax + 1);
    huge.set(encodeMessage(messages.commit));
    expect(codeOf(swarm.messageVerifier({ suite }).verify(huge))).toBe('oversized');
    expect(checks()).toBe(0);
  });

  it('cannot be created with a signature scheme that the cluster does not use', () => {
    expect(() => swarm.messageVerifier({ suite: signatureSuite('rsa-pss-2048') })).toThrow(InvariantError);
  });
});

describe('verification of envelopes (signed groups of requests)', () => {
  const { envelopes } = messages.requests;
  const byClient = envelopes[0]!;
  const byGateway = envelopes[1]!;

  it("accepts an envelope signed by a client or by a member's API gateway", () => {
    for (const envelope of swarm.envelopes())
      expect(messageVerifier.verifyEnvelopeBytes(envelope.bytes)).toEqual(envelope);
  });

  it.each(swarm.envelopes().map((envelope) => ({ kind: envelope.signer.kind, bytes: envelope.bytes })))(
    'rejects a $kind envelope with any byte changed',
    ({ bytes }) => {
      for (let at = 0; at < bytes.length; at++) {
        expect(['malformed', 'inauthentic_request']).toContain(
          codeOf(messageVerifier.verifyEnvelopeBytes(bytes.with(at, (bytes[at] ?? 0) ^ 1))),
        );
      }
    },
  );

  const other = new TestSwarm('ed25519', 4, 'another swarm');
  const oversized = new Uint8Array(wireLimits(swarm.committee.table).envelopeBytesMax + 1);
  const inauthentic = swarm.member(1).signEnvelope(gatewayBody('n2', 1n, 'x'));
  const rows = [
    {
      name: "an envelope signed in another member's name",
      bytes: inauthentic.bytes,
      code: 'inauthentic_request',
    },
    {
      name: 'a gateway that is not a member',
      bytes: swarm.member(1).signEnvelope(gatewayBody('n9', 1n, 'x')).bytes,
      code: 'inauthentic_request',
    },
    {
      name: 'a client of another swarm',
      bytes: other.client.signEnvelope({ firstNonce: 1n, requests: [request('x')] }).bytes,
      code: 'inauthentic_request',
    },
    { name: 'an oversized envelope', bytes: oversized, code: 'oversized' },
    { name: 'empty input', bytes: new Uint8Array(0), code: 'malformed' },
  ];
  it.each(rows)('rejects an invalid envelope ($name) with the error code $code', ({ bytes, code }) =>
    expect(codeOf(messageVerifier.verifyEnvelopeBytes(bytes))).toBe(code),
  );

  it('verifies the signature of an envelope that its caller has decoded', () =>
    expect(codeOf(messageVerifier.verifyEnvelopeBytes(inauthentic.bytes, inauthentic))).toBe('inauthentic_request'));

  it("applies this epoch's limits to an envelope that its caller has decoded with higher ones", () => {
    const { table } = swarm.committee;
    const members = table.members.map((member) => ({ ...member, protocol: 4 }));
    const committee = new Committee({ ...table, members, batchBytesMax: 512 * 1024 }, nativeHash);
    const ofProtocol4 = swarm.messageVerifier({ committee });
    const { requestsMax, stateBytesMax = 0 } = wireLimits(committee.table);
    const large = { ...request(''), category: 'state', value: new Uint8Array(stateBytesMax + 1) } as const;
    for (const requests of [[large], Array.from({ length: requestsMax + 1 }, () => request(''))]) {
      const envelope = swarm.client.signEnvelope({ firstNonce: 1n, requests });
      expect(codeOf(ofProtocol4.verifyEnvelopeBytes(envelope.bytes, envelope))).toBe('malformed');
    }
  });

  it('rejects a PRE-PREPARE or REQUESTS message that contains one forged envelope', () => {
    const mixed = [...envelopes, inauthentic];
    const batch = createBatch(nativeHash, millis(1_700_000_000_000), mixed);
    expect(openCode(swarm.signMessage(0, { ...drafts.prePrepare.draft, batch, digest: batch.digest }))).toBe(
      'inauthentic_request',
    );
    expect(openCode(swarm.signMessage(1, { ...drafts.requests.draft, envelopes: mixed }))).toBe('inauthentic_request');
  });

  it('verifies a repeated envelope only once', () => {
    const { suite, checks } = counting();
    const fresh = swarm.messageVerifier({ suite });
    expect(openCode(messages.requests, fresh)).toBe('accepted');
    expect(checks()).toBe(3); // the REQUESTS message and its two envelopes
    expect(openCode(messages.prePrepare, fresh)).toBe('accepted');
    expect(codeOf(fresh.verifyEnvelopeBytes(byClient.bytes))).toBe('accepted');
    expect(codeOf(fresh.verifyEnvelopeBytes(byGateway.bytes))).toBe('accepted');
    expect(checks()).toBe(4);
  });

  it("checks a repeated envelope's signature again if the earlier check failed or its cached result was evicted", () => {
    const { suite, checks } = counting();
    const small = swarm.messageVerifier({ suite, envelopeCacheMax: 2 });
    for (let i = 0; i < 3; i++) expect(small.verifyEnvelope(inauthentic)).toBe(false);
    expect(checks()).toBe(3);
    const many = [1n, 2n, 3n, 4n].map((nonce) =>
      swarm.client.signEnvelope({ firstNonce: nonce, requests: [request('x')] }),
    );
    for (const envelope of [...many, ...many]) expect(small.verifyEnvelope(envelope)).toBe(true);
    expect(checks()).toBe(3 + 8);
  });

  it('rejects a cached envelope whose signature was changed', () => {
    const fresh = swarm.messageVerifier();
    expect(codeOf(fresh.verifyEnvelopeBytes(byClient.bytes))).toBe('accepted');
    const last = byClient.bytes.length - 1;
    expect(codeOf(fresh.verifyEnvelopeBytes(byClient.bytes.with(last, (byClient.bytes[last] ?? 0) ^ 1)))).toBe(
      'inauthentic_request',
    );
  });
});

describe('the message verifier', () => {
  const inChunk = (bytes: Uint8Array): Buffer => {
    const chunk = Buffer.alloc(64 * 1024);
    chunk.set(bytes, 1000);
    return chunk.subarray(1000, 1000 + bytes.length);
  };

  it('keeps no reference to the larger network buffer that contained a message', () => {
    const vote = messageVerifier.verify(inChunk(encodeMessage(messages.commit)));
    const proposal = messageVerifier.verify(inChunk(encodeMessage(messages.prePrepare)));
    const envelope = messageVerifier.verifyEnvelopeBytes(inChunk(swarm.envelopes()[0]!.bytes));
    expect(vote).toEqual(messages.commit);
    expect(proposal).toEqual(messages.prePrepare);
    const kept = [
      (vote as Signed).signature,
      (proposal as typeof messages.prePrepare).signature,
      (proposal as typeof messages.prePrepare).batch!.envelopes[0]!.bytes,
      (envelope as { bytes: Uint8Array }).bytes,
    ];
    for (const bytes of kept) {
      expect(bytes.buffer.byteLength).toBeLessThan(4096);
      expect(Buffer.isBuffer(bytes)).toBe(false);
    }
  });

  it('does not copy a received message if the network buffer contains nothing but that message', () => {
    const bytes = encodeMessage(messages.prePrepare).slice();
    const opened = messageVerifier.verify(bytes) as typeof messages.prePrepare;
    expect(opened.batch!.envelopes[0]!.bytes.buffer).toBe(bytes.buffer);
  });
});

it('message verification accepts all kinds of consensus messages and signed requests with RSA-PSS signatures', () => {
  const rsa = new TestSwarm('rsa-pss-2048');
  const all = rsa.messages();
  const opens = rsa.messageVerifier();
  const other = new TestSwarm('rsa-pss-2048', 4, 'linear', 'hotstuff');
  for (const { kind, opener: messageVerifier, message } of [
    ...saidIn(rsa, all, rsa.kinds),
    ...saidIn(other, other.messages(), other.kinds),
  ])
    expect([kind, messageVerifier.verify(encodeMessage(message))]).toEqual([kind, message]);
  for (const envelope of rsa.envelopes()) expect(opens.verifyEnvelopeBytes(envelope.bytes)).toEqual(envelope);
  const forged = { ...all.commit, signature: all.prepare.signature };
  expect(openCode(forged, opens)).toBe('bad_signature');
  const stranger = rsa.member(1).signEnvelope(gatewayBody('n2', 1n, 'x'));
  expect(codeOf(opens.verifyEnvelopeBytes(stranger.bytes))).toBe('inauthentic_request');
});
