import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { UnreachableError } from '@concordat/client';
import { createStateClient } from '@concordat/client/internal';
import { quickJsSandbox } from '@concordat/sandbox';
import { APP_BOUNDS } from '@concordat/shared-state';
import { EXIT } from '@concordat/tooling';
import { LoneMember, temporaryFolder } from '@concordat/tooling/testing';
import { runCli } from '../../program';
import { type Captured, CapturedSurroundings } from '../../testing/captured';
import { contextSwarm, type ContextSwarm } from '../../testing/context-swarm';

jest.mock('@concordat/client/internal', () => ({
  ...jest.requireActual<object>('@concordat/client/internal'),
  createStateClient: jest.fn(),
}));

const CODE = `export const calls = {
  fill({ from = 0, keys }, { store }) { for (let n = 0; n < keys; n++) store.put('k' + (from + n), n); },
  fail(message) { throw new Error(message); },
};
export const queries = { echo: (input) => input };
`;
const ALICE = 'A'.repeat(43);
const BOB = `${'B'.repeat(42)}A`;
const folder = temporaryFolder();
let remote: ContextSwarm;
let member: LoneMember;

function saved(content: string | Buffer, name = 'app.mjs'): string {
  const file = join(folder.path, name);
  writeFileSync(file, content);
  return file;
}

function startMember(): void {
  member = new LoneMember(undefined, Date.now(), quickJsSandbox);
  jest.spyOn(member.operator, 'close').mockResolvedValue();
  jest.mocked(createStateClient).mockReturnValue(member.operator);
}

/** Runs a command on a terminal. */
async function run(line: string, ...more: string[]): Promise<Captured> {
  const surroundings = Object.assign(new CapturedSurroundings(), { outIsTerminal: true });
  const exitCode = await runCli([...line.split(' '), ...more, '--context', remote.file], surroundings);
  return { exitCode, out: surroundings.outText, err: surroundings.errText };
}

const deploy = (...flags: string[]): Promise<Captured> => run('app deploy a', saved(CODE), ...flags);
const failure = (exitCode: number, text: string): Captured => ({
  exitCode,
  out: '',
  err: expect.stringContaining(text) as string,
});

beforeAll(async () => {
  remote = await contextSwarm(folder.path, 'remote');
});
beforeEach(() => startMember());
afterAll(async () => {
  await remote.server.close();
  folder.remove();
});

