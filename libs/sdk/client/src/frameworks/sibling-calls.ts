/**
 * The protected calls that run in parallel in one LangGraph node. The first interrupt ends the node, and the program
 * may then exit. So a call may interrupt only after its siblings have requested their tickets or finished their effects.
 */
export class SiblingCalls<Waiting> {
  /** The calls that wait for votes. */
  readonly waiting: Waiting[] = [];
  /**
   * The errors of the calls that ended without an effect. A replay reports them again, because two calls that each
   * requested a new ticket would pause the node in turns for ever.
   */
  readonly ended: Record<string, string> = {};
  private readonly active = new Set<Promise<unknown>>();
  private readonly counts = new Map<string, number>();

  /** Returns how often the node has made this call before. */
  count(call: string): number {
    const before = this.counts.get(call) ?? 0;
    this.counts.set(call, before + 1);
    return before;
  }

  /** Counts a call as active until `work` settles. */
  async track<T>(work: Promise<T>): Promise<T> {
    this.active.add(work);
    try {
      return await work;
    } finally {
      this.active.delete(work);
    }
  }

  /** Resolves as soon as no call is active. */
  async idle(): Promise<void> {
    while (this.active.size > 0) await Promise.allSettled(this.active);
  }
}
