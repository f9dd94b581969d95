import {
  clipped,
  type Countermeasure,
  DETAIL_MAX,
  type NoteContent,
  type ProtectionLevel,
  type Response,
  type Threat,
} from '@concordat/guards';
import { type Member } from '@concordat/protocol';
import { type ChangeOutcome, type MemberChanges } from './change-members';
import { type CoolDowns } from './cool-downs';
import { LeaderChanges } from './leader-changes';
import { POLICIES } from './levels';
import { type Members, summary } from './members';
import { planFor } from './plan';

/** The epoch, view and leader that most members report. */
export interface SwarmPosition {
  readonly epoch: number;
  readonly view: number;
  readonly leader: string;
}

/** The dependencies of a Responder. */
export interface ResponderPorts {
  readonly members: Pick<Members, 'command'>;
  readonly changes: Pick<MemberChanges, 'byConsent'>;
  readonly coolDowns: CoolDowns;
  readonly level: () => ProtectionLevel;
  /** Resolves with the current epoch, view and leader, or undefined if too few members agree on them. */
  readonly position: () => Promise<SwarmPosition | undefined>;
  /** Records and publishes the action that was taken. */
  readonly report: (response: Response) => void;
  /** A monotonic clock, in milliseconds. */
  readonly monotonicMs: () => number;
}

/** The delay after which a failed countermeasure is retried, if the threat persists. */
const RETRY_AFTER_MS = 5_000;

/** The minimum interval between two countermeasures of the same kind, even for different threats. */
const SHARED_MS = 1_000;

/** A countermeasure with the members it concerns and the threat or proof that triggered it. */
type Trigger = Pick<Response, 'action' | 'members' | 'threat' | 'proof'>;
type Act = () => Promise<ChangeOutcome>;

/**
 * Takes countermeasures: always against proven threats, and against suspected ones if the protection level requires it.
 */
export class Responder {
  /** The time and result of the last swarm-wide countermeasure of each kind. */
  private readonly latest = new Map<
    Countermeasure,
    { readonly atMs: number; readonly outcome: Promise<ChangeOutcome> }
  >();

  private readonly leaderChanges: LeaderChanges;

  constructor(private readonly ports: ResponderPorts) {
    this.leaderChanges = new LeaderChanges(ports.monotonicMs);
  }

  /** Responds to a guard's threat report. Resolves when all countermeasures have been attempted. */
  async onThreat(threat: Threat): Promise<void> {
    const startMs = this.ports.monotonicMs();
    const policy = POLICIES[this.ports.level()];
    if (planFor(threat, policy, undefined).length === 0) return;
    const position = await this.ports.position();
    const mayChangeLeader = threat.certainty === 'proven' || this.leaderChanges.isDue;
    const planned = planFor(threat, policy, position?.leader).filter(
      (action) => action !== 'view-change' || mayChangeLeader,
    );
    await Promise.all(planned.map((action) => this.take(action, threat, position, startMs)));
  }

  /**
   * Asks the members to isolate a member against which there is a valid proof (in base64url). Resolves when the members
   * have decided or refused.
   */
  async onProof(nodeId: string, id: string, proof: string): Promise<void> {
    const { changes, monotonicMs } = this.ports;
    const isolate: Act = () => changes.byConsent({ kind: 'approve-isolation', node_id: nodeId, proof });
    await this.run({ action: 'isolate', members: [nodeId], proof: id }, monotonicMs(), isolate);
  }

  /** Asks the members to release an isolated member. They agree only after its probation has ended. */
  async release(nodeId: string): Promise<void> {
    const { changes, monotonicMs } = this.ports;
    const release: Act = () => changes.byConsent({ kind: 'approve-release', node_id: nodeId });
    await this.run({ action: 'release', members: [nodeId] }, monotonicMs(), release);
  }

