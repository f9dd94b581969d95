import { type History, SAMPLES_MAX } from '../model/history';

const PROBE_TIMEOUT_MS = 1_000;
const CARRY = '#carry=';

/**
 * The state that the live page passes in the URL when it moves to another server. The URL is used because pages from
 * different origins cannot share browser storage.
 */
export interface Carried {
  readonly from: string;
  readonly theme: string | undefined;
  readonly history: History;
}

/**
 * Returns the first of the servers that responds, or undefined if none does. The probe loads the page's icon. `fetch`
 * cannot read the status of another origin's response, and would mistake a proxy's error page for a running server.
 */
export async function findServer(urls: readonly string[]): Promise<string | undefined> {
  const probe = (url: string): Promise<string> =>
    new Promise((resolve, reject) => {
      const icon = new Image();
      const timer = setTimeout(() => (icon.src = ''), PROBE_TIMEOUT_MS);
      icon.onload = () => {
        clearTimeout(timer);
        resolve(url);
      };
      // Clearing `src` aborts the request, and also ends here.
      icon.onerror = () => reject(new Error(`${url} does not respond`));
      icon.src = `${url}/page/icon.svg?probe=${Math.random()}`;
    });
  return Promise.any(urls.map(probe)).catch(() => undefined);
}

/** Navigates to the live page of another server. */
export function moveTo(url: string, carried: Carried): void {
  location.replace(`${url}/${location.search}${CARRY}${encodeURIComponent(JSON.stringify(carried))}`);
}

const isNumber = (value: unknown): boolean => typeof value === 'number' && Number.isFinite(value);
const isSample = (value: unknown): boolean => {
  const { at, rate, latencyMs } = (value ?? {}) as Readonly<Record<string, unknown>>;
  return isNumber(at) && (rate === null || isNumber(rate)) && (latencyMs === null || isNumber(latencyMs));
};

/**
 * Parses the state that another server's live page passed in the URL. Returns undefined if it is invalid; the URL is
 * untrusted input.
 */
export function takeCarried(hash: string): Carried | undefined {
  if (!hash.startsWith(CARRY)) return undefined;
  try {
    const { from, theme, history } = JSON.parse(
      decodeURIComponent(hash.slice(CARRY.length).replace(/&.*/, '')),
    ) as Carried;
    if (!/^[A-Za-z0-9_-]{1,63}$/.test(from)) return undefined;
    const samples = history.samples.slice(-SAMPLES_MAX).filter(isSample);
    // Keep only the chart samples. Drop the old server's decision count (`history.last`), because the new server's
    // count may differ.
    return { from, theme: theme === 'dark' || theme === 'light' ? theme : undefined, history: { samples } };
  } catch {
    return undefined;
  }
}
