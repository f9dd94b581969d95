import { sharedStateModule } from '@concordat/modules';
import { invariant, type Hash } from '@concordat/protocol';
import { SWARM } from '../checkers/locks';
import { OperatorsChecker } from '../checkers/operators';
import { StateChecker } from '../checkers/shared-state';
import type { KeyScheme } from '../keys/key-scheme';
import { stubKey } from '../keys/stub-keys';
import type { Random } from '../random';
import type { Acting } from '../state/state-handler';
import type { Cluster } from '../world/cluster';
import { factsOf } from './facts';
import { actAlone, campaign, closingChanges } from './honest';
import { HostileOperators } from './hostile';
import { Keyring, type Position } from './keyring';
import type { OperatorLog } from './operator-log';
import { Outbox } from './outbox';
import { OPERATOR_EVENTS, type OperatorEvent } from './reach';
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

/** Generates the traffic of honest and hostile operators, and checks what it causes. */
export class OperatorTraffic {
  private readonly stage: Stage;
  private readonly checker: OperatorsChecker;
  private readonly results: StateChecker;
  private readonly attacker: HostileOperators;
  private readonly counted = { pending_at_crash: 0, pending_at_snapshot: 0 };

  /** `log` must be registered as a listener of the cluster. */
  constructor(
    private readonly cluster: Cluster,
    private readonly log: OperatorLog,
    random: Random,
    hash: Hash,
    scheme: KeyScheme,
  ) {
    const { foundingOperators: founders } = cluster;
    invariant(founders !== undefined, 'the cluster must be founded with the option `operators`');
    const keyring = new Keyring(cluster.signatures, hash, () => stubKey(hash, random, scheme));
    for (const key of [...founders.honest, ...cluster.keys.map(({ first }) => first)]) keyring.add(key);
    this.checker = new OperatorsChecker(cluster.blame, cluster.committee, keyring.intents);
    this.results = new StateChecker(cluster.blame);
    this.stage = {
      cluster,
      random,
      keyring,
      outbox: new Outbox(cluster, random, keyring.add()),
      hostile: founders.hostile.map((key) => keyring.add(key)),
      honestMin: founders.honest.length,
      overheard: [],
      facts: () => this.checker.facts,
      position: () => this.position(),
    };
    this.attacker = new HostileOperators(this.stage);
  }

  get reached(): readonly OperatorEvent[] {
    return OPERATOR_EVENTS.filter((event) => this.checker.reached.has(event));
  }

  /** Runs the cluster with faults, and then without faults until the honest operators have removed the hostile ones. */
  run(): void {
    const { cluster } = this;
    const { durationMs, settleMs } = cluster.options;
    const script = this.script();
    const runRound = (endMs: number): void => {
      this.stage.outbox.round();
      cluster.runUntil(Math.min(endMs, cluster.elapsedMs + ROUND_MS));
      this.check();
    };
    while (cluster.elapsedMs < durationMs && !cluster.failed) {
      script.next();
      runRound(durationMs);
    }
    cluster.heal();
    const endMs = durationMs + settleMs;
    while (cluster.elapsedMs < endMs && !cluster.failed && script.next().done !== true) runRound(endMs);
    const [missing] = closingChanges(this.stage);
    if (missing !== undefined && !cluster.failed)
      cluster.blame('operator-progress', SWARM, `the honest operators could not apply ${JSON.stringify(missing)}`);
  }

  /** Runs the final checks. Call it after the swarm has settled. */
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
    for (const execution of log.executions.splice(0)) this.results.executed(execution);
    for (const block of log.blocks.splice(0)) checker.checkBlock(block, cluster.history.epochs.at(block.sequence));
    for (const { index, runtime } of cluster.correctMembers) {
      if (runtime === undefined) continue;
      const { executed, next = runtime.committee.table } = runtime.replica.state();
      checker.checkMember(index, executed, factsOf(next, runtime.replica.moduleView(sharedStateModule)));
    }
  }

  private count(event: keyof typeof this.counted, times: number): void {
    if (times > this.counted[event] && this.checker.hasPending) this.checker.reached.add(event);
    this.counted[event] = times;
  }
}
