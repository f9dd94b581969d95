import { APPROVER_ROUTES } from './approver-routes.mjs';
import { ADMITTED_CLIENTS } from './admitted-clients.mjs';
import { AGENT_HOSTS } from './agent-hosts.mjs';
import { EARLIER_REJECTIONS } from './earlier-rejections.mjs';
import { FRAMEWORKS } from './frameworks.mjs';
import { AGGREGATES } from './aggregates.mjs';
import { AGREEMENT } from './agreement.mjs';
import { APPLICATION_REPAIRS } from './application-repairs.mjs';
import { APPLICATION_RULES } from './application-rules.mjs';
import { AUDIT_LOG } from './audit-log.mjs';
import { LOG_DAMAGE } from './log-damage.mjs';
import { AUDIT_TICKETS } from './audit-tickets.mjs';
import { GUARD_AUTHORITY } from './guard-authority.mjs';
import { BALLOT_LOG } from './ballot-log.mjs';
import { BALLOTS } from './ballots.mjs';
import { BROKER } from './broker.mjs';
import { CALLS } from './calls.mjs';
import { CATCH_UP } from './catch-up.mjs';
import { APP_COMMANDS } from './app-commands.mjs';
import { CLIENT_NAMES } from './client-names.mjs';
import { CLIENT_TABLE } from './client-table.mjs';
import { CONTEXTS } from './contexts.mjs';
import { DELEGATED_PROPOSALS } from './delegated-proposals.mjs';
import { DEPLOYMENTS } from './deployments.mjs';
import { CONTROL } from './control.mjs';
import { DURABILITY } from './durability.mjs';
import { EPOCH_CACHE } from './epoch-cache.mjs';
import { EPOCH_CONFIRMATION } from './epoch-confirmation.mjs';
import { KEY_ACCESS } from './key-access.mjs';
import { REPLACED_KEYS } from './replaced-keys.mjs';
import { KEEP_ALIVES } from './keep-alives.mjs';
import { READ_PERMISSIONS } from './read-permissions.mjs';
import { NEST_CALLERS } from './nest-callers.mjs';
import { MEMBER_CALLS } from './member-calls.mjs';
import { APPLICATION_LOAD } from './application-load.mjs';
import { OUTPUT_FILES } from './output-files.mjs';
import { OVERLOAD } from './overload.mjs';
import { UNORDERED_READS } from './unordered-reads.mjs';
import { EPOCHS } from './epochs.mjs';
import { EVIDENCE } from './evidence.mjs';
import { EXECUTION } from './execution.mjs';
import { FAILURES } from './failures.mjs';
import { FAST_PATH } from './fast-path.mjs';
import { FOUNDING_OPERATORS } from './founding-operators.mjs';
import { HOST } from './host.mjs';
import { INVARIANTS } from './invariants.mjs';
import { HOSTILE_OPERATORS } from './hostile-operators.mjs';
import { LASTING_ACTIONS } from './lasting-actions.mjs';
import { LINEAR } from './linear.mjs';
import { MAINTENANCE } from './maintenance.mjs';
import { QUIET } from './quiet.mjs';
import { MIGRATION_RULES } from './migration.mjs';
import { SPLIT_STATES } from './split-states.mjs';
import { SLOW_LEADERS } from './slow-leaders.mjs';
import { MCP_AND_HOOK } from './mcp-and-hook.mjs';
import { MCP_PROXY } from './mcp-proxy.mjs';
import { MIXED_SCHEDULES } from './mixed-schedules.mjs';
import { MODULES } from './modules.mjs';
import { OUTCOMES } from './outcomes.mjs';
import { OPERATOR_APPROVALS } from './operator-approvals.mjs';
import { OPERATOR_POWERS } from './operator-powers.mjs';
import { PAGE_TREE } from './page-tree.mjs';
import { QUORUM_CHECK } from './quorum-check.mjs';
import { ROOM } from './room.mjs';
import { SANDBOX } from './sandbox.mjs';
import { SANDBOX_VERSIONS } from './sandbox-versions.mjs';
import { PARTIES } from './parties.mjs';
import { PROCESSES } from './processes.mjs';
import { PROTECTED_FUNCTIONS } from './protected-functions.mjs';
import { RECOVERY } from './recovery.mjs';
import { SIGNATURES } from './signatures.mjs';
import { IDEMPOTENCY } from './idempotency.mjs';
import { SIMULATED_APPLICATIONS } from './simulated-applications.mjs';
import { SIMULATED_CLIENTS } from './simulated-clients.mjs';
import { SIMULATED_OPERATORS } from './simulated-operators.mjs';
import { SIMULATED_PROOFS } from './simulated-proofs.mjs';
import { SIMULATED_READS } from './simulated-reads.mjs';
import { SIMULATED_TICKET_KEYS } from './simulated-ticket-keys.mjs';
import { SLOW_SUPPLIERS } from './slow-suppliers.mjs';
import { STATE_COMMANDS } from './state-commands.mjs';
import { STATE_CLIENT } from './state-client.mjs';
import { VERIFIED_LOG } from './verified-log.mjs';
import { STORED_RESULTS } from './stored-results.mjs';
import { SUSPENSION } from './suspension.mjs';
import { CLIENT_CLOSING } from './client-closing.mjs';
import { CLIENT_OPTIONS } from './client-options.mjs';
import { LOCK_REQUESTS } from './lock-requests.mjs';
import { STATE_FRAMES } from './state-frames.mjs';
import { STATE_SCHEDULES } from './state-schedules.mjs';
import { STATE_RULES } from './state-rules.mjs';
import { STATE_WAITING } from './state-waiting.mjs';
import { SWARM_KEY } from './swarm-key.mjs';
import { THREATS } from './threats.mjs';
import { TICKET_SCHEDULES } from './ticket-schedules.mjs';
import { APPROVER_PAGE } from './approver-page.mjs';
import { NOTIFICATIONS } from './notifications.mjs';
import { APP_CLIENT } from './app-client.mjs';
import { APPROVER_KEYS } from './approver-keys.mjs';
import { APPROVER_VIEWS } from './approver-views.mjs';
import { KEY_MARKERS } from './key-markers.mjs';
import { LARGE_ARGUMENTS } from './large-arguments.mjs';
import { PASSKEY_RULES } from './passkey-rules.mjs';
import { PEOPLE } from './people.mjs';
import { TICKET_PAGE } from './ticket-page.mjs';
import { TICKET_COMMANDS } from './ticket-commands.mjs';
import { TICKET_CLIENT } from './ticket-client.mjs';
import { TICKET_EXECUTORS } from './ticket-executors.mjs';
import { TICKET_RULES } from './ticket-rules.mjs';
import { DERIVED_COSTS } from './derived-costs.mjs';
import { TICKET_TERMS } from './ticket-terms.mjs';
import { TICKET_KEYS } from './ticket-keys.mjs';
import { TICKET_LOG } from './ticket-log.mjs';
import { TRANSIT } from './transit.mjs';
import { UNKNOWN_OUTCOMES } from './unknown-outcomes.mjs';
import { VALIDITY } from './validity.mjs';
import { VIEWS } from './views.mjs';
import { WITNESS } from './witness.mjs';
import { WRITE_OUTCOMES } from './write-outcomes.mjs';

