import { CALLER_HEADER } from '@concordat/api/routes';
import { verifierPrimitives } from '@concordat/crypto';
import { brokerAccess, brokerAddresses, type BrokerFiles, connectBus, moveToReadyMember } from '@concordat/nats';
import { genesisFromJson } from '@concordat/protocol';
import { WebSocket } from 'ws';
import type { EpochPin } from '../epochs/epoch-pin';
import { ANSWER_BYTES_MAX } from './links/answer-body';
import { createHttpLink, type MemberEndpoint } from './links/create-http-link';
import type { SwarmLink } from './links/link';
import type { OpenSocket, SocketLike } from './live-frames';
import { type FetchText, quickFetch } from './links/local-fetch';
import { isBrokerUrl } from './links/member-address';
import { NatsLink } from './links/nats-link';
import { SwarmClient } from './swarm-client';
import type { Trust } from './trust';
import { checkWithoutGenesis, trustOf } from './trust-of';

/** The options of {@link connect}. */
export interface ConnectOptions {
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
  /**
   * The swarm's parsed genesis.json, from a source that you trust. Without it, members sign requests on your behalf,
   * and the client does not verify responses.
   */
  readonly genesis?: unknown;
  /**
   * The oldest epoch whose signatures are accepted, such as `{ epoch: 3 }`. Set it if members' signing keys from
   * earlier epochs were stolen. Requires `genesis`.
   */
  readonly pin?: EpochPin | undefined;
  /** The swarm's name. Required only to connect over NATS without a genesis. */
  readonly swarm?: string;
  /**
   * The private key that identifies the client, in the swarm's signature scheme. For Ed25519 it is a 32-byte seed.
   * Default: a new random key.
   */
  readonly privateKey?: Uint8Array;
  /** The path of a key file from `concordat key`, as an alternative to `privateKey`. Requires `genesis`. */
  readonly keyFile?: string;
  /** The bearer token, if the `servers` require one. */
  readonly token?: string;
  /**
   * The certificate authorities of HTTPS `servers`, as PEM text. The client then trusts no others, and uses no proxy.
   * Default: the authorities that Node.js trusts.
   */
  readonly ca?: string | undefined;
  /**
   * For a broker that requires authentication or TLS: the paths of your nkey file and of the broker's CA certificate.
   */
  readonly brokerFiles?: BrokerFiles;
}

/**
 * Connects to a swarm over HTTP or NATS. It waits for the broker, if there is one, but not for a member.
 *
 * With a genesis, the client signs its requests and verifies the responses. It accepts a signed result only if a quorum
 * has confirmed the epoch within the last 30 s, and requests that confirmation in the background.
 *
 * @throws A BusConnectError if no broker responds, a TypeError for conflicting options, a KeyFileError or
 * BrokerFileError for an unusable file, or the error of `genesisFromJson` for an invalid genesis.
 * @example
 * ```ts
 * const genesis = JSON.parse(readFileSync('.concordat/local/genesis.json', 'utf8'));
 * const swarm = await connect({ servers: ['http://127.0.0.1:8002', 'http://127.0.0.1:8003'], genesis });
 * const { value } = await swarm.decide({ replicas: 7 });
 * await swarm.close();
 * ```
 */
export async function connect(options: ConnectOptions): Promise<SwarmClient> {
  const genesis = options.genesis === undefined ? undefined : genesisFromJson(options.genesis);
  if (genesis === undefined) checkWithoutGenesis(options);
  const trust = genesis && trustOf(genesis, verifierPrimitives(genesis.table.signatureScheme), options);
  const link = await linkOf(options, trust);
  return new SwarmClient({ link, confirmsAtOnce: true, ...(trust === undefined ? {} : { trust }) });
}

const socketOpener =
  (ca: string | undefined): OpenSocket =>
  (url, protocols) =>
    new WebSocket(url, protocols, { maxPayload: ANSWER_BYTES_MAX, ca }) as unknown as SocketLike;

/** Names this client in each request, so that a busy member gives it one share, however many connections it has. */
function asOneCaller(fetchText: FetchText): FetchText {
  const id = globalThis.crypto.randomUUID();
  return (url, init) => fetchText(url, { ...init, headers: { ...init.headers, [CALLER_HEADER]: id } });
}

async function linkOf(options: ConnectOptions, trust: Trust | undefined): Promise<SwarmLink> {
  const { servers = [], members = [], brokerFiles = {} } = options;
  const genesis = trust?.genesis;
  const swarm = genesis?.swarm ?? options.swarm;
  const urls = [servers].flat();
  if (urls.length + members.length === 0) throw new TypeError('servers: at least one is needed');
  if (!urls.some(isBrokerUrl))
    return createHttpLink(options, trust, (ca) => ({
      fetch: asOneCaller(quickFetch(ca)),
      openSocket: socketOpener(ca),
    }));
  if (!urls.every(isBrokerUrl))
    throw new TypeError('servers: pass either HTTP addresses of members or broker addresses, not both');
  if (swarm === undefined) throw new TypeError("swarm: connecting over NATS requires the swarm's name or its genesis");
  const broker = brokerAddresses(urls.join());
  if ('fault' in broker) throw new TypeError(`servers: each ${broker.fault}`);
  const ignore = (): undefined => undefined;
  const bus = await connectBus({
    ...brokerAccess(brokerFiles),
    url: broker.url,
    name: `client of ${swarm}`,
    onStatus: ignore,
    onError: ignore,
  });
  return new NatsLink(
    bus,
    swarm,
    genesis?.table.members.map(({ nodeId }) => nodeId),
    () => moveToReadyMember(bus, swarm),
  );
}
