import { help, UNGROUPED, type CommandHelp } from './command-help';

const ID = '5c0ffee1'.repeat(8);
const KEY = 'k6DrnLw0aN3Ggk0mGJ8Xq1o8mIYQyqzXkYtq0n0m3nE';

/** The help of `concordat operator`. */
export const OPERATOR_HELP: CommandHelp = {
  ...help(
    'Manage operators, approve changes and back up',
    'Require two operators for every change.',
    'operator threshold 2',
  ),
  subcommands: {
    'Share control': {
      list: help('List the operators', 'Show names, keys and the threshold.', 'operator list'),
      add: help('Add an operator', 'Add an operator named acme.', `operator add acme \\\n  --public-key ${KEY}`),
      remove: help(
        'Remove an operator',
        'Remove acme, and lower the threshold.',
        'operator remove acme --operator-threshold 2',
      ),
      rotate: help(
        "Replace an operator's key",
        'Give acme a new key.',
        `operator rotate acme \\\n  --public-key ${KEY}`,
      ),
      threshold: help('Set how many operators must approve', 'Require three operators.', 'operator threshold 3'),
      change: {
        ...help('Review and approve pending changes', 'See what waits for approval.', 'operator change list'),
        subcommands: {
          [UNGROUPED]: {
            list: help('List the pending changes', 'See who has approved, and who is missing.', 'operator change list'),
            show: help('Print a change in full', 'Read a file before you sign it.', 'operator change show change.json'),
            approve: help(
              'Approve a pending change',
              'Approve a change that you have read.',
              `operator change approve \\\n  ${ID}`,
            ),
            withdraw: help('Withdraw your approval', 'Take back an approval.', `operator change withdraw \\\n  ${ID}`),
            sign: help(
              'Sign a change file with an offline key',
              'Sign with operator.json next to the genesis.',
              'operator change sign change.json --genesis genesis.json',
            ),
            submit: help(
              'Submit a signed change file',
              'Submit the signatures in change.json.',
              'operator change submit change.json',
            ),
          },
        },
      },
    },
    'Back up and recover': {
      snapshot: {
        summary: 'Back up the whole shared state, with its proof',
        examples: { 'Save a snapshot.': 'concordat operator snapshot save swarm.snapshot' },
        subcommands: {
          [UNGROUPED]: {
            save: {
              summary: 'Save a snapshot, also without a quorum',
              examples: {
                'Save the data of one surviving member.':
                  'concordat operator snapshot save last.snapshot --server http://127.0.0.1:8003',
              },
            },
            verify: {
              summary: 'Verify a snapshot offline',
              examples: { 'Verify a saved snapshot.': 'concordat operator snapshot verify swarm.snapshot' },
            },
          },
        },
      },
      'sign-succession': {
        summary: 'Hand over to a new swarm after the quorum is lost',
        examples: {
          'Sign that the swarm in new-genesis.json continues the old swarm.':
            'concordat operator sign-succession --genesis old-genesis.json --successor new-genesis.json \\\n' +
            '  --snapshot last.snapshot --operator-key operator.json --out succession.json',
        },
      },
    },
  },
};

/** The help of `concordat guard`. */
export const GUARD_HELP: CommandHelp = {
  ...help('Manage the services that monitor the members', 'See which guards are appointed.', 'guard list'),
  subcommands: {
    'Manage appointments': {
      appoint: {
        summary: 'Authorize a key to act as a guard',
        examples: {
          'Appoint a security monitor.':
            'concordat guard appoint --role security-monitor --key-file monitor.json --until 2031-12-31 \\\n' +
            '  --genesis genesis.json --operator-key operator.json --out appointment.json',
        },
      },
      list: help('List the guards', 'Show names, roles, keys and expiry dates.', 'guard list'),
      renew: help(
        "Extend a guard's appointment",
        'Renew the orchestrator.',
        'guard renew orchestrator --until 2032-12-31',
      ),
      dismiss: help('Remove a guard', 'Dismiss the security monitor.', 'guard dismiss security-monitor'),
    },
    'Respond to threats': {
      protect: {
        summary: 'Monitor a swarm, and write a security report',
        examples: { 'Monitor the local swarm for one minute.': 'concordat guard protect --duration 1m' },
      },
      override: {
        summary: 'Trigger a threat response manually',
        examples: { 'Replace the current leader.': 'concordat guard override view-change' },
        subcommands: {
          [UNGROUPED]: {
            isolate: {
              summary: 'Stop counting the votes of a Byzantine member',
              examples: {
                'Isolate node-3, using the newest evidence against it.':
                  'concordat guard override isolate --node-id node-3',
              },
            },
            release: {
              summary: 'Let an isolated member vote again',
              examples: { 'End the isolation of node-3.': 'concordat guard override release --node-id node-3' },
            },
            'view-change': {
              summary: 'Replace the current leader',
              examples: { 'Ask the members to choose the next leader.': 'concordat guard override view-change' },
            },
            level: {
              summary: 'Set the protection level',
              examples: { 'Select the strongest responses to threats.': 'concordat guard override level maximum' },
            },
          },
        },
      },
    },
  },
};
