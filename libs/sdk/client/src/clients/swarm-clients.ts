import { supports, swarmId, toBase64Url } from '@concordat/protocol';
import {
  type AccessRules,
  type AdmitClient,
  type AdmittedClient,
  CLIENT_BOUNDS,
  type Freed,
  type QuotaReport,
  replacementBytes,
  type SetAccess,
  type SetShare,
} from '@concordat/shared-state';
import { checkObject, checkOptions, checkSurplus } from '../options/check-options';
import { callOptionsOf, EPOCH_READ, order } from '../state/channel';
import { StateError } from '../state/state-error';
import type { CallOptions } from '../state/types';
import type { TicketParts } from '../tickets/ticket-parts';

/** A client's new public key, and that key's signature over the swarm and the client's id. Both are in base64url. */
export interface NewClientKey {
  readonly key: string;
  readonly proof: string;
}

/**
 * The clients that the parties have admitted, and their quotas, available as `swarm.clients`. The writes need the
 * genesis. With an operator threshold, an operator's write counts as one approval, and rejects with `APPROVALS_PENDING`
 * until the change has enough.
 *
 * @example
 * const approver = await swarm.clients.get('acme/alice');
 * if (approver?.state === 'admitted') console.log(approver.id);
 */
export class SwarmClients {
  constructor(private readonly parts: TicketParts) {}

  /** The parties in the newest epoch that this client has verified, or undefined without a genesis. */
  get parties(): string[] | undefined {
    return this.parts.checks?.proofs.epochs.newest.table.members.map(({ nodeId }) => nodeId);
  }

  /** The public keys of those parties' members, which need no admission. */
  get memberKeys(): Uint8Array[] | undefined {
    return this.parts.checks?.proofs.epochs.newest.table.members.map(({ publicKey }) => publicKey.slice());
  }

  /** Looks up a client by its id, by the id of any key that it has had, or as `party/name`. A name refers to the client that took it last, even if it is revoked. */
  async get(client: string, options: CallOptions = {}, ...surplus: []): Promise<AdmittedClient | null> {
    checkOptions('clients.get', options, surplus);
    return (await this.getMany([client], callOptionsOf(options)))[0] ?? null;
  }

  /** Looks up any number of clients as `get` does. The results are in the order of `clients`. */
  async getMany(
    clients: readonly string[],
    options: CallOptions = {},
    ...surplus: []
  ): Promise<(AdmittedClient | null)[]> {
    checkOptions('clients.getMany', options, surplus);
    const found: (AdmittedClient | null)[] = [];
    for (let start = 0; start < clients.length; start += CLIENT_BOUNDS.listed) {
      const page = clients.slice(start, start + CLIENT_BOUNDS.listed);
      found.push(...(await order(this.parts.channel, { op: 'get_clients', clients: page }, options)).clients);
    }
    return found;
  }

  /** Lists the clients of one party or of all, except those that were freed. */
  async list(
    filter: { readonly party?: string | undefined } = {},
    options: CallOptions = {},
    ...surplus: []
  ): Promise<AdmittedClient[]> {
    checkOptions('clients.list', options, surplus);
    checkOptions('the filter of clients.list', filter);
    const { party } = filter;
    const clients: AdmittedClient[] = [];
    let after: string | undefined;
    do {
      const page = await order(this.parts.channel, { op: 'list_clients', party, after }, options);
      clients.push(...page.clients);
      after = page.next ?? undefined;
    } while (after !== undefined);
    return clients;
  }

  /** Reports the quota of the client with the id `client`, or else the shares of all parties and of the pool. */
  async quotas(
    filter: { readonly client?: string | undefined } = {},
    options: CallOptions = {},
    ...surplus: []
  ): Promise<AccessRules & { readonly quotas: readonly QuotaReport[]; readonly revision: number }> {
    checkOptions('clients.quotas', options, surplus);
    checkOptions('the filter of clients.quotas', filter);
    return order(this.parts.channel, { op: 'get_quotas', client: filter.client }, options);
  }

  /** Admits a client, or replaces its role, quota and expiry. Requires the key of the party's member. */
  async admit(admission: Omit<AdmitClient, 'op'>, options: CallOptions = {}, ...surplus: []): Promise<AdmittedClient> {
    checkOptions('clients.admit', options, surplus);
    return (await order(this.parts.channel, { ...admission, op: 'admit_client' }, options)).client;
  }

  /** Records an invitation, and resolves with its `invited_at`. Requires the key of the party's member. */
  async invite(party: string, person: string, options: CallOptions = {}, ...surplus: []): Promise<number> {
    checkOptions('clients.invite', options, surplus);
    return (await order(this.parts.channel, { op: 'invite_person', party, person }, options)).invited_at;
  }

  /** Ends all open invitations of a person. Resolves with false if `invite` has never named her. Requires the same key. */
  async withdrawInvitations(
    party: string,
    person: string,
    options: CallOptions = {},
    ...surplus: []
  ): Promise<boolean> {
    checkOptions('clients.withdrawInvitations', options, surplus);
    return (await order(this.parts.channel, { op: 'withdraw_invitations', party, person }, options)).was_invited;
  }

