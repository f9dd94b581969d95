import { actionDigest, type PolicyTerms, type SwarmClient, type Ticket, type TicketAction } from '@concordat/client';
import { seededSigner, SoftwarePasskey } from '@concordat/shared-state/testing';
import { LoneMember } from '@concordat/tooling/testing';
import { sha256 } from '@concordat/tooling';
import { until } from '@concordat/until';
import { Gate, type GateOptions } from './gate';
import { parseRules, unrestrictedTools } from './rules';
import { type ToolCall } from './tool-call';
import { type Verdict } from './verdicts';

const RULES = [
  { tool: 'Bash', input: { command: 'git.*push' }, ticket: { kind: 'act', ignore: ['description'], repeat: true } },
  { tool: 'Bash', input: { command: '^rm ' }, deny: 'use the trash' },
  { tool: 'Pay|Write', ticket: { kind: 'act', resource: 'bank', cost: 5 } },
  { tool: 'Read|Bash', pass: true },
];

let uses = 0;
const callOf = (tool: string, input: ToolCall['tool_input'] = {}, more: Partial<ToolCall> = {}): ToolCall => ({
  ...{ session_id: 's', tool_use_id: `use-${++uses}`, tool_name: tool, tool_input: input, cwd: '/repo' },
  ...more,
});

