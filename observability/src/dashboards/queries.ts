/** The `service` label of a member. */
export const MEMBER_SERVICE = 'consensus-node';
/** A regular expression for the `service` label of the guards. */
export const GUARD_SERVICES = 'orchestrator|security-monitor|validator|memory-logger';
/** A regular expression for the `service` label of all of Concordat's processes. */
export const ALL_SERVICES = `${MEMBER_SERVICE}|${GUARD_SERVICES}`;

/**
 * Returns the label matchers for these services of the selected swarm. Every query needs both, because other programs
 * in the same Prometheus may use the same metric names.
 */
export const ofServices = (services: string): string =>
  `swarm="$swarm", service${services.includes('|') ? '=~' : '='}"${services}"`;

/** The label matchers for all members, whichever nodes are selected. */
export const ALL_MEMBERS = ofServices(MEMBER_SERVICE);
/** The label matchers for the selected members. */
export const MEMBERS = `${ALL_MEMBERS}, node=~"$node"`;
export const MONITOR = ofServices('security-monitor');
export const ORCHESTRATOR = ofServices('orchestrator');
export const VALIDATOR = ofServices('validator');
export const LOGGER = ofServices('memory-logger');

/** A PromQL query, with the legend format for the series that it returns. */
export interface Query {
  readonly expr: string;
  readonly legend: string;
  /**
   * How the series that have the same legend become one; the default is `max`. Use `median` for a value of the swarm
   * that each member reports, so that a disconnected or Byzantine member cannot determine it.
   */
  readonly merge?: 'max' | 'min' | 'sum' | 'median';
}

/**
 * Returns the query with one series for each legend. Otherwise, a replaced pod or a second party's guard would appear
 * as another series with the same name.
 */
export function merged({ expr, legend, merge = 'max' }: Query): string {
  const labels = [...legend.matchAll(/\{\{(\w+)\}\}/g)].map(([, label]) => label);
  const by = labels.length === 0 ? '' : ` by (${labels.join(', ')}) `;
  return merge === 'median' ? `quantile${by}(0.5, ${expr})` : `${merge}${by}(${expr})`;
}

/** A text that a panel shows in place of a value. */
export interface Word {
  readonly text: string;
  readonly color: string;
}

/** A word that applies while the query `when` returns any series. */
export interface Condition extends Word {
  readonly when: string;
}

/** Applies if Prometheus can scrape none of the matching processes, or no longer discovers them. */
export const down = (matchers: string): Condition => ({
  when: `absent(up{${matchers}} == 1)`,
  text: 'DOWN',
  color: 'red',
});

/** Applies if no matching guard is connected to the broker. Such a guard knows nothing about the members. */
export const withoutBroker = (matchers: string): Condition => ({
  when: `max(bus_connected{${matchers}}) == 0`,
  text: 'NO BROKER',
  color: 'red',
});

/** Applies if any matching process responds. It explains why a working process has no value. */
export const running = (matchers: string, text: 'IDLE' | 'NONE'): Condition => ({
  when: `up{${matchers}} == 1`,
  text,
  color: 'blue',
});

/** Returns a query for a timeline that is 1 or 0 as the metric is, and `DOWN_STATE` while a process is down. */
export const orDown = (metric: string, matchers: string): string =>
  `${metric}{${matchers}} or (up{${matchers}} == 0) - 1`;
/** The word for the value that `orDown` adds. */
export const DOWN_STATE = { '-1': { text: 'down', color: 'red' } };
export const YES_NO = { 0: { text: 'no', color: 'red' }, 1: { text: 'yes', color: 'green' } };
