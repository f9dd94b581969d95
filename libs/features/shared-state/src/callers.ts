import {
  delegatorOf,
  dropOldest,
  fromBase64Url,
  isAboutState,
  isRecord,
  proposalDelegationOf,
  hadFeature,
  unlessError,
  utf8Text,
  type Committee,
  type Delegation,
  type Digest,
  type Envelope,
  type Epochs,
  type Hash,
  type TableAccess,
} from '@concordat/protocol';
import type { Sandbox } from './applications/sandbox';
import { Signers } from './changes/signers';
import { base64Url } from './checks';
import type { Caller } from './namespaces';
import { fail, isFailure, type Failure } from './results';

/** The inputs that the shared state needs to validate requests. They are identical on every member. */
export interface Basis {
  readonly hash: Hash;
  readonly swarmId: Digest;
  readonly committee: Committee;
  readonly verify: (publicKey: Uint8Array, bytes: Uint8Array, signature: Uint8Array) => boolean;
  /** Absent if the state runs without an engine. The member table is then fixed. */
  readonly tableAccess?: TableAccess;
  /** Absent if the state runs without an engine. `committee` then counts as that of the genesis. */
  readonly epochs?: Pick<Epochs, 'all'>;
  /** May be absent only if no application is ever deployed. */
  readonly sandbox?: Sandbox;
}

/**
 * The maximum number of verified delegations to cache. Every request of a session carries the same delegation, so the
 * cache avoids verifying its signature again for each request.
 */
const VERIFIED_MAX = 4096;

export const WITHOUT_KEY: Caller = { id: '', isOperator: false };

/**
 * Determines the client on whose behalf a request acts. That client is the request's signer, unless the request carries
 * a delegation from another client (Spec §14.3).
 */
export class Callers {
  private cached: Signers | undefined;
  private readonly verified = new Map<string, string>();
  /** An invalid delegation is not in `verified`. This entry keeps it from being verified again for each request. */
  private lastProposals: { readonly id: Digest; readonly proposer: string | undefined } | undefined;

  constructor(private readonly basis: Basis) {}

  /** The operators and members, including the changes that are decided so far. */
  get signers(): Signers {
    const { hash, committee, tableAccess } = this.basis;
    const table = tableAccess?.newest() ?? committee.table;
    if (this.cached?.table !== table) this.cached = new Signers(hash, committee, table);
    return this.cached;
  }

  of({ signer, signerKey }: Pick<Envelope, 'signer' | 'signerKey'>, as: Delegation | undefined): Caller | Failure {
    if (signer.kind === 'gateway')
      return as === undefined ? WITHOUT_KEY : fail('NOT_PERMITTED', 'delegation_by_gateway');
    const own = signerKey.slice(2);
    const id = as === undefined ? own : this.delegator(own, as);
    if (id === undefined) return fail('NOT_PERMITTED', 'invalid_delegation');
    return { id, isOperator: this.signers.operatorIds.has(id), signer: own };
  }

  /** Returns the client that owns the signer of an envelope: the one for which its first request acts, valid or not. */
  ownerOf(envelope: Envelope): string {
    const own = envelope.signerKey.slice(2);
    if (!isAboutState(envelope)) return this.proposalCallerOf(envelope) ?? own;
    const [first] = envelope.requests;
    const as = first?.category === 'state' ? delegationIn(first.value) : undefined;
    return (as && this.delegator(own, as)) ?? own;
  }

  /**
   * Returns the id of the key for which an envelope's requests outside the shared state act, or undefined if the
   * envelope has an invalid delegation (Spec §9.14).
   */
  proposalCallerOf(envelope: Envelope): string | undefined {
    if (this.lastProposals?.id === envelope.id) return this.lastProposals.proposer;
    const own = envelope.signerKey.slice(2);
    const delegation = proposalDelegationOf(envelope);
    if (delegation === undefined || !hadFeature(this.basis.committee.table, 'delegatedProposals')) return own;
    const isValid = this.delegator(own, delegation.as) === delegation.proposer;
    this.lastProposals = { id: envelope.id, proposer: isValid ? delegation.proposer : undefined };
    return this.lastProposals.proposer;
  }

  /** Returns true if every request of an envelope acts for this client. The envelope's signature is not verified. */
  actsOnlyFor(client: string, envelope: Pick<Envelope, 'signer' | 'signerKey' | 'requests'>): boolean {
    return envelope.requests.every(({ value }) => {
      const caller = this.of(envelope, delegationIn(value));
      return !isFailure(caller) && caller.id === client;
    });
  }

  private delegator(delegate: string, as: Delegation): string | undefined {
    const all = `${delegate} ${as.key} ${as.signature}`;
    if (!this.verified.has(all)) {
      const id = delegatorOf(this.basis, as, delegate);
      if (id === undefined) return undefined;
      this.verified.set(all, id);
      dropOldest(this.verified, VERIFIED_MAX);
    }
    return this.verified.get(all);
  }
}

function delegationIn(value: Uint8Array): Delegation | undefined {
  try {
    const request: unknown = JSON.parse(utf8Text(value));
    const as = isRecord(request) ? request['as'] : undefined;
    if (!isRecord(as) || (base64Url(as['key']) ?? base64Url(as['signature'])) !== undefined) return undefined;
    return { key: as['key'] as string, signature: as['signature'] as string };
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof RangeError) return undefined;
    throw error;
  }
}

/** Decodes base64url text. Returns undefined if the text is invalid. */
export function bytesOf(text: string): Uint8Array | undefined {
  return unlessError(RangeError, () => fromBase64Url(text));
}
