import { once } from 'node:events';
import {
  chmodSync,
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  watch,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { Files, withLock } from '@concordat/provisioning';
import { EXIT } from '@concordat/tooling';
import { temporaryFolder } from '@concordat/tooling/testing';
import { type Captured, run } from '../../testing/captured';
import { contextSwarm } from '../../testing/context-swarm';

const top = temporaryFolder();
const home = realpathSync(top.path);
const saved = join(home, '.config/concordat/contexts/prod.json');
const before = process.cwd();

const context = (line: string, more = {}): Promise<Captured> =>
  run(['context', ...line.split(' ')], { HOME: home, ...more });
const json = async (line: string): Promise<unknown> => JSON.parse((await context(`${line} --json`)).out);

beforeAll(async () => {
  await (await contextSwarm(home, 'swarm')).server.close();
  process.chdir(home);
  writeFileSync('empty.txt', '\n');
});
beforeEach(async () => {
  rmSync(join(home, '.config'), { recursive: true, force: true });
  await context('add prod --from swarm/context.json');
});
afterAll(() => {
  process.chdir(before);
  top.remove();
});

describe('`concordat context` (saved connection profiles)', () => {
  it('adds, selects, lists, shows and removes a profile', async () => {
    await context('add b --genesis swarm/genesis.json --server a:1,b:2 --server https://c/ --pin-epoch 4 --use');
    expect(await json('show')).toMatchObject({
      name: 'b',
      genesis: join(home, 'swarm/genesis.json'),
      servers: ['http://a:1', 'http://b:2', 'https://c'],
      pin_epoch: '4',
      selected_by: 'concordat context use',
    });
    await context('use prod');
    expect(await json('list')).toMatchObject({ selected: 'prod', contexts: [{ name: 'b' }, { name: 'prod' }] });
    expect(await json('remove prod')).toEqual({ removed: 'prod', was_current: true });
    expect(await json('list')).toMatchObject({ selected: null, contexts: [{ name: 'b' }] });
    expect(existsSync('swarm/client.json')).toBe(true);
  });

  it('`use` warns if CONCORDAT_CONTEXT overrides the selected profile, and `use --none` clears the selection', async () => {
    expect((await context('use prod', { CONCORDAT_CONTEXT: 'other' })).err).toContain('still use other');
    await context('use --none');
    expect(await json('list')).toMatchObject({ selected: null });
  });

  it('masks passwords and tokens in its output when a profile is updated, shown or listed', async () => {
    const lines = ['add prod --from prod --replace --nats nats://me:secret@a:1,nats://secret@b:2', 'show prod', 'list'];
    for (const line of lines) {
      const { out } = await context(`${line} --json`);
      expect(out).toContain('nats://***@a:1,nats://***@b:2');
      expect(out).toContain('token.txt');
      expect(out).not.toMatch(/secret|token-of/);
    }
    expect(statSync(saved).mode & 0o777).toBe(0o600);
  });

  it("uses the key file in the new location after a profile's directory is copied", async () => {
    cpSync('swarm', 'copy', { recursive: true });
    expect(await json('show copy/context.json')).toMatchObject({ key: join(home, 'copy/client.json') });
  });

  it('waits for another command that changes a profile, and keeps the changes of both', async () => {
    const { waiting } = await withLock(new Files(), join(saved, '..'), async () => {
      const earlier = readFileSync(saved, 'utf8');
      const attempts = watch(join(saved, '../.lock'));
      const command = context('add prod --from prod --replace --member a=https://a');
      await Promise.race([command, once(attempts, 'change')]);
      attempts.close();
      writeFileSync(saved, earlier.replace('{', '{"pin_epoch":"7",'));
      return { waiting: command };
    });
    await waiting;
    expect(await json('show prod')).toMatchObject({ pin_epoch: '7', members: [{ node_id: 'a', url: 'https://a' }] });
  });

  it('names the cause and the remedy if the home directory is not writable', async () => {
    const { err } = await context('add a --from swarm/context.json', { HOME: join(home, 'empty.txt') });
    expect(err).toMatch(/not writable.*set HOME or XDG_CONFIG_HOME/s);
  });

  it('gives its files to the owner of the home directory, also if root runs it', async () => {
    const other = join(home, 'other');
    mkdirSync(other);
    cpSync('swarm/genesis.json', 'other/genesis.json');
    chmodSync(home, 0o755);
    if (process.geteuid?.() === 0) for (const path of [other, 'other/genesis.json']) chownSync(path, 12_345, 12_345);
    expect(await context('add a --genesis other/genesis.json --use', { HOME: other })).toMatchObject({ err: '' });
    for (const path of ['..', 'contexts/a.json', 'current-context'])
      expect(statSync(join(other, '.config/concordat', path)).uid).toBe(statSync(other).uid);
  });

  it.each([
    ['add prod --from prod', 'the context prod exists'],
    ['add b', "pass the swarm's genesis"],
    ['add ../b --from prod', 'It must be 1 to 63 characters'],
    ['add b --from prod --nkey missing.nk', 'missing.nk cannot be read'],
    ['add b --from prod --ca empty.txt', 'contains no certificate'],
    ['add b --from prod --token-file empty.txt', 'is empty'],
    ['add b --from prod --operator-key swarm/genesis.json', 'swarm/genesis.json'],
    ['add b --from prod --member https://a', 'It must be ID=URL'],
    ['add b --from prod --member a=https://a,empty.txt', 'contains no certificate'],
    ['add b --from prod --member a=https://a --member b=https://a', 'lists https://a twice'],
    ['use b', 'there is no context b'],
    ['use', 'either the name of a context or --none'],
    ['remove b', 'there is no context b'],
    ['show', 'no context is selected'],
  ])(
    'fails with a usage error, and adds or selects no profile, for the invalid arguments `%s`',
    async (line, message) => {
      expect(await context(line)).toMatchObject({
        exitCode: EXIT.usage,
        err: expect.stringContaining(message) as unknown,
      });
      expect(await json('list')).toMatchObject({ selected: null, contexts: [{ name: 'prod' }] });
    },
  );

  it.each([
    ['"format" must be', { format: 'other' }],
    ['"pinEpoch" is not one of the fields', { pinEpoch: '3' }],
    ['"swarm_id" must be', { swarm_id: undefined }],
    ['"servers" must be a list', { servers: 'http://a' }],
    ['invalid address in "servers"', { servers: ['ftp://a'] }],
    ['the limit is 1048576', { ca: 'a'.repeat(1024 * 1024) }],
  ])('reports a damaged context file (%s), and can still list and remove it', async (message, fields) => {
    writeFileSync(saved, JSON.stringify({ ...(JSON.parse(readFileSync(saved, 'utf8')) as object), ...fields }));
    expect((await context('show prod')).err).toContain(message);
    expect((await context('list')).out).toContain(message);
    expect((await context('remove prod')).exitCode).toBe(EXIT.done);
  });
});
