import { signedStatement, type SignedStatement } from '@concordat/evidence';
import {
  OBSERVER,
  reject,
  ROOT_VIEW,
  rootOf,
  type Batch,
  type BlockReference,
  type CommitCertificate,
  type DecidedSupply,
  type Digest,
  type BlockProposal,
  type Rejection,
  type Sequence,
  type Signed,
  type Statement,
  type Timeout,
  type Verified,
  type View,
  type Vote,
  dropOldest,
} from '@concordat/protocol';
import type { Context } from '../member/context';
import type { Decided, Engine, Report, Connectivity } from '../member/engine';
import type { DurableRecord, EnvelopeProgress, Recovered, TimerId } from '../replica';
import { VoteCollector } from './vote-collector';
import { Chain } from './chain';
import { HotstuffCatchUp } from './hotstuff-catch-up';
import { OwnMessages } from './own-messages';
import { Proposer } from './proposer';
import { Reports } from './reports';
import { Safety } from './safety';
import { Views } from './views';
import { Voter } from './voter';

/** The number of views whose first proposal is remembered, in order to detect equivocation. */
const SEEN_MAX = 64;

/**
 * The chained HotStuff engine (Spec §4; Yin et al., PODC 2019). Dispatches each event to the component that handles it.
 */
export class HotstuffEngine implements Engine {
  private readonly own = new OwnMessages();
  private readonly root: BlockReference;
  private readonly chain: Chain;
  private readonly safety: Safety;
  private readonly views: Views;
  private readonly voter: Voter;
  private readonly collector: VoteCollector;
  private readonly proposer: Proposer;
  readonly help: HotstuffCatchUp;
  private readonly reports: Reports;
  /** The first proposal of each view, in the order of arrival. */
  private readonly seen = new Map<View, SignedStatement>();
  /**
   * The last view in which this member must neither vote nor propose. Set after an incomplete write to the vote log,
   * which may have lost votes.
   */
  private abstained: View = ROOT_VIEW;

  constructor(private readonly context: Context) {
    const root = rootOf(context.hash, context.committee);
    this.root = { view: root.view, digest: root.digest };
    this.chain = new Chain(context, root);
    this.safety = new Safety(this.chain.tree, this.root);
    this.views = new Views(context, this.chain, this.safety, this.root);
    this.voter = new Voter(context, this.safety, (digest) => this.proposer.hasProposed(digest));
    this.collector = new VoteCollector(context);
    this.proposer = new Proposer(context, this.chain, this.views);
    this.help = new HotstuffCatchUp(context, this.chain, this.views, this.own);
    this.reports = new Reports(context, this.chain, this.views, this.collector);
  }

  get highestVoted(): Sequence {
    return this.voter.highestBatch;
  }

  admit({ kind, view, sequence, sender, digest }: Statement): Rejection | undefined {
    const { context } = this;
    switch (kind) {
      case 'proposal': {
        if (this.chain.holds(digest)) return reject('redundant', 'the block is already stored');
        const first = this.seen.get(view);
        const isRival = first !== undefined && first.statement.digest !== digest;
        const isProven = context.isProven(sender, kind);
        // A second block for the same view proves equivocation, so admit it even if its sequence is already decided.
        if (isRival && !isProven) return undefined;
        if (sequence <= this.chain.tree.committed.sequence)
          return reject('redundant', 'the sequence is already decided');
        if (this.help.isWanted(digest)) return undefined;
        if (isRival) return reject('redundant', 'evidence of equivocation by this sender is already stored');
        return view >= context.view ? undefined : reject('stale_view', `view ${String(view)} has ended`);
      }
      case 'vote': {
        if (context.committee.leaderOf((view + 1) as View) !== context.self)
          return reject('not_the_leader', `this member does not lead view ${String(view + 1)}`);
        if (view + 1 < context.view) return reject('stale_view', `view ${String(view + 1)} has ended`);
        const known = this.collector.newestOf(sender);
        return this.addsTo(known, { kind, view, sender, digest })
          ? undefined
          : reject('redundant', 'a VOTE from this sender is already stored');
      }
      case 'timeout': {
        if (view < context.view) return reject('stale_view', `view ${String(view)} has ended`);
        const known = this.views.timeoutOf(sender);
        return this.addsTo(known, { kind, view, sender, digest })
          ? undefined
          : reject('redundant', 'a TIMEOUT from this sender is already stored');
      }
      case 'syncInfo':
        return view <= context.view
          ? reject('stale_view', `view ${String(view)} has already started or ended`)
          : undefined;
      default:
        return undefined;
    }
  }

