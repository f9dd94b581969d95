import { type CommandHelp } from './command-help';

/** The help of `concordat state` and its subcommands. */
export const STATE_HELP: CommandHelp = {
  summary: 'Read, write and watch shared keys',
  examples: {
    'Write a key.': 'concordat state put config/mode safe',
    'Read the key.': 'concordat state get config/mode',
  },
  subcommands: {
    'Read keys': {
      get: {
        summary: 'Print the value of a key',
        examples: {
          'Read a key.': 'concordat state get config/mode',
          'Also save a proof that can be verified offline.': 'concordat state get config/mode --proof proof.json',
        },
      },
      list: {
        summary: 'List the keys under a prefix',
        examples: { 'List the keys that start with config/.': 'concordat state list config/' },
      },
      watch: {
        summary: 'Print changes as they happen',
        examples: { 'Watch the keys that start with config/.': 'concordat state watch config/' },
      },
      export: {
        summary: 'Export keys as JSON lines',
        examples: { 'Save all keys to a file.': 'concordat state export --out keys.jsonl' },
      },
    },
    'Write keys': {
      put: {
        summary: 'Set the value of a key',
        examples: {
          'Write a key.': 'concordat state put config/mode safe',
          'Write a key that is deleted after 30 seconds.': 'concordat state put workers/w1 online --ttl 30s',
        },
      },
      create: {
        summary: 'Set a key only if it does not exist',
        examples: { 'Assign a task unless it already has an owner.': 'concordat state create tasks/42/owner agent-1' },
      },
      update: {
        summary: 'Set a key only if it has not changed',
        examples: {
          'Write a key if it is still at revision 12.': 'concordat state update config/mode fast --revision 12',
        },
      },
      delete: {
        summary: 'Delete a key, or all keys under a prefix',
        examples: {
          'Delete one key.': 'concordat state delete config/mode',
          'Delete all keys that start with tasks/.': 'concordat state delete tasks/ --prefix',
        },
      },
      txn: {
        summary: 'Run an atomic transaction',
        examples: {
          'Write a key only if another key has a given value.': `concordat state txn '{"if":[{"key":"config/mode","value":"safe"}],"then":[{"op":"put","key":"config/limit","value":"10"}]}'`,
        },
      },
      import: {
        summary: 'Import keys from an export',
        examples: { 'Write all keys from a file.': 'concordat state import keys.jsonl' },
      },
    },
    'Inspect locks and leases': {
      locks: { summary: 'List the locks that are held', examples: { 'List all held locks.': 'concordat state locks' } },
      why: {
        summary: 'Show the holders and waiters of a lock',
        examples: { 'Show which client holds the lock "deploy".': 'concordat state why deploy' },
      },
      leases: { summary: 'List the active leases', examples: { 'List all leases.': 'concordat state leases' } },
      revoke: {
        summary: 'Revoke a lease immediately',
        examples: { 'Revoke lease 31, which belongs to your key.': 'concordat state revoke 31' },
      },
    },
    'Manage access and limits': {
      id: { summary: 'Print your client id', examples: { 'Print the id of your default key.': 'concordat state id' } },
      namespace: {
        summary: 'Restrict which clients may write under a prefix',
        examples: { 'Allow only operators to write under config/.': 'concordat state namespace config/ --closed' },
      },
      usage: {
        summary: 'Show the size and limits of the shared state',
        examples: { 'Show how close the state is to its limits.': 'concordat state usage' },
      },
      limits: {
        summary: 'Change the limits of the shared state',
        examples: { 'Allow at most 50000 keys.': 'concordat state limits --keys 50000' },
      },
    },
  },
};
