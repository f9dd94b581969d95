import type { Caller } from '../namespaces';
import { fail, isFailure } from '../results';
import type { Scope } from '../scopes/scope';
import { AppData, type AppParts } from './app-data';
import { AppDeployments } from './app-deployments';
import { AppInvocations } from './app-invocations';
import { pause, resume } from './app-pauses';
import { includesClient } from './app-registry';
import { AppRestore } from './app-restore';
import { checkRollback, previousOf } from './app-rollback';
import { AppRuntime } from './app-runtime';
import type { AppOperation, AppRepair } from './types';

/** Finds the application of a request, checks the caller's access, and executes the operation (Spec §19.2). */
export class AppHandler {
  readonly runtime: AppRuntime;
  readonly deployments: AppDeployments;
  readonly invocations: AppInvocations;

  constructor(
    private readonly parts: AppParts,
    basis: AppRuntime['basis'],
    observer: AppRuntime['observer'],
  ) {
    this.runtime = new AppRuntime(parts, basis, observer);
    this.deployments = new AppDeployments(parts, this.runtime);
    this.invocations = new AppInvocations(parts, this.runtime);
  }

  run(caller: Caller, request: AppOperation, time: number, scope: Scope): object {
    const { apps } = this.parts;
    if (request.op === 'deploy_app') return this.deployments.deploy(request);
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
        return {
          app: {
            ...apps.detailsOf(version, scope.client !== undefined),
            ...this.invocations.records.quota.usageOf(app),
          },
        };
      }
      case 'rollback_app':
        return this.deployments.rollback(app, request);
      case 'pause_app':
        pause(this.parts, app.name, caller.id);
        return { app: apps.summaryOf(app) };
      case 'resume_app':
        resume(this.parts, app.name);
        return { app: apps.summaryOf(app) };
      case 'restore_app':
        return new AppRestore(this.parts, app).begin(request) ?? { app: apps.summaryOf(app) };
      case 'restore_app_page':
        return new AppRestore(this.parts, app).write(this.runtime.basis().hash, request);
      case 'remove_app':
        apps.set({ ...app, status: 'removed', code: '' });
        return { more: this.deleteData(app.name) };
      case 'query_app':
        return this.invocations.invoke(app, caller, request, undefined);
      case 'call_app':
        if (includesClient(app.callers, caller.id)) return this.invocations.call(app, caller, request, time);
        return caller.id === ''
          ? fail('NOT_PERMITTED', 'app_needs_key', { app: app.name })
          : fail('NOT_PERMITTED', 'not_app_caller', { app: app.name, client: caller.id });
    }
  }

  /** Deletes one more page of a removed application's keys. Returns true if the state has changed. */
  continueRemoval(): boolean {
    const { apps } = this.parts;
    const removed = apps.size === 0 ? undefined : apps.all.find(({ status }) => status === 'removed');
    if (removed !== undefined) this.deleteData(removed.name);
    return removed !== undefined;
  }

  /** Returns a failure if the request would fail now. It changes nothing. */
  checkRepair(request: AppRepair): object | undefined {
    const app = this.parts.apps.get(request.app);
    if (app?.status !== 'active') return fail('UNKNOWN_APP', 'no_such_app', { app: request.app });
    if (request.op === 'rollback_app') return checkRollback(this.parts.apps, app, request);
    return request.op === 'restore_app' ? new AppRestore(this.parts, app).lackOfRoom(request) : undefined;
  }

  /** Deletes one page of keys, and the application's record with its last key. Returns true if keys remain. */
  private deleteData(name: string): boolean {
    if (new AppData(this.parts, name).deletePage()) return true;
    this.parts.apps.delete(name);
    this.invocations.onRemoved(name);
    return false;
  }
}
