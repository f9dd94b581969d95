import { execFileSync } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileStore } from '@concordat/client';
import { localIdentity } from '@concordat/client/internal';
import { openSwarmState } from '@concordat/local-swarm';
import { genesisToJson } from '@concordat/protocol';
import { temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../../testing/captured';

const top = temporaryFolder();
afterAll(top.remove);
let projects = 0;
let root: string;

const SECRET = /private_key|PRIVATE KEY|^SU[A-Z2-7]{56}$|^[\w-]{40,}$/m;
const git = (...args: readonly string[]): string =>
  execFileSync('git', ['-c', 'core.excludesFile=', ...args], { cwd: root, encoding: 'utf8', stdio: 'pipe' });

/** Expects that `git add -A` selects the user's file, and no file with a secret. */
function expectOnlyPublicFiles(): void {
  git('read-tree', '--empty');
  git('add', '-A');
  const added = git('ls-files', '-z').split('\0').filter(Boolean);
  expect(added).toContain('app.ts');
  const isSecret = (file: string): boolean =>
    SECRET.test(readFileSync(join(root, file), 'utf8').replace(/-----BEGIN CERTIFICATE[^]*END CERTIFICATE-----/g, ''));
  expect(added.filter(isSecret)).toEqual([]);
}

async function cli(line: string): Promise<void> {
  const args = line.split(' ').map((word) => word.replace('ROOT', root));
  const { exitCode, err } = await run(args, { HOME: root, CONCORDAT_URL: '' });
  expect(exitCode === 0 || err).toBe(true);
}

const swarmIn = (folder: string): ReturnType<typeof openSwarmState> =>
  openSwarmState({ folder: join(root, folder), swarm: undefined, nodes: 1 });

beforeEach(() => {
  root = join(top.path, `project-${++projects}`);
  mkdirSync(root);
  git('init');
  writeFileSync(join(root, 'app.ts'), '');
});

describe('`git add -A` selects no private file', () => {
  it.each([
    'setup key ROOT/key.json',
    'setup key ROOT/nats.nk --nkey',
    'setup genesis --nodes 1 --keys ROOT/keys --operator-key-out ROOT/operator.json --out ROOT/genesis.json',
    'setup genesis --nodes 1 --keys ROOT --operator-key-out ROOT/operator.json',
  ])('after `%s`', async (line) => {
    await cli(line);
    expectOnlyPublicFiles();
  });

  const provisioned =
    (dir: string): (() => Promise<void>) =>
    () =>
      cli(`setup provision --nodes 1 --out ${dir}`);
  const party = (dir: string): [() => Promise<void>, () => Promise<void>] => [
    async () => {
      await cli(`party init acme --host 127.0.0.1 --dir ${dir}`);
      await cli(`party found ${dir}/acme.party.json --swarm test --dir ${dir}`);
    },
    () => cli(`party show --dir ${dir}`),
  ];
  const ownKey = (): Promise<void> => cli('state id --genesis ROOT/.concordat/local/genesis.json');
  const identity = async (): Promise<void> => {
    const { genesis } = swarmIn('.concordat/local');
    await fileStore(localIdentity({ folder: root, genesis: genesisToJson(genesis) }, 'agent').storeFolder);
    await ownKey();
  };

  it.each<[string, () => unknown, (() => unknown) | undefined]>([
    ['a local swarm', () => swarmIn('.concordat/local'), undefined],
    ["a local swarm in the project's root", () => swarmIn('.'), undefined],
    ['provisioned identities', provisioned('ROOT/identities'), undefined],
    ["identities in the project's root", provisioned('ROOT'), undefined],
    ['a party', ...party('ROOT/acme')],
    ["a party in the project's root", ...party('ROOT')],
    ['the default keys', identity, undefined],
  ])('of %s, also after the next use of a directory without a .gitignore', async (_, create, use) => {
    await create();
    expectOnlyPublicFiles();
    for (const file of globSync(['**/.gitignore', '.co*/**/.gitignore'], { cwd: root })) rmSync(join(root, file));
    expect(expectOnlyPublicFiles).toThrow();
    await (use ?? create)();
    expectOnlyPublicFiles();
  });

  it('of a client context, after its next use', async () => {
    const dir = join(root, 'payer');
    mkdirSync(dir);
    await cli('setup key ROOT/payer/key.json');
    await cli(`context add payer --genesis ${swarmIn('.concordat/local').genesisFile} --server 127.0.0.1:1`);
    const saved = JSON.parse(readFileSync(join(root, '.config/concordat/contexts/payer.json'), 'utf8')) as object;
    writeFileSync(join(dir, 'context.json'), JSON.stringify({ ...saved, key: 'key.json' }));
    rmSync(join(dir, '.gitignore'));
    await cli('context show ROOT/payer');
    expect(readFileSync(join(dir, '.gitignore'), 'utf8')).toBe('*\n');
    expectOnlyPublicFiles();
  });
});
