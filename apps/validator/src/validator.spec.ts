import { digest, encodeMessage, sequence, view, type Draft } from '@concordat/protocol';
import { until } from '@concordat/until';
import { goldenCertificate, goldenMessage, WatchedSwarm } from './testing/watched-swarm';
import { SAMPLE_BYTES_PER_SECOND } from './watch/content-sample';

const commit = (letter: string, at = 9): Draft => ({
  kind: 'commit',
  view: view(0),
  sequence: sequence(at),
  digest: digest(letter.repeat(64)),
});
const changed = (bytes: Uint8Array, at: number): Uint8Array => bytes.with(at, (bytes[at] ?? 0) ^ 1);

describe("the auditing service's verification of consensus messages", () => {
  const swarm = new WatchedSwarm();

  it.each(['commit', 'pre-prepare', 'view-change', 'new-view', 'checkpoint', 'decided', 'status', 'fetch-observer'])(
    'accepts a valid %s message',
    async (name) => {
      const bytes = goldenMessage(name);
      const verdict = await swarm.validator.checkMessage(bytes);
      expect(verdict).toMatchObject({ verdict: 'valid', confidence: 1, details: { epoch: 0 } });
    },
  );

  it('returns the kind, the sender and the signers of the embedded certificate', async () => {
    const { details, kind } = await swarm.validator.checkMessage(goldenMessage('decided'));
    expect(kind).toBe('decided');
    expect(details).toMatchObject({ sender: expect.stringMatching(/^n\d$/) as string, weight: 3, quorum_weight: 3 });
    expect(details['signers']).toHaveLength(3);
  });

  it.each([
    ['in its signature', 70, 'bad_signature'],
    ['in its sender', 11, 'bad_signature'],
    ['in its version', 0, 'unsupported_version'],
  ])('rejects a message that was modified %s', async (_, at, code) => {
    const verdict = await swarm.validator.checkMessage(changed(goldenMessage('commit'), at));
    expect(verdict).toMatchObject({ verdict: 'invalid', confidence: 1, details: { code } });
  });

  it('accepts a membership-change message with valid content, but names no sender, since this message type does not authenticate one', async () => {
    const verdict = await swarm.validator.checkMessage(changed(goldenMessage('epoch-change'), 70));
    expect(verdict).toMatchObject({
      verdict: 'valid',
      reason: 'the content is valid; this kind of message does not identify its sender',
    });
    expect(verdict.details['sender']).toBeNull();
  });

  it('accepts a message whose sequence is far ahead, but flags it as irregular', async () => {
    const late = swarm.signAs(2, { ...commit('a'), sequence: sequence(9_000) });
    for (const sender of [0, 1, 3]) await swarm.validator.checkMessage(swarm.signAs(sender, commit('a', 8_000)));
    const { verdict, details } = await swarm.validator.checkMessage(late);
    expect(verdict).toBe('valid');
    expect(details['irregularities']).toMatchObject([{ code: 'far-ahead', confidence: 0.5 }]);
  });

  it('publishes evidence when two submitted messages contradict each other', async () => {
    for (const letter of ['a', 'b']) await swarm.validator.checkMessage(swarm.signAs(1, commit(letter)));
    expect(swarm.published.map(([subject]) => subject)).toEqual([`bft.${swarm.genesis.swarm}.threat.v.evidence`]);
  });

  it('creates evidence from a NEW-VIEW that contradicts its VIEW-CHANGEs', async () => {
    const none = { view: view(1), sequence: sequence(0) };
    const parts = [1, 2, 3].map((sender) =>
      swarm.signedMessage(sender, { kind: 'viewChange', ...none, stable: undefined, prepared: [] }),
    );
    const viewChanges = parts.map(({ sender, digest: named }) => ({ sender, digest: named }));
    const entries = [{ sequence: sequence(1), digest: digest('a'.repeat(64)) }];
    const newView = swarm.signedMessage(1, { kind: 'newView', ...none, viewChanges, entries });
    for (const message of [...parts, newView])
      expect(await swarm.validator.checkMessage(encodeMessage(message))).toMatchObject({ verdict: 'valid' });
    expect(swarm.validator.evidence().map(({ kind }) => kind)).toContain('contradictory-new-view');
  });

  it("stores evidence of misbehaviour locally, without publishing it, if it exceeds the broker's message size limit", async () => {
    const small = new WatchedSwarm('genesis', 100);
    for (const letter of ['a', 'b'])
      expect(await small.validator.checkMessage(small.signAs(1, commit(letter)))).toMatchObject({ verdict: 'valid' });
    expect([small.saved.length, small.published.length]).toEqual([1, 0]);
  });
});

