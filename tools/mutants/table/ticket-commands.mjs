import { patch, test } from './build.mjs';

/** Mutants of the guarantees of `concordat ticket`. */
export const TICKET_COMMANDS = [
  {
    name: 'unseen-arguments-approved',
    section: '15',
    rule: 'The command line approves private arguments only if the approver supplies the arguments or their digest.',
    patches: [patch('cli/ticket/voting', 'approve && ticket.arguments === null', "approve && ticket.arguments === ''")],
    killers: [test('cli/ticket/voting')],
  },
  {
    name: 'shown-arguments-unchecked',
    section: '15',
    rule: "The arguments that an approver was shown must match the ticket's digest.",
    patches: [patch('cli/ticket/voting', 'salt: shown.salt }) === digest', "salt: shown.salt }) !== ''")],
    killers: [test('cli/ticket/voting')],
  },
  {
    name: 'failed-command-without-effect',
    section: '15',
    rule: 'A command that has started is never reported as `no_effect`.',
    patches: [patch('cli/ticket/run-command', "new EffectError('failed',", "new EffectError('no_effect',")],
    killers: [
      test('cli/ticket/run-command', "has its exit code included in the ticket's outcome when the command fails"),
    ],
  },
  {
    name: 'command-begins-after-signal',
    section: '15',
    rule: "A ticket's command does not start after a termination signal has arrived.",
    patches: [patch('cli/ticket/run-command', 'if (this.interrupted.aborted)', 'if (argv.length === 0)')],
    killers: [test('cli/ticket/run-command', 'does not start after an abort signal')],
  },
  {
    name: 'children-outlive-ticket',
    section: '15',
    rule: 'The children of an interrupted command are ended before its ticket releases the resource.',
    patches: [patch('cli/ticket/run-command', 'if (wasInterrupted)', 'if (wasInterrupted && exitCode === 0)')],
    killers: [test('cli/ticket/run-command', 'leaves no child process running after being killed by a signal')],
  },
  {
    name: 'follower-skips-tickets',
    section: '15',
    rule: 'A watcher does not miss a ticket that is requested while the watcher lists the open tickets.',
    patches: [patch('tooling/ticket-following', 'after ??= page.revision', 'after = page.revision')],
    killers: [test('tooling/ticket-following')],
  },
  {
    name: 'webhook-drops-ticket',
    section: '15',
    rule: 'A waiting ticket is posted again until the webhook accepts it.',
    patches: [patch('cli/ticket/webhook', '() => this.round.abort(), this.bounds', '() => undefined, this.bounds')],
    killers: [test('cli/ticket/webhook')],
  },
];
