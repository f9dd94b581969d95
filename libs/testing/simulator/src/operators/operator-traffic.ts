import { sharedStateModule } from '@concordat/modules';
import { invariant } from '@concordat/protocol';
import type { OperatorChange, StateOperation } from '@concordat/shared-state';
import { SWARM } from '../checkers/locks';
import { OperatorsChecker } from '../checkers/operators';
import { stubKey } from '../keys/stub-keys';
import { readOperatorState } from '../reads/readers';
import type { UnorderedReads } from '../reads/unordered-reads';
import type { Acting } from '../state/state-handler';
import type { Traffic, TrafficParts } from '../workloads/traffic';
import type { Cluster } from '../world/cluster';
import type { Authority } from './authority';
import { kindsOf } from './draws';
import { factsOf } from './facts';
import { actAlone, approveRequest, campaign, closingChanges } from './honest';
import { HostileOperators } from './hostile';
import { Keyring, type Position } from './keyring';
import type { OperatorLog } from './operator-log';
import { Outbox } from './outbox';
import { OPERATOR_EVENTS, type OperatorEvent } from './reach';
import { OPERATOR_KEYS } from './request-effects';
import { approvalBy, operatorsOf, type Stage } from './stage';

/** The virtual time between two rounds of requests. */
const ROUND_MS = 70;
/** The number of rounds in which the honest operators start changes. */
const ROUNDS = 8;
const ATTACKS_PER_ROUND = 5;
/** The operators wait while this many envelopes are not executed, so that they also act after a long outage. */
const BACKLOG_MAX = 4;
/** How often the honest operators sign the closing changes. An earlier change can still cancel their approvals. */
const CLOSING_TRIES = 8;
/** The fraction of the other workloads' privileged requests that the attacker also makes alone. */
const PREEMPT_RATE = 0.25;

/** Generates the traffic of honest and hostile operators, and checks what it causes. */
export class OperatorTraffic implements Traffic<readonly OperatorEvent[]>, Authority {
  readonly intervalMs = ROUND_MS;
  isDone = false;
  private readonly cluster: Cluster;
  private readonly stage: Stage;
  private readonly checker: OperatorsChecker;
  private readonly rounds: Acting = this.script();
  private reader: Acting | undefined;
  private readonly attacker: HostileOperators;
  private readonly counted = { pending_at_crash: 0, pending_at_snapshot: 0 };

  /** `log` must be registered as a listener of the cluster. */
  constructor(
    { cluster, random, hash, scheme, stateChecker }: TrafficParts,
    private readonly log: OperatorLog,
  ) {
    this.cluster = cluster;
    const { tickets } = cluster.options;
    const { foundingOperators: founders } = cluster;
    invariant(founders !== undefined, 'the cluster must be founded with the option `operators`');
    const keyring = new Keyring(cluster.signatures, hash, () => stubKey(hash, random, scheme));
    for (const key of [...founders.honest, ...cluster.keys.map(({ first }) => first)]) keyring.add(key);
    this.checker = new OperatorsChecker(cluster.blame, cluster.committee, keyring.intents, stateChecker, tickets);
    this.stage = {
      cluster,
      random,
      keyring,
      outbox: new Outbox(cluster, random, keyring.add()),
      hostile: founders.hostile.map((key) => keyring.add(key)),
      honestMin: founders.honest.length,
      kinds: kindsOf(random, tickets),
      overheard: [],
      facts: () => this.checker.facts,
      position: () => this.position(),
    };
    this.attacker = new HostileOperators(this.stage);
  }

  get outcome(): readonly OperatorEvent[] {
    return OPERATOR_EVENTS.filter((event) => this.checker.reached.has(event));
  }

  /** Adds a client that reads the operators' changes without ordering. */
  addReads(reads: UnorderedReads): void {
    this.reader = readOperatorState(reads);
  }

  approve(request: StateOperation): StateOperation[] {
    if (this.stage.random.chance(PREEMPT_RATE)) this.attacker.preempt(request);
    return approveRequest({ ...this.stage, position: () => this.newestPosition() }, request);
  }

