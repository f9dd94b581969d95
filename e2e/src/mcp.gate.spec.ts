import { execSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { connect, fileStore, withTicket, type SwarmClient } from '@concordat/client';
import { quickFetch } from '@concordat/client/internal';
import { createKeyFile, nativeHash } from '@concordat/crypto';
import { clientId, genesisToJson } from '@concordat/protocol';
import { Client, type ClientOptions } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { CLI } from './testing/command-line';
import { sharedSwarm, type SwarmAccess } from './testing/shared-swarm';
import { ROOT } from './testing/swarm';

type Fields = Record<string, unknown>;
type Shown = Fields & { readonly id: number };

const CURRENT = '2026-07-28';
const OLDEST = '2024-11-05';
const PAGE = readFileSync(join(ROOT, 'docs/mcp.md'), 'utf8');

let swarm: SwarmAccess;
let operator: SwarmClient;
let person: SwarmClient;

beforeAll(async () => {
  swarm = await sharedSwarm();
  const reach = { servers: swarm.members.map(({ url }) => url), genesis: genesisToJson(swarm.genesis) };
  [operator, person] = [await connect({ ...reach, privateKey: swarm.operator.privateKey }), await connect(reach)];
});
afterAll(async () => {
  await Promise.all([operator.close(), person.close()]);
});

/** Creates a key. Returns its client id, and the command-line options that sign with it. */
function agentNamed(
  name: string,
  genesis = join(swarm.folder, 'genesis.json'),
): { readonly id: string; readonly options: string[] } {
  const file = join(swarm.folder, `${name}.json`);
  const id = clientId(nativeHash, createKeyFile(file, 'ed25519').publicKey);
  return {
    id,
    options: ['--key', file, '--genesis', genesis, '--server', swarm.members[0]!.url],
  };
}

describe('the Model Context Protocol server `concordat mcp`', () => {
  const clients: Client[] = [];
  afterEach(() => Promise.all(clients.splice(0).map((client) => client.close())));

  async function serverOf({ options }: { readonly options: string[] }, version: string) {
    const negotiation: ClientOptions =
      version === CURRENT
        ? { versionNegotiation: { mode: { pin: version } } }
        : { supportedProtocolVersions: [version] };
    const client = new Client({ name: 'a test', version: '1' }, negotiation);
    const transport = new StdioClientTransport({ command: process.execPath, args: [CLI, 'mcp', ...options] });
    clients.push(client);
    await client.connect(transport);
    expect(client.getNegotiatedProtocolVersion()).toBe(version);
    /** Calls a tool, and parses the text that a model would receive. */
    const call = async (name: string, given: Fields): Promise<Fields & { readonly ticket: Shown }> => {
      const { content, isError } = await client.callTool({ name, arguments: given });
      const answer = JSON.parse((content[0] as { readonly text: string }).text) as Fields & { ticket: Shown };
      expect(isError === true).toBe('error' in answer);
      return answer;
    };
    return { client, call, kill: () => process.kill(transport.pid!, 'SIGKILL') };
  }

  it.each([CURRENT, OLDEST])('takes a ticket from request to completion in MCP version %s', async (version) => {
    const kind = `pay-${version}`;
    const [asker, voter] = [agentNamed(`asker-${version}`), agentNamed(`voter-${version}`)];
    const [agent, approver] = await Promise.all([serverOf(asker, version), serverOf(voter, version)]);
    await operator.tickets.setPolicy({
      ...{ name: kind, kinds: [kind], requesters: [asker.id], rule: 1 },
      ...{ approvers: [{ id: voter.id }], executors: [person.tickets.id!] },
    });
    const paid: unknown[] = [];
    const pay = withTicket(person, { kind, store: await fileStore(join(swarm.folder, kind)) }, (given) =>
      paid.push(given),
    );

    const { tools } = await agent.client.listTools();
    expect(tools.map(({ name }) => name)).toEqual(Array.from(PAGE.matchAll(/^\| `(\w+)` /gm), ([, name]) => name));
    expect(tools[0]?.inputSchema).toMatchObject({
      required: ['kind', 'idempotency_key', 'arguments'],
      properties: { purpose: { description: 'Why the action is needed. Approvers read this.' } },
    });
    expect(agent.client.getInstructions()).toContain(asker.id);

    const payment = { invoice: 17, amount: 90 };
    const ask = { kind, idempotency_key: 'invoice-17', arguments: payment, cost_max: 90 };
    const { id } = (await agent.call('ticket_ask', ask)).ticket;
    expect((await agent.call('ticket_wait', { ticket: id, wait_ms: 50 })).ticket['state']).toBe('asked');
    const granted = agent.call('ticket_wait', { ticket: id });
    const ended = agent.call('ticket_wait', { ticket: id, until: 'ended' });
    const [shown] = (await approver.call('ticket_list', { kind }))['tickets'] as Shown[];
    expect(shown).toMatchObject({ id, arguments: payment, waiting_for: [voter.id] });
    const vote = { ticket: id, digest: shown?.['digest'], cost_max: 90, approve: true };
    expect(await agent.call('ticket_vote', vote)).toMatchObject({ error: 'NOT_PERMITTED' });
    expect(await approver.call('ticket_vote', { ...vote, cost_max: 9 })).toMatchObject({ error: 'ARGUMENTS_DIFFER' });
    await approver.call('ticket_vote', vote);
    expect((await granted).ticket['state']).toBe('granted');
    await pay(id, payment);
    expect(await ended).toMatchObject({ ticket: { state: 'done' }, next: 'The action is done. Do not do it again.' });
    await pay((await agent.call('ticket_ask', ask)).ticket.id, payment);
    expect(paid).toEqual([payment]);

    expect(await agent.call('ticket_ask', { ...ask, arguments: { amount: 9000 } })).toMatchObject({
      ...{ error: 'KEY_REUSED', ticket: { id } },
      next: expect.stringContaining('use this ticket') as string,
    });
    const tooLong = await agent.client.callTool({ name: 'ticket_wait', arguments: { ticket: id, wait_ms: 25_001 } });
    expect(tooLong).toMatchObject({ isError: true, content: [{ text: expect.stringContaining('wait_ms') as string }] });
  });

  it('does not apply a repeated tool call twice, even if the server was killed and restarted in between', async () => {
    const agent = agentNamed('twice');
    const kind = 'twice';
    await operator.tickets.setPolicy({
      ...{ name: kind, kinds: [kind], requesters: 'anybody', rule: 2, executors: [operator.tickets.id!] },
      approvers: [agent.id, operator.tickets.id!, person.tickets.id!].map((id) => ({ id })),
    });
    let server = await serverOf(agent, CURRENT);
    const ask = (key: string) => ({ kind, idempotency_key: key, arguments: {} });
    const foreign = await person.tickets.request({ kind, key: 'foreign', arguments: {} });
    const own = (await server.call('ticket_ask', ask('own'))).ticket;
    await server.call('claim', { name: 'released', idempotency_key: 'r' });
    const calls: Readonly<Record<string, Fields>> = {
      ticket_ask: ask('asked'),
      ticket_wait: { ticket: own.id, wait_ms: 0 },
      ticket_list: {},
      ticket_vote: { ticket: foreign.id, digest: foreign.digest, cost_max: 0, approve: true },
      ticket_revoke: { ticket: own.id },
      claim: { name: 'claimed', idempotency_key: 'c' },
      release: { name: 'released', idempotency_key: 'r' },
      state_get: { key: 'plan' },
      state_put: { key: 'plan', value: 'first', idempotency_key: 'p' },
      decide: { value: { release: 'one decision' }, idempotency_key: 'd' },
    };
    expect((await server.client.listTools()).tools.map(({ name }) => name)).toEqual(Object.keys(calls));
    const callAll = async (times: number): Promise<void> => {
      for (const [name, given] of Object.entries(calls))
        for (const answer of await Promise.all(Array.from({ length: times }, () => server.call(name, given))))
          expect({ name, error: answer['error'] }).toEqual({ name });
    };

    const first = await person.decide('the first');
    await callAll(2);
    const { fence } = (await person.state.holders('claimed')).holders[0]!;
    const lock = await person.state.lock('released', { waitMs: 0 });
    await person.state.put('plan', 'second');
    server.kill();
    server = await serverOf(agent, OLDEST);
    await callAll(1);

    expect((await person.tickets.list({ kind })).tickets).toMatchObject([
      { key: 'asked', state: 'asked' },
      { key: 'own', state: 'revoked' },
      { key: 'foreign', state: 'asked', votes: [{ voter: agent.id }] },
    ]);
    expect(await person.state.holders('claimed')).toMatchObject({ waiting: 0, holders: [{ owner: agent.id, fence }] });
    expect((await person.state.holders('released')).holders).toMatchObject([{ fence: lock.fence }]);
    expect((await person.state.get('plan')).entry).toMatchObject({ value: 'second', version: 2 });
    const last = await person.decide('the last');
    const decided: unknown[] = [];
    for await (const { decisions } of person.watch({ after: first.sequence })) {
      decided.push(
        ...decisions
          .filter((each) => JSON.stringify(each.value).includes('one decision'))
          .map((each) => each.proposal_id),
      );
      if (decisions.some((each) => each.proposal_id === last.proposalId)) break;
    }
    expect(decided).toEqual([(await server.call('decide', calls['decide']!))['proposal_id']]);
  });

  it("returns UNREACHABLE until the swarm's genesis file exists, and then serves calls", async () => {
    const genesis = join(swarm.folder, 'later-genesis.json');
    const { id, options } = agentNamed('early', genesis);
    const [server, unknown] = await Promise.all([
      serverOf({ options }, OLDEST),
      serverOf({ options: [...options.slice(0, 2), '--swarm', join(swarm.folder, 'no-swarm')] }, CURRENT),
    ]);
    expect(server.client.getInstructions()).toContain(id);
    expect((await unknown.client.listTools()).tools).toHaveLength(10);
    expect(await unknown.call('ticket_list', {})).toMatchObject({
      error: 'UNREACHABLE',
      message: expect.stringContaining('contains no swarm') as string,
    });
    expect(await server.call('state_get', { key: 'early' })).toMatchObject({ error: 'UNREACHABLE' });
    copyFileSync(join(swarm.folder, 'genesis.json'), genesis);
    expect(await server.call('state_get', { key: 'early' })).toMatchObject({ value: null });
  });

  it('supports limited MCP clients: uses only basic JSON Schema, accepts the string "false" as a boolean, and keeps responses small', async () => {
    const { client, call } = await serverOf(agentNamed('host'), CURRENT);
    await person.state.put('long', '7,'.repeat(30_000));
    const listed = JSON.stringify((await client.listTools()).tools);
    const first = await call('state_get', { key: 'long' });
    const answer = await client.callTool({ name: 'ticket_list', arguments: { mine: 'false', kind: null } });
    expect({
      keywords: listed.match(/\$schema|additionalProperties|propertyNames/g),
      isSmall: JSON.stringify(first).length <= 24_000,
      isError: answer.isError,
    }).toEqual({ keywords: null, isSmall: true });
  });

  it('exits when stdin closes, and writes nothing to stdout for invalid input', async () => {
    const child = spawn(process.execPath, [CLI, 'mcp', ...agentNamed('short').options]);
    let out = '';
    child.stdout.on('data', (chunk) => (out += String(chunk)));
    child.stdin.end('no JSON\n');
    expect([await once(child, 'close'), out]).toEqual([[0, null], '']);
  });
});

describe("`concordat hook`, which checks an AI agent's tool calls for approval", () => {
  it('denies a tool call while it is unapproved or the swarm is unreachable, and allows an approved call only once', async () => {
    const genesis = join(swarm.folder, 'hook-genesis.json');
    const hook = agentNamed('hook', genesis);
    const rules = join(swarm.folder, 'rules.json');
    writeFileSync(rules, /^```json\n(\{\s+"rules"[^]*?)^```$/m.exec(PAGE)![1]!);
    await operator.tickets.setPolicy({
      ...{ name: 'push', kinds: ['push'], requesters: [hook.id], executors: [hook.id] },
      ...{ rule: 1, approvers: [{ id: person.tickets.id! }] },
    });
    const args = [CLI, 'hook', '--rules', rules, '--port', '0', '--wait', '200ms', '--json', ...hook.options];
    const child = spawn(process.execPath, args);
    try {
      const [line] = (await Promise.race([once(createInterface(child.stdout), 'line'), once(child, 'exit')])) as [
        string,
      ];
      const { url, id } = JSON.parse(line) as { readonly url: string; readonly id: string };
      expect(id).toBe(hook.id);
      const bodyOf = (event: string, use: string, command = 'git push'): string => {
        const call = {
          session_id: 's',
          tool_use_id: use,
          tool_name: 'Bash',
          tool_input: { command, description: use },
        };
        return JSON.stringify({ hook_event_name: event, cwd: '/repo', permission_mode: 'default', ...call });
      };
      const post = async (event: string, use: string): Promise<string> => {
        const body = bodyOf(event, use);
        return (
          await quickFetch()(url, {
            method: 'POST',
            headers: { 'content-type': 'application/json' },
            body,
            signal: AbortSignal.timeout(60_000),
          })
        ).text();
      };
      const tickets = async () => (await person.tickets.list({ kind: 'push' })).tickets;

      const curl = /`(curl .*?)`/.exec(PAGE)![1]!.replace(/http:\S+/, url);
      // The documented command must bypass proxies. To check this, set `http_proxy` to a member's address. A request
      // sent there would fail with 404.
      const env = { PATH: process.env['PATH'], http_proxy: swarm.members[0]!.url };
      expect(execSync(curl, { input: bodyOf('PreToolUse', 'a', 'ls'), encoding: 'utf8', env })).toBe('{}');
      expect(await post('PreToolUse', 'a')).toMatch(/"permissionDecision":"deny".*no connection to the swarm/);
      copyFileSync(join(swarm.folder, 'genesis.json'), genesis);
      expect(await post('PreToolUse', 'b')).toMatch(/"permissionDecision":"deny".*WAIT/);
      await person.tickets.vote((await tickets())[0]!, true);
      const uses = ['c', 'd', 'e'];
      const answers = await Promise.all(uses.map((use) => post('PreToolUse', use)));
      const allowed = uses.filter((_, at) => answers[at]?.includes('permissionDecision') === false);
      expect(allowed).toHaveLength(1);
      expect(await post('PostToolUse', allowed[0]!)).toBe('{}');
      expect(await tickets()).toMatchObject([{ state: 'done', executor: hook.id }]);

      // Simulate a user who denies an approved tool call in the agent. The hook receives no event for the denial, so
      // its next message suggests a `ticket settle` command. Run that command.
      await post('PreToolUse', 'f');
      await person.tickets.vote((await tickets())[0]!, true);
      await post('PreToolUse', 'g');
      const settle = /`[^`]*?(ticket settle .*?)`/.exec(await post('PreToolUse', 'h'))![1]!;
      execSync(`"${process.execPath}" "${CLI}" ${settle}`, { cwd: '/' });
      expect(await tickets()).toMatchObject([{ state: 'no_effect' }, { state: 'done' }]);

      child.kill('SIGTERM');
      expect(await once(child, 'exit')).toEqual([0, null]);
    } finally {
      child.kill('SIGKILL');
    }
  });
});
