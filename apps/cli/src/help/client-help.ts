import { help, type CommandHelp } from './command-help';

/** The help of `concordat client`. */
export const CLIENT_HELP: CommandHelp = {
  ...help('Admit agents and approvers, and limit them', 'Admit an agent.', 'client grant planner'),
  subcommands: {
    'Admit and change your own clients': {
      grant: {
        summary: 'Admit a client, and write its client context',
        examples: {
          'Create the client context of an agent.': 'concordat client grant planner',
          'Admit an agent that sees only its own data.': 'concordat client grant payer --role restricted --expires 30d',
          'As a party, admit a script that uses curl.': 'concordat client grant report --with-token',
        },
      },
      request: {
        summary: 'Ask for admission without revealing your key',
        examples: {
          'Sign a request for the party alpha.':
            'concordat client request alpha/payer --genesis genesis.json --key key.json',
        },
      },
      update: {
        summary: "Change a client's role, quota or expiry",
        examples: { 'Limit the leases of an agent.': 'concordat client update payer --quota leases=100' },
      },
      refresh: {
        summary: 'Update the addresses in a client context',
        examples: { 'Let an agent use a new party.': 'concordat client refresh planner --out planner' },
      },
      'replace-key': {
        summary: "Replace a client's key, and keep its rights and tickets",
        examples: {
          'Give an agent a new key, in the directory payer-new.': 'concordat client replace-key payer',
          'Prepare the change for an offline operator key.':
            'concordat client replace-key payer --change-file change.json',
        },
      },
    },
    'Invite and remove approvers': {
      invite: {
        summary: 'Invite an approver to create a passkey',
        examples: {
          'Invite an approver to a local swarm.': 'concordat client invite alice',
          'Invite an approver who uses a phone.': 'concordat client invite alice --url https://approve.example.com',
        },
      },
      uninvite: {
        summary: "Withdraw a person's open invitations",
        examples: { 'End a link that went to the wrong address.': 'concordat client uninvite alice' },
      },
      'remove-person': {
        summary: 'End all devices and invitations of a person',
        examples: { 'Remove an approver who has left.': 'concordat client remove-person alice' },
      },
    },
    'Manage the clients of all parties': {
      list: help('List the admitted clients', "List one party's clients.", 'client list --party acme'),
      show: help("Show a client's role and quota", 'Show how much one client holds.', 'client show acme/billing'),
      revoke: help("Revoke any party's client", 'Revoke a client whose party has left.', 'client revoke acme/billing'),
      free: help('Remove what a revoked client holds', 'Make its room available again.', 'client free acme/billing'),
      quota: {
        summary: "Show or change the parties' shares",
        examples: {
          'Show how much of its share each party uses.': 'concordat client quota',
          "Limit one party's clients to 2000 leases.": 'concordat client quota acme --leases 2000',
        },
      },
      close: {
        summary: 'Refuse keys that no party admitted',
        examples: { 'List the keys that would lose their rights.': 'concordat client close --dry-run' },
      },
      open: {
        summary: 'Accept keys that no party admitted',
        examples: { 'Open the swarm again.': 'concordat client open' },
      },
    },
  },
};
