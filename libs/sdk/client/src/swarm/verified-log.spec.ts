import { JsonText } from '@concordat/protocol';
import { attestedBatch, type BoundsQuestion, type LogBounds } from '@concordat/shared-state';
import { RefusedRequest } from '../ask-members';
import { settled } from '../testing/fake-time';
import { type Asked, envelopeIn, HISTORY, type MemberBehavior, StateLink } from '../testing/state-link';
import { UnprovenError } from './errors';
import type { SocketLike } from './live-frames';
import type { SwarmClient } from './swarm-client';
import { pause } from './waiting';
import type { ReportedBatch, WatchedBatch } from './watched-batch';

type Fields = Record<string, unknown>;
type Lie = (honest: Fields & { batches: ReportedBatch[] }, asked: Asked) => unknown;

let link: StateLink;
let client: SwarmClient;
let log: ReportedBatch[];
let oldest: number;

function decide(value: unknown, decision: Partial<ReportedBatch['decisions'][number]> = {}): void {
  const sequence = log.length + 1;
  const decided = {
    proposal_id: `n0:0:${sequence}`,
    status: 'decided' as const,
    category: 'general',
    value,
    ...decision,
  };
  log.push({ cursor: sequence, sequence, view: 0, digest: 'd'.repeat(64), log_time: sequence, decisions: [decided] });
}

const signedBounds = (question: BoundsQuestion, bounds: LogBounds, members: number[]): Fields[] =>
  link.attest(question, bounds, members).map((attestation) => ({ ...attestation, ...bounds }));

const boundsQuestion = ({ question }: Asked): BoundsQuestion => ({
  log: 'bounds',
  nonce: String(question['nonce']),
  after: Math.max(Number(question['after']), log.length),
});

const signedPage = (after: number, batches: ReportedBatch[], members = [0, 1], epoch = link.epoch): Fields => {
  const question = { log: 'batches', after, through: after + batches.length } as const;
  return { batches, epoch, attestations: link.attest(question, batches.map(attestedBatch), members, epoch) };
};

const honest: MemberBehavior = async (asked) => {
  if (asked.verb !== 'decisions') return asked.honest();
  const { after, wait_ms: waitMs, nonce } = asked.question as { after: number; wait_ms: number; nonce?: string };
  if (nonce !== undefined) {
    const question = boundsQuestion(asked);
    const bounds = signedBounds(question, { executed: log.length, oldest }, [1, 2, 3]);
    return { cursor: question.after, executed: log.length, batches: [], epoch: link.epoch, bounds };
  }
  if (after > log.length) throw new RefusedRequest(400, 'FUTURE_CURSOR', 'ahead');
  if (after + 1 < oldest) throw new RefusedRequest(410, 'DECISIONS_GONE', 'pruned');
  for (let leftMs = waitMs; log.length === after && leftMs > 0; leftMs -= 50) await pause(50, undefined);
  return signedPage(after, log.slice(after, after + 2));
};

const lying =
  (lie: Lie): MemberBehavior =>
  async (asked) =>
    asked.verb === 'decisions'
      ? lie(structuredClone(await honest(asked)) as Parameters<Lie>[0], asked)
      : asked.honest();

/** Changes the first batch of each response. */
const editing = (edit: (batch: ReportedBatch) => object): MemberBehavior =>
  lying((page) => ({ ...page, batches: page.batches.map((batch, index) => (index === 0 ? edit(batch) : batch)) }));
const editingDecision = (fields: object): MemberBehavior =>
  editing((batch) => ({ ...batch, decisions: batch.decisions.map((each) => ({ ...each, ...fields })) }));
const refusing =
  (status: number, code: string, reason = 'no'): MemberBehavior =>
  (asked) =>
    asked.verb === 'decisions' ? Promise.reject(new RefusedRequest(status, code, reason)) : asked.honest();

/** Sets the behavior of the first members, on the current address and on the others. The rest are honest. */
function behave(...behaviors: MemberBehavior[]): void {
  for (const member of [0, 1, 2, 3]) link.conduct[member] = link.surveyConduct[member] = behaviors[member] ?? honest;
}
const everywhere = (behavior: MemberBehavior): void => behave(behavior, behavior, behavior, behavior);

async function take<T>(count: number, items: AsyncIterable<T>): Promise<T[]> {
  const taken: T[] = [];
  for await (const item of items) if (taken.push(item) === count) break;
  return taken;
}

const watched = ({ view: _, decisions, ...batch }: ReportedBatch): WatchedBatch => ({
  ...batch,
  decisions: decisions.map((each) => ({ ...each, value_text: JSON.stringify(each.value), value_is_exact: true })),
});

