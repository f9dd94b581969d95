import { sharedStateModule } from '@concordat/modules';
import { utf8Text } from '@concordat/protocol';
import { appPrefix, isFailure, type DeployApp, type Result, type StateOperation } from '@concordat/shared-state';
import { BOARD, FIRST_CODE } from '../applications/board-code';
import {
  predict,
  sortedEntries,
  type BoardCall,
  type BoardInput,
  type Prediction,
  type Task,
} from '../applications/board-model';
import type { AppEvent } from '../applications/reach';
import { digestOf, RepairModel } from '../applications/repair-model';
import type { ClientLog } from '../clients/client-log';
import { requestInChange, resultOfChange } from '../operators/authority';
import { requestsIn, type OrderedRequest } from '../state/executed-requests';
import type { TrafficParts } from '../workloads/traffic';
import { SWARM } from './locks';

const PREFIX = appPrefix(BOARD);
const OF_UPGRADE: readonly string[] = ['discard', 'overflow'];
/** The failures that the checker of admitted clients verifies, and those that the operators' checker verifies. */
const OF_CLIENTS: readonly string[] = ['NOT_ADMITTED', 'ENVELOPE_FULL'];
const OF_OPERATORS: readonly string[] = ['NOT_PERMITTED', 'THRESHOLD_REQUIRED'];

const CHANGES = [
  'deploy_app',
  'remove_app',
  'rollback_app',
  'pause_app',
  'resume_app',
  'restore_app',
  'restore_app_page',
] as const;
type Change = Extract<StateOperation, { op: (typeof CHANGES)[number] }>;

const isChange = (request: StateOperation): request is Change => CHANGES.some((op) => op === request.op);
const errorOf = (result: Result): string => (isFailure(result) ? result.error : 'none');

/**
 * Follows the log with a model of the task board (Spec §19):
 *
 * - `app-result`: each change, call and ordered query has the model's result. A repeat has its first result.
 * - `app-data`: each correct member has the model's keys and values.
 */
export class ApplicationsChecker {
  readonly reached = new Set<AppEvent>();
  readonly data = new Map<string, Task | number>();
  deployed: DeployApp | undefined;
  previous: { readonly version: number; readonly code: string } | undefined;
  repairs = new RepairModel();
  private version = 0;
  /** The data as text after each revision that changed it, newest first. */
  private readonly history = [{ revision: 0, text: '' }];
  /** The successful calls, by caller and idempotency key. */
  private readonly keyedCalls = new Map<string, { readonly content: string; readonly result: Result }>();
  private checkedBlocks = 0;
  /** Only the call `overflow` costs enough for a batch to reach a work limit (Spec §19.5). */
  private batchHasOverflow = false;

  constructor(
    private readonly parts: Pick<TrafficParts, 'cluster' | 'hash' | 'stateChecker' | 'interactions'>,
    private readonly log: ClientLog,
  ) {}

  /** Checks the new blocks of the log, and then the running members. */
  checkLog(): void {
    const { cluster } = this.parts;
    for (const block of this.log.blocks.slice(this.checkedBlocks)) {
      this.batchHasOverflow = false;
      for (const request of requestsIn(block)) this.checkRequest(request, block.logTime);
    }
    this.checkedBlocks = this.log.blocks.length;
    for (const { index, engine } of cluster.correctMembers) {
      if (engine === undefined) continue;
      const view = engine.moduleView(sharedStateModule);
      const { entries } = view.list({ prefix: PREFIX });
      const found = entries.map(({ key, value }) => `${key}=${value}`).join();
      const expected = this.history.find(({ revision }) => revision <= view.revision)?.text ?? '';
      if (found !== expected)
        cluster.blame('app-data', index, `revision ${view.revision} has [${found}], but must have [${expected}]`);
      const restored = this.log.restored.get(index);
      if (restored !== undefined && entries.some(({ revision }) => revision <= restored.revision))
        this.reached.add(`compared_after_${restored.by}`);
    }
  }

  private checkRequest({ envelope, value, result: logged }: OrderedRequest, time: number): void {
    const { cluster, interactions } = this.parts;
    if (logged === undefined || (cluster.options.admittedClients && OF_CLIENTS.includes(errorOf(logged)))) return;
    const sent = JSON.parse(utf8Text(value)) as StateOperation;
    const request = requestInChange(sent) ?? sent;
    const result = request === sent ? logged : resultOfChange(logged);
    if (result === undefined) return;
    if (request.op === 'call_app' || request.op === 'query_app') {
      if (this.batchHasOverflow && errorOf(result) === 'ENVELOPE_FULL') return;
      this.batchHasOverflow ||= errorOf(result) === 'APP_LIMIT';
      const input = JSON.parse(request.input ?? '{}') as BoardInput;
      const call = { name: request.function, input, caller: envelope.signerKey.slice(2), time };
      const refusal = this.refusalOf(request.op, call);
      const key = request.op === 'call_app' ? request.idempotency_key : undefined;
      const isPermitted = refusal === undefined || refusal.event === 'unknown_function' || refusal.error === 'HALTED';
      if (key !== undefined && isPermitted && this.checkRepeat(key, call, result)) return;
      this.compare(JSON.stringify(call), result, refusal ?? predict(this.data, call));
    } else if (isChange(request)) {
      if (cluster.options.operators && request === sent && OF_OPERATORS.includes(errorOf(result))) return;
      const approvedAt = sent.op === 'approve_change' ? sent.revision : undefined;
      this.compare(request.op, result, this.change(request, result.revision, approvedAt));
      if (request !== sent && !isFailure(result) && request.op !== 'restore_app_page')
        interactions.add(`approved_${request.op}`);
    }
  }

