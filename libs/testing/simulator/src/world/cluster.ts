import { STANDARD_MODULES } from '@concordat/modules';
import {
  Committee,
  type Authentic,
  type Digest,
  type Envelope,
  type Hash,
  type MemberIndex,
  type Millis,
  purposeDigest,
} from '@concordat/protocol';
import { ADVERSARY_INTERVAL_MS } from '../adversaries/adversary';
import { adversariesOf } from '../adversaries/by-epoch';
import { AdmissionsChecker } from '../checkers/admissions';
import { AgreementChecker } from '../checkers/agreement';
import { BlockIndex } from '../checkers/blocks';
import { CertificatesChecker } from '../checkers/certificates';
import { ConductChecker } from '../checkers/conduct';
import { EpochsChecker } from '../checkers/epochs';
import { EvidenceChecker } from '../checkers/evidence';
import { FastPathChecker } from '../checkers/fast-path';
import { voteCheckers } from '../checkers/of-engine';
import { proofCheckers } from '../checkers/of-proofs';
import type { FramingChecker } from '../checkers/framing';
import { RequestsChecker } from '../checkers/requests';
import { StatesChecker } from '../checkers/states';
import { waitMaxMsOf, WaitsChecker } from '../checkers/waits';
import { Workload } from '../schedules/workload';
import { EpochHistory } from './epoch-history';
import { EventQueue } from './event-queue';
import type { SimulatorEvent } from './events';
import { FaultWitness } from '../schedules/fault-coverage';
import { foundingTable } from './founding-table';
import { RequestInjector } from './request-injector';
import { stubScheme, type KeyScheme, type SimulatedKey } from '../keys/key-scheme';
import { SimulatedMember } from './member';
import { SimulatedNetwork } from './network';
import { NodeKeys } from '../keys/node-keys';
import { foundingOperatorsOf, type FoundingOperators } from '../operators/draws';
import { Operators } from './operators';
import { MessageVerifier } from './packet';
import { stepOfPacket } from '../schedules/protocol-steps';
import { quickHash } from '../keys/quick-hash';
import { Random } from '../random';
import type { Change, Fault, ScheduleOptions } from '../schedules/schedule';
import { StubSignatures, stubKey } from '../keys/stub-keys';
import { Trace } from '../trace';
import { Verdict, type Violation } from '../verdict';
import { NO_WATCH, watchOf, type Blame, type Checker, type Watch } from '../watch';

/** The virtual time at which every run starts. */
export const START = 1_750_000_000_000 as Millis;

/** The delay before a membership change is retried when no member could accept it. */
const ASK_AGAIN_MS = 30;

/** A simulated swarm in virtual time, with its network, disks, injected faults and checkers. */
export class Cluster {
  /** The committee of the first epoch. */
  readonly committee: Committee;
  /** All nodes: the founding members, followed by the nodes that may join. */
  readonly members: readonly SimulatedMember[];
  readonly network: SimulatedNetwork;
  readonly signatures: StubSignatures;
  readonly queue = new EventQueue<SimulatorEvent>(START);
  readonly trace = new Trace();
  readonly agreement: AgreementChecker;
  readonly requests: RequestsChecker;
  readonly admissions = new AdmissionsChecker();
  readonly waits: WaitsChecker;
  readonly conduct: ConductChecker;
  readonly evidence: EvidenceChecker;
  readonly epochs: EpochsChecker;
  readonly framing: FramingChecker;
  readonly fastPath: FastPathChecker;
  /** The epochs that correct nodes have gone through. */
  readonly history: EpochHistory;
  readonly random: Random;
  readonly witness = new FaultWitness();
  readonly messageVerifier: MessageVerifier;
  private readonly faulty: ReadonlySet<number>;
  /** The events queued for each paused member. */
  private readonly paused = new Map<MemberIndex, SimulatorEvent[]>();
  private readonly verdict: Verdict;
  readonly keys: readonly NodeKeys[];
  readonly operator: SimulatedKey;
  /** The operators of a schedule with the option `operators`. */
  readonly foundingOperators: FoundingOperators | undefined;
  private readonly injector: RequestInjector;

