import type { Detector, Sign } from '../detector';
import type { SwarmModel, TimedStatus } from '../swarm-model';
import type { DetectionSettings } from '../settings';
import { WindowCount } from '../statistics';
import type { ObservedMessage } from '../observed-message';

/** Returns true if a member with this status no longer needs the message. */
function isPast({ message }: ObservedMessage, { status }: TimedStatus): boolean {
  if (message.epoch !== status.epoch) return message.epoch < status.epoch;
  switch (message.kind) {
    case 'prePrepare':
    case 'prepare':
    case 'commit':
    case 'proposal':
    case 'vote':
      return message.sequence <= status.sequence;
    case 'checkpoint':
      return message.sequence <= status.stableSequence;
    case 'viewChange':
    case 'newView':
      return message.view <= status.view;
    case 'timeout':
      return message.view < status.view;
    default:
      return false;
  }
}

/**
 * Detects repeated messages that no member needs. Members resend votes only to peers that seem to lack them, and never
 * resend a STATUS or FETCH. Anyone can record and replay signed messages, so no member is accused.
 */
export class Replay implements Detector {
  private readonly count: WindowCount;

  constructor(
    private readonly swarmModel: SwarmModel,
    private readonly settings: DetectionSettings,
  ) {
    this.count = new WindowCount(settings.rateWindowMs);
  }

  onMessage(observed: ObservedMessage): void {
    const { message, atMs, novelty } = observed;
    if (novelty !== 'repeat') return;
    const isTimeSensitive = message.kind === 'status' || (message.kind === 'fetch' && message.number !== 0n);
    if (isTimeSensitive || this.isUnneeded(observed)) this.count.add(atMs);
  }

  look(atMs: number): Sign[] {
    const total = this.count.total(atMs);
    const reason = `${total} old messages were replayed in ${this.settings.rateWindowMs / 1_000} s`;
    return [{ kind: 'replay', about: 'swarm', ratio: total / this.settings.replays, members: [], seems: [], reason }];
  }

  private isUnneeded(observed: ObservedMessage): boolean {
    const { swarmModel } = this;
    const receivers = observed.to === undefined ? swarmModel.names : [observed.to];
    // After a pause, a sender responds to outdated STATUS messages. After a restart, a receiver may need votes again.
    const ends = observed.to === undefined ? [observed.by] : [observed.by, observed.to];
    if (ends.some((name) => swarmModel.wasRecovering(name, observed.atMs))) return false;
    // Count the message as a replay only if its receivers and its sender have all moved past the message's slot. A
    // sender that has just restarted or is overloaded may still be working on the slot, and then resends its messages
    // legitimately.
    return [observed.by, ...receivers].every((name) => {
      const known = swarmModel.longKnown(name, observed.atMs);
      return known !== undefined && isPast(observed, known);
    });
  }
}
