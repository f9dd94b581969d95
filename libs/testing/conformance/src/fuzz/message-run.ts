import { createEd25519Suite, inflate, nativeHash, nodeBackend, type MessageVerifier } from '@concordat/crypto';
import {
  decodeEnvelope,
  decodePayload,
  decodeTransportFrame,
  encodeEnvelopeBody,
  encodeMessage,
  equalBytes,
  errorMessage,
  isRejection,
  LayoutError,
  portableHash,
  unlessError,
  unpackFrame,
  Writer,
  type Authentic,
  type Rejection,
  type Verified,
} from '@concordat/protocol';
import type { GoldenSample, GoldenSwarm } from './golden-swarm';
import { MessageFuzzer, type FuzzedMessage } from './messages';

/** The result counts for the messages derived from one golden file. */
export interface MessageCounts extends Record<string, number> {
  made: number;
  decoded: number;
  accepted: number;
}

/** Two message verifiers for the same swarm that use different hash and signature libraries. */
type Pair = readonly [MessageVerifier, MessageVerifier];

const pairOf = (swarm: GoldenSwarm): Pair => [
  swarm.messageVerifier(nativeHash, createEd25519Suite()),
  swarm.messageVerifier(portableHash, createEd25519Suite(nodeBackend())),
];

/** Decodes and re-encodes a message. Returns the re-encoded and the expected bytes, or undefined if decoding fails. */
function decodedMessage(bytes: Uint8Array, { limits }: GoldenSwarm): readonly [Uint8Array, Uint8Array] | undefined {
  const frame = decodeTransportFrame(bytes, limits);
  if (isRejection(frame)) return undefined;
  const plain = unpackFrame(frame, inflate);
  if (isRejection(plain)) return undefined;
  const message = decodePayload(nativeHash, plain, limits);
  if (isRejection(message)) return undefined;
  // Re-encoding a compressed message must produce the uncompressed form of the message. That form has a different first
  // byte, and contains the decompressed payload.
  const head = bytes.subarray(1, bytes.length - frame.payload.length - (frame.inflatedBytes === undefined ? 0 : 4));
  return [encodeMessage(message), new Writer().u8(1).raw(head).raw(plain.payload).bytes()];
}

function decodedEnvelope(bytes: Uint8Array, { limits }: GoldenSwarm): readonly [Uint8Array, Uint8Array] | undefined {
  return unlessError(LayoutError, () => {
    const envelope = decodeEnvelope(nativeHash, bytes, limits);
    return [new Writer().raw(encodeEnvelopeBody(envelope)).short(envelope.signature).bytes(), bytes];
  });
}

const formatVerdict = (verdict: Verified | Authentic | Rejection): string =>
  isRejection(verdict) ? `${verdict.code}: ${verdict.reason}` : 'accepted';

/**
 * Decodes and verifies fuzzed messages. Throws if the code under test throws, if two verifiers disagree, or if
 * re-encoding changes the bytes.
 */
export class MessageRun {
  readonly counts = new Map<string, MessageCounts>();
  /** The number of rejected messages, by rejection code. */
  readonly refusals = new Map<string, number>();
  private readonly fuzzer: MessageFuzzer;
  private readonly messageVerifiers: ReadonlyMap<GoldenSwarm, Pair>;

  constructor(seed: number, samples: readonly GoldenSample[]) {
    this.fuzzer = new MessageFuzzer(seed, samples);
    this.messageVerifiers = new Map(
      [...new Set(samples.map(({ swarm }) => swarm))].map((swarm) => [swarm, pairOf(swarm)]),
    );
  }

  check(index: number): void {
    const fuzzed = this.fuzzer.at(index);
    try {
      this.verify(fuzzed);
    } catch (cause) {
      const reason = errorMessage(cause);
      throw new Error(`${fuzzed.sample.name}: ${reason}: ${fuzzed.bytes.toHex()}`, { cause });
    }
  }

  private verify({ sample: { name, sort, swarm }, bytes }: FuzzedMessage): void {
    const counts = this.counts.getOrInsertComputed(name, () => ({ made: 0, decoded: 0, accepted: 0 }));
    counts.made++;
    const decoded = sort === 'message' ? decodedMessage(bytes, swarm) : decodedEnvelope(bytes, swarm);
    if (decoded !== undefined) {
      counts.decoded++;
      if (!equalBytes(...decoded)) throw new Error(`is re-encoded differently, as ${decoded[0].toHex()}`);
    }
    const verdicts = this.messageVerifiers
      .get(swarm)!
      .map((messageVerifier) =>
        sort === 'message' ? messageVerifier.verify(bytes) : messageVerifier.verifyEnvelopeBytes(bytes),
      );
    const [first, second] = verdicts.map(formatVerdict);
    if (first !== second) throw new Error(`one verifier returned ${String(first)}, the other ${String(second)}`);
    const [verdict] = verdicts;
    if (isRejection(verdict)) this.refusals.set(verdict.code, (this.refusals.get(verdict.code) ?? 0) + 1);
    else {
      counts.accepted++;
      if (decoded === undefined) throw new Error('is accepted, but does not decode');
    }
  }
}
