import { type CommandHelp } from './command-help';

/** The help of the commands with which several organisations run one swarm. */
export const PARTY_HELP: Readonly<Record<string, CommandHelp>> = {
  party: {
    summary: 'Found a swarm together with other organisations',
    examples: { 'Create the party alpha in this directory.': 'concordat party init alpha --host alpha.example' },
    subcommands: {
      'Found a swarm': {
        init: {
          summary: "Create this party's keys and public file",
          examples: {
            'Prepare to found a swarm.': 'concordat party init alpha --host alpha.example',
            'Prepare to join a running swarm.': 'concordat party init omega --host omega.example --join genesis.json',
          },
        },
        found: {
          summary: 'Build the genesis from all public files',
          examples: {
            'Found a swarm in which three of four parties must approve a change.':
              'concordat party found --swarm prod alpha.party.json beta.party.json gamma.party.json delta.party.json',
          },
        },
      },
      'Manage this party': {
        show: {
          summary: 'Show fingerprints, trusted parties and clients',
          examples: { 'Show the party in this directory.': 'concordat party show' },
        },
        renew: {
          summary: 'Renew TLS certificates, or change the address',
          examples: { 'Renew the certificates that expire soon.': 'concordat party renew' },
        },
      },
      'Remove its own clients': {
        revoke: {
          summary: "End a client's access",
          examples: { "Reject an agent's credentials.": 'concordat party revoke planner' },
        },
        free: {
          summary: 'Delete what a revoked client holds',
          examples: { "Delete an agent's leases and private data.": 'concordat party free planner' },
        },
      },
      'Change the parties': {
        trust: {
          summary: "Connect to another party's NATS server",
          examples: { 'Let a new party follow the swarm.': 'concordat party trust omega.party.json' },
        },
        distrust: {
          summary: "Disconnect another party's NATS server",
          examples: { 'Stop exchanging messages with delta.': 'concordat party distrust delta' },
        },
        replace: {
          summary: 'Replace a party in the member table',
          examples: { 'Approve that omega replaces delta.': 'concordat party replace delta omega' },
        },
        add: {
          summary: 'Add a party to the member table',
          examples: { 'Approve that omega joins.': 'concordat party add omega' },
        },
        remove: {
          summary: 'Remove a party from the member table',
          examples: { 'Approve that delta leaves.': 'concordat party remove delta' },
        },
      },
    },
  },
  run: {
    summary: 'Run a member, its NATS server and its guards',
    examples: {
      'Run all services of the party in this directory.': 'concordat run',
      'Run only the member.': 'concordat run member --dir /var/lib/concordat',
      'Run a guard that environment variables configure.': 'concordat run validator --from-env',
    },
  },
};
