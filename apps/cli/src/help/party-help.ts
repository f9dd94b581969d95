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
      'Manage its clients': {
        grant: {
          summary: 'Admit a client',
          examples: {
            'Create the credentials of an agent.': 'concordat party grant planner --out planner',
            'Admit an agent that sees only its own data.':
              'concordat party grant payer --role restricted --expires 30d',
          },
        },
        invite: {
          summary: 'Invite an approver to create a passkey',
          examples: {
            'Invite an approver to a local swarm.': 'concordat party invite alice',
            'Invite an approver who uses a phone.': 'concordat party invite alice --url https://approve.example.com',
          },
        },
        request: {
          summary: 'Ask for admission without revealing your key',
          examples: {
            'Sign a request for the party alpha.':
              'concordat party request alpha/payer --genesis genesis.json --key key.json',
          },
        },
        update: {
          summary: "Change a client's role, quota or expiry",
          examples: { 'Limit the leases of an agent.': 'concordat party update payer --quota leases=100' },
        },
        refresh: {
          summary: "Update the addresses in a client's directory",
          examples: { 'Let an agent use a new party.': 'concordat party refresh planner --out planner' },
        },
        'replace-key': {
          summary: "Replace a client's key, and keep its rights and tickets",
          examples: {
            'Give an agent a new key, in the directory payer-new.': 'concordat party replace-key payer',
            'Prepare the change for an offline operator key.':
              'concordat party replace-key payer --change-file change.json',
          },
        },
        revoke: {
          summary: "End a client's access",
          examples: { "Reject an agent's credentials.": 'concordat party revoke planner' },
        },
        uninvite: {
          summary: "Withdraw a person's open invitations",
          examples: { 'End a link that went to the wrong address.': 'concordat party uninvite alice' },
        },
        'remove-person': {
          summary: 'End all devices and invitations of a person',
          examples: { 'Remove an approver who has left.': 'concordat party remove-person alice' },
        },
        free: {
          summary: 'Delete what a revoked client holds',
          examples: { "Delete an agent's keys and leases.": 'concordat party free planner' },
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
