const SCHEME = /^[a-z][a-z\d+.-]*:\/\//i;

/** Formats an address for an error message. It hides an address with an @, which may contain a password. */
const shown = (text: string): string => (text.includes('@') ? 'one of the values' : JSON.stringify(text));

/**
 * Normalizes a member's address to a base URL. It accepts forms such as `127.0.0.1:8002`, `HTTP://host:8002/`, and a
 * path behind a proxy. Throws a TypeError unless it is an HTTP or HTTPS address.
 */
export function memberAddress(text: string): string {
  const trimmed = text.trim();
  // In a browser, an empty or relative address refers to the page's own server.
  if (trimmed === '' || trimmed.startsWith('/')) return trimmed.replace(/\/+$/, '');
  const address = SCHEME.test(trimmed) ? trimmed : `http://${trimmed}`;
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol))
    throw new TypeError(`servers: ${shown(trimmed)} is not an address such as http://127.0.0.1:8002`);
  // Members authenticate callers by token, and `fetch` rejects a URL with credentials.
  if (url.username !== '')
    throw new TypeError(`servers: the address of ${url.host} contains a user name: pass a token instead`);
  return url.origin + url.pathname.replace(/\/+$/, '');
}

/** Makes HTTPS the default scheme of an address that has a certificate authority, which plain HTTP would ignore. */
export const withTlsFor = (ca: string | undefined, text: string): string =>
  ca === undefined || SCHEME.test(text.trim()) ? text : `https://${text.trim()}`;

/** Returns true if the URL is the address of a broker. */
export const isBrokerUrl = (url: string): boolean => /^\s*(nats|tls):\/\//i.test(url);

/** Normalizes an absolute HTTP address, so that addresses can be compared. Returns undefined for any other text. */
export function httpAddress(text: string): string | undefined {
  try {
    const address = memberAddress(text);
    return address.startsWith('http') ? address : undefined;
  } catch {
    return undefined;
  }
}
