import { portableClientSigner, portablePrimitives } from '@concordat/crypto/portable';
import { browserEpochStore } from '../epochs/browser-epoch-store';
import { checkedPin, type EpochPin } from '../epochs/epoch-pin';
import { checkOptions } from '../options/check-options';
import { HttpLink } from './links/http-link';
import type { OpenSocket, SocketLike } from './live-frames';
import { SwarmClient } from './swarm-client';
import { checkedClientId, checkedGenesis } from './trust';
import { checkedTimeout } from './waiting';

/** The options of {@link connect} in a browser. */
export interface BrowserConnectOptions {
  /** One or more member addresses, such as `http://127.0.0.1:8002`. */
  readonly servers: string | readonly string[];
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
  /** The client's identity, as a 32-byte Ed25519 seed. Default: a new random key. */
  readonly privateKey?: Uint8Array;
  /** The client's id, if `privateKey` has replaced the client's first key. It is the `client_id` of the key's file. */
  readonly clientId?: string | undefined;
  /** The bearer token, if the members require one. */
  readonly token?: string;
}

const openSocket: OpenSocket = (url, protocols) => new WebSocket(url, protocols) as unknown as SocketLike;

/**
 * Creates a client that reaches members over HTTP. It returns immediately, without waiting for a member.
 *
 * @throws A RangeError if the swarm does not sign with Ed25519, or a TypeError for invalid options.
 * @example
 * ```ts
 * const swarm = connect({ servers: 'http://127.0.0.1:8002', genesis });
 * const { value } = await swarm.decide({ replicas: 7 });
 * ```
 */
export function connect(options: BrowserConnectOptions, ...surplus: []): SwarmClient {
  checkOptions('browser connect', options, surplus);
  const { servers, pin, privateKey, token } = options;
  const clientId = checkedClientId(options);
  const timeoutMs = checkedTimeout(options);
  const link = new HttpLink(typeof servers === 'string' ? [servers] : servers, openSocket, token);
  if (pin !== undefined) checkedPin(pin);
  const genesis = checkedGenesis(options, "pass `genesis`, the swarm's parsed genesis.json");
  if (genesis === undefined) return new SwarmClient({ link, timeoutMs });
  const primitives = portablePrimitives(genesis.table.signatureScheme);
  const signer = portableClientSigner(genesis, privateKey);
  const sessions = {
    createSession: () => portableClientSigner(genesis),
    isKeyShared: privateKey !== undefined,
    isKeyTemporary: privateKey === undefined,
  };
  return new SwarmClient({
    link,
    timeoutMs,
    confirmsAtOnce: true,
    trust: { genesis, pin, primitives, epochStore: browserEpochStore, signer, clientId, ...sessions },
  });
}
