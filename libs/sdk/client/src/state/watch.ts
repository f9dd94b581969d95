import { type Change, type Changes, readerField, type WatchQuestion } from '@concordat/shared-state';
import { UnreachableError } from '../swarm/errors';
import { type AskingOptions, call, type RaceRule, UNVERIFIED } from '../swarm/links/link';
import { TRY_MS } from '../swarm/submitter';
import { onAbort, unlessAborted } from '../swarm/waiting';
import { type Channel, callLimitsOf } from './channel';
import { CheckedPolls, WATCH_WAIT_MS } from './checked-polls';
import { type CallLimits } from './members';
import { RevisionCheck } from './reached';
import { asStateError } from './unsigned-channel';

/** A waiting member is slow only if another member has changes to report. */
const SIGNED_POLL: RaceRule<unknown> = { kind: 'poll', counts: (answer) => (answer as Changes).changes.length > 0 };

/** One watcher's position in the history of changes. */
class Cursor {
  private readonly polls: CheckedPolls<Changes>;
  private readonly revisionCheck: RevisionCheck;

  constructor(
    private readonly channel: Channel,
    private question: WatchQuestion,
    private readonly signal: AbortSignal,
  ) {
    this.polls = new CheckedPolls(channel.members.link, signal, ({ revision }) => revision);
    this.revisionCheck = new RevisionCheck(channel);
  }

  /**
   * Resolves with the next changes, or with none if the poll times out. Retries without limit while no member responds.
   */
  async next(): Promise<readonly Change[]> {
    const { channel, question } = this;
    const race = this.channel.id === undefined ? undefined : SIGNED_POLL;
    const failover = { race, signal: this.signal, startMs: 0, timeoutMs: Infinity, tryMs: WATCH_WAIT_MS + TRY_MS };
    const { revision, changes } = await this.revisionCheck.withFailover(this.question.after, failover, (options) =>
      this.polls.poll(question.after, options, (waitMs, each) => askMember(channel, question, waitMs, each)),
    );
    // A watch waits through any outage, so it checks the protocol only after the members have responded.
    await channel.served?.require(callLimitsOf({ signal: this.signal }, channel));
    this.question = { ...this.question, after: revision };
    return changes;
  }
}

async function askMember(
  channel: Channel,
  watched: WatchQuestion,
  waitMs: number,
  options: AskingOptions,
): Promise<Changes> {
  const limits = callLimitsOf(options);
  const question = { ...watched, ...readerField(channel.readerId?.()) };
  const asked = { ...question, wait_ms: waitMs, attest: channel.id !== undefined };
  const answer = await call(channel.members.link, 'watch_state', asked, options);
  return unlessAborted(channel.verifyChanges(question, answer as Changes, limits), options.signal);
}

/**
 * Resolves with the first response whose revision is above `after`. Rejects with COMPACTED if the changes are no longer
 * stored.
 */
export async function pageAfter(channel: Channel, question: WatchQuestion, limits: CallLimits): Promise<Changes> {
  try {
    return await new RevisionCheck(channel).withFailover(
      question.after,
      { ...limits, race: UNVERIFIED },
      async (options) => {
        const answer = await askMember(channel, question, 0, options);
        if (answer.revision > question.after) return answer;
        throw new UnreachableError(`no member returns the changes after revision ${question.after}`);
      },
    );
  } catch (thrown) {
    throw asStateError(thrown);
  }
}

/** The subject of a watch, and the revision after which it starts. */
interface Watched extends Pick<WatchQuestion, 'of' | 'prefix'> {
  /** Members watch only prefixes. The client verifies their complete response, and then drops the longer keys. */
  readonly exact?: boolean;
  readonly after: number | Promise<number>;
}

/**
 * Yields every change after a revision, exactly once and in order, until a signal aborts. Rejects with COMPACTED if
 * some are no longer stored.
 */
export async function* changesAfter(
  channel: Channel,
  { of, prefix, exact = false, after }: Watched,
  signals: readonly (AbortSignal | undefined)[],
): AsyncGenerator<Change, void, void> {
  const ended = new AbortController();
  const isOver = (): boolean => signals.some((signal) => signal?.aborted === true);
  const listeners = signals.map((signal) => onAbort(signal, () => ended.abort()));
  try {
    const cursor = new Cursor(channel, { of, prefix, after: await after }, ended.signal);
    while (!isOver())
      for (const change of await cursor.next()) {
        if (isOver()) return;
        if (!exact || change.key === prefix) yield change;
      }
  } catch (thrown) {
    if (!isOver()) throw asStateError(thrown);
  } finally {
    ended.abort();
    for (const forget of listeners) forget();
  }
}
