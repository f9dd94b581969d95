import type { Caller } from '../namespaces';
import { fail, isFailure, type Failure } from '../results';
import type { Scope } from '../scopes/scope';
import { AppData, type AppParts } from './app-data';
import { runRefusal } from './app-pauses';
import type { AppRecord } from './app-registry';
import type { AppRuntime } from './app-runtime';
import { CallStore } from './call-store';
import { IdempotencyRecords, type KeyedCall } from './idempotency-records';
import type { CodeRequest } from './run-observer';
import type { CallApp } from './types';

/** Runs the calls and queries of applications (Spec §19.3). */
export class AppInvocations {
  readonly records: IdempotencyRecords;
  /** The revision of each application's latest write since this member started. It is not part of the agreed state. */
  private readonly lastWrites = new Map<string, number>();

  constructor(
    private readonly parts: AppParts,
    private readonly runtime: AppRuntime,
  ) {
    this.records = new IdempotencyRecords(parts.store, runtime.basis().hash);
  }

  /** Returns the revision of the latest call that changed this application's data, or that of any application. */
  lastWrite(app: string | undefined): number {
    return app === undefined ? Math.max(0, ...this.lastWrites.values()) : (this.lastWrites.get(app) ?? 0);
  }

  onRemoved(app: string): void {
    this.lastWrites.delete(app);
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
    this.runtime.observer()?.onResult?.({
      app,
      kind: request.op === 'call_app' ? 'call' : 'query',
      steps: store.steps - stepsBefore,
      error: isFailure(outcome) ? outcome.error : undefined,
    });
    return outcome;
  }

  /** A repeat returns its first result, whatever has happened to the code and the data since. */
  call(app: AppRecord, caller: Caller, request: CallApp, time: number): object {
    const keyed = this.records.identify(app, caller, request, time);
    return (keyed && this.records.resultOf(keyed)) ?? this.invoke(app, caller, request, time, keyed);
  }

  /** Runs a call, or a query if `time` is undefined. */
  invoke(app: AppRecord, { id }: Caller, request: CodeRequest, time: number | undefined, keyed?: KeyedCall): object {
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
    const onEnd = this.runtime.observer()?.onRun(request, app.sha256);
    const outcome = this.runtime.metered(app.name, (sandbox) =>
      sandbox.run(app, call, callStore, this.runtime.observer()?.onLog),
    );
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
}
