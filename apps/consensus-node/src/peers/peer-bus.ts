import { type CallSession, ExchangeKey, signatureSuite } from '@concordat/crypto';
import { type Bus, type BusReply, type RequestOptions } from '@concordat/nats';
import { type NodeId, toBase64Url } from '@concordat/protocol';
import { CHALLENGE_HEADER, handshakeBytes, MEMBER_HEADER, type PeerPorts } from './handshake';

/** A faulty member can respond to every call with a new challenge, and each handshake costs a signature. */
export const HANDSHAKE_INTERVAL_MS = 250;

interface Link {
  /** Undefined if the challenge was invalid. */
  readonly session: CallSession | undefined;
  readonly beganMs: number;
  /** The exchange key and the signature. Calls carry them until the receiver has accepted one. */
  offer: readonly string[];
}

/**
 * Sends requests, and authenticates those to other members (Spec §13.8). The handshake uses the headers of calls that
 * are made anyway, so no call waits for it.
 */
export class PeerBus implements Pick<Bus, 'request' | 'status'> {
  private readonly links = new Map<NodeId, Link>();

  constructor(
    private readonly bus: Pick<Bus, 'request' | 'status'>,
    private readonly ports: PeerPorts,
  ) {}

  status(): ReturnType<Bus['status']> {
    return this.bus.status();
  }

  async request(subject: string, payload: Uint8Array, options: RequestOptions): Promise<BusReply> {
    const { identity, committee } = this.ports;
    const receiver = subject.slice(subject.lastIndexOf('.') + 1) as NodeId;
    if (committee().indexOf(receiver) === undefined) return this.bus.request(subject, payload, options);
    const link = this.links.get(receiver);
    const proof = link?.session === undefined ? [] : [...link.session.next(subject, payload), ...link.offer];
    const headers = { ...options.headers, [MEMBER_HEADER]: [identity.nodeId, ...proof].join(' ') };
    const reply = await this.bus.request(subject, payload, { timeoutMs: options.timeoutMs, headers });
    const challenge = reply.header?.(CHALLENGE_HEADER);
    if (challenge === undefined && link !== undefined) link.offer = [];
    // A late response to a call before the current session has a challenge that is already used.
    if (challenge !== undefined && link === this.links.get(receiver)) this.beginSession(receiver, challenge);
    return reply;
  }

  private beginSession(receiver: NodeId, challenge: string): void {
    const beganMs = performance.now();
    if (beganMs - (this.links.get(receiver)?.beganMs ?? -Infinity) < HANDSHAKE_INTERVAL_MS) return;
    const { nodeId: caller, swarmId, keys } = this.ports.identity;
    const signingKey = keys.in(this.ports.committee());
    if (signingKey === undefined) return;
    const own = new ExchangeKey();
    const bytes = handshakeBytes(swarmId, { caller, receiver, challenge, key: own.publicKey });
    const signature = signatureSuite(signingKey.scheme).prepareSigner(signingKey.privateKey)(bytes);
    const session = own.sessionWith(challenge, bytes);
    this.links.set(receiver, { session, beganMs, offer: [own.publicKey, toBase64Url(signature)] });
  }
}
