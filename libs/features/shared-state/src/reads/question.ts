import { digestOfBytes, type Digest } from '@concordat/protocol';
import type { StateOperation } from '../requests';

/** The limits of unordered reads (Spec §14.10). */
export const READ_BOUNDS = {
  /** The maximum number of reads in one question, and in all questions of one round. */
  reads: 256,
  /** The maximum number of questions in one round. Every caller of a round receives one digest per question. */
  questions: 32,
} as const;

const NONCE_BYTES = 32;

/** Budgets and pending changes are missing, because their results depend on log time. */
const UNORDERED_READS = [
  'get',
  'list',
  'get_lock',
  'get_ticket',
  'get_arguments',
  'find_ticket',
  'list_tickets',
  'get_policy',
  'list_policies',
  'list_halts',
] as const;
const NAMES: ReadonlySet<string> = new Set(UNORDERED_READS);

/** A read that members can answer without ordering it. Its result does not depend on the caller. */
export type UnorderedRead = Extract<StateOperation, { op: (typeof UNORDERED_READS)[number] }>;

export const isUnorderedRead = (operation: StateOperation): operation is UnorderedRead => NAMES.has(operation.op);

/** Reads of one caller, which are answered at one revision. */
export interface ReadQuestion {
  readonly nonce: Digest;
  readonly reads: readonly UnorderedRead[];
}

/**
 * Creates a question for reads that have already begun. The new random nonce proves that a member answered after this
 * call, so a read must never join an existing question.
 */
export const createReadQuestion = (
  reads: readonly UnorderedRead[],
  randomBytes: (length: number) => Uint8Array,
): ReadQuestion => ({ nonce: digestOfBytes(randomBytes(NONCE_BYTES)), reads });
