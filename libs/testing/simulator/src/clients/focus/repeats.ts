import { DAY_MS } from '@concordat/protocol';
import { isFailure, type StateOperation, type Ticket } from '@concordat/shared-state';
import { asChange } from '../../operators/proposals';
import type { UnorderedReads } from '../../reads/unordered-reads';
import { settle } from '../../schedules/settle';
import type { Acting } from '../../state/state-handler';
import type { TrafficParts } from '../../workloads/traffic';
import type { Identity } from '../client-keys';
import { isUpgraded, upgrades } from '../governance';
import { APPROVED_JOB, PLAIN_JOB } from '../names';
import { admitClients } from '../parties';
import type { Script, Stage } from '../stage';
import { Invoices } from './invoices';

const KINDS: readonly string[] = [PLAIN_JOB, APPROVED_JOB];
/** A few whole tickets fill this quota. */
const TIGHT_BYTES = 4500;
/** The rounds from the start of the upgrade to the request with large arguments. */
const LARGE_DELAY_ROUNDS = 6;
const LIFE_MS = 1500;
/** In a schedule that is not mixed, the approver does not vote on one of this many tickets. */
const IGNORED_EVERY = 4;
const KEEP_MS = [500, 500, 500, 800, 5000, 30 * DAY_MS];
const REMEMBER_MS = [undefined, 0, 700, 1000, 4000, 4000];
/** Each gap exceeds the reading interval of the age clock, and the two together exceed the short periods. */
const GAPS_MS = [70_000, 70_000];

const getsNoVote = ({ id, votes }: Ticket): boolean => votes.length > 0 || id % IGNORED_EVERY === 0;

/** Lets requesters repeat invoices while their tickets shrink, and while the operators change the periods. */
export class Repeats {
  private readonly invoices: Invoices;
  /** The first two are restricted, and the last has a tight quota. */
  private readonly requesters: readonly [Identity, Identity, Identity];
  private readonly approver: Identity;
  private readonly executor: Identity;
  /** The tickets that were seen while they were open. */
  private readonly seen = new Map<number, Ticket>();

  constructor(
    private readonly parts: TrafficParts,
    { keys }: Pick<Stage, 'keys'>,
  ) {
    this.invoices = new Invoices(parts.random, parts.hash);
    this.requesters = [keys.add(), keys.add(), keys.add()];
    this.approver = keys.add();
    this.executor = keys.add();
  }

  /** Continues for as many rounds as the workload allows. A swarm with protocol 4 is upgraded once tickets have run. */
  *script(first: Stage): Script {
    const { random, sender, parties } = first;
    const [stayer, leaver, tight] = this.requesters;
    first.govern(KINDS.map((kind) => asChange(this.policy(first, kind))));
    let stage = yield* admitClients(first, [
      ...[stayer, leaver, this.approver].map((client) => ({ client, role: 'restricted' }) as const),
      { client: tight, role: 'proposer', quota: { bytes: TIGHT_BYTES } },
    ]);
    const upgradeRound = random.between(4, 8);
    const freeRound = random.between(12, 30);
    for (let round = 0; ; round++, stage = yield) {
      const { view, govern } = stage;
      const changed = KINDS.filter((kind) => view.tickets.policies.get(kind) === undefined || random.chance(0.12));
      govern(changed.map((kind) => asChange(this.policy(stage, kind))));
      if (round >= upgradeRound) govern(upgrades(stage));
      if (round === freeRound)
        sender.asGateway(parties[1], [
          { op: 'revoke_client', id: leaver.id },
          { op: 'free_client', id: leaver.id },
        ]);
      this.request(stage, round);
      if (round === upgradeRound + LARGE_DELAY_ROUNDS)
        for (const request of this.invoices.askLarge()) sender.asClient(stayer, [request]);
      if (isUpgraded(stage, 'keyRecords')) this.presentTickets(stage);
      if (!stage.isMixed) this.expire(stage);
      this.execute(stage);
    }
  }

  /** Looks up keys and searches for actions without ordering, once the swarm can do that. */
  *read(reads: UnorderedReads): Acting {
    const { interactions } = this.parts;
    while (!isUpgraded(this.parts, 'equalSearch')) yield;
    for (;;) {
      const asked = Array.from({ length: 4 }, () => this.invoices.read([...this.seen.values()]));
      for (const result of (yield* reads.read(asked)) ?? []) {
        if (isFailure(result)) continue;
        if ('indexed' in result && result.tickets.length > 0) interactions.add('unordered_equal_action');
        if ('ticket' in result && result.ticket?.partial === 'shrunk') interactions.add('unordered_key_record');
      }
    }
  }

  /**
   * Repeats invoices after each of two idle periods, which members cannot tell from jumps of log time. A member restarts
   * in each. They exceed the deadlines of other requests, so the swarm must have settled.
   */
  outliveGaps(): void {
    const { cluster, random, signer } = this.parts;
    for (const gapMs of GAPS_MS) {
      cluster.runUntil(cluster.elapsedMs + gapMs);
      cluster.crash(random.pick(cluster.correctMembers).index, 1);
      settle(cluster);
      const asks = Array.from({ length: 8 }, () => this.invoices.ask());
      const { publicKey } = this.requesters[0];
      cluster.submit(random.pick(cluster.correctMembers).index, signer.sign({ kind: 'client', publicKey }, asks));
      settle(cluster);
    }
  }