describe("the auditing service's verification of quorum certificates", () => {
  const swarm = new WatchedSwarm();
  swarm.answers.set('cluster.epochs', goldenCertificate('epochs'));
  const check = (certificate: object, key?: unknown) => swarm.validator.checkCertificate(certificate, key);

  it.each([
    ['decision-epoch-1', { epoch: 1, sequence: 33, committed_by: ['n0', 'n1', 'n2'], weight: 3, quorum_weight: 3 }],
    ['epochs', { epoch: 1, cluster_size: 4 }],
    ['swarm-key', { epoch: 1, claimed_by: ['n0', 'n1', 'n2'] }],
  ])(
    'accepts the valid sample certificate "%s", using the membership history fetched from members',
    async (name, details) => {
      const certificate = goldenCertificate(name);
      expect(await check(certificate)).toMatchObject({ verdict: 'valid', kind: certificate['format'], details });
    },
  );

  it('rejects a decision certificate with a changed sequence', async () => {
    const certificate = { ...goldenCertificate('decision-epoch-1'), sequence: 34 };
    expect(await check(certificate)).toMatchObject({ verdict: 'invalid', confidence: 1 });
  });

  it('rejects a certificate from an unknown epoch, but marks that verdict as not certain', async () => {
    const certificate = { ...goldenCertificate('decision-epoch-1'), epoch: 7 };
    expect(await check(certificate)).toMatchObject({ verdict: 'invalid', confidence: 0.9 });
  });

  it("accepts a threshold signature only once the caller or the members have supplied the cluster's valid public key", async () => {
    const compact = goldenCertificate('decision-compact');
    await expect(check(compact)).rejects.toMatchObject({ status: 503, code: 'SWARM_KEY_UNKNOWN' });
    expect(await check(compact, goldenCertificate('swarm-key'))).toMatchObject({ verdict: 'valid' });
    swarm.answers.set('cluster.key', { ...goldenCertificate('swarm-key'), transcript: 'AAAA' });
    await expect(check(compact)).rejects.toMatchObject({ code: 'SWARM_KEY_UNKNOWN' });
    swarm.answers.set('cluster.key', goldenCertificate('swarm-key'));
    expect(await check(compact)).toMatchObject({ verdict: 'valid', details: { key_epoch: 1 } });
  });

  it('reports an unknown format as unreadable', async () => {
    expect(await check({ format: 'constructor' })).toMatchObject({ verdict: 'invalid', kind: 'unreadable' });
  });

  it('accepts a HotStuff certificate in a HotStuff swarm', async () => {
    const linear = new WatchedSwarm('genesis-hotstuff');
    const verdict = await linear.validator.checkCertificate(goldenCertificate('decision-hotstuff'), undefined);
    expect(verdict).toMatchObject({ verdict: 'valid' });
  });
});

