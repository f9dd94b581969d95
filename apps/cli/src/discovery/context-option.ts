import { usageError } from '@concordat/tooling';
import { type Command } from 'commander';
import type { ContextChoice } from '../contexts/context-choice';
import { contextFlagOf, selectionOf } from '../contexts/selection';
import { type Session } from '../session';
import { fullNameOf } from '../commands/command-names';
import { PartOption } from './parts';

/**
 * Returns a function that loads the context that is selected now. A later `concordat context use` therefore does not
 * affect a running server. The function returns undefined if no context is selected, or if `--swarm` or `folder` (the
 * value of `--data`) names a local swarm.
 */
export function contextChooser(
  command: Command,
  session: Session,
  folder: string | undefined,
): () => Promise<ContextChoice | undefined> {
  const { swarm, swarmId, key } = command.opts<Partial<Record<'swarm' | 'swarmId' | 'key', string>>>();
  const isLocal = (swarm ?? swarmId ?? folder) !== undefined;
  if (isLocal && contextFlagOf(command) !== undefined)
    throw usageError(`pass either --context or ${folder === undefined ? '--swarm' : '--data'}, not both.`);
  const selection = isLocal ? undefined : selectionOf(command, session.env);
  let choice: ContextChoice | undefined;
  return async () => {
    if (selection === undefined) return undefined;
    return (choice ??= new (await import('../contexts/context-choice')).ContextChoice(selection, session, key));
  };
}

const accepting = new WeakSet<Command>();

/** Declares that a command reads `--context` itself, although it has no PartOption. */
export function acceptContext(command: Command): Command {
  accepting.add(command);
  return command;
}

/** Returns true if the command accepts `--context`, or has subcommands that may. */
export const takesContext = (command: Command): boolean =>
  command.commands.length > 0 ||
  accepting.has(command) ||
  command.options.some((option) => option instanceof PartOption);

/** Makes a command that uses no existing swarm reject `--context`, so that `lab bench` is not taken to measure that swarm. */
export function rejectContext(command: Command): void {
  if (takesContext(command)) return;
  command.hook('preAction', () => {
    if (contextFlagOf(command) !== undefined)
      throw usageError(`\`${fullNameOf(command)}\` uses no context: remove --context.`);
  });
}

/** Checks a required `--operator-key` after swarm discovery instead of before it, because a context can supply it. */
export function relaxOperatorKey(command: Command): void {
  const option = command.options.find(({ long, mandatory }) => mandatory && long === '--operator-key');
  if (option === undefined) return;
  option.makeOptionMandatory(false).description += ' (required unless the context has one)';
  command.hook('preAction', () => {
    if (command.getOptionValue('operatorKey') === undefined)
      throw usageError(`required option '${option.flags}' not specified`);
  });
}
