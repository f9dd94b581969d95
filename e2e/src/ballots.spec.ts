import { verifyBallotText } from '@concordat/client/verify';
import { verifierPrimitives } from '@concordat/crypto';
import { connectBus, type NatsBus } from '@concordat/nats';
import { digest } from '@concordat/protocol';
import { until } from '@concordat/until';
import { Changes } from './testing/changes';
import { Electorate } from './testing/electorate';
import { Swarm, type MemberProcess } from './testing/swarm';

const VOTERS = 100;
/** The last voter casts an invalid vote. */
const LIAR = VOTERS - 1;
const TEST_TIMEOUT_MS = 600_000;

interface Ballot {
  readonly id: string;
  readonly choices: readonly string[];
  readonly paper: Awaited<ReturnType<Electorate['paper']>>;
}

describe('secret ballots of seven members and a hundred voters', () => {
  let swarm: Swarm;
  let voters: Electorate;
  let bus: NatsBus;

  beforeAll(async () => {
    swarm = await Swarm.start({ nodes: 7, checkpointInterval: 8 });
    voters = new Electorate(swarm, VOTERS);
    bus = await connectBus({ url: swarm.nats.url, name: 'voters' });
  }, TEST_TIMEOUT_MS);

  afterAll(async () => {
    await bus.close();
    await swarm.stop();
  });

  const ask = async (member: MemberProcess, question: string, choices: readonly string[]): Promise<Ballot> => {
    const id = await voters.ask(member, question, choices);
    return { id, choices, paper: await voters.paper(member, id) };
  };

  /**
   * Casts the votes of voters `from` to `to`, eight at a time. Each voter's index determines the voter's choice, and
   * the member to which the vote is sent.
   */
  const vote = async ({ id, choices, paper }: Ballot, from: number, to: number): Promise<void> => {
    let next = from;
    const one = async (): Promise<void> => {
      for (let voter = next++; voter < to; voter = next++) {
        const cast = voters.vote(paper, voter, voter % choices.length);
        await until(`vote ${String(voter)}`, async () => {
          const { status, body } = await voters.cast(swarm.member(voter % 5), id, cast);
          const code = (body['error'] as { readonly code?: string } | undefined)?.code;
          // HAS_VOTED means that an earlier attempt succeeded, although its response did not arrive in time.
          if (status === 200 || code === 'HAS_VOTED') return true;
          if (status < 500) throw new Error(JSON.stringify(body).slice(0, 300));
          return undefined;
        });
      }
    };
    await Promise.all(Array.from({ length: 8 }, one));
  };

  it(
    'produce a verifiable result despite an epoch change, a killed member and an invalid vote',
    async () => {
      const first = swarm.member(0);
      const ballots = [
        await ask(first, 'Shall we merge?', ['yes', 'no']),
        await ask(swarm.member(1), 'Which one?', ['a', 'b', 'c', 'd', 'e']),
      ];
      await swarm.decideEverywhere('catch up');
      for (const ballot of ballots) await vote(ballot, 0, VOTERS / 2);

      const joining = await swarm.add('node-7');
      joining.start();
      await until('node-7 follows', async () => {
        const { body } = await joining.get('/api/v1/health');
        return body['status'] === 'partitioned' ? undefined : true;
      });
      expect((await new Changes(swarm).join(first, joining)).body).toMatchObject({ status: 'effective' });

      await swarm.member(6).end('SIGKILL');
      for (const ballot of ballots) {
        await vote(ballot, VOTERS / 2, LIAR);
        // This vote was created for another ballot, so its proof is invalid. The voting API rejects the vote. A client
        // can still get the vote ordered by submitting it in a signed envelope.
        const lie = voters.vote(ballot.paper, LIAR, 0, { ballot: digest('ab'.repeat(32)) });
        expect((await voters.cast(first, ballot.id, lie)).body).toMatchObject({
          error: { code: 'INVALID_FIELD', details: [{ field: 'vote' }] },
        });
        await voters.castUnverified(bus, ballot.id, lie);
      }

      const changes = (await first.get('/api/v1/cluster/epochs')).body;
      for (const { id, choices } of ballots) {
        const { body } = await voters.become(first, id, 'tallied');
        const votes = choices.map((choice, at) => ({
          choice,
          votes: Array.from({ length: LIAR }, (_, voter) => voter % choices.length).filter((each) => each === at)
            .length,
        }));
        const outcome = { result: votes, invalid: [{ voter: LIAR, code: 'bad_choice' }] };
        expect(body).toMatchObject({ ...outcome, cast: VOTERS });
        // Request the record from a member that did not take part in generating the key.
        const record = await until(`the record of ${id}`, async () => {
          const answer = await joining.get(`/api/v1/ballots/${encodeURIComponent(id)}/record`);
          return answer.status === 200 ? JSON.stringify(answer.body) : undefined;
        });
        const primitives = verifierPrimitives('ed25519');
        expect(verifyBallotText(record, swarm.genesis, primitives, { chain: changes })).toMatchObject({
          holds: true,
          epoch: 0,
          ...outcome,
        });
        const changed = record
          .replace('"choice":"b","votes":20', '"choice":"b","votes":21')
          .replace('"votes":50', '"votes":51');
        expect(verifyBallotText(changed, swarm.genesis, primitives, { chain: changes }).holds).toBe(false);
      }
      expect(swarm.members.flatMap(({ unexpectedExits }) => unexpectedExits)).toEqual([]);
    },
    TEST_TIMEOUT_MS,
  );
});
