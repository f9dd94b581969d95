import { refuse, type Refusal } from '@concordat/protocol';
import type { Caller } from '../namespaces';
import { fail, type Failure } from '../results';
import type { WorkAccount } from '../work-limit';
import { keylessAccount } from './accounts';
import type { ClientParts } from './client-parts';
import { clientStatus, currentKeyId, fullName } from './client-record';
import { RESERVED_RECORDS } from './shares';
import { POOL, type AdmittedClient, type ClientStatus } from './types';

/** Decides whether execution accepts a caller, and against whom the caller's items count (Spec §17.2). */
export class ClientAccess {
  constructor(private readonly parts: ClientParts) {}

  status(client: AdmittedClient, time: number): ClientStatus {
    return clientStatus(client, time, this.parts.shares.isParty(client.party));
  }

  /**
   * Adds the party, account and role to a caller, and replaces the id of its key with that of its client. `gateway` is
   * the member that signed for a caller without a key.
   */
  describe(caller: Caller, gateway: string | undefined): Caller {
    const { registry, rules, shares, signers } = this.parts;
    const party = gateway ?? signers().memberNames.get(caller.id);
    if (party !== undefined)
      return {
        ...caller,
        party,
        ...(shares.isLimited(party) && { account: keylessAccount(party) }),
        ...(gateway !== undefined && rules.terms.owners_by_party === true && { ownerParty: gateway }),
      };
    const client = caller.isOperator ? undefined : registry.byKey(caller.id);
    return client === undefined
      ? caller
      : { ...caller, id: client.id, account: client.id, isRestricted: client.role === 'restricted' };
  }

  /** Returns the account against which a caller's work in a batch counts, or undefined if only the batch limits it. */
  workAccount({ id, account, isOperator }: Caller): WorkAccount | undefined {
    const { store, shares, basis } = this.parts;
    const parties = basis().committee.n;
    if (account !== undefined) return { account, holder: keylessAccount(store.accounts.partyOf(account)), parties };
    const holder = isOperator ? id : POOL;
    return shares.isLimited(POOL) ? { account: holder, holder, parties } : undefined;
  }

  /** Returns a failure if execution does not accept this request of the key with the given id. */
  refusal(id: string, isWrite: boolean, time: number): Failure | undefined {
    if (id === '' || this.isInMemberTable(id)) return undefined;
    const client = this.parts.registry.byKey(id);
    if (client === undefined)
      return this.parts.rules.terms.closed ? fail('NOT_ADMITTED', 'swarm_closed', { id }) : undefined;
    if (currentKeyId(client) !== id) return fail('NOT_ADMITTED', 'key_replaced', { client: fullName(client) });
    const status = this.status(client, time);
    if (status !== 'active') return fail('NOT_ADMITTED', `client_${status}`, { client: fullName(client) });
    if (isWrite && client.role === 'reader')
      return fail('NOT_PERMITTED', 'reader_cannot_write', { client: fullName(client) });
    return undefined;
  }

  /**
   * Returns the groups in which a new record of the client table counts if it belongs to the key `owner`, or a refusal if
   * one of them is full. `sizeOf()` counts the records without a group, which are the pool's.
   */
  recordGroups(owner: string, sizeOf: (group?: string) => number): readonly string[] | Refusal {
    const { registry, shares, quotas, basis } = this.parts;
    const lack = (holder: string, max: number | undefined, group?: string): Refusal | undefined =>
      max !== undefined && sizeOf(group) >= max ? refuse(`${holder} may hold at most ${max} records`) : undefined;
    const isPrivileged = this.isInMemberTable(owner);
    const client = isPrivileged ? undefined : registry.byKey(owner);
    if (client !== undefined && currentKeyId(client) === owner && this.status(client, 0) === 'active') {
      const { id, party } = client;
      const ofParty = keylessAccount(party);
      const refusal = lack(fullName(client), quotas.maxOf(client, 'records'), id);
      return refusal ?? lack(`the party ${party}`, shares.of(party, 'records'), ofParty) ?? [id, ofParty];
    }
    const refusal = lack('the keys that no party admitted', shares.of(POOL, 'records'));
    if (refusal === undefined || !isPrivileged) return refusal ?? [];
    const { clientsMax, members, operators } = basis().committee.table;
    const reserved = Math.ceil((clientsMax * RESERVED_RECORDS) / (members.length + operators.length));
    return lack("an operator's or member's key", reserved, owner) ?? [owner];
  }

  isInMemberTable(id: string): boolean {
    const { operatorIds, memberNames } = this.parts.signers();
    return operatorIds.has(id) || memberNames.has(id);
  }
}
