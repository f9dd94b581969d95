import type { BrokerFiles } from '@concordat/nats';
import type { EpochPin } from '../epochs/epoch-pin';
import type { MemberEndpoint } from './links/create-http-link';
import type { FetchText } from './links/quick-fetch';

/** The options of `connect`. */
export interface ConnectOptions {
  /**
   * The name or path of a context, which supplies the addresses, genesis and credentials. Without `servers` and
   * `members`, the default is CONCORDAT_CONTEXT, or else the swarm that `concordat up` runs in the working directory.
   */
  readonly context?: string | undefined;
  /**
   * Member addresses (`http://127.0.0.1:8002`) or broker addresses (`nats://127.0.0.1:4222`, `tls://...`), but not
   * both. Pass several for failover.
   */
  readonly servers?: string | readonly string[];
  /**
   * The members to which an admitted client proves its key, in addition to `servers` or in place of them. They never
   * receive `token`, unless they are also in `servers`. Requires `genesis`.
   */
  readonly members?: readonly MemberEndpoint[] | undefined;
  /** The path of the admitted key that the client proves to `members`. Default: the key with which it signs. */
  readonly accessKeyFile?: string | undefined;
  /** The swarm's parsed genesis.json, from a source that you trust. Addresses require it, or `unverified`. */
  readonly genesis?: unknown;
  /**
   * Connects to `servers` without a genesis. Members then sign requests on your behalf, and the client verifies
   * nothing, so one faulty member can deceive it.
   */
  readonly unverified?: boolean | undefined;
  /** Replaces the default of 30,000 for the `timeoutMs` of proposals, and of requests to the shared state. */
  readonly timeoutMs?: number | undefined;
  /**
   * The oldest epoch whose signatures are accepted, such as `{ epoch: 3 }`. Set it if members' signing keys from
   * earlier epochs were stolen. Requires `genesis`.
   */
  readonly pin?: EpochPin | undefined;
  /** The swarm's name. Required only to connect over NATS with `unverified`. */
  readonly swarm?: string;
  /**
   * The private key that identifies the client, in the swarm's signature scheme. For Ed25519 it is a 32-byte seed.
   * Default: the context's key, or a new random key.
   */
  readonly privateKey?: Uint8Array;
  /** The client's id, if `privateKey` has replaced the client's first key. It is the `client_id` of the key's file. */
  readonly clientId?: string | undefined;
  /** The path of a key file from `concordat setup key`, as an alternative to `privateKey`. Requires `genesis`. */
  readonly keyFile?: string;
  /** The bearer token, if the `servers` require one. */
  readonly token?: string;
  /**
   * The certificate authorities of HTTPS `servers`, as PEM text. The client then trusts no others, and uses no proxy.
   * Default: the authorities that Node.js trusts.
   */
  readonly ca?: string | undefined;
  /**
   * Sends the HTTP requests to all addresses without `ca`, in place of `node:http`. Pass the global `fetch` to use its
   * dispatcher, or a mock of it. A request then takes about three times the CPU time.
   */
  readonly fetch?: FetchText | undefined;
  /**
   * For a broker that requires authentication or TLS: the paths of your nkey file and of the broker's CA certificate.
   */
  readonly brokerFiles?: BrokerFiles;
}