/** All mutants, grouped by topic. */
export const MUTANTS = [
  ...AGREEMENT,
  ...APPLICATION_RULES,
  ...APPLICATION_REPAIRS,
  ...VIEWS,
  ...FAST_PATH,
  ...LINEAR,
  ...DURABILITY,
  ...HOST,
  ...INVARIANTS,
  ...EXECUTION,
  ...MODULES,
  ...VALIDITY,
  ...SIGNATURES,
  ...AGGREGATES,
  ...CATCH_UP,
  ...CLIENT_TABLE,
  ...SLOW_SUPPLIERS,
  ...EPOCHS,
  ...SWARM_KEY,
  ...RECOVERY,
  ...BALLOT_LOG,
  ...BALLOTS,
  ...OUTCOMES,
  ...WITNESS,
  ...EVIDENCE,
  ...CONTROL,
  ...AUDIT_LOG,
  ...LOG_DAMAGE,
  ...AUDIT_TICKETS,
  ...GUARD_AUTHORITY,
  ...TICKET_LOG,
  ...THREATS,
  ...STATE_RULES,
  ...TICKET_RULES,
  ...DERIVED_COSTS,
  ...TICKET_TERMS,
  ...TICKET_CLIENT,
  ...TICKET_EXECUTORS,
  ...CALLS,
  ...WRITE_OUTCOMES,
  ...KEY_ACCESS,
  ...REPLACED_KEYS,
  ...BROKER,
  ...PARTIES,
  ...MAINTENANCE,
  ...QUIET,
  ...SLOW_LEADERS,
  ...SPLIT_STATES,
  ...MIGRATION_RULES,
  ...TRANSIT,
  ...MCP_AND_HOOK,
  ...MCP_PROXY,
  ...UNKNOWN_OUTCOMES,
  ...AGENT_HOSTS,
  ...FRAMEWORKS,
  ...STATE_COMMANDS,
  ...CONTEXTS,
  ...DEPLOYMENTS,
  ...PROCESSES,
  ...PROTECTED_FUNCTIONS,
  ...LASTING_ACTIONS,
  ...FOUNDING_OPERATORS,
  ...TICKET_COMMANDS,
  ...OUTPUT_FILES,
  ...STATE_CLIENT,
  ...VERIFIED_LOG,
  ...APP_CLIENT,
  ...FAILURES,
  ...SUSPENSION,
  ...LOCK_REQUESTS,
  ...CLIENT_CLOSING,
  ...CLIENT_OPTIONS,
  ...EPOCH_CONFIRMATION,
  ...EPOCH_CACHE,
  ...UNORDERED_READS,
  ...ADMITTED_CLIENTS,
  ...DELEGATED_PROPOSALS,
  ...KEEP_ALIVES,
  ...READ_PERMISSIONS,
  ...OVERLOAD,
  ...MEMBER_CALLS,
  ...NEST_CALLERS,
  ...APPLICATION_LOAD,
  ...STATE_FRAMES,
  ...STATE_WAITING,
  ...LARGE_ARGUMENTS,
  ...STORED_RESULTS,
  ...KEY_MARKERS,
  ...TICKET_KEYS,
  ...EARLIER_REJECTIONS,
  ...TICKET_PAGE,
  ...APPROVER_ROUTES,
  ...PEOPLE,
  ...NOTIFICATIONS,
  ...PASSKEY_RULES,
  ...APPROVER_PAGE,
  ...APPROVER_KEYS,
  ...APPROVER_VIEWS,
  ...APP_COMMANDS,
  ...CLIENT_NAMES,
  ...OPERATOR_APPROVALS,
  ...OPERATOR_POWERS,
  ...QUORUM_CHECK,
  ...PAGE_TREE,
  ...ROOM,
  ...SANDBOX,
  ...SANDBOX_VERSIONS,
  ...HOSTILE_OPERATORS,
  ...SIMULATED_OPERATORS,
  ...SIMULATED_READS,
  ...SIMULATED_APPLICATIONS,
  ...IDEMPOTENCY,
  ...SIMULATED_CLIENTS,
  ...SIMULATED_TICKET_KEYS,
  ...SIMULATED_PROOFS,
  ...STATE_SCHEDULES,
  ...TICKET_SCHEDULES,
  ...MIXED_SCHEDULES,
];
