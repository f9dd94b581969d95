import {
  asciiBytes,
  clientId,
  concatBytes,
  digestBytes,
  toBase64Url,
  type Digest,
  type Hash,
} from '@concordat/protocol';
import { delegationBytes, type AdmitClient, type Delegation, type ReplaceClientKey } from '@concordat/shared-state';
import type { SimulatedKey } from '../keys/key-scheme';
import type { StubSignatures } from '../keys/stub-keys';

/** A key with the id of its client. */
export interface Identity extends SimulatedKey {
  readonly id: string;
}

/** Signs proofs and delegations, and records what each key has signed, so that the checker verifies no signature. */
export class ClientKeys {
  private readonly proofs = new Set<string>();
  private readonly delegations = new Map<string, string>();

  constructor(
    private readonly signatures: StubSignatures,
    private readonly hash: Hash,
    private readonly newKey: () => SimulatedKey,
  ) {}

  idOf(publicKey: Uint8Array): string {
    return clientId(this.hash, publicKey);
  }

  /** Adds a key, by default a new one. */
  add(key = this.newKey()): Identity {
    this.signatures.add(key);
    return { ...key, id: this.idOf(key.publicKey) };
  }

  /** Signs a client's consent to a full name. */
  proof(client: SimulatedKey, fullName: string, swarm: Digest = this.signatures.swarm): string {
    const bytes = concatBytes(asciiBytes('concordat/1 admit client\n'), digestBytes(swarm), asciiBytes(fullName));
    const proof = toBase64Url(this.signatures.signBytes(client, bytes));
    if (swarm === this.signatures.swarm) this.proofs.add(`${toBase64Url(client.publicKey)} ${fullName} ${proof}`);
    return proof;
  }

  hasConsent({ key, party, name, proof = '' }: AdmitClient): boolean {
    return this.proofs.has(`${key} ${party}/${name} ${proof}`);
  }

  /** Signs a new key's consent to act for the client with this id. */
  replacementProof(key: SimulatedKey, id: string, swarm: Digest = this.signatures.swarm): string {
    const bytes = concatBytes(asciiBytes('concordat/1 replace client key\n'), digestBytes(swarm), asciiBytes(id));
    const proof = toBase64Url(this.signatures.signBytes(key, bytes));
    if (swarm === this.signatures.swarm) this.proofs.add(`${toBase64Url(key.publicKey)} ${id} ${proof}`);
    return proof;
  }

  agreesToReplace({ key, id, proof }: ReplaceClientKey): boolean {
    return this.proofs.has(`${key} ${id} ${proof}`);
  }

  delegation(owner: Identity, session: Identity): Delegation {
    const signature = toBase64Url(this.signatures.signBytes(owner, delegationBytes(this.signatures.swarm, session.id)));
    this.delegations.set(`${session.id} ${signature}`, this.idOf(owner.publicKey));
    return { key: toBase64Url(owner.publicKey), signature };
  }

  /** Returns the id of the key for which a signer acts, or undefined if the delegation was given to another key. */
  callerOf(signer: string, as: Delegation | undefined): string | undefined {
    return as === undefined ? signer : this.delegations.get(`${signer} ${as.signature}`);
  }
}
