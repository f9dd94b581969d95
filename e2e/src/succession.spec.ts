import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { verifySuccessionText } from '@concordat/client/verify';
import { verifierPrimitives } from '@concordat/crypto';
import { until } from '@concordat/until';
import { concordat } from './testing/command-line';
import { Swarm } from './testing/swarm';

const CHECKPOINT_INTERVAL = 4;

describe('a swarm that has permanently lost its quorum', () => {
  let old: Swarm;
  let next: Swarm;

  beforeAll(async () => {
    old = await Swarm.start({ checkpointInterval: CHECKPOINT_INTERVAL });
    next = await Swarm.start({ broker: { url: old.nats.url, stop: () => Promise.resolve() }, swarm: 'e2e-2' });
  });
  afterAll(async () => {
    await next.stop();
    await old.stop();
  });

  it("can be linked to a replacement swarm by an operator-signed record, which verifies against the old swarm's genesis file", async () => {
    const survivor = old.member(0);
    const decided = [];
    for (let value = 0; value <= CHECKPOINT_INTERVAL; value++) decided.push(await survivor.decide(value));
    await until(
      'a quorum certified a state',
      async () => (await survivor.get('/api/v1/cluster/certified')).status === 200,
    );
    await Promise.all([old.member(2), old.member(3)].map((lost) => lost.end('SIGKILL')));
    await until(
      'nothing can be decided any more',
      async () => (await survivor.post('/api/v1/propose', { value: 'too late' })).status === 503,
    );

    const [genesis, file] = [join(old.folder, 'genesis.json'), join(old.folder, 'succession.json')];
    const signed = await concordat(
      ...[
        'operator',
        'sign-succession',
        '--genesis',
        genesis,
        '--server',
        survivor.url,
        '--operator-key',
        join(old.folder, 'operator.json'),
      ],
      ...['--successor', join(next.folder, 'genesis.json'), '--out', file],
    );
    expect(signed).toMatchObject({ exitCode: 0, body: { holds: true, swarm: 'e2e', successor: 'e2e-2' } });
    expect(signed.body['sequence']).toBeGreaterThanOrEqual(CHECKPOINT_INTERVAL);
    expect(await concordat('verify', file, '--genesis', genesis)).toEqual(signed);

    const proof = verifySuccessionText(readFileSync(file, 'utf8'), old.genesis, verifierPrimitives('ed25519'));
    expect(proof).toMatchObject({ holds: true, successor: next.genesis });
    expect(await next.member(0).decide('it goes on')).toMatchObject({ status: 'decided' });
    const { body } = await survivor.get(`/api/v1/consensus/${String(decided[0]!['proposal_id'])}`);
    expect(body).toMatchObject({ status: 'decided', decided_value: 0 });
  });
});
