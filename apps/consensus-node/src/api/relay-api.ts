import { type AnswerOf, ApiError, bytes, jsonObject, OPERATIONS } from '@concordat/api';
import {
  type Digest,
  encodeMessage,
  type EngineName,
  type Epoch,
  type MessageKind,
  type Rejection,
  type RejectionCode,
  type Sequence,
  type Signed,
  type View,
} from '@concordat/protocol';
import { parsed } from '@concordat/service';
import { z } from 'zod';
import { type MembershipPort, type PeersPort } from '../member/member-port';

/** The message kind of a consensus vote, by engine and phase. */
const VOTES: Readonly<Record<EngineName, Readonly<Record<'prepare' | 'commit', MessageKind | undefined>>>> = {
  pbft: { prepare: 'prepare', commit: 'commit' },
  hotstuff: { prepare: 'vote', commit: undefined },
};
const VIEW_CHANGES: readonly MessageKind[] = ['viewChange', 'timeout'];

const voteBody = OPERATIONS.relay_vote.document;
const viewChangeBody = z.object({ message: bytes() }, 'must be a JSON object');

const REFUSALS: Partial<Record<RejectionCode, readonly [status: number, code: string]>> = {
  not_a_member: [403, 'UNKNOWN_VOTER'],
  bad_signature: [403, 'BAD_SIGNATURE'],
  bad_share: [403, 'BAD_SIGNATURE'],
  malformed: [400, 'MALFORMED_MESSAGE'],
  unsupported_version: [400, 'MALFORMED_MESSAGE'],
  unknown_kind: [400, 'MALFORMED_MESSAGE'],
  oversized: [413, 'PAYLOAD_TOO_LARGE'],
};

function refusalOf({ code, reason }: Rejection): ApiError {
  const [status, name] = REFUSALS[code] ?? [409, 'VOTE_REFUSED'];
  return new ApiError(status, name, reason, { reason: code });
}

const hasText = (body: unknown, field: string): boolean => {
  const value: unknown = Reflect.get(parsed(jsonObject, body), field);
  return typeof value === 'string' && value !== '';
};

/**
 * Relays members' signed consensus messages to the other members, for senders that can reach this member but not the
 * broker. These are not ticket or ballot votes. All methods throw ApiErrors.
 */
export class RelayApi {
  constructor(private readonly member: MembershipPort & PeersPort) {}

  /** Relays a member's PREPARE or COMMIT, or its HotStuff vote for a block. */
  vote(body: unknown): AnswerOf<'relay_vote'> {
    if (!hasText(body, 'signature'))
      throw new ApiError(
        401,
        'VOTE_UNSIGNED',
        'signature is missing: a consensus vote must be signed by a member, and members vote by themselves. To have a value decided, propose it. To let agents vote, open a ballot (POST /api/v1/ballots)',
      );
    const { voter, phase, epoch, view, sequence, digest, signature, share } = parsed(voteBody, body);
    const { committee } = this.member;
    const sender = committee.indexOf(voter);
    if (sender === undefined)
      throw new ApiError(403, 'UNKNOWN_VOTER', `${voter} is not currently a member of this swarm`);
    const kind = VOTES[committee.table.engine][phase];
    if (kind === undefined)
      throw new ApiError(400, 'INVALID_FIELD', `this swarm's engine has no votes in the phase "${phase}"`);
    const statement = { epoch: epoch as Epoch, view: view as View, sequence: sequence as Sequence };
    const signed = { ...statement, kind, digest: digest as Digest, sender, signature, ...(share && { share }) };
    this.relay(encodeMessage(signed as Signed), [kind]);
    return { status: 'relayed', voter, view, sequence };
  }

  /**
   * Relays a member's VIEW-CHANGE or TIMEOUT. `message` contains the whole signed message (Spec, Appendix A.1) in
   * base64url.
   */
  viewChange(body: unknown): { readonly status: 'relayed' } {
    if (!hasText(body, 'message'))
      throw new ApiError(
        401,
        'VIEW_CHANGE_UNSIGNED',
        'message is missing: a view change requires a message signed by a member. To replace the leader, run `concordat guard override view-change`',
      );
    this.relay(parsed(viewChangeBody, body).message, VIEW_CHANGES);
    return { status: 'relayed' };
  }

  private relay(message: Uint8Array, kinds: readonly MessageKind[]): void {
    const refused = this.member.relay(message, kinds);
    if (refused !== undefined) throw refusalOf(refused);
  }
}
