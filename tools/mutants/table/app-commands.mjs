import { patch, test } from './build.mjs';

const COMMANDS = 'cli/commands/coordination/app';
const CODE_TEXT = 'cli/applications/code-text';

/** Mutants of the commands that deploy, review and remove applications. */
export const APP_COMMANDS = [
  {
    name: 'remote-app-is-open-by-default',
    section: '19',
    rule: 'Only on a local swarm may anybody call an application by default.',
    patches: [patch('cli/applications/deploy', 'target.readyFolder === undefined', 'false')],
    killers: [test(COMMANDS, 'requires the callers of a new application unless the swarm is local')],
  },
  {
    name: 'app-upgrade-drops-callers',
    section: '19',
    rule: 'An upgrade keeps the callers unless the operator lists others.',
    patches: [patch('cli/applications/deploy', 'before?.callers', "(before && 'anybody')")],
    killers: [test(COMMANDS, 'sorts the clients, and keeps the terms that an upgrade omits')],
  },
  {
    name: 'app-data-removed-unconfirmed',
    section: '19',
    rule: "The command deletes an application's data only after a confirmation.",
    patches: [patch('cli/applications/remove', 'options.force !== true', 'false')],
    killers: [test(COMMANDS, 'loses its data only with --force')],
  },
  {
    name: 'app-result-controls-terminal',
    section: '19',
    rule: "An application's result cannot control a terminal.",
    patches: [patch('cli/applications/invoke', 'session.output.displayed(', 'String(')],
    killers: [test(COMMANDS, 'cannot control the terminal with a result or an error')],
  },
  {
    name: 'app-code-hides-from-reviewer',
    section: '19',
    rule: 'A terminal shows every character of the code that an operator reviews.',
    patches: [patch(CODE_TEXT, 'surroundings.outIsTerminal !== true', 'true')],
    killers: [test(CODE_TEXT)],
  },
];
