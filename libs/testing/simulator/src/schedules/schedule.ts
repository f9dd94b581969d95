import type { Module, ReplicaConfig } from '@concordat/consensus';
import type { CertificateForm, EngineName, LeaderElection, MessageKind } from '@concordat/protocol';
import type { HostConfig } from '@concordat/replica-host';
import type { ClientFocus } from '../clients/reach';
import type { AdversaryMaker } from '../adversaries/adversary';
import type { Random } from '../random';
import type { ProtocolStep } from './protocol-steps';

/** Selects the messages to which a rule applies. An omitted field matches everything. */
export interface MessageFilter {
  readonly from?: readonly number[];
  readonly to?: readonly number[];
  readonly kinds?: readonly MessageKind[];
  readonly view?: number;
  readonly sequence?: number;
}

/** A rule that drops or delays the matching messages. */
export interface NetworkRule extends MessageFilter {
  /**
   * The delay in milliseconds. 'lost' drops the messages. 'held' delivers them in a burst when the rule ends, like a
   * clogged link.
   */
  readonly delayMs: number | 'lost' | 'held';
  /** The fault to count for coverage, if the rule is part of a partition. */
  readonly cause?: 'symmetric-partition' | 'asymmetric-partition';
}

/** The random network behaviour that applies to every message. */
export interface NetworkOptions {
  readonly latencyMinMs: number;
  readonly latencyMaxMs: number;
  /** The fraction of messages that are lost. */
  readonly lossRate: number;
  /** The fraction of messages that are delivered twice. */
  readonly repeatRate: number;
  /** The fraction of messages that are delayed by up to `slowMs` more. */
  readonly slowRate: number;
  readonly slowMs: number;
}

/** The behaviour of the simulated disks. */
export interface DiskOptions {
  readonly syncMinMs: number;
  readonly syncMaxMs: number;
  /** The probability that a crash during a sync leaves the group of records partly written. */
  readonly tornRate: number;
  /** Once a log file has this many records, a new file is started at the next stable checkpoint. */
  readonly segmentRecordsMax: number;
  /** Once this many decisions are unflushed, the store reports that it lags, and the host waits for it. */
  readonly unflushedMax: number;
}

/**
 * The moment at which a crash happens:
 *
 * - `now`: immediately.
 * - `before-sync`: just before the next sync, whose data is lost.
 * - `during-sync`: during the next sync, whose data may be lost, or written completely or in part.
 * - `after-sync`: after the next sync, before any message that depends on it is sent.
 * - `mid-send`: after the next message has been sent to its first receiver only.
 */
export type CrashPoint = 'now' | 'before-sync' | 'during-sync' | 'after-sync' | 'mid-send';

/** A fault that is injected `atMs` after the start of the run. */
export type Fault = { readonly atMs: number } & (
  | {
      readonly kind: 'crash';
      readonly member: number;
      readonly point: CrashPoint;
      readonly downMs: number;
      /** Delays the crash until a sync or message of this protocol step. */
      readonly step?: ProtocolStep;
    }
  /** All members crash simultaneously, and each restarts within `downMs`. */
  | { readonly kind: 'power-loss'; readonly downMs: number }
  /** Network rules that are active for `forMs`. Each rule affects one direction, so a symmetric partition needs two. */
  | { readonly kind: 'network'; readonly rules: readonly NetworkRule[]; readonly forMs: number }
  /** The process is paused. Its clock keeps running, and messages for it queue up. */
  | { readonly kind: 'pause'; readonly member: number; readonly forMs: number }
  /**
   * A disk error. With the operation `write`, a write fails and the process ends. With `read`, the process crashes and
   * cannot read its disk at the next start.
   */
  | {
      readonly kind: 'disk-error';
      readonly member: number;
      readonly operation: 'write' | 'read';
      readonly downMs: number;
      /** Delays a write error until a write of this protocol step. */
      readonly step?: ProtocolStep;
    }
  /** The process crashes and one bit of its vote log is flipped. The member counts as one of the f faulty members. */
  | { readonly kind: 'bit-flip'; readonly member: number; readonly downMs: number }
  /** The member's clock jumps by `byMs`, and is restored after `forMs`. */
  | { readonly kind: 'clock'; readonly member: number; readonly byMs: number; readonly forMs: number }
);

