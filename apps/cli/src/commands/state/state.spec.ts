import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EXIT } from '@concordat/tooling';
import { FakeServer, temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../../testing/captured';

const folder = temporaryFolder();
const at = (name: string): string => join(folder.path, name);
const genesis = ['--genesis', at('genesis.json')];

beforeAll(async () => {
  await run(['setup', 'genesis', '--nodes', '4', '--keys', at('keys'), '--out', at('genesis.json')]);
  writeFileSync(at('binary'), Buffer.from([0xff, 0x00]));
  writeFileSync(at('large'), 'x'.repeat(65_537));
  writeFileSync(at('half.jsonl'), '{"key":"a","value":"1"}\n{"key":"b"}\n');
});
afterAll(folder.remove);

describe('local input validation of the state and lock commands', () => {
  it.each([
    [['lock', 'a'], "missing required argument 'command'"],
    [['lock', '--', 'make', 'test'], "only the lock's name before --"],
    [['lock', 'a', 'b', '--', 'make'], "only the lock's name before --"],
    [['lock', 'a', '--', ''], 'the command is empty'],
    [['lock', '', '--', 'make'], 'name: must not be empty'],
    [['lock', 'a', '--wait', '10', '--', 'make'], 'a duration with a unit'],
    [['lock', 'a', '--ttl', '0.1s', '--', 'make'], 'from 500ms to 24h'],
    [['proposal', 'why', 'n:0:1', '--lock', 'a'], 'not both'],
    [['proposal', 'why'], "missing required argument 'id'"],
    [['state', 'get', 'a\r'], 'key: must be text without control characters'],
    [['state', 'get', 'a', '--read', 'any', '--proof', at('proof')], 'returns no proof'],
    [['state', 'put', 'a', '1', '--from', at('large')], 'not both'],
    [['state', 'put', 'a', '--from', at('large')], 'has more than 65536 bytes'],
    [['state', 'put', 'a', '--from', at('binary')], 'is not UTF-8 text'],
    [['state', 'put', 'a', '--from', at('none')], 'cannot be read (ENOENT)'],
    [['state', 'update', 'a', '1'], "required option '--revision"],
    [['state', 'delete', '--prefix', ''], 'add --all'],
    [['state', 'delete', '--prefix', 'a', '--revision', '1'], 'cannot be combined with --prefix'],
    [['state', 'txn', '[]'], 'is an object'],
    [['state', 'txn', '{"then":'], 'the transaction is invalid'],
    [['state', 'txn', '{"then":[{"op":"put","key":"a"}]}'], 'then[0].value: is required'],
    [['state', 'import', at('half.jsonl')], 'line 2: value'],
    [['state', 'limits'], 'specify a limit'],
    [['state', 'namespace', 'a/'], 'exactly one of --writer, --closed and --open'],
    [['state', 'namespace', 'a/', '--writer', 'bob'], "--writer: 'bob' is not a client id"],
    [['state'], 'specify a command'],
  ])('rejects the invalid command line %j with a usage error', async (args, says) => {
    const { exitCode, out, err } = await run(args);
    expect({ exitCode, out }).toEqual({ exitCode: EXIT.usage, out: '' });
    expect(err).toContain(says);
  });

  it('`state import --dry-run` accepts a UTF-16 file', async () => {
    writeFileSync(at('windows.jsonl'), Buffer.from('\uFEFF{"key":"ä","value":"1"}\r\n', 'utf16le'));
    const { out } = await run(['state', 'import', at('windows.jsonl'), '--prefix', 'ä', '--dry-run', ...genesis]);
    expect(out).toBe('1 would be imported\n');
  });
});

describe("the CLI's client signing key", () => {
  const id = (env: Record<string, string>, ...args: string[]) => run(['state', 'id', ...genesis, ...args], env);

  it('is generated once, in an owner-only file', async () => {
    const env = { HOME: at('home') };
    const [first, second] = [await id(env), await id(env)];
    expect(first.out).toMatch(/^[\w-]{43}\n$/);
    expect(second).toEqual(first);
    expect(statSync(at('home/.config/concordat/client-ed25519.json')).mode & 0o777).toBe(0o600);
    expect((await id({ ...env, XDG_CONFIG_HOME: at('config') })).out).not.toBe(first.out);
  });

  it('comes from --key, or else from CONCORDAT_KEY_FILE', async () => {
    const [flag, setting] = [at('keys/node-0/key.json'), at('keys/node-1/key.json')];
    const env = { CONCORDAT_KEY_FILE: setting };
    expect(JSON.parse((await id(env, '--json', '--key', flag)).out)).toMatchObject({ file: flag });
    expect(JSON.parse((await id(env, '--json')).out)).toMatchObject({ file: setting });
  });

  it.each([
    ['without HOME', {}, 'specify a key file with --key'],
    ['when HOME is not a directory', { HOME: at('binary') }, 'cannot be stored in'],
    ['when the configured file is missing', { CONCORDAT_KEY_FILE: at('none') }, at('none')],
  ])('cannot be loaded, which causes a usage error, %s', async (_, env, says) => {
    expect(await id(env)).toMatchObject({ exitCode: EXIT.usage, err: expect.stringContaining(says) as string });
  });
});

describe('lock inspection', () => {
  const claim = { lease: 4, owner: 'o', value: 'host\u001b[2J', fence: 5, left_ms: 8_200 };
  const lock = { name: 'a', permits: 1, held: 1, waiting: 1, holders: [claim], waiters: [{ ...claim, fence: null }] };

  it.each([[['state', 'why', 'a']], [['proposal', 'why', '--lock', 'a']]])(
    'prints the holders of a lock and the clients waiting for it (CLI arguments: %j)',
    async (args) => {
      const server = await FakeServer.listen({ 'GET /api/v1/state/lock': () => ({ body: { revision: 6, lock } }) });
      const { out } = await run([...args, '--server', server.url]);
      await server.close();
      expect(out).toMatch(/^a: 1 of 1 held, 1 waiting\n.*holds.* 5 .*8\.2 s.*host\\u001b\[2J.*waits 1/s);
    },
  );

  it('`state locks` lists all locks when the server paginates the list', async () => {
    const server = await FakeServer.listen({
      'GET /api/v1/state/locks': ({ url }) => {
        const more = !url.includes('after=a');
        return { body: { revision: 6, locks: [{ ...lock, name: more ? 'a' : 'b' }], more } };
      },
    });
    const { out } = await run(['state', 'locks', '--json', '--server', server.url]);
    await server.close();
    expect(JSON.parse(out)).toMatchObject({ locks: [{ name: 'a' }, { name: 'b' }] });
  });
});