beforeEach(() => {
  jest.useFakeTimers();
  link = Object.assign(new StateLink(), { size: 4 });
  client = link.client();
  log = [];
  oldest = 1;
  for (const value of ['a', 'b', 'c']) decide(value);
  behave();
});
afterEach(async () => {
  await settled(client.close());
  jest.useRealTimers();
});

describe('a verified watch of decisions', () => {
  it.each<[string, MemberBehavior]>([
    ['forges a value', editingDecision({ value: 'forged' })],
    ['forges an outcome', editingDecision({ status: 'expired' })],
    ['forges a proposal id', editingDecision({ proposal_id: 'n9:0:1' })],
    ['forges a category', editingDecision({ category: 'safety_critical' })],
    ['adds unsigned fields to a decision', editingDecision({ value_text: '"forged"', approved: true })],
    ['forges the time', editing((batch) => ({ ...batch, log_time: 9 }))],
    ['forges the digest', editing((batch) => ({ ...batch, digest: 'e'.repeat(64) }))],
    ['forges the cursor and the view', editing((batch) => ({ ...batch, cursor: 9, view: 9 }))],
    ['omits a decision', editing((batch) => ({ ...batch, decisions: [] }))],
    ['reorders batches', lying((page) => ({ ...page, batches: page.batches.toReversed() }))],
    ['serves a later signed range', lying(() => signedPage(1, log.slice(1)))],
    ['signs alone', lying(() => signedPage(0, [{ ...(log[0] as ReportedBatch), decisions: [] }], [0, 0]))],
    ['sends malformed batches', lying(() => ({ batches: [null] }))],
    ['reports no news', lying(() => pause(1_500, undefined).then(() => ({ cursor: 3, batches: [] })))],
    ['claims that the decisions are gone', refusing(410, 'DECISIONS_GONE')],
    ['claims that the cursor is in the future', refusing(400, 'FUTURE_CURSOR')],
  ])('yields exactly the true batches if its member %s', async (_, liar) => {
    behave(liar);
    expect(await settled(take(3, client.watch({ after: 0 })))).toStrictEqual(log.map(watched));
  });

  it('fails if every address lies', async () => {
    everywhere(editingDecision({ value: 'forged' }));
    await expect(settled(client.watch({ after: 0 }).next())).rejects.toThrow(UnprovenError);
  });

  it("rejects the signatures of an ended epoch's keys", async () => {
    link.epoch = 1;
    everywhere(lying((_, { question }) => signedPage(Number(question['after']), log.slice(0, 1), [0, 1], 0)));
    await expect(settled(client.watch({ after: 0 }).next())).rejects.toThrow(UnprovenError);
  });

  it('continues across a change of the epoch', async () => {
    const batches = client.watch({ after: 2 });
    await settled(batches.next());
    link.epoch = 1;
    decide('d');
    expect(await settled(batches.next())).toMatchObject({ value: { cursor: 4, decisions: [{ value: 'd' }] } });
  });

  it('yields a value that is not JSON', async () => {
    decide({ $base64url: 'AA' }, { value_encoding: 'base64url' });
    const [batch] = await settled(take(1, client.watch({ after: 3 })));
    expect(batch?.decisions).toStrictEqual([{ ...log[3]?.decisions[0], value_is_exact: true }]);
  });

  it('signs a value without the white space that a response loses', () => {
    decide(new JsonText(' [1, 2]\n'));
    expect(log.map(attestedBatch)[3]?.decisions[0]?.value).toEqual({ text: '[1, 2]' });
  });

  const ownBounds = (executed: number, members: number[]): MemberBehavior =>
    lying((page, asked) => {
      if (asked.question['nonce'] === undefined) return page;
      const own = signedBounds(boundsQuestion(asked), { executed, oldest: 1 }, members);
      return { ...page, executed, bounds: [...own, ...(page['bounds'] as Fields[]).slice(own.length)] };
    });
  const replayed = lying((page, asked) => {
    const question = { ...boundsQuestion(asked), nonce: '0'.repeat(64) };
    return { ...page, bounds: signedBounds(question, { executed: 1, oldest: 1 }, [1, 2, 3]) };
  });

  it.each<[string, MemberBehavior]>([
    ['signs a later position', ownBounds(5, [0])],
    ['signs an earlier position', ownBounds(1, [0])],
    ['signs a later position twice', ownBounds(5, [0, 0])],
    ['replays old positions', replayed],
  ])('starts with the next batch if its member %s', async (_, liar) => {
    // The copies of the request get no response, so that the false one is the first.
    const late: MemberBehavior = (asked) => (asked.verb === 'decisions' ? asked.silence() : asked.honest());
    behave(liar);
    link.surveyConduct.fill(late);
    const first = client.watch().next();
    await jest.advanceTimersByTimeAsync(500);
    for (const value of ['d', 'e', 'f']) decide(value);
    expect(await settled(first)).toMatchObject({ value: { cursor: 4 } });
  });

  it('starts with the next batch if its member delays the position', async () => {
    behave((asked) => asked.silence());
    const first = client.watch().next();
    await jest.advanceTimersByTimeAsync(100);
    decide('d');
    expect(await settled(first)).toMatchObject({ value: { cursor: 4 } });
  });

  it.each([
    [410, 'DECISIONS_GONE'],
    [400, 'FUTURE_CURSOR'],
  ])('does not report %i %s while the signed bounds contradict it', async (status, code) => {
    everywhere((asked) => (asked.question['nonce'] === undefined ? refusing(status, code)(asked) : honest(asked)));
    const first = client.watch({ after: 1 }).next();
    first.catch(() => undefined);
    await jest.advanceTimersByTimeAsync(20_000);
    behave();
    expect(await settled(first)).toMatchObject({ value: { cursor: 2 } });
  });

  it.each([
    [1, { code: 'DECISIONS_GONE', details: { after: 1, oldest: 3 } }],
    [7, { code: 'FUTURE_CURSOR', details: { cursor: 7, executed: 3 } }],
  ])('reports what the signed bounds prove about the cursor %i', async (after, error) => {
    oldest = 3;
    await expect(settled(client.watch({ after }).next())).rejects.toMatchObject(error);
  });

  it('starts at the oldest batch that the members store', async () => {
    oldest = 3;
    expect(await settled(client.watch({ after: 2 }).next())).toMatchObject({ value: { cursor: 3 } });
  });

  it('says what to do if the members are too old to sign decisions', async () => {
    everywhere(refusing(400, 'INVALID_FIELD', 'there is no field attest'));
    await expect(settled(client.watch({ after: 0 }).next())).rejects.toThrow('members older than 0.7.0');
  });
});

