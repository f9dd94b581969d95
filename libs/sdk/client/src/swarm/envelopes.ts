import type { ClientSigner } from '@concordat/crypto';
import {
  CLIENT_CATEGORIES,
  type Envelope,
  type EpochTable,
  isShallowJson,
  METADATA_BYTES_MAX,
  type Request,
  VALUE_BYTES_MAX,
  wireLimits,
} from '@concordat/protocol';
import { onAbort } from './waiting';

/**
 * The size limits of one envelope. They are low because the certificate of every request contains the request's whole
 * envelope.
 */
const ENVELOPE_MAX = { requests: 100, bytes: 256 * 1024 };
/** The overhead in bytes of an envelope (an upper bound for the longest key and signature) and of each request. */
const HEAD_BYTES = { envelope: 1_024, request: 17 };
/**
 * The number of nonces reserved per millisecond. A client's first nonce is the current Unix time in ms multiplied by
 * this value. A restarted client with the same signing key therefore never reuses a nonce.
 */
const NUMBERS_PER_MS = 1_000n;
const OPENING_BRACE = 0x7b;

/** The options for submitting a request. All requests in one envelope have the same `wait` and `timeoutMs`. */
export interface SubmitOptions {
  /** True to wait for the decision, and false to wait only until a member has accepted the request. */
  readonly wait: boolean;
  readonly timeoutMs: number;
  /** The start of the call, from `performance.now()`. */
  readonly startMs: number;
  readonly signal: AbortSignal | undefined;
}

/** The outcome of an envelope, with the index of one request in it. */
export interface Placed<Outcome> {
  readonly outcome: Outcome;
  readonly index: number;
}

interface Waiting<Outcome> {
  readonly request: Request;
  readonly terms: SubmitOptions;
  readonly settle: (placed: Placed<Outcome>) => void;
  readonly fail: (reason: unknown) => void;
}

const isWellFormed = ({ value, metadata }: Request): boolean =>
  value.length <= VALUE_BYTES_MAX &&
  metadata.length <= METADATA_BYTES_MAX &&
  (metadata[0] ?? OPENING_BRACE) === OPENING_BRACE;

/**
 * Returns whether a request may share an envelope with other requests. One invalid request makes members reject the
 * whole envelope, so a request that might be invalid is sent alone.
 */
const isPlain = (request: Request): boolean =>
  request.category === 'state' ||
  ((CLIENT_CATEGORIES as readonly string[]).includes(request.category) &&
    isWellFormed(request) &&
    isShallowJson(request.value) &&
    isShallowJson(request.metadata));

/** Returns whether the client can determine locally that no honest member would execute this envelope. */
export const isInadmissible = ({ bytes, requests }: Envelope, table: EpochTable): boolean =>
  bytes.length > table.batchBytesMax || !requests.every(isWellFormed);

/** Signs the envelopes of one key. `extraBytes` is the most that it adds to the requests of an envelope. */
export type EnvelopeSigner = Pick<ClientSigner, 'signEnvelope'> & { readonly extraBytes?: number };

/** The nonce counter of one signing key. All code that signs with that key must share the counter. */
export interface Nonces {
  next: bigint;
}

/**
 * Returns a nonce counter that is derived from the current time, so that it starts higher than any nonce that the
 * signing key used earlier.
 */
export const noncesFrom = (nowMs: number): Nonces => ({ next: BigInt(nowMs) * NUMBERS_PER_MS });

/**
 * Combines requests into envelopes. Requests that are made in the same event-loop iteration and have equal options
 * share one envelope, which is signed and submitted once.
 */
export class Envelopes<Outcome> {
  private readonly groups = new Map<unknown, Waiting<Outcome>[]>();
  private readonly requestsMax: number;
  private readonly bytesMax: number;

  constructor(
    private readonly signer: EnvelopeSigner,
    table: EpochTable,
    private readonly nonces: Nonces,
    /** Submits an envelope. It is called in nonce order. */
    private readonly submit: (envelope: Envelope, terms: SubmitOptions) => Promise<Outcome>,
    /** Schedules a callback for the end of the current event-loop iteration. */
    private readonly afterTurn = (flush: () => void): void => void setTimeout(flush, 0),
  ) {
    this.requestsMax = Math.min(ENVELOPE_MAX.requests, table.batchRequestsMax, table.nonceWindow);
    this.bytesMax = Math.min(ENVELOPE_MAX.bytes, wireLimits(table).envelopeBytesMax) - (signer.extraBytes ?? 0);
  }

  /**
   * Queues a request, and resolves with its envelope's outcome. Rejects if signing or submitting fails, or with the
   * signal's reason. With `isAlone`, the request shares its envelope with no other.
   */
  add(request: Request, terms: SubmitOptions, isAlone = false): Promise<Placed<Outcome>> {
    if (this.groups.size === 0) this.afterTurn(() => this.signAll());
    const key = !isAlone && isPlain(request) ? `${String(terms.wait)} ${String(terms.timeoutMs)}` : request;
    const group = this.groups.get(key) ?? [];
    this.groups.set(key, group);
    return new Promise((settle, fail) => group.push({ request, terms, settle, fail }));
  }

  private signAll(): void {
    const groups = [...this.groups.values()];
    this.groups.clear();
    for (const group of groups) {
      let part: Waiting<Outcome>[] = [];
      let bytes = HEAD_BYTES.envelope;
      for (const waiting of group) {
        const { request, terms, fail } = waiting;
        if (terms.signal?.aborted === true) {
          fail(terms.signal.reason);
          continue;
        }
        const size = HEAD_BYTES.request + request.proposer.length + request.value.length + request.metadata.length;
        if (part.length === this.requestsMax || bytes + size > this.bytesMax) {
          this.signAndDeliver(part);
          [part, bytes] = [[], HEAD_BYTES.envelope];
        }
        part.push(waiting);
        bytes += size;
      }
      this.signAndDeliver(part);
    }
  }

  private signAndDeliver(part: readonly Waiting<Outcome>[]): void {
    const [first] = part;
    if (first === undefined) return;
    let envelope: Envelope;
    try {
      envelope = this.signer.signEnvelope({
        firstNonce: this.nonces.next,
        requests: part.map(({ request }) => request),
      });
    } catch (thrown) {
      if (part.length === 1) first.fail(thrown);
      else for (const one of part) this.signAndDeliver([one]);
      return;
    }
    this.nonces.next += BigInt(part.length);
    void this.deliver(envelope, first.terms, part);
  }

  /** Submits the envelope, and aborts the submission once every caller has aborted. */
  private async deliver(envelope: Envelope, terms: SubmitOptions, part: readonly Waiting<Outcome>[]): Promise<void> {
    // Creating a signal is slow, and most calls have none of their own.
    const abandoned = part.every(({ terms: { signal } }) => signal !== undefined) ? new AbortController() : undefined;
    let callers = part.length;
    const listeners = part.map(({ terms: { signal }, fail }) =>
      onAbort(signal, () => {
        fail(signal?.reason);
        if (--callers === 0) abandoned?.abort();
      }),
    );
    try {
      const outcome = await this.submit(envelope, { ...terms, signal: abandoned?.signal });
      for (const [index, { settle }] of part.entries()) settle({ outcome, index });
    } catch (thrown) {
      for (const { fail } of part) fail(thrown);
    } finally {
      for (const forget of listeners) forget();
    }
  }
}
