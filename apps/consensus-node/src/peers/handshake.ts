import { type Committee, type Digest, type NodeId, utf8Bytes } from '@concordat/protocol';
import { type SwarmIdentity } from '../identity/read-swarm';

/** In a request: the caller, and in a session also `counter tag`, followed by `key signature` in its first calls. */
export const MEMBER_HEADER = 'Concordat-Member';
/** In a response: the public key with which the caller can begin a session. */
export const CHALLENGE_HEADER = 'Concordat-Member-Challenge';

/** The dependencies of both sides of a call between members. */
export interface PeerPorts {
  readonly identity: Pick<SwarmIdentity, 'nodeId' | 'swarmId'> & { readonly keys: Pick<SwarmIdentity['keys'], 'in'> };
  readonly committee: () => Committee;
}

/** The members of a session, and their exchange keys. `challenge` is the receiver's key. */
export interface Handshake {
  readonly caller: NodeId;
  readonly receiver: NodeId;
  readonly challenge: string;
  readonly key: string;
}

/** Returns the bytes that the caller signs to begin a session (Spec §13.8). */
export const handshakeBytes = (swarmId: Digest, { caller, receiver, challenge, key }: Handshake): Uint8Array =>
  utf8Bytes(`concordat/1 member calls\n${swarmId} ${caller} ${receiver} ${challenge} ${key}`);
