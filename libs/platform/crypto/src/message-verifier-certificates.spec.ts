import {
  listedSignatures,
  memberIndex,
  sequence as sequenceOf,
  view as viewOf,
  type CommitCertificate,
  type QuorumCertificate,
  type Signed,
  type TimeoutCertificate,
  type VoteSignature,
} from '@concordat/protocol';
import type { MessageVerifier } from './message-verifier';
import { someDigest, TestSwarm } from './testing/swarm';
import { counting, verifyCode } from './testing/verdicts';

const swarm = new TestSwarm();
const drafts = swarm.drafts();
const messages = swarm.messages();

describe('verification of certificates in PBFT messages (Q = quorum size)', () => {
  const at = { sequence: 1, digest: messages.batch.batch.digest };
  const good = swarm.commitCertificate([0, 1, 3], at);
  const decided = (signatures: readonly VoteSignature[]): Signed =>
    swarm.signMessage(2, { ...drafts.decided.draft, certificate: { ...good, signatures } });
  const commits = (...senders: readonly number[]): readonly VoteSignature[] => swarm.votes('commit', senders, at);
  const viewChange = (...senders: readonly number[]): Signed => {
    const prepared = [swarm.preparedCertificate(senders, { ...at, view: 0, sequence: 9 })];
    return swarm.signMessage(3, { ...drafts.viewChange.draft, prepared });
  };
  const stable = (...senders: readonly number[]): Signed =>
    swarm.signMessage(3, { ...drafts.viewChange.draft, stable: swarm.checkpointCertificate(senders, 8), prepared: [] });
  const newView = (senders: readonly number[], entrySigner: number): Signed => {
    const viewChanges = senders.map((sender) => ({ sender: memberIndex(sender), digest: someDigest('view-change') }));
    return swarm.signMessage(1, { ...drafts.newView.draft, viewChanges }, (statement) =>
      swarm.member(statement.kind === 'prePrepare' ? entrySigner : 1).signStatement(statement),
    );
  };
  const borrowed = listedSignatures(good.signatures).map((vote, _, [first]) => ({
    ...vote,
    signature: first!.signature,
  }));
  const rows = [
    { name: 'a commit certificate of Q', message: decided(commits(0, 1, 3)), code: 'accepted' },
    { name: 'a commit certificate of Q - 1', message: decided(commits(0, 1)), code: 'bad_certificate' },
    { name: 'a commit certificate without signers', message: decided([]), code: 'bad_certificate' },
    { name: 'a duplicate signer', message: decided(commits(0, 1, 1)), code: 'malformed' },
    { name: 'unsorted signers', message: decided(commits(3, 1, 0)), code: 'malformed' },
    { name: 'a signer that is not a member', message: decided(commits(1, 2, 4)), code: 'bad_certificate' },
    { name: 'signers with a copied signature', message: decided(borrowed), code: 'bad_certificate' },
    {
      name: 'PREPAREs in place of COMMITs',
      message: decided(swarm.votes('prepare', [1, 2, 3], at)),
      code: 'bad_certificate',
    },
    {
      name: 'COMMITs for another digest',
      message: decided(swarm.votes('commit', [0, 1, 2], { sequence: 1 })),
      code: 'bad_certificate',
    },
    { name: 'a prepared certificate of the leader and Q - 1', message: viewChange(1, 2), code: 'accepted' },
    { name: 'a prepared certificate of the leader and Q - 2', message: viewChange(1), code: 'bad_certificate' },
    { name: 'a prepared certificate that counts the leader twice', message: viewChange(0, 1), code: 'bad_certificate' },
    { name: 'a checkpoint certificate of Q', message: stable(1, 2, 3), code: 'accepted' },
    { name: 'a checkpoint certificate of Q - 1', message: stable(1, 2), code: 'bad_certificate' },
    { name: 'a NEW-VIEW with Q VIEW-CHANGEs', message: newView([0, 1, 2], 1), code: 'accepted' },
    { name: 'a NEW-VIEW with Q - 1 VIEW-CHANGEs', message: newView([0, 1], 1), code: 'bad_certificate' },
    { name: 'a NEW-VIEW entry not signed by the leader', message: newView([0, 1, 2], 2), code: 'bad_certificate' },
  ];
  it.each(rows)('returns the verdict "$code" for $name', ({ message, code }) =>
    expect(verifyCode(swarm.messageVerifier(), message)).toBe(code),
  );
});

