import { nativeHash } from '@concordat/crypto';
import { isId, swarmId } from '@concordat/protocol';
import { checkOptions } from '../../options/check-options';
import type { OpenSocket } from '../live-frames';
import type { Trust } from '../trust';
import { accessIdentityOf, type TrustOptions } from '../trust-of';
import { accessProver } from './access-prover';
import { withExpiryWarning } from './expiry-warning';
import { HttpLink, type HttpTarget } from './http-link';
import type { FetchText } from './quick-fetch';
import { memberAddress, withTlsFor } from './member-address';

/** A member to which the client proves its key. */
export interface MemberEndpoint {
  /** The member's name in the genesis or in a later member table. */
  readonly nodeId: string;
  /** The address of the member's API, such as `https://bank.example:8002`. */
  readonly url: string;
  /** The only certificate authorities that are trusted for this address, as PEM text. Default: those of Node.js. */
  readonly ca?: string | undefined;
}

/** The options of `connect` that select members and credentials. */
interface HttpOptions extends TrustOptions {
  readonly servers?: string | readonly string[] | undefined;
  readonly members?: readonly MemberEndpoint[] | undefined;
  readonly token?: string | undefined;
  readonly ca?: string | undefined;
}

/** Returns the means to reach a server that has a certificate from `ca`. */
type Transport = (ca: string | undefined) => { readonly fetch: FetchText; readonly openSocket: OpenSocket };

function checkedMembers(members: readonly MemberEndpoint[]): MemberEndpoint[] {
  const seen = new Set<string>();
  return members.map((member) => {
    checkOptions('connect.members', member);
    const { nodeId, url: text, ca } = member;
    if (typeof nodeId !== 'string' || !isId(nodeId) || typeof text !== 'string')
      throw new TypeError('members: each needs a url, and a nodeId that matches [A-Za-z0-9_-]{1,63}');
    const url = memberAddress(withTlsFor(ca, text));
    // Otherwise one server would receive another member's proof, or count as two members.
    for (const name of [nodeId, url]) {
      if (seen.has(name)) throw new TypeError(`members: ${name} is listed twice`);
      seen.add(name);
    }
    return { nodeId, url, ca };
  });
}

/** Creates a link that sends the token to `servers` only, and to each of the other `members` its own proof. */
export function createHttpLink(options: HttpOptions, trust: Trust | undefined, transport: Transport): HttpLink {
  const servers = [options.servers ?? []].flat().map(memberAddress);
  const members = checkedMembers(options.members ?? []);
  const own = transport(options.ca);
  if (members.length === 0) return new HttpLink(servers, own.openSocket, options.token, own.fetch);
  if (trust === undefined) throw new TypeError('members: requires the genesis, because a proof covers the swarm id');
  const { signer, clientId } = accessIdentityOf(trust, options);
  const prover = accessProver(signer, nativeHash, swarmId(nativeHash, trust.genesis));
  const client = clientId ?? prover.client;
  const targets = members.map(({ nodeId, url, ca }): [string, HttpTarget] => {
    const { fetch: fetchText, openSocket } = transport(servers.includes(url) ? (options.ca ?? ca) : ca);
    return [url, { fetch: withExpiryWarning(fetchText, client), openSocket, proof: () => prover.proofFor(nodeId) }];
  });
  const proving = { client, f: trust.genesis.table.f, members: new Map(targets) };
  return new HttpLink(servers, own.openSocket, options.token, own.fetch, proving);
}
