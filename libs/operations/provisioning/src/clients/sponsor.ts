import { type Genesis } from '@concordat/protocol';
import { type PartyFolder } from '../party/party-folder';
import { type ClientStore } from './client-store';
import { type MemberAddress } from './member-addresses';
import { type ContextRoute, type SwarmAccess } from './swarm-access';

/** The member that admits and revokes a client: that of a party, or any member of one organisation's swarm. */
export interface Sponsor {
  /** The member's node id. */
  readonly party: string;
  readonly genesis: Genesis;
  /** The addresses for a client's context, with this member first. */
  readonly members: readonly MemberAddress[];
  /** Present if this machine cannot reach those addresses. */
  readonly route?: ContextRoute | undefined;
  /** The directory with the member's key. */
  readonly memberDir: string;
  readonly swarm: SwarmAccess;
  /** Absent if the member runs from a copy of its directory. Each change then needs a quorum. */
  readonly store?: ClientStore | undefined;
  /** Present for a party, which also issues tokens and nkeys. */
  readonly folder?: PartyFolder | undefined;
}

/** The result of admitting, changing or revoking a client. */
export interface ClientResult {
  /** Undefined for a client that has only a token and an nkey. */
  readonly id: string | undefined;
  /** The reason why the swarm has not executed the change yet. The member orders it later. */
  readonly deferred?: string | undefined;
}
