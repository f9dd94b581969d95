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

/** Requests in one envelope, and its bytes: each of their certificates carries all of it. */
const ENVELOPE_MAX = { requests: 100, bytes: 256 * 1024 };
/** Beside values and metadata: of an envelope with the longest key and signature, generously, and of each request. */
const HEAD_BYTES = { envelope: 1_024, request: 17 };
/** Numbers that a client has for each millisecond since 1970: a key that is used again begins above all that it used. */
const NUMBERS_PER_MS = 1_000n;
const OPENING_BRACE = 0x7b;

/** How a request is to be handed in; of an envelope, how all of its requests are. */
export interface Terms {
  /** For the decision, or only until a member has taken it. */
  readonly wait: boolean;
  readonly timeoutMs: number;
  /** Of the call, by `performance.now()`. */
  readonly startMs: number;
  readonly signal: AbortSignal | undefined;
}

/** What became of an envelope, and the place of one request in it. */
export interface Placed<Outcome> {
  readonly outcome: Outcome;
  readonly index: number;
}

interface Waiting<Outcome> {
  readonly request: Request;
  readonly terms: Terms;
  readonly settle: (placed: Placed<Outcome>) => void;
  readonly fail: (reason: unknown) => void;
}

const isWellFormed = ({ value, metadata }: Request): boolean =>
  value.length <= VALUE_BYTES_MAX &&
  metadata.length <= METADATA_BYTES_MAX &&
  (metadata[0] ?? OPENING_BRACE) === OPENING_BRACE;

/** Members refuse an envelope as a whole: a request that they may refuse shares none. */
const isPlain = (request: Request): boolean =>
  request.category === 'state' ||
  ((CLIENT_CATEGORIES as readonly string[]).includes(request.category) &&
    isWellFormed(request) &&
    isShallowJson(request.value) &&
    isShallowJson(request.metadata));

/** Whether the client can tell by itself that no correct member executes these proposals. */
export const isInadmissible = ({ bytes, requests }: Envelope, table: EpochTable): boolean =>
  bytes.length > table.batchBytesMax || !requests.every(isWellFormed);

/** The numbers of one key. All that signs with the key shares them. */
export interface Nonces {
  next: bigint;
}

/** Above all that the key used before that time. */
export const noncesFrom = (nowMs: number): Nonces => ({ next: BigInt(nowMs) * NUMBERS_PER_MS });

/** Puts what is proposed in one turn, on the same terms, into one envelope: it has one signature, and is handed in once. */
export class Envelopes<Outcome> {
  private readonly groups = new Map<unknown, Waiting<Outcome>[]>();
  private readonly requestsMax: number;
  private readonly bytesMax: number;

  constructor(
    private readonly signer: ClientSigner,
    table: EpochTable,
    private readonly nonces: Nonces,
    /** Is called in the order of the nonces. */
    private readonly handIn: (envelope: Envelope, terms: Terms) => Promise<Outcome>,
    /** Calls back when the turn is over. */
    private readonly afterTurn = (seal: () => void): void => void setTimeout(seal, 0),
  ) {
    this.requestsMax = Math.min(ENVELOPE_MAX.requests, table.batchRequestsMax, table.nonceWindow);
    this.bytesMax = Math.min(ENVELOPE_MAX.bytes, wireLimits(table).envelopeBytesMax);
  }

  /** Rejects when the request cannot be signed, with the signal's reason, and with what handing it in does. */
  add(request: Request, terms: Terms): Promise<Placed<Outcome>> {
    if (this.groups.size === 0) this.afterTurn(() => this.sealAll());
    const key = isPlain(request) ? `${String(terms.wait)} ${String(terms.timeoutMs)}` : request;
    const group = this.groups.get(key) ?? [];
    this.groups.set(key, group);
    return new Promise((settle, fail) => group.push({ request, terms, settle, fail }));
  }

  private sealAll(): void {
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
        const size = HEAD_BYTES.request + request.value.length + request.metadata.length;
        if (part.length === this.requestsMax || bytes + size > this.bytesMax) {
          this.seal(part);
          [part, bytes] = [[], HEAD_BYTES.envelope];
        }
        part.push(waiting);
        bytes += size;
      }
      this.seal(part);
    }
  }

  private seal(part: readonly Waiting<Outcome>[]): void {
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
      else for (const one of part) this.seal([one]);
      return;
    }
    this.nonces.next += BigInt(part.length);
    void this.deliver(envelope, first.terms, part);
  }

  /** For as long as one of the callers waits. */
  private async deliver(envelope: Envelope, terms: Terms, part: readonly Waiting<Outcome>[]): Promise<void> {
    const abandoned = new AbortController();
    let callers = part.length;
    const listeners = part.map(({ terms: { signal }, fail }) =>
      onAbort(signal, () => {
        fail(signal?.reason);
        if (--callers === 0) abandoned.abort();
      }),
    );
    try {
      const outcome = await this.handIn(envelope, { ...terms, signal: abandoned.signal });
      for (const [index, { settle }] of part.entries()) settle({ outcome, index });
    } catch (thrown) {
      for (const { fail } of part) fail(thrown);
    } finally {
      for (const forget of listeners) forget();
    }
  }
}