describe('`concordat app deploy`', () => {
  it.each([
    ['a byte order mark and CRLF', `\uFEFF${CODE.replaceAll('\n', '\r\n')}`],
    ['the largest size', CODE.padEnd(APP_BOUNDS.codeBytes)],
  ])('deploys and shows the hash of a file with %s', async (_, code) => {
    const file = saved(code);
    const sha256 = createHash('sha256').update(readFileSync(file)).digest('hex');
    expect((await run('app deploy a --callers anybody', file)).out).toContain(sha256);
    expect(await member.operator.apps.get('a')).toMatchObject({ sha256, code });
  });

  it.each([
    ['utf16.mjs', Buffer.from(`\uFEFF${CODE}`, 'utf16le'), 'save it as UTF-8'],
    ['unmarked-utf16.mjs', Buffer.from(CODE, 'utf16le'), 'save it as UTF-8'],
    ['latin1.mjs', Buffer.from(`${CODE}// ä`, 'latin1'), 'save it as UTF-8'],
    ['empty.mjs', '\n', 'is empty'],
    ['large.mjs', CODE.padEnd(APP_BOUNDS.largeCodeBytes + 1), 'more than 294912 bytes: shorten'],
    ['common.js', 'module.exports = { calls: {} };', 'CommonJS is not supported'],
    ['typed.ts', 'export const calls = { f: (a: number) => a };', 'Compile TypeScript'],
    ['imports.mjs', `require('zod');\n${CODE}`, 'Bundle the module'],
    ['throws.mjs', 'throw new Error("\u202e");', '\\u202e'],
  ])('rejects %s before it contacts the swarm', async (name, content, text) => {
    member.isDown = true;
    expect(await run('app deploy a --callers anybody', saved(content, name))).toEqual(failure(EXIT.usage, text));
  });

  it('rejects a module whose escapes exceed the largest request', async () => {
    const file = saved(CODE.padEnd(APP_BOUNDS.largeCodeBytes, '\n'));
    expect(await run('app deploy a --callers me', file)).toEqual(failure(EXIT.usage, 'shorten or minify'));
  });

  it('requires the callers of a new application unless the swarm is local', async () => {
    expect(await deploy()).toEqual(failure(EXIT.usage, 'pass --callers anybody'));
  });

  it.each([
    ['', 'is not a client id'],
    ['anybody,me', 'cannot be combined'],
  ])('rejects the callers %j', async (callers, text) => {
    expect(await deploy('--callers', callers)).toEqual(failure(EXIT.usage, text));
  });

  it('sorts the clients, and keeps the terms that an upgrade omits', async () => {
    await deploy('--callers', `${BOB}, ${ALICE}`, '--callers', BOB, '--readers', BOB, '--quota', '1kB');
    await run('app deploy a', saved(`${CODE}\n`));
    const terms = { callers: [ALICE, BOB], readers: [BOB], quota_bytes: 1000 };
    expect(await member.operator.apps.get('a')).toMatchObject({ version: 2, ...terms });
  });

  it('makes a new version only if the code or a term differs', async () => {
    await deploy('--callers', 'anybody');
    expect((await deploy()).out).toContain('Nothing changed: version 1');
    expect(await deploy('--out', join(folder.path, 'none'))).toEqual(failure(EXIT.no, 'no file was written'));
    for (const flag of ['--callers=none', '--readers=anybody', '--quota=0']) await deploy(flag);
    expect((await run('app show a')).out).toMatch(/version +4\n.*callers +none\n.*readers +anybody\nquota +0 B/s);
  });

  it('keeps the version of the sandbox until --sandbox names another', async () => {
    await deploy('--callers=anybody', '--sandbox=1');
    expect((await run('app show a')).out).toMatch(/sandbox +1/);
    const large = saved(CODE.padEnd(APP_BOUNDS.largeCodeBytes));
    expect(await run('app deploy a', large)).toEqual(failure(EXIT.usage, 'pass --sandbox 2'));
    await run('app deploy a --sandbox=2', large);
    expect((await run('app show a')).out).toMatch(/sandbox +2/);
  });
});

