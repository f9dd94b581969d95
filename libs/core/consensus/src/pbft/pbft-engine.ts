import type {
  Batch,
  CommitCertificate,
  DecidedSupply,
  Digest,
  Envelope,
  MemberIndex,
  PrePrepare,
  Rejection,
  Sequence,
  Signed,
  Statement,
  Verified,
  View,
} from '@concordat/protocol';
import type { Checkpoints } from '../member/checkpoints';
import type { Context } from '../member/context';
import type { Decided, Engine, Report, Connectivity } from '../member/engine';
import type { DurableRecord, EnvelopeProgress, Recovered, TimerId } from '../replica';
import { Agreement } from './agreement';
import { FastPath } from './fast-path';
import { LeaderPace } from './leader-pace';
import { PbftCatchUp } from './pbft-catch-up';
import { OwnVotes } from './own-votes';
import { Progress } from './progress';
import { Proposer } from './proposer';
import { phaseOf, progressOf } from './reports';
import { Slots } from './slots';
import { Terms } from './terms';
import { ViewChanges } from './view-changes';

/** The PBFT engine (Spec §3; Castro and Liskov, OSDI 1999). Dispatches each event to the component that handles it. */
export class PbftEngine implements Engine {
  private readonly ownVotes: OwnVotes;
  private readonly fastPath: FastPath;
  private readonly slots: Slots;
  private readonly proposer: Proposer;
  private readonly agreement: Agreement;
  private readonly progress: Progress;
  private readonly viewChanges: ViewChanges;
  private readonly terms: Terms;
  readonly leaderPace: LeaderPace;
  readonly help: PbftCatchUp;

  constructor(
    private readonly context: Context,
    checkpoints: Checkpoints,
  ) {
    this.slots = new Slots(context);
    this.ownVotes = new OwnVotes(context, this.slots);
    this.fastPath = new FastPath(context);
    this.proposer = new Proposer(context, this.slots, this.ownVotes);
    this.agreement = new Agreement(context, this.slots, this.proposer, this.ownVotes, this.fastPath);
    this.progress = new Progress(context);
    this.leaderPace = new LeaderPace(context);
    this.terms = new Terms(context, this.leaderPace);
    const { slots, agreement, progress, ownVotes, terms } = this;
    this.viewChanges = new ViewChanges(context, slots, agreement, checkpoints, progress, ownVotes, terms);
    this.help = new PbftCatchUp(context, this.slots, this.viewChanges, this.ownVotes);
  }

  get highestVoted(): Sequence {
    return this.ownVotes.highest;
  }

  admit(statement: Statement): Rejection | undefined {
    return statement.kind === 'viewChange' || statement.kind === 'newView'
      ? this.viewChanges.admit(statement)
      : this.agreement.admit(statement);
  }

  onMessage(message: Verified): boolean {
    switch (message.kind) {
      case 'prePrepare':
        if (message.sender === this.context.self) this.leaderPace.onOwnProposal(message);
        this.agreement.onPrePrepare(message);
        return false;
      case 'prepare':
        this.agreement.onPrepare(message);
        this.leaderPace.onPrepare(message, this.slots.get(message.sequence));
        return false;
      case 'commit':
        this.agreement.onCommit(message);
        return false;
      case 'viewChange':
        this.viewChanges.onViewChange(message);
        return true;
      case 'newView':
        this.viewChanges.onNewView(message);
        return true;
      default:
        return false;
    }
  }

  onBatch(batch: Batch): boolean {
    const named = this.viewChanges.onBatch(batch);
    return this.agreement.onBatch(batch) || named;
  }

  onDecided(message: Verified<DecidedSupply>): void {
    this.agreement.onDecided(message);
  }

  recalls(certificate: CommitCertificate): boolean {
    return this.ownVotes.recalls(certificate);
  }

  onTimer(timer: TimerId, touch: Connectivity): void {
    const { context } = this;
    if (timer === 'commit') this.agreement.onCommitTimer();
    if (timer === 'new-view' && this.progress.isNewViewOverdue()) this.viewChanges.onNewViewTimeout();
    if (timer !== 'progress' || !context.active || !this.progress.expectsProgress) return;
    if (this.progress.isLeadersFault(touch)) this.viewChanges.ask((context.view + 1) as View, 'timeout');
  }

