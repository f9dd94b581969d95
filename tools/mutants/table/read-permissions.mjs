import { patch, test } from './build.mjs';

/**
 * Returns the mutants that one killer detects. Each row has a name, a rule, a file, its text and the replacement.
 *
 * @param {import('../types').Killer} killer @param {[string, string, string, string, string][]} rows
 */
const killedBy = (killer, rows) =>
  rows.map(([name, rule, ...change]) => ({
    name: `restricted-${name}`,
    section: '17.7',
    rule,
    patches: [patch(...change)],
    killers: [killer],
  }));

const KEYS = 'shared-state/scopes/keys';
const TICKETS = 'shared-state/scopes/tickets';
const SCOPE = 'shared-state/scopes/restricted-scope';
const SCOPES = 'shared-state/scopes/scopes';
const REFUSAL = 'shared-state/scopes/scope-refusal';
const DISPATCHER = 'shared-state/dispatcher';
const STATE = 'shared-state/shared-state';
const SPACES = 'shared-state/namespaces';
const HANDLER = 'shared-state/tickets/ticket-handler';
const ROUTES = 'node/api/scoped-reads';
const VIEWS = 'node/api/state-views';

/** Mutants of the rules for what a restricted client may read. */
export const READ_PERMISSIONS = [
  ...killedBy(test(KEYS, 'reads its own prefix and the namespaces that list it, and no other key'), [
    ['gets-any-key', 'Execution applies the scope.', DISPATCHER, ' ?? scopeRefusal(scope, request)', ''],
    [
      'reads-other-prefixes',
      'Below ~, a client reads only its own prefix.',
      SCOPE,
      'name.startsWith(this.ownPrefix)',
      'true',
    ],
    ['reads-any-namespace', 'The nearest namespace must list the reader.', SPACES, ' && this.lists(nearest, id)', ''],
  ]),
  ...killedBy(test(KEYS, 'writes only in its own prefix and where it is a writer'), [
    [
      'reader-writes',
      'A reader is not a writer.',
      SPACES,
      'this.writers.get(nearest)?.has(id) === true',
      'this.lists(nearest, id)',
    ],
  ]),
  ...killedBy(
    test(KEYS, 'gets the same failure for every request that names a hidden key or lock, whether or not it exists'),
    [
      ['compares-hidden', 'Comparisons must be in the scope.', REFUSAL, '(txn.if ?? [])', '[]'],
      ['reads-in-else', 'Both branches must be in the scope.', REFUSAL, ', ...(txn.else ?? [])', ''],
      ['hidden-prefix-empty', 'A hidden prefix is an error.', REFUSAL, '.length > 0', '.length >= 0'],
    ],
  ),
  ...killedBy(test(KEYS, 'lists and deletes by prefix as if hidden keys were absent'), [
    ['lists-past-range', 'A list stops at the end of a range.', 'shared-state/keys', 'to) >= 0', 'to) > 0'],
    [
      'deletes-hidden',
      'A prefix delete skips hidden keys.',
      DISPATCHER,
      'request.prefix, scope',
      'request.prefix, this.parts.scopes.of(this.parts.scopes.callerOf(undefined))',
    ],
  ]),
  ...killedBy(test(KEYS, "does not see other clients' own prefixes through a namespace with the empty prefix"), [
    ['root-namespace', 'No namespace covers ~.', SPACES, ", '~']", ']'],
  ]),
  ...killedBy(test(KEYS, 'watches and lists only the keys and locks in its scope'), [
    ['watches-all', 'A watch is filtered.', 'shared-state/history', '!scope.hasChange(change)', 'false'],
    ['lists-all-locks', 'A list of locks is filtered.', STATE, 'names(scope,', 'names(UNRESTRICTED,'],
  ]),
  ...killedBy(test(KEYS, 'cannot list clients or changes, and reads only its own quota'), [
    ['open-by-default', 'State operations are closed by default.', REFUSAL, 'restricted === undefined', 'false'],
    ['reads-any-quota', 'Only the own quota is readable.', REFUSAL, '.client === client', '.client'],
    ['watches-changes', "Operators' changes are hidden.", SCOPE, "space === '~halt' && ", ''],
  ]),
  ...killedBy(test(KEYS, 'spends its work limit on the ranges of its scope, and not on hidden keys'), [
    ['ranges-are-free', 'Ranges count as work.', SCOPE, 'STEPS.range * readable.length', '0'],
  ]),
  ...killedBy(test(KEYS, 'stay when only the writers change, also in a successor'), [
    ['readers-not-inherited', 'A successor keeps readers.', 'shared-state/successor-state', "'readers',", ''],
  ]),
  ...killedBy(test(KEYS, 'lose their access when they or the namespace are removed'), [
    ['readers-remain', 'Readers end with their namespace.', SPACES, 'writers === null || ', ''],
  ]),
  ...killedBy(test(KEYS, 'lose the keys of a nested namespace as soon as it is created'), [
    ['stale-ranges', 'Lists use the current namespaces.', SPACES, 'this.ranges = undefined;', ''],
  ]),
  ...killedBy(test(KEYS, 'is filtered by the recorded role of that client, also after its revocation'), [
    ['unordered-unfiltered', 'Unordered reads are filtered.', SCOPES, 'isRestricted: true', 'isRestricted: false'],
  ]),
  ...killedBy(test(KEYS, 'is not dated before the last change of a namespace, a policy or the role'), [
    ['since-ignores-role', '`since` covers the role.', SCOPES, 'client?.revision ?? 0', '0'],
    [
      'since-ignores-namespace',
      '`since` covers namespaces.',
      'shared-state/operations/maintenance',
      'changesReadRules: true',
      'changesReadRules: false',
    ],
    [
      'since-ignores-policy',
      '`since` covers policies.',
      'shared-state/operations/tickets',
      'changesReadRules: true',
      'changesReadRules: false',
    ],
  ]),
  ...killedBy(test(KEYS, 'is not dated before a namespace changed, if the member has restarted since'), [
    ['since-forgotten', '`since` survives a restart.', STATE, 'state.scopes.lastRuleChange = revision;', ''],
  ]),
  ...killedBy(test(KEYS, 'dates a full page by the next visible key, and not by a hidden one'), [
    ['since-of-hidden-key', '`more` depends on a visible key.', STATE, 'true }, scope)', 'true }, UNRESTRICTED)'],
  ]),
  ...killedBy(test(KEYS, 'has another digest than the same read for anybody else'), [
    ['reader-unsigned', 'Members sign the reader.', 'shared-state/reads/statement', ', ...readerField(reader)', ''],
  ]),
  ...killedBy(test(TICKETS), [
    ['removed-approver', 'The current policy must list the reader.', SCOPE, ' || !this.actsUnder(current)', ''],
    ['added-approver', "The ticket's policy must list the reader.", SCOPE, 'policies.recordedIn(ticket)', 'current'],
    ['versions-confused', 'Each policy version is checked.', SCOPE, ' ${ticket.policy_version}', ''],
  ]),
  ...killedBy(test(TICKETS), [
    ['gets-any-ticket', 'A hidden ticket is unknown.', HANDLER, ' || !scope.hasTicket(ticket)', ''],
    ['lists-any-ticket', 'A hidden ticket is not listed.', HANDLER, 'list(request, scope)', 'list(request)'],
    ['watches-any-ticket', 'A hidden ticket is not watched.', SCOPE, 'return this.hasTicket(', 'return Boolean('],
  ]),
  ...killedBy(test(TICKETS), [
    ['finds-any-ticket', 'A hidden ticket is not found.', HANDLER, ' && scope.hasTicket(found)', ''],
    ['asks-for-hidden', '`ask` returns no hidden ticket.', HANDLER, 'scope.hasTicket(known)', 'true'],
    ['replaces-hidden', 'A hidden ticket keeps its key.', HANDLER, '!isReplaceable(known, time)', 'false'],
  ]),
  ...killedBy(test(TICKETS), [
    ['gets-any-policy', 'A hidden policy is unknown.', HANDLER, ' || !scope.hasPolicy(policy)', ''],
    ['lists-any-policy', 'A hidden policy is not listed.', HANDLER, 'request.after, scope', 'request.after'],
    ['error-names-policy', 'No failure names a hidden policy.', HANDLER, ' && scope.hasPolicy(policy)', ''],
    ['reads-any-budget', 'Budgets are filtered.', SCOPE, 'this.budgets.has(name)', 'true'],
    ['reads-agent-halts', 'Halts of other agents are hidden.', SCOPE, 'name === this.client', 'true'],
    ['reads-kind-halts', 'Halts of other kinds are hidden.', SCOPE, ' && this.hasPolicy(policy)', ''],
  ]),
  ...killedBy(test(ROUTES, 'omits what a reader finds on the same route'), [
    ['local-unfiltered', 'Local reads are filtered.', ROUTES, 'resultFor(reader', 'resultFor(undefined'],
    ['view-unchecked', 'Views of locks check the scope.', ROUTES, 'scopeOf(reader)', 'scopeOf(undefined)'],
    ['latest-unfiltered', 'Unsigned reads are filtered.', 'node/api/reads-api', 'randomBytes, reader', 'randomBytes'],
    ['lists-namespaces', 'Namespaces are filtered.', VIEWS, 'scope.hasName(prefix)', 'true'],
  ]),
  ...killedBy(test(ROUTES, "shows neither other clients' leases nor the shares of the parties"), [
    ['lists-leases', 'Leases are filtered.', VIEWS, 'owner === reader', 'true'],
  ]),
  ...killedBy(test(ROUTES, 'is filtered also if a read must be ordered'), [
    [
      'gateway-reads',
      'The gateway does not read for the client.',
      'node/api/state-api',
      'reader === undefined',
      'true',
    ],
  ]),
  ...killedBy(test(ROUTES, 'is a refusal for a Merkle proof of its own key, and on a route that cannot filter'), [
    ['gets-proof', 'Merkle proofs are closed.', 'node/api/state-api', 'reader !== undefined', 'false'],
    [
      'uses-any-route',
      'Routes are closed by default.',
      'service/access/caller-check',
      'restricted !== undefined',
      'true',
    ],
  ]),
  ...killedBy(test(ROUTES, 'is signed only for a question that names this client as the reader'), [
    ['names-another', 'The reader must be the caller.', ROUTES, 'named !== caller', 'named === undefined'],
  ]),
  ...killedBy(test(ROUTES, 'is a refusal for an envelope with a request that acts for anybody else'), [
    [
      'mixed-envelope',
      'Every request must act for the caller.',
      'shared-state/callers',
      'requests.every(',
      'requests.some(',
    ],
  ]),
  ...killedBy(test(ROUTES, 'does not name the holder of a lock that became hidden while the client waited'), [
    [
      'stale-lock-wait',
      'The scope applies after a wait.',
      'node/api/lock-turns',
      'waited.\n    checkedScope',
      'waited.',
    ],
  ]),
  ...killedBy(test('client/state/watch'), [
    [
      'watch-of-another',
      'Members sign the reader of a watch.',
      'shared-state/attestation',
      '{ answer, question }',
      '{ answer, question: { ...question, reader: null } }',
    ],
  ]),
  ...killedBy(test(ROUTES, 'receives no events, and cannot subscribe to them'), [
    ['subscribes', 'Events are closed.', 'node/live/conversation', 'wanted.events.length > 0', 'false'],
  ]),
  ...killedBy(test(ROUTES, 'gets filtered watches, which end when the client loses its access'), [
    [
      'socket-unfiltered',
      'Watch frames are filtered.',
      'node/live/conversation',
      'readerOf({ caller: source })',
      'undefined',
    ],
  ]),
  ...killedBy(test(ROUTES, 'the metrics show the names and amounts of budgets only to readers'), [
    [
      'scrapes-anonymously',
      'Public metrics name no budget.',
      'service/api/process-handlers',
      'caller === undefined ||',
      'caller !== undefined &&',
    ],
  ]),
];