describe('a deployed application', () => {
  beforeEach(() => deploy('--callers', 'anybody'));

  it('cannot control the terminal with a result or an error', async () => {
    const escaped = '\\u001b[2J\\u009b\\u202e';
    expect((await run(`app query a echo "${escaped}"`)).out).toBe(`"${escaped}"\n`);
    expect(await run(`app call a fail "${escaped}"`)).toEqual(failure(EXIT.no, 'a.fail threw an error:  [2J \\u202e'));
  });

  it.each(['null', '-1', '{"decided_value":[1],"toJSON":2}'])('receives and returns %s unchanged', async (json) => {
    expect((await run('app query a echo --json', json)).out).toBe(`${json}\n`);
    const file = saved(Buffer.from(`\uFEFF${json}\r\n`, 'utf16le'), 'input.json');
    expect((await run('app query a echo --from', file)).out).toBe(`${json}\n`);
  });

  it.each([
    ['query a echo 9007199254740993', EXIT.usage, 'the input contains the number 9007199254740993'],
    ['query a echo {by:2}', EXIT.usage, 'If your shell removes quotes'],
    ['query a echo {"id":9007199254740993}', EXIT.usage, 'cannot be represented exactly'],
    ['query a echo {"decided_value":9007199254740993}', EXIT.usage, 'JavaScript would round'],
    ['query a echo 0.1234567890123456789', EXIT.usage, 'JavaScript would round'],
    ['query a echo 1 --from -', EXIT.usage, 'not both'],
    ['call a echo', EXIT.absent, "no function 'echo' in its calls"],
    ['show A', EXIT.usage, 'lowercase letters'],
    ['remove b', EXIT.absent, 'is not deployed'],
  ])('is not affected by `app %s`, which fails', async (line, exitCode, text) => {
    expect(await run(`app ${line}`)).toEqual(failure(exitCode, text));
  });

  it('loses its data only with --force', async () => {
    await run('app call a fill {"keys":1}');
    expect(await run('app remove a')).toEqual(failure(EXIT.usage, 'add --force'));
    expect(member.state.usage.keys).toBe(1);
    await run('app remove a --force');
    expect(member.state.usage.keys).toBe(0);
  });

  it.each([
    ['remove', () => run('app remove a')],
    ['deploy', () => deploy('--callers', 'anybody')],
  ])('is deleted completely by `app %s` after an interrupted removal', async (_, command) => {
    for (const from of [0, 700, 1400]) await member.operator.app('a').call('fill', { from, keys: 700 });
    await member.operator.changes.approve({ kind: 'state', request: { op: 'remove_app', app: 'a' } });
    expect((await run('app list')).out).toContain('removed');
    expect(await command()).toMatchObject({ exitCode: EXIT.done });
    expect(member.state.usage.keys).toBe(0);
  });

  it('does not stop the import of an export that has its keys', async () => {
    const file = saved('{"key":"~app/a/k","value":"1"}\n{"key":"plain","value":"1"}', 'keys.jsonl');
    const { out, err } = await run('state import', file);
    expect(out).toBe('1 imported\n');
    expect(err).toContain('1 skipped');
  });
});

describe('an application without data', () => {
  beforeEach(() => deploy('--callers', 'anybody'));

  it('a deployment lists the functions that appear and disappear', async () => {
    const { out } = await run('app deploy a --json', saved(CODE.replace('fail(', 'echo(')));
    expect(JSON.parse(out)).toMatchObject({ functions: { added: ['calls.echo'], removed: ['calls.fail'] } });
  });

  it('an export replaces a file only with --force', async () => {
    const file = saved('earlier', 'data.jsonl');
    expect(await run('app export a --out', file)).toEqual(failure(EXIT.usage, 'add --force'));
    expect(readFileSync(file, 'utf8')).toBe('earlier');
    await run('app export a --force --out', file);
    expect(readFileSync(file, 'utf8')).toContain('sha256');
  });
});

it('a repeated pause or resumption says that nothing changed', async () => {
  await deploy('--callers', 'anybody');
  expect((await run('app pause a')).out).toContain('Paused a.');
  expect((await run('app pause a')).out).toContain('Nothing changed: a was already paused.');
  expect((await run('app resume a')).out).toContain('Resumed a.');
  expect((await run('app resume a')).out).toContain('Nothing changed: a was not paused.');
});

it('an upgrade keeps a pause, and the term that allows it', async () => {
  await deploy('--callers', 'anybody', '--lone-pause');
  await run('app pause a');
  expect((await run('app deploy a', saved(`${CODE}\n`))).out).toContain('Its calls are paused');
  expect((await run('app show a')).out).toMatch(/status +paused.*previous version +1,.*needs +one operator/s);
  await deploy('--no-lone-pause');
  expect(await member.operator.apps.get('a')).not.toHaveProperty('lone_pause');
});

