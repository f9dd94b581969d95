import { digestOfBytes, type Digest } from '@concordat/protocol';
import { operationNames, type OperationWith } from '../operations/table';
import type { StateOperation } from '../requests';

/** The limits of unordered reads (Spec §14.10). */
export const READ_BOUNDS = {
  /** The maximum number of reads in one question, and in all questions of one round. */
  reads: 256,
  /** The maximum number of questions in one round. Every caller of a round receives one digest per question. */
  questions: 32,
} as const;

const NONCE_BYTES = 32;

const NAMES: ReadonlySet<string> = new Set(operationNames(({ read }) => read === 'unordered'));

/** A read that members can answer without ordering it. Its result does not depend on the caller. */
export type UnorderedRead = OperationWith<{ read: 'unordered' }>;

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
