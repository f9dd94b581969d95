import { canonicalJson, toBase64Url } from '@concordat/protocol';
import { bytesOf } from '../callers';
import type { Caller } from '../namespaces';
import { passkeyScheme } from '../passkeys/signatures';
import { fail, isFailure, type Failure } from '../results';
import { admissionsAccount } from './accounts';
import type { ClientParts } from './client-parts';
import { admissionBytes, admittedId, currentKeyId, fullName } from './client-record';
import { recordBytes } from './client-registry';
import type { Invitations } from './invitations';
import type { AdmitClient, AdmittedClient } from './types';

/** The work that verifying a signature counts toward the work limits, in tree steps. */
export const VERIFY_STEPS = 500;

type Outcome = { readonly client: AdmittedClient } | Failure;

export const unknownClient = (id: string): Failure => fail('UNKNOWN_CLIENT', 'no_such_client', { id });

/** Admits and revokes clients (Spec §17.1). */
export class Admissions {
  constructor(
    private readonly parts: ClientParts,
    private readonly invitations: Invitations,
  ) {}

  admit(caller: Caller, request: AdmitClient): Outcome {
    const { registry, rules, store, basis, signers } = this.parts;
    const { party, name, role, passkey, quota = {}, expires_at: expiresAt = null } = request;
    if (caller.party !== party) return fail('NOT_PERMITTED', 'not_admitting_party', { party });
    const publicKey = bytesOf(request.key);
    if (publicKey === undefined) return fail('INVALID_FIELD', 'not_base64url', { field: 'key' });
    if (passkey !== undefined && role !== 'restricted') return fail('INVALID_FIELD', 'passkey_role', { field: 'role' });
    const keyId = admittedId(basis().hash, request);
    if (signers().operatorIds.has(keyId) || signers().memberNames.has(keyId))
      return fail('INVALID_FIELD', 'key_in_member_table', { field: 'key' });
    const before = registry.byKey(keyId);
    if (before !== undefined && currentKeyId(before) !== keyId)
      return fail('CONFLICT', 'key_revoked', { client: fullName(before) });
    const id = before?.id ?? keyId;
    const { person } = before ?? request;
    const terms = { id, party, name, key: toBase64Url(publicKey), role, quota, expires_at: expiresAt };
    const client: AdmittedClient = {
      ...terms,
      ...(before?.replaced_at !== undefined && { key_id: keyId, replaced_at: before.replaced_at }),
      ...(passkey && { passkey }),
      ...(person !== undefined && { person }),
      state: 'admitted',
      revision: store.revision + 1,
    };
    if (before !== undefined && canonicalJson(before) === canonicalJson({ ...client, revision: before.revision }))
      return { client: before };
    const refusal =
      this.endedInvitation(request) ??
      this.conflict(client, before, request.if_revision) ??
      (before?.party === party ? undefined : (this.proofRefusal(publicKey, request) ?? this.lackOfRoom(client)));
    if (refusal !== undefined) return refusal;
    if (rules.terms.default_shares === 'after_first_client') rules.set({ default_shares: 'on' });
    return { client: registry.write(client) };
  }

  revoke(caller: Caller, id: string): Outcome {
    const client = this.managed(caller, id);
    if (isFailure(client)) return client;
    return {
      client: client.state === 'admitted' ? this.parts.registry.write({ ...client, state: 'revoked' }) : client,
    };
  }

  /** Returns a client's record if the caller is its party or has operator rights. */
  managed(caller: Caller, id: string): AdmittedClient | Failure {
    const client = this.parts.registry.byId(id);
    if (client === undefined) return unknownClient(id);
    if (caller.isOperator || caller.party === client.party) return client;
    return fail('NOT_PERMITTED', 'not_managing_party', { party: client.party, client: fullName(client) });
  }

  private endedInvitation(request: AdmitClient): Failure | undefined {
    const name = fullName(request);
    if (this.invitations.isWithdrawn(request)) return fail('CONFLICT', 'invitation_withdrawn', { client: name });
    const isUsed = (this.parts.registry.byName(name)?.revision ?? 0) > (request.invited_at ?? Infinity);
    return isUsed ? fail('CONFLICT', 'invitation_used', { client: name }) : undefined;
  }

  private conflict(client: AdmittedClient, before?: AdmittedClient, revision?: number): Failure | undefined {
    const { registry, shares } = this.parts;
    const name = fullName(client);
    if (before !== undefined) {
      // The key may be stolen, and policies may still list it.
      if (before.state !== 'admitted') return fail('CONFLICT', 'key_revoked', { client: fullName(before) });
      if (fullName(before) !== name && shares.isParty(before.party))
        return fail('CONFLICT', 'key_admitted', { client: fullName(before) });
    }
    const named = registry.byName(name);
    if (named?.state === 'admitted' && named.id !== client.id) return fail('CONFLICT', 'name_taken', { client: name });
    if (revision === undefined || revision === (before?.revision ?? 0)) return undefined;
    return fail('CONFLICT', 'client_changed', { client: name });
  }

  /** Without the proof, a party could admit somebody else's key, and then revoke it. A passkey's id prevents that. */
  private proofRefusal(publicKey: Uint8Array, { party, name, proof, passkey }: AdmitClient): Failure | undefined {
    const { swarmId, verify } = this.parts.basis();
    this.parts.store.steps += VERIFY_STEPS;
    if (passkey !== undefined) {
      const { algorithm } = passkey;
      const isKey = passkeyScheme(algorithm).isKey(publicKey);
      return isKey ? undefined : fail('INVALID_FIELD', 'invalid_passkey', { field: 'key', algorithm });
    }
    const signature = proof === undefined ? undefined : bytesOf(proof);
    if (signature !== undefined && verify(publicKey, admissionBytes(swarmId, party, name), signature)) return undefined;
    return fail('INVALID_FIELD', 'invalid_admission_proof', { field: 'proof' });
  }

  private lackOfRoom(client: AdmittedClient): Failure | undefined {
    const { store, quotas } = this.parts;
    const bytes = recordBytes(client);
    const payer = { account: admissionsAccount(client.party), isOperator: false };
    return store.lackOfRoom(bytes) ?? quotas.refusal(payer, { bytes, clients: 1 });
  }
}