  /**
   * Returns true if a statement is newer than the stored message from its sender, or is the first evidence that the
   * sender equivocated.
   */
  private addsTo(
    known: Signed | undefined,
    { kind, view, sender, digest }: Pick<Statement, 'kind' | 'view' | 'sender' | 'digest'>,
  ): boolean {
    if (known === undefined || known.view < view) return true;
    return known.view === view && known.digest !== digest && !this.context.isProven(sender, kind);
  }

  onMessage(message: Verified): boolean {
    switch (message.kind) {
      case 'proposal':
        this.onProposal(message);
        return true;
      case 'vote':
        this.onVote(message);
        return true;
      case 'timeout':
        this.views.onTimeout(message);
        return true;
      case 'syncInfo':
        this.views.learn(message);
        return true;
      default:
        return false;
    }
  }

  private onProposal(message: Verified<BlockProposal>): void {
    this.noteFirst(message);
    this.views.learn(message);
    const refused = this.place(message) ?? this.vote(message);
    if (refused !== undefined) this.context.reject(message.sender, refused);
    this.placeOrphans();
  }

  /**
   * Remembers the first proposal of each view. A second, different proposal is evidence against the leader (Spec §8).
   */
  private noteFirst(message: Signed<BlockProposal>): void {
    const first = this.seen.get(message.view);
    if (first !== undefined) {
      if (first.statement.digest !== message.digest) this.context.accuseOfEquivocation(first, signedStatement(message));
      return;
    }
    this.seen.set(message.view, signedStatement(message));
    dropOldest(this.seen, SEEN_MAX);
  }

  /**
   * Adds a block to the chain. Returns a rejection if the block does not fit; a block that must wait for its parent is
   * not rejected.
   */
  private place(
    proposal: Signed<BlockProposal>,
    isWanted = this.help.isWanted(proposal.digest),
  ): Rejection | undefined {
    const placed = this.chain.place(proposal, isWanted);
    switch (placed) {
      case 'orphan':
        return undefined;
      case 'placed':
      case 'known':
        if (proposal.justify !== undefined) this.views.apply(proposal.justify);
        this.views.onPlaced(proposal);
        return undefined;
      case 'below-committed':
        return reject('redundant', 'the sequence is already decided');
      default:
        return reject('conflicting_proposal', `the block does not fit into the block tree: ${placed}`);
    }
  }

  private placeOrphans(): void {
    for (let ready = this.chain.release(); ready.length > 0; ready = this.chain.release()) {
      for (const proposal of ready) {
        this.place(proposal);
        this.vote(proposal);
      }
    }
  }

  private vote(proposal: Signed<BlockProposal>): Rejection | undefined {
    const block = this.chain.tree.get(proposal.digest);
    return block === undefined ? undefined : this.voter.vote(proposal, block);
  }

  private onVote(message: Verified<Vote>): void {
    const refused = message.sender === this.context.self ? undefined : this.admit(message);
    if (refused !== undefined) {
      this.context.reject(message.sender, refused);
      return;
    }
    if (this.context.committee.leaderOf((message.view + 1) as View) !== this.context.self) return;
    const justify = this.collector.onVote(message);
    if (justify !== undefined) this.views.learn({ justify, timeouts: undefined });
  }

  /** Always returns false: in HotStuff, a batch arrives only inside its block. */
  onBatch(_batch: Batch): boolean {
    return false;
  }

  onDecided(message: Verified<DecidedSupply>): void {
    const justify = this.chain.onDecided(message);
    if (justify === undefined) {
      const what = `the decision for sequence ${String(message.certificate.sequence)} is already executed or too far ahead`;
      this.context.reject(this.context.senderHere(message), reject('unsolicited', what));
      return;
    }
    this.views.learn({ justify, timeouts: undefined });
    this.placeOrphans();
  }

  recalls({ view, chain }: CommitCertificate): boolean {
    return this.voter.recalls(chain?.above.at(-1)?.view ?? view);
  }

  onTimer(timer: TimerId, touch: Connectivity): void {
    if (timer === 'progress') this.views.onTimer(touch);
  }

  giveUp(view: View): void {
    this.views.giveUp(view, 'asked');
  }

  propose(): void {
    if (this.context.view <= this.abstained) this.views.pass();
    else this.proposer.propose();
  }

  /** Retries adding the blocks that waited for their parent, and casts a vote that waited for the window to move. */
  advance(): void {
    this.placeOrphans();
    this.voteLate();
  }

