import { join } from 'node:path';
import { until } from '@concordat/until';
import { acceptNewSwarm, acceptUpgrade } from './acceptance';
import { browseAuditLog } from './audit-page';
import { USER } from './deployments/agent-container';
import { Compose, guide } from './deployments/compose';
import { underLoad } from './load';
import { healthyMembers } from './members';

const compose = new Compose();
const { terminal } = compose;

acceptNewSwarm(compose, () => {
  it("gives the files of both command services to the host's user", async () => {
    await terminal.run('docker compose run --rm concordat decide 1 --cert decision.json');
    const files = 'client-files client-files/decision.json operator-files/swarm.snapshot operator-files/payer/key.json';
    expect(await terminal.run(`stat -c %u:%g ${files} | uniq`)).toBe(USER);
  });

  it("runs behind the proxy of Docker's configuration, and leaves it to commands for other hosts", async () => {
    const print = 'printenv http_proxy';
    expect(await terminal.run(`docker compose exec nats-0 ${print}`)).toMatch(/^http:/);
    expect(await terminal.run(`docker compose run --rm concordat lock proxy -- ${print}`)).toMatch(/^http:/m);
  });

  it('runs the documented state, lock and ticket commands', async () => {
    const [put = '', lock = '', identify = '', policy = '', run = ''] = guide('Commands').split('\n');
    expect(await terminal.run(put, lock)).toMatch(/deployed$/);
    await terminal.run(policy.replaceAll('CLIENT', await terminal.run(identify)));
    const waiting = terminal.start(`${run} 2>&1`);
    await compose.operator(`ticket vote ${await waiting.prints(/ticket=(\d+)/)} approve`);
    expect(await waiting.finish()).toMatch(/^deployed$/m);
  });

  it('admits an agent that runs on the host', async () => {
    await terminal.run(guide('Outside Docker'));
    expect(await compose.operator('state get plan')).toContain('ready');
  });

  it('decides without a NATS server and the leader, and has data for every dashboard', async () => {
    const leader = (await healthyMembers(compose)).find((member) => member.is_leader)!.node_id;
    await underLoad(compose, async () => {
      await terminal.run(`docker compose kill nats-1 ${leader}`);
      await compose.operator('state put outage survived --timeout 60s');
      await terminal.run('docker compose up --wait');
      const query = `node '${join(__dirname, 'programs/dashboards.mjs')}' http://127.0.0.1:9090`;
      const hasData = async (): Promise<boolean> => {
        // Some panels count only the proposals that a member signs.
        await compose.operator('decide 1');
        const { asked, empty } = await terminal.start(query).result();
        expect(empty).toEqual([]);
        return Number(asked) > 0;
      };
      await until('data for every panel', hasData, 120_000);
    });
    expect(await terminal.run('docker compose logs nats-0 nats-1 nats-2')).not.toContain('bad certificate');
  });

  browseAuditLog(compose, async () => {
    await terminal.run(
      'docker compose cp provision:/identities/client/token token.txt',
      'docker compose cp provision:/identities/node-3/. stolen',
    );
    const token = await terminal.run('cat token.txt');
    return {
      token,
      genesisFile: 'stolen/genesis.json',
      keyFile: 'stolen/key.json',
      broker: 'tls://127.0.0.1:4222 stolen/nats.nk stolen/ca.pem',
    };
  });
});

acceptUpgrade(new Compose());
