import { nativeHash } from '@concordat/crypto';
import { clientId, type EpochTable, toBase64Url } from '@concordat/protocol';
import { type Caller } from '@concordat/service';
import {
  type AdmittedClient,
  clientStatus,
  type ClientStatus,
  currentKeyId,
  expiresSoon,
  fullName,
} from '@concordat/shared-state';
import { type SharedStatePort } from '../member/member-port';
import { type ClientChange, type ClientChanges } from './client-changes';

/** What a member knows about a key at one moment. */
export interface KnownKey {
  /** The public key in base64url. */
  readonly key: string;
  readonly caller: Caller;
  readonly isPasskey?: boolean;
  /** `pending` means that execution would not apply the client's new role yet. */
  readonly status: ClientStatus | 'pending';
  /** True if the member knows the key without its log: it is its own key, or its admission waits to be ordered. */
  readonly isLocal: boolean;
}

const isRevocation = ({ request }: ClientChange): boolean => request.op === 'revoke_client';

/** Stands for a key that the operators have replaced. The state keeps neither that key nor a right of it. */
export const REPLACED = 'replaced';

/** Looks up keys in the member table, in the shared state, and in the changes that wait to be ordered. */
export class KnownKeys {
  private table: EpochTable | undefined;
  private readonly inTable = new Map<string, KnownKey>();

  constructor(
    private readonly member: SharedStatePort,
    private readonly changes: Pick<ClientChanges, 'pending'>,
  ) {}

  /** `id` is the hash of a key. */
  get(id: string): KnownKey | typeof REPLACED | undefined {
    this.followTable();
    return this.inTable.get(id) ?? this.admitted(id);
  }

  private followTable(): void {
    const { table } = this.member.committee;
    if (table === this.table) return;
    this.table = table;
    this.inTable.clear();
    const add = (publicKey: Uint8Array, node?: string): void => {
      const id = clientId(nativeHash, publicKey);
      const isLocal = node === this.member.nodeId;
      const name = node === undefined ? `operator ${id}` : `member ${node}`;
      const caller: Caller = { name, role: 'proposer', isForeign: !isLocal };
      this.inTable.set(id, { key: toBase64Url(publicKey), caller, status: 'active', isLocal });
    };
    for (const publicKey of table.operators) add(publicKey);
    for (const { nodeId, publicKey } of table.members) add(publicKey, nodeId);
  }

  private admitted(keyId: string): KnownKey | typeof REPLACED | undefined {
    const { member } = this;
    const recorded = member.shared.view.clients.get(keyId);
    if (recorded !== undefined && currentKeyId(recorded) !== keyId) return REPLACED;
    const id = recorded?.id ?? keyId;
    // An admission names a key, and a revocation names a client. No admission can undo a revocation, so they commute.
    const revocations = id === keyId ? [] : this.changes.pending(id).filter(isRevocation);
    const changes = [...this.changes.pending(keyId), ...revocations];
    const client = changes.reduce((before, change) => this.applied(before, change), recorded);
    if (client === undefined) return undefined;
    const { key, party, role } = client;
    const isLocal = recorded === undefined;
    // A party that is joining admits its first clients before it is in the member table.
    const status = clientStatus(client, member.now(), isLocal || this.isParty(party));
    const isPending = status === 'active' && (role === 'restricted') !== (recorded?.role === 'restricted');
    const caller: Caller = {
      name: fullName(client),
      role,
      admitted: { id, party },
      ...(expiresSoon(client, member.now()) && { expiresAt: client.expires_at ?? 0 }),
      isForeign: party !== member.nodeId,
    };
    return { key, caller, status: isPending ? 'pending' : status, isLocal, isPasskey: client.passkey !== undefined };
  }

  /** Applies a change, unless the record shows that execution will refuse it. */
  private applied(before: AdmittedClient | undefined, { id, request }: ClientChange): AdmittedClient | undefined {
    const { nodeId } = this.member;
    if (request.op === 'revoke_client') return before?.party === nodeId ? { ...before, state: 'revoked' } : before;
    const { state = 'admitted', revision = 0, party: owner = nodeId } = before ?? {};
    const isTaken = owner !== nodeId && this.isParty(owner);
    if (state !== 'admitted' || isTaken || request.party !== nodeId) return before;
    if ((request.if_revision ?? revision) !== revision) return before;
    return { quota: {}, expires_at: null, ...request, id, state, revision };
  }

  private isParty(party: string): boolean {
    return this.member.committee.indexOf(party) !== undefined;
  }
}
