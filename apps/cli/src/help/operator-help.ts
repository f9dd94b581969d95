import { UNGROUPED, type CommandHelp } from './command-help';

const ID = '5c0ffee1'.repeat(8);
const KEY = 'k6DrnLw0aN3Ggk0mGJ8Xq1o8mIYQyqzXkYtq0n0m3nE';

const help = (summary: string, explanation: string, line: string): CommandHelp => ({
  summary,
  examples: { [explanation]: `concordat ${line}` },
});

/** The help of the commands with which several operators share control of a swarm. */
export const OPERATOR_HELP: Readonly<Record<string, CommandHelp>> = {
  operator: {
    ...help(
      'Manage the operators and their threshold',
      'Require two operators for every change.',
      'operator threshold 2',
    ),
    subcommands: {
      [UNGROUPED]: {
        list: help('List the operators', 'Show names, keys and the threshold.', 'operator list'),
        add: help('Add an operator', 'Add an operator named acme.', `operator add acme \\\n  --public-key ${KEY}`),
        remove: help(
          'Remove an operator',
          'Remove acme, and lower the threshold.',
          'operator remove acme --threshold 2',
        ),
        rotate: help(
          "Replace an operator's key",
          'Give acme a new key.',
          `operator rotate acme \\\n  --public-key ${KEY}`,
        ),
        threshold: help('Set how many operators must approve', 'Require three operators.', 'operator threshold 3'),
      },
    },
  },
  guard: {
    ...help('List, renew and dismiss guards', 'See which guards are appointed.', 'guard list'),
    subcommands: {
      [UNGROUPED]: {
        list: help('List the guards', 'Show names, roles, keys and expiry dates.', 'guard list'),
        renew: help(
          "Extend a guard's appointment",
          'Renew the orchestrator.',
          'guard renew orchestrator --until 2032-12-31',
        ),
        dismiss: help('Remove a guard', 'Dismiss the security monitor.', 'guard dismiss security-monitor'),
      },
    },
  },
  change: {
    ...help('Review and approve pending changes', 'See what waits for approval.', 'change list'),
    subcommands: {
      [UNGROUPED]: {
        list: help('List the pending changes', 'See who has approved, and who is missing.', 'change list'),
        show: help('Print a change in full', 'Read a file before you sign it.', 'change show change.json'),
        approve: help('Approve a pending change', 'Approve a change that you have read.', `change approve \\\n  ${ID}`),
        withdraw: help('Withdraw your approval', 'Take back an approval.', `change withdraw \\\n  ${ID}`),
        sign: help(
          'Sign a change file with an offline key',
          'Sign with operator.json next to the genesis.',
          'change sign change.json --genesis genesis.json',
        ),
        submit: help(
          'Submit a signed change file',
          'Submit the signatures in change.json.',
          'change submit change.json',
        ),
      },
    },
  },
  client: {
    ...help('Show and remove admitted clients', 'List the clients of all parties.', 'client list'),
    subcommands: {
      [UNGROUPED]: {
        list: help('List the admitted clients', "List one party's clients.", 'client list --party acme'),
        show: help("Show a client's role and quota", 'Show how much one client holds.', 'client show acme/billing'),
        revoke: help(
          "Revoke any party's client",
          'Revoke a client whose party has left.',
          'client revoke acme/billing',
        ),
        free: help('Remove what a revoked client holds', 'Make its room available again.', 'client free acme/billing'),
      },
    },
  },
};
