import { setTimeout as delay } from 'node:timers/promises';
import { isReadyAt, swarmIdAt } from '../discovery/member-probe';
import type { Credentials } from '../discovery/target';

/** The time for all probes together. */
export const RANKING_TIMEOUT_MS = 10_000;
/** The time after which the next member is probed too, so that a member that hangs delays a command only briefly. */
const HEAD_START_MS = 250;

/**
 * The results of a probe, best first. `failed` means that the connection or the token was rejected, and `silent` that
 * there is no result yet. A `foreign` member belongs to another swarm.
 */
const RESULTS = ['ready', 'not-ready', 'failed', 'silent', 'foreign'] as const;

/** A member's address with the result of its probe. */
export interface RankedMember {
  readonly url: string;
  result: (typeof RESULTS)[number];
}

/** Probes the members in order until one is a ready member of the swarm, and returns all of them, best first. */
export async function rankMembers(
  urls: readonly string[],
  swarmId: string,
  credentialsFor: (url: string) => Credentials,
  timeoutMs = RANKING_TIMEOUT_MS,
): Promise<readonly RankedMember[]> {
  const members = urls.map((url): RankedMember => ({ url, result: 'silent' }));
  const credentials = new Map(urls.map((url) => [url, credentialsFor(url)]));
  const finished = new AbortController();
  const { signal } = finished;
  const timer = setTimeout(() => finished.abort(), timeoutMs);
  const probe = async (member: RankedMember): Promise<void> => {
    const { token, ca, proof } = credentials.get(member.url) ?? {};
    const options = { ca, signal, timeoutMs: 2 * timeoutMs, isPublic: proof !== undefined };
    const id = await swarmIdAt(member.url, token, options);
    if (id === undefined) member.result = signal.aborted ? 'silent' : 'failed';
    else member.result = id === swarmId ? 'not-ready' : 'foreign';
    if (member.result !== 'not-ready') return;
    // Without a quorum no member is ready. The operator then needs a response soon, also if other members hang.
    setTimeout(() => finished.abort(), (urls.length + 1) * HEAD_START_MS).unref();
    if (!(await isReadyAt(member.url, token, options))) return;
    member.result = 'ready';
    finished.abort();
  };
  const probes: Promise<void>[] = [];
  for (const member of members) {
    if (signal.aborted) break;
    probes.push(probe(member));
    await Promise.race([probes.at(-1), delay(HEAD_START_MS, undefined, { ref: false })]);
  }
  await Promise.all(probes);
  clearTimeout(timer);
  return members.sort((a, b) => RESULTS.indexOf(a.result) - RESULTS.indexOf(b.result));
}
