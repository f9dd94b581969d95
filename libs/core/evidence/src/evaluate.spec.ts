import {
  EVIDENCE_KINDS,
  encodePayload,
  memberIndex,
  NULL_DIGEST,
  payloadDigest,
  portableHash,
  sequence,
  view,
  type EngineName,
  type NewView,
  type Signed,
  type Statement,
  type ViewChange,
} from '@concordat/protocol';
import type { Evidence, SignedStatement } from './evidence';
import { encodeEvidence } from './evidence-codec';
import { evaluateEvidence, evaluateForIsolation, evaluateProof } from './evaluate';
import { digestOf, TestSwarm } from './testing/swarm';

/**
 * Encodes the evidence and verifies the encoded form, which is the form that members receive. Returns the name of the
 * member that the evidence proves Byzantine, or the reason why the evidence is invalid.
 */
function judged(swarm: TestSwarm, evidence: Evidence): string {
  const committeeOf = (of: number) => swarm.epochs.all[of];
  const verdict = evaluateProof(swarm.basis, committeeOf, encodeEvidence(evidence));
  expect(evaluateEvidence(swarm.basis, committeeOf, evidence).holds).toBe(verdict.holds);
  return verdict.holds ? `convicts ${verdict.accused}` : verdict.reason;
}

const pair = (first: SignedStatement, second: SignedStatement, accused = 2): Evidence => ({
  kind: 'equivocation',
  accused: memberIndex(accused),
  first,
  second,
});

describe('equivocation evidence', () => {
  const LINEAR = ['proposal', 'vote', 'timeout'];

  it.each(EVIDENCE_KINDS)('is valid for two conflicting %s messages', (kind) => {
    const engine: EngineName = LINEAR.includes(kind) ? 'hotstuff' : 'pbft';
    const swarm = new TestSwarm({ engine });
    const at = { view: 1, sequence: 8 };
    const proof = pair(swarm.statement(kind, 2, { ...at, says: 'A' }), swarm.statement(kind, 2, { ...at, says: 'B' }));
    expect(judged(swarm, proof)).toBe('convicts n2');
  });

  const swarm = new TestSwarm();
  swarm.changeEpoch(24);
  const other = new TestSwarm({ name: 'other' });
  const at = { view: 1, sequence: 5 };
  const says = (letter: string, place = {}): SignedStatement =>
    swarm.statement('commit', 2, { ...at, says: letter, ...place });
  /** Returns a statement with the signature of a different statement. */
  const under = ({ signature }: SignedStatement, said: SignedStatement, place: Partial<Statement> = {}) => ({
    statement: { ...said.statement, ...place },
    signature,
  });

  /** False evidence that an attacker can assemble from an honest member's real signatures. */
  const framed: readonly [string, Evidence, string][] = [
    ['two identical statements', pair(says('A'), says('A')), 'both statements have the same digest'],
    [
      'statements for different views',
      pair(says('A'), says('B', { view: 2 })),
      'the two statements differ in their view',
    ],
    [
      'statements for different sequences',
      pair(says('A'), says('B', { sequence: 6 })),
      'the two statements differ in their sequence',
    ],
    [
      'statements for different epochs',
      pair(says('A'), says('B', { epoch: 1 })),
      'the two statements differ in their epoch',
    ],
    [
      'statements of different kinds',
      pair(says('A'), swarm.statement('prepare', 2, { ...at, says: 'B' })),
      'the two statements differ in their kind',
    ],
    [
      'statements from different members',
      pair(says('A'), swarm.statement('commit', 3, { ...at, says: 'B' })),
      'the two statements differ in their sender',
    ],
    [
      'STATUS messages, which are not votes',
      pair(swarm.statement('status', 2, { says: 'A' }), swarm.statement('status', 2, { says: 'B' })),
      "two messages of kind 'status' cannot prove equivocation",
    ],
    [
      'a statement signed with the same key in another swarm',
      pair(says('A'), other.statement('commit', 2, { ...at, says: 'B' })),
      'member 2 did not sign this commit',
    ],
    [
      'a signature copied from another epoch',
      pair(says('A'), under(says('B', { epoch: 1 }), says('B'))),
      'member 2 did not sign this commit',
    ],
    [
      'a signature copied from another view',
      pair(says('A'), under(says('B', { view: 2 }), says('B'))),
      'member 2 did not sign this commit',
    ],
    [
      'a PREPARE signature presented as a COMMIT',
      pair(says('A'), under(swarm.statement('prepare', 2, { ...at, says: 'B' }), says('B'))),
      'member 2 did not sign this commit',
    ],
    [
      'one signature used for both statements',
      pair(says('A'), under(says('A'), says('B'))),
      'member 2 did not sign this commit',
    ],
    [
      'a statement signed by another member',
      pair(under(swarm.statement('commit', 3, { ...at, says: 'B' }), says('B')), says('A')),
      'member 2 did not sign this commit',
    ],
    [
      'statements for an unknown epoch',
      pair(says('A', { epoch: 7 }), says('B', { epoch: 7 })),
      'the member table of epoch 7 is unknown or not accepted',
    ],
    [
      'statements from a non-member',
      pair(swarm.statement('commit', 9, { ...at, says: 'A' }), swarm.statement('commit', 9, { ...at, says: 'B' }), 9),
      'epoch 0 has no member 9',
    ],
  ];

  describe('when it falsely accuses a member', () => {
    it.each(framed)('is rejected with %s', (_, evidence, reason) => expect(judged(swarm, evidence)).toBe(reason));
  });

  it('is rejected if the accused member is not the signer', () => {
    const verdict = evaluateEvidence(swarm.basis, () => swarm.committee, pair(says('A'), says('B'), 1));
    expect(verdict).toEqual({ holds: false, reason: 'the statements are not from member 1' });
  });
});

