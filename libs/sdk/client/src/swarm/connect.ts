import { CALLER_HEADER } from '@concordat/api/routes';
import { verifierPrimitives } from '@concordat/crypto';
import { brokerAccess, brokerAddresses, connectBus, moveToReadyMember } from '@concordat/nats';
import { WebSocket } from 'ws';
import { resolveOptions } from '../contexts/context-options';
import { checkOptions, copyOptions } from '../options/check-options';
import type { ConnectOptions } from './connect-options';
import { ANSWER_BYTES_MAX } from './links/answer-body';
import { createHttpLink } from './links/create-http-link';
import type { SwarmLink } from './links/link';
import type { OpenSocket, SocketLike } from './live-frames';
import { type FetchText, quickFetch } from './links/quick-fetch';
import { isBrokerUrl } from './links/member-address';
import { NatsLink } from './links/nats-link';
import { SwarmClient } from './swarm-client';
import { checkedClientId, checkedGenesis, type Trust } from './trust';
import { trustOf } from './trust-of';
import { checkedTimeout } from './waiting';

export type { ConnectOptions };

/**
 * Connects to a swarm over HTTP or NATS. It waits for the broker, if there is one, but not for a member.
 *
 * The client signs its requests, and verifies the responses against the genesis, unless you pass `unverified`. It
 * accepts a signed result only if a quorum has confirmed the epoch within the last 30 s, and requests that confirmation
 * in the background.
 *
 * @throws A BusConnectError if no broker responds, a TypeError for conflicting options or a missing genesis, a
 * KeyFileError or BrokerFileError for an unusable file, a SwarmError for an unusable context, or the error of
 * `genesisFromJson` for an invalid genesis.
 * @example
 * ```ts
 * const swarm = await connect({ context: 'planner/context.json' });
 * const { value } = await swarm.decide({ replicas: 7 });
 * await swarm.close();
 * ```
 */
export async function connect(given: ConnectOptions = {}, ...surplus: []): Promise<SwarmClient> {
  checkOptions('connect', given, surplus);
  checkOptions('connect.brokerFiles', given.brokerFiles);
  const options = resolveOptions(copyOptions('connect', given));
  if ([options.servers ?? [], options.members ?? []].flat().length === 0)
    throw new TypeError('servers: at least one is needed');
  checkedClientId(options);
  const timeoutMs = checkedTimeout(options);
  const genesis = checkedGenesis(
    options,
    "pass `genesis`, the swarm's parsed genesis.json, or a `context` in place of the addresses",
  );
  const trust = genesis && trustOf(genesis, verifierPrimitives(genesis.table.signatureScheme), options);
  const link = await linkOf(options, trust);
  return new SwarmClient({ link, timeoutMs, confirmsAtOnce: true, ...(trust === undefined ? {} : { trust }) });
}

const socketOpener =
  (ca: string | undefined): OpenSocket =>
  (url, protocols) =>
    new WebSocket(url, protocols, { maxPayload: ANSWER_BYTES_MAX, ca }) as unknown as SocketLike;

/** Names this client in each request, so that a busy member gives it one share, however many connections it has. */
function asOneCaller(fetchText: FetchText): FetchText {
  const caller = { [CALLER_HEADER]: globalThis.crypto.randomUUID() };
  return (url, init) => fetchText(url, { ...init, headers: { ...init.headers, ...caller } });
}

async function linkOf(options: ConnectOptions, trust: Trust | undefined): Promise<SwarmLink> {
  const { servers = [], brokerFiles = {} } = options;
  const genesis = trust?.genesis;
  const swarm = genesis?.swarm ?? options.swarm;
  const urls = [servers].flat();
  if (!urls.some(isBrokerUrl))
    return createHttpLink(options, trust, (ca) => ({
      fetch: asOneCaller((ca === undefined ? options.fetch : undefined) ?? quickFetch(ca)),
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
