import { patch, test } from './build.mjs';

/** What the hook and the MCP server promise, given how agents' hosts behave. */
export const AGENT_HOSTS = [
  {
    name: 'hook-skips-permission-prompt',
    section: '15',
    rule: "A ticket grants no more than the user's own permissions.",
    patches: [
      patch(
        'cli/hook/endpoint',
        "'allow') return { systemMessage",
        "'allow') return { hookSpecificOutput: { permissionDecision: 'allow' }, systemMessage",
      ),
    ],
    killers: [test('cli/hook/agent-events', "leaves a started call to the user's own permissions")],
  },
  {
    name: 'hook-starts-background-call',
    section: '15',
    rule: 'The hook starts no ticket for a call that asks to run in the background.',
    patches: [patch('cli/hook/gate', 'if (startsInBackground(call))', 'if (false)')],
    killers: [test('cli/hook/agent-events', 'denies a background call before it asks for a ticket')],
  },
  {
    name: 'hook-finishes-running-call',
    section: '15',
    rule: 'Only an event that proves the end of a call finishes its ticket.',
    patches: [patch('cli/hook/call-outcome', ' || movedToBackground(call)', '')],
    killers: [
      test('cli/hook/agent-events', 'keeps the resource of a command that moved to the background at its timeout'),
    ],
  },
  {
    name: 'hook-ignores-changed-input',
    section: '15',
    rule: 'A call that ran with another input than was approved makes its ticket unsure.',
    patches: [patch('cli/hook/gate', ' || !isBoundBy(started, call, terms)', '')],
    killers: [test('cli/hook/agent-events', 'reports an input that another hook changed to match the same rule')],
  },
  {
    name: 'mcp-approves-unread-parts',
    section: '15',
    rule: 'A ticket that is too large for one answer is approved only after all its parts were read.',
    patches: [patch('cli/mcp/shown-ticket', 'if (offset <= shownThrough)', 'if (true)')],
    killers: [test('cli/mcp/served-tools', 'approve a ticket that is too large only after all its parts were read')],
  },
  {
    name: 'terminal-reorders-signed-text',
    section: '15',
    rule: 'A terminal shows signed text in signed order.',
    patches: [patch('cli/displayed-text', '.replace(RIGHT_TO_LEFT, escaped)', '')],
    killers: [test('cli/signed-order', 'is escaped where it has Hebrew letters')],
  },
];
