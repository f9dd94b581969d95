import { type TicketNote } from '@concordat/audit-log';
import { type Ask, RefusedRequest } from '@concordat/client';
import { nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { createEpochTable, digest, Epochs, nodeId, toBase64Url, OLDEST_SERVED_PROTOCOL } from '@concordat/protocol';
import { attestedBytes, type Change, type WatchQuestion } from '@concordat/shared-state';
import { TicketFeed } from './ticket-feed';

const suite = signatureSuite('ed25519');
const keys = [0, 1, 2, 3].map(() => suite.generate());
const members = keys.map(({ publicKey }, at) => ({ nodeId: nodeId(`n${at}`), publicKey }));
const swarmId = digest('a'.repeat(64));

const TICKET = {
  ...{ id: 2, state: 'done', kind: 'pay', digest: 'd'.repeat(64), policy: 'payments', policy_version: 1 },
  ...{ requester: 'agent', executor: 'payer', ended_by: 'payer', cost_max: 100, cost: 90, fence: 4 },
};
const SECRETS = { arguments: '{"iban":"secret"}', key: 'secret', resource: 'secret', purpose: 'secret' };
const votes = [
  { voter: 'ann', key: 'phone', approve: true, reason: 'secret' },
  { voter: 'bob', approve: false, reason: 'secret' },
];
const changeAt = (revision: number): Change => ({
  ...{ kind: 'ticket', key: 'pay/2', revision },
  value: JSON.stringify({ ...TICKET, ...SECRETS, votes, reason: 'secret' }),
});

function signed(
  after: number,
  revision: number,
  changes: readonly Change[],
  by = [1, 2],
  of: WatchQuestion['of'] = 'tickets',
): object {
  const question = { of, prefix: '', after, through: revision } as const;
  const bytes = attestedBytes(nativeHash, swarmId, question, { revision, changes });
  const attestations = by.map((at) => ({
    node_id: `n${at}`,
    signature: toBase64Url(suite.prepareSigner(keys[at]!.privateKey)(bytes)),
  }));
  return { revision, changes, epoch: 0, attestations };
}

const gone = (compacted: number): never => {
  throw new RefusedRequest(410, 'COMPACTED', 'gone', 'gone', { compacted });
};

/**
 * Returns a ticket feed that has logged all changes up to revision 1, and its fake swarm. If `lie` is given, the first
 * member that the feed queries responds with the result of `lie`.
 */
function begun({
  protocol = OLDEST_SERVED_PROTOCOL,
  lie,
}: { protocol?: number; lie?: (after: number) => object } = {}) {
  const swarm = {
    changes: [2, 4].map(changeAt),
    revision: 5,
    epoch: 0,
    compacted: 0,
    asked: 0,
    isOpen: true,
    onAsk: () => 0,
    recovery: {
      isBusy: false,
      isClosingGaps: false,
      request: jest.fn(),
      restart: jest.fn(),
      step: jest.fn((): Promise<TicketNote[]> => Promise.resolve([])),
    },
    repair: jest.fn((): Promise<TicketNote[]> => Promise.resolve([])),
  };
  const [notes, settled, failures]: [TicketNote[], number[], string[]] = [[], [], []];
  const answer = (after: number, node?: string): object => {
    swarm.asked++;
    swarm.onAsk();
    if (node === 'n0' && lie !== undefined) return lie(after);
    if (after < swarm.compacted) gone(swarm.compacted);
    const later = swarm.changes.filter(({ revision }) => revision > after);
    return signed(after, swarm.revision, later);
  };
  const ask: Ask = (_verb, question, options) =>
    Promise.resolve().then(() => answer((question as { after: number }).after, options?.node));
  const epochs = new Epochs(nativeHash, createEpochTable({ members, protocol }));
  const feed = new TicketFeed({
    of: 'tickets',
    details: { complete: (drafts) => Promise.resolve(drafts.map(({ note }) => note)) },
    ...{ swarmId, ask, primitives: verifierPrimitives('ed25519') },
    follower: { epochs, catchUp: () => Promise.resolve() },
    confirmedEpoch: () => Promise.resolve({ epoch: swarm.epoch }),
    findPlace: () => Promise.resolve(1),
    mayRecord: () => swarm.isOpen,
    repair: swarm.repair,
    recovery: swarm.recovery,
    record: (note) => void notes.push(note),
    settle: (revision) => Promise.resolve(void settled.push(revision)),
    onFailed: (reason) => void failures.push(reason),
  });
  const logged = (): unknown[] =>
    notes.map((note) => ('through' in note ? [note.from, note.through] : 'revision' in note && note.revision));
  return { swarm, feed, notes, logged, settled, failures };
}

it('the audit logger logs each ticket change once and in order, and saves the last revision read', async () => {
  const { swarm, feed, logged, settled } = begun();
  expect([await feed.pull(), await feed.pull()]).toEqual([true, false]);
  Object.assign(swarm, { changes: [2, 4, 7].map(changeAt), revision: 9 });
  await feed.pull();
  expect({ logged: logged(), settled }).toEqual({ logged: [2, 4, 7], settled: [5, 9] });
});

it('the audit logger is behind at its start, after a full page, while its log is full, and after a failure', async () => {
  const { swarm, feed } = begun();
  const backlog = { changes: Array.from({ length: 300 }, (_, at) => changeAt(10 + at)), revision: 400 };
  const seen = [feed.isBehind];
  for (const step of [{}, backlog, {}, { isOpen: false }, { isOpen: true }, { epoch: 1, revision: 401 }]) {
    Object.assign(swarm, step);
    await feed.pull();
    seen.push(feed.isBehind);
  }
  expect(seen).toEqual([true, false, true, false, true, false, true]);
});

it('the audit logger repairs its open tickets at its start and after a gap, and covers no revision until then', async () => {
  const { swarm, feed, notes } = begun();
  const lost = { about: 'lost', id: 2, kind: 'pay', key: null } as const;
  swarm.repair.mockRejectedValueOnce(new Error('away')).mockResolvedValueOnce([lost]);
  const covered: boolean[] = [];
  for (const step of [{}, {}, { revision: 6 }, { compacted: 8, revision: 9 }]) {
    Object.assign(swarm, step);
    await feed.pull();
    covered.push(feed.hasLogged(6), feed.hasLogged(5));
  }
  expect(covered).toEqual([false, false, false, true, true, true, true, true]);
  expect([swarm.repair.mock.calls, notes[2]]).toEqual([[[5], [5], [9]], lost]);
});

it('the audit logger recovers tickets at its start, after a gap and after damage, and covers no revision while it closes a gap', async () => {
  const { swarm, feed, notes } = begun();
  const recovered = { about: 'recovery', from: 6, through: 8, complete_from: 0 } as const;
  await feed.pull();
  Object.assign(swarm, { compacted: 8, revision: 9 });
  Object.assign(swarm.recovery, { isBusy: true, isClosingGaps: true });
  await feed.pull();
  swarm.recovery.step.mockResolvedValueOnce([recovered]);
  expect([await feed.pull(), feed.hasLogged(9), notes.at(-1)]).toEqual([true, false, recovered]);
  feed.requestRepair();
  await feed.pull();
  expect(swarm.recovery.request).toHaveBeenCalledTimes(3);
});

it('the audit logger rejects ticket changes signed in an outdated epoch', async () => {
  const { swarm, feed, logged, failures } = begun();
  swarm.epoch = 1;
  expect(await feed.pull()).toBe(false);
  expect([logged(), failures.length]).toEqual([[], 1]);
});

it("the audit logger summarizes a ticket's participants and outcome, without its arguments or free text", async () => {
  const { swarm, feed, notes } = begun();
  swarm.changes = [changeAt(2), { kind: 'terms', key: '~halt/all/', revision: 3, value: 'null' }];
  await feed.pull();
  expect(notes).toEqual([
    { about: 'ticket', revision: 2, ...TICKET, approved_by: ['phone'], rejected_by: ['bob'] },
    { about: 'terms', revision: 3, name: 'halt/all/', terms: null },
  ]);
});

it.each<[string, (after: number) => object]>([
  ['invents a change', (after) => signed(after, 5, [changeAt(3)], [0])],
  ['signs twice', (after) => signed(after, 5, [], [0, 0])],
  ['leaves a change out', (after) => ({ ...signed(after, 5, [2, 4].map(changeAt)), changes: [changeAt(4)] })],
  ['responds for another revision range', () => signed(3, 5, [changeAt(4)])],
  ['returns a stale response', (after) => signed(after, after, [])],
  ['claims that the history is compacted', () => gone(4)],
  ['returns a malformed response', () => ({ revision: 'soon' })],
])('the audit logger logs the correct ticket changes although one Byzantine member %s', async (_name, lie) => {
  const { feed, logged } = begun({ lie });
  await feed.pull();
  await feed.pull();
  expect(logged()).toEqual([2, 4]);
});

it.each<[string, (after: number) => object]>([
  ['claims a larger gap', () => gone(4)],
  ['returns a stale response', (after) => signed(after, after, [])],
])(
  'the audit logger records as missing only the ticket changes that f + 1 members report as compacted, although one member %s',
  async (_name, lie) => {
    const { swarm, feed, logged } = begun({ lie });
    swarm.compacted = 3;
    for (let pulls = 0; pulls < 3; pulls++) await feed.pull();
    expect(logged()).toEqual([[2, 3], 4]);
  },
);

it('the audit logger catches up with members that keep compacting their history', async () => {
  const { swarm, feed, logged } = begun();
  Object.assign(swarm, { changes: [changeAt(900)], revision: 1_000, compacted: 100, onAsk: () => swarm.compacted++ });
  await feed.pull();
  expect(logged()).toEqual([[2, expect.any(Number)], 900]);
});

it('the audit logger reports a failure if no member responds, and logs all ticket changes on the retry', async () => {
  const { swarm, feed, logged, failures } = begun();
  swarm.onAsk = () => {
    throw new Error('away');
  };
  expect(await feed.pull()).toBe(false);
  swarm.onAsk = () => 0;
  await feed.pull();
  expect({ logged: logged(), failures }).toEqual({ logged: [2, 4], failures: [expect.stringContaining('no member')] });
});

it('the audit logger fetches ticket changes again if the audit log became unwritable during the first fetch', async () => {
  const { swarm, feed, logged } = begun();
  swarm.onAsk = () => Number((swarm.isOpen = false));
  await feed.pull();
  expect(logged()).toEqual([]);
  Object.assign(swarm, { isOpen: true, onAsk: () => 0 });
  await feed.pull();
  expect(logged()).toEqual([2, 4]);
});

it('the audit logger does not ask for ticket changes until the swarm has migrated', async () => {
  const { swarm, feed, failures } = begun({ protocol: 5 });
  expect([await feed.pull(), swarm.asked, failures, feed.isBehind]).toEqual([false, 0, [], true]);
});

it("the audit logger logs an admission with the operators' changes", async () => {
  const follower = { epochs: new Epochs(nativeHash, createEpochTable({ members })), catchUp: () => Promise.resolve() };
  const admission: Change = { kind: 'terms', key: '~access/admit_client', revision: 3, value: '{"party":"n0"}' };
  const notes: TicketNote[] = [];
  const ask: Ask = (_verb, question) => {
    const { of } = question as WatchQuestion;
    return Promise.resolve(signed(1, 3, of === 'access' ? [admission] : [], [1, 2], of));
  };
  await new TicketFeed({
    ...{ of: 'changes', swarmId, ask, follower, primitives: verifierPrimitives('ed25519') },
    details: { complete: (drafts) => Promise.resolve(drafts.map(({ note }) => note)) },
    confirmedEpoch: () => Promise.resolve({ epoch: 0 }),
    findPlace: () => Promise.resolve(1),
    mayRecord: () => true,
    record: (note) => void notes.push(note),
    settle: () => Promise.resolve(),
    onFailed: jest.fn(),
  }).pull();
  expect(notes).toEqual([{ about: 'access', revision: 3, party: 'n0' }]);
});
