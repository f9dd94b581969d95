import type { EngineName, MemberIndex } from '@concordat/protocol';
import type { Append } from '../world/append';
import { PROTOCOL_STEPS, stepOfAppend, STEPS_OF, type ProtocolStep } from './protocol-steps';
import { STRATEGIES, type STRATEGIES_OF, type Strategy } from './schedule';

/** The machine and network faults that are counted for coverage. */
const MACHINE_FAULTS = [
  'loss',
  'repeat',
  'reorder',
  'delay',
  'clog',
  'symmetric-partition',
  'asymmetric-partition',
  'pause',
  'crash-before-persist',
  'torn-write',
  'crash-after-persist',
  'crash-mid-send',
  'bit-flip',
  'disk-error',
  'clock-skew',
] as const;
/**
 * The name of the fault in which a member sends a corrupt BLS share. In a swarm with aggregate certificates, every
 * Byzantine member does this occasionally, in addition to its strategy.
 */
const SPOILED_SHARE = 'spoiled-share';
/** A machine or network fault, or a Byzantine behaviour. */
export type CountedFault = (typeof MACHINE_FAULTS)[number] | Strategy | typeof SPOILED_SHARE;

/** The rows of the coverage table: every fault that is counted. */
export const COUNTED_FAULTS: readonly CountedFault[] = [...MACHINE_FAULTS, ...STRATEGIES, SPOILED_SHARE];

const COLUMNS = PROTOCOL_STEPS.length;
const rows = new Map(COUNTED_FAULTS.map((fault, index) => [fault, index * COLUMNS]));
const columns = new Map(PROTOCOL_STEPS.map((step, index) => [step, index]));

const cellOf = (fault: CountedFault, step: ProtocolStep): number => (rows.get(fault) ?? 0) + (columns.get(step) ?? 0);

/** Counts how often each fault hit each step of the protocol. */
export class FaultCoverage {
  private readonly cells: Float64Array;

  /** `counts` restores the values that the `counts` getter returned earlier. */
  constructor(counts?: readonly number[]) {
    this.cells = new Float64Array(COUNTED_FAULTS.length * COLUMNS);
    if (counts !== undefined) this.cells.set(counts);
  }

  /** Counts one hit. Does nothing if the step is undefined. */
  hit(fault: CountedFault, step: ProtocolStep | undefined): void {
    if (step === undefined) return;
    const cell = cellOf(fault, step);
    this.cells[cell] = (this.cells[cell] ?? 0) + 1;
  }

  /** Returns how often a fault hit a step. */
  hits(fault: CountedFault, step: ProtocolStep): number {
    return this.cells[cellOf(fault, step)] ?? 0;
  }

  /** Adds the counts of another run. */
  add({ cells }: FaultCoverage): void {
    cells.forEach((count, cell) => (this.cells[cell] = (this.cells[cell] ?? 0) + count));
  }

  /** All cells in row order, for sending to another process. */
  get counts(): number[] {
    return [...this.cells];
  }

  /**
   * Returns the combinations of fault and protocol step that are possible with an engine but never occurred, each as
   * "fault x step".
   */
  missing(engine: EngineName): string[] {
    return this.cellsWhere((fault, step) => possible(fault, step, engine) && this.hits(fault, step) === 0);
  }

  /**
   * Returns the combinations of fault and protocol step that occurred although `whyImpossible` rules them out for the
   * engine. The `noise` strategy is excluded, because it can corrupt a message's kind so that the message appears to
   * belong to any step. The other engine's steps are excluded for the same reason.
   */
  surprising(engine: EngineName): string[] {
    const steps: readonly ProtocolStep[] = STEPS_OF[engine];
    return this.cellsWhere(
      (fault, step) =>
        fault !== 'noise' && steps.includes(step) && !possible(fault, step, engine) && this.hits(fault, step) > 0,
    );
  }

  private cellsWhere(matches: (fault: CountedFault, step: ProtocolStep) => boolean): string[] {
    return COUNTED_FAULTS.flatMap((fault) =>
      PROTOCOL_STEPS.filter((step) => matches(fault, step)).map((step) => `${fault} x ${step}`),
    );
  }
}

const possible = (fault: CountedFault, step: ProtocolStep, engine: EngineName): boolean =>
  whyImpossible(fault, step, engine) === undefined;

const ON_THE_WIRE = 'executing a decision is local to a member and sends nothing';

const DISK_FAULTS: readonly CountedFault[] = [
  'crash-before-persist',
  'torn-write',
  'crash-after-persist',
  'bit-flip',
  'disk-error',
];

/** The steps at which nothing is written to disk. Data received during catch-up is written as a decision. */
const UNWRITTEN: readonly ProtocolStep[] = ['sync', 'status', 'catch-up', 'relay'];

/** The steps at which a message is sent. */
const EVERY_MESSAGE: readonly ProtocolStep[] = PROTOCOL_STEPS.filter(
  (step) => step !== 'decision' && step !== 'restart',
);

/** The steps whose messages carry BLS shares. */
const SHARED: readonly ProtocolStep[] = ['commit', 'vote', 'checkpoint', 'restart'];