describe("the validator (an auditing service) that watches the members' messages", () => {
  const hear = (swarm: WatchedSwarm, ...messages: readonly Uint8Array[]): void => {
    for (const bytes of messages) swarm.deliver(`bft.${swarm.genesis.swarm}.consensus.n1.commit`, bytes);
  };

  it('stores and publishes valid evidence once when a member equivocates', async () => {
    const swarm = new WatchedSwarm();
    await swarm.validator.start();
    hear(swarm, swarm.signAs(1, commit('a')), swarm.signAs(1, commit('b')), swarm.signAs(1, commit('c')));
    const [[, proof] = ['', new Uint8Array(0)], ...others] = swarm.published;
    expect(others).toEqual([]);
    expect(swarm.saved.map(({ bytes }) => bytes.toHex())).toEqual([proof.toHex()]);
    expect(await swarm.validator.checkEvidence(proof)).toMatchObject({
      verdict: 'valid',
      kind: 'equivocation',
      details: { accused: 'n1', message: 'commit', sequence: 9 },
    });
    expect(await swarm.validator.checkEvidence(changed(proof, 80))).toMatchObject({ verdict: 'invalid' });
    expect(await swarm.series('byzantine_detections{kind="equivocation"}')).toBe(1);
  });

  it('detects equivocation among messages whose content it skips, and counts only the others as checked', async () => {
    const swarm = new WatchedSwarm();
    await swarm.validator.start();
    const [first, second] = [swarm.signAs(1, commit('a')), swarm.signAs(1, commit('b'))];
    const now = jest.spyOn(performance, 'now').mockReturnValue(performance.now());
    hear(swarm, ...Array.from({ length: 1_000 }, () => goldenMessage('status')), first, second);
    now.mockRestore();
    expect(swarm.published).toHaveLength(1);
    const taken = Math.ceil(SAMPLE_BYTES_PER_SECOND / goldenMessage('status').length);
    expect(await swarm.series('validator_checks_total{outcome="skipped"}')).toBe(1_002 - taken);
    await until('the checks', () => swarm.validator.checkedMessages().valid === taken);
    expect(swarm.validator.checkedMessages().all).toBe(taken);
  });

  it('detects equivocation in the first messages of a new epoch', async () => {
    const swarm = new WatchedSwarm();
    await swarm.validator.start();
    const { answers, validator } = swarm;
    // A second fixture already knows the next epoch, so it can sign messages as that epoch's members.
    const ahead = new WatchedSwarm();
    ahead.answers.set('cluster.epochs', goldenCertificate('epochs'));
    await ahead.validator.start();
    answers.set('cluster.epochs', goldenCertificate('epochs'));
    hear(swarm, ahead.signAs(1, commit('a', 40), 1), ahead.signAs(1, commit('b', 40), 1));
    // Keep sending messages of the new epoch. The validator fetches epochs only when it sees a message of an unknown
    // epoch, and these fetches are rate-limited.
    await until('the evidence', () => {
      hear(swarm, ahead.signAs(2, commit('a', 40), 1));
      return swarm.published.length > 0;
    });
    expect(validator.epochs.newest.epoch).toBe(1);
    expect(swarm.published).toHaveLength(1);
  });

  it('verifies and stores evidence from another validator without republishing it', async () => {
    const [finder, listener] = [new WatchedSwarm(), new WatchedSwarm()];
    for (const swarm of [finder, listener]) await swarm.validator.start();
    hear(finder, finder.signAs(1, commit('a')), finder.signAs(1, commit('b')));
    const [[subject, proof] = ['', new Uint8Array(0)]] = finder.published;
    listener.deliver(subject, changed(proof, 80));
    expect(listener.saved).toEqual([]);
    listener.deliver(subject, proof);
    expect([listener.saved.length, listener.published.length]).toEqual([1, 0]);
  });
});

describe('a validator (auditing service) that restarts while no member responds', () => {
  it('restores its saved evidence once it has fetched the required epochs', async () => {
    const before = new WatchedSwarm();
    before.answers.set('cluster.epochs', goldenCertificate('epochs'));
    await before.validator.start();
    for (const letter of ['a', 'b']) await before.validator.checkMessage(before.signAs(1, commit(letter, 40), 1));
    expect(before.validator.evidence()).toHaveLength(1);
    const after = new WatchedSwarm();
    after.saved.push(...before.saved);
    await after.validator.start();
    expect(after.validator.evidence()).toEqual([]);
    after.answers.set('cluster.epochs', goldenCertificate('epochs'));
    // The validator fetches epochs at a limited rate, so retry until it has the new epoch.
    await until('the new epoch', async () => {
      await after.validator.checkCertificate(goldenCertificate('decision-epoch-1'), undefined);
      return after.validator.epochs.newest.epoch > 0;
    });
    expect(after.validator.evidence()).toEqual(before.validator.evidence());
  });
});