  approveChange(change: OperatorChange): StateOperation[] {
    if (change.kind === 'state') return this.approve(change.request as StateOperation);
    const stage = { ...this.stage, position: () => this.newestPosition() };
    return operatorsOf(stage, 'honest').map(({ key }) => approvalBy(stage, key, change));
  }

  hadRights(id: string): boolean {
    return this.checker.withRights.has(id);
  }

  checkLog(): number {
    const { cluster, log, checker } = this;
    for (let block = log.blocks[0]; block !== undefined; block = log.blocks[0]) {
      const { revision, sequence } = block;
      const view = cluster.correctMembers
        .flatMap(({ engine }) => engine?.moduleView(sharedStateModule) ?? [])
        .find((each) => each.revision >= revision);
      // Automatic halts are in no result, so the check waits for a running node that has them in its history.
      if (view === undefined && cluster.options.tickets) break;
      log.blocks.shift();
      checker.checkBlock(block, cluster.history.epochs.at(sequence), view);
    }
    return checker.sequence;
  }

  beforeInterval(): void {
    this.isDone = this.rounds.next().done === true;
    this.stage.outbox.round();
    if (!this.isDone) this.reader?.next();
  }

  afterInterval(): void {
    this.check();
  }

  checkProgress(): void {
    const [missing] = closingChanges(this.stage);
    if (missing !== undefined)
      this.cluster.blame('operator-progress', SWARM, `the honest operators could not apply ${JSON.stringify(missing)}`);
  }

  finish(): void {
    this.check();
  }

  /** Lets all operators act, and yields once for each round. */
  private *script(): Acting {
    const { stage } = this;
    const { random, outbox } = stage;
    let campaigns: Acting[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      for (let count = random.between(1, 2); count > 0; count--) campaigns.push(campaign(stage));
      campaigns = campaigns.filter((each) => each.next().done !== true);
      if (random.chance(0.3)) actAlone(stage);
      yield* this.attackAndWait(BACKLOG_MAX);
    }
    for (let tried = 0; tried < CLOSING_TRIES && closingChanges(stage).length > 0; tried++) {
      for (const change of closingChanges(stage))
        for (const { key } of operatorsOf(stage, 'honest')) {
          const approval = approvalBy({ ...stage, position: () => this.newestPosition() }, key, change);
          stage.overheard.push(approval);
          outbox.post(approval);
        }
      yield* this.attackAndWait(1);
    }
    yield* this.attackAndWait(1);
  }

  private *attackAndWait(backlogMax: number): Acting {
    for (let count = 0; count < ATTACKS_PER_ROUND; count++) this.attacker.attack();
    do yield;
    while (this.stage.outbox.backlog >= backlogMax);
  }

  /** Returns the positions of the running correct nodes, or that of the genesis if all are down. */
  private positions(): Position[] {
    const running = this.cluster.correctMembers.flatMap(({ engine }) =>
      engine ? { sequence: engine.state().executed, revision: engine.moduleView(sharedStateModule).revision } : [],
    );
    return running.length > 0 ? running : [{ sequence: 0, revision: 0 }];
  }

  private position(): Position {
    return this.stage.random.pick(this.positions());
  }

  private newestPosition(): Position {
    return this.positions().reduce((newest, each) => (each.sequence > newest.sequence ? each : newest));
  }

  private check(): void {
    const { cluster, log, checker } = this;
    this.count('pending_at_crash', log.stops);
    this.count('pending_at_snapshot', log.pagedTakeovers);
    this.checkLog();
    // The checkers of the other workloads account for every change of the other keys.
    const { sharedState, admittedClients, applications } = cluster.options;
    const prefix = sharedState || admittedClients || applications ? OPERATOR_KEYS : '';
    for (const { index, runtime } of cluster.correctMembers) {
      if (runtime === undefined) continue;
      const { executed, next = runtime.committee.table } = runtime.replica.state();
      checker.checkMember(index, executed, factsOf(next, runtime.replica.moduleView(sharedStateModule), prefix));
    }
  }

  private count(event: keyof typeof this.counted, times: number): void {
    if (times > this.counted[event] && this.checker.hasPending) this.checker.reached.add(event);
    this.counted[event] = times;
  }
}
