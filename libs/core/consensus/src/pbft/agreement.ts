import { signedStatement } from '@concordat/evidence';
import {
  NULL_DIGEST,
  reject,
  type Batch,
  type Commit,
  type CommitCertificate,
  type DecidedSupply,
  type Digest,
  type NewViewEntry,
  type Prepare,
  type PreparedCertificate,
  type PrePrepare,
  type Rejection,
  type Sequence,
  type Statement,
  type Verified,
  type View,
} from '@concordat/protocol';
import { isExecuted } from '../ledger';
import type { Context } from '../member/context';
import { EarlyProposals } from './early-proposals';
import type { FastPath } from './fast-path';
import type { OwnVotes } from './own-votes';
import type { Proposer } from './proposer';
import type { PrePrepared, Slot } from './slot';
import type { Slots } from './slots';

/**
 * The voting in the normal case of PBFT (Spec §3.1, §3.2; PBFT §4.2): accepts PRE-PREPAREs, sends and counts PREPAREs and
 * COMMITs, and decides slots. Also resets the slots when a new view starts.
 */
export class Agreement {
  private readonly early: EarlyProposals;

  constructor(
    private readonly context: Context,
    private readonly slots: Slots,
    private readonly proposer: Proposer,
    private readonly ownVotes: OwnVotes,
    private readonly fastPath: FastPath,
  ) {
    this.early = new EarlyProposals(context.config.pipelineDepth);
  }

  /**
   * Filters a PRE-PREPARE, PREPARE or COMMIT before its signature is verified. Returns a rejection if the message
   * cannot be useful.
   */
  admit(statement: Statement): Rejection | undefined {
    const { kind, view, sequence, digest } = statement;
    if (sequence <= this.context.stable || sequence > this.context.windowTop) {
      return reject(
        'outside_window',
        `sequence ${String(sequence)} is outside the voting window (${String(this.context.stable)}, ${String(this.context.windowTop)}]`,
      );
    }
    // A COMMIT from an old view can still complete a decision (Spec §3.2). The other messages are useful only in their
    // own view.
    if (kind !== 'commit' && view < this.context.view) return reject('stale_view', `view ${String(view)} has ended`);
    const slot = this.slots.get(sequence);
    if (slot === undefined) return undefined;
    // Once there is a quorum, another vote for the same digest adds nothing. A vote for a different digest may be
    // evidence, so it is still verified.
    if (kind === 'commit' && slot.decision?.digest === digest && !this.owesCommit(slot, view))
      return reject('redundant', 'the sequence is already decided');
    const mayDecide = this.fastPath.isOn && slot.decision === undefined;
    if (kind === 'prepare' && slot.prepared?.digest === digest && slot.prepared.view === view && !mayDecide) {
      return reject('redundant', 'the sequence is already prepared');
    }
    return undefined;
  }

  /**
   * Returns true if this member decided on the fast path and has not sent its COMMIT. The member sends that COMMIT only
   * if a peer's COMMIT shows that the peer fell back to the slow path (Spec §3.7).
   */
  private owesCommit({ sequence, decision }: Slot, view: View): boolean {
    if (!this.fastPath.isOn || decision?.unanimous !== true || !this.context.active) return false;
    return view === this.context.view && this.ownVotes.check('commit', view, sequence, decision.digest) === 'new';
  }

  onPrePrepare(message: Verified<PrePrepare>): void {
    const { context } = this;
    const refusal = this.refusePrePrepare(message);
    if (refusal?.code === 'future_view' && this.early.keep(message)) return;
    if (refusal !== undefined) {
      context.reject(message.sender, refusal);
      return;
    }
    const slot = this.slots.getOrCreate(message.sequence);
    slot.proposal ??= { view: message.view, digest: message.digest, signature: message.signature };
    if (message.batch !== undefined) this.hold(slot, message.batch);
    this.advance(slot);
  }

