import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EXIT } from '@concordat/tooling';
import { FakeServer, temporaryFolder } from '@concordat/tooling/testing';
import { run } from '../testing/captured';

describe('command-line input normalization', () => {
  const folder = temporaryFolder();
  afterAll(folder.remove);
  const at = (name: string): string => join(folder.path, name);

  it('strips quotes and carriage returns from paths and numbers', async () => {
    const args = ['--nodes', '4\r', '--keys', `"${at('keys')}"`, '--out', `${at('genesis.json')}\r`];
    expect(await run(['setup', 'genesis', ...args])).toMatchObject({ exitCode: EXIT.done });
    expect([existsSync(at('keys/node-3/key.json')), existsSync(at('genesis.json'))]).toEqual([true, true]);
  });

  it('rejects a path with an unexpanded ~, and names the option', async () => {
    const { exitCode, err } = await run([
      'setup',
      'genesis',
      '--nodes',
      '4',
      '--keys',
      '~/keys',
      '--out',
      at('other.json'),
    ]);
    expect([exitCode, existsSync(at('other.json'))]).toEqual([EXIT.usage, false]);
    expect(err).toMatch(/--keys.*full path/);
  });

  it('reads a genesis file in UTF-16 with CRLF line endings', async () => {
    const text = readFileSync(at('genesis.json'), 'utf8').replaceAll('\n', '\r\n');
    writeFileSync(at('windows.json'), Buffer.from(`\uFEFF${text}`, 'utf16le'));
    const { err } = await run(['verify', '--genesis', at('windows.json'), at('genesis.json')]);
    expect(err).not.toContain('windows.json');
  });

  it('does not trim a proposed text value', async () => {
    const server = await FakeServer.listen({
      'POST /api/v1/propose': () => ({ status: 202, body: { proposal_id: 'n:0:1' } }),
    });
    const env = { CONCORDAT_URL: `"${server.url}/"\r`, CONCORDAT_TOKEN: '"token"\r' };
    expect(await run(['proposal', 'submit', ' "a" '], env)).toMatchObject({ exitCode: EXIT.done });
    expect(await run(['proposal', 'submit', ' a '], env)).toMatchObject({ exitCode: EXIT.done });
    expect(server.requests.map(({ body }) => body)).toMatchObject([{ value: 'a' }, { value: ' a ' }]);
    await server.close();
  });

  it('rejects a token with a line break, without printing or sending it', async () => {
    const server = await FakeServer.listen({ 'GET /api/v1/cluster/status': () => ({ body: {} }) });
    const env = { CONCORDAT_URL: server.url, CONCORDAT_TOKEN: 'top\nhidden' };
    const { exitCode, err } = await run(['status'], env);
    await server.close();
    expect([exitCode, server.requests]).toEqual([EXIT.usage, []]);
    expect(err).toMatch(/CONCORDAT_TOKEN.*white space/);
    expect(err).not.toMatch(/top|hidden|CONCORDAT_URL/);
  });
});
