import { canonicalJson, ZERO_DIGEST, type Digest, type Hash } from '@concordat/protocol';
import type { PasskeyVote, SignedVote } from '@concordat/shared-state';
import { seededSigner, SoftwarePasskey } from '@concordat/shared-state/testing';
import type { Random } from '../random';

type Fields = Omit<SignedVote, 'voter'>;

const USER_PRESENT_ONLY = 0x01;

/** Signs with passkeys, and records each vote that an approver intended, so that the checker verifies no signature. */
export class Authenticators {
  readonly passkeys: readonly SoftwarePasskey[];
  private readonly intended = new Set<string>();

  /** Creates one passkey for each entry of `parties`. Only one uses ES256, which takes longer to verify. */
  constructor(
    hash: Hash,
    private readonly swarm: Digest,
    parties: readonly string[],
  ) {
    this.passkeys = parties.map((party, index) => {
      const signer = seededSigner(`passkey ${index}`, index === 0 ? 'ES256' : 'EdDSA');
      return new SoftwarePasskey(party, `https://${party}.example`, signer, hash);
    });
  }

  isIntended(vote: PasskeyVote): boolean {
    return this.intended.has(canonicalJson(vote));
  }

  vote(passkey: SoftwarePasskey, fields: Fields): PasskeyVote {
    const vote = passkey.vote(this.swarm, fields);
    this.intended.add(canonicalJson(vote));
    return vote;
  }

  /** Returns a vote with these fields, whose assertion was made for something else. */
  altered(random: Random, passkey: SoftwarePasskey, fields: Fields): PasskeyVote {
    const { swarm } = this;
    const signedWith = (other: Partial<Fields>): PasskeyVote => passkey.vote(swarm, { ...fields, ...other });
    const withOtherSignature = (): PasskeyVote => {
      const vote = signedWith({});
      return { ...vote, assertion: { ...vote.assertion, signature: signedWith({ ticket: 0 }).assertion.signature } };
    };
    const sign = random.pick([
      () => signedWith({ ticket: fields.ticket + 1 }),
      () => signedWith({ digest: ZERO_DIGEST }),
      () => signedWith({ cost_max: fields.cost_max + 1 }),
      () => signedWith({ approve: !fields.approve }),
      () => signedWith({ reason: 'another reason' }),
      () => signedWith({ revision: 0 }),
      () => passkey.vote(ZERO_DIGEST, fields),
      () => passkey.vote(swarm, fields, { clientData: { origin: 'https://other.example' } }),
      () => passkey.vote(swarm, fields, { relyingParty: 'other.example' }),
      () => passkey.vote(swarm, fields, { flags: USER_PRESENT_ONLY }),
      withOtherSignature,
    ]);
    return { op: 'passkey_vote', voter: passkey.id, ...fields, assertion: sign().assertion };
  }
}
