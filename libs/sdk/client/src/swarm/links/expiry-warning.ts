import { EXPIRY_HEADER } from '@concordat/api/routes';
import { DAY_MS } from '@concordat/protocol';
import type { FetchText } from './quick-fetch';

/** The time of this process's last warning about each client, from `performance.now()`. */
const warnedAtMs = new Map<string, number>();

/**
 * Warns once a day while members report that a client expires soon (Spec §17.6). The report is not signed, so nothing
 * but a warning depends on it.
 */
export const withExpiryWarning =
  (fetchText: FetchText, client: string): FetchText =>
  async (url, init) => {
    const response = await fetchText(url, init);
    const expiry = response.headers?.get(EXPIRY_HEADER) ?? '';
    if (!/^\d{1,14}$/.test(expiry) || performance.now() - (warnedAtMs.get(client) ?? -Infinity) < DAY_MS)
      return response;
    warnedAtMs.set(client, performance.now());
    process.emitWarning(
      `the client ${client} expires at ${new Date(Number(expiry)).toISOString()}: ask its party to extend it with \`concordat client update --expires\``,
      'ConcordatWarning',
    );
    return response;
  };
