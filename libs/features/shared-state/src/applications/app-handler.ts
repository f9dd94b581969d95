import { hasAppRepairs, hasSandboxVersions, invariant, toHex, utf8Bytes } from '@concordat/protocol';
import type { Basis } from '../callers';
import type { Caller } from '../namespaces';
import { fail, full, isFailure, type Failure } from '../results';
import type { Scope } from '../scopes/scope';
import { AppData, type AppParts } from './app-data';
import { pause, resume, runRefusal } from './app-pauses';
import { includesClient, type AppRecord } from './app-registry';
import { AppRestore } from './app-restore';
import { checkRollback, keepPrevious, previousOf } from './app-rollback';
import { CallStore } from './call-store';
import { IdempotencyRecords, type KeyedCall } from './idempotency-records';
import { SandboxFailure, type CodeRequest, type RunObserver } from './run-observer';
import { defaultSandbox, type Metered, type Program, type Sandbox } from './sandbox';
import {
  APP_BOUNDS,
  appPrefix,
  type AppOperation,
  type CallApp,
  type AppRepair,
  type DeployApp,
  type RollbackApp,
} from './types';

/** Executes the operations on applications (Spec §19.2). */
export class AppHandler {
  readonly records: IdempotencyRecords;
  /** The revision of each application's latest write since this member started. It is not part of the agreed state. */
  private readonly lastWrites = new Map<string, number>();

  constructor(
    private readonly parts: AppParts,
    private readonly basis: () => Pick<Basis, 'committee' | 'hash' | 'sandbox'>,
    private readonly observer: () => RunObserver | undefined,
  ) {
    this.records = new IdempotencyRecords(parts.store, basis().hash);
  }

  /** Returns the revision of the latest call that changed this application's data, or that of any application. */
  lastWrite(app: string | undefined): number {
    return app === undefined ? Math.max(0, ...this.lastWrites.values()) : (this.lastWrites.get(app) ?? 0);
  }

  run(caller: Caller, request: AppOperation, time: number, scope: Scope): object {
    const { apps } = this.parts;
    if (request.op === 'deploy_app') return this.deploy(request);
    if (request.op === 'list_apps')
      return { apps: apps.all.filter((app) => scope.hasApp(app)).map((app) => apps.summaryOf(app)) };
    const app = apps.get(request.app);
    if (app?.status !== 'active' || !scope.hasApp(app))
      return scope.client === undefined
        ? fail('UNKNOWN_APP', 'no_such_app', { app: request.app })
        : fail('UNKNOWN_APP', 'app_outside_scope', { app: request.app, client: scope.client });
    switch (request.op) {
      case 'get_app': {
        const version = request.previous === true ? previousOf(apps, app) : app;
        if (isFailure(version)) return version;
        return { app: { ...apps.detailsOf(version, scope.client !== undefined), ...this.records.quota.usageOf(app) } };
      }
      case 'rollback_app':
        return this.rollback(app, request);
      case 'pause_app':
        pause(this.parts, app.name, caller.id);
        return { app: apps.summaryOf(app) };
      case 'resume_app':
        resume(this.parts, app.name);
        return { app: apps.summaryOf(app) };
      case 'restore_app':
        return new AppRestore(this.parts, app).begin(request) ?? { app: apps.summaryOf(app) };
      case 'restore_app_page':
        return new AppRestore(this.parts, app).write(this.basis().hash, request);
      case 'remove_app':
        apps.set({ ...app, status: 'removed', code: '' });
        return { more: this.deleteData(app.name) };
      case 'query_app':
        return this.invoke(app, caller, request, undefined);
      case 'call_app':
        if (includesClient(app.callers, caller.id)) return this.call(app, caller, request, time);
        return caller.id === ''
          ? fail('NOT_PERMITTED', 'app_needs_key', { app: app.name })
          : fail('NOT_PERMITTED', 'not_app_caller', { app: app.name, client: caller.id });
    }
  }

  /** Executes a call or query, and reports its result to the observer. */
  observed(request: CodeRequest, scope: Scope, execute: () => object): object {
    const { store, apps } = this.parts;
    const stepsBefore = store.steps;
    const outcome = execute();
    const app = apps.get(request.app);
    // Public metrics must not tell a restricted client that it has guessed the name of a hidden application.
    const isVisible = app !== undefined && scope.hasApp(app);
    if (!isVisible) return outcome;
    this.observer()?.onResult?.({
      app,
      kind: request.op === 'call_app' ? 'call' : 'query',
      steps: store.steps - stepsBefore,
      error: isFailure(outcome) ? outcome.error : undefined,
    });
    return outcome;
  }

  /** Deletes one more page of a removed application's keys. Returns true if the state has changed. */
  continueRemoval(): boolean {
    const { apps } = this.parts;
    const removed = apps.size === 0 ? undefined : apps.all.find(({ status }) => status === 'removed');
    if (removed !== undefined) this.deleteData(removed.name);
    return removed !== undefined;
  }

  /** Returns the record that a deployment would store. It loads the module, and changes nothing. */
  checkDeploy(request: DeployApp): AppRecord | Failure {
    const { app: name, code, callers, readers = [], quota_bytes: quotaBytes } = request;
    const { store, apps } = this.parts;
    const before = apps.get(name);
    if (before?.status === 'removed') return fail('CONFLICT', 'app_being_removed', { app: name });
    if (before === undefined) {
      if (apps.size >= APP_BOUNDS.applications) return full('applications', APP_BOUNDS.applications);
      // Operators can write any key. Such a key may have a lease, or a value that is not JSON.
      if (!new AppData(this.parts, name).isEmpty)
        return fail('CONFLICT', 'app_keys_exist', { prefix: appPrefix(name) });
    }
    const { committee, hash } = this.basis();
    const version = request.sandbox ?? defaultSandbox(before, hasSandboxVersions(committee.table));
    const program = { code, sha256: toHex(hash(utf8Bytes(code))), ...(version > 1 && { sandbox: version }) };
    const exported = this.load(name, program);
    if (isFailure(exported)) return exported;
    return {
      name,
      status: 'active',
      version: (before?.version ?? 0) + 1,
      created: before?.created ?? store.revision + 1,
      ...program,
      calls: exported.calls,
      queries: exported.queries,
      callers,
      readers,
      quota_bytes: quotaBytes ?? APP_BOUNDS.defaultQuotaBytes,
      ...(request.lone_pause === true && { lone_pause: true }),
    };
  }