  /** Revokes a client's key permanently. Requires the key of its party's member, or an operator key. */
  async revoke(id: string, options: CallOptions = {}, ...surplus: []): Promise<AdmittedClient> {
    checkOptions('clients.revoke', options, surplus);
    return (await order(this.parts.channel, { op: 'revoke_client', id }, options)).client;
  }

  /**
   * Returns this connection's public key, with its agreement to act for the client with the id `id`. It sends no request,
   * and contains no secret. Requires the genesis.
   */
  proveKey(id: string, ...surplus: []): NewClientKey {
    checkSurplus('clients.proveKey', surplus);
    const trust = this.parts.checks?.trust;
    if (trust === undefined) throw new TypeError('proving a key requires the genesis of the swarm');
    const { signer, genesis, primitives } = trust;
    const proof = signer.sign(replacementBytes(swarmId(primitives.hash, genesis), id));
    return { key: toBase64Url(signer.publicKey), proof: toBase64Url(proof) };
  }

  /**
   * Gives a client a new key, and revokes its old one. The client keeps its id, and with it all its rights and items. A
   * revoked client is admitted again. Requires an operator key.
   *
   * @example
   * const payer = await connect({ context: 'payer', privateKey, clientId: id });
   * await operator.clients.replaceKey(id, payer.clients.proveKey(id));
   */
  async replaceKey(
    id: string,
    { key, proof }: NewClientKey,
    options: CallOptions = {},
    ...surplus: []
  ): Promise<AdmittedClient> {
    checkOptions('clients.replaceKey', options, surplus);
    return (await order(this.parts.channel, { op: 'replace_client_key', id, key, proof }, options)).client;
  }

  /**
   * Removes what a revoked client holds, except tickets that may have run. Keys outside its prefix `~ID/` stay, and count
   * against its party. `deleteShared` also deletes those that it wrote last. Before protocol 7, members always delete
   * them, so a client that holds keys needs `deleteShared`. Requires the same key as `revoke`. It works
   * in steps, each with its own timeout. If a step fails, repeat the call. An operator threshold applies only to
   * the first step, and `after` continues from the `next` in the result of that change.
   */
  async free(
    id: string,
    options: CallOptions & { readonly after?: string | undefined; readonly deleteShared?: boolean | undefined } = {},
    ...surplus: []
  ): Promise<Freed> {
    checkOptions('clients.free', options, surplus);
    const total = { keys: 0, leases: 0, tickets: 0, kept_keys: 0, kept_tickets: 0 };
    const { deleteShared = false } = options;
    let { after } = options;
    const hasChoice = await this.keepsSharedKeys(options);
    if (!hasChoice && !deleteShared && after === undefined) await this.requireNoKeys(id, callOptionsOf(options));
    const choice = hasChoice && { delete_shared: deleteShared };
    do {
      const step = await order(this.parts.channel, { op: 'free_client', id, after, ...choice }, options);
      for (const name of Object.keys(total) as (keyof Freed)[]) total[name] += step[name];
      after = step.next ?? undefined;
    } while (after !== undefined);
    return total;
  }

  /** Changes the given limits of a party's share, or of `POOL`. Null restores a default. Requires an operator key. */
  async setShare(
    party: string,
    limits: Omit<SetShare, 'op' | 'party'>,
    options: CallOptions = {},
    ...surplus: []
  ): Promise<readonly QuotaReport[]> {
    checkOptions('clients.setShare', options, surplus);
    checkObject('limits', limits);
    return (await order(this.parts.channel, { ...limits, op: 'set_share', party }, options)).quotas;
  }

  /**
   * Closes or opens the swarm to keys that no party admitted, or switches the default shares or ownership by party.
   * Requires an operator key.
   */
  async setAccess(rules: Omit<SetAccess, 'op'>, options: CallOptions = {}, ...surplus: []): Promise<AccessRules> {
    checkOptions('clients.setAccess', options, surplus);
    checkObject('rules', rules);
    return order(this.parts.channel, { ...rules, op: 'set_access' }, options);
  }

  /** Members report only how many keys a client wrote last, so any of them may be shared. */
  private async requireNoKeys(id: string, options: CallOptions): Promise<void> {
    const [report] = (await this.quotas({ client: id }, options)).quotas;
    if (report === undefined || report.used.keys === 0) return;
    throw new StateError(
      'CHANGE_REFUSED',
      `nothing was freed, because ${report.holder} was the last writer of ${report.used.keys} keys, and before protocol 7 members delete them all, also shared ones. To keep those outside ~${id}/, run \`concordat member upgrade\` first. To delete them, pass --delete-shared, or deleteShared: true in a program`,
    );
  }

  /** Returns false if members free a client's shared keys too. Without a genesis, no client can be freed. */
  private async keepsSharedKeys(options: CallOptions): Promise<boolean> {
    const { channel, checks } = this.parts;
    const isSupported = (): boolean =>
      checks === undefined || supports(checks.proofs.epochs.newest.table, 'keptSharedKeys');
    // The newest known epoch may be older than an upgrade.
    if (!isSupported()) await order(channel, EPOCH_READ, options);
    return isSupported();
  }
}
