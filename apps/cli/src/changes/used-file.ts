import { type OperatorChange } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { cellText, CliError, EXIT, shellWord } from '@concordat/tooling';
import { appliedText } from './change-text';

/**
 * Returns what has undone an applied change, if anything. Members refuse an approval if another approved change has
 * replaced its effect. These effects can also end without one, as when a single operator or a policy halts tickets.
 */
async function undoing(swarm: StateClient, change: OperatorChange, timeoutMs: number): Promise<string | undefined> {
  if (change.kind !== 'state') return undefined;
  const { op, scope, name = '', app, id } = change.request as Readonly<Record<string, string | undefined>>;
  const limits = { timeoutMs };
  if (op === 'halt' || op === 'resume') {
    const isHalted = (await swarm.tickets.halts(limits)).some((halt) => halt.scope === scope && halt.name === name);
    if (isHalted !== (op === 'halt')) return isHalted ? 'the tickets are halted again' : 'that halt has ended';
  }
  if (op === 'pause_app' || op === 'resume_app') {
    const isPaused = (await swarm.apps.get(String(app), limits)).status === 'paused';
    if (isPaused !== (op === 'pause_app')) return `${cellText(app)} is ${isPaused ? 'paused again' : 'not paused now'}`;
  }
  if (op === 'revoke_client' && (await swarm.clients.get(String(id), limits))?.state === 'admitted')
    return 'the client is admitted again';
  return undefined;
}

/** Returns the error that ends the submission of a file whose change was applied earlier. */
export async function usedFileError(
  swarm: StateClient,
  { file, id, change }: { readonly file: string; readonly id: string; readonly change: OperatorChange },
  timeoutMs: number,
): Promise<CliError> {
  const { applied } = await swarm.changes.get(id, { timeoutMs });
  const undone = await undoing(swarm, change, timeoutMs);
  const earlier = applied === null ? `change ${id} has already been applied` : appliedText(applied);
  const advice = `${shellWord(file)} works only once: to make the change again, write a new file with --out.`;
  return undone === undefined
    ? new CliError(EXIT.done, 'ALREADY_APPLIED', `Nothing changed: ${earlier}. ${advice}`)
    : new CliError(EXIT.no, 'STALE_APPROVAL', `nothing changed: ${earlier}, but ${undone}. ${advice}`);
}
