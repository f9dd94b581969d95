import type { RequestOf } from '@concordat/api';
import { responseTimeoutMs, routeOf } from '@concordat/api/routes';
import { VOTE_SEED_BYTES } from '@concordat/ballots';
import { ballotCastBytes, equalBytes, toBase64Url } from '@concordat/protocol';
import { RefusedRequest } from '../ask-members';
import { verifyBallot, type BallotProof } from '../ballots/verify-ballot';
import { verifyBallotPaper, voteFor, type OpenedPaper } from '../ballots/verify-ballot-paper';
import { checkJson } from '../json/value-texts';
import { checkOptions } from '../options/check-options';
import { NotDecidedError, UnprovenError } from './errors';
import { call, type LinkOptions, type SwarmLink } from './links/link';
import { SignedWrite } from './signed-write';
import { pause, underAny } from './waiting';
import type { Proofs } from './proofs';
import type { Trust } from './trust';

/** The definition of a ballot: its `question`, its `duration_ms`, and its voters (Spec §9.10). */
export type BallotOptions = Pick<RequestOf<'open_ballot'>, 'question' | 'duration_ms'> & {
  readonly voters: readonly (string | Readonly<Record<string, unknown>>)[];
  /** Optional fields: `choices`, `secrecy`, `rule`, `threshold_percent`, `turnout_percent` and `caps`. */
  readonly [more: string]: unknown;
};

const POLL_INTERVAL_MS = 250;
const POLLS_PER_MEMBER = 20;

/**
 * Ballots in which named voters choose among options, available as `swarm.ballots`. The client verifies every ballot
 * paper and result.
 *
 * @example
 * ```ts
 * const ballot = await swarm.ballots.open({
 *   question: 'Roll back the release?',
 *   choices: ['approve', 'reject'],
 *   secrecy: 'open',
 *   voters: [swarm.publicKey!],
 *   duration_ms: 60_000,
 * });
 * await swarm.ballots.vote(ballot, 'approve', { open: true });
 * const { outcome } = await swarm.ballots.outcome(ballot);
 * ```
 */
export class SwarmBallots {
  constructor(
    private readonly link: SwarmLink,
    private readonly trust: Trust,
    private readonly proofs: Proofs,
    private readonly closed?: AbortSignal,
  ) {}

  /** Opens a ballot, and resolves with its id. */
  async open(question: BallotOptions, options: Partial<LinkOptions> = {}, ...surplus: []): Promise<string> {
    checkOptions('ballots.open', options, surplus);
    checkJson('question', question);
    return (await call(this.link, 'open_ballot', question as RequestOf<'open_ballot'>, options)).ballot;
  }

  /**
   * Casts this client's vote, which cannot be changed later.
   *
   * In a secret ballot, the vote is encrypted before it is sent. To vote in an open (non-secret) ballot, you must pass
   * `open: true`. This prevents a Byzantine member from obtaining an unencrypted vote by claiming that a secret ballot
   * is open. `reason` is allowed only in open ballots.
   *
   * @throws A RangeError if the choice is unknown, if this client is not a voter, or if the ballot is open and `open`
   * is not true.
   */
  async vote(
    ballot: string,
    choice: string,
    options: Partial<LinkOptions> & { readonly open?: boolean; readonly reason?: string } = {},
    ...surplus: []
  ): Promise<void> {
    checkOptions('ballots.vote', options, surplus);
    const { open = false, reason = '', ...asking } = options;
    if (typeof reason !== 'string' || !reason.isWellFormed())
      throw new TypeError('reason: must be a string without unpaired surrogates');
    const { signer } = this.trust;
    const paper = await this.paper(ballot, asking);
    if (paper.terms === undefined && !open)
      throw new RangeError(`${ballot} is an open ballot, so everybody would see this vote: pass open: true to confirm`);
    const voter = paper.question.voters.findIndex(({ key }) => equalBytes(key, signer.publicKey));
    if (voter < 0) throw new RangeError(`this client is not a voter in ${ballot}`);
    const chosen = paper.question.choices.indexOf(choice);
    if (chosen < 0)
      throw new RangeError(
        `the choice "${choice}" is not one of the ballot's choices: ${paper.question.choices.join(', ')}`,
      );
    const seed = globalThis.crypto.getRandomValues(new Uint8Array(VOTE_SEED_BYTES));
    const vote = voteFor(paper, { voter, voterKey: signer.publicKey }, { choice: chosen, reason }, seed);
    const signature = signer.sign(ballotCastBytes(paper.digest, voter, vote));
    const cast = { ballot, voter, vote: toBase64Url(vote), signature: toBase64Url(signature) };
    const tries = new SignedWrite(this.link, this.proofs.epochs.newest.f);
    const timeoutMs = asking.timeoutMs ?? responseTimeoutMs(routeOf('cast_vote'), cast);
    const limits = { signal: asking.signal, endMs: performance.now() + timeoutMs, tryMs: timeoutMs / 2 };
    try {
      await tries.withFailover(limits, (each) => call(this.link, 'cast_vote', cast, { ...asking, ...each }));
    } catch (thrown) {
      asking.signal?.throwIfAborted();
      throw tries.outcome(thrown);
    }
  }

