import { sharedStateModule } from '@concordat/modules';
import { clientId, type Hash } from '@concordat/protocol';
import type { Ticket } from '@concordat/shared-state';
import { SWARM } from '../checkers/locks';
import { StateChecker } from '../checkers/shared-state';
import { EffectsChecker } from '../checkers/ticket-effects';
import { TimesChecker } from '../checkers/ticket-times';
import { isOpen, TicketsChecker } from '../checkers/tickets';
import type { Cluster } from '../world/cluster';
import type { KeyScheme } from '../keys/key-scheme';
import type { Random } from '../random';
import { readTickets } from '../reads/readers';
import type { UnorderedReads } from '../reads/unordered-reads';
import type { Acting } from '../state/state-handler';
import { StateSigner } from '../state/state-signer';
import { stubKey } from '../keys/stub-keys';
import { cheat, Executor } from './executor';
import { requestLarge } from './large-arguments';
import { intervene, request, setTerms, settleUnsure, vote } from './people';
import { raceOf, type TicketEvent } from './reach';
import { Receipts } from './receipts';
import { Resource } from './resource';
import { forEachTicket, type Stage } from './stage';
import { TicketCalls } from './ticket-calls';
import { TicketCounters } from './ticket-counters';
import type { Step, TicketLog } from './ticket-log';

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
export class TicketTraffic {
  private readonly stage: Stage;
  private readonly counters: TicketCounters;
  private readonly results: StateChecker;
  private readonly tickets: TicketsChecker;
  private readonly times: TimesChecker;
  private readonly effects: EffectsChecker;
  private readonly watchers: Acting[];
  private reads: UnorderedReads | undefined;
  private readonly actors = new Set<Acting>();
  /** The number of crashes, snapshots and epoch changes at the last check. */
  private readonly upheavals = { open_at_crash: 0, open_at_snapshot: 0, open_at_epoch: 0 };
  private moments = 0;

  /** `log` must be registered as a listener of the cluster. */
  constructor(
    private readonly cluster: Cluster,
    private readonly log: TicketLog,
    random: Random,
    hash: Hash,
    scheme: KeyScheme,
    hasLargeArguments: boolean,
  ) {
    const publicKeys = new Map<string, Uint8Array>();
    const party = (publicKey = cluster.signatures.addClient(stubKey(hash, random, scheme))): string => {
      const id = clientId(hash, publicKey);
      publicKeys.set(id, publicKey);
      return id;
    };
    const [both, first, second, operator] = [party(), party(), party(), party(cluster.operator.publicKey)];
    const approvers = [both, party(), party(), party()];
    const roles = { requesters: [both, party()], approvers, executors: [first, second], operator };
    const signer = new StateSigner(cluster);
    const calls = new TicketCalls(cluster, random, signer, publicKeys);
    const spawn = (acting: Acting): void => void this.actors.add(acting);
    const stage = (this.stage = { calls, random, roles, reached: new Set<TicketEvent>(), spawn });
    const behindMs = random.pick([0, 0, 0, 2000]);
    this.counters = new TicketCounters(cluster, signer);
    this.results = new StateChecker(cluster.blame);
    this.tickets = new TicketsChecker(cluster.blame, operator);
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
      for (const parts of random.shuffled(processes).slice(0, random.pick([0, 1, 1, 1, 1, 1, 2, 2, 2, 2])))
        spawn(new Executor(parts).run(ticket));
      if (random.chance(0.4)) yield* cheat(random.pick(processes), ticket);
    }
    this.watchers = [
      forEachTicket(stage, 'asked', (ticket) => vote(stage, ticket)),
      forEachTicket(stage, 'granted', execute),
      forEachTicket(stage, 'unsure', (ticket) => settleUnsure(stage, resource, ticket)),
    ];
    spawn(this.begin(hasLargeArguments ? [requestLarge(stage, hash)] : []));
  }

  /** Adds a client that reads tickets without ordering. */
  addReads(reads: UnorderedReads): void {
    this.reads = reads;
    this.watchers.push(readTickets(reads, () => this.tickets.followed.keys()));
  }

  get reached(): readonly TicketEvent[] {
    return [...this.stage.reached];
  }

  /**
   * Runs the cluster with faults, and then without faults until all clients have finished. By then every ticket must be
   * in a final state.
   */
  run(): void {
    const { cluster } = this;
    const { durationMs, settleMs } = cluster.options;
    this.runUntil(durationMs);
    cluster.heal();
    this.runUntil(durationMs + settleMs, () => this.actors.size === 0 && this.open === undefined);
    const { open } = this;
    if (open !== undefined && !cluster.failed)
      cluster.blame('ticket-ends', SWARM, `ticket ${open.id} stays ${open.state}`);
  }

  /** Runs the final checks. Call it after the swarm has settled. */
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

  private runUntil(endMs: number, isDone = (): boolean => false): void {
    const { cluster, actors } = this;
    const { calls } = this.stage;
    while (cluster.elapsedMs < endMs && !cluster.failed && !isDone()) {
      cluster.runUntil(Math.min(endMs, cluster.elapsedMs + INTERVAL_MS));
      this.check();
      for (const answer of this.log.answers.splice(0)) calls.onResults(answer);
      for (const watcher of this.watchers) watcher.next();
      this.reads?.tick();
      for (const actor of actors) if (actor.next().done === true) actors.delete(actor);
      if (this.moments % ROUND_MOMENTS === 0) calls.round();
      if (this.moments++ % COUNT_MOMENTS === 0) for (const member of cluster.members) this.counters.tick(member);
    }
  }

  private check(): void {
    const { cluster, log } = this;
    for (const execution of log.executions.splice(0)) this.results.executed(execution);
    for (const { index, engine } of cluster.correctMembers) {
      const view = engine?.moduleView(sharedStateModule);
      if (view === undefined) continue;
      for (const step of log.steps(view)) this.checkStep(step);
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
    this.tickets.checkStep(step);
    this.times.check(step);
    if (race !== undefined) reached.add(race);
    if (this.times.isLie(step)) reached.add('word_of_liar');
    if (halts.some(({ by }) => by === '')) reached.add('halt_by_failures');
    for (const { id, kind, state } of tickets) {
      reached.add(state);
      if (state === 'granted' && followed.get(id)?.policy !== terms.policies.get(kind))
        reached.add('grant_under_old_policy');
    }
  }

  private count(event: keyof typeof this.upheavals, times: number): void {
    if (times > this.upheavals[event] && this.open !== undefined) this.stage.reached.add(event);
    this.upheavals[event] = times;
  }
}
