import { type History, SAMPLES_MAX } from '../model/history';

const PROBE_TIMEOUT_MS = 1_000;
const CARRY = '#carry=';

/** What goes along to another server's page: it keeps nothing of this one's. */
export interface Carried {
  readonly from: string;
  readonly theme: string | undefined;
  readonly history: History;
}

/** The first of those servers that answers at all; undefined for none. What they say can only be read over there. */
export async function findServer(urls: readonly string[]): Promise<string | undefined> {
  const answers = urls.map(async (url) => {
    await fetch(`${url}/page/page.css`, {
      mode: 'no-cors',
      cache: 'no-store',
      signal: AbortSignal.timeout(PROBE_TIMEOUT_MS),
    });
    return url;
  });
  return Promise.any(answers).catch(() => undefined);
}

/** Goes on with the page of another server. */
export function moveTo(url: string, carried: Carried): void {
  location.replace(`${url}/${location.search}${CARRY}${encodeURIComponent(JSON.stringify(carried))}`);
}

const isNumber = (value: unknown): boolean => typeof value === 'number' && Number.isFinite(value);
const isSample = (value: unknown): boolean => {
  const { at, rate, latencyMs } = (value ?? {}) as Readonly<Record<string, unknown>>;
  return isNumber(at) && (rate === null || isNumber(rate)) && (latencyMs === null || isNumber(latencyMs));
};

/** What came along from another server's page; undefined for nothing that makes sense. Anybody can write such an address. */
export function takeCarried(hash: string): Carried | undefined {
  if (!hash.startsWith(CARRY)) return undefined;
  try {
    const { from, theme, history } = JSON.parse(decodeURIComponent(hash.slice(CARRY.length))) as Carried;
    if (!/^[A-Za-z0-9_-]{1,63}$/.test(from)) return undefined;
    const samples = history.samples.slice(-SAMPLES_MAX).filter(isSample);
    // What comes next is measured anew: the servers may not know equally much.
    return { from, theme: theme === 'dark' || theme === 'light' ? theme : undefined, history: { samples } };
  } catch {
    return undefined;
  }
}
