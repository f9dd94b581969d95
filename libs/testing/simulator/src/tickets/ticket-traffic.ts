import { sharedStateModule } from '@concordat/modules';
import { clientId, hadFeature, supports } from '@concordat/protocol';
import { isFailure, type Ticket } from '@concordat/shared-state';
import { SWARM } from '../checkers/locks';
import { EffectsChecker } from '../checkers/ticket-effects';
import { mayRefuse } from '../checkers/ticket-refusals';
import { TimesChecker } from '../checkers/ticket-times';
import { isOpen, TicketsChecker } from '../checkers/tickets';
import type { Authority } from '../operators/authority';
import { findEffect } from '../operators/request-effects';
import { MIXED_EVENTS } from '../workloads/reach';
import type { Traffic, TrafficParts } from '../workloads/traffic';
import type { Cluster } from '../world/cluster';
import { readTickets } from '../reads/readers';
import type { UnorderedReads } from '../reads/unordered-reads';
import type { Acting } from '../state/state-handler';
import { stubKey } from '../keys/stub-keys';
import { KINDS } from './draws';
import { cheat, Executor } from './executor';
import { requestLarge } from './large-arguments';
import { intervene, request, setTerms, settleUnsure, vote } from './people';
import { raceOf, type TicketEvent } from './reach';
import { Receipts } from './receipts';
import { Resource } from './resource';
import { forEachTicket, type Stage } from './stage';
import { TicketCalls } from './ticket-calls';
import { TicketCounters } from './ticket-counters';
import { BY_CHANGE, type Step, type TicketLog } from './ticket-log';

/** The virtual time between two steps of the clients. */
const INTERVAL_MS = 15;
/** The number of steps between two rounds of requests. */
const ROUND_MOMENTS = 6;
/** The number of steps between two checks of the members' ticket timers. */
const COUNT_MOMENTS = 2 * ROUND_MOMENTS;
/** The periods over which ticket requests and the operator's interventions are spread. */
const ASKING_MS = 170;
const INTERVENING_MS = 300;

/**
 * Generates ticket traffic: requesters, approvers, an operator, executors with their resources, and the members' expiry
 * requests.
 */
export class TicketTraffic implements Traffic<readonly TicketEvent[]> {
  readonly intervalMs = INTERVAL_MS;
  private readonly cluster: Cluster;
  private readonly stage: Stage;
  private readonly counters: TicketCounters;
  private readonly tickets: TicketsChecker;
  private readonly times: TimesChecker;
  private readonly effects: EffectsChecker;
  private readonly watchers: Acting[];
  private reads: UnorderedReads | undefined;
  private operators: Authority | undefined;
  private readonly actors = new Set<Acting>();
  /** The number of crashes, snapshots and epoch changes at the last check. */
  private readonly upheavals = { open_at_crash: 0, open_at_snapshot: 0, open_at_epoch: 0 };
  private moments = 0;

  /** `log` must be registered as a listener of the cluster. */
  constructor(
    private readonly parts: TrafficParts,
    private readonly log: TicketLog,
  ) {
    const { seed, cluster, random, hash, scheme, signer } = parts;
    this.cluster = cluster;
    const publicKeys = new Map<string, Uint8Array>();
    const party = (publicKey = cluster.signatures.addClient(stubKey(hash, random, scheme))): string => {
      const id = clientId(hash, publicKey);
      publicKeys.set(id, publicKey);
      return id;
    };
    const [both, first, second, operator] = [party(), party(), party(), party(cluster.operator.publicKey)];
    const approvers = [both, party(), party(), party()];
    const roles = { requesters: [both, party()], approvers, executors: [first, second], operator };
    const calls = new TicketCalls(cluster, random, signer, publicKeys);
    const spawn = (acting: Acting): void => void this.actors.add(acting);
    const derivesCosts =
      hadFeature(cluster.options.protocol, 'derivedCosts') && !cluster.options.admittedClients && seed % 4 === 3;
    const requiresCosts = supports(cluster.options.protocol, 'requiredCosts');
    const stage = (this.stage = {
      calls,
      random,
      roles,
      derivesCosts,
      requiresCosts,
      reached: new Set<TicketEvent>(),
      spawn,
    });
    const behindMs = random.pick([0, 0, 0, 2000]);
    this.counters = new TicketCounters(cluster, signer);
    this.tickets = new TicketsChecker(
      cluster.blame,
      ({ id, caller }) => this.operators?.hadRights(id) ?? caller === operator,
    );
    this.times = new TimesChecker(cluster, this.tickets.followed);
    this.effects = new EffectsChecker(cluster.blame, this.tickets.followed, behindMs === 0);
    const receipts = new Receipts(cluster, random, hash);
    const resource = new Resource(stage, receipts, this.effects, behindMs);
    const processes = [first, first, second].map((executor, at) => ({
      ...stage,
      receipts,
      resource,
      executor,
      store: `store-${at}`,
    }));
    function* execute(ticket: Ticket): Acting {
      for (const each of random.shuffled(processes).slice(0, random.pick([0, 1, 1, 1, 1, 1, 2, 2, 2, 2])))
        spawn(new Executor(each).run(ticket));
      if (random.chance(0.4)) yield* cheat(random.pick(processes), ticket);
    }
    this.watchers = [
      forEachTicket(stage, 'asked', (ticket) => vote(stage, ticket)),
      forEachTicket(stage, 'granted', execute),
      forEachTicket(stage, 'unsure', (ticket) => settleUnsure(stage, resource, ticket)),
    ];
    // Only a third of the schedules have large arguments, because they take longer to simulate.
    const hasLargeArguments = hadFeature(cluster.options.protocol, 'largeArguments') && seed % 3 === 1;
    spawn(this.begin(hasLargeArguments ? [requestLarge(stage, hash)] : []));
  }

