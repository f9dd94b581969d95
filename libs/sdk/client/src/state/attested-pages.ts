import { type Digest } from '@concordat/protocol';
import { attestedBytes, type Change, type Changes, isAttested } from '@concordat/shared-state';
import { type Ask, RefusedRequest } from '../ask-members';
import type { EpochFollower } from '../epochs/epoch-follower';
import type { VerifierPrimitives } from '../verifier';

/** The dependencies of AttestedPages. */
export interface AttestedPagesOptions {
  /** The part of the history to read. */
  readonly of: 'tickets' | 'changes' | 'access';
  readonly swarmId: Digest;
  readonly follower: Pick<EpochFollower, 'epochs' | 'catchUp'>;
  readonly primitives: VerifierPrimitives;
  readonly ask: Ask;
  /** Resolves with an epoch that a quorum has recently confirmed. */
  readonly confirmedEpoch: () => Promise<{ readonly epoch: number }>;
}

/** The changes after a revision, signed by f + 1 members. */
interface Page extends Changes {
  readonly after: number;
}

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;
const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> => Object(value) as Record<string, unknown>;

/** The request timeout. It allows for the 2 s that a member waits for the other members' signatures. */
const REQUEST_TIMEOUT_MS = 3_000;
/** The maximum number of times that one `nextPage` skips ahead over changes that the members have compacted. */
const SKIPS_MAX = 8;

/**
 * Returns the revision up to which a member has compacted its changes, if `thrown` is a COMPACTED error. Returns 0 for
 * any other error.
 */
function compactedIn(thrown: unknown): number {
  if (!(thrown instanceof RefusedRequest) || thrown.code !== 'COMPACTED') return 0;
  const { compacted } = fieldsOf(thrown.details);
  return isCount(compacted) ? compacted : 0;
}

/**
 * Polls the history of the shared state for a guard, and trusts no single member. It accepts a list of changes only if
 * f + 1 members signed it, and skips changes only if f + 1 members report that they have compacted them.
 */
export class AttestedPages {
  private turn = 0;

  constructor(private readonly options: AttestedPagesOptions) {}

  private get members(): readonly string[] {
    return this.options.follower.epochs.newest.table.members.map(({ nodeId }) => nodeId);
  }

  /**
   * Fetches the next list of changes, from a different member on each call. The signatures do not prove that a list is
   * up to date, so a Byzantine member that was always asked could withhold new changes forever.
   */
  async nextPage(after: number): Promise<Page> {
    const { members } = this;
    try {
      return await this.pageOf(members[this.turn++ % members.length] ?? '', after);
    } catch {
      return this.askAllMembers(after);
    }
  }

  /**
   * Asks all members for the next page. If the changes were compacted, returns a page that starts later. The caller
   * logs the gap together with that page, so the gap is logged only once.
   */
  private async askAllMembers(after: number): Promise<Page> {
    for (let from = after, skips = 0; skips < SKIPS_MAX; skips++) {
      const answers = await Promise.allSettled(this.members.map((node) => this.pageOf(node, from)));
      const pages = answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
      const [best] = pages.sort((a, b) => b.revision - a.revision);
      if (best !== undefined && best.revision > from) return best;
      const compactedRevisions = answers.map((answer) =>
        answer.status === 'rejected' ? compactedIn(answer.reason) : 0,
      );
      // Take the (f + 1)-th highest compacted revision that members report. At least one honest member has compacted
      // that far, and all members compact the same changes.
      const compacted = compactedRevisions.sort((a, b) => b - a)[this.options.follower.epochs.newest.f] ?? 0;
      if (compacted <= from) {
        if (best !== undefined) return best;
        throw new Error(`no member returned the changes after revision ${from} with enough signatures`);
      }
      // A busy swarm compacts more changes with each batch, so the oldest remaining change may be gone by the time the
      // next request arrives. Skip further ahead on each attempt.
      from = compacted + skips * (compacted - from);
    }
    throw new Error('the members compact changes faster than this guard can fetch them');
  }

  private async pageOf(node: string, after: number): Promise<Page> {
    const { ask, follower, primitives, swarmId } = this.options;
    const question = { of: this.options.of, prefix: '', after } as const;
    const response = await ask(
      'state.watch',
      { ...question, wait_ms: 0, attest: true },
      { node, timeoutMs: REQUEST_TIMEOUT_MS },
    );
    const { revision, changes, epoch, attestations } = fieldsOf(response);
    if (!isCount(revision) || !isCount(epoch) || !Array.isArray(changes))
      throw new Error(`the response from ${node} is malformed`);
    // Have a quorum confirm the current epoch. Otherwise a response could be forged for an old epoch: f Byzantine
    // members and the stolen key of one former member would supply the f + 1 signatures. A response that does not
    // advance the revision is discarded, so it needs no confirmation.
    const confirmed = revision > after ? (await this.options.confirmedEpoch()).epoch : 0;
    if (Math.max(epoch, confirmed) > follower.epochs.newest.epoch) await follower.catchUp();
    if (confirmed > follower.epochs.newest.epoch)
      throw new Error(`the member table of epoch ${confirmed} is not known yet`);
    const bytes = attestedBytes(primitives.hash, swarmId, { ...question, through: revision }, { revision, changes });
    // Verify against the newest epoch only, because the keys of former members may all be compromised by now.
    if (!isAttested({ committee: follower.epochs.newest, verify: primitives.verifySignature }, bytes, attestations))
      throw new Error(`too few members signed the response from ${node}`);
    return { after, revision, changes: changes as Change[] };
  }
}
