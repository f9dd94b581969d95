import { hadFeature, utf8Bytes } from '@concordat/protocol';
import { fail, full, isFailure, type Failure } from '../results';
import { AppData, type AppParts } from './app-data';
import type { AppRecord } from './app-registry';
import { checkRollback, keepPrevious } from './app-rollback';
import type { AppRuntime } from './app-runtime';
import { defaultSandbox } from './sandbox';
import { APP_BOUNDS, appPrefix, type DeployApp, type RollbackApp } from './types';

/** Changes the code and the terms of applications (Spec §19.2, §19.7). */
export class AppDeployments {
  constructor(
    private readonly parts: AppParts,
    private readonly runtime: AppRuntime,
  ) {}

  /** Returns the record that a deployment would store. It loads the module, and changes nothing. */
  check(request: DeployApp): AppRecord | Failure {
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
    const { committee, hash } = this.runtime.basis();
    const version = request.sandbox ?? defaultSandbox(before, hadFeature(committee.table, 'sandboxVersions'));
    const program = { code, sha256: hash(utf8Bytes(code)).toHex(), ...(version > 1 && { sandbox: version }) };
    const exported = this.runtime.load(name, program);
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

  deploy(request: DeployApp): object {
    const { store, apps } = this.parts;
    const record = this.check(request);
    if (isFailure(record)) return record;
    if (hadFeature(this.runtime.basis().committee.table, 'appRepairs')) keepPrevious(apps, record);
    apps.set(record);
    store.revision++;
    return { app: apps.summaryOf(record) };
  }

  rollback(app: AppRecord, request: RollbackApp): object {
    const { store, apps } = this.parts;
    const record = checkRollback(apps, app, request);
    if (isFailure(record)) return record;
    // The module loads now, while the other members expect a delay, and not in the next call.
    this.runtime.load(app.name, record);
    // The replaced code is not kept, so a second rollback cannot bring it back.
    apps.previous.delete(app.name);
    apps.set(record);
    store.revision++;
    return { app: apps.summaryOf(record) };
  }
}
