/** After a failure a member gets no share for so long, and twice as long after each further one. */
const REST_MS = { first: 5_000, most: 300_000 };

interface Member {
  readonly server: string;
  calls: number;
  isUp: boolean;
  /** It is not probed before that time. */
  restsUntilMs: number;
  restMs: number;
}

/** Shares calls out among the members that are known to answer. A probe finds that out, never a caller's proposal. */
export class Spread {
  private readonly members: Map<string, Member>;

  constructor(
    servers: readonly string[],
    /** Rejects unless that member could decide now. */
    private readonly probe: (server: string) => Promise<unknown>,
    private readonly monotonicMs = (): number => performance.now(),
  ) {
    const unknown = { calls: 0, isUp: false, restsUntilMs: -Infinity, restMs: REST_MS.first };
    this.members = new Map(servers.map((server) => [server, { server, ...unknown }]));
  }

  /** The member with the fewest calls, if it has fewer than the usual one: who makes one call at a time stays with one member. */
  lessBusyThan(usual: string): string | undefined {
    let fewest = this.members.get(usual)?.calls ?? 0;
    let chosen: string | undefined;
    for (const member of this.members.values()) {
      if (member.calls >= fewest) continue;
      if (member.isUp) [chosen, fewest] = [member.server, member.calls];
      else if (this.monotonicMs() >= member.restsUntilMs) this.wake(member);
    }
    return chosen;
  }

  /** Counts a call for as long as it takes. */
  counted<T>(server: string, call: Promise<T>): Promise<T> {
    const member = this.members.get(server);
    if (member === undefined) return call;
    member.calls++;
    return call.finally(() => member.calls--);
  }

  /** A call failed there. Those that fail with it count as one. */
  failed(server: string): void {
    const member = this.members.get(server);
    if (member?.isUp === true) this.rest(member);
  }

  private wake(member: Member): void {
    member.restsUntilMs = Infinity;
    this.probe(member.server).then(
      () => (member.isUp = true),
      () => this.rest(member),
    );
  }

  private rest(member: Member): void {
    member.isUp = false;
    member.restsUntilMs = this.monotonicMs() + member.restMs;
    member.restMs = Math.min(2 * member.restMs, REST_MS.most);
  }
}
