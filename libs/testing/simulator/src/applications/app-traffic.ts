import { protocolOf, hadFeature } from '@concordat/protocol';
import { isFailure, planRestore, type AppEntry, type StateOperation } from '@concordat/shared-state';
import { ApplicationsChecker } from '../checkers/applications';
import { ClientKeys, type Identity } from '../clients/client-keys';
import type { ClientLog } from '../clients/client-log';
import { Sender } from '../clients/sender';
import { stubKey } from '../keys/stub-keys';
import type { Authority } from '../operators/authority';
import type { UnorderedReads } from '../reads/unordered-reads';
import type { Acting } from '../state/state-handler';
import type { Traffic, TrafficParts } from '../workloads/traffic';
import { BOARD, FIRST_CODE, UPGRADED_CODE } from './board-code';
import { sortedEntries, type BoardInput, type Task } from './board-model';
import type { AppEvent } from './reach';
import { digestOf } from './repair-model';

type Query = Extract<StateOperation, { op: 'query_app' }>;
type Call = Extract<StateOperation, { op: 'call_app' }>;

const ROUND_MS = 70;
/** The number of rounds with each version of the code. Every member runs each call, so a schedule has few. */
const ROUNDS = 3;
/** The longest wait for the results of a round, in intervals, and the number of attempts at each change. */
const WAITS_MAX = 8;
const TRIES = 3;
/** Most tasks span two pages of a restore. */
const PAGE_BYTES = 128;
/** A claim lapses before the next batch, after about one round, or never. */
const CLAIM_MS = [1, 80, 60_000];

/** The calls that an agent may send for a task in each state. */
const MOVES: Record<Task['state'], readonly (readonly string[])[]> = {
  open: [['claim'], ['claim', 'submit']],
  claimed: [['claim'], ['submit']],
  submitted: [['review']],
  accepted: [['post']],
};

/** Lets agents compete on the task board, while the operators deploy, upgrade, repair and remove it. */
export class AppTraffic implements Traffic<readonly AppEvent[]> {
  readonly intervalMs = ROUND_MS;
  readonly checker: ApplicationsChecker;
  private readonly sender: Sender;
  private readonly agents: readonly Identity[];
  private readonly script: Acting = this.lifecycle();
  private readonly keyedCalls: Call[] = [];
  private hasEnded = false;
  private operators: Authority | undefined;
  private reader: Acting | undefined;

  /** `log` must be registered as a listener of the cluster. */
  constructor(
    private readonly parts: TrafficParts,
    log: ClientLog,
  ) {
    const { cluster, random, hash, scheme } = parts;
    const keys = new ClientKeys(cluster.signatures, hash, () => stubKey(hash, random, scheme));
    this.agents = [keys.add(), keys.add(), keys.add()];
    this.sender = new Sender(parts);
    this.checker = new ApplicationsChecker(parts, log);
  }

  /** Replaces the single operator: deployments and removals then need the threshold. */
  addOperators(operators: Authority): void {
    this.operators = operators;
  }

  /** Adds a client that runs queries without ordering. */
  addReads(reads: UnorderedReads): void {
    this.reader = this.query(reads);
  }

  get isDone(): boolean {
    return this.hasEnded || !this.hasApplications;
  }

  get outcome(): readonly AppEvent[] {
    return [...this.checker.reached];
  }

  beforeInterval(): void {
    if (this.isDone) return;
    this.hasEnded = this.script.next().done === true;
    this.sender.round();
    this.reader?.next();
  }

  afterInterval(): void {
    this.checker.checkLog();
  }

  finish(): void {
    this.checker.checkLog();
  }

  /** A schedule with admitted clients may begin in protocol 3. */
  private get hasApplications(): boolean {
    return hadFeature(this.protocol, 'applications');
  }

  private get protocol(): number {
    return protocolOf(this.parts.cluster.history.epochs.newest.table);
  }

  private *lifecycle(): Acting {
    const { random } = this.parts;
    const deploy = { op: 'deploy_app', app: BOARD, code: FIRST_CODE, callers: 'anybody' } as const;
    yield* this.change(deploy);
    for (let round = 0; round < ROUNDS; round++) yield* this.round();
    const exported = sortedEntries(this.checker.data).map(([key, value]): AppEntry => [key, JSON.stringify(value)]);
    const mayRepair = hadFeature(this.protocol, 'appRepairs');
    yield* this.change({ ...deploy, code: UPGRADED_CODE, callers: this.agents.slice(1).map(({ id }) => id) });
    for (let round = 1; round < ROUNDS; round++) yield* this.round();
    if (mayRepair && random.chance(0.5)) yield* this.repair(exported);
    // The other schedules keep their data for the final checks, such as those of successors.
    if (random.chance(0.5)) yield* this.change({ op: 'remove_app', app: BOARD });
    if (random.chance(0.3)) yield* this.change(deploy);
  }

