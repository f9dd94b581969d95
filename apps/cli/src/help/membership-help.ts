import { help, UNGROUPED, type CommandHelp } from './command-help';

const preview = (summary: string, explanation: string, args: string): CommandHelp =>
  help(summary, explanation, `member what-if ${args}`);

/** The help of `concordat member`. */
export const MEMBER_HELP: CommandHelp = {
  ...help('Add, remove and maintain members', 'Remove node-4.', 'member leave --node-id node-4'),
  subcommands: {
    'Change the members': {
      'what-if': {
        summary: 'Preview how a change affects fault tolerance',
        examples: { 'Preview the removal of node-3.': 'concordat member what-if leave --node-id node-3 --f 0' },
        subcommands: {
          [UNGROUPED]: {
            join: preview('Preview adding a member', 'Preview adding node-4.', 'join --node-id node-4'),
            leave: preview(
              'Preview removing a member',
              'Preview removing node-3 from a swarm of four, which then tolerates no Byzantine member.',
              'leave --node-id node-3 --f 0',
            ),
            reputation: preview(
              'Preview scoring a member',
              'Preview a low score for node-2.',
              'reputation --node-id node-2 --score 0.2',
            ),
            isolate: preview('Preview isolating a member', 'Preview isolating node-3.', 'isolate --node-id node-3'),
            release: preview('Preview ending an isolation', 'Preview releasing node-3.', 'release --node-id node-3'),
          },
        },
      },
      join: {
        summary: 'Add a node that you run yourself to the member table',
        examples: {
          'Add node-4, whose key is in node-4.json.': 'concordat member join --node-id node-4 --key node-4.json',
        },
      },
      leave: { summary: 'Remove a member', examples: { 'Remove node-4.': 'concordat member leave --node-id node-4' } },
      rotate: {
        summary: "Replace a member's key",
        examples: { 'Give node-1 a new key.': 'concordat member rotate --node-id node-1 --key next-key.json' },
      },
      'prove-key': {
        summary: 'Prove possession of a new member key to the operators',
        examples: {
          'Write the file for `member join --proof`.':
            'concordat member prove-key --node-id node-4 --key node-4.json --out proof.json',
        },
      },
      reputation: {
        summary: "Score a member's behaviour",
        examples: {
          'Lower the reputation of node-2.':
            "concordat member reputation --node-id node-2 --score 0.2 --reason 'often offline'",
        },
      },
      isolate: {
        summary: 'Stop counting the votes of a Byzantine member',
        examples: {
          'Isolate node-3, using the newest evidence against it.': 'concordat member isolate --node-id node-3',
        },
      },
      release: {
        summary: 'Let an isolated member vote again',
        examples: { 'End the isolation of node-3.': 'concordat member release --node-id node-3' },
      },
    },
    'Maintain a member': {
      upgrade: {
        summary: 'Record that a member supports a newer protocol',
        examples: {
          'Run this after installing a new release on the member.':
            'concordat member upgrade --server http://127.0.0.1:8003',
        },
      },
      prune: {
        summary: "Free disk space in a stopped member's data",
        examples: { 'Keep at least the last 100,000 sequences.': 'concordat member prune --data data --keep 100000' },
      },
    },
    'Change a local swarm': {
      'add-node': {
        summary: 'Create and start a new member of a local swarm',
        examples: { 'Add a member that `concordat up` runs with the others.': 'concordat member add-node --detach' },
      },
      'replace-node': {
        summary: 'Replace a member that lost its key or data',
        examples: { 'Give node-2 a new key and empty storage.': 'concordat member replace-node --node-id node-2' },
      },
    },
  },
};