  /** Returns a failure if the request would fail now. It changes nothing. */
  checkRepair(request: AppRepair): object | undefined {
    const app = this.parts.apps.get(request.app);
    if (app?.status !== 'active') return fail('UNKNOWN_APP', 'no_such_app', { app: request.app });
    if (request.op === 'rollback_app') return checkRollback(this.parts.apps, app, request);
    return request.op === 'restore_app' ? new AppRestore(this.parts, app).lackOfRoom(request) : undefined;
  }

  private rollback(app: AppRecord, request: RollbackApp): object {
    const { store, apps } = this.parts;
    const record = checkRollback(apps, app, request);
    if (isFailure(record)) return record;
    // The module loads now, while the other members expect a delay, and not in the next call.
    this.load(app.name, record);
    // The replaced code is not kept, so a second rollback cannot bring it back.
    apps.previous.delete(app.name);
    apps.set(record);
    store.revision++;
    return { app: apps.summaryOf(record) };
  }

  private deploy(request: DeployApp): object {
    const { store, apps } = this.parts;
    const record = this.checkDeploy(request);
    if (isFailure(record)) return record;
    if (hasAppRepairs(this.basis().committee.table)) keepPrevious(apps, record);
    apps.set(record);
    store.revision++;
    return { app: apps.summaryOf(record) };
  }

  /** A repeat returns its first result, whatever has happened to the code and the data since. */
  private call(app: AppRecord, caller: Caller, request: CallApp, time: number): object {
    const keyed = this.records.identify(app, caller, request, time);
    return (keyed && this.records.resultOf(keyed)) ?? this.invoke(app, caller, request, time, keyed);
  }

  /** Runs a call, or a query if `time` is undefined. */
  private invoke(
    app: AppRecord,
    { id }: Caller,
    request: CodeRequest,
    time: number | undefined,
    keyed?: KeyedCall,
  ): object {
    const { store } = this.parts;
    const { function: name, input = '{}' } = request;
    const kind = time === undefined ? 'queries' : 'calls';
    const stopped = runRefusal(this.parts, app.name, kind);
    if (stopped !== undefined) return stopped;
    if (!app[kind].includes(name)) return fail('UNKNOWN_APP', 'no_such_function', { app: app.name, name, kind });
    const data = new AppData(this.parts, app.name);
    const callStore = new CallStore(data, kind === 'calls');
    const call = { kind, name, input, caller: id === '' ? null : id, ...(time !== undefined && { time }) } as const;
    const stepsBefore = store.steps;
    const onEnd = this.observer()?.onRun(request, app.sha256);
    const outcome = this.metered(app.name, (sandbox) => sandbox.run(app, call, callStore, this.observer()?.onLog));
    store.steps += callStore.steps;
    onEnd?.(store.steps - stepsBefore);
    if (isFailure(outcome)) return outcome;
    const commit = (): Failure | undefined => this.commit(app, data, callStore);
    return (keyed === undefined ? commit() : this.records.add(keyed, outcome.output, commit)) ?? outcome;
  }

  private commit(app: AppRecord, data: AppData, callStore: CallStore): Failure | undefined {
    if (callStore.writes.size === 0) return undefined;
    const refusal = data.commit(callStore.writes, app.quota_bytes);
    this.lastWrites.set(app.name, this.parts.store.revision);
    return refusal;
  }

  /** Loads the deployed modules, so that no batch has to wait for that. It changes nothing. */
  preload(): void {
    const { sandbox } = this.basis();
    const deployed = this.parts.apps.all.filter(({ status }) => status === 'active');
    sandbox?.retain?.(deployed);
    for (const app of deployed) {
      try {
        sandbox?.inspect(app);
      } catch (cause) {
        // The member keeps running until a batch needs the sandbox.
        return this.observer()?.onFailure(new SandboxFailure(app.name, cause));
      }
    }
  }

  private load(name: string, program: Program): ReturnType<Sandbox['inspect']>['outcome'] {
    return this.metered(name, (sandbox) => {
      sandbox.retain?.(this.parts.apps.all);
      return sandbox.inspect(program, this.observer()?.onLog);
    });
  }

  private metered<Outcome>(app: string, run: (sandbox: Sandbox) => Metered<Outcome>): Outcome | Failure {
    const { sandbox } = this.basis();
    invariant(sandbox !== undefined, 'a state with applications needs a sandbox');
    try {
      const { outcome, instructions } = run(sandbox);
      this.parts.store.steps += Math.ceil(instructions / APP_BOUNDS.instructionsPerStep);
      return outcome;
    } catch (cause) {
      const failure = new SandboxFailure(app, cause);
      this.observer()?.onFailure(failure);
      throw failure;
    }
  }

  /** Deletes one page of keys, and the application's record with its last key. Returns true if keys remain. */
  private deleteData(name: string): boolean {
    if (new AppData(this.parts, name).deletePage()) return true;
    this.parts.apps.delete(name);
    this.lastWrites.delete(name);
    return false;
  }
}
