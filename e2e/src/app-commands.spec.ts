import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { admissionBytes, connect } from '@concordat/client';
import { createKeyFile, nativeHash, signatureSuite } from '@concordat/crypto';
import { genesisFromJson, swarmId, toBase64Url } from '@concordat/protocol';
import { LocalUp } from './testing/local-up';
import { PENDING } from './testing/operator-commands';
import { type Ended, Shell } from './testing/shell';

const CODE = `\uFEFF// reviewed \u202e\r
export const calls = {
  fill(from, { store }) { for (let n = 0; n < 1000; n++) store.put('k' + (from + n), n); },
};
export const queries = { get: (key, { store }) => store.get(key) };`;
const HASH = createHash('sha256').update(CODE).digest('hex');
let up: LocalUp;

const at = (name: string): string => join(up.folder, name);
const start = (args: readonly string[], hasTerminal = false): Shell =>
  new Shell([...args, '--swarm', up.folder], { HOME: up.folder, XDG_CONFIG_HOME: up.folder }, hasTerminal);
const run = (line: string, ...more: string[]): Promise<Ended> => start([...line.split(' '), ...more]).finish();
const bySecond = (line: string, ...more: string[]): Promise<Ended> =>
  run(line, ...more, '--operator-key', at('operator-2.json'));

function saved(code: string): string {
  writeFileSync(at('app.mjs'), code);
  return at('app.mjs');
}

function pendingId({ exitCode, err }: Ended): string {
  expect({ exitCode, err }).toMatchObject({ exitCode: PENDING });
  return /change approve (\w{64})/.exec(err)?.[1] ?? '';
}

beforeAll(async () => {
  up = await LocalUp.start('--no-guards', '--profile', 'edge', '--operators', '3', '--operator-threshold', '2');
  const genesis: unknown = JSON.parse(readFileSync(at('genesis.json'), 'utf8'));
  const party = await connect({ servers: up.urlOf('node-0'), genesis, keyFile: at('node-0/key.json') });
  const { publicKey, privateKey } = createKeyFile(at('agent.json'), 'ed25519');
  const admission = admissionBytes(swarmId(nativeHash, genesisFromJson(genesis)), 'node-0', 'agent');
  const proof = toBase64Url(signatureSuite('ed25519').sign(privateKey, admission));
  await party.clients.admit({ party: 'node-0', name: 'agent', role: 'proposer', key: toBase64Url(publicKey), proof });
  await party.close();
});
afterAll(() => up.stop());

describe('the commands for applications, when two operators must approve', () => {
  it('collect no approval for an invalid module, or for one that exceeds a batch', async () => {
    expect(await run('app deploy board', saved('export const calls = {'))).toMatchObject({ exitCode: 2 });
    for (const more of [[], ['--out', at('large.json')]])
      expect((await run('app deploy board', saved(CODE.padEnd(33_000)), ...more)).err).toMatch(/32768.*minify/);
    expect((await run('operator change list')).out).toBe('no pending changes\n');
  });

  it('report an input that exceeds a batch as invalid, and not as an unknown outcome', async () => {
    const { err } = await run('app call board fill', JSON.stringify('x'.repeat(40_000)));
    expect(err).toContain('a batch has only 32768');
  });

  it('describe a pending deployment, and print its code only on request', async () => {
    const id = pendingId(await run('app deploy board --callers me,node-0/agent --quota 1MiB', saved(CODE)));
    for (const { out } of [await run('operator change list'), await run('operator change show', id)]) {
      for (const part of ['application board', HASH, 'node-0/agent', '1 MiB', `show ${id} --code`, 'first in line 1'])
        expect(out).toContain(part);
      expect(out).not.toContain('store.put');
    }
    expect((await run('operator change show --code', id)).out).toBe(CODE);
    expect((await start(['operator', 'change', 'show', '--code', id], true).ended).out).toContain(
      '// reviewed \\u202e',
    );
  });

  it('deploy when the second operator writes the same terms in another way', async () => {
    expect(await run('app call board fill 0')).toMatchObject({ exitCode: 5 });
    const { out } = await bySecond('app deploy board --callers node-0/agent,me --quota 1024KiB', saved(CODE));
    expect(out).toContain('Deployed version 1');
    expect((await run('app deploy board', saved(CODE))).out).toContain('Nothing changed');
    expect((await run('app show board --code')).out).toBe(CODE);
  });

  it('let only the callers call, and name those that closing the swarm would refuse', async () => {
    for (const from of ['0', '1000', '2000'])
      expect(await run('app call board fill', from, '--key', at('agent.json'))).toMatchObject({ out: 'null\n' });
    expect((await bySecond('client close --dry-run')).out).toMatch(/^.*\(caller of the application board\)\.\n$/);
    expect((await run('app call board fill 0 --key', at('operator.json'))).err).toContain('may not call');
  });

  it('upgrade with one offline key, and keep the data and the terms', async () => {
    const file = at('upgrade.json');
    await run('app deploy board', saved(`${CODE}\n`), '--out', file);
    expect((await run('operator change show --code', file)).out).toBe(`${CODE}\n`);
    expect((await run('operator change sign', file)).out).toContain(`change show ${file} --code`);
    const id = pendingId(await run('operator change submit', file));
    expect((await run('operator change list')).out).toContain(
      'replaces version 1, keeps its data, and changes: code\n',
    );
    expect((await bySecond('operator change approve', id)).err).toMatch(/sha256.*node-0\/agent.*1 MiB/s);
    expect(JSON.parse((await run('app show board --json')).out)).toMatchObject({ version: 2 });
    expect((await run('app query board get "k1007" --nats', String(up.ready['nats_url']))).out).toBe('7\n');
  });

  it('delete all data when the second operator approves the removal', async () => {
    const id = pendingId(await run('app remove board --force'));
    expect((await run('operator change list')).out).toContain('permanently delete its data');
    expect(await run('operator change show --code', id)).toMatchObject({ exitCode: 2, out: '' });
    expect(await bySecond('operator change approve', id)).toMatchObject({ exitCode: 0 });
    expect((await run('app list')).out).toBe('no applications\n');
  });
});