  /**
   * Returns the reason to reject a PRE-PREPARE, or undefined to accept it (Spec §3.1). The executed state is not
   * consulted: duplicate requests are skipped at execution.
   */
  private refusePrePrepare(message: Verified<PrePrepare>): Rejection | undefined {
    const { context } = this;
    const outside = this.admit(message);
    if (outside !== undefined) return outside;
    if (message.view > context.view)
      return reject('future_view', `view ${String(message.view)} has not started on this member`);
    const { proposal } = this.slots.get(message.sequence) ?? {};
    if (proposal !== undefined) {
      if (proposal.digest === message.digest) return undefined;
      const accepted: Statement = { ...signedStatement(message).statement, digest: proposal.digest };
      context.accuseOfEquivocation({ statement: accepted, signature: proposal.signature }, signedStatement(message));
      return reject(
        'conflicting_proposal',
        `a different digest was already accepted at sequence ${String(message.sequence)}`,
      );
    }
    if (message.digest === NULL_DIGEST) return undefined;
    if (message.batch === undefined) return reject('malformed', 'a new proposal must include its batch');
    // Check the batch's timestamp. The check applies only to new proposals from other members, not to NEW-VIEW entries.
    // This member accepts its own proposal even if its clock has jumped since it proposed.
    return context.refuseTime(message.sender, message.batch.time);
  }

  onPrepare(message: Verified<Prepare>): void {
    const refusal = this.admit(message);
    if (refusal !== undefined) {
      this.context.reject(message.sender, refusal);
      return;
    }
    const slot = this.slots.getOrCreate(message.sequence);
    const recorded = slot.recordPrepare(message);
    if (recorded.kind === 'conflict') {
      // Only a member's first vote counts, so a Byzantine member cannot add its weight to two digests. The conflicting
      // vote is reported as evidence.
      this.context.accuseOfEquivocation(signedStatement(recorded.earlier), signedStatement(message));
    } else if (recorded.kind === 'new') this.count(slot);
  }

  onCommit(message: Verified<Commit>): void {
    const refusal = this.admit(message);
    if (refusal !== undefined) {
      this.context.reject(message.sender, refusal);
      return;
    }
    const slot = this.slots.getOrCreate(message.sequence);
    const recorded = slot.recordCommit(message);
    if (recorded.kind === 'conflict') {
      this.context.accuseOfEquivocation(signedStatement(recorded.earlier), signedStatement(message));
    } else if (recorded.kind === 'new') {
      const certificate = slot.commitQuorum(message, (votes, forget) => this.context.certify(votes, forget));
      if (certificate !== undefined) this.decide(slot, certificate);
      if (this.fastPath.isOn) this.commitIfPrepared(slot);
    }
  }

  /** Falls back to the slow path for the slots whose remaining PREPAREs did not arrive in time. */
  onCommitTimer(): void {
    for (const sequence of this.fastPath.takeDue()) {
      const slot = this.slots.get(sequence);
      if (slot !== undefined) this.advance(slot);
    }
  }

  /**
   * Handles a DECIDED message from a peer (Spec §10.2). The verified certificate proves the decision, so the sender
   * need not be trusted.
   */
  onDecided(message: Verified<DecidedSupply>): void {
    const { certificate, batch } = message;
    const { boundary, committee, ledger } = this.context;
    const reach = ledger.executed + committee.table.windowSize;
    const beyond = boundary > 0 && certificate.sequence > boundary;
    if (certificate.sequence <= ledger.executed || certificate.sequence > reach || beyond) {
      this.context.reject(
        this.context.senderHere(message),
        reject(
          'unsolicited',
          `the decision for sequence ${String(certificate.sequence)} is already executed or too far ahead`,
        ),
      );
      return;
    }
    const slot = this.slots.getOrCreate(certificate.sequence);
    this.decide(slot, certificate);
    if (batch !== undefined) this.hold(slot, batch);
  }

  private decide(slot: Slot, certificate: CommitCertificate): void {
    if (slot.decision !== undefined && slot.decision.digest !== certificate.digest) {
      const { digest } = slot.decision;
      const reason = `sequence ${String(slot.sequence)} has two valid certificates, for ${digest} and ${certificate.digest}: more than f members are Byzantine`;
      this.context.emit({ kind: 'halt', reason });
      return;
    }
    if (slot.decision !== undefined) return;
    slot.decision = certificate;
    this.fastPath.onDecided(slot);
  }

  /** Handles a batch that was fetched by its digest. Returns true if a slot needed the batch. */
  onBatch(batch: Batch): boolean {
    let wanted = false;
    for (const slot of this.slots.all()) {
      if (!slot.wantedDigests().includes(batch.digest)) continue;
      wanted = true;
      this.hold(slot, batch);
      this.advance(slot);
    }
    return wanted;
  }

