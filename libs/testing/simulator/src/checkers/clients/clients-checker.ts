import { sharedStateModule } from '@concordat/modules';
import { canonicalJson, utf8Text, type MemberIndex, type Sequence } from '@concordat/protocol';
import type { StateView } from '@concordat/shared-state';
import type { ClientKeys } from '../../clients/client-keys';
import type { ClientLog } from '../../clients/client-log';
import type { ClientEvent } from '../../clients/reach';
import { replay } from '../../reads/replay';
import type { MixedEvent } from '../../workloads/reach';
import type { Cluster } from '../../world/cluster';
import { SWARM } from '../locks';
import { ClientModel, type Findings } from './model';
import { checkReports, reportsOf } from './reports';
import { RequestChecker } from './request-checker';
import { checkSuccessors } from './successors';

const TEXT_SHOWN = 400;
/** Few leases and locks remain in the final state, so successors also start from the state at this interval of sequences. */
const SUCCESSOR_INTERVAL = 16;

const textOf = (value: unknown): string =>
  typeof value === 'number' || value === undefined ? String(value) : canonicalJson(value);

/** What a node reported after a sequence. */
interface Sample {
  readonly member: MemberIndex;
  readonly reports: object;
  readonly restored: ReturnType<ClientLog['restored']['get']>;
}

/**
 * Checks admitted clients and quotas (Spec §17). The checks need the tree after each request, so they run on a replay of
 * the log. The members' results and reports must equal those of the replay, which never restarts.
 */
export class ClientsChecker implements Findings {
  readonly reached = new Set<ClientEvent | MixedEvent>();
  private readonly model: ClientModel;
  private readonly requests: RequestChecker;
  /** The samples by epoch and sequence. */
  private readonly samples = new Map<string, Sample[]>();
  private place = '';

  constructor(
    private readonly cluster: Cluster,
    keys: ClientKeys,
    private readonly log: ClientLog,
  ) {
    this.model = new ClientModel(cluster.committee.table);
    this.requests = new RequestChecker(this.model, this, keys, cluster.signatures.basis.hash);
  }

  /** The accounts that have created an item. */
  get holders(): ReadonlySet<string> {
    return this.requests.quotas.holders;
  }

  reach(event: ClientEvent | MixedEvent): void {
    this.reached.add(event);
  }

  expect(rule: string, subject: string, found: unknown, expected: unknown, member = SWARM): void {
    if (found === expected || this.cluster.failed || textOf(found) === textOf(expected)) return;
    const values = [found, expected].map((value) => textOf(value).slice(0, TEXT_SHOWN)).join(', but must be ');
    this.cluster.blame(rule, member, `${subject} is ${values}, at ${this.place}`);
  }

  /** Records what each running correct node reports now. */
  sample(): void {
    const { cluster, log, samples } = this;
    for (const { index, engine } of cluster.correctMembers) {
      if (engine === undefined) continue;
      const { epoch, executed } = engine.state();
      const position = `${epoch}/${log.blocks.filter(({ sequence }) => sequence <= executed).at(-1)?.sequence ?? 0}`;
      const others = samples.get(position) ?? [];
      const restored = log.restored.get(index);
      if (others.some((each) => each.member === index && each.restored === restored)) continue;
      samples.set(position, [
        ...others,
        { member: index, restored, reports: reportsOf(engine.moduleView(sharedStateModule)) },
      ]);
    }
  }

  finish(): void {
    const { cluster, model, requests } = this;
    const wasActive = model.isActive;
    let wasEmptyAtUpgrade = true;
    for (const { state, time, sequence, executed, isBeforeWrite } of replay(cluster, this.log.blocks)) {
      if (cluster.failed) return;
      if (sequence === 0) continue;
      const committee = cluster.history.epochs.at(sequence as Sequence);
      model.table = committee.table;
      model.time = time;
      if (!model.isActive) wasEmptyAtUpgrade = state.revision === 0;
      this.place = `sequence ${sequence}`;
      if (isBeforeWrite === true) {
        this.place += ', before its first write';
        requests.checkCleanup(state);
        continue;
      }
      if (executed === undefined) {
        const next = this.log.blocks.find((block) => block.sequence > sequence)?.sequence ?? Infinity;
        const interval = model.table.checkpointInterval;
        requests.endBatch(Math.ceil(sequence / interval) * interval < next, state);
        this.checkBatch(state, sequence);
        if (sequence % SUCCESSOR_INTERVAL === 0 || next === Infinity)
          checkSuccessors(
            model,
            this,
            { ...cluster.signatures.basis, committee },
            { limits: state.limits, census: requests.census },
          );
        continue;
      }
      const { request, result } = executed;
      this.place += `: ${request.envelope.signerKey} ${utf8Text(request.value).slice(0, TEXT_SHOWN)}`;
      // The replay has no real member table, so its results of changes differ.
      if (result !== undefined && !('status' in result))
        this.expect('client-replay', "the members' result", request.result, result);
      requests.check(executed, state);
    }
    if (!wasActive && model.clients.size > 0)
      this.reach(wasEmptyAtUpgrade ? 'admitted_after_empty_upgrade' : 'admitted_after_upgrade');
  }

  private checkBatch(state: StateView, sequence: number): void {
    const { model } = this;
    if (!model.isActive) return;
    checkReports(model, this, state, this.requests.census);
    const samples = this.samples.get(`${model.table.epoch}/${sequence}`);
    if (samples === undefined) return;
    const expected = reportsOf(state);
    for (const { member, reports, restored } of samples) {
      this.expect('client-replay', 'its report of clients and quotas', reports, expected, member);
      if (restored !== undefined && [...model.clients.values()].some(({ revision }) => revision <= restored.revision))
        this.reach(`compared_after_${restored.by}`);
    }
  }
}
