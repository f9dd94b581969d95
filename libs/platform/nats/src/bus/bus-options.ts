import { type InvariantError } from '@concordat/protocol';
import { type Authenticator, type ConnectionOptions, credsAuthenticator, nkeyAuthenticator } from 'nats';
import { fromSeed } from 'nkeys.js';
import { type Backoff } from '../connection/backoff';
import { type BusStatus } from './bus';

/**
 * The credentials with which a process authenticates to the broker. Never use the member's consensus key here. The
 * client signs a challenge that the broker chooses, so a malicious broker could obtain a signature on a consensus
 * message.
 */
export type BusCredentials =
  | { readonly kind: 'nkey'; readonly seed: Uint8Array }
  | { readonly kind: 'creds'; readonly file: Uint8Array }
  | { readonly kind: 'user'; readonly user: string; readonly password: string }
  | { readonly kind: 'token'; readonly token: string };

/** The PEM files for a TLS connection. */
interface BusTls {
  readonly caFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
}

/** Options of connectBus. */
export interface NatsBusOptions {
  /** One or more `nats://host:port` addresses. A user and password in the URL are used if `credentials` is not set. */
  readonly url: string | readonly string[];
  /** If true, the servers are tried in the order of `url` instead of in random order. */
  readonly inOrder?: boolean;
  /** The JetStream domain of the streams. The default is the domain of the connected server. */
  readonly jetStreamDomain?: string;
  /** The connection name that the broker shows for this client. */
  readonly name: string;
  readonly credentials?: BusCredentials;
  readonly tls?: BusTls;
  /**
   * The prefix of reply subjects. The default is the nkey's private inbox (see `inboxOf`), or `_INBOX` without an nkey.
   */
  readonly inboxPrefix?: string;
  /** How long to retry the first connection. By default there is only one attempt. */
  readonly waitOnFirstConnectMs?: number;
  /** The timeout of one connection attempt. The default is 2000. */
  readonly connectTimeoutMs?: number;
  /** The minimum delay between attempts. The default is 100. */
  readonly reconnectDelayMinMs?: number;
  /** The maximum delay between attempts. The default is 2000. */
  readonly reconnectDelayMaxMs?: number;
  /**
   * The interval between pings to the broker. The connection counts as lost after two unanswered pings. The default is
   * 5000.
   */
  readonly pingIntervalMs?: number;
  /** The timeout of `flush()` and `close()`. The default is 5000. */
  readonly flushTimeoutMs?: number;
  /**
   * The maximum number of sent bytes that the broker has not acknowledged. Further messages are dropped. The default is
   * 64 MiB.
   */
  readonly outboundBytesMax?: number;
  /** Called for every change of the connection state and every error that the broker reports. */
  readonly onStatus?: (status: BusStatus) => void;
  /** Called when a message handler throws. */
  readonly onError?: (error: Error, subject: string) => void;
  /**
   * Called when a message handler throws an InvariantError. The bus then delivers no more messages, and the process
   * must stop. Without `onFatal`, the error is rethrown as an uncaught exception, which ends a Node.js process.
   */
  readonly onFatal?: (error: InvariantError) => void;
}

/** Returns the servers as `host:port`, without credentials, so that they are safe to log. */
export function serverList(url: string | readonly string[]): string[] {
  return (typeof url === 'string' ? url.split(',') : [...url]).map((text) => new URL(withScheme(text.trim())).host);
}

const withScheme = (url: string): string => (url.includes('://') ? url : `nats://${url}`);

/**
 * Returns the prefix of the reply subjects for an nkey. The broker allows only the holder of that nkey to subscribe to
 * them.
 */
export const inboxOf = (publicNkey: string): string => `_INBOX.${publicNkey}`;

/**
 * Returns the TLS options. A `tls://` address enables TLS even without TLS files. The NATS client itself ignores the
 * scheme.
 */
function tlsOf({ url, tls }: NatsBusOptions): BusTls | undefined {
  const urls = typeof url === 'string' ? url.split(',') : url;
  return tls ?? (urls.some((text) => text.trim().startsWith('tls://')) ? {} : undefined);
}

function inboxPrefixOf({ inboxPrefix, credentials }: NatsBusOptions): string | undefined {
  if (inboxPrefix !== undefined || credentials?.kind !== 'nkey') return inboxPrefix;
  return inboxOf(fromSeed(credentials.seed).getPublicKey());
}

/** Extracts the credentials from the first URL, because the NATS client ignores them there. */
function credentialsInUrl(url: string | readonly string[]): BusCredentials | undefined {
  const first = typeof url === 'string' ? url.split(',')[0] : url[0];
  const { username, password } = new URL(withScheme((first ?? '').trim()));
  if (username === '') return undefined;
  return password === ''
    ? { kind: 'token', token: decodeURIComponent(username) }
    : { kind: 'user', user: decodeURIComponent(username), password: decodeURIComponent(password) };
}

function authentication(credentials: BusCredentials | undefined): {
  authenticator?: Authenticator;
  user?: string;
  pass?: string;
  token?: string;
} {
  switch (credentials?.kind) {
    case undefined:
      return {};
    case 'nkey':
      return { authenticator: nkeyAuthenticator(credentials.seed) };
    case 'creds':
      return { authenticator: credsAuthenticator(credentials.file) };
    case 'user':
      return { user: credentials.user, pass: credentials.password };
    case 'token':
      return { token: credentials.token };
  }
}

/**
 * Returns the options for the NATS client. The client reconnects forever, even if its credentials are rejected, because
 * an operator may be fixing them.
 */
export function connectionOptions(options: NatsBusOptions, backoff: Backoff): ConnectionOptions {
  const [tls, inboxPrefix] = [tlsOf(options), inboxPrefixOf(options)];
  return {
    servers: serverList(options.url),
    noRandomize: options.inOrder === true,
    name: options.name,
    ...authentication(options.credentials ?? credentialsInUrl(options.url)),
    ...(tls === undefined ? {} : { tls: { ...tls } }),
    ...(inboxPrefix === undefined ? {} : { inboxPrefix }),
    timeout: options.connectTimeoutMs ?? 2_000,
    reconnect: true,
    maxReconnectAttempts: -1,
    ignoreAuthErrorAbort: true,
    reconnectDelayHandler: () => backoff.delayMs,
    pingInterval: options.pingIntervalMs ?? 5_000,
    maxPingOut: 2,
    noAsyncTraces: true,
  };
}
