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

/** A read that members can answer without ordering it. Its result depends only on the state and the reader. */
export type UnorderedRead = OperationWith<{ read: 'unordered' }>;

export const isUnorderedRead = (operation: StateOperation): operation is UnorderedRead => NAMES.has(operation.op);

/** Reads of one caller, which are answered at one revision. */
export interface ReadQuestion {
  readonly nonce: Digest;
  readonly reads: readonly UnorderedRead[];
  /** The id of the client for which the results are filtered (Spec §17.7). */
  readonly reader?: string;
}

/** Returns the field `reader` of a question, which canonical JSON requires to be absent rather than undefined. */
export const readerField = (reader: string | undefined): { readonly reader?: string } =>
  reader === undefined ? {} : { reader };

/**
 * Creates a question for reads that have already begun. The new random nonce proves that a member answered after this
 * call, so a read must never join an existing question.
 */
export const createReadQuestion = (
  reads: readonly UnorderedRead[],
  randomBytes: (length: number) => Uint8Array,
  reader?: string,
): ReadQuestion => ({ nonce: digestOfBytes(randomBytes(NONCE_BYTES)), reads, ...readerField(reader) });
