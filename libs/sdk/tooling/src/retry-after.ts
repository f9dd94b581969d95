/** Parses the three date formats of RFC 9110, one of which omits the zone. Returns NaN for other text. */
const httpDate = (text: string): number =>
  /^(Mon|Tue|Wed|Thu|Fri|Sat|Sun)/.test(text) ? Date.parse(text.replace(/( \d{4})$/, '$1 GMT')) : NaN;

/**
 * Returns the delay that a response requests with `Retry-After`, or 0. A date is compared with the response's own
 * `Date` if possible, because the receiver's clock may differ from ours.
 */
export function retryAfterMs(headers: Pick<Headers, 'get'>, nowMs = Date.now()): number {
  const value = headers.get('retry-after') ?? '';
  if (/^\d+$/.test(value)) return Number(value) * 1000;
  const delayMs = httpDate(value) - (httpDate(headers.get('date') ?? '') || nowMs);
  return delayMs > 0 ? delayMs : 0;
}
