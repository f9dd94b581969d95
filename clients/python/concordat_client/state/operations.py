"""The columns of the table of state operations that this client uses."""

from __future__ import annotations

from typing import NamedTuple


class Operation(NamedTuple):
    """One state operation. A column that does not apply is empty."""

    permission: str
    # "unordered" or "ordered" for a read.
    read: str = ""
    # "never" for a write that must not be sent twice.
    repeat: str = ""
    # The API operation through which a member signs the request for a caller without a key.
    route: str = ""
    # The API operation that returns the result from one member's copy of the state.
    view: str = ""
    # Operators must be able to execute the operation while members admit no other clients.
    reserved: bool = False


# operations: written by npm run generate
STATE_OPERATIONS = {
    "get": Operation("anybody", read="unordered", route="get_key"),
    "list": Operation("anybody", read="unordered", route="list_keys"),
    "put": Operation("anybody", repeat="never", route="put_key"),
    "delete": Operation("anybody", repeat="never", route="delete_key"),
    "delete_prefix": Operation("anybody", repeat="never", route="delete_prefix"),
    "txn": Operation("anybody", repeat="never", route="run_transaction"),
    "grant": Operation("anybody", repeat="never", route="grant_lease"),
    "renew": Operation("anybody", repeat="harmless", route="renew_leases"),
    "revoke": Operation("anybody", repeat="harmless", route="revoke_lease"),
    "acquire": Operation("anybody", repeat="idempotent", route="acquire_lock"),
    "release": Operation("anybody", repeat="never", route="release_lock"),
    "get_lock": Operation("anybody", read="unordered"),
    "set_limits": Operation("operator", repeat="never"),
    "set_namespace": Operation("operator", repeat="never"),
    "tick": Operation("anybody", read="ordered"),
    "ask": Operation("anybody", repeat="idempotent", route="ask_ticket"),
    "vote": Operation("anybody", repeat="never"),
    "revoke_ticket": Operation("anybody", repeat="idempotent", route="revoke_ticket"),
    "start": Operation("anybody", repeat="idempotent"),
    "finish": Operation("anybody", repeat="idempotent"),
    "set_policy": Operation("operator", repeat="never"),
    "set_budget": Operation("operator", repeat="never"),
    "restart_budget": Operation("operator", repeat="never"),
    "halt": Operation("operator", repeat="idempotent", reserved=True),
    "resume": Operation("operator", repeat="never"),
    "get_ticket": Operation("anybody", read="unordered", view="get_ticket"),
    "find_ticket": Operation("anybody", read="unordered", view="find_ticket"),
    "equal_tickets": Operation("anybody", read="unordered", view="equal_tickets"),
    "list_tickets": Operation("anybody", read="unordered", view="list_tickets"),
    "get_policy": Operation("anybody", read="unordered", view="get_policy"),
    "list_policies": Operation("anybody", read="unordered", view="list_policies"),
    "list_budgets": Operation("anybody", read="ordered", view="list_budgets"),
    "list_halts": Operation("anybody", read="unordered", view="list_halts"),
    "approve_change": Operation("anybody", repeat="idempotent", reserved=True),
    "withdraw_change": Operation("anybody", repeat="idempotent", reserved=True),
    "get_change": Operation("anybody", read="ordered", reserved=True),
    "list_changes": Operation("anybody", read="ordered", view="list_changes", reserved=True),
    "upload_arguments": Operation("anybody", repeat="idempotent", route="upload_arguments"),
    "get_arguments": Operation("anybody", read="unordered", view="get_arguments"),
    "lock": Operation("anybody", repeat="never", route="acquire_lock"),
    "cancel_lock": Operation("anybody", repeat="harmless", route="release_lock"),
    "admit_client": Operation("party", repeat="idempotent"),
    "revoke_client": Operation("party", repeat="idempotent", reserved=True),
    "free_client": Operation("party", repeat="idempotent"),
    "get_clients": Operation("anybody", read="unordered", view="get_clients"),
    "list_clients": Operation("anybody", read="unordered", view="list_clients"),
    "get_quotas": Operation("anybody", read="ordered", view="get_quotas"),
    "set_share": Operation("operator", repeat="never"),
    "set_access": Operation("operator", repeat="never"),
    "replace_client_key": Operation("operator", repeat="idempotent"),
    "invite_person": Operation("party", repeat="idempotent"),
    "withdraw_invitations": Operation("party", repeat="idempotent", reserved=True),
    "passkey_vote": Operation("anybody", repeat="never"),
    "deploy_app": Operation("operator", repeat="never"),
    "remove_app": Operation("operator", repeat="never"),
    "rollback_app": Operation("operator", repeat="never"),
    "pause_app": Operation("operator", repeat="never", reserved=True),
    "resume_app": Operation("operator", repeat="never"),
    "restore_app": Operation("operator", repeat="never"),
    "restore_app_page": Operation("anybody", repeat="never"),
    "call_app": Operation("anybody", repeat="never", route="call_app"),
    "query_app": Operation("anybody", read="unordered", route="query_app"),
    "get_app": Operation("anybody", read="unordered", route="get_app"),
    "list_apps": Operation("anybody", read="unordered", route="list_apps"),
}
# end of operations

READS = frozenset(op for op, entry in STATE_OPERATIONS.items() if entry.read)
UNORDERED_READS = frozenset(op for op, entry in STATE_OPERATIONS.items() if entry.read == "unordered")
RESERVED = frozenset(op for op, entry in STATE_OPERATIONS.items() if entry.reserved)