  /** Undoes the upgrade. A restore may lack its later pages, and then stays unfinished. */
  private *repair(exported: readonly AppEntry[]): Acting {
    const { checker, parts } = this;
    const isPaused = (): boolean => checker.repairs.pausedAt !== undefined;
    if (parts.random.chance(0.5)) yield* this.request({ op: 'pause_app', app: BOARD }, isPaused);
    yield* this.request(
      {
        op: 'rollback_app',
        app: BOARD,
        version: checker.previous?.version ?? 0,
        sha256: digestOf(parts.hash, FIRST_CODE),
      },
      () => checker.previous === undefined,
    );
    const { request, pages } = planRestore(parts.hash, BOARD, exported, PAGE_BYTES);
    yield* this.request(request, () => checker.repairs.awaited !== undefined);
    const inOrder = [...pages.values()]
      .reverse()
      .map((page) => ({ op: 'restore_app_page', app: BOARD, ...page }) as const);
    yield* this.round(parts.random.shuffled(inOrder));
    if (parts.random.chance(0.8)) yield* this.round(inOrder);
    yield* this.request({ op: 'resume_app', app: BOARD }, () => !isPaused());
    yield* this.round();
  }

  private *change(request: Extract<StateOperation, { op: 'deploy_app' | 'remove_app' }>): Acting {
    const code = request.op === 'deploy_app' ? request.code : undefined;
    yield* this.request(request, () => this.checker.deployed?.code === code);
  }

  /** Requests a change while the agents continue. Its approvals may be late or stale. */
  private *request(request: StateOperation, isApplied: () => boolean): Acting {
    for (let tried = 0; tried < TRIES && !isApplied(); tried++)
      yield* this.round(this.operators?.approve(request) ?? [request]);
  }

  /** Lets two agents act on one task at the same time, and waits for the results. */
  private *round(ofOperators: readonly StateOperation[] = []): Acting {
    const { cluster, random } = this.parts;
    const { sender } = this;
    const task = this.drawTask();
    let open = ofOperators.length === 0 ? [] : [sender.asClient(cluster.operator, ofOperators)];
    for (const agent of random.shuffled(this.agents).slice(1))
      open.push(sender.asClient(agent, this.drawRequests(task)));
    for (let waits = 0; waits < WAITS_MAX && open.length > 0; waits++) {
      for (const envelope of open) sender.repeat(envelope);
      yield;
      open = open.filter((envelope) => !cluster.requests.hasOutcome(envelope));
    }
  }

  private drawTask(): Task | undefined {
    const tasks = [...this.checker.data.values()].filter((value) => typeof value !== 'number');
    return tasks.length === 0 ? undefined : this.parts.random.pick(tasks);
  }

  private drawRequests(task: Task | undefined): StateOperation[] {
    const { random } = this.parts;
    const names = task === undefined ? ['post'] : [...random.pick(MOVES[task.state])];
    if (random.chance(0.25)) names.unshift(random.pick(['discard', 'discard', 'discard', 'overflow']));
    const calls = names.flatMap((name) => this.withRepeat({ op: 'call_app', ...this.invocation(name, task) }));
    return random.chance(0.15) ? [...calls, this.drawQuery()] : calls;
  }

  /** Gives most calls an idempotency key. Then repeats a call of any agent, sometimes with this call's input. */
  private withRepeat(call: Call): Call[] {
    const { random } = this.parts;
    if (!hadFeature(this.protocol, 'idempotencyKeys') || random.chance(0.3)) return [call];
    const keyed = { ...call, idempotency_key: `key ${this.keyedCalls.length}` };
    this.keyedCalls.push(keyed);
    const earlier = random.pick(this.keyedCalls);
    return [keyed, random.chance(0.25) ? { ...earlier, ...call } : earlier];
  }

  private drawQuery(): Query {
    return { op: 'query_app', ...this.invocation(this.parts.random.pick(['task', 'tasks']), this.drawTask()) };
  }

  private invocation(name: string, task: Task | undefined): Omit<Query, 'op'> {
    const { random } = this.parts;
    const input: BoardInput = {
      id: task?.id ?? 1,
      title: `title ${random.below(100)}`,
      claim_ms: random.pick(CLAIM_MS),
      work: `work ${random.below(100)}`,
      accept: random.chance(0.5),
    };
    return { app: BOARD, function: name, input: JSON.stringify(input) };
  }

  private *query(reads: UnorderedReads): Acting {
    for (;;) {
      const [result] = (yield* reads.read([this.drawQuery()])) ?? [];
      if (result !== undefined && !isFailure(result)) this.parts.interactions.add('unordered_app_query');
    }
  }
}