describe('the cache of verified votes', () => {
  const at = { view: 0, sequence: 9, digest: someDigest('batch') };
  const later = (view: number, senders: readonly number[] = [1, 2]): Signed => {
    const prepared = [swarm.preparedCertificate(senders, at)];
    return swarm.signMessage(3, { ...drafts.viewChange.draft, stable: undefined, view: viewOf(view), prepared });
  };

  /** Returns a message verifier, and a counter of its signature checks. */
  function watched(): { readonly opener: MessageVerifier; readonly checks: () => number } {
    const { suite, checks } = counting();
    return { opener: swarm.messageVerifier({ suite }), checks };
  }

  it('lets a VIEW-CHANGE message whose certificate was already verified pass with a single signature check', () => {
    const { opener: messageVerifier, checks } = watched();
    expect(verifyCode(messageVerifier, later(1))).toBe('accepted');
    const first = checks();
    expect(first).toBe(1 + 3);
    for (let view = 2; view < 12; view++) expect(verifyCode(messageVerifier, later(view))).toBe('accepted');
    expect(checks()).toBe(first + 10);
  });

  it("skips the check of a certificate's votes that already arrived individually", () => {
    const { opener: messageVerifier, checks } = watched();
    for (const sender of [1, 2])
      expect(
        verifyCode(
          messageVerifier,
          swarm.signMessage(sender, { kind: 'prepare', ...at, view: viewOf(0), sequence: sequenceOf(9) }),
        ),
      ).toBe('accepted');
    expect(verifyCode(messageVerifier, later(1))).toBe('accepted');
    expect(checks()).toBe(2 + 1 + 1);
  });

  it('does not let a forged vote pass that differs from a cached vote in digest, sequence number, signature or sender', () => {
    const { opener: messageVerifier } = watched();
    expect(verifyCode(messageVerifier, later(1))).toBe('accepted');
    const [certificate] = [swarm.preparedCertificate([1, 2], at)];
    const forged = [
      { ...certificate, digest: someDigest('other') },
      { ...certificate, sequence: sequenceOf(10) },
      { ...certificate, leaderSignature: certificate.signatures[0]!.signature },
      {
        ...certificate,
        signatures: certificate.signatures.map(({ sender }, index) => ({
          sender,
          signature: certificate.signatures[1 - index]!.signature,
        })),
      },
      {
        ...certificate,
        signatures: [certificate.signatures[0]!, { ...certificate.signatures[1]!, sender: memberIndex(3) }],
      },
    ];
    for (const prepared of forged) {
      const message = swarm.signMessage(3, {
        ...drafts.viewChange.draft,
        stable: undefined,
        view: viewOf(2),
        prepared: [prepared],
      });
      expect(verifyCode(messageVerifier, message)).toBe('bad_certificate');
    }
  });

  it('is bounded, so an evicted vote is verified again', () => {
    const { opener: messageVerifier, checks } = watched();
    expect(verifyCode(messageVerifier, later(1))).toBe('accepted');
    const { n, table } = swarm.committee;
    const room = 6 * n * table.windowSize;
    const signer = swarm.member(2);
    for (let index = 0; index < room; index++) {
      const statement = swarm.statement('prepare', 2, { ...at, digest: someDigest(String(index)) });
      expect(messageVerifier.verifyStatement(statement, signer.signStatement(statement))).toBe(true);
    }
    const before = checks();
    expect(verifyCode(messageVerifier, later(2))).toBe('accepted');
    expect(checks()).toBe(before + 1 + 3);
  });
});

