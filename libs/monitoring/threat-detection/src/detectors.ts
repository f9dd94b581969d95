import { OBSERVER, type Epoch, type Epochs } from '@concordat/protocol';
import type { Detector, Sign } from './detector';
import { Censorship } from './detectors/censorship';
import { Coordination } from './detectors/coordination';
import { Equivocation } from './detectors/equivocation';
import { Flooding } from './detectors/flooding';
import { Malformed } from './detectors/malformed';
import { Participation } from './detectors/participation';
import { Partition } from './detectors/partition';
import { Replay } from './detectors/replay';
import { SlowLeader } from './detectors/slow-leader';
import { SlowProgress } from './detectors/slow-progress';
import { Timing } from './detectors/timing';
import { SeenStatements } from './seen-statements';
import type { MessageObservation, Observation } from './observation';
import { SwarmModel } from './swarm-model';
import { DETECTION_DEFAULTS, type DetectionSettings } from './settings';
import { Slots } from './slots';

/** Runs all detectors on one stream of observations. The same observations always produce the same results. */
export class Detectors {
  private readonly swarmModel: SwarmModel;
  private readonly seenStatements = new SeenStatements();
  private readonly coordination = new Coordination();
  private readonly slots: Slots;
  private readonly all: readonly Detector[];
  private epoch: Epoch;

  constructor(
    private readonly epochs: Epochs,
    settings: DetectionSettings = DETECTION_DEFAULTS,
  ) {
    this.epoch = epochs.newest.epoch;
    const swarmModel = new SwarmModel(epochs, settings);
    this.swarmModel = swarmModel;
    this.slots = new Slots(swarmModel, (slot, atMs) => {
      for (const detector of this.all) detector.settle?.(slot, atMs);
    });
    this.all = [
      new Equivocation(),
      new Flooding(swarmModel, settings),
      new Participation(swarmModel, settings),
      new Timing(swarmModel, settings),
      new Partition(swarmModel, settings),
      new Replay(swarmModel, settings),
      new Malformed(swarmModel, settings),
      new SlowLeader(swarmModel, settings),
      new SlowProgress(swarmModel),
      new Censorship(swarmModel, settings),
    ];
  }

  /** Processes one observation. Timestamps must never decrease. */
  notice(observation: Observation): void {
    this.followEpoch();
    switch (observation.kind) {
      case 'heard':
        this.onMessage(observation);
        break;
      case 'refused':
        for (const detector of this.all) detector.refuse?.(observation);
        break;
      case 'proof':
        for (const detector of this.all) detector.prove?.(observation);
        break;
      case 'gap':
        this.swarmModel.miss(observation.atMs);
        this.interrupt();
        break;
    }
  }

  /** Returns the measurements of all detectors at the time `atMs`. */
  look(atMs: number): readonly Sign[] {
    this.followEpoch();
    this.slots.advance(atMs);
    const signs = this.all.flatMap((detector) => detector.look(atMs));
    return [...signs, ...this.coordination.look(signs, atMs)];
  }

  private followEpoch(): void {
    if (this.epoch === this.epochs.newest.epoch) return;
    this.epoch = this.epochs.newest.epoch;
    this.swarmModel.beginEpoch();
    this.interrupt();
  }

  private interrupt(): void {
    for (const detector of this.all) detector.interrupt?.();
  }

  private onMessage(received: MessageObservation): void {
    const { message, to } = received;
    const novelty = this.seenStatements.note(message, to);
    // An observer's message is unsigned, so it is attributed to no member and counts only as a request for data.
    const by = message.sender === OBSERVER ? '' : (this.epochs.of(message.epoch)?.member(message.sender)?.nodeId ?? '');
    const observed = { ...received, by, novelty };
    if (by !== '') {
      this.swarmModel.onMessage(observed);
      this.slots.onMessage(observed);
    }
    for (const detector of this.all) detector.onMessage?.(observed);
  }
}
