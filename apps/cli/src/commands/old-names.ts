import { Command } from 'commander';
import { type Register } from '../session';

const moved = (from: string, to: string, names: readonly string[]): [string, string][] =>
  names.map((name) => [`${from} ${name}`.trim(), `${to} ${name}`]);

/** The names that commands had in a release, each with its current name. They keep working, but no help lists them. */
export const OLD_NAMES: ReadonlyMap<string, string> = new Map([
  ...moved('party', 'client', ['grant', 'invite', 'request', 'update', 'refresh']),
  ...moved('party', 'client', ['replace-key', 'uninvite', 'remove-person']),
  ...moved('state', 'client', ['quota', 'close', 'open']),
  ...moved('', 'member', ['join', 'leave', 'rotate', 'prove-key', 'reputation', 'isolate', 'release']),
  ...moved('', 'member', ['upgrade', 'what-if', 'add-node', 'replace-node', 'prune']),
  ...moved('', 'operator', ['change', 'snapshot', 'sign-succession']),
  ...moved('', 'guard', ['appoint', 'override', 'protect']),
  ...moved('', 'proposal', ['get', 'history', 'why']),
  ...moved('', 'audit', ['log', 'evidence', 'epochs', 'swarm-key']),
  ...moved('', 'setup', ['key', 'provision', 'genesis', 'nats-config', 'secrets', 'fetch-broker']),
  ...moved('', 'lab', ['demo', 'attack', 'simulate', 'bench', 'req']),
  ['propose', 'proposal submit'],
  ['succeed', 'operator sign-succession'],
  ['ticket ask', 'ticket request'],
]);

/** Returns the command with a full name such as `member join`, or `root` for ''. Throws if it does not exist. */
export function commandAt(root: Command, name: string): Command {
  if (name === '') return root;
  return name.split(' ').reduce((parent, word) => {
    const command = parent.commands.find((each) => each.name() === word);
    if (command === undefined) throw new Error(`${name} is not a command`);
    return command;
  }, root);
}

/** Returns the full name of a command, without `concordat`. */
export const fullNameOf = (command: Command): string =>
  command.parent === null ? '' : `${fullNameOf(command.parent)} ${command.name()}`.trim();

/**
 * Mounts the command `name`, which `registers` define, under an old name. A command has only one parent, so the
 * definition runs a second time. An action can tell from its command's parent under which name it was called.
 */
export const registerOldName =
  (oldName: string, name: string, registers: readonly Register[]): Register =>
  (program, session) => {
    const scratch = new Command().copyInheritedSettings(program);
    for (const register of registers) register(scratch, session);
    const words = oldName.split(' ');
    const command = commandAt(scratch, name).name(words.pop() ?? '');
    commandAt(program, words.join(' ')).addCommand(command, { hidden: true });
  };
