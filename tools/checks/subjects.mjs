// A check that runs the built product has nearly all sources as inputs. This file states which of them a check leaves to
// other checks, so that `.ci/affected` can omit it. A release omits nothing.
import { isAt } from './specs.mjs';

/** @import { Check, Project } from './types' */

/** The code that orders requests and catches up. It does not determine a request's result. */
export const ENGINES = ['pbft/', 'hotstuff/', 'member/', 'attack/', 'pool.ts', 'fair-order.ts', 'batch-share.ts'].map(
  (path) => `libs/core/consensus/src/${path}`,
);
export const CLIENTS = ['libs/sdk/client/', 'libs/sdk/agent-tools/', 'clients/python/'];
export const DEPLOYMENT_FILES = ['k8s/', 'docker-compose.yml', 'systemd/', 'tools/test-host/'];

/**
 * The suites that need the engine only to order their requests. None of them fails over, overloads a member, or changes
 * the members or the protocol. A suite that is not listed runs after every change of an engine.
 */
export const ON_A_HEALTHY_SWARM = [
  ...[
    ...['actions/', 'client-conformance/', 'restricted/', 'testing/'],
    ...['app-clients', 'app-commands', 'app-repairs', 'application-audit', 'applications/idempotency'],
    ...['applications/test-kit', 'approval-replicas', 'approver-invitations', 'approver-keys', 'approver-removal'],
    ...['audit-log-retention', 'audit-tickets', 'ballot-commands', 'beside-swarm', 'calls', 'client-names'],
    ...['command-start', 'compose-proxy', 'cost-commands', 'deliberation', 'examples-rest', 'guards-threshold'],
    ...['locked-swarm', 'mcp-proxy-outcomes', 'mcp-proxy-replicas.full', 'named-swarms', 'nats-lines'],
    ...['nest-client-proxy', 'operators-python', 'party-clients', 'passkey-votes', 'platforms'],
    ...[
      'provisioned-access',
      'python-client',
      'python-frameworks',
      'python-package',
      'secrets',
      'service-bundles',
      'state-cli',
    ],
    ...[
      'state-examples',
      'state-python',
      'ticket-cli',
      'ticket-databases',
      'ticket-databases.full',
      'ticket-markers',
      'ticket-room',
    ],
    ...['tickets-python', 'values', 'wrapped-command'],
  ].map((name) => `e2e/src/${name.endsWith('/') ? name : `${name}.spec.ts`}`),
  'e2e/released/continued-actions.spec.ts',
  'e2e/released/own-programs.spec.ts',
  'e2e/browser/',
  'e2e/acceptance/quarter.spec.ts',
];

/** These suites run the steps of `up.spec.ts` in other deployments. */
export const OTHER_DEPLOYMENTS = ['e2e/acceptance/compose.spec.ts', 'e2e/acceptance/parties.spec.ts'];

/**
 * Returns the files and directories whose changes do not select a check that runs the product.
 *
 * @param {Check} check @param {readonly Project[]} projects
 * @returns {string[]}
 */
export function leftToOthers({ group, spec = '', script }, projects) {
  /** @param {(project: Project) => boolean} matches */
  const roots = (matches) => projects.filter(matches).map(({ root }) => `${root}/`);
  // A pure library does no I/O, so it behaves alike in every deployment and with every broker.
  const pure = roots(({ tags }) => tags.includes('type:pure'));
  const engines = ON_A_HEALTHY_SWARM.some((path) => isAt(spec, path)) ? ENGINES : [];

  if (group === 'schedules') {
    const simulator = projects.find(({ name }) => name === 'simulator')?.closure ?? [];
    const used = [...simulator, 'cli', 'lab', 'e2e'];
    return [...roots(({ name }) => !used.includes(name)), ...CLIENTS, ...DEPLOYMENT_FILES];
  }
  if (group === 'processes' || group === 'releases') return [...engines, ...DEPLOYMENT_FILES];
  if (group === 'current-nats') return [...pure, ...DEPLOYMENT_FILES];
  if (group === 'kubernetes' || OTHER_DEPLOYMENTS.includes(spec) || spec.startsWith('k8s/'))
    return [...pure, ...CLIENTS];
  if (group === 'packages' || group === 'platforms' || script !== undefined) return ENGINES;
  return engines;
}