describe('evidence of a NEW-VIEW that contradicts its VIEW-CHANGEs', () => {
  const swarm = new TestSwarm();
  const AT = { view: view(1), sequence: sequence(0) };
  const asks = (sender: number, ...letters: readonly string[]): Signed<ViewChange> => {
    const prepared = letters.map((says, index) => swarm.prepared({ view: 0, sequence: index + 1, says }));
    return swarm.signMessage(sender, { kind: 'viewChange', ...AT, stable: undefined, prepared });
  };
  const starts = (parts: readonly Signed<ViewChange>[], ...letters: readonly string[]): Signed<NewView> =>
    swarm.signMessage(1, {
      kind: 'newView',
      ...AT,
      viewChanges: parts.map(({ sender, digest }) => ({ sender, digest })),
      entries: letters.map((says, index) => ({
        sequence: sequence(index + 1),
        digest: says === '' ? NULL_DIGEST : digestOf(says),
      })),
    });
  const proof = (newView: Signed<NewView>, viewChanges: readonly Signed<ViewChange>[], accused = 1): Evidence => ({
    kind: 'contradictory-new-view',
    accused: memberIndex(accused),
    newView,
    viewChanges,
  });
  /** Returns the message with altered content and a matching digest, but with the old signature. */
  function altered<M extends ViewChange | NewView>(message: Signed<M>, change: Partial<M>): Signed<M> {
    const next = { ...message, ...change };
    return { ...next, digest: payloadDigest(portableHash, next, encodePayload(next)) };
  }

  const parts = [asks(0), asks(1), asks(2, 'A', 'B')];
  const [first, second, third] = parts as [Signed<ViewChange>, Signed<ViewChange>, Signed<ViewChange>];
  const honest = starts(parts, 'A', 'B');
  /** A second, conflicting VIEW-CHANGE from member 2. Here member 2 is Byzantine and the leader is honest. */
  const twin = asks(2, 'C');

  it.each([
    ['omits a prepared batch', ['A']],
    ['replaces a prepared batch with the null batch', ['A', '']],
    ['adds a batch that was not prepared', ['A', 'B', 'C']],
    ['replaces a prepared batch with another batch', ['A', 'C']],
  ])('is valid if the NEW-VIEW %s', (_, letters) =>
    expect(judged(swarm, proof(starts(parts, ...letters), parts))).toBe('convicts n1'),
  );

  const NOT_NAMED = 'the VIEW-CHANGEs are not the ones that the NEW-VIEW references';
  const framed: readonly [string, Evidence, string][] = [
    ['a correct NEW-VIEW', proof(honest, parts), 'the NEW-VIEW is consistent with the VIEW-CHANGEs that it references'],
    ['a missing VIEW-CHANGE', proof(honest, parts.slice(0, 2)), NOT_NAMED],
    [
      'a duplicate VIEW-CHANGE',
      proof(honest, [first, second, second]),
      'the proof is malformed: the VIEW-CHANGEs are not sorted by sender',
    ],
    ['a substituted VIEW-CHANGE from the same member', proof(honest, [first, second, twin]), NOT_NAMED],
    ['an altered VIEW-CHANGE', proof(honest, [first, second, altered(third, { prepared: [] })]), NOT_NAMED],
    [
      'a NEW-VIEW altered to reference another VIEW-CHANGE',
      proof(
        altered(honest, {
          viewChanges: [...honest.viewChanges.slice(0, 2), { sender: twin.sender, digest: twin.digest }],
        }),
        [first, second, twin],
      ),
      'member 1 did not sign this newView',
    ],
    [
      'a NEW-VIEW whose entries were removed',
      proof(altered(honest, { entries: [] }), parts),
      'member 1 did not sign this newView',
    ],
    [
      'a forged VIEW-CHANGE',
      (() => {
        const invented = altered(third, { prepared: [] });
        return proof(starts([first, second, invented], 'A', 'B'), [first, second, invented]);
      })(),
      'member 2 did not sign this viewChange',
    ],
  ];

  describe('when it falsely accuses a leader', () => {
    it.each(framed)('is rejected with %s', (_, evidence, reason) => expect(judged(swarm, evidence)).toBe(reason));
  });

  it('is rejected if the content of an included VIEW-CHANGE does not match its signed digest', () => {
    const committeeOf = () => swarm.committee;
    const hollow = { ...third, prepared: [] };
    const verdict = evaluateEvidence(swarm.basis, committeeOf, proof(honest, [first, second, hollow]));
    expect(verdict).toEqual({
      holds: false,
      reason: 'the content of the viewChange of member 2 does not match its signed digest',
    });
  });

  it('is rejected if the messages are for different views, or if the accused member did not send the NEW-VIEW', () => {
    const later = swarm.signMessage(2, { kind: 'viewChange', ...AT, view: view(2), stable: undefined, prepared: [] });
    const mixed = [first, second, later];
    expect(judged(swarm, proof(starts(mixed, 'A'), mixed))).toBe(
      'a VIEW-CHANGE is for a different view than the NEW-VIEW',
    );
    const verdict = evaluateEvidence(swarm.basis, () => swarm.committee, proof(starts(parts), parts, 2));
    expect(verdict).toEqual({ holds: false, reason: 'the NEW-VIEW is not from member 2' });
  });

  // A release that supports only protocol 1 cannot decode evidence that contains votes, so it rejects an `isolate`
  // request with such evidence. All members must reach the same result. A newer release must therefore also reject such
  // evidence while the swarm runs protocol 1.
  it.each([
    [1, 'a VIEW-CHANGE reports votes in an epoch without the fast path'],
    [2, 'convicts n1'],
  ])('may include fast-path votes only in protocol version 2 or later (tested version: %i)', (protocol, verdict) => {
    const own = new TestSwarm({ protocol });
    const votes = [{ view: view(0), sequence: sequence(1), digest: digestOf('A') }];
    const part = own.signMessage(1, { kind: 'viewChange', ...AT, stable: undefined, prepared: [], votes });
    const entries = [{ sequence: sequence(1), digest: digestOf('B') }];
    const viewChanges = [{ sender: part.sender, digest: part.digest }];
    expect(judged(own, proof(own.signMessage(1, { kind: 'newView', ...AT, viewChanges, entries }), [part]))).toBe(
      verdict,
    );
  });
});

it('the verifier of misbehaviour evidence rejects malformed bytes', () => {
  const swarm = new TestSwarm();
  expect(evaluateProof(swarm.basis, () => swarm.committee, Uint8Array.of(9))).toEqual({
    holds: false,
    reason: 'the proof is malformed: unknown proof kind 9',
  });
});

it('evidence of misbehaviour from two epochs ago still verifies, but can no longer exclude the offender from voting', () => {
  const swarm = new TestSwarm();
  const says = (letter: string): SignedStatement =>
    swarm.statement('commit', 2, { view: 1, sequence: 5, says: letter });
  const proof = encodeEvidence(pair(says('A'), says('B')));
  const isolates = (): boolean => evaluateForIsolation(swarm.basis, swarm.epochs, proof).holds;
  const outcomes = [isolates()];
  for (const after of [8, 32]) {
    swarm.changeEpoch(after);
    outcomes.push(isolates());
  }
  expect(outcomes).toEqual([true, true, false]);
  expect(evaluateProof(swarm.basis, (epoch) => swarm.epochs.of(epoch), proof).holds).toBe(true);
});
