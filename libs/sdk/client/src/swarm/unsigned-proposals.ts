import type { AnswerOf, RequestOf } from '@concordat/api';
import { ANSWER_MS } from '@concordat/api/routes';
import { isRecord, type JsonText, writeJson } from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import type { DecisionCertificate } from '../decisions/decision-format';
import { retryOverloads } from './back-off';
import { UnknownOutcomeError, UnreachableError } from './errors';
import type { SwarmLink } from './links/link';
import { SendWindow } from './send-window';
import { SLACK_MS, TIMEOUT_MS, unlessAborted } from './waiting';
import { asWriteFailure, isRefusal } from './write-outcome';

/** All fields of a proposal except its value. */
type Terms = Omit<RequestOf<'propose'>, 'value'>;
type Results = AnswerOf<'propose_many'>['results'];

/** The values that are sent in one call. */
interface Group {
  readonly values: JsonText[];
  bytes: number;
  /** Resolves with undefined if the member accepted none of the values. */
  readonly results: Promise<Results | undefined>;
}

/** The shortest proposal timeout that a gateway accepts. */
const TIMEOUT_MIN_MS = 1_000;
/** The limits on proposals in flight. Each proposal may need a separate call, and over HTTP a separate connection. */
const IN_FLIGHT = { requestsMax: 256, bytesMax: 2 * 1024 * 1024, spanMax: Infinity };
/**
 * The limits of one group of proposals that share an HTTP call. One group is about the size of the envelope that a
 * gateway signs, and four groups reach the limit on requests in flight.
 */
const GROUP_MAX = { values: 64, bytes: 32 * 1024 };

const malformed = (): Error => new UnknownOutcomeError([new UnreachableError("a member's response omits a proposal")]);

/**
 * Restores the full certificate of each result. To save space, each certificate in the response omits the fields that
 * it shares with the previous one.
 */
function withEnvelopes(results: Results): Results {
  const raw: unknown = results;
  if (!Array.isArray(raw) || !raw.every(isRecord)) throw malformed();
  let whole: DecisionCertificate | undefined;
  return results.map((result) => {
    if (!('certificate' in result)) return result;
    whole = { ...whole, ...result.certificate } as DecisionCertificate;
    return { ...result, certificate: whole };
  });
}

/**
 * Submits unsigned proposals, which a member's gateway signs. Concurrent `decide` calls with equal options share one
 * HTTP call, because HTTP calls are the main cost.
 */
export class UnsignedProposals {
  private readonly window = new SendWindow(IN_FLIGHT);
  private readonly groups = new Map<string, Group>();
  private callers = 0;

  constructor(private readonly link: SwarmLink) {}

  /**
   * Submits a value. The value is never resent if a member may have accepted it, because it could then be decided
   * twice.
   */
  propose(value: JsonText, terms: Terms, signal: AbortSignal | undefined): Promise<AnswerOf<'propose'>> {
    return retryOverloads(terms.timeout_ms ?? TIMEOUT_MS, signal, (leftMs) =>
      this.attempt(value, leftMs === undefined ? terms : { ...terms, timeout_ms: leftMs }, signal),
    );
  }

  private async attempt(value: JsonText, terms: Terms, signal: AbortSignal | undefined): Promise<AnswerOf<'propose'>> {
    signal?.throwIfAborted();
    const isShared = this.callers++ > 0 && terms.wait === true && this.link.isHttp === true;
    try {
      const answer = isShared ? await unlessAborted(this.share(value, terms), signal) : undefined;
      return answer ?? ((await this.send('propose', [value], terms, signal)) as AnswerOf<'propose'>);
    } finally {
      this.callers--;
    }
  }

  /** Sends the value as part of a group. Resolves with undefined if the value must be sent alone instead. */
  private async share(value: JsonText, terms: Terms): Promise<AnswerOf<'propose'> | undefined> {
    const key = writeJson(terms);
    const group = this.groups.get(key) ?? this.open(key, terms);
    const index = group.values.push(value) - 1;
    group.bytes += value.text.length;
    if (group.values.length >= GROUP_MAX.values || group.bytes >= GROUP_MAX.bytes) this.groups.delete(key);
    const results = await group.results;
    if (results === undefined) return undefined;
    const result = results[index];
    if (result === undefined) throw malformed();
    if (!('error' in result)) return result;
    const { status, code, message } = { ...result.error };
    throw asWriteFailure(new RefusedRequest(status, code, `propose: ${message}`, message));
  }

  private open(key: string, terms: Terms): Group {
    const values: JsonText[] = [];
    const send = async (): Promise<Results | undefined> => {
      await new Promise((resolve) => setTimeout(resolve, 0));
      this.groups.delete(key);
      if (values.length === 1) return undefined;
      try {
        return withEnvelopes(((await this.send('propose_many', values, terms)) as AnswerOf<'propose_many'>).results);
      } catch (thrown) {
        // Each caller retries alone, because one of the values may be invalid.
        if (isRefusal(thrown) && thrown.status < 429) return undefined;
        throw thrown;
      }
    };
    const group = { values, bytes: 0, results: send() };
    this.groups.set(key, group);
    return group;
  }

  private send(
    name: 'propose' | 'propose_many',
    values: readonly JsonText[],
    terms: Terms,
    signal?: AbortSignal,
  ): Promise<unknown> {
    const { timeout_ms: timeoutMs = TIMEOUT_MS, wait = false } = terms;
    const bytes = values.reduce((sum, { text }) => sum + text.length, 0);
    return this.window.run({ requests: values.length, bytes, signal, timeoutMs }, (waitedMs) => {
      const isShortened = waitedMs > 0 && timeoutMs > TIMEOUT_MIN_MS;
      const leftMs = isShortened ? Math.max(TIMEOUT_MIN_MS, Math.floor(timeoutMs - waitedMs)) : terms.timeout_ms;
      const question = { ...(name === 'propose' ? { value: values[0] } : { values }), ...terms, timeout_ms: leftMs };
      // Load-balance only calls that wait for their decision. Calls that do not wait must all go to one member, so that
      // their order is preserved.
      const asking = wait
        ? { timeoutMs: (leftMs ?? timeoutMs) + SLACK_MS, spread: () => true }
        : { timeoutMs: ANSWER_MS };
      return this.link.ask(name, question, { ...asking, signal });
    });
  }
}