  private policy(stage: Stage, kind: string): StateOperation {
    const { random } = stage;
    const [stayer, , tight] = this.requesters;
    const rememberMs = random.pick(REMEMBER_MS);
    const newer = { shrink_early: random.chance(0.6), ...(rememberMs !== undefined && { remember_ms: rememberMs }) };
    const requesters = random.chance(0.7) ? 'anybody' : [stayer.id, tight.id];
    const keepMs = random.pick(KEEP_MS);
    // The executor never votes, so a rejected ticket lapses. It is then kept long enough for a later ticket to show it.
    const hasSilentApprover = !stage.isMixed && keepMs > LIFE_MS;
    const approvers = [this.approver, ...(hasSilentApprover ? [this.executor] : [])].map(({ id }) => ({ id }));
    return {
      op: 'set_policy',
      name: kind,
      kinds: [kind],
      requesters,
      ...(kind === PLAIN_JOB ? { rule: 0 } : { rule: 1, approvers }),
      executors: [this.executor.id],
      life_ms: LIFE_MS,
      keep_ms: keepMs,
      ...(isUpgraded(stage, 'keyRecords') && newer),
    };
  }

  private request(stage: Stage, round: number): void {
    const { random, sender, parties } = stage;
    const { invoices } = this;
    const [stayer, leaver, tight] = this.requesters;
    const earlier = [...this.seen.values()];
    const some = (): StateOperation[] => [
      ...(isUpgraded(stage, 'equalSearch') ? [invoices.read(earlier), invoices.read(earlier)] : []),
      invoices.ask(),
      earlier.length > 0 && random.chance(0.5) ? invoices.retry(random.pick(earlier)) : invoices.ask(),
    ];
    sender.asClient(random.pick([stayer, leaver]), some());
    if (random.chance(0.4)) sender.asGateway(random.pick(parties), some());
    else sender.asClient(random.pick([stayer, leaver, this.approver]), some());
    sender.asClient(tight, [
      random.chance(0.85)
        ? invoices.ask(`own-${round}`)
        : { op: 'put', key: `~${tight.id}/notes`, value: 'v'.repeat(random.below(TIGHT_BYTES / 2)) },
      ...(random.chance(0.2)
        ? [{ op: 'put', key: `~${tight.id}/excess`, value: 'v'.repeat(TIGHT_BYTES) } as const]
        : []),
    ]);
  }

  /** Presents tickets that random requests rarely meet: the large one, a rejected one, and a run. */
  private presentTickets({ random, sender, view }: Stage): void {
    const [stayer, leaver] = this.requesters;
    const whole = [...this.seen.keys()].flatMap((id) => view.tickets.registry.get(id) ?? []);
    for (const { id: ticket, kind, resource, digest, arguments: text } of whole)
      if (text === null) sender.asClient(stayer, [{ op: 'equal_tickets', ticket, kind, resource, digest }]);
    for (const { kind, key, resource, arguments: text } of whole.filter(({ state }) => state === 'refused').slice(-1))
      sender.asClient(random.pick([stayer, leaver]), [{ op: 'ask', kind, key, resource, arguments: text ?? '{}' }]);
    const done = whole.filter(({ state }) => state === 'done');
    if (done.length === 0) return;
    const run = random.pick(done);
    const { id: ticket, kind, key, resource, digest } = run;
    if (random.chance(0.2)) sender.asClient(stayer, this.invoices.crowd(run));
    sender.asClient(this.approver, [
      { op: 'find_ticket', kind, key },
      { op: 'start', ticket, kind, resource, digest, store: 'other' },
    ]);
  }

  /**
   * Searches for the rejections of waiting tickets, and lets those lapse that get no further vote. A mixed schedule
   * cannot do that, because it checks that only the members' timers end a ticket.
   */
  private expire({ cluster, sender, view }: Stage): void {
    const asked = [...view.tickets.registry.open.values()].filter(({ state }) => state === 'asked');
    for (const { id: ticket, kind, resource, digest } of asked.slice(-2))
      for (const reader of [this.approver, this.requesters[0]])
        sender.asClient(reader, [{ op: 'equal_tickets', ticket, kind, resource, digest }]);
    const tickets = asked
      .filter((each) => this.seen.has(each.id) && getsNoVote(each))
      .map(({ id }) => [id, 0] as const);
    if (tickets.length === 0) return;
    for (const member of cluster.committee.indexesInOrder)
      sender.asGateway(member, [{ op: 'expire_tickets', tickets }]);
  }

  private execute({ random, sender, view, isMixed }: Stage): void {
    const open = [...view.tickets.registry.open.values()].filter(({ kind }) => KINDS.includes(kind));
    const votes: StateOperation[] = [];
    const steps: StateOperation[] = [];
    for (const each of open) {
      const { id: ticket, state, kind, resource, digest, cost_max: costMax } = each;
      const outcome = random.pick(['done', 'done', 'done', 'done', 'failed', 'no_effect', 'unsure'] as const);
      this.seen.set(ticket, each);
      if (state === 'asked' && (isMixed || !getsNoVote(each)))
        votes.push({ op: 'vote', ticket, digest, cost_max: costMax, approve: random.chance(0.6) });
      if (state === 'granted') steps.push({ op: 'start', ticket, kind, resource, digest, store: 'store' });
      if (state !== 'asked' && random.chance(0.6)) steps.push({ op: 'finish', ticket, outcome });
    }
    if (votes.length > 0) sender.asClient(this.approver, votes);
    if (steps.length > 0) sender.asClient(this.executor, steps);
  }
}