/** The strategies that a Byzantine member can follow, by engine. */
export const STRATEGIES_OF = {
  pbft: [
    'equivocating-leader',
    'silent',
    'double-voter',
    'noise',
    'new-view-liar',
    'withholding-leader',
    'view-rusher',
    'false-status',
    'censor',
    'slow-leader',
    'bad-supplier',
    'hoarder',
    'selective',
    'lonely-new-view',
  ],
  hotstuff: [
    'equivocating-leader',
    'silent',
    'double-voter',
    'noise',
    'withholding-leader',
    'force-locker',
    'stale-leader',
    'double-timeouts',
    'false-sync',
    'false-status',
    'censor',
    'slow-leader',
    'bad-supplier',
    'selective',
  ],
} as const satisfies Readonly<Record<EngineName, readonly string[]>>;
/** A Byzantine strategy for either engine. */
export type Strategy = (typeof STRATEGIES_OF)[EngineName][number];
/** The strategies for both engines, without duplicates. */
export const STRATEGIES: readonly Strategy[] = [
  ...new Set<Strategy>([...STRATEGIES_OF.pbft, ...STRATEGIES_OF.hotstuff]),
];

/** The ways in which a `slow-leader` can stall, instead of delaying its messages. See `adversaries/stalling.ts`. */
export const STALLINGS = [
  'trickle',
  'long-pauses',
  'short-pauses',
  'small-batches',
  'colluding-backlog',
  'one-victim',
] as const;
export type Stalling = (typeof STALLINGS)[number];

/** A Byzantine member. */
export interface Liar {
  readonly member: number;
  /** The name of a listed strategy, or a factory for a custom adversary. */
  readonly strategy: Strategy | AdversaryMaker;
  readonly stalling?: Stalling;
}

/** The behaviour of the simulated clients. */
export interface WorkloadOptions {
  readonly clients: number;
  readonly envelopes: number;
  readonly requestsMax: number;
  /** The fraction of envelopes that are submitted to two members. */
  readonly duplicateRate: number;
  /** The fraction of envelopes that reuse an earlier envelope's nonces with different content. */
  readonly reuseRate: number;
  /** The fraction of envelopes that have a short deadline. */
  readonly shortDeadlineRate: number;
  /** The fraction of envelopes that are signed by a member's gateway. */
  readonly gatewayRate: number;
}

/**
 * A membership change that is requested at `atMs`. It is sent to node `to`, or to the next node that is a running
 * member.
 */
export type Change = {
  readonly atMs: number;
  readonly to: number;
  /** Whether the operator or the members approve the change. */
  readonly by: 'operator' | 'members';
  /** The number of the node that the change concerns. */
  readonly node: number;
} & (
  | {
      readonly kind: 'join' | 'rotate';
      /** Use the node's original key, even if it has been in a member table before. */
      readonly oldKey?: boolean;
    }
  | { readonly kind: 'leave'; readonly f?: number }
  /** Sets a member's reputation to `score`, from 0 to 1. */
  | { readonly kind: 'reputation'; readonly score: number }
  /**
   * Isolates a member. The change is requested as soon as a proof against the member exists. If no proof is ever found,
   * the change is requested with an invalid proof.
   */
  | { readonly kind: 'isolate' }
  | { readonly kind: 'release' }
);

/** The initial membership and its changes. */
export interface MembershipOptions {
  /**
   * The number of extra nodes that are not members. They are numbered after the members, follow the log, and may join.
   */
  readonly observers: number;
  /** The weights of the founding members. Empty for equal weights. */
  readonly weights: readonly number[];
  readonly leaderElection: LeaderElection;
  /** The number of decisions that a node retains below its stable checkpoint, or 0 to retain all. */
  readonly retain: number;
  readonly changes: readonly Change[];
}

/** The ballots of a schedule. Secret votes are random bytes, because the replicated state never inspects them. */
interface BallotsOptions {
  /** The number of ballots to open, or 0 for none. */
  readonly questions: number;
  readonly voters: number;
  /** How long a ballot stays open, unless all voters vote earlier. */
  readonly openMs: number;
}