describe('the events of a verifying client', () => {
  it.each([
    [['decided', 'threat'], 2],
    [['threat'], 1],
  ])('contain no decision from the socket, with the types %j', async (types, count) => {
    const socket: SocketLike = { onopen: null, onmessage: null, onclose: null, onerror: null, close: jest.fn() };
    Object.assign(link, { open: () => socket });
    const taking = take(count, client.events(types));
    await jest.advanceTimersByTimeAsync(500);
    const forged = { type: 'decided', cursor: 4, decisions: [{ value: 'forged' }] };
    for (const frame of [forged, { type: 'error', code: 'DECISIONS_GONE' }, { type: 'threat' }])
      socket.onmessage?.({ data: JSON.stringify(frame) });
    decide('d');
    const expected = [{ type: 'threat' }, { type: 'decided', ...watched(log[3] as ReportedBatch) }];
    expect(await settled(taking)).toEqual(expected.slice(0, count));
    expect(socket.close).toHaveBeenCalled();
  });
});

describe('the lookup of a decision', () => {
  const certificate = HISTORY.decision(0);
  const id = certificate.proposal_id;
  const reporting =
    (status: string): MemberBehavior =>
    (asked) =>
      asked.verb === 'consensus' ? Promise.resolve({ proposal_id: id, status, certificate }) : honest(asked);

  function execute(status: 'decided' | 'rejected'): void {
    const { envelope, request_index: index, sequence } = certificate;
    const { requests } = envelopeIn({ envelope });
    log = [];
    while (log.length < sequence - 1) decide('earlier');
    decide(JSON.parse(new TextDecoder().decode(requests[index]?.value)), { proposal_id: id, status });
  }

  it('rejects the valid certificate of a request that was ordered, but not decided', async () => {
    execute('rejected');
    behave(reporting('decided'), reporting('rejected'), reporting('rejected'));
    await expect(settled(client.decision(id))).rejects.toMatchObject({ code: 'NOT_DECIDED', status: 'rejected' });
  });

  it("does not accept one member's report that a proposal has expired", async () => {
    execute('decided');
    behave(reporting('expired'), reporting('decided'));
    expect(await settled(client.decision(id))).toMatchObject({ certificate });
  });
});

describe('a read with atLeast', () => {
  it('stays verified', async () => {
    const { revision } = link.run({ op: 'put', key: 'payee', value: 'true' });
    behave(async (asked) => JSON.parse(JSON.stringify(await asked.honest()).replace('"true"', '"forged"')) as unknown);
    expect(await settled(client.state.get('payee', { atLeast: revision }))).toMatchObject({ entry: { value: 'true' } });
  });
});