  /**
   * Ends the cool-down of each isolation and release that has taken effect in a new epoch, so that a released member
   * that lies again is isolated immediately.
   */
  onEpoch(members: readonly Pick<Member, 'nodeId' | 'isolated'>[]): void {
    for (const { nodeId, isolated } of members)
      this.ports.coolDowns.end(`${isolated ? 'isolate' : 'release'} ${nodeId}`);
  }

  private take(
    action: Exclude<Countermeasure, 'isolate' | 'release' | 'level'>,
    threat: Threat,
    position: SwarmPosition | undefined,
    startMs: number,
  ): Promise<void> {
    return this.run({ action, members: threat.members, threat: threat.id }, startMs, this.actOf(action, position));
  }

  private actOf(
    action: Exclude<Countermeasure, 'isolate' | 'release' | 'level'>,
    position: SwarmPosition | undefined,
  ): Act {
    const { members, level } = this.ports;
    const { clientRequestsPerSecond, timeoutPercent, lastingMs } = POLICIES[level()];
    const command = async (content: NoteContent<'command'>): Promise<ChangeOutcome> =>
      summary(await members.command(content));
    switch (action) {
      case 'limit-clients':
        return () => command({ kind: action, requests_per_second: clientRequestsPerSecond, for_ms: lastingMs });
      case 'randomise-timeouts':
        return () => command({ kind: action, percent: timeoutPercent, for_ms: lastingMs });
      case 'reconcile':
        return () => command({ kind: action });
      case 'view-change':
        return () => this.changeView(position);
      case 'watch-closely':
        return () =>
          Promise.resolve({ done: true, detail: 'the security monitors use stricter thresholds for a while' });
      case 'tell-operators':
        return () => Promise.resolve({ done: true, detail: 'an operator must investigate this threat' });
    }
  }

  private async changeView(position: SwarmPosition | undefined): Promise<ChangeOutcome> {
    if (position === undefined) return { done: false, detail: 'too few members agree on the current view' };
    const { members, level } = this.ports;
    const answers = await members.command({ kind: 'view-change', epoch: position.epoch, view: position.view });
    // The leader accepts the command but does not act on it, so its response is not counted. The change succeeds if
    // more than a third of the other members comply, because the remaining members then join the view change.
    const others = answers.filter(({ node }) => node !== position.leader);
    const done = others.filter(({ body }) => body !== undefined).length > others.length / 3;
    if (done) this.leaderChanges.recordChange(POLICIES[level()].coolDownMs);
    return { ...summary(others), done };
  }

  private async run(what: Trigger, startMs: number, act: Act): Promise<void> {
    const { coolDowns, level, report, monotonicMs } = this.ports;
    const { action, members, threat = '' } = what;
    const name = [action, ...members.toSorted(), threat].filter((part) => part !== '').join(' ');
    if (!coolDowns.begin(name, POLICIES[level()].coolDownMs)) return;
    const { done, detail } = await (action === 'isolate' || action === 'release' ? act() : this.shared(action, act));
    if (!done) coolDowns.shorten(name, RETRY_AFTER_MS);
    // Members reject a release until the probation has ended. That is expected, so do not report it.
    if (action === 'release' && !done) return;
    const tookMs = Math.round(monotonicMs() - startMs);
    report({ ...what, done, detail: clipped(detail, DETAIL_MAX), took_ms: tookMs });
  }

  /**
   * Runs a countermeasure, unless one of the same kind ran within the last `SHARED_MS`; in that case, returns the
   * earlier result. Concurrent threats then share one countermeasure, and a stream of new threats cannot keep the
   * members busy.
   */
  private shared(action: Countermeasure, act: Act): Promise<ChangeOutcome> {
    const atMs = this.ports.monotonicMs();
    const last = this.latest.get(action);
    if (last !== undefined && atMs - last.atMs < SHARED_MS) return last.outcome;
    const outcome = act();
    this.latest.set(action, { atMs, outcome });
    return outcome;
  }
}
