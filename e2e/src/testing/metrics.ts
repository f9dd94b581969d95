import type { MemberProcess } from './swarm';
import { REQUEST_TIMEOUT_MS } from './timeouts';

/**
 * Returns the value of one of a member's metric series, given as `name` or `name{label="value"}`. Throws if the series
 * does not exist.
 */
export async function metric(member: MemberProcess, series: string): Promise<number> {
  const text = await (await fetch(`${member.url}/metrics`, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) })).text();
  const line = text.split('\n').find((each) => each.startsWith(`${series} `));
  if (line === undefined) throw new Error(`${member.name} has no metric ${series}`);
  return Number(line.slice(series.length));
}
