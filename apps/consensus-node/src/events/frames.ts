import { type AnswerOf } from '@concordat/api';
import { serializeValue } from '@concordat/client/internal';
import { type Category, MEMBER_CATEGORIES, OUTCOMES, proposalId, writeJson } from '@concordat/protocol';
import { type DecisionRecord } from '@concordat/records';
import { statusOf } from '@concordat/gateway';

/** The kinds of event to which a watcher can subscribe (Spec §13.3). */
export const LIVE_EVENTS = ['proposal', 'phase', 'vote', 'decided', 'view_change', 'member', 'threat'] as const;
/** One of LIVE_EVENTS. */
export type LiveEvent = (typeof LIVE_EVENTS)[number];

/**
 * The events that a watcher receives by default. `vote` events are omitted because they are numerous: one per member in
 * every phase.
 */
export const DEFAULT_EVENTS: readonly LiveEvent[] = LIVE_EVENTS.filter((event) => event !== 'vote');

/** One event in the form in which it is serialized. */
export type LiveFrame = { readonly type: LiveEvent } & Readonly<Record<string, unknown>>;

/** The input of a `decided` frame: a block that was just executed, or one read from the store. */
export type ExecutedBatch = Pick<DecisionRecord, 'sequence' | 'logTime' | 'batch' | 'certificate' | 'outcomes'>;

/** An executed batch as the API returns it. */
export type Batch = AnswerOf<'follow_decisions'>['batches'][number];
type DecidedFrame = Batch & { readonly type: 'decided' };

const OMITTED_CATEGORIES: ReadonlySet<Category> = new Set([...MEMBER_CATEGORIES, 'state']);

/**
 * Builds the `decided` event for an executed batch, with its requests in execution order. A request that was ordered
 * twice is reported only the first time. Requests for key generation and log heads are omitted. Shared-state requests
 * are omitted too, because clients follow them with `watch_state`.
 */
export function decidedFrame({ sequence, logTime, batch, certificate, outcomes }: ExecutedBatch): DecidedFrame {
  const decisions: Batch['decisions'][number][] = [];
  let offset = 0;
  for (const envelope of batch?.envelopes ?? []) {
    const { count, categories } = envelope.summary;
    const first = offset;
    offset += count;
    if (categories.every((category) => OMITTED_CATEGORIES.has(category))) continue;
    for (const [index, { category, value }] of envelope.decodeRequests().entries()) {
      const outcome = outcomes[first + index];
      if (outcome === OUTCOMES.duplicate || OMITTED_CATEGORIES.has(category)) continue;
      const status = statusOf(outcome);
      decisions.push({ proposal_id: proposalId(envelope, index), status, category, ...serializeValue('value', value) });
    }
  }
  const { view, digest } = certificate;
  return { type: 'decided', cursor: sequence, sequence, view, digest, log_time: logTime, decisions };
}

const utf8 = new TextEncoder();

/** Serializes a frame for sending. */
export const frameBytes = (frame: Readonly<Record<string, unknown>>): Uint8Array => utf8.encode(writeJson(frame));
