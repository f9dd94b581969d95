import {
  asciiBytes,
  noOutcomes,
  OUTCOME_NAMES,
  OUTCOMES,
  pooledBytes,
  Reader,
  Writer,
  type Outcome,
} from '@concordat/protocol';
import { type DecisionRecord } from '@concordat/records';
import type { BlockLocation } from './block-location';
import type { Gap } from './gaps';
import { countBlock, type BlockCounts, type DecisionStatistics } from '../statistics';

/** The indexed fields of an envelope. */
export interface IndexedEnvelope {
  readonly signerKey: string;
  readonly firstNonce: bigint;
  readonly sequence: number;
  /** The index of the envelope in its batch. */
  readonly envelopeIndex: number;
  /** One Outcome per request. */
  readonly outcomes: Uint8Array;
}

/** The indexed fields of a block. */
export interface IndexedBlock {
  readonly sequence: number;
  readonly location: BlockLocation;
  readonly envelopes: readonly IndexedEnvelope[];
  readonly counts: BlockCounts;
}

/** The index's summary of all blocks. */
export interface IndexHead {
  /** The sequence of the last indexed block. */
  readonly lastSequence: number;
  readonly requests: DecisionStatistics['requests'];
  readonly durations: DecisionStatistics['durations'];
}

/** Extracts the indexed fields from a decision. */
export function indexedBlock(record: DecisionRecord, location: BlockLocation): IndexedBlock {
  const { sequence } = record;
  let first = 0;
  const envelopes = (record.batch?.envelopes ?? []).map(({ signerKey, firstNonce, summary }, envelopeIndex) => {
    const outcomes = record.outcomes.slice(first, (first += summary.count));
    return { signerKey, firstNonce, sequence, envelopeIndex, outcomes };
  });
  return { sequence, location, envelopes, counts: countBlock(record) };
}

/**
 * The key prefixes of the index. An envelope in which at least one request was decided has its own entry. An
 * envelope without a decided request, such as a repeat, is indexed only by its signer and first nonce, so that all its
 * repeats use one entry. A leader can order an old envelope any number of times, and those repeats must not grow the
 * index or overwrite the entry of the decided envelope.
 */
const SPACE = {
  block: 0x62,
  copies: 0x63,
  decided: 0x64,
  gap: 0x67,
  head: 0x6d,
  other: 0x6f,
  pruned: 0x70,
  view: 0x76,
  distrust: 0x78,
} as const;

/** Returns true if at least one of the envelope's requests has the outcome `decided`. */
const decidedAny = ({ outcomes }: IndexedEnvelope): boolean => outcomes.includes(OUTCOMES.decided);

/** The key of the IndexHead. */
export const HEAD_KEY = Uint8Array.of(SPACE.head);
/** If this key is present, the index must be rebuilt. */
export const DISTRUST_KEY = Uint8Array.of(SPACE.distrust);
/** Present if the index may lack requests of deleted blocks. Its value is a sequence below which the index has none. */
export const PRUNED_KEY = Uint8Array.of(SPACE.pruned);
/** The key ranges of all envelopes. */
export const ENVELOPE_KEYS = [SPACE.decided, SPACE.other].map((space) => ({
  gt: Uint8Array.of(space),
  lt: Uint8Array.of(space + 1),
}));
export const encodeSequence = (sequence: number): Uint8Array => new Writer(8).u64(sequence).bytes();
/** Decodes the value of PRUNED_KEY, or the sequence with which an envelope's entry starts. */
export const decodeSequence = (value: Uint8Array): number => new Reader(value).u64();
/** Returns the database key for the backup copy of a named counter. */
export const copyKey = (name: string): Uint8Array => new Writer(64).u8(SPACE.copies).raw(asciiBytes(name)).bytes();
/** Returns the key under which a block's location is stored. */
export const blockKey = (sequence: number): Uint8Array => new Writer(9).u8(SPACE.block).u64(sequence).bytes();
/** Returns the key under which a view's count of decided requests is stored. */
export const viewKey = (view: number): Uint8Array => new Writer(9).u8(SPACE.view).u64(view).bytes();
/** The key range of all views. */
export const VIEW_KEYS = { gte: Uint8Array.of(SPACE.view), lt: Uint8Array.of(SPACE.view + 1) } as const;

const noncePrefix = (space: number, signerKey: string, nonce: bigint): Writer =>
  new Writer(pooledBytes(signerKey.length + 20)).u8(space).raw(asciiBytes(signerKey)).u8(0).bigU64(nonce);

/** Returns the key of an envelope's entry. */
export function envelopeKey(envelope: IndexedEnvelope): Uint8Array {
  const { signerKey, firstNonce, sequence, envelopeIndex } = envelope;
  if (!decidedAny(envelope)) return noncePrefix(SPACE.other, signerKey, firstNonce).bytes();
  return noncePrefix(SPACE.decided, signerKey, firstNonce).u64(sequence).u16(envelopeIndex).bytes();
}

