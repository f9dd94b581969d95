import { type Problem } from '@concordat/service';
import { EXPIRY_NOTICE_DAYS, expiresSoon, fullName } from '@concordat/shared-state';
import { type SharedStatePort } from './member-port';

const PAGE_INTERVAL_MS = 5_000;

/**
 * Finds the clients of this member's party that expire soon, one page at a time. Only the log names them, because
 * restricted clients can read the problems.
 */
export class ExpiryWatch {
  private expiring: ReadonlySet<string> = new Set();
  private foundInPass = new Set<string>();
  private after = '';
  private nextPageAt = 0;

  constructor(
    private readonly member: SharedStatePort,
    private readonly logger: { warn(fields: object, message: string): void },
  ) {}

  /** The number of such clients in the last complete pass. */
  get count(): number {
    return this.expiring.size;
  }

  /** Reads the next page if it is due. `nowMs` is monotonic time. */
  check(nowMs: number): void {
    if (nowMs < this.nextPageAt) return;
    this.nextPageAt = nowMs + PAGE_INTERVAL_MS;
    const { member } = this;
    const { clients, next } = member.shared.view.clients.list({ party: member.nodeId, after: this.after });
    const found = clients.filter((client) => expiresSoon(client, member.now())).map(fullName);
    const added = found.filter((name) => !this.expiring.has(name));
    if (added.length > 0) this.logger.warn({ clients: added }, 'clients expire soon');
    for (const name of found) this.foundInPass.add(name);
    this.after = next ?? '';
    if (next !== null) return;
    this.expiring = this.foundInPass;
    this.foundInPass = new Set();
  }

  problems(): readonly Problem[] {
    if (this.count === 0) return [];
    const party = this.member.nodeId;
    const message = `a client of the party ${party} expires within ${EXPIRY_NOTICE_DAYS} days: see \`concordat client list --party ${party}\``;
    return [{ code: 'client_expiring', message }];
  }
}
