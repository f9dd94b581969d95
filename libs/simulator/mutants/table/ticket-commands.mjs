import { patch, test } from './build.mjs';

/** What `concordat ticket` promises. */
export const TICKET_COMMANDS = [
  {
    name: 'unseen-arguments-approved',
    section: '15',
    rule: 'The command line approves private arguments only when it has them, or their digest.',
    patches: [patch('cli/ticket/voting', 'approve && ticket.arguments === null', "approve && ticket.arguments === ''")],
    killers: [test('cli/ticket/voting', 'does not approve unseen arguments')],
  },
  {
    name: 'shown-arguments-unchecked',
    section: '15',
    rule: "The arguments that an approver was shown are those of the ticket's digest.",
    patches: [patch('cli/ticket/voting', 'salt: shown.salt }) === digest', "salt: shown.salt }) !== ''")],
    killers: [test('cli/ticket/voting', 'does not approve other arguments')],
  },
  {
    name: 'failed-command-without-effect',
    section: '15',
    rule: 'A command that has begun never counts as without effect.',
    patches: [patch('cli/ticket/run-command', "new EffectError('failed',", "new EffectError('no_effect',")],
    killers: [test('cli/ticket/run-command', 'leaves its exit code in the ticket when it fails')],
  },
  {
    name: 'command-begins-after-signal',
    section: '15',
    rule: 'The command of a ticket does not begin after a signal has asked for the end.',
    patches: [patch('cli/ticket/run-command', 'if (this.interrupted.aborted)', 'if (words.length === 0)')],
    killers: [test('cli/ticket/run-command', 'does not begin after a signal')],
  },
  {
    name: 'children-outlive-ticket',
    section: '15',
    rule: 'The children of a command that is cut short end before its ticket frees the resource.',
    patches: [patch('cli/ticket/run-command', 'if (wasInterrupted)', 'if (wasInterrupted && exitCode === 0)')],
    killers: [test('cli/ticket/run-command', 'leaves no child behind when it is cut short')],
  },
  {
    name: 'follower-skips-tickets',
    section: '15',
    rule: 'A watcher misses no ticket that is asked for while it lists the open ones.',
    patches: [patch('cli/ticket/following', 'after ??= page.revision', 'after = page.revision')],
    killers: [test('cli/ticket/following', 'misses nothing between the open tickets and their changes')],
  },
  {
    name: 'webhook-drops-ticket',
    section: '15',
    rule: 'A ticket that waits is posted again until the webhook has taken it.',
    patches: [patch('cli/ticket/webhook', '() => this.round.abort(), this.bounds', '() => undefined, this.bounds')],
    killers: [
      test(
        'cli/ticket/webhook',
        'gets the next ticket after a few tries, and the one that it missed in the next round',
      ),
    ],
  },
];