/** The severity of a schedule. `epochs` is a standard or harsh schedule with membership changes. */
export type Profile = 'quick' | 'standard' | 'harsh' | 'epochs';

/** Everything that a run depends on, besides its seed. */
export interface ScheduleOptions {
  readonly engine: EngineName;
  /** The protocol version that the swarm uses. */
  readonly protocol: number;
  readonly certificateForm: CertificateForm;
  readonly profile: Profile;
  readonly members: number;
  readonly f: number;
  readonly checkpointInterval: number;
  readonly windowSize: number;
  /** The duration of the phase with faults. */
  readonly durationMs: number;
  /** The virtual time allowed for finishing all work after the faults end. */
  readonly settleMs: number;
  /** The time within which each request of a correct member must then be executed; `waitMaxMsOf` if absent. */
  readonly waitMaxMs?: number;
  /** The largest accepted difference between a proposal's timestamp and a member's clock. */
  readonly logTimeBoundMs: number;
  /** The largest offset of a member's clock from virtual time. */
  readonly clockSkewMs: number;
  /**
   * The virtual duration of one event-loop turn of a host. Events that arrive during a turn are processed together in
   * the next turn.
   */
  readonly drainMs: number;
  readonly host: Partial<HostConfig>;
  readonly network: NetworkOptions;
  readonly disk: DiskOptions;
  /** The disks of the first members, if they differ from `disk`. */
  readonly disks?: readonly DiskOptions[];
  readonly workload: WorkloadOptions;
  readonly membership: MembershipOptions;
  readonly ballots: BallotsOptions;
  /**
   * Whether clients use keys, leases and a lock. This option is never chosen at random, and must be set explicitly.
   * Setting it produces a different schedule for the same seed.
   */
  readonly sharedState: boolean;
  /** With `sharedState` in protocol 3: whether all lock holders but one use the requests `lock` and `cancel_lock`. */
  readonly lockRequests?: boolean;
  /** With `sharedState` from protocol 4 on: whether lock holders renew their leases with keep-alives. */
  readonly keepAlives?: boolean;
  /** Whether clients request, approve and execute tickets. This option must be set explicitly. */
  readonly tickets: boolean;
  /** Whether honest and hostile operators act under a threshold. This option must be set explicitly. */
  readonly operators: boolean;
  /** Whether parties admit clients, which act under roles and quotas. This option must be set explicitly. */
  readonly admittedClients: boolean;
  /** Whether agents call an application, which operators deploy and remove. This option must be set explicitly. */
  readonly applications: boolean;
  /** Whether approvers vote with passkeys and several keys. No other workload may be enabled with it. */
  readonly passkeys?: boolean;
  /** The rules at which the workload of admitted clients aims. */
  readonly clientFocus: ClientFocus;
  /**
   * Whether clients read without ordering, while f Byzantine members attack these reads. This option must be set
   * explicitly. Without another workload, it implies `sharedState`.
   */
  readonly unorderedReads: boolean;
  readonly replica: ReplicaConfig;
  /** The round trip to a quorum that the members have measured; 0 if absent. */
  readonly roundTripMs?: number;
  /** The shortest round trip that the others have measured to each member; 0 if absent. */
  readonly distancesMs?: readonly number[];
  /** Whether members always extend their timeouts, as they do under load and after a deployment. */
  readonly extendsTimeouts?: boolean;
  /**
   * The modules that every node runs; STANDARD_MODULES if absent. The options `ballots`, `sharedState`, `tickets` and
   * `operators` need the module that executes their requests.
   */
  readonly modules?: readonly Module[];
  readonly liars: readonly Liar[];
  /**
   * Members that lose their whole disk at each crash. This is outside the fault model, and is used to prove that the
   * checkers detect violations.
   */
  readonly amnesiacs: readonly number[];
  /** Rules whose violation does not end the run, so that its further consequences can be observed. */
  readonly tolerated: readonly string[];
  readonly faults: readonly Fault[];
}

/** Draws the options for a workload. `drawPlain` derives from the seed all options that it is not given. */
export type OptionsDraw = (
  random: Random,
  asked: Partial<ScheduleOptions>,
  drawPlain: (given: Partial<ScheduleOptions>) => ScheduleOptions,
) => ScheduleOptions;
