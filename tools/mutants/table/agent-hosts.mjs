import { patch, test } from './build.mjs';

/**
 * Mutants (deliberate bugs that tests must detect) of `concordat hook` and the MCP server. These mutants break the
 * guarantees that depend on the behavior of the programs that run agents.
 */
export const AGENT_HOSTS = [
  {
    name: 'hook-skips-permission-prompt',
    section: '15',
    rule: "A ticket never bypasses the user's own permission settings.",
    patches: [
      patch(
        'agent-tools/hook/endpoint',
        "'allow') return { systemMessage",
        "'allow') return { hookSpecificOutput: { permissionDecision: 'allow' }, systemMessage",
      ),
    ],
    killers: [
      test(
        'agent-tools/hook/agent-events',
        "marks an approved call's ticket as started, without overriding Claude Code's own permission check",
      ),
    ],
  },
  {
    name: 'hook-starts-background-call',
    section: '15',
    rule: 'The hook does not start a ticket for a tool call that would run in the background.',
    patches: [patch('agent-tools/hook/gate', 'if (startsInBackground(call))', 'if (false)')],
    killers: [
      test(
        'agent-tools/hook/agent-events',
        'denies a background call that needs approval, without requesting a ticket',
      ),
    ],
  },
  {
    name: 'hook-finishes-running-call',
    section: '15',
    rule: 'The hook finishes a ticket only on an event that proves that the tool call has ended.',
    patches: [patch('agent-tools/hook/call-outcome', ' || movedToBackground(call)', '')],
    killers: [
      test(
        'agent-tools/hook/agent-events',
        'keeps blocking other calls that need the same resource if a timed-out command continues in the background',
      ),
    ],
  },
  {
    name: 'hook-ignores-changed-input',
    section: '15',
    rule: 'A ticket becomes unsure if its tool call ran with a different input than the approved one.',
    patches: [patch('agent-tools/hook/gate', ' || !isBoundBy(started, call, terms)', '')],
    killers: [
      test(
        'agent-tools/hook/agent-events',
        'records the outcome as unknown if the tool ran with input other than the approved input (the executed input matches the same rule)',
      ),
    ],
  },
  {
    name: 'mcp-approves-unread-parts',
    section: '15',
    rule: 'A ticket that is too large for one response can be approved only after all its parts were read.',
    patches: [patch('agent-tools/mcp/shown-ticket', 'if (offset <= shownThrough)', 'if (true)')],
    killers: [
      test(
        'agent-tools/mcp/served-tools',
        'let an agent approve a ticket that spans several responses only after the agent has read every part',
      ),
    ],
  },
  {
    name: 'terminal-reorders-signed-text',
    section: '15',
    rule: 'Right-to-left characters are escaped, so that a terminal shows signed text in the order in which it was signed.',
    patches: [patch('tooling/displayed-text', '.replace(RIGHT_TO_LEFT, escaped)', '')],
    killers: [test('cli/output/signed-order')],
  },
];
