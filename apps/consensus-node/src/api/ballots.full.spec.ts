import 'reflect-metadata';
import { toBase64Url } from '@concordat/protocol';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { type BallotSwarm, voterKey, withBallots } from '../testing/ballot-swarm';
import { FakeMember } from '../testing/fake-member';
import { httpAppOf } from '../testing/http-app-of';

type Body = Record<string, unknown> & { readonly error?: { code: string; message: string; details?: unknown } };
interface Answer {
  readonly status: number;
  readonly body: Body;
}

const problem = (status: number, code: string, field?: string): object => ({
  status,
  body: { error: { code, ...(field === undefined ? {} : { details: [{ field }] }) } },
});

describe('the REST API for ballots (polls among clients)', () => {
  let swarm: BallotSwarm;
  let member: FakeMember;
  let app: NestFastifyApplication;
  const question = {
    question: 'Shall we?',
    choices: ['yes', 'no'],
    voters: [0, 1, 2].map(voterKey),
    duration_ms: 60_000,
  };

  beforeEach(async () => {
    member = new FakeMember();
    swarm = withBallots(member);
    app = await httpAppOf(member);
  });
  afterEach(() => app.close());

  async function ask(method: 'GET' | 'POST', path: string, body?: object): Promise<Answer> {
    const response = await app.inject({
      method,
      url: `/api/v1/ballots${path}`,
      ...(body === undefined ? {} : { payload: JSON.stringify(body), headers: { 'content-type': 'application/json' } }),
    });
    const answer = { status: response.statusCode, body: response.json<Body>() };
    // The voters and all four members compute in this thread, so a call can exceed its waiting time on a slow machine.
    return answer.body.error?.code === 'OVERLOADED' ? ask(method, path, body) : answer;
  }
  const textsOf = ({ voter, vote, signature }: ReturnType<BallotSwarm['vote']>): object => ({
    voter,
    vote: toBase64Url(vote),
    signature: toBase64Url(signature),
  });
  async function open(): Promise<string> {
    const { body } = await ask('POST', '', question);
    return body['ballot'] as string;
  }
  async function openWithKey(): Promise<string> {
    const id = await open();
    expect(await swarm.until(() => swarm.view(id).digest !== undefined)).toBe(true);
    return id;
  }

  it('opens a secret ballot, accepts votes, and returns the tally record', async () => {
    const { status, body } = await ask('POST', '', question);
    const id = body['ballot'] as string;
    const closes_at = member.now() + 60_000;
    const told = {
      ballot: id,
      question: 'Shall we?',
      choices: ['yes', 'no'],
      secrecy: 'secret',
      voters: 3,
      cast: 0,
      closes_at,
    };
    expect({ status, body }).toEqual({ status: 200, body: { ...told, status: 'key_being_made' } });
    expect(await ask('GET', `/${id}/record`)).toMatchObject(problem(409, 'BALLOT_NOT_TALLIED'));
    await swarm.until(() => swarm.view(id).digest !== undefined);
    const paper = { format: 'concordat.ballot-paper.v1', id, epoch: 0 };
    expect((await ask('GET', `/${id}`)).body).toMatchObject({ ...told, status: 'open', paper });
    for (const [voter, choice] of [0, 1, 0].entries())
      expect((await ask('POST', `/${id}/votes`, textsOf(swarm.vote(id, voter, choice)))).body).toMatchObject({
        cast: voter + 1,
      });
    await swarm.until(() => swarm.members[1]?.countOf(id) !== undefined);
    const result = [
      { choice: 'yes', votes: 2 },
      { choice: 'no', votes: 1 },
    ];
    const outcome = { status: 'chosen', choice: 'yes' };
    const done = { ...told, status: 'tallied', cast: 3, result, outcome, invalid: [] };
    expect((await ask('GET', '')).body).toEqual({ ballots: [done] });
    expect((await ask('GET', `/${id}`)).body).toMatchObject(done);
    const record = await ask('GET', `/${id}/record`);
    expect(record).toMatchObject({ status: 200, body: { format: 'concordat.ballot.v1', id, result, signed_epoch: 0 } });
  });

  it('runs a public ballot without encryption, and shows votes, reasons and the weight-capped outcome', async () => {
    const asked = {
      question: 'Deploy?',
      voters: [
        { key: voterKey(0), name: 'ada', weight: 1, tags: { provider: 'north' } },
        { key: voterKey(1), tags: { provider: 'north' } },
        voterKey(2),
      ],
      secrecy: 'open',
      rule: 'majority',
      caps: [{ tag: 'provider', percent: 50 }],
      duration_ms: 60_000,
    };
    const { status, body } = await ask('POST', '', asked);
    const id = body['ballot'] as string;
    expect({ status, body }).toMatchObject({
      status: 200,
      body: { status: 'open', secrecy: 'open', choices: ['approve', 'reject', 'abstain'], votes: [] },
    });
    expect(body['paper']).toMatchObject({ format: 'concordat.ballot-paper.v1', id });
    const say = (voter: number, choice: number, reason: string): Promise<Answer> =>
      ask('POST', `/${id}/votes`, textsOf(swarm.openVote(id, voter, { choice, reason })));
    expect(await say(0, 7, 'nothing')).toMatchObject(problem(400, 'INVALID_FIELD', 'vote'));
    expect((await say(0, 0, 'green')).body).toMatchObject({
      votes: [{ voter: 0, name: 'ada', choice: 'approve', reason: 'green' }],
    });
    await say(1, 0, '');
    expect((await say(2, 1, 'not yet')).body).toMatchObject({ cast: 3, status: 'closed' });
    await swarm.until(() => swarm.view(id).isTallied);
    // The two approving agents share a provider, so their combined weight is capped. It equals the weight of the
    // rejecting agent, so no choice has a majority.
    const done = {
      status: 'tallied',
      result: [
        { choice: 'approve', votes: 2, weight: 2, counted_thousandths: 1000 },
        { choice: 'reject', votes: 1, weight: 1, counted_thousandths: 1000 },
        { choice: 'abstain', votes: 0, weight: 0, counted_thousandths: 0 },
      ],
      outcome: { status: 'rejected' },
    };
    expect((await ask('GET', `/${id}`)).body).toMatchObject(done);
    expect((await ask('GET', '')).body).toMatchObject({ ballots: [done] });
    const { result, outcome } = done;
    expect((await ask('GET', `/${id}/record`)).body).toMatchObject({ format: 'concordat.ballot.v1', result, outcome });
    expect(swarm.tasks).toEqual([]);
  });

  it.each([
    ['only one choice', { choices: ['yes'] }, 'choices'],
    ['a duplicate choice', { choices: ['yes', 'yes'] }, 'choices'],
    ['no question', { question: '' }, 'question'],
    ['an invalid voter key', { voters: ['AAAA'] }, 'voters.0.key'],
    ['a voter without a key', { voters: [{ name: 'ada' }] }, 'voters.0.key'],
    ['an unknown tag', { voters: [{ key: voterKey(0), tags: { colour: 'red' } }] }, 'voters.0.tags.colour'],
    ['weighted secret votes', { voters: [{ key: voterKey(0), weight: 2 }] }, 'secrecy'],
    ['an unknown rule', { rule: 'most' }, 'rule'],
    ['a rule without its threshold', { rule: 'weighted' }, 'threshold_percent'],
    [
      'two weight caps for one tag',
      { secrecy: 'open', caps: [30, 40].map((percent) => ({ tag: 'host', percent })) },
      'caps',
    ],
    ['a duplicate voter', { voters: [voterKey(0), voterKey(0)] }, 'voters'],
    ['no closing time', { duration_ms: undefined }, 'duration_ms'],
    ['both a duration and a closing time', { closes_at: 1 }, 'duration_ms'],
    ['a closing time in the past', { duration_ms: undefined, closes_at: 1 }, 'closes_at'],
    [
      'too many voters for its number of choices',
      {
        choices: Array.from({ length: 16 }, (_, at) => String(at)),
        voters: Array.from({ length: 900 }, (_, at) => voterKey(at)),
      },
      'voters',
    ],
  ])('rejects a ballot with %s, and names the field', async (_, wrong, field) => {
    expect(await ask('POST', '', { ...question, ...wrong })).toMatchObject(problem(400, 'INVALID_FIELD', field));
    expect(swarm.ballots.all).toEqual([]);
  });

  it('rejects an oversized ballot with 413, and names the field that is too large', async () => {
    const voters = Array.from({ length: 900 }, (_, at) => ({
      key: voterKey(at),
      name: `agent ${at}`,
      tags: { host: 'h' },
    }));
    const large = await ask('POST', '', { ...question, secrecy: 'open', voters });
    expect(large).toMatchObject(problem(413, 'PAYLOAD_TOO_LARGE', 'voters'));
  });

  it('rejects invalid votes, and still lets the voter cast one valid vote', async () => {
    const id = await openWithKey();
    const vote = (voter: number, cast: object): Promise<Answer> =>
      ask('POST', `/${id}/votes`, { ...textsOf(swarm.vote(id, voter, 0)), ...cast });
    const copied = textsOf(swarm.vote(id, 0, 0, { ballot: swarm.swarmId }));
    expect(await vote(0, copied)).toMatchObject(problem(400, 'INVALID_FIELD', 'vote'));
    expect(await vote(0, { signature: 'AAAA' })).toMatchObject(problem(400, 'INVALID_FIELD', 'signature'));
    expect(await vote(0, { vote: 'AAAA' })).toMatchObject(problem(400, 'INVALID_FIELD', 'vote'));
    expect(await vote(0, { voter: 7 })).toMatchObject(problem(400, 'INVALID_FIELD', 'voter'));
    expect(await vote(0, {})).toMatchObject({ status: 200, body: { cast: 1 } });
    expect(await vote(0, {})).toMatchObject(problem(409, 'HAS_VOTED', 'voter'));
  });

  it('rejects votes with 429 while the verification queue is full', async () => {
    const id = await openWithKey();
    const [member] = swarm.members.slice(1);
    if (member === undefined) throw new RangeError('no member');
    const room = jest.spyOn(member, 'hasRoomForVote', 'get').mockReturnValue(false);
    const vote = textsOf(swarm.vote(id, 0, 0));
    expect(await ask('POST', `/${id}/votes`, vote)).toMatchObject(problem(429, 'POOL_FULL'));
    room.mockRestore();
    expect(await ask('POST', `/${id}/votes`, vote)).toMatchObject({ status: 200 });
  });

  it('returns errors for an unknown ballot, a malformed id, and a swarm without ballot support', async () => {
    expect(await ask('GET', '/n1:0:99')).toMatchObject(problem(404, 'UNKNOWN_BALLOT', 'ballot'));
    expect(await ask('GET', '/nonsense')).toMatchObject(problem(400, 'INVALID_FIELD', 'ballot'));
    member.ballots = new FakeMember().ballots;
    expect(await ask('GET', '')).toMatchObject(problem(404, 'NO_BALLOTS'));
  });
});
