import { type LogEvent } from '@concordat/audit-log';
import { batchCertificate, OperatorEnvelopes } from '@concordat/client/internal';
import { createSigner, nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import {
  type Batch,
  canonicalJson,
  clientId,
  Committee,
  createBatch,
  createEpochTable,
  digest,
  type Digest,
  Epochs,
  encodeEnvelopeBody,
  epoch,
  memberIndex,
  millis,
  nodeId,
  assembleEnvelope,
  sequence,
  utf8Bytes,
  view,
} from '@concordat/protocol';
import { DecisionFeed, type FeedPosition } from './decision-feed';

const suite = signatureSuite('ed25519');
const keys = [0, 1, 2, 3].map(() => suite.generate());
const operator = suite.generate().publicKey;
const table = createEpochTable({
  operators: [operator],
  members: keys.map(({ publicKey }, at) => ({ nodeId: nodeId(`n${at}`), publicKey })),
});
const committee = new Committee(table, nativeHash);
const swarmId = digest('a'.repeat(64));
const primitives = verifierPrimitives('ed25519');

/** Returns a batch with a commit certificate. The batch contains one request of the given `category`. */
function decided(at: number, category: 'general' | 'log_head' = 'general', signers = [0, 1, 2]) {
  const signer = { kind: 'gateway', nodeId: nodeId('n0'), acceptedView: view(0) } as const;
  const content = { category, priority: 'normal', proposer: '', metadata: new Uint8Array(0) } as const;
  const request = { ...content, value: Uint8Array.of(0x31), expiresAt: millis(9_999) };
  const body = { signer, firstNonce: BigInt(at), requests: [request] };
  const envelope = assembleEnvelope(nativeHash, body, encodeEnvelopeBody(body), new Uint8Array(64));
  return certified(at, createBatch(nativeHash, millis(1_000 + at), [envelope]), signers);
}

function certified(at: number, batch: Batch, signers = [0, 1, 2]) {
  const slot = { view: view(0), sequence: sequence(at), digest: batch.digest };
  const domain = { swarmId, tableHash: committee.hash };
  const signatures = signers.map((index) => {
    const sender = memberIndex(index);
    const signer = createSigner({ suite, privateKey: keys[index]!.privateKey, hash: nativeHash, domain });
    return { sender, signature: signer.signStatement({ kind: 'commit', epoch: epoch(0), sender, ...slot }) };
  });
  return batchCertificate(nativeHash, committee, { ...slot, signatures }, batch);
}

interface Told {
  readonly executed: number;
  readonly oldest: number;
  readonly decisions: readonly object[];
  readonly operator_envelopes?: readonly object[];
}

/**
 * Returns a decision feed whose members give the responses in `answers`, by node id. The entry `''` is the response to
 * requests that any member may answer.
 */
function feedOf(answers: Readonly<Record<string, Told>>, next = 1) {
  const events: LogEvent[] = [];
  const failures: string[] = [];
  const places: FeedPosition[] = [];
  const questions: unknown[] = [];
  const clock = { ms: 0 };
  const feed = new DecisionFeed(
    {
      ...{ swarmId, primitives, record: (event) => void events.push(event) },
      monotonicMs: () => clock.ms,
      settle: (place) => Promise.resolve(void places.push(place)),
      follower: { epochs: new Epochs(nativeHash, table), catchUp: () => Promise.resolve() },
      ask: (_, question, { node = '' } = {}) => {
        questions.push(question);
        const answer = answers[node];
        return answer === undefined ? Promise.reject(new Error('away')) : Promise.resolve(answer);
      },
      onFailed: (reason) => void failures.push(reason),
    },
    { next, time: 0 },
  );
  return { feed, events, failures, places, clock, questions };
}
const told = (decisions: readonly object[], executed = 9, oldest = 1): Told => ({ executed, oldest, decisions });
const logged = (at: number, batch: Digest | string): LogEvent => ({
  kind: 'decision',
  ...{ epoch: 0, sequence: at, view: 0, batch, time: 1_000 + at },
});

it('the audit logger logs certified decisions, and skips batches that contain only checkpoints of the audit log itself', async () => {
  const [first, head, last] = [decided(1), decided(2, 'log_head'), decided(3)];
  const { feed, events } = feedOf({ '': told([first, head, last]) });
  expect(await feed.pull()).toBe(true);
  expect(events).toEqual([logged(1, first.batch_digest), logged(3, last.batch_digest)]);
  expect(feed.settled).toBe(3);
});

it.each([
  ['too few members signed its certificate', [decided(1, 'general', [0, 1])], /decision 1: commits/],
  ['it does not have the next sequence number', [decided(1), decided(3)], 'requested decision 2, but received 3'],
  ['the certificate is missing', [{}], /decision 1: /],
])('the audit logger rejects a decision fetched from a member if %s', async (_, decisions, reason) => {
  const { feed, events, failures } = feedOf({ '': told(decisions) });
  await feed.pull();
  expect(failures[0]).toMatch(reason);
  expect(events).toHaveLength(decisions.length - 1);
});

it('the audit logger fetches a decision from other members if the first member lacks it', async () => {
  const { feed, events } = feedOf({ '': told([], 9, 5), n2: told([decided(1)]), n1: told([], 9, 5) });
  expect(await feed.pull()).toBe(true);
  expect(events).toHaveLength(1);
});

it('the audit logger fetches a decision from the next member after an invalid response', async () => {
  const { feed, events } = feedOf({ '': told([], 9, 5), n0: told([{}]), n1: told([decided(1)]) });
  await feed.pull();
  expect(events).toHaveLength(1);
});

it('the audit logger records a range of decisions as missing, and moves on, once every member reports not having them', async () => {
  const later = told([], 9, 5);
  const { feed, events, failures } = feedOf({ '': later, n0: told([], 9, 999), n1: later, n2: later, n3: later });
  await feed.pull();
  expect([events, feed.settled, failures]).toEqual([[{ kind: 'gap', from: 1, through: 4 }], 4, []]);
});

it('the audit logger waits 30 s for an unresponsive member before it records decisions that the other members lack as missing', async () => {
  const later = told([], 9, 5);
  const { feed, events, clock } = feedOf({ '': later, n0: later, n1: later, n2: later });
  for (clock.ms = 0; clock.ms < 30_000; clock.ms += 10_000) await feed.pull();
  expect(events).toEqual([]);
  await feed.pull();
  expect(events).toEqual([{ kind: 'gap', from: 1, through: 4 }]);
});

it('the audit logger does not record decisions as lost if only one member claims that they are pruned', async () => {
  const { feed, events, failures } = feedOf({ '': told([], 9, 999), n0: told([], 9, 999), n1: told([], 0) });
  await feed.pull();
  expect([events, failures]).toEqual([[], ['2 of 4 members responded, and none of them has decision 1']]);
});

it('the audit logger logs nothing while there are no new decisions', async () => {
  const { feed, events, failures } = feedOf({ '': told([], 8) }, 9);
  expect([await feed.pull(), events, failures]).toEqual([false, [], []]);
});

it('the audit logger does not record a decision as missing if a slow member can still supply it', async () => {
  // n0 and n1 joined later, and never stored the first decision.
  const answers: Record<string, Told> = { '': told([], 9, 5), n0: told([], 9, 5), n1: told([], 9, 5) };
  const { feed, events } = feedOf(answers);
  await feed.pull();
  answers['n2'] = told([decided(1)]);
  await feed.pull();
  expect(events).toEqual([logged(1, decided(1).batch_digest)]);
});

it('after a restart, the audit logger does not report batches as missing that it had filtered out on purpose', async () => {
  const first = feedOf({ '': told([decided(1), decided(2, 'log_head'), decided(3, 'log_head')], 3) });
  await first.feed.pull();
  expect(first.feed.settled).toBe(3);
  // The members have pruned all but their newest decisions.
  const later = told([], 9, 4);
  const next = feedOf({ '': later, n0: later, n1: later, n2: later, n3: later }, first.places.at(-1)?.next);
  await next.feed.pull();
  expect(next.events).toEqual([]);
});

it('the audit logger catches up with members that keep pruning while one member is down', async () => {
  const prunedTo = (oldest: number) =>
    Object.fromEntries(['', 'n0', 'n1', 'n2'].map((node) => [node, told([], 9, oldest)]));
  const answers = prunedTo(5);
  const { feed, events, clock } = feedOf(answers);
  await feed.pull();
  clock.ms = 30_000;
  await feed.pull();
  Object.assign(answers, prunedTo(9));
  await feed.pull();
  expect(feed.isBehind).toBe(true);
  answers[''] = told([decided(9)]);
  await feed.pull();
  expect(events).toMatchObject([{ from: 1, through: 4 }, { from: 5, through: 8 }, { sequence: 9 }]);
  expect(feed.isBehind).toBe(false);
});

it('the audit logger requests fewer decisions after a failed request, and more after each quick response', async () => {
  const answers: Record<string, Told> = {};
  const { feed, questions } = feedOf(answers);
  await feed.pull();
  answers[''] = told([], 0);
  for (let pulls = 0; pulls < 6; pulls++) await feed.pull();
  expect(questions).toMatchObject([256, 16, 32, 64, 128, 256, 256].map((limit) => ({ limit })));
});

const LIMITS = { history_bytes: 5, op: 'set_limits' };
const DEPLOYMENT = { app: 'board', callers: 'anybody', op: 'deploy_app' };
const REMOVAL = { app: 'board', op: 'remove_app' };

describe.each([
  ['sets limits', LIMITS, LIMITS],
  [
    'deploys an application',
    { ...DEPLOYMENT, code: 'x' },
    { ...DEPLOYMENT, sha256: nativeHash(utf8Bytes('x')).toHex() },
  ],
  ['removes an application', REMOVAL, REMOVAL],
])('a request that %s', (_, request, recorded) => {
  const envelopeOf = (publicKey: Uint8Array) => {
    const content = { category: 'state', priority: 'normal', proposer: '', metadata: new Uint8Array(0) } as const;
    const requests = [{ ...content, value: utf8Bytes(canonicalJson(request)), expiresAt: millis(9_999) }];
    const body = { signer: { kind: 'client', publicKey } as const, firstNonce: 1n, requests };
    return assembleEnvelope(nativeHash, body, encodeEnvelopeBody(body), new Uint8Array(64));
  };
  const batch = createBatch(nativeHash, millis(1_001), [suite.generate().publicKey, operator].map(envelopeOf));
  const found = new OperatorEnvelopes({ swarmId, committee, hash: nativeHash, verify: primitives.verifySignature })
    .find(batch, () => true)
    .map((envelope) => ({ ...envelope, sequence: 1 }));

  it('enters the audit log only if an operator sent it', async () => {
    const { feed, events } = feedOf({ '': { ...told([certified(1, batch)]), operator_envelopes: found } });
    await feed.pull();
    const note = { about: 'request', sequence: 1, operator: clientId(nativeHash, operator), request: recorded };
    expect(events).toMatchObject([{ note }, { kind: 'decision' }]);
  });

  it.each([
    ['is not part of its batch', decided(1), found],
    ['is repeated', certified(1, batch), [...found, ...found]],
  ])('does not enter the audit log if its envelope %s', async (reason, certificate, envelopes) => {
    const { feed, events, failures } = feedOf({ '': { ...told([certificate]), operator_envelopes: envelopes } });
    await feed.pull();
    expect([events, failures]).toEqual([[], [expect.stringContaining(reason)]]);
  });
});
