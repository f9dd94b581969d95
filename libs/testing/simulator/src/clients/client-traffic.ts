import { sharedStateModule } from '@concordat/modules';
import { hadFeature } from '@concordat/protocol';
import type { OperatorChange, StateOperation, StateView } from '@concordat/shared-state';
import { ClientsChecker } from '../checkers/clients/clients-checker';
import { SWARM } from '../checkers/locks';
import { stubKey } from '../keys/stub-keys';
import type { Authority } from '../operators/authority';
import { Keyring } from '../operators/keyring';
import { LONG_LIFE_MS } from '../operators/stage';
import type { UnorderedReads } from '../reads/unordered-reads';
import type { Acting } from '../state/state-handler';
import { MIXED_EVENTS } from '../workloads/reach';
import type { Traffic, TrafficParts } from '../workloads/traffic';
import { act, requestsOf } from './agents';
import { ClientKeys } from './client-keys';
import type { ClientLog } from './client-log';
import { displaceCancellations } from './focus/cancellations';
import { freeInSteps } from './focus/freeing';
import { crossBorders } from './focus/ownership';
import { outliveRecords } from './focus/records';
import { Repeats } from './focus/repeats';
import { replaceKeys } from './focus/replacement';
import { outliveTickets } from './focus/retention';
import { changeTerms } from './focus/terms';
import { upgradeEmptyState } from './focus/upgrade';
import { exceedByteLimits, exceedStepLimits } from './focus/work';
import { departure, jobPolicy, protection, reopening, ruleChange, upgrades } from './governance';
import { JOB } from './names';
import { administer, admitGuest, misbehave } from './parties';
import { CLIENT_EVENTS, type ClientEvent } from './reach';
import { Sender } from './sender';
import type { Script, Stage } from './stage';

const ROUND_MS = 70;
const ROUNDS = 12;
/** The rounds in which only an unfinished script continues. It may never finish, for example if its party has left. */
const EXTRA_ROUNDS_MAX = 16;
const AGENTS = 8;
/** The round in which a party leaves, and the shared keys get a namespace. */
const DEPARTURE_ROUND = 5;
/** A round waits for a new decision, so that clients also act after an outage. It waits at most this many intervals. */
const WAITS_MAX = 8;

/** Generates the traffic of parties, their clients, keys that nobody admitted, and the operators' rules for them. */
export class ClientTraffic implements Traffic<readonly ClientEvent[]> {
  readonly intervalMs = ROUND_MS;
  isDone = false;
  private readonly shared: Omit<Stage, 'view' | 'govern'>;
  private readonly checker: ClientsChecker;
  private readonly keyring: Keyring;
  private readonly guests = new Set<string>();
  private readonly repeats: Repeats | undefined;
  private reader: Acting | undefined;
  private operators: Authority | undefined;
  private script: Script | undefined;
  private round = 0;
  private extraRounds = 0;
  private waits = 0;
  private sequence = -1;

  /** `log` must be registered as a listener of the cluster. */
  constructor(
    private readonly parts: TrafficParts,
    private readonly log: ClientLog,
  ) {
    const { cluster, random, hash, scheme, isMixed } = parts;
    const newKey = () => stubKey(hash, random, scheme);
    const keys = new ClientKeys(cluster.signatures, hash, newKey);
    const agents = Array.from({ length: AGENTS }, () => keys.add());
    const [first = 0, second = 0] = random.shuffled(cluster.committee.indexesInOrder);
    this.shared = { cluster, random, keys, agents, parties: [first, second], sender: new Sender(parts), isMixed };
    this.keyring = new Keyring(cluster.signatures, hash, newKey);
    this.checker = new ClientsChecker(cluster, keys, log);
    this.repeats = cluster.options.clientFocus === 'repeats' ? new Repeats(parts, this.shared) : undefined;
  }

  /** Adds a client that looks up ticket keys and equal actions without ordering. */
  addReads(reads: UnorderedReads): void {
    this.reader = this.repeats?.read(reads);
  }

  /** Replaces the single operator: shares, closing, upgrades and departures then need the threshold. */
  addOperators(operators: Authority): void {
    this.operators = operators;
  }

  get outcome(): readonly ClientEvent[] {
    return CLIENT_EVENTS.filter((event) => this.checker.reached.has(event));
  }

  prepare(): void {
    if (this.parts.cluster.options.clientFocus === 'upgrade' && upgradeEmptyState(this.shared, this.keyring))
      this.checker.reach('restarted_after_empty_upgrade');
  }

  beforeInterval(): void {
    const stage = this.newestStage();
    if (stage !== undefined && (this.log.sequence > this.sequence || ++this.waits > WAITS_MAX)) {
      this.sequence = this.log.sequence;
      this.waits = 0;
      this.advance(stage);
    }
    this.shared.sender.round();
    if (!this.isDone) this.reader?.next();
  }

  afterInterval(): void {
    this.checker.sample();
  }

