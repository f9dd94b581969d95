import type { AnswerOf, OperationName } from '@concordat/api';
import { ZERO_DIGEST } from '@concordat/protocol';
import { WATCHED } from '@concordat/shared-state';
import type { Planted } from './planted';
import { type Probe, STATE_PROBES as STATE } from './state-probes';

/** What the caller of a route knows. `self` is its own client id. */
export type Known = Planted & { readonly self: string; readonly snapshot: AnswerOf<'get_snapshot'> };

const revealing = (requests: Probe<Known>['requests'] = () => [{}]): Probe<Known> => ({ requests, reveals: true });
/** A proposer cannot show that these requests would find the secret, because it has no session. */
const inSession = (requests: Probe<Known>['requests']): Probe<Known> => ({ requests, reveals: false });
const alsoLocally = ({ requests }: Probe): Probe<Known> =>
  revealing((known) => requests(known).flatMap((read) => [read, { ...read, read: 'any' }]));
const readers = ({ self, ticket }: Known): object[] => [{}, { reader: self }, { reader: ticket.requester }];

const PROPOSAL = revealing(({ proposal }) => [{ proposal_id: proposal }]);
const FOREIGN_READ = revealing(({ ownersEnvelope }) => [ownersEnvelope({ op: 'get', key: 'config' })]);

/** The probe of each API operation. With `example`, it sends the example from the table of operations, or no fields. */
export const API_PROBES: Readonly<Record<OperationName, Probe<Known> | 'example'>> = {
  propose: 'example',
  propose_many: 'example',
  submit_envelope: 'example',
  get_proposal: PROPOSAL,
  explain_proposal: { ...PROPOSAL, reveals: false },
  get_history: revealing(),
  follow_decisions: revealing(() => [{ after: 0 }]),
  get_key: revealing(({ keys, appKeys, neighbour, revision }) => [
    ...[...keys, ...appKeys].flatMap((key) => [{ key }, { key, read: 'any' }]),
    { key: neighbour, read: 'proven', at_least: revision },
  ]),
  list_keys: alsoLocally(STATE.list),
  put_key: STATE.put,
  delete_key: STATE.delete,
  delete_prefix: STATE.delete_prefix,
  run_transaction: STATE.txn,
  watch_state: revealing((known) =>
    WATCHED.flatMap((of) =>
      readers(known).flatMap((named) => [false, true].map((attest) => ({ of, after: 0, attest, ...named }))),
    ),
  ),
  grant_lease: 'example',
  renew_leases: 'example',
  revoke_lease: 'example',
  acquire_lock: 'example',
  release_lock: 'example',
  explain_lock: STATE.get_lock,
  list_locks: revealing(),
  list_leases: revealing(),
  get_state_usage: revealing(),
  submit_state: FOREIGN_READ,
  submit_state_reads: FOREIGN_READ,
  attest_state: 'example',
  read_state: revealing((known) =>
    readers(known).map((named) => ({ nonce: ZERO_DIGEST, reads: [{ op: 'list', prefix: '' }], ...named })),
  ),
  attest_reads: 'example',
  keep_alive: 'example',
  attest_renewals: 'example',
  ask_ticket: STATE.ask,
  upload_arguments: STATE.upload_arguments,
  revoke_ticket: STATE.revoke_ticket,
  get_ticket: STATE.get_ticket,
  get_arguments: STATE.get_arguments,
  find_ticket: STATE.find_ticket,
  equal_tickets: STATE.equal_tickets,
  list_tickets: STATE.list_tickets,
  get_receipt: STATE.get_ticket,
  get_policy: STATE.get_policy,
  list_policies: STATE.list_policies,
  list_budgets: STATE.list_budgets,
  list_halts: STATE.list_halts,
  // A caller without a key is not among the application's callers.
  call_app: { ...STATE.call_app, reveals: false },
  query_app: alsoLocally(STATE.query_app),
  get_app: alsoLocally(STATE.get_app),
  list_apps: alsoLocally(STATE.list_apps),
  get_health: 'example',
  get_cluster_status: 'example',
  get_certified_state: 'example',
  relay_vote: 'example',
  list_epochs: 'example',
  confirm_epoch: 'example',
  get_snapshot: 'example',
  list_snapshot_records: revealing(({ snapshot: { base, sequence } }) => [{ base, sequence }]),
  add_member: 'example',
  remove_member: 'example',
  rotate_member_key: 'example',
  isolate_member: 'example',
  release_member: 'example',
  upgrade_member: 'example',
  update_reputation: 'example',
  command_member: 'example',
  list_changes: STATE.list_changes,
  list_clients: STATE.list_clients,
  get_clients: STATE.get_clients,
  get_quotas: STATE.get_quotas,
  get_swarm_key: 'example',
  get_public_shares: 'example',
  get_checkpoint: 'example',
  get_compact_certificate: { ...PROPOSAL, reveals: false },
  get_partial_signature: 'example',
  list_ballots: revealing(),
  open_ballot: 'example',
  get_ballot: revealing(({ ballot }) => [{ ballot }]),
  cast_vote: { requests: ({ ballot }) => [{ ballot }], reveals: false },
  get_ballot_record: 'example',
  list_evidence: 'example',
  get_evidence: 'example',
  ask_validator: { requests: () => [{ kind: 'message' }], reveals: false },
  get_validator_status: 'example',
  validate_message: 'example',
  validate_certificate: 'example',
  validate_evidence: 'example',
  validate_ballot: 'example',
  validate_partial_signature: 'example',
  list_batch_certificates: 'example',
  list_log_heads: 'example',
  witness_log_head: 'example',
  get_log_status: 'example',
  list_log_entries: revealing(),
  export_log: revealing(),
  prove_log_entry: 'example',
  prove_log_consistency: 'example',
  verify_log: 'example',
  list_threats: 'example',
  get_monitor_status: 'example',
  get_security_status: 'example',
  list_security_events: 'example',
  override_protection: 'example',
  run_demo: 'example',
  get_guard_health: 'example',
  get_liveness: 'example',
  get_readiness: 'example',
  get_openapi: 'example',
  get_page: revealing(),
  get_page_trust: 'example',
  get_page_proposal: PROPOSAL,
  explain_page_proposal: { ...PROPOSAL, reveals: false },
  get_page_state: revealing(),
  get_page_tickets: revealing(),
  get_page_ticket: STATE.get_ticket,
  get_page_arguments: STATE.get_arguments,
  get_page_changes: revealing(),
  submit_page_vote: revealing(({ ownersEnvelope, ticket: { id, digest } }) => [
    ownersEnvelope({ op: 'vote', ticket: id, digest, cost_max: 0, approve: true }),
  ]),
  press_page_button: 'example',
  check_invitation: 'example',
  enrol_passkey: 'example',
  begin_sign_in: 'example',
  sign_in: 'example',
  get_approver_trust: 'example',
  read_as_approver: inSession((known) =>
    readers(known).map((named) => ({
      nonce: ZERO_DIGEST,
      reads: [
        { op: 'list_tickets' },
        { op: 'list_policies' },
        { op: 'get_arguments', ticket: known.largeTicket.id, part: 0 },
        { op: 'get', key: 'config' },
      ],
      ...named,
    })),
  ),
  list_approver_budgets: 'example',
  submit_passkey_vote: inSession(({ self, revision, ticket: { id, digest } }) => {
    const assertion = { authenticator_data: 'AA', client_data: 'AA', signature: 'AA' };
    return [{ voter: self, revision, ticket: id, digest, cost_max: 0, approve: true, assertion }];
  }),
  get_metrics: revealing(),
  get_docs: 'example',
};