/**
 * Returns the key range of a signer's envelopes whose first nonce is at most `nonce`. If `decided` is true, the range
 * covers the envelopes with at least one decided request; otherwise it covers the remaining envelopes.
 */
export function envelopeKeysUpTo(
  signerKey: string,
  nonce: bigint,
  decided: boolean,
): { gte: Uint8Array; lte: Uint8Array } {
  const space = decided ? SPACE.decided : SPACE.other;
  const end = noncePrefix(space, signerKey, nonce);
  return {
    gte: noncePrefix(space, signerKey, 0n).bytes(),
    lte: (decided ? end.u64(Number.MAX_SAFE_INTEGER).u16(0xffff) : end).bytes(),
  };
}

/** Encodes an envelope's entry. If all outcomes are equal, which is the usual case, they are stored as one byte. */
export function encodeEnvelopeEntry({ sequence, envelopeIndex, outcomes }: IndexedEnvelope): Uint8Array {
  const alike = outcomes.every((outcome) => outcome === outcomes[0]);
  const writer = new Writer(13).u64(sequence).u16(envelopeIndex).u16(outcomes.length);
  return writer.raw(alike ? outcomes.slice(0, 1) : outcomes).bytes();
}

/** Decodes an envelope's entry. The key starts with the key space, the signer and the first nonce. */
export function decodeEnvelopeEntry(signerKey: string, key: Uint8Array, value: Uint8Array): IndexedEnvelope {
  const firstNonce = new Reader(key.subarray(1 + signerKey.length + 1)).bigU64();
  const reader = new Reader(value);
  const sequence = reader.u64();
  const envelopeIndex = reader.u16();
  const count = reader.u16();
  const written = reader.raw(reader.left);
  const outcomes = written.length === 1 ? new Uint8Array(count).fill(written[0] ?? 0) : written;
  return { signerKey, firstNonce, sequence, envelopeIndex, outcomes };
}

/** Returns the outcome of the request with a nonce, or undefined if the envelope does not contain that nonce. */
export function outcomeOf({ firstNonce, outcomes }: IndexedEnvelope, nonce: bigint): Outcome | undefined {
  const index = nonce - firstNonce;
  if (index < 0n || index >= BigInt(outcomes.length)) return undefined;
  return outcomes[Number(index)] as Outcome | undefined;
}

export const encodeLocation = ({ segment, offset, length }: BlockLocation): Uint8Array =>
  new Writer(20).u64(segment).u64(offset).u32(length).bytes();

export function decodeLocation(value: Uint8Array): BlockLocation {
  const reader = new Reader(value);
  return { segment: reader.u64(), offset: reader.u64(), length: reader.u32() };
}

/** Encodes a view's entry. `rank` orders the views by their first decision. */
export const encodeView = (decided: number, rank: number): Uint8Array => new Writer(16).u64(decided).u64(rank).bytes();

export function decodeView(key: Uint8Array, value: Uint8Array): { view: number; decided: number; rank: number } {
  const reader = new Reader(value);
  return { view: new Reader(key.subarray(1)).u64(), decided: reader.u64(), rank: reader.u64() };
}

/** Returns the key of the gap that starts at `from`. */
export const gapKey = (from: number): Uint8Array => new Writer(9).u8(SPACE.gap).u64(from).bytes();
/** The key range of all gaps. */
export const GAP_KEYS = { gte: Uint8Array.of(SPACE.gap), lt: Uint8Array.of(SPACE.gap + 1) } as const;
/** Returns the key range of the blocks below a sequence. */
export const blockKeysBelow = (sequence: number): { gte: Uint8Array; lt: Uint8Array } => ({
  gte: Uint8Array.of(SPACE.block),
  lt: blockKey(sequence),
});

/** Encodes the value of a gap's entry: its last sequence. */
export const encodeGapEnd = ({ through }: Gap): Uint8Array => new Writer(8).u64(through).bytes();

export const decodeGapEntry = (key: Uint8Array, value: Uint8Array): Gap => ({
  from: new Reader(key.subarray(1)).u64(),
  through: new Reader(value).u64(),
});

export function encodeHead({ lastSequence, requests, durations }: IndexHead): Uint8Array {
  const writer = new Writer(64).u64(lastSequence);
  for (const name of OUTCOME_NAMES) writer.u64(requests[name]);
  return writer.u64(durations.sumMs).u64(durations.count).bytes();
}

export function decodeHead(value: Uint8Array): IndexHead {
  const reader = new Reader(value);
  const lastSequence = reader.u64();
  const requests = noOutcomes();
  for (const name of OUTCOME_NAMES) requests[name] = reader.u64();
  return { lastSequence, requests, durations: { sumMs: reader.u64(), count: reader.u64() } };
}
