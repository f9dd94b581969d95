import { ReplayFilter, type Replica } from '@concordat/consensus';
import {
  LayoutError,
  OBSERVER,
  type Authentic,
  type EpochTable,
  type MemberIndex,
  type Millis,
  type Sequence,
  type Signed,
} from '@concordat/protocol';
import { RecoveryError } from '@concordat/records';
import {
  recoverMember,
  type ClockPort,
  type EpochStart,
  type HaltReason,
  type HostConfig,
  type HostObserver,
  type NetworkPort,
  type ReplicaHost,
} from '@concordat/replica-host';
import { SimulatedDisk, type DiskParts } from './disk';
import { nodeName, nodeNumber } from './epoch-history';
import { createRuntime, type RuntimeParts, type SimulatedRuntime } from './epoch-runtime';
import type { EventQueue } from './event-queue';
import type { ProcessEvent, SimulatorEvent } from './events';
import { DamageError } from './log';
import type { SimulatedNetwork } from './network';
import type { Packet } from './packet';
import { stepOfKind } from '../schedules/protocol-steps';
import type { Strategy } from '../schedules/schedule';
import type { Trace } from '../trace';
import { ProcessEnded, Traps, WriteError, type Trap } from '../schedules/trap';
import { answerOf, blameHalt, watchedHost } from './watched-host';

/** The dependencies of a SimulatedMember. */
export interface MemberParts extends DiskParts, RuntimeParts {
  /** The total number of nodes. A broadcast is sent to all of them. */
  readonly nodes: number;
  /** The member table of the first epoch. */
  readonly genesis: EpochTable;
  /** The number of decisions to retain below the stable checkpoint, or 0 to retain all. */
  readonly retain: number;
  readonly queue: EventQueue<SimulatorEvent>;
  readonly network: SimulatedNetwork;
  readonly trace: Trace;
  readonly hostConfig: Partial<HostConfig>;
  /** The offset of this member's clock from virtual time. */
  readonly clockSkewMs: number;
  /** True if an adversary controls the member, or if its disk will be corrupted. */
  readonly isFaulty: boolean;
  readonly strategy: Strategy | undefined;
  /** The minimum virtual time between two event-loop turns of the host. */
  readonly drainMs: number;
  readonly forgetsAtCrash: boolean;
}

/**
 * A simulated machine that runs the production host in virtual time. It provides the clock, disk and network, and can
 * crash.
 */
export class SimulatedMember {
  private readonly traps = new Traps();
  private disk: SimulatedDisk;
  private host: ReplicaHost<Packet, SimulatedRuntime> | undefined;
  /** A counter that increases at each start and crash. Events scheduled under an earlier value are ignored. */
  life = 0;
  /**
   * The replay filter of the current process. After a restart, the new filter starts with the highest message counters
   * that the previous process had seen.
   */
  private replayFilter = new ReplayFilter(1n);
  private clockJumpMs = 0;
  private readFails = false;
  private isDamaged = false;

  constructor(private readonly parts: MemberParts) {
    this.disk = new SimulatedDisk(parts, this.traps);
  }

  get index(): MemberIndex {
    return this.parts.index;
  }

  get isUp(): boolean {
    return this.host !== undefined;
  }

  get isCorrect(): boolean {
    return !this.parts.isFaulty;
  }

  /** The runtime of the node's current epoch, or undefined while the process is down. */
  get runtime(): SimulatedRuntime | undefined {
    return this.host?.runtime;
  }

  get engine(): Replica | undefined {
    return this.runtime?.replica;
  }

  /** The time on this member's wall clock. */
  get clockMs(): Millis {
    return Math.floor(this.parts.queue.now + this.clockOffsetMs) as Millis;
  }

