import { APPROVAL_CHOICES, encodeOpenVote } from '@concordat/ballots';
import { readJson } from '@concordat/client/internal';
import { signatureSuite } from '@concordat/crypto';
import { encodeBallotRequest, type BallotsView, type BallotView } from '@concordat/modules';
import { ballotCastBytes, equalBytes, type Millis } from '@concordat/protocol';
import { type EpochRuntimeView } from '@concordat/replica-host';
import { type SwarmIdentity } from '../identity/read-swarm';
import { type OrderRequest } from '../requests/order-request';

/** The options of ProposalVoter. */
export interface ProposalVoterOptions {
  readonly identity: Pick<SwarmIdentity, 'keys'>;
  readonly order: OrderRequest;
  readonly monotonicMs: () => number;
  /**
   * Whether this process votes automatically. If false, the person who runs the member votes by hand, with the member's
   * key.
   */
  readonly approvesProposals: boolean;
}

/** The delay before a vote that did not reach the log is submitted again. */
const RETRY_MS = 5_000;

/**
 * Casts this member's vote on proposals that need unanimous approval (Spec §9.10). An automatic approval means only
 * that the member is running and up to date, and that the value is valid JSON. To review the content, an operator sets
 * `APPROVE_PROPOSALS=false` and votes by hand with the member's key.
 */
export class ProposalVoter {
  /** For each ballot, the earliest time at which the vote may be submitted again. */
  private readonly triedUntil = new Map<string, number>();

  constructor(private readonly options: ProposalVoterOptions) {}

  /** Votes in every unanimous-approval ballot in which this member has not voted yet. `time` is the log time. */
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
    // Ballots exist only in Ed25519 swarms, so every voter's key is Ed25519.
    const signature = signatureSuite('ed25519').sign(privateKey, ballotCastBytes(digest, voter, vote));
    await this.options.order('ballot', encodeBallotRequest({ kind: 'cast', ballot: id, voter, vote, signature }));
  }
}
