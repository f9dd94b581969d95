import { BALLOT_DURATION_MAX_MS } from '@concordat/ballots';

const MIB = 1 << 20;

/** What keeps ballots small enough for a state that is written down at every checkpoint (Spec §9.10). */
export const BALLOT_BOUNDS = {
  /** Members that can share a key. */
  membersMax: 128,
  /** Bytes of a batch that hold a part of a dealing, and a vote. */
  batchBytesMin: 16 * 1024,
  /** Ballots whose result is still to come. */
  unfinishedMax: 16,
  /** Ballots in all: the oldest finished ones go. */
  ballotsMax: 64,
  /** Bytes that one ballot may come to. */
  ballotBytesMax: 2 * MIB,
  /** Bytes that all ballots together may come to. */
  bytesMax: 4 * MIB,
  durationMaxMs: BALLOT_DURATION_MAX_MS,
  /** The same for values that all members must approve: who asks long questions does not keep anybody from that, nor the other way round. */
  approvals: { unfinishedMax: 16, ballotsMax: 32, bytesMax: MIB, durationMaxMs: 120_000 },
  /** So long after its end a ballot that came to no result makes room for others. */
  patienceMs: 7 * 24 * 3_600_000,
} as const;
