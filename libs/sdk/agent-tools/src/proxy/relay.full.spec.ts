import { until } from '@concordat/until';
import { parseRules } from '../hook/rules';
import { DONE, ProxyScene } from '../testing/proxy-scene';
import { MESSAGE_BYTES_MAX } from './lines';
import { rulesForTools } from './screening';

let scene: ProxyScene;
beforeEach(() => void (scene = new ProxyScene()));
afterEach(() => scene.close());

const callWith = (params: string): string => `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":${params}}`;
const SET = callWith('{"name":"set"}');
const GET = { name: 'get' };

describe('message relay of the MCP proxy that requires approval for protected tools', () => {
  it('forwards messages that need no approval unchanged in both directions, even if the consensus cluster is unavailable', async () => {
    const proxy = await scene.proxy({ swarm: { use: () => Promise.reject(new Error('no swarm')) } });
    expect(await proxy.call()).toMatchObject({ status: 'error', result: { isError: true } });
    expect(proxy.calls).toHaveLength(0);
    proxy.result = undefined;
    const lines = [
      '{"id":9007199254740993, "method":"future/method","params":{"n":1e400,"ü":"\\u00fc"}}',
      callWith('{"name":"get","arguments":{"n":12345678901234567890,"N":1.0}}'),
      '{"method":"notifications/cancelled","params":{"requestId":1}}',
      '{"method":"notifications/progress","params":{"progressToken":1,"progress":1}}',
      '[{"id":2,"method":"ping"}, {"id":3,"method":"resources/list"}]',
      '{"id":"a","result":{"roots":[]}}',
    ];
    for (const [from, to] of [
      [proxy.host, proxy.server],
      [proxy.server, proxy.host],
    ] as const) {
      for (const line of lines) from.send(line);
      await until('the last line', () => to.lines.find((line) => line === lines.at(-1)));
      expect(to.lines.slice(-lines.length)).toEqual(lines);
    }
  });

  it.each([
    ['a batch around it', `[${SET}]`],
    ['a nested batch around it', `[[${SET}]]`],
    ['no id', SET.replace('"id":1,', '')],
    ['a null id', SET.replace('"id":1', '"id":null')],
    ['two messages in a line', `{}${SET}`],
    ['a duplicate method', SET.replace(/}$/, ',"method":"ping"}')],
    ['a field name in a different letter case', SET.replace('"method"', '"Method"')],
    ['a field that equals "params" after Unicode case folding', callWith('{"name":"get"},"paramſ":{"name":"set"}')],
    ['a method in a different letter case', SET.replace('tools/call', 'Tools/Call')],
    ['a method in a list', SET.replace('"tools/call"', '["tools/call"]')],
    ['a duplicate name', callWith('{"n\\u0061me":"set","name":"get"}')],
    ['a tool name in a different letter case', callWith('{"name":"SET"}')],
    ['a name in a list', callWith('{"name":["set"]}')],
    ['positional parameters', callWith('["set",{}]')],
    ['a duplicate argument', callWith('{"name":"set","arguments":{"a":{"set":1,"set":2}}}')],
    ['arguments that differ in case', callWith('{"name":"set","arguments":{"to":1,"To":2}}')],
    ['a number that parsing would round', callWith('{"name":"set","arguments":{"n":1.00000000000000000001}}')],
    ['an integer above 2^53', callWith('{"name":"set","arguments":{"n":9007199254740993}}')],
  ])('does not forward a protected tool call with %s', async (_, line) => {
    const proxy = await scene.proxy();
    proxy.host.send(line);
    await proxy.call('last');
    expect(proxy.server.lines.filter((each) => /set/i.test(each))).toHaveLength(1);
    expect([...proxy.host.lines, ...proxy.log].join()).toMatch(/"error"|"denied"|dropped/);
    expect(await scene.states()).toEqual(['done']);
  });

  it.each([1e21, '\ud800'])(
    'denies a tool call with the invalid argument %j without suggesting a retry',
    async (to) => {
      const { status, text } = await (await scene.proxy()).call('', { arguments: { to } });
      expect(status).toBe('denied');
      expect(text).not.toContain('Repeat');
    },
  );

  it("learns the MCP client's root directories, whether the client sends them in a response or inside a tool call", async () => {
    const onRoot = jest.fn();
    const proxy = await scene.proxy({ onRoot });
    proxy.host.send({ id: 1, result: { roots: [{ uri: 'file:///my%20work' }, { uri: 'other:a' }, null] } });
    await proxy.call('', { ...GET, inputResponses: { where: { roots: [{ uri: 'file:///srv' }] } } });
    expect(onRoot.mock.calls).toEqual([['/my work'], ['/srv']]);
  });

  it('does not let a client smuggle a tool call between carriage returns inside another message', async () => {
    const proxy = await scene.proxy();
    proxy.host.send(`{"method":"note","params":\r${SET}\r}`);
    await proxy.sync();
    expect(proxy.calls).toHaveLength(0);
  });

  it('fails a tool call that awaits approval if the client sends another request with the same JSON-RPC id', async () => {
    const proxy = await scene.proxy({}, { rule: 1 });
    const id = proxy.start();
    await scene.ticket('asked');
    proxy.host.send({ id, method: 'ping' });
    expect((await proxy.response(id)).text).toContain('the same id');
    expect(proxy.server.all('ping')).toEqual([]);
  });

  it('rejects even a call to an existing tool if the list of protected tools names one that the server lacks', async () => {
    const proxy = await scene.proxy({ rules: rulesForTools(['sett']), requiredTools: ['sett'] });
    expect((await proxy.call()).text).toMatch(/names sett, but.*get, set/);
    expect(proxy.log.join()).toContain('names sett');
    expect(proxy.calls).toHaveLength(0);
  });

  it('forwards or denies each call according to a rules file, and strips arguments that the approval does not cover', async () => {
    const rules = [
      { tool: 'set', input: { to: 'on' }, ticket: { kind: 'mcp.set', ignore: ['note'], cost: 5, resource: 'hall' } },
      { tool: 'set', pass: true },
      { tool: 'sett', deny: 'not here' },
    ];
    const proxy = await scene.proxy({ rules: parseRules({ rules }, 'a test'), requiredTools: [] });
    await proxy.call('', { arguments: { to: 'on', note: 'unseen' }, requestState: 'unseen', inputResponses: 'unseen' });
    expect((await proxy.call('off')).result).toEqual(DONE);
    expect((await proxy.call('', { arguments: { To: 'on' } })).text).toContain('wrong case');
    expect((await proxy.call('', { name: 'sett' })).text).toContain('not here');
    expect((await proxy.call('', GET)).text).toContain('no rule');
    expect(proxy.calls).toEqual([{ to: 'on' }, { to: 'off' }]);
    expect(proxy.server.lines.join()).not.toContain('unseen');
    expect(await scene.ticket('done')).toMatchObject({ cost: 5, resource: 'hall' });
    expect(proxy.log.join()).toContain('rule 3 matches none');
  });

  it('refuses all calls if a misspelt rule would let a later one pass the real tool', async () => {
    const rules = [
      { tool: 'sett', ticket: { kind: 'mcp.set' } },
      { tool: '.*', pass: true },
    ];
    const proxy = await scene.proxy({ rules: parseRules({ rules }, 'a test'), requiredTools: [] });
    expect((await proxy.call()).text).toMatch(/rule 1 matches none.*get, set.*are refused/);
    expect(proxy.calls).toHaveLength(0);
  });

  it('logs the names of unprotected tools that the server does not declare as read-only', async () => {
    const proxy = await scene.proxy();
    await proxy.call('', GET);
    expect(proxy.log).toEqual([expect.stringMatching(/need no approval.*: get$/)]);
  });

  it('stops when a message exceeds the size limit', async () => {
    const proxy = await scene.proxy();
    proxy.host.toProxy.write(Buffer.alloc(MESSAGE_BYTES_MAX + 1));
    expect(String(await proxy.ended)).toContain(`more than ${MESSAGE_BYTES_MAX} bytes`);
  });
});
