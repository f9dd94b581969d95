import { forecastOf, trendOf } from '../retention/forecast';
import type { TicketHandler } from '../tickets/ticket-handler';
import { POOL_ACCOUNT, type Account } from './accounts';
import type { ClientParts } from './client-parts';
import { POOL, type AdmittedClient, type QuotaReport, type TicketForecast } from './types';

/** The work of including one group in a forecast, in tree steps. */
const GROUP_STEPS = 2;

const freeBytesIn = ({ max, used }: QuotaReport): number => (max.bytes ?? Infinity) - used.bytes;

/** Adds to quota reports how long their bytes last for tickets (Spec §17.8). `time` is the log time. */
export class Forecasts {
  constructor(
    private readonly parts: Pick<ClientParts, 'store' | 'quotas'>,
    private readonly tickets: Pick<TicketHandler, 'retention' | 'policies'>,
    private readonly time: number,
  ) {}

  ofClient(report: QuotaReport, { id, party }: AdmittedClient): QuotaReport {
    return this.with(report, [id], freeBytesIn(this.parts.quotas.reportOfShare(party)));
  }

  ofShares(reports: readonly QuotaReport[]): QuotaReport[] {
    const byHolder = new Map<string, Account[]>(reports.map(({ holder }) => [holder, []]));
    for (const account of this.tickets.retention.groups.accounts)
      byHolder.get(account === POOL_ACCOUNT ? POOL : this.parts.store.accounts.partyOf(account))?.push(account);
    return reports.map((report) => this.with(report, byHolder.get(report.holder) ?? []));
  }

  ofState(): TicketForecast | undefined {
    return this.of([...this.tickets.retention.groups.accounts], Infinity);
  }

  private with(report: QuotaReport, accounts: readonly Account[], freeInShare = Infinity): QuotaReport {
    const forecast = this.of(accounts, Math.min(freeBytesIn(report), freeInShare));
    return forecast === undefined ? report : { ...report, forecast };
  }

  private of(accounts: readonly Account[], freeBytes: number): TicketForecast | undefined {
    const { store } = this.parts;
    const { retention, policies } = this.tickets;
    const groups = accounts.flatMap((account) => [...retention.groups.of(account)]).sort((a, b) => a.id - b.id);
    if (groups.length === 0) return undefined;
    store.steps += GROUP_STEPS * groups.length;
    const clock = retention.clock.at(this.time);
    const trends = groups.map((group) => trendOf(group, policies.of(group.kind), clock));
    return forecastOf(trends, Math.min(freeBytes, store.limits.bytes - store.bytes));
  }
}
