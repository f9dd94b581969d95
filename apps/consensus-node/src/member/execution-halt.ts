import { type ExecutionFailure } from '@concordat/consensus';

/** Why a member has stopped executing. It stays up, but takes no part in the swarm until its next start (Spec §9.4). */
export interface ExecutionHalt {
  readonly sequence: number;
  /** True if the member has executed this sequence in an earlier run, and so stores decisions that its state lacks. */
  readonly wasExecuted: boolean;
  /** The cause and the next step. Anonymous callers may see it. */
  readonly message: string;
}

/** Describes a failure. `lastStored` is the last sequence in the member's decision store. */
export function executionHalt({ sequence, message }: ExecutionFailure, lastStored: number): ExecutionHalt {
  const wasExecuted = lastStored >= sequence;
  const advice = wasExecuted
    ? `An earlier run executed up to sequence ${lastStored}, so a snapshot would lack acknowledged writes: start the earlier build or a corrected one`
    : 'Save a snapshot, and start a corrected build';
  return {
    sequence,
    wasExecuted,
    message: `${message}, so the member has halted. ${advice}; see "A bug in execution" in the operator's manual`,
  };
}

/**
 * Returns an exception for the log, without the users' data that its message may quote. Parsers report their input in a
 * SyntaxError, not always between quotation marks.
 */
export function withoutInput(thrown: unknown): Error {
  const { name, message, stack = '' } = thrown instanceof Error ? thrown : new Error(`a ${typeof thrown} was thrown`);
  const safe = name === 'SyntaxError' ? '[omitted]' : message.replace(/["'`].*["'`]/s, '[omitted]');
  const frames = stack.includes(message) ? stack.slice(stack.indexOf(message) + message.length) : '';
  return Object.assign(new Error(safe), { stack: `${name}: ${safe}${frames}` });
}
