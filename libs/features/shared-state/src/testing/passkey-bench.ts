import { ZERO_DIGEST } from '@concordat/protocol';
import type { PasskeyVote, SignedVote } from '../passkeys/types';
import { idOf } from './bench';
import { ClientBench } from './client-bench';
import { seededSigner, SoftwarePasskey, type AssertionChanges } from './software-passkey';

export const ORIGIN = 'https://approve.example.com';

/** A bench with a ticket that waits for two of three approvers: the passkey n0/alice, bob and cat. */
export class PasskeyBench extends ClientBench {
  readonly alice: SoftwarePasskey;
  readonly ticket: number;

  constructor(signer = seededSigner('alice')) {
    super();
    this.alice = new SoftwarePasskey('n0', ORIGIN, signer);
    this.run('n0', this.alice.admission('alice'));
    this.policy({ approvers: [{ id: this.alice.id }, { id: idOf('bob') }, { id: idOf('cat') }] });
    this.ticket = this.ticketIn('asked');
  }

  /** Returns alice's approval of the ticket at the current revision. */
  signed(fields: Partial<SignedVote> = {}, changes: AssertionChanges = {}, swarmId = ZERO_DIGEST): PasskeyVote {
    const { id: ticket, digest, cost_max: cost } = this.get(this.ticket);
    const vote = { revision: this.state.revision, ticket, digest, cost_max: cost, approve: true, ...fields };
    return this.alice.vote(swarmId, vote, changes);
  }
}
