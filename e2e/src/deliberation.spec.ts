import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { voteFor } from '@concordat/client/internal';
import { verifyBallotPaper, verifyBallotText } from '@concordat/client/verify';
import { signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { ballotCastBytes, toBase64Url } from '@concordat/protocol';
import { until } from '@concordat/until';
import { concordat } from './testing/command-line';
import { Swarm, type Answer } from './testing/swarm';

const suite = signatureSuite('ed25519');
/**
 * Six agents that use the client library. A seventh agent, ada, uses a key file and the command line. The agents ben
 * and cem have the same `provider` tag, so the ballot caps their combined weight.
 */
const AGENTS = [
  { name: 'ben', tags: { provider: 'north' }, choice: 0, reason: 'the tests are green' },
  { name: 'cem', tags: { provider: 'north' }, choice: 0, reason: 'the tests are green' },
  { name: 'dan', choice: 0, reason: 'I need it' },
  { name: 'eve', choice: 1, reason: 'nobody is there on Saturday' },
  { name: 'fay', choice: 1, reason: '' },
  { name: 'gus', choice: 2, reason: 'I wrote it' },
].map((agent) => ({ ...agent, key: suite.generate() }));

describe('polls with public votes', () => {
  let swarm: Swarm;
  const file = (name: string): string => join(swarm.folder, name);

  beforeAll(async () => {
    swarm = await Swarm.start({});
  });

  afterAll(() => swarm.stop());

  const done = async (...args: readonly string[]): Promise<Record<string, unknown>> => {
    const { exitCode, body } = await concordat(...args);
    expect({ args, exitCode, body }).toMatchObject({ exitCode: 0 });
    return body;
  };
  const at = (member: number): readonly string[] => ['--server', swarm.member(member).url];

  it('limit the combined weight of voters tagged with the same AI provider, and produce an outcome that verifies offline', async () => {
    const ada = suite.generate();
    const texts = { public_key: toBase64Url(ada.publicKey), private_key: toBase64Url(ada.privateKey) };
    const stored = { format: 'concordat.key.v1', scheme: 'ed25519', ...texts };
    writeFileSync(file('ada.json'), JSON.stringify(stored), { mode: 0o600 });
    const { body: asked } = await swarm.member(0).post('/api/v1/ballots', {
      question: 'Deploy on Friday?',
      secrecy: 'open',
      rule: 'majority',
      caps: [{ tag: 'provider', percent: 10 }],
      voters: [
        ...AGENTS.map(({ name, tags, key }) => ({ key: toBase64Url(key.publicKey), name, ...(tags && { tags }) })),
        texts.public_key,
      ],
      duration_ms: 600_000,
    });
    const id = String(asked['ballot']);
    const path = `/api/v1/ballots/${encodeURIComponent(id)}`;

    const paper = verifyBallotPaper(asked['paper'], swarm.genesis, verifierPrimitives('ed25519'));
    if (!paper.holds) throw new Error(paper.reason);
    const say = async ({ key, choice, reason }: (typeof AGENTS)[number], voter: number): Promise<Answer> => {
      const vote = voteFor(paper, { voter, voterKey: key.publicKey }, { choice, reason }, new Uint8Array(0));
      const signature = toBase64Url(suite.sign(key.privateKey, ballotCastBytes(paper.digest, voter, vote)));
      return swarm.member(voter % 4).post(`${path}/votes`, { voter, vote: toBase64Url(vote), signature });
    };
    await swarm.decideEverywhere('catch up');
    const answers = await Promise.all(AGENTS.map(say));
    expect(answers.map(({ status }) => status)).toEqual(AGENTS.map(() => 200));
    const trusted = ['--genesis', file('genesis.json')];
    const reason = ['--open', '--reason', 'not before a weekend'];
    await done('ballot', 'cast', id, 'reject', ...reason, '--key', file('ada.json'), ...trusted, ...at(1));

    await swarm.decideEverywhere('catch up');
    const proof = await done('ballot', 'tally', id, '--out', file('ballot.json'), ...trusted, ...at(2));
    // Two of the three approving agents share a provider. Their combined weight is capped at 0.554, which is a tenth
    // of the total. So approvals count 1.554 and rejections count 3.
    expect(proof).toMatchObject({
      outcome: { status: 'rejected' },
      result: [
        { choice: 'approve', votes: 3, weight: 3, counted_thousandths: 1_554 },
        { choice: 'reject', votes: 3, weight: 3, counted_thousandths: 3_000 },
        { choice: 'abstain', votes: 1, weight: 1, counted_thousandths: 1_000 },
      ],
    });
    expect(proof['votes']).toContainEqual({ voter: 6, choice: 'reject', reason: 'not before a weekend' });

    const seen = await Promise.all(
      [0, 3].map((member) =>
        until(`the outcome at member ${String(member)}`, async () => {
          const { body } = await swarm.member(member).get(path);
          return body['status'] === 'tallied' ? body : undefined;
        }),
      ),
    );
    expect(seen[0]).toEqual(seen[1]);
    expect(seen[0]).toMatchObject({ outcome: proof['outcome'], result: proof['result'], votes: proof['votes'] });

    const text = readFileSync(file('ballot.json'), 'utf8');
    const verify = (record: string) => verifyBallotText(record, swarm.genesis, verifierPrimitives('ed25519'));
    expect(verify(text)).toEqual(proof);
    expect(verify(text.replace('"rejected"', '"approved"')).holds).toBe(false);
  });

  it('accept a proposal that requires unanimity if all members approve, and reject it if one member is down', async () => {
    const propose = (more: object) =>
      swarm.member(0).post('/api/v1/propose?wait=true', { value: { go: true }, require_unanimous: true, ...more });
    const decided = (await propose({})).body;
    expect(decided).toMatchObject({ status: 'decided', decided_value: { go: true } });
    await swarm.decideEverywhere('catch up');
    const { body } = await swarm.member(1).get(`/api/v1/ballots/${encodeURIComponent(String(decided['approved_in']))}`);
    expect(body).toMatchObject({ cast: 4, proposal: { value: { go: true } } });

    await swarm.member(2).end('SIGKILL');
    const rejected = (await propose({ timeout_ms: 10_000 })).body;
    const why = { status: 'rejected', reason: 'not approved by node-2', missing: ['node-2'] };
    expect(rejected).toMatchObject(why);
    const id = encodeURIComponent(String(rejected['proposal_id']));
    const told = await until('another member tells of it', async () => {
      const answer = await swarm.member(3).get(`/api/v1/consensus/${id}`);
      return answer.status === 200 && answer.body['status'] !== 'active' && answer.body;
    });
    expect(told).toMatchObject(why);
  });
});