describe("the hook that checks an AI agent's tool calls for approval", () => {
  let member: LoneMember;
  let hook: SwarmClient;
  let approver: SwarmClient;

  const gateOf = (options: Partial<GateOptions> = {}): Gate =>
    new Gate(
      { use: (work) => work(hook) },
      {
        rules: parseRules({ rules: RULES }, 'a test'),
        command: (words, signer) => `${words.join(' ')} as ${signer}`,
        waitMs: 0,
        timeoutMs: 60_000,
        ...options,
      },
    );
  // Create a new gate for each call, to show that a gate does not depend on in-memory state.
  const before = (call: ToolCall, options?: Partial<GateOptions>, gone = new AbortController()): Promise<Verdict> =>
    gateOf(options).before(call, gone.signal);
  const tickets = async (): Promise<readonly Ticket[]> => (await approver.tickets.list()).tickets;
  const newest = (): Promise<Ticket> => until('an ask', async () => (await tickets())[0]);
  const setPolicy = (terms: Partial<PolicyTerms>) =>
    member.operator.tickets.setPolicy({
      ...{ name: 'act', kinds: ['act'], requesters: [hook.tickets.id!], executors: [hook.tickets.id!], rule: 1 },
      ...{ approvers: [{ id: approver.tickets.id! }], ...terms },
    });

  async function found(protocol?: number): Promise<void> {
    member = new LoneMember(protocol);
    [hook, approver] = [member.client(), member.client()];
    await setPolicy({});
  }
  beforeEach(() => found());

  it.each([
    ['Read', {}, 'pass'],
    ['Bash', { command: 'ls' }, 'pass'],
    ['Bash', { command: 'rm -r x' }, 'deny'],
    ['Bash', { command: 'git \\\n push' }, 'wait'],
    ['Bash', { command: ['git', 'push'] }, 'wait'],
  ])(
    'allows, delays or denies a call according to the first configured rule that matches (tool: %s, input: %j)',
    async (tool, input, decision) => {
      expect(await before(callOf(tool, input))).toMatchObject({ decision });
    },
  );

  it('denies a call whose only approver is revoked', async () => {
    const { clients } = member.party;
    const { id } = await clients.admit(new SoftwarePasskey('n0', 'https://a.test', seededSigner('a')).admission('a'));
    await setPolicy({ approvers: [{ id }] });
    await clients.revoke(id);
    const { decision, reason } = await before(callOf('Pay'));
    expect([decision, reason]).toEqual(['deny', expect.stringContaining('too few of its approvers')]);
  });

  it('rejects a rule with a fractional cost, and suggests counting in cents', () => {
    const rules = [{ tool: 'Pay', ticket: { kind: 'act', cost: 19.99 } }];
    expect(() => parseRules({ rules }, 'a test')).toThrow(/rules.0.ticket.cost: .* in cents/);
  });

  it('includes a link to the ticket in its response', async () => {
    const { reason, ticket } = await before(callOf('Pay'), { linkOf: (id) => `https://page.test/#ticket=${id}` });
    expect(reason).toContain(`https://page.test/#ticket=${ticket!}`);
  });

  it("links to the origin of the approver's passkey", async () => {
    const passkey = new SoftwarePasskey('n0', 'https://a.test', seededSigner('alice'));
    await member.party.clients.admit(passkey.admission('alice'));
    await setPolicy({ approvers: [{ id: passkey.id }] });
    const { reason, ticket } = await before(callOf('Pay'));
    expect(reason).toContain(`Link for the user: https://a.test/approve#ticket=${ticket!}`);
  });

  it('denies a call that matches no rule', async () => {
    for (const tool of ['WebFetch', 'Reader']) expect(await before(callOf(tool))).toMatchObject({ decision: 'deny' });
  });

  it('reuses the pending ticket for a retried call, and allows the call after approval', async () => {
    const push = (description: string): ToolCall => callOf('Bash', { command: 'git push', description });
    const waiting = await before(push('Push it'));
    expect(await before(push('Try again'))).toEqual({ ...waiting, decision: 'wait' });
    await approver.tickets.vote(await newest(), true);
    const call = push('Once more');
    expect(await before(call)).toMatchObject({ decision: 'allow', ticket: waiting.ticket });
    await gateOf().after(call, 'PostToolUse');
    expect(await tickets()).toMatchObject([
      { state: 'done', arguments: '{"cwd":"/repo","input":{"command":"git push"},"tool":"Bash"}' },
    ]);
  });

  it('allows only one of several concurrent calls for the same ticket', async () => {
    const call = callOf('Pay');
    await before(call);
    await approver.tickets.vote(await newest(), true);
    const verdicts = await Promise.all([call, call, callOf('Pay')].map((each) => before(each)));
    expect(verdicts.map(({ decision }) => decision).sort()).toEqual(['allow', 'deny', 'deny']);
  });

  it.each<[string, Partial<ToolCall>]>([
    ['input', { tool_input: { amount: 9000 } }],
    ['working directory', { cwd: '/other' }],
    ['tool', { tool_name: 'Write' }],
    ['session', { session_id: 'other' }],
  ])('does not apply an approval to a call with a different %s', async (_, other) => {
    await before(callOf('Pay', { amount: 90 }));
    await approver.tickets.vote(await newest(), true);
    expect(await before(callOf('Pay', { amount: 90 }, other))).toMatchObject({ decision: 'wait' });
  });

  it('denies a call that has already run, unless its rule allows repeats', async () => {
    await setPolicy({ rule: 0 });
    const run = async (call: ToolCall): Promise<string> => {
      const { decision } = await before(call);
      if (decision === 'allow') await gateOf().after({ ...call, error: 'Exit code 1' }, 'PostToolUseFailure');
      return decision;
    };
    expect([await run(callOf('Pay')), await run(callOf('Pay'))]).toEqual(['allow', 'deny']);
    for (let turn = 0; turn < 6; turn++) {
      const push = callOf('Bash', { command: 'git push' });
      expect([await run(push), await run(push)]).toEqual(['allow', 'deny']);
    }
    expect((await tickets()).map(({ state }) => state)).toEqual(Array(7).fill('failed'));
  });

  it("returns the approver's reason for a rejection, and does not request approval again", async () => {
    const verdict = before(callOf('Pay'), { waitMs: 10_000 });
    await approver.tickets.vote(await newest(), false, { reason: 'not on a Friday' });
    expect((await verdict).reason).toContain('not on a Friday');
    expect(await before(callOf('Pay'))).toEqual({ ...(await verdict), decision: 'deny' });
  });

  it("escapes right-to-left characters in an approver's reason", async () => {
    await before(callOf('Pay'));
    await approver.tickets.vote(await newest(), false, { reason: '\u05d0 9000 10 \u202e' });
    expect((await before(callOf('Pay'))).reason).toContain('\\u05d0 9000 10 \\u202e');
  });

  it('requests a new ticket after the previous one has expired', async () => {
    await before(callOf('Pay'));
    member.order({ op: 'expire_tickets', tickets: [[(await newest()).id, 0]] });
    await before(callOf('Pay'));
    expect((await tickets()).map(({ state }) => state)).toEqual(['asked', 'lapsed']);
  });

  const costing = (cost: number | undefined): Partial<GateOptions> => ({
    rules: parseRules({ rules: [{ tool: '.*', ticket: { kind: 'act', resource: 'bank', cost } }] }, 'a test'),
  });
  const retryWithNewKey = async (): Promise<Verdict> => {
    hook = member.client();
    await setPolicy({ rule: 0 });
    return before(callOf('Pay'));
  };
  const RETRIES: [string, () => Promise<Verdict>][] = [
    ['a higher cost', () => before(callOf('Pay'), costing(6))],
    ['no cost', () => before(callOf('Pay'), costing(undefined))],
    ['a new key', retryWithNewKey],
  ];

  it.each(RETRIES)('denies a call that has run in this session, although the hook now has %s', async (_, retry) => {
    await setPolicy({ rule: 0 });
    const { ticket } = await before(callOf('Pay'));
    await hook.tickets.finish(ticket!, { outcome: 'done' });
    expect(await retry()).toMatchObject({ decision: 'deny', ticket });
  });

  describe('after the migration of a swarm whose ticket keys depended on the client and the cost', () => {
    const actionOf = (tool: string, input: object, resource?: string) => ({
      ...{ kind: 'act', resource },
      arguments: { tool, cwd: '/repo', input },
    });
    const oldPrefix = (action: TicketAction, cost: number): string =>
      `hook/${sha256(JSON.stringify([hook.tickets.id, 's', actionDigest(action), cost]))}`;

    async function granted(action: TicketAction, key: string, costMax = 0): Promise<number> {
      return (await approver.tickets.vote(await hook.tickets.request({ ...action, key, costMax }), true)).id;
    }

    async function ran(action: TicketAction, key: string, costMax = 0): Promise<number> {
      const id = await granted(action, key, costMax);
      await hook.tickets.start(id, { ...action, store: 'old' });
      return (await hook.tickets.finish(id, { outcome: 'done' })).id;
    }

    it.each(RETRIES)('denies an earlier run of this session, although the hook now has %s', async (_, retry) => {
      await found(4);
      const action = actionOf('Pay', {}, 'bank');
      const ticket = await ran(action, `${oldPrefix(action, 5)}/0`, 5);
      member.migrate();
      expect(await retry()).toMatchObject({ decision: 'deny', ticket });
    });

    it.each([
      ['its rule', {}, 5],
      ['its input', { cost_from: '/input/cents' }, 0],
    ])('denies an earlier run that has shrunk, and had the cost from %s', async (_, terms, cost) => {
      await found(4);
      await setPolicy(terms);
      const action = actionOf('Pay', { cents: 3 }, 'bank');
      const ticket = await ran(action, `${oldPrefix(action, cost)}/0`, 5);
      member.migrate();
      member.advance(1);
      member.shrink();
      expect(await before(callOf('Pay', { cents: 3 }))).toMatchObject({ decision: 'deny', ticket });
    });

    it('uses the approval in a series whose first tickets are no longer stored, and asks again for a repeat', async () => {
      await found(3);
      const input = { command: 'git push' };
      const action = actionOf('Bash', input);
      const ticket = await granted(action, `${oldPrefix(action, 0)}/7`);
      member.migrate();
      expect(await before(callOf('Bash', input))).toMatchObject({ decision: 'allow', ticket });
      await hook.tickets.finish(ticket, { outcome: 'done' });
      expect(await before(callOf('Bash', input))).toMatchObject({ decision: 'wait' });
    });

    it('uses the approval of a preview from protocol 2 once, and not if the omitted part has changed', async () => {
      await found(2);
      const write = (middle: string) => ({ content: `${'a'.repeat(9000)}${middle}${'z'.repeat(9000)}` });
      const text = JSON.stringify(write('x'));
      const summary = { tool: 'Write', cwd: '/repo', input_sha256: sha256(text), input_bytes: text.length };
      const shown = { content: `${'a'.repeat(2048)}[13905 characters left out]${'z'.repeat(2048)}` };
      const preview = { kind: 'act', resource: 'bank', arguments: { ...summary, input_preview: shown } };
      const ticket = await granted(preview, `${oldPrefix(preview, 5)}/0`, 5);
      member.migrate();
      expect(await before(callOf('Write', write('y')))).toMatchObject({ decision: 'wait' });
      const call = callOf('Write', write('x'));
      expect(await before(call)).toMatchObject({ decision: 'allow', ticket });
      await gateOf().after(call, 'PostToolUse');
      expect(await before(callOf('Write', write('x')), costing(6))).toMatchObject({ decision: 'deny', ticket });
    });
  });

  it.each([...RETRIES, ['a new session', () => before(callOf('Pay', {}, { session_id: 'new' }))]])(
    'denies the retry of a started or unsure call with %s, until it is settled as no_effect',
    async (name, retry) => {
      await setPolicy({ rule: 0 });
      const executor = hook.tickets;
      const { ticket = 0 } = await before(callOf('Pay'));
      expect(await retry()).toMatchObject({ decision: 'deny', ticket });
      await executor.finish(ticket, { outcome: 'unsure' });
      expect((await retry()).reason).toContain(
        `settle ${ticket} done as ${name === 'a new key' ? 'operator' : 'client'}`,
      );
      await executor.finish(ticket, { outcome: 'no_effect' });
      expect(await retry()).toMatchObject({ decision: 'allow' });
    },
  );

  it.each([
    ['mcp__bank__pay', 'deny'],
    ['Bash', 'allow'],
  ])(
    'treats a call in another directory as a retry only for the tool of an MCP server (%s)',
    async (tool, decision) => {
      await setPolicy({ rule: 0 });
      await before(callOf(tool), costing(5));
      expect(await before(callOf(tool, {}, { cwd: '/other' }), costing(5))).toMatchObject({ decision });
    },
  );

  it('shows approvers the ticket under which an earlier session made the same call', async () => {
    await setPolicy({ rule: 0 });
    const { ticket = 0 } = await before(callOf('Pay'));
    await hook.tickets.finish(ticket, { outcome: 'done' });
    await before(callOf('Pay', {}, { session_id: 'new' }));
    expect((await newest()).purpose).toContain(`ticket ${ticket}, done`);
  });

  it.each([
    [4, ['started']],
    [6, ['asked', 'revoked']],
  ])("uses an approval for the cost 5 only if the rule's cost has not risen (new cost: %d)", async (cost, states) => {
    await before(callOf('Pay'));
    await approver.tickets.vote(await newest(), true);
    await before(callOf('Pay'), costing(cost));
    expect((await tickets()).map(({ state }) => state)).toEqual(states);
  });

  it('finds the ticket of an unchanged call behind the 100 latest tickets of its kind', async () => {
    await setPolicy({ rule: 0 });
    const { ticket } = await before(callOf('Pay'));
    await hook.tickets.finish(ticket!, { outcome: 'done' });
    await Promise.all(
      Array.from({ length: 100 }, (_, at) => hook.tickets.request({ kind: 'act', key: `${at}`, arguments: at })),
    );
    expect(await before(callOf('Pay'))).toMatchObject({ decision: 'deny', ticket });
  });

  describe.each(['unrestricted', 'restricted'])('after its key was exchanged for that of a new %s client', (role) => {
    async function changeClient(terms: Partial<PolicyTerms> = {}): Promise<void> {
      hook = role === 'restricted' ? await member.restricted('new') : member.client();
      await setPolicy(terms);
    }

    it('denies a call that has run in the session, whatever has run since', async () => {
      await setPolicy({ rule: 0 });
      const sessions = ['s', 'a', 'b', 'c', 'd'];
      for (const session of sessions) {
        const { ticket = 0 } = await before(callOf('Pay', {}, { session_id: session }));
        await hook.tickets.finish(ticket, { outcome: 'done' });
      }
      await changeClient({ rule: 0 });
      const denial = { decision: 'deny', ticket: (await tickets()).at(-1)?.id };
      expect(await before(callOf('Pay'), costing(6))).toMatchObject(denial);
      member.shrink();
      expect(await before(callOf('Pay'))).toMatchObject(denial);
      expect(await before(callOf('Pay', {}, { session_id: 'new' }))).toMatchObject({ decision: 'allow' });
    });

    it('names the waiting ticket of the old client, and asks again once that is revoked', async () => {
      const { ticket = 0 } = await before(callOf('Pay'));
      await changeClient();
      const reason = expect.stringContaining(`ticket revoke ${ticket} as operator`) as string;
      expect(await before(callOf('Pay'))).toMatchObject({ decision: 'deny', ticket, reason });
      await member.operator.tickets.revoke(ticket);
      expect(await before(callOf('Pay'))).toMatchObject({ decision: 'wait' });
    });
  });

  it('requests a new ticket after the approver was replaced', async () => {
    await before(callOf('Pay'));
    approver = member.client();
    await setPolicy({});
    await before(callOf('Pay'));
    await approver.tickets.vote(await newest(), true);
    expect(await before(callOf('Pay'))).toMatchObject({ decision: 'allow' });
  });

  it('requests a new ticket when the budget that refused a call has room again', async () => {
    await member.operator.tickets.setBudget('daily', 5);
    await setPolicy({ budget: 'daily' });
    await before(callOf('Pay'));
    await member.operator.tickets.setBudget('daily', 4);
    await approver.tickets.vote(await newest(), true);
    await expect(before(callOf('Pay'))).rejects.toMatchObject({ code: 'OVER_BUDGET' });
    await member.operator.tickets.setBudget('daily', 5);
    expect(await before(callOf('Pay'))).toMatchObject({ decision: 'wait' });
  });

  it('refuses a call under a budget until its rule has a cost, which may be 0', async () => {
    await member.operator.tickets.setBudget('daily', 5);
    await setPolicy({ budget: 'daily' });
    await expect(before(callOf('Pay'), costing(undefined))).rejects.toMatchObject({ reason: 'cost_required' });
    expect(await before(callOf('Pay'), costing(0))).toMatchObject({ decision: 'wait' });
  });

  it('makes a call wait while another call uses its exclusive resource', async () => {
    await setPolicy({ rule: 0, exclusive: true });
    const first = callOf('Pay');
    await before(first);
    expect(await before(callOf('Write'))).toMatchObject({ decision: 'wait' });
    await gateOf().after(first, 'PostToolUse');
    expect(await before(callOf('Write'))).toMatchObject({ decision: 'allow' });
  });

  it("refuses to record a ticket's outcome from a tool call other than the one that used the ticket", async () => {
    await setPolicy({ rule: 0 });
    await before(callOf('Pay'));
    await expect(gateOf().after(callOf('Pay'), 'PostToolUse')).rejects.toThrow('no ticket was started');
    expect(await gateOf().after(callOf('Read'), 'PostToolUse')).toBeUndefined();
    expect(await newest()).toMatchObject({ state: 'started' });
  });

  it('leaves an approved ticket unused if the agent has disconnected or an operator has paused all tickets', async () => {
    const gone = new AbortController();
    const verdict = before(callOf('Pay'), { waitMs: 10_000 }, gone);
    const ticket = await newest();
    gone.abort(new Error('gone'));
    await expect(verdict).rejects.toThrow('gone');
    await approver.tickets.vote(ticket, true);
    await member.operator.tickets.halt('all');
    await expect(before(callOf('Pay'))).rejects.toMatchObject({ code: 'HALTED' });
    expect(await newest()).toMatchObject({ state: 'granted' });
  });

  it("denies an approved call if the cluster's time-limited permission to run it expires before reaching the hook", async () => {
    await setPolicy({ rule: 0, receipt_ms: 500 });
    const [start, now] = [hook.tickets.start.bind(hook.tickets), performance.now.bind(performance)];
    jest
      .spyOn(hook.tickets, 'start')
      .mockImplementation((...given) =>
        start(...given).finally(() => jest.spyOn(performance, 'now').mockImplementation(() => now() + 500)),
      );
    const verdict = await before(callOf('Pay')).finally(() => jest.restoreAllMocks());
    expect([verdict.decision, (await newest()).state]).toEqual(['deny', 'no_effect']);
  });

  it('denies an approved call if its permission to run expired while the machine was suspended', async () => {
    await setPolicy({ rule: 0, receipt_ms: 5_000 });
    const start = hook.tickets.start.bind(hook.tickets);
    const now = Date.now.bind(Date);
    const suspend = () => jest.spyOn(Date, 'now').mockImplementation(() => now() + 5_000);
    jest.spyOn(hook.tickets, 'start').mockImplementation((...given) => start(...given).finally(suspend));
    const verdict = await before(callOf('Pay')).finally(() => jest.restoreAllMocks());
    expect([verdict.decision, (await newest()).state]).toEqual(['deny', 'no_effect']);
  });

  it('fails with an error instead of hanging when the cluster is down', async () => {
    member.isDown = true;
    await expect(before(callOf('Pay'), { timeoutMs: 100 })).rejects.toThrow(/down|did not respond/);
  });

  it("marks a finished call's own ticket as done, even if the call changed the working directory", async () => {
    await setPolicy({ rule: 0 });
    const [other, call] = [callOf('Pay'), callOf('Bash', { command: 'cd app && git push' })];
    for (const each of [call, other]) await before(each);
    await gateOf().after({ ...call, cwd: '/repo/app' }, 'PostToolUse');
    expect((await tickets()).map(({ state }) => state)).toEqual(['started', 'done']);
  });

  it("records a call as not executed, and allows a retry, if the cluster's response that permits the call is lost", async () => {
    await setPolicy({ rule: 0 });
    const start = hook.tickets.start.bind(hook.tickets);
    jest.spyOn(hook.tickets, 'start').mockImplementationOnce(async (...given) => {
      await start(...given);
      throw new Error('lost');
    });
    await expect(before(callOf('Pay'))).rejects.toThrow('lost');
    await until('its end', async () => (await tickets()).find(({ state }) => state === 'no_effect'));
    expect(await before(callOf('Pay'))).toMatchObject({ decision: 'allow' });
  });

  it('shows approvers a large input in full, and rejects an input above 1 MiB', async () => {
    const input = { content: '😀\n'.repeat(20_000), file_path: 'a' };
    await before(callOf('Write', input));
    const ticket = await approver.tickets.vote(await newest(), true);
    expect(JSON.parse((await approver.tickets.argumentsOf(ticket))!)).toEqual({ tool: 'Write', cwd: '/repo', input });
    const call = callOf('Write', input);
    expect(await before(call)).toMatchObject({ decision: 'allow' });
    expect(await gateOf().after({ ...call, cwd: '/other' }, 'PostToolUse')).toMatchObject({
      ticket: { state: 'done' },
    });
    await expect(before(callOf('Write', { content: 'x'.repeat(1024 * 1024) }))).rejects.toThrow('1 MiB');
  });
});