  /** Starts the process, which recovers from the disk's contents. */
  start(): void {
    if (this.isUp) return;
    const { hash, genesis, keys, witness, blame, index } = this.parts;
    if (this.readFails) {
      this.readFails = false;
      witness.hit('disk-error', 'restart');
      return;
    }
    this.noteStart();
    this.replayFilter = new ReplayFilter(BigInt(++this.life) << 32n, this.replayFilter.marks());
    const { log, decisions, pages } = this.disk;
    const { lastSequence } = decisions;
    const decided = [...decisions.blocks.keys()];
    try {
      recoverMember(
        { hash, genesis, memberIndexOf: (each) => keys.placeIn(each), ...log.read(), decisions, pages },
        (start) => {
          if (start instanceof Error) throw start;
          // Production recovery accepts a stored state that is ahead of the decision store, and assumes that the
          // decision store was damaged. The simulator never damages a correct member's decision store, so such a state
          // indicates a bug.
          if ((start.recovered.state?.sequence ?? 0) > lastSequence && this.isCorrect)
            blame('recovery', index, `its state is ahead of its decisions, which end at ${lastSequence}`);
          this.host = this.hostOf(start, decided);
          this.host.start();
        },
      );
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      if (error instanceof DamageError) blame('bit-flip', index, error.message);
      else if (!this.isCorrect) return;
      else if (error instanceof RecoveryError)
        blame('recovery', index, `cannot start on its own log: ${error.message}`);
      else if (error instanceof LayoutError) blame('state-whole', index, `cannot start: ${error.message}`);
      else blame('engine-throws', index, String(error.stack));
    }
  }

  /** Crashes the process. Everything that is not durable is lost. */
  crash(): void {
    if (!this.isUp) return;
    const { watch, witness, index, forgetsAtCrash } = this.parts;
    this.host = undefined;
    this.traps.set = undefined;
    this.life++;
    watch.stopped(index);
    this.disk.crash();
    witness.settled(index);
    if (forgetsAtCrash) this.disk = new SimulatedDisk(this.parts, this.traps);
  }

  /** Schedules a crash or write error for the moment when the member reaches the point that `trap` names. */
  setTrap(trap: Trap): void {
    this.traps.set = trap;
  }

  /** Makes the next start fail with a disk read error. */
  failNextStart(): void {
    this.readFails = true;
  }

  /** Flips one bit of the vote log. The process must be down. */
  damage(): void {
    this.isDamaged = true;
    this.parts.witness.hit('bit-flip', this.disk.log.flip(this.parts.random));
  }

  /** Shifts the member's clock by `byMs`. Pass 0 to restore it. */
  jumpClock(byMs: number): void {
    this.clockJumpMs = byMs;
  }

  /**
   * Ends all faults of this machine: cancels any pending crash or disk error, restores the clock, and starts the
   * process.
   */
  heal(): void {
    this.traps.set = undefined;
    this.readFails = false;
    this.clockJumpMs = 0;
    this.start();
  }

  /** Delivers a packet. The network does not authenticate its sender. */
  receive(packet: Packet): void {
    this.host?.receive(packet);
  }

  /** Submits a client's envelope. */
  submit(envelope: Authentic): void {
    this.host?.submit(envelope, answerOf(this.parts, envelope));
  }

  /** Runs a callback that the process scheduled, unless that process has crashed since. */
  onProcessEvent({ life, run }: ProcessEvent): void {
    try {
      if (life === this.life) run?.();
    } catch (error) {
      if (!(error instanceof ProcessEnded)) throw error;
    }
  }

  private hostOf(start: EpochStart, decided: readonly number[]): ReplicaHost<Packet, SimulatedRuntime> {
    const { parts, replayFilter } = this;
    return watchedHost(
      {
        start,
        runtimeOf: (next) => createRuntime(next, parts, replayFilter),
        ...this.disk.ports((delayMs, run) => this.later('disk', delayMs, run)),
        network: this.network(),
        clock: this.clock(),
        observer: this.observer(),
        config: parts.hostConfig,
      },
      { ...parts, decided },
    );
  }

  private later(kind: ProcessEvent['kind'], delayMs: number, run: () => void): ProcessEvent {
    const event = { kind, member: this.index, life: this.life, run };
    this.parts.queue.schedule(delayMs, event);
    return event;
  }

