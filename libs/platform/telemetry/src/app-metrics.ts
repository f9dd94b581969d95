import { dropOldest } from '@concordat/protocol';
import { APP_BOUNDS, type AppIdentity, type AppResult } from '@concordat/shared-state';
import { Counter } from 'prom-client';
import { type Meters } from './meters';

const KINDS = ['call', 'query'] as const;
const ERRORS = ['APP_ERROR', 'APP_LIMIT', 'STATE_FULL', 'other'] as const;
/** A scrape drops the totals of removed applications. This limit applies to a member that is never scraped. */
const TOTALS_MAX = 32 * APP_BOUNDS.applications;

type Totals = Record<(typeof KINDS)[number] | (typeof ERRORS)[number] | 'steps', number>;

const noTotals = (): Totals => ({ call: 0, query: 0, steps: 0, APP_ERROR: 0, APP_LIMIT: 0, STATE_FULL: 0, other: 0 });

/** Creates a member's metrics for applications. The label is not `app`, which scrapers in Kubernetes often set. */
export function createAppMetrics({ registry }: Pick<Meters, 'registry'>) {
  const counter = (name: string, help: string, ...labels: string[]): Counter =>
    new Counter({ name, help, labelNames: ['application', ...labels], registers: [registry] });
  const calls = counter(
    'app_calls_total',
    'Calls and queries of each deployed application that this member executed, including failed ones.',
    'kind',
  );
  const failures = counter(
    'app_failures_total',
    'Failed calls and queries of each application. `STATE_FULL` includes its quota, and `other` counts refusals such as an unknown function.',
    'error',
  );
  const steps = counter('app_steps_total', "The work of each application's calls and queries, in steps.");

  /** By the revision of the first deployment. They are plain numbers, because prom-client hashes labels on each use. */
  let totals = new Map<number, Totals>();
  let aliases: ReadonlyMap<string, number> = new Map();

  return {
    count(result: AppResult): void {
      const own = totals.get(result.app.created) ?? noTotals();
      own[result.kind]++;
      own.steps += result.steps;
      if (result.error !== undefined) own[ERRORS.find((error) => error === result.error) ?? 'other']++;
      totals.set(result.app.created, own);
      dropOldest(totals, TOTALS_MAX);
    },
    /** Replaces each name in a scrape. A position would move a counter to another series after a deployment. */
    withoutNames(body: string): string {
      return body.replaceAll(
        /\bapplication="([^"]*)"/g,
        (_, name: string) => `application="#${aliases.get(name) ?? 0}"`,
      );
    },
    /** Replaces all series, so that exactly the deployed applications have some. */
    sample(deployed: readonly AppIdentity[]): void {
      const before = totals;
      totals = new Map();
      aliases = new Map(deployed.map(({ name, created }) => [name, created]));
      for (const metric of [calls, failures, steps]) metric.reset();
      for (const { name: application, created } of deployed) {
        const own = before.get(created) ?? noTotals();
        totals.set(created, own);
        for (const kind of KINDS) calls.inc({ application, kind }, own[kind]);
        for (const error of ERRORS) failures.inc({ application, error }, own[error]);
        steps.inc({ application }, own.steps);
      }
    },
  };
}