describe('`concordat app restore`', () => {
  let exported: string;
  const restore = (text: string, ...flags: string[]) => run('app restore a', saved(text, 'data.jsonl'), ...flags);
  const withoutHeader = () => exported.replace(/.*\n/, '');

  /** Runs `act` in place of sending the next page. */
  function atNextPage(act: (send: () => Promise<string | null>) => Promise<string | null>): void {
    const { apps } = member.operator;
    const send = (Object.getPrototypeOf(apps) as typeof apps).sendPage.bind(apps);
    jest.spyOn(apps, 'sendPage').mockImplementationOnce((...args) => act(() => send(...args)));
  }

  beforeEach(async () => {
    await deploy('--callers', 'anybody');
    for (const from of [0, 600]) await member.operator.app('a').call('fill', { from, keys: 600 });
    exported = (await run('app export a')).out;
    await run('app call a fill {"from":1199,"keys":2}');
  });

  it('refuses a damaged or wrong file, even with --force', async () => {
    const { revision } = member.state;
    for (const [text, message] of [
      [exported.replace(/.*\n$/, ''), 'it has 1199 keys, but 1200 were exported'],
      [exported.slice(0, -9), 'line 1201 is invalid'],
      [exported.replace('"value":"0"', '"value":"1"'), 'does not match its checksum'],
      [exported.replace('"a"', '"b"'), 'of the application b'],
      [withoutHeader().replaceAll('/a/', '/ab/'), 'has no keys under ~app/a/'],
      [withoutHeader().replace('"value":"0"', '"value":"x"'), 'cannot store ~app/a/k0'],
      [withoutHeader().replace('null', '7'), 'keys with a lease'],
      ['', 'has no keys'],
    ] as const)
      expect(await restore(text, '--force')).toEqual(failure(EXIT.usage, message));
    expect(member.state.revision).toBe(revision);
  });

  it('takes its keys from an export of the whole state, in any order, only with --force', async () => {
    const text = `${withoutHeader()}{"key":"other","value":"x"}`.split('\n').reverse().join('\r\n');
    expect(await restore(text)).toEqual(failure(EXIT.usage, 'If its 1200 keys'));
    await restore(text, '--force');
    expect(member.state.usage.keys).toBe(1200);
  });

  it('continues after an interruption, during which the data cannot be exported', async () => {
    atNextPage((send) => send().then(() => Promise.reject(new UnreachableError('the member is down'))));
    expect(await restore(exported)).toEqual(failure(EXIT.unreachable, 'repeat this command'));
    expect(await run('app export a')).toEqual(failure(EXIT.no, 'nothing was exported'));
    const approve = jest.spyOn(member.operator.changes, 'approve');
    expect((await restore(exported)).out).toBe('Restored 1200 keys of a.\n');
    expect(approve).not.toHaveBeenCalled();
  });

  it('keeps later calls if it is repeated after its end, unless it has --again', async () => {
    atNextPage((send) => send());
    atNextPage((send) => send().then(() => Promise.reject(new UnreachableError('the response is lost'))));
    expect(await restore(exported)).toEqual(failure(EXIT.unreachable, 'repeat this command'));
    await run('app call a fill {"from":5000,"keys":1}');
    const repeated = await restore(exported, '--force');
    expect(member.state.usage.keys).toBe(1201);
    expect(repeated).toEqual(failure(EXIT.no, 'was already restored from this data'));
    await restore(exported, '--again');
    expect(member.state.usage.keys).toBe(1200);
  });

  it('fails an export that it has overtaken', async () => {
    const { apps } = member.operator;
    jest.spyOn(apps, 'get').mockImplementationOnce(() => restore(exported).then(() => apps.get('a')));
    expect(await run('app export a')).toEqual(failure(EXIT.no, 'nothing was exported'));
  });

  it('finishes if another operator sends the same page', async () => {
    atNextPage((send) => send().then(send));
    expect(await restore(exported)).toMatchObject({ exitCode: EXIT.done });
  });

  it('fails if another restore replaces it', async () => {
    atNextPage((send) => restore('{"key":"~app/a/k","value":"1"}', '--force').then(send));
    expect(await restore(exported)).toEqual(failure(EXIT.no, 'replaced this restore'));
  });
});
