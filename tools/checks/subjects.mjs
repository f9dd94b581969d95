// Many checks have nearly all sources as inputs. This file states which of them a check leaves to other checks, so
// that `.ci/affected` can omit it. A release omits nothing.
import { isAt } from './specs.mjs';

/** @import { Check, Project } from './types' */

/** The code that orders requests and catches up. It does not determine a request's result. */
export const ENGINES = [
  'pbft/',
  'hotstuff/',
  'member/',
  'attack/',
  'pool.ts',
  'fair-order.ts',
  'batch-selection.ts',
].map((path) => `libs/core/consensus/src/${path}`);
export const CLIENTS = ['libs/sdk/client/', 'libs/sdk/agent-tools/', 'clients/python/'];
export const DEPLOYMENT_FILES = ['k8s/', 'docker-compose.yml', 'systemd/', 'tools/test-host/'];
/** The suites of the releases run the examples of a release's own pages, and do not read this version's specification. */
export const SPECIFICATION = 'docs/specification/';

/**
 * The suites that test a client, a command, a page, the broker or access rules, and need the engine only to order
 * their requests. None tests a leader's failure, a Byzantine member, overload or catch-up on real engines. Some restart
 * or upgrade members, which `chaos`, `upgrade` and `mixed-swarm` do under load. A suite that is not listed runs after
 * every change of an engine.
 */
export const NOT_ABOUT_THE_ENGINES = [
  'apps/cli/',
  'e2e/acceptance/quarter.spec.ts',
  'e2e/browser/approver-busy.spec.ts',
  'e2e/browser/approver-local.spec.ts',
  'e2e/browser/approver.spec.ts',
  'e2e/browser/epoch-cache.spec.ts',
  'e2e/browser/logger-health.spec.ts',
  'e2e/browser/operators.spec.ts',
  'e2e/browser/page.spec.ts',
  'e2e/browser/proxy.spec.ts',
  'e2e/browser/tickets.spec.ts',
  'e2e/browser/views.spec.ts',
  'e2e/released/broker-permissions.spec.ts',
  'e2e/released/continued-actions.spec.ts',
  'e2e/released/operator-threshold.spec.ts',
  'e2e/released/own-programs.spec.ts',
  'e2e/released/upgraded-parties.spec.ts',
  'e2e/src/actions/',
  'e2e/src/app-clients.spec.ts',
  'e2e/src/app-commands.spec.ts',
  'e2e/src/app-repairs.spec.ts',
  'e2e/src/application-audit.spec.ts',
  'e2e/src/applications/idempotency.spec.ts',
  'e2e/src/applications/libraries.spec.ts',
  'e2e/src/applications/test-kit.spec.ts',
  'e2e/src/approval-replicas.spec.ts',
  'e2e/src/approver-invitations.spec.ts',
  'e2e/src/approver-keys.spec.ts',
  'e2e/src/approver-removal.spec.ts',
  'e2e/src/audit-log-damage.spec.ts',
  'e2e/src/audit-log-restore.spec.ts',
  'e2e/src/audit-log-retention.spec.ts',
  'e2e/src/audit-log-start.spec.ts',
  'e2e/src/audit-tickets.spec.ts',
  'e2e/src/ballot-commands.spec.ts',
  'e2e/src/beside-swarm.spec.ts',
  'e2e/src/broker-permissions.spec.ts',
  'e2e/src/broker-refusals.spec.ts',
  'e2e/src/broker-servers.spec.ts',
  'e2e/src/calls.spec.ts',
  'e2e/src/client-conformance/',
  'e2e/src/client-names.spec.ts',
  'e2e/src/command-start.spec.ts',
  'e2e/src/compose-proxy.spec.ts',
  'e2e/src/cost-commands.spec.ts',
  'e2e/src/deliberation.spec.ts',
  'e2e/src/disk-reserve.spec.ts',
  'e2e/src/epoch-cache.spec.ts',
  'e2e/src/examples-rest.spec.ts',
  'e2e/src/full-disk.spec.ts',
  'e2e/src/guards-threshold.spec.ts',
  'e2e/src/local-operators.spec.ts',
  'e2e/src/locked-swarm.spec.ts',
  'e2e/src/mcp-proxy-outcomes.spec.ts',
  'e2e/src/mcp-proxy-replicas.full.spec.ts',
  'e2e/src/named-swarms.spec.ts',
  'e2e/src/nats-lines.spec.ts',
  'e2e/src/nest-client-proxy.spec.ts',
  'e2e/src/operator-revocation.spec.ts',
  'e2e/src/operators-full-table.spec.ts',
  'e2e/src/operators-python.spec.ts',
  'e2e/src/operators.spec.ts',
  'e2e/src/output-files.spec.ts',
  'e2e/src/page-space.spec.ts',
  'e2e/src/party-clients.spec.ts',
  'e2e/src/party-renewal.spec.ts',
  'e2e/src/passkey-votes.spec.ts',
  'e2e/src/platforms.spec.ts',
  'e2e/src/problems.spec.ts',
  'e2e/src/provisioned-access.spec.ts',
  'e2e/src/provisioned-broker.spec.ts',
  'e2e/src/python-client.spec.ts',
  'e2e/src/python-frameworks.spec.ts',
  'e2e/src/python-package.spec.ts',
  'e2e/src/released-data.audit.full.spec.ts',
  'e2e/src/released-data.clients.full.spec.ts',
  'e2e/src/released-data.party.full.spec.ts',
  'e2e/src/replaced-keys.spec.ts',
  'e2e/src/restricted/',
  'e2e/src/runbook.spec.ts',
  'e2e/src/secrets.spec.ts',
  'e2e/src/security-status.spec.ts',
  'e2e/src/service-bundles.spec.ts',
  'e2e/src/slow-start.full.spec.ts',
  'e2e/src/soak/',
  'e2e/src/specifications/configuration.spec.ts',
  'e2e/src/specifications/protection-system.spec.ts',
  'e2e/src/standard-streams.spec.ts',
  'e2e/src/state-cli.spec.ts',
  'e2e/src/state-examples.spec.ts',
  'e2e/src/state-python.spec.ts',
  'e2e/src/testing/',
  'e2e/src/ticket-cli.spec.ts',
  'e2e/src/ticket-crashes.spec.ts',
  'e2e/src/ticket-databases.full.spec.ts',
  'e2e/src/ticket-databases.spec.ts',
  'e2e/src/ticket-markers.spec.ts',
  'e2e/src/ticket-room.spec.ts',
  'e2e/src/tickets-python.spec.ts',
  'e2e/src/values.spec.ts',
  'e2e/src/wrapped-command.spec.ts',
  'libs/operations/',
  'libs/sdk/',
];

