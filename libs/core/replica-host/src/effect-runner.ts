import type { Address, BindingKind, DurableRecord, Effect, Recovered } from '@concordat/consensus';
import {
  invariant,
  type DraftOf,
  type EpochChange,
  type MemberIndex,
  type MessageKind,
  type Millis,
  type Signed,
  type Verified,
} from '@concordat/protocol';
import type { VoteLogEntry } from '@concordat/records';
import type { Arrivals } from './arrivals';
import type { GroupCommit } from './group-commit';
import type { HaltReason } from './halt';
import type { Answer } from './inbox';
import { LogInvariants } from './log-invariants';
import type { EpochRuntime, HostObserver, NetworkPort, SlotVoteKind, StoredDecision } from './ports';
import type { Supplier } from './supplier';
import type { Timers } from './timers';
import { VoteRegistry } from './vote-registry';

/** The dependencies that the effect runners of all epochs share. */
export interface EffectRunnerOptions {
  readonly network: NetworkPort;
  readonly observer: HostObserver;
  readonly commits: GroupCommit;
  readonly timers: Timers;
  readonly supplier: Supplier;
  readonly arrivals: Arrivals;
  readonly registrySlotsMax: number;
  readonly nowMs: () => Millis;
  /**
   * Called when one of this member's votes or proposals has been sent. The replica then counts that message like one
   * from any other member.
   */
  readonly onOwnVote: (message: Verified) => void;
  /**
   * Called when the replica's epoch has ended and the replica accepts no more events. At this point, the record of the
   * epoch's end is not durable yet.
   */
  readonly onEpochEnded: (change: EpochChange) => void;
  /** Called when the replica finds that it cannot continue safely. */
  readonly onHalt: (reason: HaltReason) => void;
}

/**
 * Performs the effects of one epoch's replica on disk, network and timers, strictly in order. This is the only code
 * that does so, both in production and in the simulator.
 *
 * Records are appended to the vote log immediately. Every send and every response waits until all earlier records are
 * durable (see `afterDurable`). Only timers take effect immediately, because they are invisible to other processes.
 */
export class EffectRunner {
  /**
   * The votes that are signed but not yet delivered back to the replica. The replica does not know these votes, so
   * `base` adds them to the entries that start a new log file.
   */
  private readonly underWay = new Set<Signed>();
  private readonly voteRegistry: VoteRegistry;
  private readonly logInvariants: LogInvariants;

  /** Throws an InvariantError if the recovered votes contradict each other. */
  constructor(
    private readonly options: EffectRunnerOptions,
    private readonly runtime: Pick<EpochRuntime, 'committee' | 'replica' | 'signMessage'>,
    recovered: Recovered,
  ) {
    const { votes, newViews, stable } = recovered;
    this.logInvariants = new LogInvariants(recovered);
    this.voteRegistry = new VoteRegistry(options.registrySlotsMax);
    for (const vote of votes) this.voteRegistry.recall(vote);
    for (const { view } of newViews) this.voteRegistry.promise(view);
    if (stable !== undefined) this.voteRegistry.forgetThrough(stable.sequence);
  }

  /**
   * Performs the effects of one step. `answer` is the callback of the envelope that was submitted in that step, if any.
   */
  perform(effects: readonly Effect[], answer?: Answer): void {
    const { timers, observer, commits, supplier } = this.options;
    let unanswered = answer;
    for (const effect of effects) {
      this.logInvariants.check(effect);
      switch (effect.kind) {
        case 'persist':
          this.persist(effect.record);
          break;
        case 'vote':
          this.vote(effect.draft, effect.to, isBatchLogged(effect, effects));
          break;
        case 'broadcast':
          this.afterDurable(() => this.broadcast(this.runtime.signMessage(effect.draft)));
          break;
        case 'send':
          this.afterDurable(() => this.send(effect.to, this.runtime.signMessage(effect.draft)));
          break;
        case 'forward':
          this.afterDurable(() => this.send(effect.to, effect.message));
          break;
        case 'supply':
          this.afterDurable(() => supplier.request(effect.to, effect.from, effect.through, effect.isObserver));
          break;
        case 'startTimer':
          timers.start(effect.timer, effect.delayMs);
          break;
        case 'cancelTimer':
          timers.cancel(effect.timer);
          break;
        case 'commit': {
          const { block } = effect;
          const durationsMs = this.options.arrivals.takeDurations(block.batch, this.options.nowMs());
          commits.store((decisions) => decisions.append(block, durationsMs));
          this.afterDurable(() => observer.committed?.(block, durationsMs));
          break;
        }
        case 'admitted':
        case 'refused': {
          const settle = unanswered;
          invariant(
            settle !== undefined,
            "an 'admitted' or 'refused' effect must belong to an envelope that was submitted in the same step",
          );
          unanswered = undefined;
          this.afterDurable(() => settle(effect.kind === 'refused' ? effect.rejection : undefined));
          break;
        }
        case 'rejected':
          this.afterDurable(() => observer.rejected?.(effect.rejection, effect.sender));
          break;
        case 'accuse':
          this.afterDurable(() => observer.accused?.(effect.evidence));
          break;
        case 'viewEntered':
          this.afterDurable(() => observer.viewEntered?.(effect.view, effect.leader));
          break;
        case 'viewLeft':
          this.afterDurable(() => observer.viewLeft?.(effect.view, effect.reason));
          break;
        case 'stable':
          // Wait until the checkpoint's certificate is durable before any log file is deleted because of it.
          this.afterDurable(() => {
            commits.onStable(effect.sequence);
            observer.stable?.(effect.sequence);
          });
          break;
        case 'installed':
          commits.store((decisions) => decisions.appendGap(effect.from, effect.sequence));
          this.afterDurable(() => observer.installed?.(effect));
          break;
        case 'epochEnded':
          this.options.onEpochEnded(effect.change);
          break;
        case 'halt':
          if (effect.failure === undefined) this.options.onHalt({ code: 'replica', message: effect.reason });
          else this.options.onHalt({ code: 'execution', message: effect.reason, cause: effect.failure });
          return;
      }
    }
    invariant(unanswered === undefined, 'the replica must admit or refuse a submitted envelope in the same step');
  }