  /** Returns false if the key is new, so that the call must run. */
  private checkRepeat(key: string, { caller, name, input }: BoardCall, result: Result): boolean {
    const id = `${caller} ${key}`;
    const content = JSON.stringify([name, input]);
    const first = this.keyedCalls.get(id);
    if (first === undefined) {
      if (!isFailure(result)) this.keyedCalls.set(id, { content, result });
      return false;
    }
    const found = JSON.stringify(result);
    if (first.content !== content) this.compare(id, result, { error: 'KEY_REUSED', event: 'key_reused' });
    else if (found === JSON.stringify(first.result)) this.reached.add('repeated');
    else this.parts.cluster.blame('app-result', SWARM, `${id} returned ${found}, not ${JSON.stringify(first.result)}`);
    return true;
  }

  private refusalOf(op: 'call_app' | 'query_app', { name, caller }: BoardCall): Prediction | undefined {
    if (this.deployed === undefined) return { error: 'UNKNOWN_APP', event: 'unknown_app' };
    const { callers, code } = this.deployed;
    if (op === 'call_app' && callers !== 'anybody' && !callers.includes(caller))
      return { error: 'NOT_PERMITTED', event: 'unlisted_caller' };
    const halted = this.repairs.refusalOf(op);
    if (halted !== undefined) return halted;
    if (code === FIRST_CODE && OF_UPGRADE.includes(name)) return { error: 'UNKNOWN_APP', event: 'unknown_function' };
    return undefined;
  }

  private change(request: Change, revision: number, approvedAt: number | undefined): Prediction {
    const { deployed, previous, repairs } = this;
    if (request.op === 'deploy_app') return this.deploy(request);
    if (deployed === undefined)
      return { error: request.op === 'resume_app' && approvedAt !== undefined ? 'CHANGE_REFUSED' : 'UNKNOWN_APP' };
    switch (request.op) {
      case 'remove_app':
        return this.remove();
      case 'rollback_app':
        if (previous?.version !== request.version || digestOf(this.parts.hash, previous.code) !== request.sha256)
          return { error: 'CONFLICT' };
        this.deployed = { ...deployed, code: previous.code };
        this.previous = undefined;
        this.version++;
        return { event: 'rolled_back' };
      case 'pause_app':
        repairs.pausedAt ??= revision;
        return {};
      case 'resume_app':
        return repairs.resume(approvedAt);
      case 'restore_app':
        return repairs.restore(request.digest);
      case 'restore_app_page':
        return repairs.page(this.parts.hash, this.data, request);
    }
  }

  private deploy(request: DeployApp): Prediction {
    const before = this.deployed;
    if (before !== undefined && before.code !== request.code)
      this.previous = { version: this.version, code: before.code };
    this.deployed = request;
    this.version++;
    if (before === undefined)
      return { event: this.reached.has('removed_with_data') ? 'deployed_after_removal' : 'deployed' };
    return before.code !== request.code && this.data.size > 0 ? { event: 'upgraded_with_data' } : {};
  }

  private remove(): Prediction {
    this.deployed = this.previous = undefined;
    this.version = 0;
    this.repairs = new RepairModel();
    this.keyedCalls.clear();
    const writes = Object.fromEntries(sortedEntries(this.data).map(([key]) => [key, undefined]));
    return this.data.size > 0 ? { writes, event: 'removed_with_data' } : {};
  }

  private compare(request: string, result: Result, prediction: Prediction): void {
    const { output, writes, deletedBefore = [], error = 'none', message = '', event } = prediction;
    const found = JSON.stringify(result);
    const hasOutput = ('output' in result ? result.output : undefined) === JSON.stringify(output);
    if (errorOf(result) !== error || !hasOutput || !found.includes(message))
      this.parts.cluster.blame('app-result', SWARM, `${request} returned ${found}, not ${JSON.stringify(prediction)}`);
    if (event !== undefined) this.reached.add(event);
    for (const key of deletedBefore) this.write({ [key]: undefined }, result.revision - 1);
    if (writes !== undefined) this.write(writes, result.revision);
  }

  private write(writes: NonNullable<Prediction['writes']>, revision: number): void {
    for (const [key, value] of Object.entries(writes)) {
      if (value === undefined) this.data.delete(key);
      else this.data.set(key, value);
      this.parts.stateChecker.expectWrite({
        revision,
        key: PREFIX + key,
        ...(value !== undefined && { value: JSON.stringify(value) }),
      });
    }
    const entries = sortedEntries(this.data).map(([key, value]) => `${PREFIX}${key}=${JSON.stringify(value)}`);
    this.history.unshift({ revision, text: entries.join() });
  }
}