  giveUp(view: View): void {
    const { context } = this;
    if (context.active && view === context.view) this.viewChanges.ask((view + 1) as View, 'asked');
  }

  propose(): void {
    this.proposer.propose();
  }

  advance(): void {
    this.viewChanges.build();
  }

  updateTimer(touch: Connectivity): void {
    this.fastPath.updateTimer(touch);
    const due = this.terms.update(touch, this.viewChanges.heldFrom((this.context.view + 1) as View));
    if (due !== undefined) this.viewChanges.ask(due, this.terms.reason);
    this.progress.update();
  }

  /** The members that have requested a later view. */
  private get asking(): MemberIndex[] {
    return this.viewChanges.heldFrom((this.context.view + 1) as View).map(({ sender }) => sender);
  }

  decided(sequence: Sequence): Decided | undefined {
    const slot = this.slots.get(sequence);
    const certificate = slot?.decision;
    return certificate === undefined ? undefined : { certificate, batch: slot?.batchOf(certificate.digest) };
  }

  onExecuted(_sequence: Sequence, envelopes: readonly Envelope[]): void {
    for (const { id } of envelopes) this.progress.onExecuted(id);
    this.leaderPace.onExecuted(envelopes);
  }

  dropNeedless(): void {
    this.ownVotes.dropThrough(this.context.stable);
    this.slots.dropNeedless();
  }

  keepOwn(message: Signed): void {
    this.ownVotes.keep(message);
  }

  report(): Report {
    return {
      phase: phaseOf(this.context, this.slots),
      size: this.slots.size,
      timer: this.progress.clock,
      asking: this.asking,
    };
  }

  progressOf(id: Digest): EnvelopeProgress | undefined {
    return progressOf(this.context, this.slots, id);
  }

  base(): { readonly records: readonly DurableRecord[]; readonly votes: readonly Signed[] } {
    const { viewChange, newView } = this.ownVotes;
    const { current } = this.viewChanges;
    return {
      records: current === undefined ? [] : [{ kind: 'newView', message: current }],
      votes: [viewChange, newView].filter((message) => message !== undefined),
    };
  }

  restore(recovered: Recovered): void {
    const { context, slots, agreement, viewChanges, ownVotes } = this;
    for (const message of recovered.votes) ownVotes.keep(message);
    for (const { sequence, batch } of recovered.batches) {
      if (sequence <= context.stable) continue;
      const slot = slots.getOrCreate(sequence);
      slot.hold(batch);
      slot.needsDurableBatch(batch.digest);
    }
    const open = recovered.prepared.filter((certificate) => certificate.sequence > context.stable);
    agreement.restore(open, []);
    const entered = [...recovered.newViews, ...(ownVotes.newView === undefined ? [] : [ownVotes.newView])];
    const newest = entered.reduce<(typeof entered)[number] | undefined>(
      (best, next) => (best === undefined || next.view >= best.view ? next : best),
      undefined,
    );
    viewChanges.restore(newest, recovered.tornTail);
    const proposals = recovered.votes.filter((message): message is Signed<PrePrepare> => message.kind === 'prePrepare');
    agreement.restore(
      open,
      proposals.filter((proposal) => proposal.sequence > context.stable),
    );
    for (const { batch, certificate } of recovered.decided) {
      const slot = slots.getOrCreate(certificate.sequence);
      slot.decision = certificate;
      if (batch !== undefined) slot.hold(batch);
    }
    for (const message of recovered.votes) this.countOwn(message as Verified);
    ownVotes.resume();
  }

  /** Counts a vote that this member cast before the restart. */
  private countOwn(own: Verified): void {
    if (own.sequence <= this.context.stable) return;
    if (own.kind === 'prepare') this.slots.getOrCreate(own.sequence).recordPrepare(own);
    if (own.kind === 'commit') this.slots.getOrCreate(own.sequence).recordCommit(own);
  }

  resume(): void {
    this.agreement.resume();
  }

  start(): void {
    const { context } = this;
    // Try again to cast the pending votes. During recovery the current time was unknown, so the timestamps of NEW-VIEW
    // entries could not be checked until this first event (Spec §3.7).
    if (context.committee.hasFastPath) this.agreement.resume();
    const asked = this.ownVotes.viewChange;
    if (context.active || asked === undefined) return;
    for (const member of context.committee.indexesInOrder) {
      if (member !== context.self) context.emit({ kind: 'forward', to: member, message: asked });
    }
  }
}
