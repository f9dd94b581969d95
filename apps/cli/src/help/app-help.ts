import { type CommandHelp, UNGROUPED } from './command-help';

const DEPLOY = { 'Deploy a module on a local swarm.': 'concordat app deploy counter counter.mjs' };
const CALL = { 'Call the function "add".': `concordat app call counter add '{"by":2}'` };

/** The help of `concordat app` and its subcommands. */
export const APP_HELP: CommandHelp = {
  summary: 'Run your own rules on the swarm',
  examples: { ...DEPLOY, ...CALL },
  subcommands: {
    [UNGROUPED]: {
      deploy: {
        summary: 'Create or upgrade an application',
        examples: {
          ...DEPLOY,
          'Let only two clients call.': 'concordat app deploy board board.mjs --callers acme/agent,me',
        },
      },
      call: { summary: 'Run a function that may write', examples: CALL },
      query: {
        summary: 'Run a function that only reads',
        examples: { 'Read the total.': 'concordat app query counter total' },
      },
      list: { summary: 'List the applications', examples: { 'List all applications.': 'concordat app list' } },
      show: {
        summary: "Show an application's terms or code",
        examples: { 'Print the deployed code.': 'concordat app show counter --code' },
      },
      rollback: {
        summary: 'Deploy the previous code again',
        examples: { 'Undo the latest upgrade.': 'concordat app rollback counter' },
      },
      pause: {
        summary: "Refuse an application's calls",
        examples: { 'Stop the calls before a repair.': 'concordat app pause counter' },
      },
      resume: {
        summary: 'End a pause',
        examples: { 'Accept calls again.': 'concordat app resume counter' },
      },
      export: {
        summary: "Write an application's data to a file",
        examples: { 'Save the data before an upgrade.': 'concordat app export counter --out counter.jsonl' },
      },
      restore: {
        summary: "Replace an application's data with an export",
        examples: { 'Return to the saved data.': 'concordat app restore counter counter.jsonl' },
      },
      remove: {
        summary: 'Remove an application and its data',
        examples: { 'Remove an application that has data.': 'concordat app remove counter --force' },
      },
    },
  },
};