/** These suites run the steps of `up.spec.ts` in other deployments. */
export const OTHER_DEPLOYMENTS = [
  'e2e/acceptance/compose.spec.ts',
  'e2e/acceptance/compose-access.spec.ts',
  'e2e/acceptance/parties.spec.ts',
];

/**
 * Returns the files and directories whose changes do not select a suite or script.
 *
 * @param {Check} check @param {readonly Project[]} projects
 * @returns {string[]}
 */
export function leftToOthers({ group, runs, spec = '', script }, projects) {
  /** @param {(project: Project) => boolean} matches */
  const roots = (matches) => projects.filter(matches).map(({ root }) => `${root}/`);
  // A pure library does no I/O, so it behaves alike in every deployment and with every broker.
  const pure = roots(({ tags }) => tags.includes('type:pure'));
  const engines = NOT_ABOUT_THE_ENGINES.some((path) => isAt(spec, path)) ? ENGINES : [];

  if (runs !== 'product') return engines;
  if (group === 'schedules') {
    const simulator = projects.find(({ name }) => name === 'simulator')?.closure ?? [];
    const used = [...simulator, 'cli', 'lab', 'e2e'];
    return [...roots(({ name }) => !used.includes(name)), ...CLIENTS, ...DEPLOYMENT_FILES];
  }
  if (group === 'releases') return [...engines, ...DEPLOYMENT_FILES, SPECIFICATION];
  if (['processes', 'shared-swarm', 'overload'].includes(group)) return [...engines, ...DEPLOYMENT_FILES];
  // docker-compose.yml states which version is current.
  if (group === 'current-nats') return [...pure, ...DEPLOYMENT_FILES.filter((path) => path !== 'docker-compose.yml')];
  if (group === 'kubernetes' || OTHER_DEPLOYMENTS.includes(spec) || spec.startsWith('k8s/'))
    return [...pure, ...CLIENTS];
  if (group === 'packages' || group === 'platforms' || script !== undefined) return ENGINES;
  return engines;
}