  /**
   * Waits until the ballot ends, verifies its record, and resolves with the result. Rejects with an `UnprovenError` if
   * the record is invalid.
   */
  async outcome(ballot: string, options: Partial<LinkOptions> = {}, ...surplus: []): Promise<BallotProof> {
    checkOptions('ballots.outcome', options, surplus);
    return underAny([options.signal, this.closed], async (signal) => {
      for (let polls = 1; ; polls++) {
        const record = await this.recordOf(ballot, { ...options, signal });
        if (record !== undefined) return this.check(record, ballot);
        await this.pauseBetweenPolls(polls, signal);
      }
    });
  }

  /** Pauses between polls, and regularly switches members: a Byzantine member could report "not ready" forever. */
  private pauseBetweenPolls(polls: number, signal: AbortSignal | undefined): Promise<void> {
    if (polls % POLLS_PER_MEMBER === 0) this.link.next?.();
    return pause(POLL_INTERVAL_MS, signal);
  }

  private async recordOf(ballot: string, options: Partial<LinkOptions>): Promise<unknown> {
    try {
      return await call(this.link, 'get_ballot_record', { ballot }, options);
    } catch (thrown) {
      if (thrown instanceof RefusedRequest && thrown.code === 'BALLOT_NOT_TALLIED') return undefined;
      throw thrown;
    }
  }

  private async check(record: unknown, ballot: string): Promise<BallotProof> {
    const { genesis, primitives } = this.trust;
    const verdict = verifyBallot(record, genesis, primitives, await this.proofs.acrossNewest(record));
    if (verdict.holds && verdict.ballot === ballot) return verdict;
    throw new UnprovenError(
      `the record of ${ballot} is invalid: ${verdict.holds ? 'it belongs to another ballot' : verdict.reason}`,
    );
  }

  /** Fetches and verifies the ballot paper. For a secret ballot, waits until the members have generated its key. */
  private async paper(ballot: string, options: Partial<LinkOptions>): Promise<OpenedPaper> {
    const { genesis, primitives } = this.trust;
    for (let polls = 1; ; polls++) {
      const { paper, status } = await call(this.link, 'get_ballot', { ballot }, options);
      if (paper !== undefined) {
        const opened = verifyBallotPaper(paper, genesis, primitives, await this.proofs.acrossNewest(paper));
        if (opened.holds && opened.ballot === ballot) return opened;
        throw new UnprovenError(
          `the paper of ${ballot} is invalid: ${opened.holds ? 'it belongs to another ballot' : opened.reason}`,
        );
      }
      if (status !== 'key_being_made') throw new NotDecidedError(ballot, 'rejected');
      await this.pauseBetweenPolls(polls, options.signal);
    }
  }
}
