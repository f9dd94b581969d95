import { RefusedRequest } from '@concordat/client';
import { type Committee, type MemberIndex } from '@concordat/protocol';

/** Determines from the members' responses whether a round failed because of load (Spec §14.10). */
export class RoundResponses {
  /** The members that have answered the current attempt. */
  private answered = new Set<MemberIndex>();
  /** True if a member runs a release without unordered reads. */
  private hasOlderPeer = false;
  private isPeerOverloaded = false;
  private hasSandboxFailed = false;

  constructor(
    private readonly committee: Committee,
    private readonly self: MemberIndex,
  ) {}

  /** True if a query must not be ordered, because it would stop the members whose sandbox has failed. */
  get lacksQuorumFromSandbox(): boolean {
    return this.hasSandboxFailed && this.lacksQuorumFromLoad(true);
  }

  beginAttempt(): void {
    this.answered = new Set();
  }

  /** Returns this member's statement, if it has one. */
  observeOwn<T>(answering: Promise<T>): Promise<T> {
    return this.record(this.self, answering);
  }

  private async record<T>(member: MemberIndex, answering: Promise<T>): Promise<T> {
    const { answered } = this;
    const response = await answering;
    if (response !== undefined) answered.add(member);
    return response;
  }

  /** Returns another member's response, or undefined after a refusal or a timeout. */
  observe(member: MemberIndex, asking: Promise<unknown>): Promise<unknown> {
    return this.record(member, asking).catch((thrown: unknown) => {
      if (!(thrown instanceof RefusedRequest)) return;
      if (thrown.code === 'OVERLOADED') this.isPeerOverloaded = true;
      if (thrown.code === 'SANDBOX_FAILED') this.hasSandboxFailed = true;
      if (thrown.status === 400) this.hasOlderPeer = true;
    });
  }

  /**
   * Returns true if less load could have let the round succeed. That is not so if a quorum has answered with different
   * results. A Byzantine member therefore cannot keep such reads from being ordered by claiming to be overloaded.
   */
  lacksQuorumFromLoad(isSelfOverloaded: boolean): boolean {
    // The others send only digests, so a quorum without this member proves nothing.
    if (this.answered.has(this.self) && this.committee.isQuorum(this.answered)) return false;
    // With a member of an older release, a quorum may be impossible without the member that claims to be overloaded.
    return !this.hasOlderPeer && (this.isPeerOverloaded || isSelfOverloaded);
  }
}
