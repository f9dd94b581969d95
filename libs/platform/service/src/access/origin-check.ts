import { isIP } from 'node:net';
import { ApiError } from '@concordat/api';

/** The request headers that a browser sets to identify the target host and the calling page. */
export interface OriginHeaders {
  readonly host?: string | undefined;
  readonly origin?: string | undefined;
}

const LOOPBACK = /^(localhost|.+\.localhost|127\.\d+\.\d+\.\d+|\[::1\]|::1)$/i;

const withoutPort = (host: string): string => host.replace(/:\d*$/, '');

/** Returns whether a host name or an IP address, without a port, belongs to the loopback interface. */
export const isLoopback = (host: string): boolean => LOOPBACK.test(host);

/** Returns whether a `Host` header, with or without a port, names the local machine. */
export const isLocalHost = (host: string): boolean => isLoopback(withoutPort(host));

const hostOf = (origin: string): string => origin.slice(origin.indexOf('://') + 3).toLowerCase();

const isAddress = (host: string): boolean => isIP(withoutPort(host).replace(/^\[(.*)\]$/, '$1')) !== 0;

/**
 * Protects a server on the user's machine or local network from requests by other websites.
 *
 * A browser lets any page send requests to any server, and only hides the responses. So the `Origin` header of every
 * write is checked. With DNS rebinding, a page whose host name resolves to 127.0.0.1 can also read responses. So the
 * `Host` header is checked too. An IP address in `Host` is always accepted, because DNS rebinding needs a name.
 */
export class OriginCheck {
  private readonly answersToAll: boolean;
  private readonly hosts: ReadonlySet<string>;
  private readonly names: ReadonlySet<string>;

  constructor(
    listensOn: string,
    /** The other origins whose pages may send requests, such as `https://example.org`. */
    readonly origins: readonly string[],
    /**
     * The host names that the server accepts, in addition to local names and IP addresses. If the list is empty and the
     * server listens on a non-loopback address, any name is accepted.
     */
    names: readonly string[] = [],
  ) {
    this.answersToAll = names.length === 0 && !isLoopback(listensOn);
    this.hosts = new Set(origins.map(hostOf));
    this.names = new Set(names.map((name) => name.toLowerCase()));
  }

  /**
   * Throws an ApiError for a request from a foreign web page. Read-only requests are allowed from any origin, because
   * the browser hides the response.
   */
  check({ host, origin }: OriginHeaders, isReading: boolean): void {
    const asked = host?.toLowerCase() ?? '';
    if (!this.answersToAll && asked !== '' && !this.isAllowedHost(asked))
      throw new ApiError(
        403,
        'FOREIGN_HOST',
        'this host name is not allowed: use localhost, or add the name to HTTP_NAMES',
      );
    if (isReading || origin === undefined || hostOf(origin) === asked || this.origins.includes(origin)) return;
    throw new ApiError(
      403,
      'FOREIGN_ORIGIN',
      'this origin is not allowed: add it to CORS_ORIGINS, or make your proxy forward the Host header',
    );
  }

  private isAllowedHost(host: string): boolean {
    return isLocalHost(host) || isAddress(host) || this.hosts.has(host) || this.names.has(withoutPort(host));
  }
}