  /**
   * Starts a view, and treats the entries of its NEW-VIEW as accepted proposals (Spec §3.4). Later sequences are free
   * for new proposals.
   */
  enterView(entries: readonly NewViewEntry[], lowest: Sequence, uncertified: readonly Sequence[] = []): void {
    const { context } = this;
    for (const slot of this.slots.all()) slot.proposal = slot.votedAt = slot.quorumAt = undefined;
    this.fastPath.viewEntered();
    context.pool.unproposeAll();
    this.proposer.enterView(entries.at(-1)?.sequence ?? lowest);
    for (const { sequence, digest, signature } of entries) {
      if (sequence <= context.stable) continue;
      this.slots.getOrCreate(sequence).proposal = {
        view: context.view,
        digest,
        signature,
        isUncertified: uncertified.includes(sequence),
      };
    }
    for (const slot of this.slots.inOrder()) {
      slot.dropUnnamedBatches(
        context.committee.hasFastPath ? this.ownVotes.lastVote(slot.sequence)?.digest : undefined,
      );
      this.noteProposed(slot);
      this.advance(slot);
    }
    for (const proposal of this.early.take(context.view)) this.onPrePrepare(proposal);
  }

  /** Restores the prepared certificates after a restart, and this member's own proposals in the current view. */
  restore(prepared: readonly PreparedCertificate[], proposals: readonly PrePrepare[]): void {
    const { context } = this;
    for (const certificate of prepared) {
      const slot = this.slots.getOrCreate(certificate.sequence);
      if (slot.prepared === undefined || slot.prepared.view < certificate.view) slot.prepared = certificate;
    }
    for (const slot of this.slots.all()) {
      if (slot.prepared?.view !== context.view) continue;
      slot.proposal ??= { view: context.view, digest: slot.prepared.digest, signature: slot.prepared.leaderSignature };
    }
    for (const proposal of proposals) {
      if (proposal.view !== context.view) continue;
      const { digest, signature } = proposal as Verified<PrePrepare>;
      this.slots.getOrCreate(proposal.sequence).proposal ??= { view: context.view, digest, signature };
    }
    this.proposer.restore();
    for (const slot of this.slots.all()) this.noteProposed(slot);
  }

  /**
   * Casts the votes that a crash prevented. For example, the vote log may end between a prepared certificate and its
   * COMMIT.
   */
  resume(): void {
    for (const slot of this.slots.inOrder()) this.advance(slot);
  }

  /**
   * Returns true if a batch's timestamp is so far in the future that no member with a correct clock could have accepted
   * it (Spec §3.7). The check applies to NEW-VIEW entries without a prepared certificate. Log time never goes back, so
   * a few members with wrong clocks must not be able to advance it.
   *
   * Refusing to vote for such a batch is safe. The fast path needs the votes of all members, so it cannot have decided
   * a batch for which this member did not vote.
   */
  isFromTheFuture(sequence: Sequence, digest: Digest): boolean {
    const { clock, ledger, committee } = this.context;
    const slot = this.slots.get(sequence);
    const batch = slot?.batchOf(digest);
    if (batch === undefined || batch === 'null' || slot?.decision?.digest === digest) return false;
    if (this.ownVotes.lastVote(sequence)?.digest === digest) return false;
    return batch.time > Math.max(clock, ledger.logTime) + 2 * committee.table.logTimeBoundMs;
  }

  private hold(slot: Slot, batch: Batch): void {
    slot.hold(batch);
    this.noteProposed(slot);
  }

  /**
   * Adds the unexecuted envelopes of the slot's batch to the pool and marks them as proposed, even if this member had
   * not received them before.
   */
  private noteProposed(slot: Slot): void {
    const { ledger, pool } = this.context;
    const digest = slot.decision?.digest ?? slot.proposal?.digest ?? this.votedInThisView(slot);
    const batch = digest === undefined ? undefined : slot.batchOf(digest);
    if (slot.sequence <= ledger.executed || batch === undefined || batch === 'null') return;
    for (const envelope of batch.envelopes)
      if (!isExecuted(ledger, envelope)) pool.noteProposed(envelope, slot.sequence);
  }

  /**
   * Returns the digest for which this member voted in the current view. After a restart, that vote may be this member's
   * only sign that the fast path decided the batch. The member must therefore expect the batch to be executed, and run
   * the progress timer for it (Spec §3.7).
   */
  private votedInThisView({ sequence }: Slot): Digest | undefined {
    const vote = this.context.committee.hasFastPath ? this.ownVotes.lastVote(sequence) : undefined;
    return vote?.view === this.context.view ? vote.digest : undefined;
  }