  /** Records that the replica has received its own vote. */
  onReturned(message: Signed): void {
    this.underWay.delete(message);
  }

  /** Returns the entries with which a new log file must start so that older files can be deleted. */
  base(): VoteLogEntry[] {
    const { records, votes } = this.runtime.replica.base();
    return [...records, ...[...votes, ...this.underWay].map((message): VoteLogEntry => ({ kind: 'vote', message }))];
  }

  /** Signs and sends one decision. Returns the number of bytes sent. */
  supply(to: Address, { sequence, batch, certificate }: StoredDecision): number {
    const { view } = certificate;
    return this.send(to, this.runtime.signMessage({ kind: 'decided', view, sequence, batch, certificate }));
  }

  private persist(record: DurableRecord): void {
    if (record.kind === 'newView') this.voteRegistry.promise(record.message.view);
    if (record.kind === 'stable') this.voteRegistry.forgetThrough(record.certificate.sequence);
    this.options.commits.append(record);
  }

  private vote(draft: DraftOf<BindingKind>, to: MemberIndex | undefined, isBare: boolean): void {
    const { commits, observer, onOwnVote } = this.options;
    this.voteRegistry.check(draft);
    const message = this.runtime.signMessage(draft);
    this.voteRegistry.record(message);
    // A HotStuff proposal may be sent before it is durable. It waits only for the earlier records, which include the
    // record that reserves its view (Spec §4.7). Every other vote is sent only after the vote itself is durable.
    const reserved = commits.position;
    const logged = isBare && message.kind === 'prePrepare' ? { ...message, batch: undefined } : message;
    commits.append({ kind: 'vote', message: logged });
    this.underWay.add(message);
    const sendVote = (): void => {
      if (to === undefined) this.broadcast(message);
      else if (to !== message.sender) this.send(to, message);
      if (isSlotVote(message.kind)) observer.voted?.(message.kind, message.sequence);
      // This member has just signed the message, so it needs no verification.
      onOwnVote(message as Verified);
    };
    commits.whenDurable(sendVote, message.kind === 'proposal' ? reserved : commits.position);
  }

  /**
   * The fsync barrier: runs `act` only after every record appended so far is durable (Spec §6.2). Every send and every
   * response must pass through this barrier. Otherwise a member could send a vote, crash, lose the record of it, and
   * then cast a conflicting vote.
   */
  private afterDurable(act: () => void): void {
    this.options.commits.whenDurable(act);
  }

  private broadcast(message: Signed): void {
    const bytes = this.options.network.broadcast(message);
    this.options.observer.sent?.(message.kind, bytes);
  }

  private send(to: Address, message: Signed): number {
    const node = typeof to === 'string' ? to : this.runtime.committee.member(to)?.nodeId;
    if (node === undefined) return 0;
    const bytes = this.options.network.send(node, message);
    this.options.observer.sent?.(message.kind, bytes);
    return bytes;
  }
}

const isSlotVote = (kind: MessageKind): kind is SlotVoteKind =>
  kind === 'prePrepare' || kind === 'prepare' || kind === 'commit' || kind === 'vote';

/**
 * Returns true if the vote is a PRE-PREPARE and an earlier effect of the same step has already logged its batch. The
 * caller then avoids writing the batch twice.
 */
function isBatchLogged(vote: Extract<Effect, { kind: 'vote' }>, effects: readonly Effect[]): boolean {
  const { draft } = vote;
  if (draft.kind !== 'prePrepare') return false;
  return effects.slice(0, effects.indexOf(vote)).some((effect) => {
    const record = effect.kind === 'persist' ? effect.record : undefined;
    return record?.kind === 'batch' && record.sequence === draft.sequence && record.batch.digest === draft.digest;
  });
}
