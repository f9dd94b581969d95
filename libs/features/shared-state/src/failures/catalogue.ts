import { FIELD_MESSAGES, TABLE_MESSAGES, type Placeholders } from '@concordat/protocol';

/**
 * The message of every failure, by error code and reason (Spec §14.3). `fillTemplate` replaces the names in braces with
 * the failure's parameters. `npm run generate` copies the catalogue to the Python client.
 *
 * Members sign the code, the reason and the parameters, so those change only with the protocol. A message may be
 * reworded, within these rules:
 *
 * - If protocol 3 has the reason and `fixed-sentences.ts` lacks it, move the old text there. A test checks this.
 * - The first number in a RESOURCE_BUSY message is the ticket's id, because released programs parse it.
 * - An INVALID_FIELD message starts with `{field}: `, and does not gain the word `deadline`.
 */
export const FAILURE_MESSAGES = {
  ALREADY_APPLIED: {
    change_applied: 'change {id} has already been applied',
  },
  ANSWER_TOO_LARGE: {
    transaction_reads_too_much:
      'the transaction reads more than the limit of {max} bytes: read fewer keys in one transaction',
  },
  APP_ERROR: {
    app_threw: '{message}',
    invalid_app_module: 'the code is not a valid application: {message}',
    app_not_json: 'the application returned or stored a value that is not JSON: {message}',
    app_unsupported: '{message}',
    app_input_rounded: 'the input has the number {number}, which JavaScript would round: send it as a string',
    app_unsafe_integer:
      'the application returned or stored the integer {number}, which is too large to be exact: compute with BigInt, and store a string',
    app_crashed: 'the application crashed the JavaScript engine, and nothing was changed',
    app_imports: 'an application cannot import modules: bundle its code into one file',
    app_not_synchronous: 'an application must be synchronous: remove await, promises and import()',
    no_app_functions: 'the module has no functions: export an object of functions as `calls` or `queries`',
    invalid_app_function_name:
      "the function name '{name}' must be 1 to 64 letters, digits or _, and not start with a digit",
    invalid_app_key:
      'the application used an invalid key: a key is a text of 1 to {max} bytes without control characters',
    query_writes: 'a query cannot write: move the function to `calls`',
  },
  APP_LIMIT: {
    app_module_too_large:
      "loading the module exceeded the limit '{limit}', which is {max}: shorten the code, do less at its top level, or deploy with sandbox 2 if the application has sandbox 1",
    app_code_too_large: 'sandbox 1 accepts at most {max} bytes of code: shorten the code, or deploy with sandbox 2',
    too_many_app_functions: 'a module may export at most {max} calls and {max} queries',
    app_limit_reached:
      "the application exceeded the limit '{limit}', which is {max} and cannot be raised: do less in one call",
  },
  ARGUMENTS_DIFFER: {
    upload_differs: 'the digest does not match the kind, the resource and the uploaded arguments',
    vote_differs: "the vote's digest or cost_max does not match ticket {ticket}: read the ticket again before you vote",
    action_differs:
      'the kind, resource or arguments do not match ticket {ticket}: request a new ticket for this action',
    cost_exceeds_ticket:
      'the cost {cost} exceeds the maximum cost of ticket {ticket}, which is {max}: request a new ticket for the higher cost',
  },
  ARGUMENTS_DROPPED: {
    arguments_dropped: 'ticket {ticket} has ended, and its arguments were deleted to make room for newer ones',
  },
  CHANGE_REFUSED: {
    ...TABLE_MESSAGES,
    no_member_table: 'this state machine runs without a member table that it can change',
    app_not_paused: "the application '{app}' is not paused",
    pause_is_newer:
      "the application '{app}' was paused after the approval was prepared: find out why, and approve again",
    no_such_halt: 'there is no such halt to resume',
    halt_is_newer: 'the halt began after the approval was prepared: read its reason, and approve again',
  },
  CONFLICT: {
    no_previous_version:
      "the application '{app}' has no previous version, because it was already rolled back or its code has not changed in protocol 5: deploy the file of the version that you need",
    previous_version_differs:
      "the previous version of the application '{app}' is now version {version}, with the code {sha256}: check whether you still need a rollback",
    unexpected_restore_page: "the application '{app}' is not waiting for this page of a restore",
    invalid_restore_page:
      "the approved data of the application '{app}' is malformed, or does not have the approved size: restore a valid export",
    app_being_removed: "the keys of the removed application '{app}' are still being deleted: try again",
    app_keys_exist: "keys with the prefix '{prefix}' already exist: delete them, or choose another name",
    key_absent: "the key '{key}' does not exist, but the request expects it to exist with a specific revision",
    revision_differs:
      "the key '{key}' exists with revision {revision}, but the request expects another revision or no such key: read the key again",
    permits_differ:
      "the current holders of the lock '{name}' set 'permits' to {held}, but this request sets it to {requested}: use the same number as the holders",
    policy_version_differs:
      "the policy '{name}' has version {version}, but the request expects version {expected}: read the policy again, and repeat the change",
    kind_has_policy:
      "the ticket kind '{kind}' already belongs to the policy '{policy}': remove the kind from that policy first",
    key_revoked: 'the key was revoked as {client}: admit a new key',
    key_admitted: 'the key is already admitted as {client}',
    key_in_policy: "the policy '{policy}' lists the new key under its own id: use a key that was never used",
    key_in_ticket: 'the new key takes part in the open ticket {ticket} under its own id: use a key that was never used',
    name_taken: '{client} has another key: revoke that client first, or choose another name',
    invitation_withdrawn: 'the invitation for {client} was withdrawn: ask for a new one',
    invitation_used: 'the invitation for {client} has already been used: ask for a new one',
    client_changed: 'the record of {client} has changed: read it again',
  },
  ENVELOPE_FULL: {
    account_work_limit_reached:
      "the request was not executed, because earlier requests under the same quota used up their part of the batch's work limit: retry the request",
    too_many_approvals: 'the batch has too many approvals and withdrawals by this key: retry the request',
    work_limit_reached:
      'the request was not executed, because earlier requests in the same {scope} used up the work limit: retry the request',
  },
  HALTED: {
    app_paused:
      "the application '{app}' is paused, and runs no calls until the operators resume it (the pause began at revision {revision})",
    app_restoring:
      "the data of the application '{app}' is being restored: try again when an operator has completed `concordat app restore`",
    all_halted: 'all tickets are halted until an operator resumes them (the halt began at revision {revision}){note}',
    scope_halted:
      "tickets are halted for the {scope} '{name}' until an operator resumes them (the halt began at revision {revision}){note}",
    voter_halted: "the agent '{voter}' is halted, so it may not vote until an operator resumes it",
  },
  HAS_VOTED: {
    voted_as_other_approver: "a key of this approver has already voted on this ticket, for the approver '{voter}'",
    opposite_vote:
      "the approver '{voter}' has already cast the opposite vote on this ticket, and a vote cannot be changed",
  },
  INVALID_FIELD: {
    ...FIELD_MESSAGES,
    not_app_name: '{field}: must be 1 to 64 lowercase letters, digits, - or _, and start with a letter',
    not_function_name: '{field}: must be 1 to 64 letters, digits or _, and not start with a digit',
    not_json_text: '{field}: must be valid JSON',
    not_boolean: '{field}: must be true or false',
    not_text: '{field}: must be text of at most {max} bytes',
    control_characters: '{field}: must be text without control characters',
    empty_text: '{field}: must not be empty',
    not_client_id: '{field}: must be a client id',
    not_base64url: '{field}: must be base64url text',
    not_digest: '{field}: must be 64 hexadecimal digits',
    not_word: '{field}: must be one of {words}',
    not_list: '{field}: must be a list of at most {max} items',
    not_pair: '{field}: must be a pair',
    not_one_comparison: '{field}: must compare exactly one of these fields: {choices}',
    key_written_twice: '{field}: must not write the same key twice',
    not_call_id: '{field}: must be 16 to 64 letters, digits, hyphens or underscores',
    not_name: '{field}: must be 1 to 64 letters, digits or _ . : -',
    repeated_item: '{field}: must not contain the same {property} twice',
    not_requesters: "{field}: must be a list of client ids, or 'anybody'",
    not_part: '{field}: must be 1 to {max} bytes in base64url without padding',
    not_command: '{field}: must be an object of at most {depth} levels and {max} bytes',
    reserved_prefix: "{field}: must not start with ~, which is reserved for each client's own keys",
    not_rule:
      '{field}: must be a number (the total weight of the approvals that a ticket needs), or one of these words: {words}',
    unknown_field: '{field}: is not known',
    required_field: '{field}: is required',
    request_too_large: '{field}: must have at most {max} bytes as JSON',
    request_not_canonical: '{field}: must be canonical JSON (RFC 8785) in UTF-8',
    above_maximum: '{field}: must be at most {max}',
    unordered_not_allowed: '{field}: requires a signing key and a ttl of at most {max} ms',
    not_unordered_read: '{field}: must be a read that needs no ordering',
    name_and_scope_differ:
      "{field}: is required if the scope is 'kind' or 'agent', and must be omitted if the scope is 'all'",
    wrong_upload_size: '{field}: have {bytes} bytes, but must have {min} to {max} if uploaded',
    arguments_not_canonical: '{field}: must be canonical JSON (RFC 8785) with numbers below 2^53',
    arguments_or_digest: "{field}: pass either 'arguments' or 'digest', but not both",
    arguments_uploaded: '{field}: must be omitted if they were uploaded',
    cost_too_high: '{field}: must be at most {max}',
    not_pointer:
      '{field}: must be a JSON pointer, such as /cents or /input/cents; in a name, write ~ as ~0 and / as ~1',
    not_unit: '{field}: must be 1 to 16 ASCII letters, such as EUR',
    tiers_without_pointer:
      '{field}: require cost_from (--cost-from on the command line), because a requester could otherwise choose its own rule',
    tiers_not_ascending: "{field}: must be higher than the previous tier's amount, which is {previous}",
    amount_private:
      '{field}: must not be private, because the policy takes the cost from {pointer}: request the ticket without a salt',
    amount_missing:
      '{field}: must have an amount at {pointer}, from which the policy takes the cost: if the amount is elsewhere, ask an operator to change --cost-from, for example to /input/cents for a tool call, /payment/cents for a nested field, or /1 for the second of several JavaScript arguments',
    amount_ambiguous:
      "{field}: the amount at {pointer} is ambiguous, because another field's name differs only in case: remove that field",
    amount_invalid:
      '{field}: the amount at {pointer} must be a whole number from 0 to {max}, without quotes: count money in cents, such as 1999 for 19.99',
    cost_required:
      "{field}: is required, because the policy '{policy}' has the budget '{budget}': declare the most that the action may cost, or 0 if it is free. Set `cost` for a protected function, a tool or a rule, `costMax` or `cost_max` in a request, or --cost-max on the command line",
    tier_without_approvers: '{field}: must be 0, because the policy has no approvers',
    resource_required:
      "{field}: is required, because the policy '{policy}' is exclusive (it runs one ticket at a time for each resource)",
    policy_too_large: '{field}: the policy has {bytes} bytes as JSON, at most {max} are allowed',
    receipt_outlives_ticket: '{field}: must not be greater than settle_ms',
    no_approvers: '{field}: must not be empty, unless rule is 0',
    cap_too_low:
      "{field}: voters with the same '{tag}' tag may have at most {percent} percent of the weight, so the groups cannot add up to 100 percent (number of groups: {groups}): raise the cap, or add a voter with a different '{tag}' tag",
    rule_too_high: '{field}: must not exceed the total weight of the approvers',
    no_such_budget: "{field}: the budget '{budget}' does not exist: create it first",
    no_such_part: '{field}: the arguments of ticket {ticket} have no part {part}',
    key_in_member_table: "{field}: must not be an operator's or a member's key",
    invalid_admission_proof: "{field}: must be the client's signature over this swarm, party and name",
    invalid_replacement_proof: "{field}: must be the new key's signature over this swarm and the client's id",
    not_passkey_origin:
      '{field}: must be an origin with a host name, such as https://approve.example.com or http://localhost:8002',
    invalid_passkey: '{field}: must be a public key for {algorithm}',
    passkey_role: "{field}: must be 'restricted' for a passkey",
    key_of_two_approvers: '{field}: the key {key} must not belong to two approvers',
    not_party: '{field}: {party} is not a member',
    pool_has_no_clients: '{field}: the pool has no admitted clients',
    shares_exceed_limit: '{field}: the shares would add up to {total}, but the limit is {max}',
    not_node_id: "{field}: must be a member's node id",
    not_client_name: '{field}: must be 1 to 40 characters from a-z 0-9 -, starting with a letter',
    not_client: '{field}: must be a client id, or party/name',
  },
  KEY_REUSED: {
    idempotency_key_used:
      'this idempotency key belongs to an earlier call with another function or input: for a new call, choose a new key',
    ticket_key_used:
      'this ticket key already belongs to ticket {ticket}, which has different arguments or a different cost: for a new action, choose a new ticket key (--once on the command line)',
  },
  LEASE_ENDED: {
    no_such_lease: 'lease {lease} has expired, was revoked or never existed: create a new lease',
    lock_call_cancelled: 'the lock call {call_id} was cancelled',
  },
  NOT_ADMITTED: {
    client_revoked: 'the client {client} was revoked',
    key_replaced: 'the operators have replaced this key of {client}: use its new key',
    client_expired: 'the client {client} has expired: ask its party to extend it',
    client_departed:
      'the client {client} belongs to a party that has left the swarm: ask another party to admit its key',
    swarm_closed: 'the swarm is closed, and no party has admitted the key {id}',
  },
  NOT_PERMITTED: {
    app_key: "only the application '{app}' may write the key '{key}'",
    app_needs_key: "only listed clients may call the application '{app}': sign the call with a client key",
    not_app_caller: "the client {client} may not call the application '{app}': ask the operators to add it as a caller",
    delegation_by_gateway:
      'as: this field is allowed only in a request that a client signs with its own key, but a member signed this request',
    invalid_delegation: 'as: the delegation signature is not valid for the client that signed the request',
    change_needs_operators: "only operators may approve a change of the kind '{kind}'",
    not_change_signer: 'the key does not belong to an operator or a voting member of this swarm',
    invalid_change_signature: 'the signature is not valid for this change and this swarm',
    not_lease_owner: 'lease {lease} belongs to another client: use the signing key that created the lease',
    lease_of_other_party:
      'lease {lease} belongs to a caller without a key at {party}: send the request to that member, or use a signing key',
    not_operator: "this request must be signed with an operator's key",
    reserved_name:
      "the name '{name}' is not allowed, because names that start with ~ are reserved: a client may use only names that start with ~<its client id>/, and must sign the request",
    not_writer:
      "{caller} may not write '{name}', which is in the namespace '{namespace}': use the signing key of one of the namespace's writers",
    outside_scope:
      "a restricted client has no access to '{name}': use a name that starts with ~{client}/, or ask an operator to list the client in a namespace, or as a reader of the application",
    closed_to_restricted:
      'a restricted client may not use the operation {operation}: use the key of a client with another role',
    other_quota:
      'a restricted client may read only its own quota: ask for the client {client}, as `concordat client show` does',
    ticket_key_held:
      'operators settled ticket {ticket} before its receipt expired, so its ticket key cannot be used again yet: make sure that no resource accepts that receipt, and use another ticket key',
    ticket_key_hidden:
      "the ticket key '{key}' belongs to a ticket in which this restricted client takes no part: if this is a different action, choose another ticket key",
    hidden_ticket_open:
      'the ticket key belongs to ticket {ticket}, which is {state}, and in which this restricted client takes no part: wait until that ticket ends, or ask an operator to revoke or settle it',
    not_gateway: 'only members may report that a lease or a ticket has expired',
    own_ticket: 'a requester may not vote on its own ticket: use the signing key of another approver',
    not_approver:
      "{caller} is not one of the approvers of the policy '{policy}': use the signing key of a listed approver, or ask an operator to change the policy",
    may_not_revoke: "only the ticket's requester or an operator may revoke the ticket",
    not_executor:
      "{caller} is not one of the executors of the policy '{policy}': use the signing key of a listed executor, or ask an operator to change the policy",
    may_not_finish: "only the ticket's executor or an operator may report the ticket's outcome",
    not_requester:
      "{caller} is not one of the requesters of the policy '{policy}': use the signing key of a listed requester, or ask an operator to change the policy",
    too_few_approvers:
      "the requester may not approve its own ticket, and the policy '{policy}' has too few other approvers to grant it: request the ticket with another signing key, or ask an operator to add approvers",
    not_admitting_party: 'only the member {party} admits clients of {party}',
    not_managing_party: 'only the member {party} or the operators manage {client}',
    reader_cannot_write: 'the client {client} has the role reader, so it cannot write',
    not_passkey: 'the client {id} is not an admitted passkey',
    assertion_malformed: "the passkey's response is not a WebAuthn assertion",
    assertion_for_other_vote: 'the passkey signed another swarm, ticket, cost, verdict or reason: vote again',
    assertion_for_other_origin:
      'the passkey was used at another origin, or inside a frame: open the page at which it was created',
    user_not_verified:
      "the passkey did not verify its user: vote again, and confirm with the device's screen lock or PIN",
    invalid_assertion_signature: "the passkey's signature is not valid",
    not_party_key: "only a party's member key manages its clients",
  },
  NO_POLICY: {
    kind_without_policy:
      "no policy covers tickets of the kind '{kind}': check the spelling, or ask an operator to add a policy",
    kind_outside_scope:
      "no policy for tickets of the kind '{kind}' lists the restricted client {client}: check the spelling, or ask an operator to add the client as a requester",
    no_such_policy: "the policy '{policy}', or the requested version of it, does not exist",
  },
  OVER_BUDGET: {
    limit_below_usage:
      "the limit of the budget '{budget}' must be at least {used}, because that amount is already spent or reserved",
    budget_too_low:
      "the ticket may cost up to {cost}, but only {left} is left in the budget '{budget}': ask an operator to raise the budget's limit",
  },
  PARTS_MISSING: {
    parts_missing: 'parts of the arguments are missing: upload them, and repeat the request',
  },
  RESOURCE_BUSY: {
    resource_in_use: 'the resource is in use until ticket {ticket} ends',
  },
  STALE_APPROVAL: {
    assertion_stale:
      "the passkey's assertion was already used, or does not name a current revision: read the ticket, and vote again",
    approval_expired: 'the approval has expired: prepare and sign it again',
    withdrawal_used: 'the withdrawal has already been used: prepare and sign it again',
    item_changed:
      'another change of the same item was applied after the approval was prepared: prepare and sign it again',
    threshold_lowered: 'the threshold was lowered after the approval was prepared: prepare and sign it again',
    approval_cancelled: 'the approval was withdrawn, or its change failed: prepare and sign it again',
  },
  STATE_FULL: {
    restore_exceeds_quota:
      "the data needs {bytes} bytes, but the quota of the application '{app}' is {max}: deploy it with a larger quota first",
    app_idempotency_quota_reached:
      "this caller's results for idempotency keys may use at most {max} bytes in this application: wait until older keys expire, call without an idempotency key, or ask the operators to deploy it with a higher quota",
    swarm_idempotency_quota_reached:
      "this caller's results for idempotency keys may use at most {max} bytes in all applications: wait until older keys expire, call without an idempotency key, or ask the operators to raise the swarm's limit 'bytes'",
    app_quota_reached:
      "the application '{app}' may store at most {max} bytes: delete data, or ask the operators to deploy it with a higher quota",
    limit_reached:
      "the request would exceed the limit '{limit}', which is {max}: stay within the limit, or ask an operator to raise it",
    fixed_limit_reached: "the request would exceed the limit '{limit}', which is {max} and cannot be raised",
    requester_arguments_full:
      "the large arguments of this requester's open tickets and uploads would exceed {max} bytes: wait until tickets end, or ask an operator to raise the limit 'bytes'",
    open_arguments_full:
      "the large arguments of all open tickets and uploads would exceed {max} bytes: wait until tickets end, or ask an operator to raise the limit 'bytes'",
    pool_share_reached:
      'the callers that no party admitted may hold at most {max} {limit}: free some, or ask the operators to raise the share with `concordat client quota`. If ended tickets fill the bytes, the policy option --shrink-early makes room',
    keyless_share_reached:
      'the callers without a key at {holder} may hold at most {max} {limit}: free some, or ask the operators to raise the share with `concordat client quota`. If ended tickets fill the bytes, the policy option --shrink-early makes room',
    party_share_reached:
      'the party {holder} may hold at most {max} {limit}: free some, or ask the operators to raise the share with `concordat client quota`. If ended tickets fill the bytes, the policy option --shrink-early makes room',
    client_quota_reached:
      "{holder} may hold at most {max} {limit}: free some, or ask its party to raise the client's quota with `concordat client update`. If ended tickets fill the bytes, the policy option --shrink-early makes room",
  },
  THRESHOLD_REQUIRED: {
    no_lone_pause:
      "the terms of the application '{app}' do not let one operator pause it: {threshold} operators must approve it as a change",
    pause_cooldown:
      'a pause by this operator was resumed, so the operator may not pause alone for another {minutes} min: {threshold} operators must approve it as a change',
    lone_operator: 'this request needs operator rights: {threshold} operators must approve it as a change',
    halt_cooldown:
      'a halt by this operator was resumed, so the operator may not halt alone for another {minutes} min: {threshold} operators must approve it as a change',
    too_many_lone_halts:
      'one operator may halt at most {max} kinds and agents alone: {threshold} operators must approve it as a change',
  },
  UNKNOWN_APP: {
    no_such_app: "the application '{app}' is not deployed",
    app_outside_scope:
      "the application '{app}' is not deployed, or does not list the restricted client {client}: check the spelling, or ask the operators to add the client as a caller",
    no_such_function:
      "the application '{app}' has no function '{name}' in its {kind}: `concordat app show {app}` lists its functions",
  },
  UNKNOWN_CLIENT: {
    no_such_client: 'no party has admitted the client {id}',
  },
  UNKNOWN_TICKET: {
    no_such_ticket: 'ticket {ticket} does not exist, or it has ended and is no longer stored',
  },
  WRONG_STATE: {
    ticket_in_other_state: "ticket {ticket} is in the state '{state}', which does not allow this request",
    ticket_too_late: 'the time limit of ticket {ticket} has passed',
    receipt_still_valid:
      'the receipt of ticket {ticket} is valid for another {left_ms} ms, so the action may still run: settle the ticket after that time',
    client_in_member_table: 'the key of {client} now belongs to an operator or a member, so its items cannot be freed',
    client_freed: 'the items of {client} were freed, so its key cannot be replaced: admit a new client',
    passkey_not_replaceable:
      '{client} is a passkey, which cannot be replaced: invite its approver again, and add the new passkey to the policy',
    client_not_revoked: '{client} is not revoked: revoke it first',
  },
} as const;

type Catalogue = typeof FAILURE_MESSAGES;

/** The reasons for an error code. */
export type ReasonOf<Code extends keyof Catalogue> = keyof Catalogue[Code] & string;

/** The names of a reason's parameters. */
export type ParamNames<Code extends keyof Catalogue, R extends ReasonOf<Code>> = Placeholders<Catalogue[Code][R]>;