describe('validation of the rules file that says which tool calls of an AI agent need approval', () => {
  it.each([
    [[], 'the file: '],
    [{ rules: [{ tool: '(', pass: true }] }, 'rules.0.tool: must be a regular expression'],
    [{ rules: [{ tool: 'a)|(b', pass: true }] }, 'rules.0.tool: must be a regular expression'],
    [{ rules: [{ tool: 'a' }] }, 'rules.0: must have exactly one of ticket, deny and pass'],
    [{ rules: [{ tool: 'a', pass: true, deny: 'no' }] }, 'rules.0: must have exactly one of'],
    [{ rules: [{ tool: 'a', pass: true, inputs: {} }] }, 'inputs'],
    [{ rules: [{ tool: 'a', ticket: { kind: 'a b' } }] }, 'rules.0.ticket.kind: must be 1 to 64'],
  ])('rejects the invalid content %j', (json, says) => {
    expect(() => parseRules(json, 'rules.json')).toThrow(says);
  });

  it.each([
    ['Bash', '.*', ['PowerShell', 'Monitor']],
    ['Bash|PowerShell', '.*', ['Monitor']],
    ['Bash|PowerShell|Monitor', '.*', []],
    ['Bash', 'Bash|Read', []],
  ])(
    'reports any shell tools through which an agent could bypass approval (restricted: %s, allowed: %s, reported: %j)',
    (guarded, passed, tools) => {
      const rules = [
        { tool: guarded, input: { command: 'push' }, ticket: { kind: 'push' } },
        { tool: passed, pass: true },
      ];
      expect(unrestrictedTools(parseRules({ rules }, 'rules.json'))).toEqual(tools);
    },
  );

  it('reports that the PowerShell and Monitor tools can bypass approval if the rules restrict only the Bash tool', () => {
    const rules = [
      { tool: 'Bash', ticket: { kind: 'run' } },
      { tool: '.*', pass: true },
    ];
    expect(unrestrictedTools(parseRules({ rules }, 'rules.json'))).toEqual(['PowerShell', 'Monitor']);
  });
});
