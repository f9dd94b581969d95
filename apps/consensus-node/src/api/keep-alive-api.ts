import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import { digest } from '@concordat/protocol';
import { invalidFields } from '@concordat/service';
import { type KeepAlive, ROUND_BOUNDS, type VerifiedKeepAlive } from '@concordat/shared-state';
import { SIGNATURES_COST } from '../load/costs';
import { type OrderingPort, type PeersPort } from '../member/member-port';
import { checkCapacity } from './proposed';
import { behind } from './state-refusals';

/** Renews leases without ordering the renewals (Spec §14.12). All methods throw ApiErrors. */
export class KeepAliveApi {
  constructor(private readonly member: OrderingPort & PeersPort) {}

  /** Returns a quorum's acknowledgements of a holder's keep-alive. */
  async renew(keepAlive: InputOf<'keep_alive'>): Promise<AnswerOf<'keep_alive'>> {
    checkCapacity(this.member, false);
    const { load, keepAlives } = this.member;
    const verified = this.verified(keepAlive);
    const response = await load.rounds.run(load.job, SIGNATURES_COST, () => keepAlives.renew(verified));
    if (response !== undefined) return response;
    throw new ApiError(
      409,
      'NO_RENEWAL_QUORUM',
      'no quorum acknowledged the keep-alive: send `renew` in a signed envelope',
    );
  }

  /** Returns this member's acknowledgement in another member's round. */
  async attest(round: InputOf<'attest_renewals'>): Promise<AnswerOf<'attest_renewals'>> {
    if (round.keep_alives.reduce((sum, { leases }) => sum + leases.length, 0) > ROUND_BOUNDS.leases)
      throw invalidFields([
        { field: 'keep_alives', message: `must contain at most ${ROUND_BOUNDS.leases} leases in total` },
      ]);
    const keepAlives = round.keep_alives.map((each) => this.verified(each));
    const own = await this.member.keepAlives.acknowledge(digest(round.table_hash), keepAlives, this.member.load.job);
    if (own === undefined) throw behind('this member cannot acknowledge keep-alives in that epoch at the moment');
    return own;
  }

  private verified(keepAlive: KeepAlive): VerifiedKeepAlive {
    const verified = this.member.keepAlives.verify(keepAlive);
    if (verified !== undefined) return verified;
    throw invalidFields([{ field: 'signature', message: 'is not valid for this key, keep-alive and swarm' }]);
  }
}
