import { patch, test } from './build.mjs';

/** What the MCP server and the hook promise. */
export const MCP_AND_HOOK = [
  {
    name: 'mcp-put-twice',
    section: '15',
    rule: 'A tool that is called again with its idempotency key writes nothing.',
    patches: [patch('cli/mcp/markers', '{ key, version: 0 }, ', '')],
    killers: [test('cli/mcp/state-tools', 'a repeated put does not undo the write of another agent')],
  },
  {
    name: 'mcp-key-for-two-calls',
    section: '15',
    rule: 'An idempotency key is refused for another call than its first.',
    patches: [patch('cli/mcp/markers', 'kept.digest === digest', 'true')],
    killers: [test('cli/mcp/state-tools', 'refuses a key that was used for another call')],
  },
  {
    name: 'mcp-decide-twice',
    section: '15',
    rule: 'Only the call that has set the marker proposes.',
    patches: [patch('cli/mcp/state-tools', 'if (repeated) proposed', 'if (marker.note !== null) proposed')],
    killers: [test('cli/mcp/state-tools', 'does not propose again what a server that died may have proposed')],
  },
  {
    name: 'mcp-claim-after-release',
    section: '15',
    rule: 'An idempotency key claims once.',
    patches: [
      patch('cli/mcp/state-tools', 'if (lease !== granted) await state.revoke(granted, patience);', ''),
      patch('cli/mcp/state-tools', 'acquire(claimed, lease,', 'acquire(claimed, granted,'),
    ],
    killers: [test('cli/mcp/state-tools', 'a late claim does not take again what was released')],
  },
  {
    name: 'mcp-release-of-next-claim',
    section: '15',
    rule: 'A release ends only the claim with its key.',
    patches: [patch('cli/mcp/state-tools', ' && claim.value === key', '')],
    killers: [test('cli/mcp/state-tools', 'a late release does not end the next claim')],
  },
  {
    name: 'hook-allows-twice',
    section: '15',
    rule: 'The hook allows one call for each ticket.',
    patches: [patch('cli/hook/gate', 'randomBytes(12)', 'randomBytes(0)')],
    killers: [test('cli/hook/gate', 'allows one of many tries at one ticket')],
  },
  {
    name: 'hook-passes-unknown-tool',
    section: '15',
    rule: 'The hook denies a call that no rule is about.',
    patches: [patch('cli/hook/gate', 'rule?.pass === true', 'rule === undefined || rule.pass === true')],
    killers: [test('cli/hook/gate', 'denies a call that no rule is about')],
  },
  {
    name: 'hook-repeats-unasked',
    section: '15',
    rule: 'A call that has run gets a further ticket only where its rule says so.',
    patches: [patch('cli/hook/ticket-series', 'hasRun && terms.repeat', 'hasRun')],
    killers: [test('cli/hook/gate', 'denies a call that has run, unless its rule lets it repeat')],
  },
  {
    name: 'hook-allows-late',
    section: '15',
    rule: 'The hook allows no call after the receipt of its start has expired.',
    patches: [patch('cli/hook/gate', 'performance.now() - askedMs <', '0 <')],
    killers: [test('cli/hook/gate', 'does not allow a start that is older than its receipt may be')],
  },
  {
    name: 'hook-binds-preview-only',
    section: '15',
    rule: 'The ticket of a large input binds all of it.',
    patches: [patch('cli/hook/tool-call', 'input_sha256: sha256(text)', "input_sha256: ''")],
    killers: [test('cli/hook/gate', 'binds all of a large input, and shows its ends')],
  },
  {
    name: 'hook-fails-open',
    section: '15',
    rule: 'The hook answers each fault with a denial, not with an error status.',
    patches: [patch('cli/hook/endpoint', '[200, denial(messageOf(thrown))]', '[500, {}]')],
    killers: [test('cli/hook/endpoint', 'denies with status 200 when the gate fails')],
  },
  {
    name: 'hook-answers-web-pages',
    section: '15',
    rule: 'The hook refuses a foreign `Host` and any `Origin`.',
    patches: [patch('cli/hook/endpoint', '!OWN_HOST.test(host) || origin', '!OWN_HOST.test(host) && origin')],
    killers: [test('cli/hook/endpoint', 'refuses a foreign Host and any Origin')],
  },
];
