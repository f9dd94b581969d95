import { APP_HELP } from './app-help';
import { CLIENT_HELP } from './client-help';
import { help, OTHER, UNGROUPED, type CommandGroups, type CommandHelp } from './command-help';
import { CONTEXT_HELP } from './context-help';
import { MEMBER_HELP } from './membership-help';
import { AUDIT_HELP, SETUP_HELP } from './operations-help';
import { PARTY_HELP } from './party-help';
import { GUARD_HELP, OPERATOR_HELP } from './operator-help';
import { STATE_HELP } from './state-help';
import { TICKET_HELP } from './ticket-help';

const BALLOT_HELP: CommandHelp = {
  summary: 'Hold a secret or open vote',
  examples: { 'Open a secret ballot.': "concordat ballot open 'Release on Friday?' --voters voters.txt" },
  subcommands: {
    [UNGROUPED]: {
      open: {
        summary: 'Open a ballot',
        examples: {
          'Let the keys in voters.txt choose in secret.':
            "concordat ballot open 'Which region?' --choice eu --choice us --voters voters.txt",
        },
      },
      list: { summary: 'List the ballots', examples: { 'List all ballots.': 'concordat ballot list' } },
      cast: {
        summary: 'Vote in a ballot',
        examples: { 'Vote for the choice "eu".': 'concordat ballot cast node-0:0:2 eu --key alice.json' },
      },
      tally: {
        summary: 'Wait for the result, and verify it',
        examples: { 'Show the result, and save its record.': 'concordat ballot tally node-0:0:2 --out ballot.json' },
      },
      verify: {
        summary: 'Verify a ballot record offline',
        examples: { 'Verify a saved record.': 'concordat ballot verify ballot.json' },
      },
    },
  },
};

const PROPOSAL_HELP: CommandHelp = {
  ...help('Submit and inspect proposals', 'List recent decisions.', 'proposal history'),
  subcommands: {
    [UNGROUPED]: {
      submit: {
        summary: 'Submit a value without waiting for the decision',
        examples: {
          'Submit a value, and print its proposal id.': `concordat proposal submit '{"action":"deploy","version":2}'`,
        },
      },
      get: {
        summary: 'Show the status of a proposal',
        examples: {
          'Show a proposal, and save its certificate.': 'concordat proposal get node-0:0:1 --cert decision.json',
        },
      },
      history: {
        summary: 'List recent decisions',
        examples: { 'List the last 20 decided proposals.': 'concordat proposal history --limit 20' },
      },
      why: {
        summary: 'Explain why a proposal or a lock is waiting',
        examples: {
          'Show which votes a proposal still needs.': 'concordat proposal why node-0:0:1',
          'Show which client holds a lock.': 'concordat proposal why --lock database',
        },
      },
    },
  },
};

const LAB_HELP: CommandHelp = {
  ...help('Run demos, attacks, simulations and benchmarks', 'Run the payment demo.', 'lab demo pay'),
  subcommands: {
    [UNGROUPED]: {
      demo: {
        summary: 'See what tickets protect against',
        examples: { 'Run the payment demo.': 'concordat lab demo pay' },
        subcommands: {
          [UNGROUPED]: {
            pay: {
              summary: 'Compare payments with and without tickets',
              examples: {
                'Run the demo, and keep its ledgers and receipt.': 'concordat lab demo pay --keep demo-results',
              },
            },
          },
        },
      },
      attack: {
        summary: 'Simulate an attack on a local swarm',
        examples: {
          'Make one member send conflicting votes until the swarm isolates it.':
            'concordat lab attack equivocate --until-answered',
        },
      },
      simulate: {
        summary: 'Test the consensus engine in a simulator',
        examples: {
          'Run 100 random schedules.': 'concordat lab simulate --count 100',
          'Repeat one schedule exactly.': 'concordat lab simulate --seed 42',
        },
      },
      bench: {
        summary: 'Measure throughput and latency',
        examples: {
          'Measure the latency of single requests, in a short run.':
            'concordat lab bench --scenario one-in-flight --runs 1 --no-baseline',
        },
      },
      req: {
        summary: 'Send a raw NATS request',
        examples: { "Request the swarm's status over NATS.": "concordat lab req bft.local.api.cluster.status '{}'" },
      },
    },
  },
};

/** All commands, grouped by task. The first group contains the commands that a new user needs. */
export const COMMAND_GROUPS: CommandGroups = {
  'Get started': {
    up: {
      summary: 'Start a swarm on this machine',
      examples: {
        'Start four members, which tolerate one faulty member.': 'concordat up',
        'Start a second swarm, with seven members.': 'concordat up --swarm big --nodes 7 --port 9000',
      },
    },
    down: {
      summary: 'Stop a local swarm',
      examples: {
        'Stop the running swarm.': 'concordat down',
        'Stop the swarm named "big".': 'concordat down --swarm big',
      },
    },
    status: {
      summary: 'Show the members and their health',
      examples: {
        'Show the local swarm.': 'concordat status',
        'Contact a specific member, and print JSON.': 'concordat status --server http://127.0.0.1:8003 --json',
      },
    },
    decide: {
      summary: 'Submit a value, and wait for the decision',
      examples: {
        'Decide a JSON value.': `concordat decide '{"action":"deploy","version":2}'`,
        'Also save the certificate, for `concordat verify`.': 'concordat decide hello --cert decision.json',
      },
    },
    verify: {
      summary: 'Verify a certificate, receipt or proof offline',
      examples: {
        'Verify a decision of the local swarm.': 'concordat verify decision.json',
        'Verify a receipt from another swarm.': 'concordat verify receipt.json --genesis genesis.json',
      },
    },
  },
  'Coordinate agents': {
    ticket: TICKET_HELP,
    state: STATE_HELP,
    lock: {
      summary: 'Run a command while holding a lock',
      examples: {
        'Run one migration at a time, across all machines.': 'concordat lock database -- ./migrate.sh',
        'Allow three concurrent builds, and wait at most a minute.':
          'concordat lock builds --permits 3 --wait 1m -- make',
        'In a cron job, skip the backup silently while another machine runs it.':
          'concordat lock backup --quiet --wait 0 -- ./backup.sh',
      },
    },
    app: APP_HELP,
    ballot: BALLOT_HELP,
    proposal: PROPOSAL_HELP,
    mcp: {
      summary: 'Serve tickets and shared state to an agent over MCP',
      examples: {
        "Use this as the server command in the agent's MCP settings.": 'concordat mcp --key /keys/agent.json',
      },
    },
    hook: {
      summary: "Require tickets for a coding agent's tool calls",
      examples: { 'Serve the hook on its default port.': 'concordat hook --rules rules.json --key agent.json' },
    },
  },
  'Deploy a swarm': { setup: SETUP_HELP, ...PARTY_HELP, context: CONTEXT_HELP },
  'Operate a swarm': {
    client: CLIENT_HELP,
    member: MEMBER_HELP,
    operator: OPERATOR_HELP,
    guard: GUARD_HELP,
    audit: AUDIT_HELP,
  },
  [OTHER]: { lab: LAB_HELP },
};
