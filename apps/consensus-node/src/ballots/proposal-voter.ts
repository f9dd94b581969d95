import { APPROVAL_CHOICES, encodeOpenVote } from '@concordat/ballots';
import { readJson } from '@concordat/client';
import { type BallotsView, type BallotView, encodeBallotRequest } from '@concordat/consensus';
import { signatureSuite } from '@concordat/crypto';
import { ballotCastBytes, equalBytes, type Millis } from '@concordat/protocol';
import { type EpochRuntimeView } from '@concordat/replica-host';
import { type SwarmIdentity } from '../identity/read-swarm';
import { type OrderRequest } from '../requests/order-request';

/** What a member needs to say of values that all must approve. */
export interface ProposalVoterOptions {
  readonly identity: Pick<SwarmIdentity, 'keys'>;
  readonly order: OrderRequest;
  readonly monotonicMs: () => number;
  /** False where the member's operator votes with its key, and the process does not. */
  readonly approvesProposals: boolean;
}

/** A vote that did not come into the log is handed in again after so long. */
const RETRY_MS = 5_000;

/**
 * A member's own word on values that are decided only if all members approve them (Spec §9.10): it is there, follows the log, and finds the
 * value to be one. Whoever wants to judge what the value says turns this off, and votes with the member's key.
 */
export class ProposalVoter {
  /** By ballot: when the vote may be handed in again. */
  private readonly triedUntil = new Map<string, number>();

  constructor(private readonly options: ProposalVoterOptions) {}

  /** Votes where it has not. `time`: log time. */
  look(log: BallotsView, { committee, self }: EpochRuntimeView<'state'>, time: Millis): void {
    for (const id of this.triedUntil.keys()) if (log.find(id) === undefined) this.triedUntil.delete(id);
    const signing = this.options.identity.keys.in(committee);
    if (!this.options.approvesProposals || signing === undefined || !committee.isVoter(self)) return;
    for (const ballot of log.all) {
      if (ballot.question.proposal === undefined || ballot.stageAt(time) !== 'open') continue;
      const voter = ballot.question.voters.findIndex(({ key }) => equalBytes(key, signing.publicKey));
      if (voter < 0 || ballot.hasVoted(voter)) continue;
      const now = this.options.monotonicMs();
      if (now < (this.triedUntil.get(ballot.id) ?? 0)) continue;
      this.triedUntil.set(ballot.id, now + RETRY_MS);
      void this.vote(ballot, voter, signing.privateKey);
    }
  }

  private async vote({ id, digest, question }: BallotView, voter: number, privateKey: Uint8Array): Promise<void> {
    if (digest === undefined || question.proposal === undefined) return;
    const reading = readJson(question.proposal.value);
    const vote = encodeOpenVote({
      choice: APPROVAL_CHOICES.indexOf(reading.ok ? 'approve' : 'reject'),
      reason: reading.ok ? '' : `the value is ${reading.reason}`,
    });
    // Voters have keys of the scheme that ballots exist for.
    const signature = signatureSuite('ed25519').sign(privateKey, ballotCastBytes(digest, voter, vote));
    await this.options.order('ballot', encodeBallotRequest({ kind: 'cast', ballot: id, voter, vote, signature }));
  }
}
