import {
  ZERO_DIGEST,
  type CheckpointContent,
  type Digest,
  type DraftOf,
  type Sequence,
  type View,
} from '@concordat/protocol';

/** Returns a checkpoint's content whose state digest repeats one hexadecimal digit. */
export const contentOf = (digit: string): CheckpointContent => ({
  stateDigest: digit.repeat(64) as Digest,
  boundary: 0 as Sequence,
  nextTableHash: ZERO_DIGEST,
});

/** Returns the STATUS of a member without work that has executed `sequence`. */
export const statusAt = (sequence: number, change: Partial<DraftOf<'status'>> = {}): DraftOf<'status'> => ({
  kind: 'status',
  view: 0 as View,
  sequence: sequence as Sequence,
  promisedView: 0 as View,
  stableSequence: 0 as Sequence,
  oldestSequence: 1 as Sequence,
  headDigest: ZERO_DIGEST,
  slots: [],
  waiting: [],
  viewChangesHeld: [],
  unheard: [],
  ...change,
});
