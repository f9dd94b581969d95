import { UNGROUPED, type CommandHelp } from './command-help';

const POLICY_HELP: CommandHelp = {
  summary: 'Set who may request, approve and execute tickets',
  examples: { "Require Alice's approval for deployments.": 'concordat ticket policy set deploy --approver alice.json' },
  subcommands: {
    [UNGROUPED]: {
      set: {
        summary: 'Create or replace a policy',
        examples: {
          "Require Alice's approval, and run one deployment per resource at a time.":
            'concordat ticket policy set deploy --approver alice=alice.json --exclusive',
          'Read a policy from a JSON file.': 'concordat ticket policy set policy.json',
        },
      },
      update: {
        summary: 'Change single settings of a policy',
        examples: {
          'Replace one approver.':
            'concordat ticket policy update deploy --remove-approver acme/alice --add-approver acme/bob',
        },
      },
      list: { summary: 'List the policies', examples: { 'List all policies.': 'concordat ticket policy list' } },
      show: {
        summary: 'Show one policy',
        examples: { 'Print a policy as JSON, ready to be edited.': 'concordat ticket policy show deploy --json' },
      },
    },
  },
};

const BUDGET_HELP: CommandHelp = {
  summary: 'Limit the total cost of tickets',
  examples: { 'Allow 1,000.00 per day, counted in cents.': 'concordat ticket budget set invoices 100000 --window 24h' },
  subcommands: {
    [UNGROUPED]: {
      set: {
        summary: 'Create or change a budget',
        examples: {
          'Allow 1,000.00 per day, counted in cents.': 'concordat ticket budget set invoices 100000 --window 24h',
        },
      },
      restart: {
        summary: 'Start a new window of a budget now',
        examples: { 'End a window that a wrong date has frozen.': 'concordat ticket budget restart invoices' },
      },
      list: {
        summary: 'Show how much of each budget is left',
        examples: { 'List all budgets.': 'concordat ticket budget list' },
      },
    },
  },
};

/** The help of `concordat ticket` and its subcommands. */
export const TICKET_HELP: CommandHelp = {
  summary: 'Request, approve and manage single-use approvals',
  examples: {
    'Create a key for the approver.': 'concordat setup key alice.json',
    "Require Alice's approval for deployments.": 'concordat ticket policy set deploy --approver alice.json',
    'Wait for approval, then deploy at most once.': 'concordat ticket run --kind deploy --once v1.2 -- ./deploy.sh',
    'As Alice, approve the ticket with id 7.': 'concordat ticket vote 7 approve --key alice.json',
  },
  subcommands: {
    'Request approval': {
      run: {
        summary: 'Run a command at most once, after approval',
        examples: {
          'Wait up to an hour for approval, then deploy at most once.':
            'concordat ticket run --kind deploy --resource web --once v1.2 --wait 1h -- ./deploy.sh',
        },
      },
      request: {
        summary: 'Request approval for one action',
        examples: {
          'Request approval to pay 19.99, counted in cents.': `concordat ticket request --kind pay --once invoice-17 --arguments '{"cents":1999}' --cost-max 1999`,
        },
      },
      wait: {
        summary: 'Wait until a ticket is granted or has ended',
        examples: { 'Wait up to ten minutes for ticket 7.': 'concordat ticket wait 7 --wait 10m' },
      },
      revoke: {
        summary: 'Cancel a ticket that has not started',
        examples: { 'Cancel ticket 7.': "concordat ticket revoke 7 --reason 'wrong invoice'" },
      },
      whoami: {
        summary: 'Print your client id',
        examples: { "Print the client id of Alice's key.": 'concordat ticket whoami --key alice.json' },
      },
    },
    'Approve and settle': {
      vote: {
        summary: 'Approve or reject a ticket',
        examples: {
          'Approve ticket 7.': 'concordat ticket vote 7 approve --key alice.json',
          'Reject ticket 8.': "concordat ticket vote 8 reject --key alice.json --reason 'amount too high'",
        },
      },
      settle: {
        summary: 'Record the outcome of an unsure ticket',
        examples: {
          'Record that the action of ticket 7 succeeded.':
            "concordat ticket settle 7 done --reason 'found on the bank statement'",
        },
      },
    },
    'Inspect tickets': {
      show: { summary: 'Show one ticket', examples: { 'Show ticket 7.': 'concordat ticket show 7' } },
      list: {
        summary: 'List tickets',
        examples: { 'List the tickets that have not ended.': 'concordat ticket list --state open' },
      },
      watch: {
        summary: 'Print changes as they happen, or call a webhook',
        examples: {
          "Print each ticket that needs Alice's vote.": 'concordat ticket watch --mine --key alice.json',
          'Notify Alice on her phone.':
            'concordat ticket watch --webhook-file ntfy.url --webhook-format ntfy --webhook-approver acme/alice',
        },
      },
      receipt: {
        summary: "Get a ticket with the members' signatures",
        examples: { 'Save the receipt of ticket 7.': 'concordat ticket receipt 7 --out receipt.json' },
      },
    },
    'Set rules and limits': {
      policy: POLICY_HELP,
      budget: BUDGET_HELP,
      halt: {
        summary: 'Pause ticket requests and starts',
        examples: { 'Pause all payments.': "concordat ticket halt --kind pay --reason 'audit in progress'" },
      },
      resume: { summary: 'End a halt', examples: { 'Allow payments again.': 'concordat ticket resume --kind pay' } },
      halts: { summary: 'List the active halts', examples: { 'List all halts.': 'concordat ticket halts' } },
    },
  },
};