  private advance(slot: Slot): void {
    // Never vote on a sequence at or below the stable checkpoint. A lagging member keeps such slots in order to execute
    // them, but no longer has the record of how it voted in them. Its host therefore could not check that a new vote
    // agrees with an earlier one, and would fail-stop instead of signing.
    if (slot.sequence <= this.context.stable) return;
    this.prepareIfAccepted(slot);
    this.count(slot);
  }

  /**
   * Counts the PREPAREs of a slot. If all members have voted, the slot is decided on the fast path; observers apply
   * this rule too (Spec §3.7). If a quorum has voted, this member proceeds to COMMIT (Spec §3.2).
   */
  private count(slot: Slot): void {
    const certificate = this.fastPath.isOn ? slot.unanimity(this.context.committee) : undefined;
    if (certificate !== undefined) {
      this.fastPath.onQuorum(slot);
      this.decide(slot, certificate);
    }
    this.commitIfPrepared(slot);
  }

  /**
   * Sends PREPARE for the current view's proposal (Spec §3.1). The batch must have arrived and is persisted first, so
   * that every member that voted for a batch can supply it later.
   */
  private prepareIfAccepted(slot: Slot): void {
    const { context } = this;
    const { proposal, sequence } = slot;
    if (!context.active || proposal?.view !== context.view || context.leader === context.self) return;
    if (!slot.holds(proposal.digest) || this.contradictsDecision(slot, proposal.digest)) return;
    if (this.ownVotes.check('prepare', proposal.view, sequence, proposal.digest) !== 'new') return;
    if (proposal.isUncertified === true && this.isFromTheFuture(sequence, proposal.digest)) return;
    const batch = slot.batchOf(proposal.digest);
    if (batch !== undefined && batch !== 'null') this.slots.persistBatch(slot, batch);
    slot.votedAt = context.at;
    this.ownVotes.cast({ kind: 'prepare', view: proposal.view, sequence, digest: proposal.digest });
  }

  /**
   * Sends COMMIT once the proposal is prepared (Spec §3.2). The batch and the prepared certificate are persisted first
   * (Spec §6.2), so that this member reports them in a VIEW-CHANGE even after a crash.
   */
  private commitIfPrepared(slot: Slot): void {
    const { context } = this;
    const { proposal, sequence } = slot;
    if (!context.active || proposal?.view !== context.view || !slot.holds(proposal.digest)) return;
    if (this.contradictsDecision(slot, proposal.digest)) return;
    if (this.ownVotes.check('commit', proposal.view, sequence, proposal.digest) !== 'new') return;
    const certificate = slot.isPrepared(proposal) ? slot.prepared : slot.prepareQuorum(context.committee);
    if (certificate === undefined || this.holdsCommitBack(slot, proposal)) return;
    this.fastPath.release(sequence);
    const batch = slot.batchOf(proposal.digest);
    if (batch !== undefined && batch !== 'null') this.slots.persistBatch(slot, batch);
    slot.prepared = certificate;
    context.emit({ kind: 'persist', record: { kind: 'prepared', certificate } });
    this.ownVotes.cast({ kind: 'commit', view: proposal.view, sequence, digest: proposal.digest });
  }

  /**
   * Returns true if the COMMIT is withheld because the fast path may succeed or has succeeded (Spec §3.7). Always false
   * once a peer's COMMIT has arrived: that peer is on the slow path and needs a quorum of COMMITs.
   */
  private holdsCommitBack(slot: Slot, proposal: PrePrepared): boolean {
    const { context, fastPath } = this;
    if (!fastPath.isOn || slot.isPrepared(proposal)) return false;
    const waits = slot.decision === undefined ? fastPath.holdsBack(slot) : slot.decision.unanimous === true;
    return (
      waits && !slot.commitsFor(proposal.view, proposal.digest).some(({ sender }) => context.committee.isVoter(sender))
    );
  }

  /**
   * Returns true if the slot is decided with a different digest. An equivocating leader may have sent this member a
   * proposal that the quorum did not see.
   */
  private contradictsDecision(slot: Slot, digest: Digest): boolean {
    return slot.decision !== undefined && slot.decision.digest !== digest;
  }
}
