import { type Problem } from '@concordat/service';
import { type AdmittedClient, fullName, shareUse } from '@concordat/shared-state';
import { type MemberPort } from './member-port';
import { NEARLY_FULL_PERCENT } from './share-problems';

const PAGE_INTERVAL_MS = 5_000;
/** Only these grow unnoticed. A client may well hold all its leases or open tickets in normal work. */
const WATCHED: ReadonlySet<string> = new Set(['bytes', 'keys']);

/**
 * Finds the clients of this member's party whose quota is nearly full. It reads one page of clients at a time, so that
 * a large party does not delay consensus. Only the log names them, because restricted clients can read the problems.
 */
export class QuotaWatch {
  private nearlyFull: ReadonlySet<string> = new Set();
  private foundInPass = new Set<string>();
  private after = '';
  private nextPageAt = 0;

  constructor(
    private readonly member: Pick<MemberPort, 'nodeId' | 'shared' | 'now'>,
    private readonly logger: { warn(fields: object, message: string): void },
  ) {}

  /** The number of such clients in the last complete pass. */
  get count(): number {
    return this.nearlyFull.size;
  }

  /** Reads the next page if it is due. `nowMs` is monotonic time. */
  check(nowMs: number): void {
    if (nowMs < this.nextPageAt) return;
    this.nextPageAt = nowMs + PAGE_INTERVAL_MS;
    const { clients, next } = this.member.shared.view.clients.list({ party: this.member.nodeId, after: this.after });
    const found = clients.filter((client) => this.isNearlyFull(client)).map(fullName);
    const added = found.filter((name) => !this.nearlyFull.has(name));
    if (added.length > 0) this.logger.warn({ clients: added }, 'quotas are nearly full');
    for (const name of found) this.foundInPass.add(name);
    this.after = next ?? '';
    if (next !== null) return;
    this.nearlyFull = this.foundInPass;
    this.foundInPass = new Set();
  }

  problems(): readonly Problem[] {
    if (this.count === 0) return [];
    const message = `a client of the party ${this.member.nodeId} uses more than ${NEARLY_FULL_PERCENT} % of its quota of bytes or keys: see "quotas are nearly full" in this member's log`;
    return [{ code: 'quota_nearly_full', message }];
  }

  private isNearlyFull(client: AdmittedClient): boolean {
    const { clients } = this.member.shared.view;
    if (clients.status(client, this.member.now()) !== 'active') return false;
    return shareUse(clients.quotas(client)).some(
      ({ resource, ratio }) => WATCHED.has(resource) && ratio > NEARLY_FULL_PERCENT / 100,
    );
  }
}