  /**
   * `hash` is `quickHash` for seed searches, or `portableHash` to exercise the production hash. `listeners` receive the
   * same events as the checkers.
   */
  constructor(
    seed: number,
    readonly options: ScheduleOptions,
    private readonly hash: Hash = quickHash,
    listeners: readonly Checker[] = [],
    keyScheme: KeyScheme = stubScheme(hash),
  ) {
    const random = new Random(seed);
    this.random = random;
    this.verdict = new Verdict(options.tolerated, () => this.elapsedMs);
    const keys = Array.from({ length: options.members }, () => stubKey(hash, random, keyScheme));
    // Use a separate random stream for membership changes. Adding or removing such a change then does not alter the
    // random numbers of the rest of the run.
    const further = new Random(seed ^ 0x0e90c);
    const draw = (): SimulatedKey => stubKey(hash, further, keyScheme);
    const operator = (this.operator = draw());
    this.foundingOperators = options.operators ? foundingOperatorsOf(further, draw) : undefined;
    const table = foundingTable(hash, options, keys, operator, this.foundingOperators);
    this.committee = new Committee(table, hash);
    this.history = new EpochHistory(hash, table);
    const swarm: Digest = purposeDigest(hash, 'genesis', random.bytes(32));
    const all = [...keys, ...Array.from({ length: options.membership.observers }, draw)];
    this.signatures = new StubSignatures(hash, this.committee, swarm, [...all, operator], keyScheme);
    this.keys = all.map((key, index) => new NodeKeys(index, key, draw));
    this.messageVerifier = new MessageVerifier(hash, table, this.signatures);
    this.network = new SimulatedNetwork(options.network, random.fork(), this.queue, this.messageVerifier, this.witness);
    const flipped = options.faults.flatMap((fault) => (fault.kind === 'bit-flip' ? [fault.member] : []));
    this.faulty = new Set([...options.liars.map((liar) => liar.member), ...flipped]);
    const isCorrect = (member: MemberIndex): boolean => !this.faulty.has(member);
    const { history } = this;
    this.fastPath = new FastPathChecker(this.blame, history, isCorrect);
    const verifyStatement = this.signatures.verifierIn(history.epochs);
    this.agreement = new AgreementChecker(this.blame);
    this.requests = new RequestsChecker(this.blame, (envelope) => this.signatures.isGenuine(envelope));
    this.conduct = new ConductChecker(this.blame, isCorrect, verifyStatement, history, options.replica);
    this.evidence = new EvidenceChecker(this.blame, history, hash);
    const nowMs = (): number => this.elapsedMs;
    this.waits = new WaitsChecker(this.blame, nowMs, (delays) => options.waitMaxMs ?? waitMaxMsOf(options, delays));
    const blocks = new BlockIndex();
    this.epochs = new EpochsChecker(this.blame, history, isCorrect, blocks);
    const { watchdog, framing } = proofCheckers(this, seed, isCorrect);
    this.framing = framing;
    const watch = watchOf([
      blocks,
      this.epochs,
      this.agreement,
      this.requests,
      this.conduct,
      this.evidence,
      new CertificatesChecker(this.blame, history, hash, {
        verifyStatement,
        verifyAggregate: this.signatures.aggregateVerifierIn(history.epochs),
      }),
      new StatesChecker(this.blame),
      watchdog,
      framing,
      this.admissions,
      this.waits,
      ...voteCheckers({ engine: options.engine, blame: this.blame, hash, history, blocks, isCorrect }),
      this.fastPath,
      ...listeners,
    ]);
    this.members = all.map((_, index) =>
      this.createMember(index as MemberIndex, index < keys.length ? random : further, watch),
    );
    const operators = new Operators(further, this.signatures, operator, draw(), this.keys, history.epochs);
    this.injector = new RequestInjector(this, operators, this.keys);
  }

  /** The virtual milliseconds since the start. */
  get elapsedMs(): number {
    return this.queue.now - START;
  }

  /** The rule violations found so far. */
  get violations(): readonly Violation[] {
    return this.verdict.violations;
  }

  /** True after a violation that ends the run. */
  get failed(): boolean {
    return this.verdict.isFinal;
  }

  get correctMembers(): readonly SimulatedMember[] {
    return this.members.filter((member) => member.isCorrect);
  }

  /** The function that reports a rule violation. */
  get blame(): Blame {
    return this.verdict.blame;
  }

  /** Returns the node at an index. Throws a RangeError if there is none. */
  member(index: number): SimulatedMember {
    const member = this.members[index];
    if (member === undefined) throw new RangeError(`no member ${String(index)}`);
    return member;
  }

