import { UNGROUPED, type CommandHelp } from './command-help';

/** The help of `concordat context`. */
export const CONTEXT_HELP: CommandHelp = {
  summary: "Save a swarm's addresses and credentials under a name",
  examples: { 'Use a provisioned swarm.': 'concordat context add prod --from identities/operator/context.json --use' },
  subcommands: {
    [UNGROUPED]: {
      add: {
        summary: 'Save a context',
        examples: {
          'Describe a swarm.':
            'concordat context add prod --genesis genesis.json --server https://node-0:8002 --ca ca.pem',
          'Add a token to that context.': 'concordat context add prod --from prod --token-file token.txt --replace',
        },
      },
      use: {
        summary: 'Set the current context',
        examples: {
          'Send later commands to "prod".': 'concordat context use prod',
          'Return to local swarms.': 'concordat context use --none',
        },
      },
      list: { summary: 'List the contexts', examples: { 'List all contexts.': 'concordat context list' } },
      show: { summary: 'Show a context', examples: { 'Show the selected context.': 'concordat context show' } },
      follow: {
        summary: 'Move a context to a successor swarm',
        examples: {
          'Follow a swarm of two parties.':
            'concordat context follow succession.json alpha.party.json beta.party.json --pin-epoch 3',
        },
      },
      remove: { summary: 'Delete a context', examples: { 'Delete "prod".': 'concordat context remove prod' } },
    },
  },
};
