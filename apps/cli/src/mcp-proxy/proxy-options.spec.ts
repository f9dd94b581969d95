import { mkdirSync, symlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { argumentAbove } from './proxy-home';
import { planProxy, type ProxyFlags } from './proxy-options';

const url = 'https://user:hunter2@bank.example/hunter2?key=hunter2';
const plan = (flags: Partial<ProxyFlags>, argv: string[] = [], TOKEN = 'hunter2') =>
  planProxy({ requireApproval: ['pay'], wait: 0, ...flags }, argv, { TOKEN });

describe('the command line of the MCP proxy', () => {
  it('treats one upstream URL with different credentials as different servers, and keeps the credentials out of the display name', () => {
    const flags = { url, header: ['Authorization: Bearer ${TOKEN}'] };
    const { server, http } = plan(flags);
    expect(http?.headers).toEqual({ authorization: 'Bearer hunter2' });
    expect(server.shown).toEqual({ name: 'bank.example' });
    expect(plan(flags, [], 'other').server.identity).not.toBe(server.identity);
    expect(plan({}, ['/bin/bank', 'hunter2']).server.shown).toEqual({ name: 'bank', cwd: process.cwd() });
  });

  it('reads the refusal codes, which do not make the server another one', () => {
    expect(plan({ url, refusalCodes: '429, -32002' })).toEqual({ ...plan({ url }), refusalCodes: [429, -32_002] });
    expect(plan({ refusalCodes: '-32002' }, ['bank']).refusalCodes).toEqual([-32_002]);
  });

  it('identifies a server by the absolute path of its credentials file', () => {
    const flags = { requireApproval: ['pay'], wait: 0, url: 'https://bank.example/' };
    expect(planProxy(flags, [], {}).server.identity).toBe('{"url":"https://bank.example/","headers":{}}');
    expect(planProxy({ ...flags, authFile: '~/token' }, [], { HOME: '/user' }).server.identity).toContain(
      '"/user/token"',
    );
  });

  it.each([
    ['npx -y @acme/bank@1.2 hunter2', 'npx @acme/bank@1.2'],
    ['/usr/bin/python3 -m bank hunter2', 'python3 bank'],
    ['node /srv/bank/index.js', 'node /srv/bank/index.js'],
    ['docker run -i --rm -e KEY=hunter2 --env=A=hunter2 mcp/bank:1', 'docker mcp/bank:1'],
    ['cmd /c npx -y bank', 'npx bank'],
    ['npx --otp hunter2 bank', 'npx'],
    ['uvx https://hunter2@bank.example/bank', 'uvx'],
  ])("derives the upstream server's display name from its launch command, omitting any secret: `%s`", (line, name) => {
    expect(plan({}, line.split(' ')).server.shown.name).toBe(name);
  });

  it('treats unnamed upstream servers as different if their environment variables differ, ignoring shell session variables such as SHLVL', () => {
    const bound = (env: Record<string, string>, flags = {}) =>
      planProxy({ requireApproval: ['pay'], wait: 0, ...flags }, ['bank'], env).server.environment;
    expect(bound({ DB: 'test' })).not.toBe(bound({ DB: 'live' }));
    expect(bound({ A: '1', DB: 'test' })).toBe(bound({ DB: 'test', A: '1', SHLVL: '2', TERM_SESSION_ID: '7' }));
    expect(bound({ DB: 'test' }, { name: 'bank' })).toBeUndefined();
  });

  it('binds a named server to the variables with credentials, and not to those that differ between replicas', () => {
    const secrets = { BANK_TOKEN: '1', DB: 'postgres://a:b@db', PGUSER: 'a', STRIPE_API_KEY: '2' };
    const env = { ...secrets, HOSTNAME: 'pod-1', CONCORDAT_TOKEN: '3', SSH_AUTH_SOCK: '/4' };
    const { server } = planProxy({ requireApproval: ['pay'], wait: 0, name: 'bank' }, ['bank'], env);
    expect(server.credentials).toBe(JSON.stringify(secrets));
  });

  it.each<[Partial<ProxyFlags>, string[], string]>([
    [{}, [], 'after -- or --url'],
    [{ url }, ['bank'], 'after -- or --url'],
    [{ rules: 'rules.json' }, ['bank'], 'not both'],
    [{ url: 'hunter2' }, [], 'starts with http'],
    [{ url, header: ['Bearer hunter2'] }, [], 'Name: value'],
    [{ url, header: ['A: hunter2${UNSET}'] }, [], 'UNSET is not set'],
    [{ header: ['A: hunter2'] }, ['bank'], 'requires --url'],
    [{ authFile: 'hunter2' }, ['bank'], 'requires --url'],
    [{ url, refusalCodes: '429,200' }, [], "contains '200'"],
    [{ url, refusalCodes: '4xx' }, [], "contains '4xx'"],
    [{ url, refusalCodes: '' }, [], "contains ''"],
    [{ refusalCodes: '429' }, ['bank'], 'requires --url'],
    [{ name: 'n'.repeat(101) }, ['bank'], '1 to 100'],
  ])(
    'rejects the invalid combination of options %j and server command %j, without revealing a secret',
    (flags, argv, message) => {
      expect(() => plan(flags, argv)).toThrow(message);
      expect(() => plan(flags, argv)).not.toThrow('hunter2');
    },
  );

  it.each([
    ['/', '/'],
    ['--root=/user/work/', '/user/work/'],
    ['~', '/user'],
    ['/user/wo', undefined],
    ['/user/work/files', undefined],
  ])(
    "detects whether a directory passed to the upstream server contains the cluster's keys (argument: %s)",
    (argument, found) => {
      expect(argumentAbove([argument], '/user/work/.concordat/local', { HOME: '/user' })).toBe(found);
    },
  );

  it('detects a key directory that does not exist yet, in a home directory behind a symbolic link', () => {
    mkdirSync('real-home');
    symlinkSync('real-home', 'home');
    const home = resolve('home');
    expect(argumentAbove(['~'], `${home}/.config/concordat`, { HOME: home })).toBe(home);
  });

  it.each(['/USER/Work', '~\\work'])('on Windows, detects that the argument %s contains the keys', (argument) => {
    const platform = jest.replaceProperty(process, 'platform', 'win32');
    const found = argumentAbove([argument], '/user/work/.concordat/local', { USERPROFILE: '/user' });
    platform.restore();
    expect(found?.toLowerCase()).toBe('/user/work');
  });
});
