import type { ClientSigner } from '@concordat/crypto';
import {
  canCarryDelegation,
  clientId,
  type Delegation,
  delegationFieldBytes,
  type Request,
  signDelegation,
  swarmId,
  withDelegation,
} from '@concordat/protocol';
import { type EnvelopeSigner, Envelopes, type Placed, type SubmitOptions } from './envelopes';
import type { SwarmLink } from './links/link';
import type { SignedAccess } from './signed-access';
import { type Submitted, Submitter } from './submitter';
import type { Trust } from './trust';

/** A key that only this client has, with the delegation of the shared key. */
interface Session {
  readonly as: Delegation;
  readonly proposer: string;
  readonly envelopes: Envelopes<Submitted>;
}

const delegatedSigner = (signer: ClientSigner, as: Delegation): EnvelopeSigner => ({
  extraBytes: delegationFieldBytes(as),
  signEnvelope: ({ firstNonce, requests }) =>
    signer.signEnvelope({
      firstNonce,
      requests: requests.map((each, index) =>
        index === 0 ? { ...each, metadata: withDelegation(each.metadata, as) } : each,
      ),
    }),
});

/**
 * Chooses the key that signs a proposal (Spec §9.14). Processes that share a key would use each other's nonces, so each
 * client signs with its own session key.
 *
 * The choice is final. A rejection is not signed, and a Byzantine member can keep an envelope that it claims to have
 * rejected. If the client then signed the value with another key or nonce, that member could have it decided twice.
 */
export class SignedProposals {
  private readonly own: Envelopes<Submitted>;
  private session: Session | undefined;

  constructor(
    private readonly link: SwarmLink,
    private readonly trust: Trust,
    private readonly access: SignedAccess,
  ) {
    const { nonces, submitter } = access;
    this.own = new Envelopes(
      trust.signer,
      trust.genesis.table,
      nonces,
      submitter.submit.bind(submitter),
      link.runtime?.afterTurn,
    );
  }

  /** Signs and submits a proposal, in one envelope with the others of this event-loop iteration. */
  add(request: Request, terms: SubmitOptions): Promise<Placed<Submitted>> {
    const { served } = this.access;
    if (!served.isReached) return served.require(terms).then(() => this.add(request, terms));
    const { createSession, isKeyShared = false } = this.trust;
    if (!isKeyShared || createSession === undefined) return this.own.add(request, terms);
    const { as, proposer, envelopes } = (this.session ??= this.openSession(createSession()));
    return canCarryDelegation(request, as)
      ? envelopes.add({ ...request, proposer }, terms)
      : this.own.add(request, terms);
  }

  private openSession(signer: ClientSigner): Session {
    const { link, trust } = this;
    const { hash } = trust.primitives;
    const as = signDelegation({ hash, swarmId: swarmId(hash, trust.genesis) }, trust.signer, signer.publicKey);
    const submitter = new Submitter(link, { ...trust, signer }, this.access.proofs);
    const submit = submitter.submit.bind(submitter);
    const envelopes = new Envelopes(
      delegatedSigner(signer, as),
      trust.genesis.table,
      { next: 1n },
      submit,
      link.runtime?.afterTurn,
    );
    return { as, proposer: clientId(hash, trust.signer.publicKey), envelopes };
  }
}