  private clock(): ClockPort {
    const { queue, drainMs } = this.parts;
    let busyUntil = 0;
    return {
      now: () => this.clockMs,
      monotonicMs: () => queue.now,
      setTimer: (callback, delayMs) => {
        const event = this.later('timer', delayMs, callback);
        return () => (event.run = undefined);
      },
      nextTurn: (callback) => {
        const at = Math.max(queue.now, busyUntil);
        busyUntil = at + drainMs;
        this.later('turn', at - queue.now, callback);
      },
    };
  }

  private network(): NetworkPort {
    const { nodes, index, messageVerifier, network } = this.parts;
    return {
      broadcast: (message) => {
        const packet = messageVerifier.packetOf(message);
        network.upload(index, packet, true);
        for (let to = 0; to < nodes; to++) if (to !== index) this.send(to as MemberIndex, message, packet);
        return packet.length;
      },
      send: (name, message) => {
        const [to, packet] = [nodeNumber(name), messageVerifier.packetOf(message)];
        network.upload(index, packet, false);
        if (to !== undefined && to < nodes) this.send(to, message, packet);
        return packet.length;
      },
      flush: (done) => done(),
    };
  }

  /** Sends a message to one receiver. The node's adversary, if it has one, may alter or drop the message. */
  private send(to: MemberIndex, message: Signed, packet: Packet): void {
    const { watch, witness, network, messageVerifier, index, strategy } = this.parts;
    const { runtime } = this;
    const step = stepOfKind(message.kind);
    if (runtime?.adversary === undefined) {
      watch.sent(index, to, message);
      network.send(index, to, packet);
    } else {
      const instead = runtime.adversary.divert(message, runtime.committee.indexOf(nodeName(to)) ?? OBSERVER);
      const only = instead.length === 1 ? instead[0] : undefined;
      const fault = only !== undefined && differsInShare(only, message) ? 'spoiled-share' : strategy;
      const isSteered = runtime.adversary.steer !== undefined && (step === 'pre-prepare' || step === 'propose');
      if ((only !== message || isSteered) && fault !== undefined) witness.hit(fault, step, to);
      for (const lie of instead) network.send(index, to, messageVerifier.packetOf(lie));
    }
    if (this.traps.waitsFor('mid-send', step)) witness.hit('crash-mid-send', step, index);
    this.traps.pass('mid-send', step);
  }

  private observer(): HostObserver {
    const { trace, queue, witness, index } = this.parts;
    const { life } = this;
    return {
      stepped: (event, effects) => {
        trace.noteStep(queue.now, index, event, effects);
        if (this.clockOffsetMs === 0) return;
        if (event.kind === 'message') witness.hit('clock-skew', stepOfKind(event.message.kind), index);
        if (effects.some(({ kind }) => kind === 'commit')) witness.hit('clock-skew', 'decision');
      },
      rejected: (rejection) => trace.note(queue.now, index, rejection, rejection.code.length, 0, 0),
      stable: (sequence) => this.retain(sequence),
      halted: (reason) => life === this.life && this.onHalted(reason),
    };
  }

  /** Deletes stable decisions beyond the retention limit. */
  private retain(stable: Sequence): void {
    if (this.parts.retain > 0) this.disk.decisions.dropBelow(stable - this.parts.retain + 1);
  }

  private onHalted(reason: HaltReason): void {
    if (reason.cause instanceof WriteError) reason.cause.spring();
    else if (this.isCorrect) blameHalt(this.parts.blame, this.index, reason);
    this.crash();
  }

  private get clockOffsetMs(): number {
    return this.parts.clockSkewMs + this.clockJumpMs;
  }

  private noteStart(): void {
    const { witness, index } = this.parts;
    if (this.isDamaged) witness.hit('bit-flip', 'restart');
    this.isDamaged = false;
    if (this.life > 0) witness.restarted(index);
    if (this.life > 0 && this.clockOffsetMs !== 0) witness.hit('clock-skew', 'restart');
  }
}

/** Returns true if two messages have the same signature but different BLS shares. */
const differsInShare = (a: Signed, b: Signed): boolean =>
  'share' in a && 'share' in b && a.share !== b.share && a.signature === b.signature;
