import { type ExecutionFailure, type ReplicaState } from '@concordat/consensus';
import { type DecidedTotals } from '@concordat/gateway';
import { type Committee, invariant, type MemberIndex } from '@concordat/protocol';
import { type ReplicaHost } from '@concordat/replica-host';
import { type MemberDisk } from '../disk/member-disk';
import { type MemberRuntime } from '../member/epoch-runtime';

/** The objects that are created after some of the parts that use them. */
interface Targets {
  /** The host sends its events to all parts, and these parts read its replica and submit requests to it. */
  readonly host: ReplicaHost<Uint8Array, MemberRuntime>;
  /** The totals start from the host's state, and then count the host's decisions. */
  readonly totals: DecidedTotals;
  /** The disk orders requests through the gateway, and the gateway rejects writes while the disk is full. */
  readonly disk: MemberDisk;
  /** The member stops the host, and a failed execution in the host stops the member. */
  readonly onExecutionFailed: (failure: ExecutionFailure) => void;
}

/**
 * Holds every reference from a part to a later one, and so all cycles between the parts. ConsensusMember connects it
 * before the member starts. A part may keep it, but must not read it in its constructor.
 */
export class BackReferences {
  private connected: Targets | undefined;

  connect(targets: Targets): void {
    this.connected = targets;
  }

  get host(): Targets['host'] {
    return this.targets.host;
  }

  get totals(): DecidedTotals {
    return this.targets.totals;
  }

  get disk(): MemberDisk {
    return this.targets.disk;
  }

  /** The replica of the current epoch. */
  get replica(): MemberRuntime['replica'] {
    return this.host.runtime.replica;
  }

  /** The committee of the current epoch. */
  get committee(): Committee {
    return this.host.runtime.committee;
  }

  /** This member's index in the committee, or OBSERVER if it is not listed. */
  get self(): MemberIndex {
    return this.host.runtime.self;
  }

  state(): ReplicaState {
    return this.replica.state();
  }

  onExecutionFailed(failure: ExecutionFailure): void {
    this.targets.onExecutionFailed(failure);
  }

  private get targets(): Targets {
    invariant(this.connected !== undefined, 'a part must not read the back references before the member is created');
    return this.connected;
  }
}
