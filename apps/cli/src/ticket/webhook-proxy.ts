import { BlockList, isIP } from 'node:net';
import { usageError } from '@concordat/tooling';
import { type Surroundings } from '../output/output';
import { type Endpoint, hostOf, parseEndpoint, portOf } from './webhook-request';

/** A proxy would resolve these to its own machine. */
const LOOPBACK = ['localhost', '127.0.0.0/8', '::1'];

const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 4 ? 'ipv4' : 'ipv6');

function isInRange(address: string, range: string): boolean {
  const [, base = '', bits] = /^([^/]+)(?:\/(\d+))?$/.exec(range) ?? [];
  const bitsMax = isIP(base) === 4 ? 32 : 128;
  if (isIP(base) === 0 || Number(bits) > bitsMax) return false;
  const list = new BlockList();
  list.addSubnet(base, Number(bits ?? bitsMax), familyOf(base));
  return list.check(address, familyOf(address));
}

/** Returns true if an entry of NO_PROXY covers the URL. */
function covers(entry: string, url: URL): boolean {
  const [, name = entry, port] = /^\[(.+)\](?::(\d+))?$/.exec(entry) ?? /^([^:]+):(\d+)$/.exec(entry) ?? [];
  if (port !== undefined && Number(port) !== portOf(url)) return false;
  if (name === '*') return true;
  const host = hostOf(url);
  return isIP(host) === 0 ? `.${host}`.endsWith(`.${name.replace(/^\*?\./, '')}`) : isInRange(host, name);
}

/**
 * Returns the proxy that the environment selects for a webhook, if any. Throws a CliError that does not quote the
 * variable's value if it is invalid.
 */
export function proxyFor(url: URL, env: Surroundings['env']): Endpoint | undefined {
  const read = (name: string): string => env[name]?.trim() ?? '';
  const spelling = (name: string): string => (read(name) === '' ? name.toUpperCase() : name);
  const variable = spelling(url.protocol === 'https:' ? 'https_proxy' : 'http_proxy');
  const text = read(variable);
  const exceptions =
    read(spelling('no_proxy'))
      .toLowerCase()
      .match(/[^\s,]+/g) ?? [];
  if (text === '' || [...LOOPBACK, ...exceptions].some((entry) => covers(entry, url))) return undefined;
  const proxy = parseEndpoint(text.includes('://') ? text : `http://${text}`);
  // After an unencoded `/`, `?` or `#` in the password, the user name would be taken for the host.
  if (proxy === undefined || proxy.url.href.includes('@'))
    throw usageError(
      `${variable} must be the address of an HTTP or HTTPS proxy, such as http://USER:PASSWORD@proxy.example.com:3128. Percent-encode special characters in the password.`,
    );
  return proxy;
}
