import { APP_BOUNDS, type AppDetails, type AppSummary, type RestorePage } from '@concordat/shared-state';
import { checkOptions } from '../options/check-options';
import { callOptionsOf, type Channel, order } from '../state/channel';
import { StateError } from '../state/state-error';
import type { CallOptions } from '../state/types';
import type { DeployOptions } from './types';

/**
 * The deployed applications, available as `swarm.apps`. The writes need the genesis and an operator key. With an
 * operator threshold, a write counts as one approval, and rejects with `APPROVALS_PENDING` until the change has enough.
 *
 * @example
 * await swarm.apps.deploy('echo', 'export const queries = { echo: (input) => input };', { callers: 'anybody' });
 */
export class SwarmApps {
  constructor(private readonly channel: Pick<Channel, 'execute' | 'timeoutMs'>) {}

  /**
   * Deploys the text of one ES module, or replaces an application's code and terms. Its data stays. Rejects with
   * `CHANGE_REFUSED` if omitting `quotaBytes` would raise the quota, or omitting `lonePause` would end that right.
   */
  async deploy(name: string, code: string, options: DeployOptions, ...surplus: []): Promise<AppSummary> {
    checkOptions('apps.deploy', options, surplus);
    // If a JavaScript program omits the options, the error names the missing `callers`.
    const { callers, readers, quotaBytes, sandbox, lonePause, ...limits } = { ...options };
    const request = { op: 'deploy_app', app: name, code, callers, readers, quota_bytes: quotaBytes, sandbox } as const;
    const pauseTerm = lonePause === false ? undefined : lonePause;
    if (quotaBytes === undefined || lonePause === undefined) await this.refuseWeakening(name, { ...options });
    return (await order(this.channel, { ...request, lone_pause: pauseTerm }, limits)).app;
  }

  private async refuseWeakening(name: string, options: DeployOptions): Promise<void> {
    const before = await this.get(name, callOptionsOf(options)).catch((thrown: unknown) => {
      if (thrown instanceof StateError && thrown.code === 'UNKNOWN_APP') return undefined;
      throw thrown;
    });
    if (before === undefined) return;
    const raisesQuota = options.quotaBytes === undefined && before.quota_bytes < APP_BOUNDS.defaultQuotaBytes;
    const omitted = [
      ...(raisesQuota ? [`quotaBytes: ${before.quota_bytes}`] : []),
      ...(options.lonePause === undefined && before.lone_pause === true ? ['lonePause: true'] : []),
    ];
    if (omitted.length > 0)
      throw new StateError(
        'CHANGE_REFUSED',
        `nothing was deployed, because ${name} would lose these omitted terms: ${omitted.join(', ')}. Pass them, or their new values`,
      );
  }

  /**
   * Deploys the previous code again, in its version of the sandbox. The terms and the data stay. Rejects with `CONFLICT`
   * if there is no previous code, as after a rollback.
   */
  async rollback(name: string, options: CallOptions = {}, ...surplus: []): Promise<AppSummary> {
    checkOptions('apps.rollback', options, surplus);
    const { version, sha256 } = await this.get(name, { ...options, previous: true });
    return (await order(this.channel, { op: 'rollback_app', app: name, version, sha256 }, options)).app;
  }

  /** Makes calls fail with `HALTED`. One operator suffices if the terms have `lonePause`. */
  async pause(name: string, options: CallOptions = {}, ...surplus: []): Promise<AppSummary> {
    checkOptions('apps.pause', options, surplus);
    return (await order(this.channel, { op: 'pause_app', app: name }, options)).app;
  }

  /** Ends a pause. */
  async resume(name: string, options: CallOptions = {}, ...surplus: []): Promise<AppSummary> {
    checkOptions('apps.resume', options, surplus);
    return (await order(this.channel, { op: 'resume_app', app: name }, options)).app;
  }

  /** For `concordat app restore` only. This is not public API. Resolves with the digest of the next page, or null. */
  async sendPage(name: string, page: RestorePage, options: CallOptions): Promise<string | null> {
    return (await order(this.channel, { op: 'restore_app_page', app: name, ...page }, options)).next;
  }

  /**
   * Removes an application, and deletes its data in steps of 1,000 keys. `timeoutMs` applies to each step. If a later
   * step fails, the application stays removed, and the swarm's next writes delete the rest.
   */
  async remove(name: string, options: CallOptions = {}, ...surplus: []): Promise<void> {
    checkOptions('apps.remove', options, surplus);
    let { more } = await order(this.channel, { op: 'remove_app', app: name }, options);
    while (more) {
      // Every write continues the deletion, and this write has no other effect.
      await order(this.channel, { op: 'renew', leases: [] }, options);
      more = (await this.list(callOptionsOf(options))).some((app) => app.name === name && app.status === 'removed');
    }
  }

  /** Lists the applications, sorted by name. */
  async list(options: CallOptions = {}, ...surplus: []): Promise<readonly AppSummary[]> {
    checkOptions('apps.list', options, surplus);
    return (await order(this.channel, { op: 'list_apps' }, options)).apps;
  }

  /**
   * Reads an application with its code and permissions. Rejects with `UNKNOWN_APP` if it is not deployed. With `previous`,
   * the version, code and functions are those to which a rollback returns.
   */
  async get(
    name: string,
    options: CallOptions & { readonly previous?: true } = {},
    ...surplus: []
  ): Promise<AppDetails> {
    checkOptions('apps.get', options, surplus);
    const { previous, ...limits } = options;
    return (await order(this.channel, { op: 'get_app', app: name, previous }, limits)).app;
  }
}