  checkProgress(): void {
    if (!this.isDone)
      this.parts.cluster.blame('client-progress', SWARM, 'the operators could not upgrade or reopen the swarm');
  }

  finish(): void {
    const { checker, guests, parts } = this;
    const stage = this.newestStage();
    if (stage?.cluster.options.clientFocus === 'records') outliveRecords(stage, parts.signer);
    if (parts.seed % 3 === 0) this.repeats?.outliveGaps();
    checker.sample();
    checker.finish();
    for (const event of MIXED_EVENTS) if (checker.reached.has(event)) parts.interactions.add(event);
    if ([...guests].some((id) => checker.holders.has(id))) parts.interactions.add('other_workload_under_quota');
    if (this.operators === undefined) return;
    if (checker.reached.has('share_set')) parts.interactions.add('approved_set_share');
    if (checker.reached.has('key_replaced')) parts.interactions.add('approved_replace_client_key');
  }

  private newestStage(): Stage | undefined {
    const [view] = this.parts.cluster.correctMembers
      .flatMap(({ engine }) => engine?.moduleView(sharedStateModule) ?? [])
      .sort((one, other) => other.revision - one.revision);
    return view && { ...this.shared, view, govern: (changes) => this.govern(changes, view) };
  }

  private advance(stage: Stage): void {
    const { cluster, random, view, agents, govern } = stage;
    if (this.round === ROUNDS) {
      if (this.extraRounds++ < EXTRA_ROUNDS_MAX && this.script?.next(stage).done === false) return;
      const changes = reopening(stage);
      this.isDone = changes.length === 0;
      govern(changes);
      return;
    }
    const policy = view.tickets.policies.get(JOB) === undefined ? [jobPolicy(stage)] : [];
    if (hadFeature(cluster.history.epochs.newest.table, 'admittedClients')) {
      govern([...policy, ...this.ruleChanges(stage)]);
      this.runFocus(stage);
      this.runRound(stage);
      return;
    }
    // These requests leave data from before the upgrade.
    act(stage, random.pick(agents));
    administer(stage, random.pick(agents));
    govern([...policy, ...upgrades(stage)]);
  }

  /** Small shares and a closed swarm would keep a schedule with another focus from its cases. */
  private ruleChanges(stage: Stage): OperatorChange[] {
    if (stage.cluster.options.clientFocus !== 'general') return [];
    return [ruleChange(stage), ...(this.round === DEPARTURE_ROUND ? [departure(stage), protection(stage)] : [])];
  }

  private runFocus(stage: Stage): void {
    const { clientFocus } = stage.cluster.options;
    if (clientFocus === 'terms') changeTerms(stage);
    if (clientFocus === 'freeing') this.script ??= freeInSteps(stage, this.log);
    if (clientFocus === 'work') this.script ??= exceedByteLimits(stage);
    if (clientFocus === 'steps') this.script ??= exceedStepLimits(stage);
    if (clientFocus === 'retention') this.script ??= outliveTickets(stage);
    if (clientFocus === 'cancellations') this.script ??= displaceCancellations(stage);
    if (clientFocus === 'replacement') this.script ??= replaceKeys(stage);
    if (clientFocus === 'ownership') this.script ??= crossBorders(stage, this.parts.hash);
    this.script ??= this.repeats?.script(stage);
    this.script?.next(stage);
  }

  private runRound(stage: Stage): void {
    const { cluster, random, agents, keys, sender, parties } = stage;
    const isFirst = this.round++ === 0;
    for (const agent of random.shuffled(agents).slice(0, isFirst ? 5 : random.between(1, 2))) administer(stage, agent);
    for (const agent of random.shuffled(agents).slice(0, 4)) act(stage, agent);
    if (random.chance(0.5)) sender.asGateway(random.pick(parties), requestsOf(stage, ''));
    for (const { member } of cluster.options.liars) if (random.chance(0.6)) misbehave(stage, member);
    for (const publicKey of this.log.newGuests()) {
      const id = keys.idOf(publicKey);
      if (this.guests.has(id)) continue;
      this.guests.add(id);
      if (random.chance(0.6)) admitGuest(stage, keys.add(cluster.signatures.keyOf(publicKey)), this.guests.size);
    }
  }

  private govern(changes: readonly OperatorChange[], { revision }: StateView): StateOperation[] {
    const { cluster, sender } = this.shared;
    const { keyring, operators } = this;
    const alone = (change: OperatorChange): StateOperation =>
      change.kind === 'state'
        ? (change.request as StateOperation)
        : keyring.approval(
            keyring.add(cluster.operator),
            change,
            { sequence: 0, revision },
            Math.floor(cluster.queue.now) + LONG_LIFE_MS,
          );
    const requests = changes.flatMap((change) => operators?.approveChange(change) ?? alone(change));
    if (requests.length > 0) sender.asClient(cluster.operator, requests);
    return requests;
  }
}
