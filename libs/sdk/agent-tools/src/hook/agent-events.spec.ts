import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SwarmClient, Ticket } from '@concordat/client';
import { quickFetch } from '@concordat/client/internal';
import { LoneMember } from '@concordat/tooling/testing';
import { type Endpoint, openEndpoint } from './endpoint';
import { Gate } from './gate';
import { parseRules } from './rules';

type Fields = Readonly<Record<string, unknown>>;

interface Answer {
  readonly systemMessage?: string;
  readonly hookSpecificOutput?: Readonly<Record<string, string>>;
}

const DEPLOY = { kind: 'act', resource: 'web', ignore: ['description', 'run_in_background'] };
const RULES = [
  { tool: 'Bash|PowerShell|Monitor', input: { command: 'deploy' }, ticket: DEPLOY },
  { tool: 'Bash', input: { command: 'migrate' }, ticket: { ...DEPLOY, kind: 'push' } },
  { tool: 'Agent|mcp__.*', ticket: DEPLOY },
  { tool: '.*', pass: true },
];
const EXITED = { stdout: '', stderr: '', interrupted: false };

describe('approval hook for Claude Code tool calls', () => {
  let hook: SwarmClient;
  let endpoint: Endpoint;

  const open = (rules: unknown): Promise<Endpoint> => {
    const options = {
      rules: parseRules(rules, 'a test'),
      waitMs: 0,
      timeoutMs: 60_000,
      command: (words: readonly string[]) => `${words.join(' ')} --key /k`,
    };
    return openEndpoint({ gate: new Gate({ use: (work) => work(hook) }, options), port: 0, log: () => undefined });
  };
  const restart = async (rules: unknown = { rules: RULES }): Promise<void> => {
    await endpoint.close();
    endpoint = await open(rules);
  };
  const send = async (event: string, fields: Fields = {}): Promise<Answer> => {
    const call = { session_id: 's', tool_use_id: 'u', cwd: '/repo', tool_name: 'Bash' };
    const response = await quickFetch()(endpoint.url, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ hook_event_name: event, ...call, tool_input: { command: 'deploy' }, ...fields }),
      signal: AbortSignal.timeout(60_000),
    });
    return JSON.parse(await response.text()) as Answer;
  };
  const denialOf = async (fields: Fields): Promise<string | undefined> => {
    const { hookSpecificOutput: output } = await send('PreToolUse', fields);
    return output?.['permissionDecision'] === 'deny' ? output['permissionDecisionReason'] : undefined;
  };
  const tickets = async (): Promise<readonly Ticket[]> => (await hook.tickets.list()).tickets;
  const states = async (): Promise<readonly string[]> => (await tickets()).map(({ state }) => state);
  const secondDeploy = { tool_use_id: 'second', tool_input: { command: 'deploy v2' } };

  beforeEach(async () => {
    const member = new LoneMember();
    hook = member.client();
    const parties = { requesters: [hook.tickets.id!], executors: [hook.tickets.id!], approvers: [] };
    await member.operator.tickets.setPolicy({ name: 'act', kinds: ['act'], rule: 0, exclusive: true, ...parties });
    await member.operator.tickets.setPolicy({ name: 'push', kinds: ['push'], rule: 0, ...parties });
    endpoint = await open({ rules: RULES });
  });
  afterEach(() => endpoint.close());

  it("marks an approved call's ticket as started, without overriding Claude Code's own permission check", async () => {
    const answer = await send('PreToolUse');
    expect(await states()).toEqual(['started']);
    expect(answer.hookSpecificOutput).toBeUndefined();
    expect(answer.systemMessage).toMatch(/ticket settle \d+ no_effect --force --key \/k/);
  });

  it('denies a background call that needs approval, without requesting a ticket', async () => {
    for (const [tool, input] of [
      ['Bash', { run_in_background: true }],
      ['PowerShell', { run_in_background: 'true' }],
      ['Monitor', {}],
    ] as const)
      expect(await denialOf({ tool_name: tool, tool_input: { command: 'deploy', ...input } })).toContain('foreground');
    expect(await states()).toEqual([]);
    expect(await denialOf({ tool_input: { command: 'npm start', run_in_background: true } })).toBeUndefined();
    expect(await denialOf({ tool_input: { command: 'deploy', run_in_background: false } })).toBeUndefined();
  });

  it('keeps blocking other calls that need the same resource if a timed-out command continues in the background', async () => {
    await send('PreToolUse');
    const response = { ...EXITED, backgroundTaskId: 'b1', timedOutAfterMs: 120_000 };
    const answer = await send('PostToolUse', { tool_response: response });
    const [ticket] = await tickets();
    expect(ticket?.state).toBe('unsure');
    expect(answer.systemMessage).toContain(`ticket settle ${ticket?.id} `);
    expect(answer.hookSpecificOutput).toMatchObject({ hookEventName: 'PostToolUse' });
    expect(await denialOf(secondDeploy)).toMatch(new RegExp(`WAIT.*ticket settle ${ticket?.id} `));
  });

  const notice = 'The call is still running after 120s. It was moved to the background as task k1.';
  it.each<[string, string, Fields, string]>([
    ['Bash', 'a normal exit', { tool_response: { ...EXITED, stdout: notice } }, 'done'],
    [
      'Bash',
      'that the user moved it to the background',
      { tool_response: { ...EXITED, backgroundedByUser: true } },
      'unsure',
    ],
    ['Bash', 'an interrupt', { tool_response: { ...EXITED, interrupted: true } }, 'unsure'],
    ['Bash', 'an added background flag', { tool_input: { command: 'deploy', run_in_background: true } }, 'unsure'],
    ['PowerShell', 'a background task', { tool_response: { ...EXITED, backgroundTaskId: 'b' } }, 'unsure'],
    ['Agent', 'an asynchronous launch', { tool_response: { status: 'async_launched' } }, 'unsure'],
    ['mcp__a__b', 'a result', { tool_response: [{ type: 'text', text: 'ok' }] }, 'done'],
    ['mcp__a__b', 'a background task', { tool_response: [{ type: 'text', text: notice }] }, 'unsure'],
    ['Bash', 'an exit code', { error: 'Exit code 1\nssh: connection timed out', is_interrupt: false }, 'failed'],
    ['Bash', 'an abort', { error: 'Exit code 130', is_interrupt: true }, 'unsure'],
    ['Bash', 'a timeout', { error: 'Exit code 143\nCommand timed out after 2m 0s' }, 'unsure'],
    ['Bash', 'a signal', { error: 'Exit code 137' }, 'unsure'],
    ['Bash', 'the exit code of timeout(1)', { error: 'Exit code 124' }, 'unsure'],
    ['Bash', "git's fatal error", { error: 'Exit code 128' }, 'failed'],
    ['PowerShell', 'a crash', { error: 'Exit code -1073741819' }, 'unsure'],
    ['PowerShell', 'Ctrl-C', { error: 'Exit code 3221225786' }, 'unsure'],
    ['PowerShell', 'a negative exit code', { error: 'Exit code -1' }, 'failed'],
    ['mcp__a__b', 'an internal error', { error: 'MCP error -32603: the database is busy' }, 'unsure'],
    ['mcp__a__b', 'a broken connection', { error: 'fetch failed' }, 'unsure'],
    ['mcp__a__b', 'a failure without an error', { error: undefined }, 'unsure'],
    ['PowerShell', 'no exit code', { error: 'The shell was lost' }, 'unsure'],
    ['mcp__a__b', 'an error result', { error: 'No such account' }, 'failed'],
    ['mcp__a__b', 'a timeout', { error: 'MCP error -32001: Request timed out' }, 'unsure'],
  ])(
    "records a call's outcome as unknown unless the tool's report proves that the call ended (tool: %s, report: %s)",
    async (tool, _, report, state) => {
      await send('PreToolUse', { tool_name: tool });
      await send('error' in report ? 'PostToolUseFailure' : 'PostToolUse', { tool_name: tool, ...report });
      expect(await states()).toEqual([state]);
    },
  );

  it.each([
    ['the same rule', 'deploy --force', true],
    ['a rule for another ticket kind', 'migrate', true],
    ['no ticket rule', 'echo secret', false],
  ])(
    'records the outcome as unknown if the tool ran with input other than the approved input (the executed input matches %s)',
    async (_, command, isRestarted) => {
      await send('PreToolUse');
      if (isRestarted) await restart();
      const answer = await send('PostToolUse', { tool_input: { command }, tool_response: EXITED });
      expect(await tickets()).toMatchObject([{ state: 'unsure', reason: expect.stringContaining('input') as string }]);
      expect(answer.systemMessage).toContain('ticket settle');
      expect(JSON.stringify(await tickets())).not.toContain(command);
    },
  );

  it('records a call as done even if its completion event has a different working directory and description than the approved call', async () => {
    await send('PreToolUse');
    const report = { cwd: '/repo/app', tool_input: { command: 'deploy', description: 'new' }, tool_response: EXITED };
    expect(await send('PostToolUse', report)).toEqual({});
    expect(await states()).toEqual(['done']);
  });

  it('denies the retry of a call whose completion was never reported, and explains how to record the outcome manually', async () => {
    await send('PreToolUse');
    const [ticket] = await tickets();
    expect(await denialOf({ tool_use_id: 'again' })).toContain(`ticket settle ${ticket?.id} no_effect --force`);
    await hook.tickets.finish(ticket!.id, { outcome: 'no_effect' });
    expect(await denialOf({ tool_use_id: 'once more' })).toBeUndefined();
  });

  it('releases the resource lock of an approved call if Claude Code itself then denies the call', async () => {
    await send('PreToolUse');
    expect(await send('PermissionDenied', { reason: 'Blocked by classifier' })).toEqual({});
    expect(await states()).toEqual(['no_effect']);
    expect(await denialOf(secondDeploy)).toBeUndefined();
  });

  it('requires a ticket for "git push" through the Monitor and PowerShell tools, when configured with the documented example rules', async () => {
    const page = readFileSync(join(__dirname, '../../../../../docs/mcp.md'), 'utf8');
    await restart(JSON.parse(/^```json\n(\{\s+"rules"[^]*?)^```$/m.exec(page)![1]!));
    const push = { tool_input: { command: 'git push' } };
    expect(await denialOf({ ...push, tool_name: 'Monitor' })).toContain('foreground');
    await send('PreToolUse', { ...push, tool_name: 'PowerShell' });
    expect(await states()).toEqual(['started']);
  });
});