  /** Adds a client that reads tickets without ordering. */
  addReads(reads: UnorderedReads): void {
    this.reads = reads;
    this.watchers.push(readTickets(reads, () => this.tickets.followed.keys()));
  }

  /** Replaces the single operator: policies, budgets, halts, revocations and settlements then need the threshold. */
  addOperators(operators: Authority): void {
    this.operators = operators;
    this.stage.calls.actThrough(this.stage.roles.operator, operators);
  }

  get outcome(): readonly TicketEvent[] {
    return [...this.stage.reached];
  }

  get isDone(): boolean {
    return this.actors.size === 0 && this.open === undefined;
  }

  afterInterval(): void {
    const { cluster, actors } = this;
    const { calls } = this.stage;
    this.check();
    for (const answer of this.log.answers.splice(0)) calls.onResults(answer);
    for (const watcher of this.watchers) watcher.next();
    this.reads?.tick();
    for (const actor of actors) if (actor.next().done === true) actors.delete(actor);
    if (this.moments % ROUND_MOMENTS === 0) calls.round();
    if (this.moments++ % COUNT_MOMENTS === 0) for (const member of cluster.members) this.counters.tick(member);
  }

  checkProgress(): void {
    const { open } = this;
    if (open !== undefined) this.cluster.blame('ticket-ends', SWARM, `ticket ${open.id} stays ${open.state}`);
  }

  finish(): void {
    this.check();
    this.effects.finish();
  }

  private get open(): Ticket | undefined {
    for (const { ticket } of this.tickets.followed.values()) if (isOpen(ticket.state)) return ticket;
    return undefined;
  }

  /** Sets the policies, and then starts the usual actors and `further` ones. */
  private *begin(further: readonly Acting[]): Acting {
    const { stage } = this;
    const { random, spawn } = stage;
    yield* setTerms(stage);
    for (let action = random.between(5, 6); action > 0; action--)
      spawn(request(stage, action, random.below(ASKING_MS)));
    for (let acts = random.between(1, 3); acts > 0; acts--) spawn(intervene(stage, random.below(INTERVENING_MS)));
    for (const acting of further) spawn(acting);
  }

  private check(): void {
    const { cluster, log } = this;
    const sequence = this.operators?.checkLog() ?? Infinity;
    for (const { index, engine } of cluster.correctMembers) {
      const view = engine?.moduleView(sharedStateModule);
      if (view === undefined) continue;
      for (const step of log.steps(view, sequence)) this.checkStep(step);
      this.tickets.checkMember(index, view);
    }
    this.count('open_at_crash', log.stops);
    this.count('open_at_snapshot', log.pagedTakeovers);
    this.count('open_at_epoch', cluster.history.epochs.newest.epoch);
  }

  private checkStep(step: Step): void {
    const { followed, terms } = this.tickets;
    const { reached } = this.stage;
    const { operation, tickets, halts } = step;
    const race = raceOf(step, 'ticket' in operation ? followed.get(operation.ticket)?.ticket : undefined);
    if (this.operators?.hadRights(step.id) === true) this.checkOperatorStep(step);
    this.tickets.checkStep(step);
    this.times.check(step);
    if (race !== undefined) reached.add(race);
    if (this.times.isLie(step)) reached.add('word_of_liar');
    if (halts.some(({ by }) => by === '')) reached.add('halt_by_failures');
    for (const { id, kind, state, cost_from: pointer } of tickets) {
      reached.add(state);
      if (pointer !== undefined) reached.add('cost_derived');
      if (state === 'granted' && followed.get(id)?.policy !== terms.policies.get(kind))
        reached.add('grant_under_old_policy');
    }
  }

  /** The operators' model does not know tickets and spending, so it leaves the reason for a refusal to this check. */
  private checkOperatorStep(step: Step): void {
    const { operation, caller, result } = step;
    if (findEffect(operation)?.isCheckedElsewhere) return;
    if (isFailure(result) && !mayRefuse(this.tickets, step))
      this.cluster.blame(
        'operator-progress',
        SWARM,
        `${JSON.stringify(operation)} is valid, but fails with ${result.error}`,
      );
    const isForeign = operation.op === 'set_policy' && !KINDS.some((kind) => kind === operation.name);
    const event = MIXED_EVENTS.find((each) => each === `approved_${isFailure(result) ? 'but_refused' : operation.op}`);
    if (caller === BY_CHANGE && !isForeign && event !== undefined) this.parts.interactions.add(event);
  }

  private count(event: keyof typeof this.upheavals, times: number): void {
    if (times > this.upheavals[event] && this.open !== undefined) this.stage.reached.add(event);
    this.upheavals[event] = times;
  }
}