  /** Starts all processes and schedules the faults. */
  start(): void {
    for (const member of this.members) member.start();
    for (const fault of this.options.faults) this.queue.schedule(fault.atMs, { kind: 'fault', fault });
    for (const change of this.options.membership.changes) this.queue.schedule(change.atMs, { kind: 'change', change });
    for (const { index } of this.members)
      if (this.isLiar(index)) this.queue.schedule(ADVERSARY_INTERVAL_MS, { kind: 'adversary', member: index });
  }

  /** Delivers an envelope to a member after `delayMs`. */
  submit(to: number, envelope: Envelope, delayMs = 0): void {
    this.queue.schedule(delayMs, { kind: 'submit', to: to as MemberIndex, envelope: envelope as Authentic });
  }

  /** Crashes a member and restarts it after `downMs`. With 'for-good', no restart is scheduled. */
  crash(index: number, downMs: number | 'for-good'): void {
    const member = this.member(index);
    if (!member.isUp) return;
    this.trace.note(this.queue.now, index, 'crashes', 0, 0, 0);
    this.paused.delete(member.index);
    member.crash();
    if (downMs !== 'for-good') this.queue.schedule(downMs, { kind: 'restart', member: member.index });
  }

  /**
   * Runs until `isDone` returns true, a rule is violated, or `deadlineMs` has passed since the start. Returns true only
   * if `isDone` returned true.
   */
  runUntil(deadlineMs: number, isDone: () => boolean = () => false): boolean {
    while (!this.failed) {
      if (isDone()) return true;
      const at = this.queue.nextAt;
      if (at === undefined || at > START + deadlineMs) break;
      const event = this.queue.next();
      if (event !== undefined) this.handle(event);
    }
    this.queue.advanceTo(START + deadlineMs);
    return false;
  }

  /**
   * Ends all faults: repairs the network, resumes paused members, cancels pending crashes, and restarts members that
   * are down.
   */
  heal(): void {
    this.network.heal();
    this.waits.onStable();
    for (const { index } of this.members) this.resume(index);
    for (const member of this.members) member.heal();
  }

  /** Returns true while a member's process is paused. */
  isPaused(index: MemberIndex): boolean {
    return this.paused.has(index);
  }

  private isLiar(index: MemberIndex): boolean {
    return this.options.liars.some(({ member }) => member === index);
  }

  private createMember(index: MemberIndex, random: Random, watch: Watch): SimulatedMember {
    const { options, hash, queue, network, messageVerifier, trace, blame, witness, signatures, keys } = this;
    const liar = options.liars.find((candidate) => candidate.member === index);
    const own = random.fork();
    const tools = { index, hash, messageVerifier, network, witness, config: options.replica };
    let colluders: Workload | undefined;
    const colludingEnvelope = (clock: number): Authentic => {
      colluders ??= new Workload(hash, new Random(0xc011 + index), signatures, START, {
        ...options.workload,
        clients: 1,
      });
      return colluders.ofClient(clock - START, { text: 'backlog' }) as Authentic;
    };
    const adversaryOf = liar && adversariesOf(liar, { ...tools, random: random.fork(), colludingEnvelope });
    const nodeKeys = keys[index];
    if (nodeKeys === undefined) throw new RangeError(`no node ${String(index)}`);
    return new SimulatedMember({
      ...{ ...tools, signatures, queue, trace, blame, adversaryOf },
      nodes: keys.length,
      genesis: this.committee.table,
      modules: options.modules ?? STANDARD_MODULES,
      keys: nodeKeys,
      roundTripMs: options.roundTripMs ?? 0,
      distancesMs: options.distancesMs ?? [],
      extendsTimeouts: options.extendsTimeouts ?? false,
      hostConfig: options.host,
      diskOptions: options.disks?.[index] ?? options.disk,
      retain: options.membership.retain,
      random: own,
      watch: this.faulty.has(index) ? NO_WATCH : watch,
      isFaulty: this.faulty.has(index),
      clockSkewMs: own.between(-options.clockSkewMs, options.clockSkewMs),
      drainMs: options.drainMs,
      strategy: typeof liar?.strategy === 'string' ? liar.strategy : undefined,
      forgetsAtCrash: options.amnesiacs.includes(index),
    });
  }