describe('verification of certificates in HotStuff messages (Q = quorum size)', () => {
  const linear = new TestSwarm('ed25519', 4, 'linear', 'hotstuff');
  const said = linear.drafts();
  const block = { view: 5, sequence: 9, digest: someDigest('block') };
  const highest = { view: viewOf(5), digest: block.digest };
  const batch = said.batch.draft.batch;
  const place = { view: 1, sequence: 1, digest: batch.digest };
  const decided = (certificate: Partial<CommitCertificate>): Signed =>
    linear.signMessage(2, {
      ...said.decided.draft,
      certificate: { ...linear.chainCertificate([0, 1, 3], place), ...certificate },
    });
  const sync = (justify: QuorumCertificate, timeouts: TimeoutCertificate): Signed =>
    linear.signMessage(2, { ...said.syncInfo.draft, justify, timeouts });
  const justify = linear.quorumCertificate([0, 1, 3], block);
  const timeouts = linear.timeoutCertificate([1, 2, 3], 7, highest);
  const rows = [
    { name: 'a block chain with Q votes', message: decided({}), code: 'accepted' },
    {
      name: 'a block chain with Q - 1 votes',
      message: decided(linear.chainCertificate([0, 1], place)),
      code: 'bad_certificate',
    },
    { name: 'COMMITs without a chain', message: decided({ chain: undefined as never }), code: 'malformed' },
    {
      name: 'the maximum block height',
      message: linear.signMessage(2, {
        ...said.decided.draft,
        sequence: sequenceOf(Number.MAX_SAFE_INTEGER),
        certificate: { ...linear.chainCertificate([0, 1, 3], place), sequence: sequenceOf(Number.MAX_SAFE_INTEGER) },
      }),
      code: 'bad_certificate',
    },
    { name: 'quorum and timeout certificates of Q', message: sync(justify, timeouts), code: 'accepted' },
    {
      name: 'a quorum certificate of Q - 1',
      message: sync(linear.quorumCertificate([0, 1], block), timeouts),
      code: 'bad_certificate',
    },
    {
      name: 'a timeout certificate of Q - 1',
      message: sync(justify, linear.timeoutCertificate([1, 2], 7, highest)),
      code: 'bad_certificate',
    },
    {
      name: 'a duplicate voter',
      message: sync(linear.quorumCertificate([0, 1, 1], block), timeouts),
      code: 'malformed',
    },
    {
      name: 'a voter that is not a member',
      message: sync(linear.quorumCertificate([0, 1, 4], block), timeouts),
      code: 'bad_certificate',
    },
    {
      name: 'votes for another block',
      message: sync({ ...justify, digest: someDigest('other') }, timeouts),
      code: 'bad_certificate',
    },
  ];
  it.each(rows)('returns the verdict "$code" for $name', ({ message, code }) =>
    expect(verifyCode(linear.messageVerifier(), message)).toBe(code),
  );

  it('skips the signature check for votes and timeouts that were already verified as individual messages', () => {
    const { suite, checks } = counting();
    const messageVerifier = linear.messageVerifier({ suite });
    for (const sender of [0, 1, 3])
      expect(
        verifyCode(
          messageVerifier,
          linear.signMessage(sender, { ...said.vote.draft, view: viewOf(5), sequence: sequenceOf(9) }),
        ),
      ).toBe('accepted');
    expect(checks()).toBe(3);
    // Three TIMEOUTs for view 8. Each has its own signature, and all contain the same certificate for view 7.
    for (const sender of [1, 2, 3])
      expect(
        verifyCode(messageVerifier, linear.signMessage(sender, { ...said.timeout.draft, justify, timeouts })),
      ).toBe('accepted');
    expect(checks()).toBe(3 + 3 + 3);
    const gaveUp = linear.timeoutCertificate([1, 2, 3], 8, highest);
    const next = linear.signMessage(2, { ...said.syncInfo.draft, view: viewOf(9), justify, timeouts: gaveUp });
    expect(verifyCode(messageVerifier, next)).toBe('accepted');
    expect(checks()).toBe(3 + 3 + 3 + 1);
  });

  it('accepts a repeat of an already verified TIMEOUT message without checking any signature again', () => {
    const { suite, checks } = counting();
    const messageVerifier = linear.messageVerifier({ suite });
    const flood = (): string =>
      verifyCode(messageVerifier, linear.signMessage(1, { ...said.timeout.draft, justify, timeouts }));
    expect(flood()).toBe('accepted');
    const first = checks();
    expect(first).toBe(1 + 3 + 3);
    for (let again = 0; again < 10; again++) expect(flood()).toBe('accepted');
    // The repeated messages need no further signature checks. The verifier also caches each message's own signature,
    // because a later certificate will contain that signature.
    expect(checks()).toBe(first);
  });

  it("does not accept a cached vote's signature for another vote or a timeout", () => {
    const messageVerifier = linear.messageVerifier();
    expect(verifyCode(messageVerifier, sync(justify, timeouts))).toBe('accepted');
    const [vote] = listedSignatures(justify.signatures);
    const [timeout] = timeouts.timeouts;
    const said = linear.statement('vote', 0, block);
    expect(messageVerifier.verifyStatement(said, vote!.signature)).toBe(true);
    for (const change of [
      { sender: memberIndex(1) },
      { view: viewOf(6) },
      { sequence: sequenceOf(10) },
      { digest: someDigest('other') },
      { kind: 'timeout' as const },
    ])
      expect(messageVerifier.verifyStatement({ ...said, ...change }, vote!.signature)).toBe(false);
    expect(messageVerifier.verifyStatement(said, timeout!.signature)).toBe(false);
  });

  it("checks a certificate's signatures again after newer votes have evicted them from the bounded cache", () => {
    const { suite, checks } = counting();
    const messageVerifier = linear.messageVerifier({ suite });
    const message = sync(justify, timeouts);
    expect(verifyCode(messageVerifier, message)).toBe('accepted');
    const { n, table } = linear.committee;
    for (let index = 0; index < 6 * n * table.windowSize; index++) {
      const other = linear.statement('vote', 2, { ...block, digest: someDigest(String(index)) });
      expect(messageVerifier.verifyStatement(other, linear.member(2).signStatement(other))).toBe(true);
    }
    const before = checks();
    expect(verifyCode(messageVerifier, message)).toBe('accepted');
    expect(checks()).toBe(before + 1 + 3 + 3);
  });
});