/**
 * The protocol steps that each strategy tampers with. The `restart` step is not listed, because every strategy can
 * affect a member that has just restarted.
 */
const ATTACKED: {
  readonly [E in EngineName]: Readonly<Record<(typeof STRATEGIES_OF)[E][number], readonly ProtocolStep[]>>;
} = {
  pbft: {
    'equivocating-leader': ['pre-prepare', 'commit', 'catch-up'],
    silent: EVERY_MESSAGE,
    'double-voter': ['prepare', 'commit'],
    noise: EVERY_MESSAGE,
    'new-view-liar': ['view-change', 'new-view'],
    'withholding-leader': ['pre-prepare', 'new-view', 'catch-up', 'relay'],
    'view-rusher': ['view-change'],
    'false-status': ['status', 'catch-up'],
    censor: ['pre-prepare', 'catch-up', 'relay'],
    'slow-leader': ['pre-prepare', 'new-view'],
    'bad-supplier': ['status', 'catch-up', 'epoch-change'],
    hoarder: ['pre-prepare', 'commit', 'catch-up'],
    selective: EVERY_MESSAGE,
    'lonely-new-view': ['view-change', 'new-view'],
  },
  hotstuff: {
    'equivocating-leader': ['propose'],
    silent: EVERY_MESSAGE,
    'double-voter': ['vote'],
    noise: EVERY_MESSAGE,
    'withholding-leader': ['propose', 'catch-up', 'relay'],
    'force-locker': ['propose'],
    'stale-leader': ['propose'],
    'double-timeouts': ['timeout'],
    'false-sync': ['sync'],
    'false-status': ['status', 'catch-up'],
    censor: ['propose', 'vote', 'relay'],
    'slow-leader': ['propose'],
    'bad-supplier': ['status', 'catch-up', 'epoch-change'],
    selective: EVERY_MESSAGE,
  },
};

const isStrategy = (fault: CountedFault): fault is Strategy => (STRATEGIES as readonly string[]).includes(fault);

/** Returns the steps that a strategy tampers with, or undefined if the strategy does not apply to the engine. */
const attackedBy = (strategy: Strategy, engine: EngineName): readonly ProtocolStep[] | undefined =>
  (ATTACKED[engine] as Partial<Record<Strategy, readonly ProtocolStep[]>>)[strategy];

/** Returns the reason why a fault can never hit a step with this engine, or undefined if it can. */
export function whyImpossible(
  fault: CountedFault,
  step: ProtocolStep,
  engine: EngineName = 'pbft',
): string | undefined {
  if (!(STEPS_OF[engine] as readonly ProtocolStep[]).includes(step)) return 'the engine has no such step';
  if (isStrategy(fault)) {
    const attacked = attackedBy(fault, engine);
    if (attacked === undefined) return 'the strategy applies to another engine';
    if (step === 'restart' || attacked.includes(step)) return undefined;
    return step === 'decision' ? ON_THE_WIRE : 'the strategy does not tamper with this step';
  }
  if (fault === SPOILED_SHARE) return SHARED.includes(step) ? undefined : 'the messages of this step carry no share';
  if (DISK_FAULTS.includes(fault) && UNWRITTEN.includes(step)) return 'this step writes nothing to disk';
  if (step !== 'decision') return undefined;
  switch (fault) {
    case 'torn-write':
      return 'the simulated decision store writes a decision completely or not at all; separate tests cover torn writes in the real store';
    case 'bit-flip':
      return 'only the simulated vote log has bit flips; separate tests cover them in the real decision store';
    case 'crash-before-persist':
    case 'crash-after-persist':
    case 'disk-error':
    case 'clock-skew':
      return undefined;
    default:
      return ON_THE_WIRE;
  }
}

/** Records which protocol steps are hit by faults during a run. */
export class FaultWitness {
  readonly coverage = new FaultCoverage();
  /** The members that have restarted and have made nothing durable since. */
  private readonly recovering = new Set<MemberIndex>();

  /**
   * Records that a fault hit a protocol step. If one of the affected members has just restarted, the fault is also
   * counted for the `restart` step.
   */
  hit(fault: CountedFault, step: ProtocolStep | undefined, ...members: readonly MemberIndex[]): void {
    this.coverage.hit(fault, step);
    if (this.recovering.size > 0 && members.some((member) => this.recovering.has(member)))
      this.coverage.hit(fault, 'restart');
  }

  /** Records that a fault hit the steps to which these appends belong. */
  hitAppends(fault: CountedFault, appends: readonly Append[], member: MemberIndex): void {
    for (const step of new Set(appends.map(stepOfAppend))) this.coverage.hit(fault, step);
    if (appends.length > 0 && this.recovering.has(member)) this.coverage.hit(fault, 'restart');
  }

  /** Records that a member has restarted. */
  restarted(member: MemberIndex): void {
    this.recovering.add(member);
  }

  /**
   * Records that a member no longer counts as just restarted, because it has made something durable or is down again.
   */
  settled(member: MemberIndex): void {
    this.recovering.delete(member);
  }
}
