import { type CallSession, ExchangeKey, signatureSuite } from '@concordat/crypto';
import { type Authentication, type ReceivedRequest } from '@concordat/nats';
import { equalBytes, type NodeId } from '@concordat/protocol';
import { CHALLENGE_HEADER, handshakeBytes, MEMBER_HEADER, type PeerPorts } from './handshake';

interface Peer {
  readonly nodeId: NodeId;
  /** The signing key in the member table. A session ends when that key is replaced. */
  readonly publicKey: Uint8Array;
  /** It begins only one session, so a recorded handshake is useless, also after a restart of either member. */
  challenge: ExchangeKey;
  session?: CallSession;
}

const ANONYMOUS: Authentication = {};
const FIELDS_MAX = 5;

/** Determines which voting member has sent a request (Spec §13.8). It rejects nothing: all others are anonymous. */
export class PeerVerifier {
  private readonly peers = new Map<NodeId, Peer>();

  constructor(private readonly ports: PeerPorts) {}

  authenticate({ subject, payload, header }: ReceivedRequest): Authentication {
    const [caller, counter, tag = '', ...offer] = header(MEMBER_HEADER)?.split(' ', FIELDS_MAX) ?? [];
    const peer = caller === undefined ? undefined : this.peerOf(caller as NodeId);
    if (peer === undefined) return ANONYMOUS;
    const isAccepted = (): boolean => peer.session?.accept(Number(counter), tag, subject, payload) === true;
    if (isAccepted() || (this.beginSession(peer, offer) && isAccepted())) return { member: peer.nodeId };
    return { replyHeaders: { [CHALLENGE_HEADER]: peer.challenge.publicKey } };
  }

  private peerOf(nodeId: NodeId): Peer | undefined {
    const committee = this.ports.committee();
    const index = committee.indexOf(nodeId);
    const publicKey = index !== undefined && committee.isVoter(index) ? committee.member(index)?.publicKey : undefined;
    if (publicKey === undefined) return undefined;
    const known = this.peers.get(nodeId);
    if (known !== undefined && equalBytes(known.publicKey, publicKey)) return known;
    const peer = { nodeId, publicKey, challenge: new ExchangeKey() };
    this.peers.set(nodeId, peer);
    return peer;
  }

  /** Returns false, and keeps the current session, unless the peer has signed the current challenge. */
  private beginSession(peer: Peer, [key, signature]: readonly string[]): boolean {
    if (key === undefined || signature === undefined) return false;
    const { nodeId: receiver, swarmId } = this.ports.identity;
    const bytes = handshakeBytes(swarmId, { caller: peer.nodeId, receiver, challenge: peer.challenge.publicKey, key });
    const suite = signatureSuite(this.ports.committee().table.signatureScheme);
    if (!suite.verify(peer.publicKey, bytes, Buffer.from(signature, 'base64url'))) return false;
    const session = peer.challenge.sessionWith(key, bytes);
    if (session === undefined) return false;
    peer.session = session;
    peer.challenge = new ExchangeKey();
    return true;
  }
}