  /** Submits a membership change to a running member. Retries later if no member can accept the request. */
  ask(change: Change): void {
    const isOver = this.elapsedMs + ASK_AGAIN_MS >= this.options.durationMs;
    if (!this.injector.ask(change, this.queue.now, isOver) && !isOver)
      this.queue.schedule(ASK_AGAIN_MS, { kind: 'change', change });
  }

  private handle(event: SimulatorEvent): void {
    if (event.kind === 'timer' && event.run === undefined) return;
    if (this.paused.size > 0 && this.defer(event)) return;
    this.trace.noteEvent(this.queue.now, event);
    switch (event.kind) {
      case 'deliver':
        this.network.arrived(event);
        this.member(event.to).receive(event.packet);
        break;
      case 'route':
        this.network.route(event);
        break;
      case 'submit':
        this.injector.submit(this.member(event.to), event.envelope);
        break;
      case 'change':
        this.ask(event.change);
        break;
      case 'restart':
        this.member(event.member).start();
        break;
      case 'resume':
        this.resume(event.member);
        break;
      case 'fault':
        this.strike(event.fault);
        break;
      case 'heal':
        this.endFault(event.fault);
        break;
      case 'adversary':
        this.member(event.member).runtime?.adversary?.act?.();
        this.queue.schedule(ADVERSARY_INTERVAL_MS, event);
        break;
      default:
        this.member(event.member).onProcessEvent(event);
    }
  }

  /** Queues an event for a paused member. Returns false if the event must be handled now. */
  private defer(event: SimulatorEvent): boolean {
    switch (event.kind) {
      case 'fault':
      case 'heal':
      case 'change':
      case 'restart':
      case 'resume':
      case 'route':
        return false;
      default: {
        const member = 'member' in event ? event.member : event.to;
        const waiting = this.paused.get(member);
        if (waiting === undefined || event.kind === 'adversary') return false;
        waiting.push(event);
        if (event.kind !== 'deliver') return true;
        this.messageVerifier.frame(event.packet);
        this.witness.hit('pause', stepOfPacket(event.packet), member);
        return true;
      }
    }
  }

  /** Resumes a paused member, and immediately delivers all events that were queued for it. */
  private resume(index: MemberIndex): void {
    const waiting = this.paused.get(index);
    this.paused.delete(index);
    for (const event of waiting ?? []) if (!this.failed) this.handle(event);
  }

  private endFault(fault: Fault): void {
    if (fault.kind === 'network') for (const rule of fault.rules) this.network.lift(rule);
    if (fault.kind === 'clock') this.member(fault.member).jumpClock(0);
  }

  private strike(fault: Fault): void {
    switch (fault.kind) {
      case 'crash':
        if (fault.point === 'now') this.crash(fault.member, fault.downMs);
        else {
          const spring = (): void => this.crash(fault.member, fault.downMs);
          this.member(fault.member).setTrap({ point: fault.point, step: fault.step, spring });
        }
        break;
      case 'power-loss':
        for (const { index } of this.members) this.crash(index, this.random.between(0, fault.downMs));
        break;
      case 'network':
        for (const rule of fault.rules) this.network.impose(rule);
        this.queue.schedule(fault.forMs, { kind: 'heal', fault });
        break;
      case 'pause':
        this.pause(this.member(fault.member), fault.forMs);
        break;
      case 'disk-error':
        this.failDisk(fault);
        break;
      case 'bit-flip':
        this.crash(fault.member, fault.downMs);
        if (!this.member(fault.member).isUp) this.member(fault.member).damage();
        break;
      case 'clock':
        this.member(fault.member).jumpClock(fault.byMs);
        this.queue.schedule(fault.forMs, { kind: 'heal', fault });
        break;
    }
  }

  private pause({ index, isUp }: SimulatedMember, forMs: number): void {
    if (!isUp || this.paused.has(index)) return;
    this.paused.set(index, []);
    this.queue.schedule(forMs, { kind: 'resume', member: index });
  }

  private failDisk({ member, operation, downMs, step }: Extract<Fault, { kind: 'disk-error' }>): void {
    if (operation === 'write') {
      this.member(member).setTrap({ point: 'write-error', step, spring: () => this.crash(member, downMs) });
      return;
    }
    this.crash(member, downMs);
    this.member(member).failNextStart();
    // Schedule a second restart, because the first one will fail.
    this.queue.schedule(2 * downMs + 1, { kind: 'restart', member: member as MemberIndex });
  }
}
