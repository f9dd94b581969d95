import type { SwarmClient } from '../index';
import { checkOptions } from '../options/check-options';

/** The options of a health check. */
export interface ConcordatHealthOptions {
  /** How long the check waits for a quorum, in milliseconds. Default: 5,000. */
  readonly timeoutMs?: number | undefined;
}

/** The result of a health check, in the form that Terminus expects from an indicator. */
export type ConcordatHealthResult<Key extends string> = Record<
  Key,
  { readonly status: 'up' } | { readonly status: 'down'; readonly message: string }
>;

/** The key that a check reads. It does not have to exist. */
const PROBE_KEY = 'health';
const TIMEOUT_MS = 5_000;

/**
 * A health indicator for Terminus 11 or newer.
 *
 * @example
 * ```ts
 * return this.health.check([() => this.concordat.isHealthy('swarm')]);
 * ```
 */
export class ConcordatHealthIndicator {
  constructor(private readonly swarm: SwarmClient) {}

  /**
   * Reports `up` if a quorum of members answers a linearizable read of this client. One member's own health report would
   * not show that. It never rejects.
   */
  async isHealthy<Key extends string = 'concordat'>(
    key = 'concordat' as Key,
    options: ConcordatHealthOptions = {},
    ...surplus: []
  ): Promise<ConcordatHealthResult<Key>> {
    checkOptions('isHealthy', options, surplus);
    const message = await this.problem(options.timeoutMs ?? TIMEOUT_MS);
    const health = message === undefined ? { status: 'up' } : { status: 'down', message };
    return { [key]: health } as ConcordatHealthResult<Key>;
  }

  private async problem(timeoutMs: number): Promise<string | undefined> {
    try {
      await this.swarm.state.get(PROBE_KEY, { timeoutMs });
      return undefined;
    } catch (thrown) {
      const { code, message } = thrown as Error & { readonly code?: unknown };
      // The members have agreed that this restricted client may not read the key, so they work.
      return code === 'NOT_PERMITTED' ? undefined : message;
    }
  }
}
