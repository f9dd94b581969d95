import { dropOldest } from '@concordat/protocol';
import type { Detector, Sign } from '../detector';
import type { SwarmModel } from '../swarm-model';
import type { DetectionSettings } from '../settings';
import type { SettledSlot } from '../slots';
import { Recent, VOTE_SPACING_MS } from '../statistics';
import type { ObservedMessage } from '../observed-message';

/** The number of recent votes that are tracked per member, phase and leader. */
const VOTES = 20;
/** The minimum number of tracked votes for a meaningful result. */
const VOTES_MIN = 8;
const BEATS = 10;

/** The maximum number of combinations of phase and leader that are tracked per member. */
const SORTS_MAX = 64;

/** A vote is `excused` if it is missing, and the member had given a reason for not voting. */
type Vote = 'cast' | 'missed' | 'excused';

interface Conduct {
  /**
   * Whether the member missed each of its recent votes, grouped by phase and leader. The map key is the description
   * that appears in the threat report.
   */
  readonly votes: Map<string, Recent<Vote>>;
  /** Whether each recent STATUS was sent to a single member instead of being broadcast. */
  readonly unicasts: Recent<boolean>;
  /** When the member last showed that it was waiting for another view, or was fetching decisions. */
  abstainedMs: number;
}

const shareOf = (values: readonly boolean[]): number =>
  values.length === 0 ? 0 : values.filter(Boolean).length / values.length;

/**
 * Detects a member that is online but participates selectively: only in one phase, under one leader, or toward some
 * members.
 */
export class Participation implements Detector {
  private readonly records = new Map<string, Conduct>();

  constructor(
    private readonly swarmModel: SwarmModel,
    private readonly settings: DetectionSettings,
  ) {}

  onMessage({ message, by, to, novelty, atMs }: ObservedMessage): void {
    // Record whether the STATUS was sent to a single member. That is suspicious, because honest members always
    // broadcast their STATUS. Ignore a repeated STATUS, because a third party may have copied a broadcast and sent it
    // to one member.
    if (message.kind === 'status' && novelty !== 'repeat') this.recordOf(by).unicasts.add(to !== undefined, atMs);
    if (novelty !== 'new' || by === '') return;
    const isOutsideView = message.kind === 'status' && message.promisedView > message.view;
    const isFetching = message.kind === 'fetch' && message.decided !== undefined;
    if (isOutsideView || isFetching || message.kind === 'timeout') this.recordOf(by).abstainedMs = atMs;
  }

  settle({ phase, view, sequence, votes, beganMs }: SettledSlot, atMs: number): void {
    const { swarmModel } = this;
    const sort = `${phase} votes under the leader ${swarmModel.leaderOf(view)}`;
    // In HotStuff, the leader that collects the votes does not send its own vote.
    const collector = phase === 'vote' ? swarmModel.leaderOf((view + 1) as typeof view) : undefined;
    for (const name of swarmModel.voters) {
      const executed = swarmModel.latestStatus(name)?.status.sequence ?? 0;
      // Skip a lagging member: it learns the decision by catching up, and does not vote.
      if (name === collector || executed < sequence || !swarmModel.wasSteady(name, beganMs, atMs)) continue;
      const { votes: own, abstainedMs } = this.recordOf(name);
      const last = own.getOrInsertComputed(sort, () => new Recent<Vote>(VOTES, VOTE_SPACING_MS));
      dropOldest(own, SORTS_MAX);
      const absence = abstainedMs >= beganMs ? 'excused' : 'missed';
      last.add(votes.has(name) ? 'cast' : absence, beganMs);
    }
  }

  look(atMs: number): Sign[] {
    const { swarmModel, records } = this;
    const { voters } = swarmModel;
    for (const name of records.keys()) if (!voters.includes(name)) records.delete(name);
    return [...records].flatMap(([name, { votes, unicasts }]) => [
      ...[...votes].flatMap(([sort, recent]) => this.ofVotes(name, sort, recent.values(atMs))),
      ...this.ofUnicasts(name, unicasts.values(atMs)),
    ]);
  }

  private ofVotes(name: string, sort: string, votes: readonly Vote[]): Sign[] {
    if (votes.length < VOTES_MIN) return [];
    const missed = votes.map((vote) => vote !== 'cast');
    const cast = votes.filter((vote) => vote === 'cast').length;
    const sign = this.sign(name, shareOf(missed), [], `sent only ${cast} of the last ${votes.length} expected ${sort}`);
    return [{ ...sign, mayBeBenign: shareOf(votes.map((vote) => vote === 'missed')) < this.settings.missedShare }];
  }

  private ofUnicasts(name: string, unicasts: readonly boolean[]): Sign[] {
    if (unicasts.length < BEATS) return [];
    const reporters = this.swarmModel.unreachableFrom(name);
    const accused = this.swarmModel.hasHonest(reporters) ? [name] : [];
    const reason = `sends its heartbeats to selected members instead of all; ${reporters.length} members report that they do not receive them`;
    return [this.sign(name, shareOf(unicasts), accused, reason)];
  }

  private sign(name: string, share: number, members: readonly string[], reason: string): Sign {
    const ratio = share / this.settings.missedShare;
    return { kind: 'selective-participation', about: name, ratio, members, seems: [name], reason };
  }

  private recordOf(name: string): Conduct {
    const known = this.records.get(name);
    if (known !== undefined) return known;
    const made: Conduct = { votes: new Map(), unicasts: new Recent(BEATS), abstainedMs: -Infinity };
    this.records.set(name, made);
    return made;
  }
}