  /**
   * Votes for a proposal whose sequence was beyond the window on arrival, once a stable checkpoint has moved the
   * window.
   */
  private voteLate(): void {
    const { view, active } = this.context;
    const proposal = active && !this.safety.hasVoted(view) ? this.chain.proposalOf(view) : undefined;
    if (proposal !== undefined) this.vote(proposal);
  }

  updateTimer(touch: Connectivity): void {
    this.views.updateTimer(touch);
  }

  decided(sequence: Sequence): Decided | undefined {
    return this.chain.decided(sequence);
  }

  /** Does nothing: the HotStuff timer measures views, not individual envelopes. */
  onExecuted(): void {
    return;
  }

  dropNeedless(): void {
    this.chain.dropNeedless();
  }

  keepOwn(message: Signed): void {
    this.own.keep(message);
  }

  report(): Report {
    return {
      phase: this.reports.phase(),
      size: this.chain.size,
      timer: this.views.clock,
      asking: this.views.asking,
    };
  }

  progressOf(id: Digest): EnvelopeProgress | undefined {
    return this.reports.progressOf(id);
  }

  base(): { readonly records: readonly DurableRecord[]; readonly votes: readonly Signed[] } {
    const { locked } = this.safety.state;
    const proposals = this.chain
      .undecided()
      .filter((message) => message !== this.own.proposal)
      .map((message): DurableRecord => ({ kind: 'proposal', message }));
    const { epoch } = this.context.committee;
    const { abstained } = this;
    const abstentions: DurableRecord[] =
      abstained < this.context.view ? [] : [{ kind: 'abstention', epoch, through: abstained }];
    const { reservation } = this.proposer;
    return {
      records: [
        ...proposals,
        { kind: 'lock', epoch, locked },
        ...abstentions,
        ...(reservation === undefined ? [] : [reservation]),
      ],
      votes: this.own.all(),
    };
  }

  restore(recovered: Recovered): void {
    const { votes, locked = this.root, abstained = ROOT_VIEW, reserved = ROOT_VIEW, decided } = recovered;
    for (const message of votes) this.own.keep(message);
    const { vote, timeout, proposal } = this.own;
    const votedView = Math.max(vote?.view ?? ROOT_VIEW, timeout?.view ?? ROOT_VIEW, abstained) as View;
    this.abstained = abstained;
    this.safety.restore({ votedView, locked });
    this.voter.restore();
    this.proposer.restore(proposal?.view ?? ROOT_VIEW, Math.max(reserved, abstained) as View);
    const justify = this.chain.restore(decided);
    if (justify !== undefined) this.views.learn({ justify, timeouts: undefined });
  }

  /**
   * Restores the undecided blocks after a restart. Any decisions that follow from them are executed like new decisions.
   */
  resume(recovered: Recovered): void {
    const ownProposals = recovered.votes.filter(
      (message): message is Signed<BlockProposal> => message.kind === 'proposal',
    );
    const proposals = [...recovered.proposals, ...ownProposals].sort((a, b) => a.view - b.view);
    for (const proposal of proposals) {
      // The vote log has the proposal of every vote above the stable checkpoint, but recovers only the newest VOTE.
      this.voter.raiseHighestBatch(proposal);
      this.noteFirst(proposal);
      this.views.learn(proposal);
    }
    if (this.own.timeout !== undefined) this.views.restore(this.own.timeout as Verified<Timeout>);
    if (recovered.tornTail && this.context.votes) {
      this.abstained = this.views.abstain();
      this.proposer.abstain(this.abstained);
    }
    this.voter.resume();
    // Ignore rejections here. A recovered block that no longer fits into the tree was superseded by a later decision.
    for (const proposal of proposals) this.place(proposal, true);
    if (this.own.vote !== undefined) this.onVote(this.own.vote as Verified<Vote>);
  }

  start(): void {
    const { context } = this;
    const proposed = this.chain.proposalOf(context.view);
    if (proposed !== undefined) this.vote(proposed);
    const { vote, timeout } = this.own;
    if (timeout?.view === context.view) this.forwardToAll(timeout);
    if (vote === undefined || vote.view < context.view) return;
    const leader = context.committee.leaderOf((vote.view + 1) as View);
    if (leader !== context.self && context.self !== OBSERVER)
      context.emit({ kind: 'forward', to: leader, message: vote });
  }

  private forwardToAll(message: Signed): void {
    const { context } = this;
    for (const member of context.committee.indexesInOrder)
      if (member !== context.self) context.emit({ kind: 'forward', to: member, message });
  }
}
