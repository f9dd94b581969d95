import { argumentAbove } from './proxy-home';
import { planProxy, type ProxyFlags } from './proxy-options';

const url = 'https://user:hunter2@bank.example/hunter2?key=hunter2';
const plan = (flags: Partial<ProxyFlags>, argv: string[] = [], TOKEN = 'hunter2') =>
  planProxy({ requireApproval: ['pay'], wait: 0, ...flags }, argv, { TOKEN });

describe('the command line of the MCP proxy', () => {
  it('binds credentials without showing them', () => {
    const flags = { url, header: ['Authorization: Bearer ${TOKEN}'] };
    const { server, http } = plan(flags);
    expect(http?.headers).toEqual({ authorization: 'Bearer hunter2' });
    expect(server.shown).toEqual({ name: 'bank.example' });
    expect(plan(flags, [], 'other').server.identity).not.toBe(server.identity);
    expect(plan({}, ['/bin/bank', 'hunter2']).server.shown).toEqual({ name: 'bank', cwd: process.cwd() });
  });

  it.each<[Partial<ProxyFlags>, string[], string]>([
    [{}, [], 'after -- or --url'],
    [{ url }, ['bank'], 'after -- or --url'],
    [{ rules: 'rules.json' }, ['bank'], 'not both'],
    [{ url: 'hunter2' }, [], 'starts with http'],
    [{ url, header: ['Bearer hunter2'] }, [], 'Name: value'],
    [{ url, header: ['A: hunter2${UNSET}'] }, [], 'UNSET is not set'],
    [{ header: ['A: hunter2'] }, ['bank'], 'requires --url'],
    [{ name: 'n'.repeat(101) }, ['bank'], '1 to 100'],
  ])('rejects %j %j', (flags, argv, message) => {
    expect(() => plan(flags, argv)).toThrow(message);
    expect(() => plan(flags, argv)).not.toThrow('hunter2');
  });

  it.each([
    ['/', '/'],
    ['--root=/user/work/', '/user/work/'],
    ['~', '/user'],
    ['/user/wo', undefined],
    ['/user/work/files', undefined],
  ])('detects whether %s contains the keys', (argument, found) => {
    expect(argumentAbove([argument], '/user/work/.concordat/local', '/user')).toBe(found);
  });
});
