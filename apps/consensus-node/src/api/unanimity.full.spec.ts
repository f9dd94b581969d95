import 'reflect-metadata';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { type BallotSwarm, withBallots } from '../testing/ballot-swarm';
import { FakeMember } from '../testing/fake-member';
import { httpAppOf } from '../testing/http-app-of';

interface Answer {
  readonly status: number;
  readonly body: Record<string, unknown>;
}

describe("a proposal that needs every member's approval before consensus", () => {
  let swarm: BallotSwarm;
  let member: FakeMember;
  let app: NestFastifyApplication;

  beforeEach(async () => {
    member = new FakeMember();
    swarm = withBallots(member);
    app = await httpAppOf(member);
  });
  afterEach(() => app.close());

  async function ask(method: 'GET' | 'POST', url: string, body?: object): Promise<Answer> {
    const headers = { 'content-type': 'application/json' };
    const response = await app.inject({ method, url, ...(body && { payload: JSON.stringify(body), headers }) });
    return { status: response.statusCode, body: response.json() };
  }

  /**
   * Sends a proposal and polls the members until the response arrives. The clock advances by `stepMs` between polls.
   */
  async function propose(more: object = {}, { wait = true, stepMs = 0 } = {}): Promise<Answer> {
    const body = { value: { a: 1 }, require_unanimous: true, timeout_ms: 5_000, ...more };
    let answer: Answer | undefined;
    void ask('POST', `/api/v1/propose?wait=${wait}`, body).then((given) => (answer = given));
    const hasAnswer = (): boolean => {
      member.elapsedMs = swarm.nowMs - 1_700_000_000_000;
      return answer !== undefined;
    };
    expect(await swarm.until(hasAnswer, stepMs)).toBe(true);
    return answer ?? { status: 0, body: {} };
  }
  const opened = (): string => swarm.ballots.all[0]?.id ?? '';

  it('is decided once every member approves, and links to the approval ballot', async () => {
    const { status, body } = await propose();
    expect({ status, body }).toMatchObject({
      status: 200,
      body: { status: 'decided', decided_value: { a: 1 }, approved_in: opened() },
    });
    expect(body['proposal_id']).not.toBe(opened());
    const ballot = await ask('GET', `/api/v1/ballots/${opened()}`);
    expect(ballot.body).toMatchObject({
      proposal: { category: 'general', value: { a: 1 } },
      votes: ['n0', 'n1', 'n2', 'n3'].map((name) => ({ name, choice: 'approve', reason: '' })),
    });
  });

  it('is reported as "approved", not "decided", when looked up by the id of its approval poll', async () => {
    await propose();
    const { body } = await ask('GET', `/api/v1/consensus/${opened()}`);
    expect(body).toMatchObject({ proposal_id: opened(), status: 'approved', current_phase: 'approval', missing: [] });
    expect(body).not.toHaveProperty('decided_value');
  });

  it('if submitted with wait=false, gets a response once all members approve, without waiting for the consensus decision', async () => {
    const { body } = await propose({}, { wait: false });
    expect(body).toMatchObject({ approved_in: opened(), quorum_required: 3 });
    expect(body).not.toHaveProperty('status');
  });

  it('is rejected if a member does not vote, and the reason names that member', async () => {
    swarm.silent.add(3);
    const { status, body } = await propose({}, { stepMs: 1_000 });
    const rejected = {
      proposal_id: opened(),
      status: 'rejected',
      current_phase: 'approval',
      votes_by_phase: { approval: 3 },
      reason: 'not approved by n3',
      missing: ['n3'],
    };
    expect({ status, body }).toMatchObject({ status: 200, body: rejected });
    expect((await ask('GET', `/api/v1/consensus/${opened()}`)).body).toMatchObject(rejected);
    const ordered = member.decisions.records.flatMap(({ batch }) => batch?.envelopes ?? []);
    expect(ordered.flatMap(({ requests }) => requests).some(({ category }) => category === 'general')).toBe(false);
  });

  it('is rejected immediately when an operator votes against it on behalf of a member', async () => {
    swarm.operated.add(2);
    swarm.restart(2);
    const answer = propose({ timeout_ms: 60_000 });
    expect(await swarm.until(() => swarm.ballots.all.some(({ castCount }) => castCount === 3))).toBe(true);
    swarm.voteAsMember(opened(), 2, { choice: 1, reason: 'not on a Friday' });
    expect((await answer).body).toMatchObject({ status: 'rejected', reason: 'n2 rejects it: not on a Friday' });
  });

  it('is reported as PRUNED, not as decided, after the record of its approval poll is deleted', async () => {
    swarm.silent.add(3);
    await propose({}, { stepMs: 1_000 });
    const id = opened();
    swarm.forget();
    expect(await ask('GET', `/api/v1/consensus/${id}`)).toMatchObject({
      status: 404,
      body: { error: { code: 'PRUNED' } },
    });
  });

  it('fails with STOPPING if the member stops while waiting for approvals', async () => {
    swarm.silent.add(3);
    const answer = propose({ timeout_ms: 60_000 });
    expect(await swarm.until(() => swarm.ballots.all.some(({ castCount }) => castCount === 3))).toBe(true);
    swarm.members[1]?.stop();
    expect(await answer).toMatchObject({ status: 503, body: { error: { code: 'STOPPING' } } });
  });

  it('is rejected if it is a membership change or its value is too large', async () => {
    const wrong = await propose({ category: 'system' });
    expect(wrong).toMatchObject({ status: 400, body: { error: { code: 'NOT_SUPPORTED' } } });
    const large = await propose({ value: 'x'.repeat(60_000) });
    expect(large).toMatchObject({ status: 413, body: { error: { details: [{ field: 'value' }] } } });
  });
});
