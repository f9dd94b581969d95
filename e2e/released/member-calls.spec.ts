import { connect } from '@concordat/client';
import { genesisToJson, subjectsOf } from '@concordat/protocol';
import { until } from '@concordat/until';
import { connect as connectNats, type NatsConnection } from 'nats';
import { ready } from '../src/testing/readiness';
import { Swarm } from '../src/testing/swarm';
import { wholeSwarm } from '../src/testing/swarm-checks';
import { programOf, RELEASES } from './builds';

const KEYS = 1_000;
const QUESTION = { nonce: '1'.repeat(64), reads: [{ op: 'list', prefix: 'k/' }] };
const LARGE_ROUND = JSON.stringify({ epoch: 0, questions: Array.from({ length: 32 }, () => QUESTION) });
const UPGRADED = [0, 1];

describe.each(RELEASES.filter(({ protocol }) => protocol === 4))(
  'a swarm in which two members of $version do not authenticate their calls',
  (release) => {
    let swarm: Swarm;
    let nats: NatsConnection;
    const clientAt = (index: number): ReturnType<typeof connect> =>
      connect({ servers: swarm.member(index).url, genesis: genesisToJson(swarm.genesis) });
    const attestAt = (index: number): string =>
      subjectsOf(swarm.genesis.swarm).api('state.attest', swarm.member(index).name);

    beforeAll(async () => {
      swarm = await Swarm.start({ program: programOf(release, 'consensus-node'), protocol: release.protocol });
      nats = await connectNats({ servers: swarm.nats.url });
      for (const member of UPGRADED.map((index) => swarm.member(index))) {
        await member.end('SIGTERM');
        member.install();
        member.start();
        await ready(member);
        for (const witness of swarm.members) await wholeSwarm(witness);
      }
    });
    afterAll(async () => {
      await nats.close();
      await swarm.stop();
    });

    it('authenticates the calls between the two upgraded members', async () => {
      let header = '';
      const watching = nats.subscribe(attestAt(1), {
        callback: (_, { headers }) => void (header = headers?.get('Concordat-Member') ?? ''),
      });
      // A caller omits its signature only after the receiver has accepted a call.
      await until('a round has only a counter and a tag', async () => {
        await swarm.member(0).get('/api/v1/state/key?key=a');
        return /^\S+ \d+ \S+$/.test(header);
      });
      watching.unsubscribe();
      expect(header.split(' ')[0]).toBe(swarm.member(0).name);
    });

    // Every quorum includes an upgraded member, so the reads of an older member need the ordinary share.
    it('serves reads and writes through both versions while a reader floods the upgraded members with large rounds', async () => {
      const clients = await Promise.all([clientAt(0), clientAt(3)]);
      await Promise.all(
        Array.from({ length: KEYS }, (_, at) => clients[0].state.put(`k/${at}`, 'x'.repeat(50), { timeoutMs: 30_000 })),
      );
      const answerCounts = new Set<number>();
      nats.subscribe('_INBOX.reader.>', {
        callback: (_, reply) => {
          const { answers } = reply.json<{ answers?: unknown[] }>();
          if (answers !== undefined) answerCounts.add(answers.length);
        },
      });
      let sent = 0;
      const flood = setInterval(() => {
        for (const index of UPGRADED)
          nats.publish(attestAt(index), LARGE_ROUND, { reply: `_INBOX.reader.${sent++}.1` });
      }, 10);
      try {
        await until('the reader gets a response', () => answerCounts.size > 0);
        for (let count = 0; count < 10; count++)
          for (const { state } of clients) {
            const revision = await state.put('a', String(count));
            expect(await state.get('a')).toMatchObject({ entry: { revision } });
          }
        expect(Math.max(...answerCounts)).toBeLessThanOrEqual(2);
      } finally {
        clearInterval(flood);
        await Promise.all(clients.map((client) => client.close()));
      }
    });
  },
);
