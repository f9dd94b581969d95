import { type Command } from 'commander';
import { loadCommandsFor } from '../commands/command-table';
import { Output } from '../output/output';
import { createProgram } from '../program';
import { type Register, Session } from '../session';
import { CapturedSurroundings } from './captured';

/** Creates the real program, but with actions that fail instead of running. */
export function inertProgram(registers: readonly Register[]): Command {
  const surroundings = new CapturedSurroundings();
  const session = new Session(new Output(surroundings, false));
  session.action = () => () => Promise.reject(new Error('the action must not run'));
  return createProgram(session, registers);
}

/** Parses a command line without running it, and returns the selected command. Rejects if the line is invalid. */
export async function parsed(args: readonly string[]): Promise<Command> {
  const program = inertProgram(await loadCommandsFor(args));
  return new Promise((resolve, reject) => {
    // This hook runs after commander has validated the command line, and before swarm discovery. It throws to stop the
    // program there.
    program.hook('preAction', (_, command) => {
      resolve(command);
      throw new Error('parsed');
    });
    program.parseAsync(args, { from: 'user' }).catch(reject);
  });
}

/** Returns all commands that the help lists, except `help`. */
export const visibleBelow = (parent: Command): Command[] =>
  parent
    .createHelp()
    .visibleCommands(parent)
    .filter((command) => command.name() !== 'help')
    .flatMap((command) => [command, ...visibleBelow(command)]);
