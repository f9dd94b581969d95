import { ZERO_DIGEST } from '@concordat/protocol';
import { isFailure, type PasskeyVote, type Result, type UnorderedRead } from '@concordat/shared-state';
import { PasskeyBench, type SoftwarePasskey } from '@concordat/shared-state/testing';
import { readReview, type Review } from '../approver/feed/review';
import type { Session } from '../approver/feed/session';
import { castVote } from '../approver/feed/vote';
import { Refused } from '../feed/requests';

const settled = (result: Result): Promise<Result> =>
  isFailure(result) ? Promise.reject(new Refused(409, '', result.error)) : Promise.resolve(result);

/** A session of the approvers' page on the real shared state, without the members' signatures. */
export class ApproverScene extends PasskeyBench {
  passkey: SoftwarePasskey = this.alice;
  /** A party that the session does not report as a member. */
  departed = '';
  /** Changes each read on its way to the state. */
  changeRead = (read: UnorderedRead): UnorderedRead => read;
  relay = (vote: PasskeyVote): Promise<unknown> => settled(this.run('n0', vote));

  get session(): Session {
    const { id } = this.passkey;
    const read = (request: UnorderedRead): Promise<Result> => {
      const [evaluation] = this.state.evaluate([{ nonce: ZERO_DIGEST, reads: [this.changeRead(request)], reader: id }]);
      return settled({ revision: this.state.revision, ...evaluation?.results[0] });
    };
    const server = (name: string, vote: PasskeyVote): Promise<unknown> =>
      name === 'submit_passkey_vote'
        ? this.relay({ ...vote, op: 'passkey_vote' })
        : Promise.resolve({ budgets: [this.budget] });
    const hasParty = (party: string): boolean => party !== this.departed;
    return { id, swarmId: ZERO_DIGEST, read, server, hasParty } as unknown as Session;
  }

  review(id = this.ticket): Promise<Review> {
    return readReview(this.session, id);
  }

  cast(shown: Review, approve = true, reason = ''): ReturnType<typeof castVote> {
    this.refusalsMayDrop = true;
    return castVote(this.session, shown, { approve, reason }, (_, challenge) =>
      Promise.resolve(this.passkey.assert(challenge)),
    );
  }
}
