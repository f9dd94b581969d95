import { type Problem } from '@concordat/service';
import {
  type AdmittedClient,
  fullName,
  limitingHolder,
  POOL,
  type QuotaReport,
  sharesOfMembers,
  shareUse,
} from '@concordat/shared-state';
import { type SharedStatePort, type TicketRoom } from './member-port';

const PAGE_INTERVAL_MS = 5_000;
/** The alerts ShareNearlyFull and QuotaNearlyFull have the same threshold. */
const NEARLY_FULL_PERCENT = 80;
/** Only these grow unnoticed. A client may well hold all its leases or open tickets in normal work. */
const WATCHED: ReadonlySet<string> = new Set(['bytes', 'keys']);

/** What one pass over the clients has found. */
interface Pass {
  readonly nearlyFull: Set<string>;
  room: TicketRoom | undefined;
}

const roomOf = (report: QuotaReport): TicketRoom | undefined =>
  report.forecast && { holder: limitingHolder(report), ...report.forecast };

/** Returns the room that is full first. A client also fills its party's share, so a tie goes to the first argument. */
const shorter = (one: TicketRoom | undefined, other: TicketRoom | undefined): TicketRoom | undefined =>
  one === undefined || (other?.days_left ?? Infinity) < (one.days_left ?? Infinity) ? other : one;

const nearlyFullIn = (reports: readonly QuotaReport[]): ReturnType<typeof shareUse> =>
  shareUse(reports).filter(({ ratio }) => ratio > NEARLY_FULL_PERCENT / 100);

/**
 * Finds the shares and the quotas of this member's party that are nearly full, and how long the room for tickets lasts.
 * It reads one page of clients at a time, so that a large party does not delay consensus. A problem names no client,
 * because restricted clients can read it, and has no current figure, because each new message is logged.
 */
export class QuotaWatch {
  private shares: readonly QuotaReport[] = [];
  private whole: TicketRoom | undefined;
  private last: Pass = { nearlyFull: new Set(), room: undefined };
  private current: Pass = { nearlyFull: new Set(), room: undefined };
  private after = '';
  private nextPageAt = 0;

  constructor(
    private readonly member: SharedStatePort,
    private readonly logger: { warn(fields: object, message: string): void },
  ) {}

  /** The number of this party's clients whose quota was nearly full in the last complete pass. */
  get count(): number {
    return this.last.nearlyFull.size;
  }

  /** The limit, share or quota that tickets fill first. Undefined if no ticket has run. */
  get room(): TicketRoom | undefined {
    return [...this.shares.map(roomOf), this.last.room].reduce(shorter, this.whole);
  }

  /** Reads the shares and the next page of clients if they are due. `nowMs` is monotonic time. */
  check(nowMs: number): void {
    if (nowMs < this.nextPageAt) return;
    this.nextPageAt = nowMs + PAGE_INTERVAL_MS;
    const { shared, committee } = this.member;
    const view = shared.view.clients;
    const time = this.member.now();
    const forecast = view.forecast(time);
    this.whole = forecast && { holder: null, ...forecast };
    this.shares = sharesOfMembers(view, committee.table, time);
    const { clients, next } = view.list({ after: this.after });
    const found = clients.filter((client) => view.status(client, time) === 'active' && this.examine(client, time));
    const added = found.map(fullName).filter((name) => !this.last.nearlyFull.has(name));
    if (added.length > 0) this.logger.warn({ clients: added }, 'quotas are nearly full');
    this.after = next ?? '';
    if (next !== null) return;
    this.last = this.current;
    this.current = { nearlyFull: new Set(), room: undefined };
  }

  problems(): readonly Problem[] {
    const ofShares = nearlyFullIn(this.shares).map(({ holder, resource }): Problem => ({
      code: 'share_nearly_full',
      message: `${holder === POOL ? 'the pool of keys that no party admitted' : `the party ${holder}`} uses more than ${NEARLY_FULL_PERCENT} % of its share of ${resource}: see \`concordat client quota\``,
    }));
    if (this.count === 0) return ofShares;
    const message = `a client of the party ${this.member.nodeId} uses more than ${NEARLY_FULL_PERCENT} % of its quota of bytes or keys: see "quotas are nearly full" in this member's log`;
    return [...ofShares, { code: 'quota_nearly_full', message }];
  }

  /** Adds a client to the current pass. Returns true if it belongs to this party, and its quota is nearly full. */
  private examine(client: AdmittedClient, time: number): boolean {
    const { current, member } = this;
    const reports = member.shared.view.clients.quotas(client, time);
    current.room = reports.map(roomOf).reduce(shorter, current.room);
    if (client.party !== member.nodeId || !nearlyFullIn(reports).some(({ resource }) => WATCHED.has(resource)))
      return false;
    current.nearlyFull.add(fullName(client));
    return true;
  }
}
