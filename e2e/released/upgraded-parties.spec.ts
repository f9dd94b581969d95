import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type ConnectOptions, type SwarmClient } from '@concordat/client';
import { OLDEST_SERVED_PROTOCOL, PROTOCOL_VERSION } from '@concordat/protocol';
import { until } from '@concordat/until';
import { EmptyFolder, ROOT } from '../installed/empty-folder';
import { Party } from '../installed/party';
import { PENDING } from '../src/testing/operator-commands';
import { RELEASES, rootOf } from './builds';

const KEYS_MAX = 40;
/** More keys than any default share of `KEYS_MAX` has. */
const ABOVE_SHARE = KEYS_MAX / 4 + 1;
const STORED = 'written by the release';

/** Puts the command of the checkout at `root` on the party's PATH. */
function install(party: Party, root: string): void {
  mkdirSync(party.file('../bin'), { recursive: true });
  rmSync(party.file('../bin/concordat'), { force: true });
  symlinkSync(join(root, 'apps/cli/bin/concordat.cjs'), party.file('../bin/concordat'));
}

/** Waits until the party's member gets a proposal decided, for the token that the release has granted. */
const serving = (party: Party): Promise<unknown> =>
  until(`a decision at ${party.name}`, async () => {
    const proposal = { value: party.name, timeout_ms: 15_000 };
    return (await party.call('propose?wait=true', proposal, party.read('agent/token')))['status'] === 'decided';
  });

async function withClient<T>(options: ConnectOptions, use: (client: SwarmClient) => Promise<T>): Promise<T> {
  const client = await connect(options);
  return use(client).finally(() => client.close());
}

const urlOf = (party: Party): string =>
  (JSON.parse(party.read('agent/context.json')) as { servers: [string] }).servers[0];

// The tests follow docs/operating/upgrading.md, and each one continues where the previous one ended.
describe.each(RELEASES.filter(({ protocol }) => protocol === 3))(
  'a swarm that four parties founded with release $version',
  (release) => {
    const parties: Party[] = [];
    let alpha: Party;

    const others = (party: Party): Party[] => parties.filter((other) => other !== party);
    const next = (party: Party): Party => parties[(parties.indexOf(party) + 1) % parties.length]!;

    /** Runs a command that needs the threshold at one party, and has two others approve its change. */
    async function change(party: Party, command: string, approval = 'operator change approve'): Promise<void> {
      const begun = await party.attempt(`${command} --json`);
      expect(begun).toMatchObject({ exitCode: PENDING });
      const approve = `concordat ${approval} ${/[0-9a-f]{64}/.exec(begun.out + begun.err)![0]}`;
      expect(await next(party).attempt(approve)).toMatchObject({ exitCode: PENDING });
      await next(next(party)).run(approve);
    }

    const recordedProtocols = (expected: readonly number[]): Promise<unknown> =>
      until(`all members have recorded the protocols ${expected.join()}`, async () => {
        for (const party of parties) {
          const members = (await party.call('cluster/status'))['node_statuses'] as { protocol: number }[];
          expect(members.map(({ protocol }) => protocol).sort()).toEqual(expected);
        }
        return true;
      });

    beforeAll(async () => {
      const root = rootOf(release);
      for (const name of ['alpha', 'beta', 'gamma', 'delta']) {
        const party = await Party.create(new EmptyFolder(), name);
        parties.push(party);
        install(party, root);
        await party.init(
          'concordat party init NAME --host HOST',
          name === 'alpha' ? '--guards memory-logger' : '--no-guards',
        );
      }
      alpha = parties[0]!;
      for (const party of parties) {
        for (const other of others(party)) party.receive(other);
        await party.run('concordat party found --swarm prod *.party.json', 'concordat party grant agent --out agent');
      }
      await alpha.run('concordat party grant worker --out worker');
      for (const party of parties) party.start('concordat run');
      await Promise.all(parties.map(serving));
      await alpha.run(`concordat state put stored '${STORED}'`);
      await change(alpha, `concordat state limits --keys ${KEYS_MAX}`, 'change approve');
    });
    afterAll(async () => {
      await Promise.all(parties.map((party) => party.stop()));
      EmptyFolder.removeAll();
    });

    it('keeps its keys and tokens when it migrates, and then switches to the newest protocol', async () => {
      for (const party of parties) {
        await party.stop();
        install(party, ROOT);
        await party.run('concordat party renew');
        party.start('concordat run');
      }
      await recordedProtocols(Array<number>(4).fill(OLDEST_SERVED_PROTOCOL));
      await Promise.all(parties.map(serving));
      for (const party of parties) {
        for (const other of others(party)) party.receive(other);
        const files = others(party).map(({ name }) => `${name}.party.json`);
        await party.run(`concordat party trust ${files.join(' ')}`);
      }
      for (const party of parties) await change(party, 'concordat member upgrade');
      await recordedProtocols(Array<number>(4).fill(PROTOCOL_VERSION));
      await withClient({ context: alpha.file('agent') }, async ({ state }) => {
        expect((await state.get('stored')).entry?.value).toBe(STORED);
      });
    });

    it('admits a client that can write through each member, while the old tokens work', async () => {
      await alpha.run('concordat client grant planner --role proposer');
      const genesis: unknown = JSON.parse(alpha.read('genesis.json'));
      const { members } = JSON.parse(alpha.read('planner/context.json')) as { members: { url: string }[] };
      expect(members.map(({ url }) => url).sort()).toEqual(parties.map(urlOf).sort());
      for (const party of parties) {
        await serving(party);
        const member = { nodeId: party.name, url: urlOf(party), ca: party.read('ca.pem') };
        await withClient({ genesis, members: [member], keyFile: alpha.file('planner/key.json') }, async ({ state }) => {
          await state.put('plan', party.name);
          expect((await state.get('plan')).entry?.value).toBe(party.name);
        });
      }
    });

    it('imposes no quota on admitted clients, other keys, or callers without a key', async () => {
      const callers: Record<string, ConnectOptions> = {
        admitted: { context: alpha.file('planner') },
        other: { context: alpha.file('agent') },
        keyless: {
          servers: urlOf(alpha),
          unverified: true,
          token: alpha.read('agent/token').trim(),
          ca: alpha.read('ca.pem'),
        },
      };
      for (const [name, options] of Object.entries(callers))
        await withClient(options, async ({ state, clients }) => {
          for (let index = 0; index < ABOVE_SHARE; index++) await state.put(`${name}/${index}`, '');
          expect(await clients.quotas()).toMatchObject({ closed: false, default_shares: 'off' });
        });
    });

    it('verifies the audit log that the release began, with the other parties as witnesses', async () => {
      const verdict = JSON.parse(await alpha.run('concordat audit log verify --json')) as {
        holds: boolean;
        witnessed: number;
      };
      expect(verdict.holds).toBe(true);
      expect(verdict.witnessed).toBeGreaterThan(0);
    });

    it('revokes a token that the release granted', async () => {
      await alpha.run('concordat party revoke agent');
      expect(await alpha.call('cluster/status', undefined, alpha.read('agent/token'))).toMatchObject({
        error: { code: 'UNAUTHENTICATED' },
      });
    });

    it('serves the new client, and a refreshed client of the release, while their own party is down', async () => {
      await alpha.run('concordat client refresh worker --out worker');
      await alpha.stop();
      for (const name of ['planner', 'worker'])
        await withClient({ context: alpha.file(name) }, async ({ state }) => {
          await state.put('plan', name, { timeoutMs: 55_000 });
          expect((await state.get('stored')).entry?.value).toBe(STORED);
        });
    });
  },
);
