import { UnreachableError } from '../swarm/errors';
import type { AskingOptions, SwarmLink } from '../swarm/links/link';
import { TRY_MS } from '../swarm/submitter';

/**
 * The duration of a watch's long poll: how long a member waits for news before it responds. It is short because NATS
 * does not report a member that crashes during the request, so only a timeout reveals the crash.
 */
export const WATCH_WAIT_MS = 2_000;

/** Sends one poll, and resolves with the verified response. */
type Ask<Page> = (waitMs: number, options: AskingOptions) => Promise<Page>;

/**
 * The long polls of one watch.
 *
 * Signatures prove that a response is complete up to its end, but not that this end is the latest. A Byzantine member
 * could therefore serve stale responses forever. To detect that, the watch regularly queries a second member, and
 * switches members if the current member is behind the second.
 */
export class CheckedPolls<Page> {
  /** The furthest end that a second member has reported. */
  private reachable = 0;
  private crossChecks = 0;
  private crossCheckedMs = performance.now();

  constructor(
    private readonly link: SwarmLink,
    private readonly signal: AbortSignal,
    /** Returns the revision or sequence up to which a response is complete. */
    private readonly endOf: (page: Page) => number,
  ) {}

  /** Polls for the news after `after`. The copy of a poll, which has the option `address`, does not wait. */
  async poll(after: number, options: AskingOptions, ask: Ask<Page>): Promise<Page> {
    if (options.address !== undefined) return this.crossCheck(options, ask);
    const { reachable, signal } = this;
    const startMs = performance.now();
    const switchMember = this.link.leaver?.();
    // Ignore a failure. The next check goes to a different member.
    if (startMs - this.crossCheckedMs >= WATCH_WAIT_MS / 2)
      this.crossCheck({ aside: this.crossChecks++, timeoutMs: TRY_MS, signal }, ask).catch(() => undefined);
    const page = await ask(WATCH_WAIT_MS, options);
    if (this.endOf(page) < reachable) switchMember?.();
    if (this.endOf(page) <= after && performance.now() - startMs < WATCH_WAIT_MS / 2)
      throw new UnreachableError('a member ended the long poll too early, although it had no changes to report');
    return page;
  }

  private async crossCheck(options: AskingOptions, ask: Ask<Page>): Promise<Page> {
    this.crossCheckedMs = performance.now();
    const page = await ask(0, options);
    this.reachable = Math.max(this.reachable, this.endOf(page));
    return page;
  }
}
