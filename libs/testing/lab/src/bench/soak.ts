import { renderTable } from '@concordat/tooling';

/** The throughput and the members' memory for one minute of a soak test. */
export interface SoakMinute {
  readonly minute: number;
  readonly decisions_per_s: number;
  readonly member_rss_mb: Readonly<Record<string, number | null>>;
}

/** The result of a soak test. */
export interface SoakReport {
  readonly scenario: string;
  readonly protocol: string;
  readonly minutes: readonly SoakMinute[];
  /**
   * The largest relative memory growth of any member (0.1 means 10 %). Each minute from SETTLED_MINUTE on is compared
   * with minute 1. Null if the test ended before SETTLED_MINUTE.
   */
  readonly growth: number | null;
  readonly rss_max_mb: number;
  /** True if memory stayed within GROWTH_MAX and RSS_MAX_MB. */
  readonly holds: boolean;
}

/** The first minute of a soak test in which memory use is compared with the memory use in minute 1. */
const SETTLED_MINUTE = 5;
/** The allowed memory growth, as a fraction. */
const GROWTH_MAX = 0.1;
/** The allowed memory of a member under load, in MB. */
const RSS_MAX_MB = 250;

/** Checks the measurements of a soak test against the memory limits. */
export function soakReport(scenario: string, protocol: string, minutes: readonly SoakMinute[]): SoakReport {
  const [first] = minutes;
  const growths = minutes
    .filter(({ minute }) => minute >= SETTLED_MINUTE)
    .flatMap(({ member_rss_mb }) =>
      Object.entries(member_rss_mb).map(([node, mb]) => (mb ?? 0) / (first?.member_rss_mb[node] ?? Infinity) - 1),
    );
  const growth = growths.length === 0 ? null : Number(Math.max(...growths).toFixed(3));
  const rssMax = Math.max(
    0,
    ...minutes.flatMap(({ member_rss_mb }) => Object.values(member_rss_mb).map((mb) => mb ?? 0)),
  );
  const holds = (growth ?? 0) <= GROWTH_MAX && rssMax < RSS_MAX_MB;
  return { scenario, protocol, minutes, growth, rss_max_mb: rssMax, holds };
}

/** Formats one minute as a progress line. */
export function describeMinute({ minute, decisions_per_s, member_rss_mb }: SoakMinute): string {
  const members = Object.entries(member_rss_mb).map(([node, mb]) => `${node} ${mb ?? '-'} MB`);
  return `minute ${minute}: ${decisions_per_s} decisions/s, ${members.join(', ')}`;
}

/** Formats the result of a soak test as a table with a summary. */
export function describeSoak(report: SoakReport): string {
  const nodes = Object.keys(report.minutes[0]?.member_rss_mb ?? {});
  const table = renderTable(
    ['minute', 'decisions/s', ...nodes.map((node) => `${node} MB`)],
    report.minutes.map(({ minute, decisions_per_s, member_rss_mb }) => [
      minute,
      decisions_per_s,
      ...nodes.map((node) => member_rss_mb[node]),
    ]),
  );
  const growth =
    report.growth === null
      ? `too short to compare minute ${SETTLED_MINUTE} with minute 1`
      : `from minute ${SETTLED_MINUTE} on, memory was at most ${(report.growth * 100).toFixed(1)} % above minute 1 (limit: ${GROWTH_MAX * 100} %)`;
  return `${table}\n${report.scenario}, ${report.protocol}: ${growth}; peak RSS ${report.rss_max_mb} MB (must be below ${RSS_MAX_MB} MB)`;
}
