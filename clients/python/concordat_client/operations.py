"""The operations of the HTTP API, and the encoding of their fields."""

from __future__ import annotations

import json
import re
import urllib.parse
from collections.abc import Sequence
from typing import NamedTuple

from .answers import Json
from .errors import SwarmError
from .values import written


class Route(NamedTuple):
    """The HTTP method and path of an operation. `query` lists the fields of a POST that go into the query string."""

    http: str
    query: Sequence[str] = ()
    idempotent: bool = False
    waits: bool = False


# operations: written by npm run generate
OPERATIONS = {
    "propose": Route("POST /api/v1/propose", query=["wait"], waits=True),
    "propose_many": Route("POST /api/v1/propose-many", query=["wait"], waits=True),
    "submit_envelope": Route("POST /api/v1/submit", query=["wait", "certificate"], idempotent=True, waits=True),
    "get_proposal": Route("GET /api/v1/consensus/{proposal_id}"),
    "explain_proposal": Route("GET /api/v1/why"),
    "get_history": Route("GET /api/v1/history"),
    "follow_decisions": Route("GET /api/v1/decisions", waits=True),
    "get_key": Route("GET /api/v1/state/key", waits=True),
    "list_keys": Route("GET /api/v1/state/keys", waits=True),
    "put_key": Route("POST /api/v1/state/put", waits=True),
    "delete_key": Route("POST /api/v1/state/delete", waits=True),
    "delete_prefix": Route("POST /api/v1/state/delete-prefix", waits=True),
    "run_transaction": Route("POST /api/v1/state/txn", waits=True),
    "watch_state": Route("GET /api/v1/state/watch", waits=True),
    "grant_lease": Route("POST /api/v1/state/grant", waits=True),
    "renew_leases": Route("POST /api/v1/state/renew", idempotent=True, waits=True),
    "revoke_lease": Route("POST /api/v1/state/revoke", waits=True),
    "acquire_lock": Route("POST /api/v1/state/acquire", idempotent=True, waits=True),
    "release_lock": Route("POST /api/v1/state/release", waits=True),
    "explain_lock": Route("GET /api/v1/state/lock"),
    "list_locks": Route("GET /api/v1/state/locks"),
    "list_leases": Route("GET /api/v1/state/leases"),
    "get_state_usage": Route("GET /api/v1/state"),
    "submit_state": Route("POST /api/v1/state/submit", idempotent=True, waits=True),
    "submit_state_reads": Route("POST /api/v1/state/read", idempotent=True, waits=True),
    "attest_state": Route("POST /api/v1/state/attest", idempotent=True),
    "attest_results": Route("POST /api/v1/state/attest/results", idempotent=True),
    "read_state": Route("POST /api/v1/state/read/{nonce}", idempotent=True),
    "attest_reads": Route("POST /api/v1/state/attest/{epoch}", idempotent=True),
    "keep_alive": Route("POST /api/v1/state/renew/{counter}", idempotent=True),
    "attest_renewals": Route("POST /api/v1/state/attest/renewals/{table_hash}", idempotent=True),
    "ask_ticket": Route("POST /api/v1/tickets/ask", idempotent=True, waits=True),
    "upload_arguments": Route("POST /api/v1/tickets/upload", idempotent=True, waits=True),
    "revoke_ticket": Route("POST /api/v1/tickets/revoke", idempotent=True, waits=True),
    "get_ticket": Route("GET /api/v1/tickets/ticket", waits=True),
    "get_arguments": Route("GET /api/v1/tickets/arguments", waits=True),
    "find_ticket": Route("GET /api/v1/tickets/find"),
    "equal_tickets": Route("POST /api/v1/tickets/equal", idempotent=True),
    "list_tickets": Route("GET /api/v1/tickets"),
    "get_receipt": Route("GET /api/v1/tickets/receipt", waits=True),
    "get_policy": Route("GET /api/v1/tickets/policy"),
    "list_policies": Route("GET /api/v1/tickets/policies"),
    "list_budgets": Route("GET /api/v1/tickets/budgets"),
    "list_halts": Route("GET /api/v1/tickets/halts"),
    "call_app": Route("POST /api/v1/apps/call", waits=True),
    "query_app": Route("POST /api/v1/apps/query", idempotent=True, waits=True),
    "get_app": Route("GET /api/v1/apps/{app}", waits=True),
    "list_apps": Route("GET /api/v1/apps", waits=True),
    "get_health": Route("GET /api/v1/health"),
    "get_cluster_status": Route("GET /api/v1/cluster/status"),
    "get_certified_state": Route("GET /api/v1/cluster/certified"),
    "relay_vote": Route("POST /api/v1/vote", idempotent=True),
    "list_epochs": Route("GET /api/v1/cluster/epochs"),
    "confirm_epoch": Route("GET /api/v1/cluster/epochs/confirm/{nonce}"),
    "get_snapshot": Route("GET /api/v1/cluster/snapshot"),
    "list_snapshot_records": Route("GET /api/v1/cluster/snapshot/records"),
    "add_member": Route("POST /api/v1/cluster/join", query=["wait", "timeout_ms", "force"], waits=True),
    "remove_member": Route("POST /api/v1/cluster/leave", query=["wait", "timeout_ms", "force"], waits=True),
    "rotate_member_key": Route("POST /api/v1/cluster/rotate", query=["wait", "timeout_ms", "force"], waits=True),
    "isolate_member": Route("POST /api/v1/cluster/isolate", query=["wait", "timeout_ms", "force"], waits=True),
    "release_member": Route("POST /api/v1/cluster/release", query=["wait", "timeout_ms", "force"], waits=True),
    "upgrade_member": Route("POST /api/v1/cluster/upgrade", query=["wait", "timeout_ms", "force"], waits=True),
    "update_reputation": Route("POST /api/v1/reputation/update", query=["wait", "timeout_ms", "force"], waits=True),
    "command_member": Route("POST /api/v1/control"),
    "list_changes": Route("GET /api/v1/changes"),
    "check_change": Route("POST /api/v1/changes/check", idempotent=True),
    "list_clients": Route("GET /api/v1/clients"),
    "get_clients": Route("POST /api/v1/clients/lookup", idempotent=True),
    "get_quotas": Route("GET /api/v1/quotas"),
    "get_swarm_key": Route("GET /api/v1/cluster/key"),
    "get_public_shares": Route("GET /api/v1/cluster/shares"),
    "get_checkpoint": Route("GET /api/v1/cluster/checkpoint"),
    "get_compact_certificate": Route("GET /api/v1/consensus/{proposal_id}/certificate"),
    "list_ballots": Route("GET /api/v1/ballots"),
    "open_ballot": Route("POST /api/v1/ballots", waits=True),
    "get_ballot": Route("GET /api/v1/ballots/{ballot}", waits=True),
    "cast_vote": Route("POST /api/v1/ballots/{ballot}/votes", idempotent=True, waits=True),
    "get_ballot_record": Route("GET /api/v1/ballots/{ballot}/record", waits=True),
    "list_evidence": Route("GET /api/v1/evidence"),
    "get_evidence": Route("GET /api/v1/evidence/{id}"),
    "ask_validator": Route("POST /api/v1/validate/{kind}", idempotent=True, waits=True),
    "get_validator_status": Route("GET /api/v1/validate"),
    "validate_message": Route("POST /api/v1/validate/message", idempotent=True, waits=True),
    "validate_certificate": Route("POST /api/v1/validate/certificate", idempotent=True, waits=True),
    "validate_evidence": Route("POST /api/v1/validate/evidence", idempotent=True, waits=True),
    "validate_ballot": Route("POST /api/v1/validate/ballot", idempotent=True, waits=True),
    "validate_partial_signature": Route("POST /api/v1/validate/threshold-share", idempotent=True, waits=True),
    "list_batch_certificates": Route("GET /api/v1/cluster/decisions"),
    "list_log_heads": Route("GET /api/v1/cluster/log-heads"),
    "witness_log_head": Route("POST /api/v1/cluster/log-heads", waits=True),
    "get_log_status": Route("GET /api/v1/log/status"),
    "list_log_entries": Route("GET /api/v1/log/entries"),
    "search_log": Route("GET /api/v1/log/search"),
    "export_log": Route("GET /api/v1/log/export"),
    "list_log_tickets": Route("GET /api/v1/log/tickets", waits=True),
    "prove_log_entry": Route("GET /api/v1/log/prove"),
    "prove_log_consistency": Route("GET /api/v1/log/consistency"),
    "verify_log": Route("GET /api/v1/log/verify", waits=True),
    "list_threats": Route("GET /api/v1/threats"),
    "get_monitor_status": Route("GET /api/v1/threats/status"),
    "get_security_status": Route("GET /api/v1/protection"),
    "list_security_events": Route("GET /api/v1/protection/events"),
    "override_protection": Route("POST /api/v1/override", waits=True),
    "run_demo": Route("GET /api/v1/demo/multi-agent", waits=True),
    "get_guard_health": Route("GET /health"),
    "get_liveness": Route("GET /livez"),
    "get_readiness": Route("GET /readyz"),
    "get_openapi": Route("GET /api/docs/openapi.json"),
}
# end of operations


def http_call(route: Route, fields: Json) -> tuple[str, bytes | None]:
    """Returns the path with its query string, and the body of a POST. Raises SwarmError if a path field is missing."""
    method, template = route.http.split()
    left = {
        "from" if key == "from_" else key: value for key, value in fields.items() if value is not None or key == "value"
    }

    def take(key: str) -> str:
        value = left.pop(key, "")
        return urllib.parse.quote(json.dumps(value) if isinstance(value, bool) else str(value), safe="")

    def part(match: re.Match[str]) -> str:
        text = take(match[1])
        if text in ("", ".", ".."):  # These values would turn the path into that of another operation.
            raise SwarmError(
                400, "INVALID_FIELD", f"{match[1]} cannot be '{text}'" if text else f"{match[1]} is required"
            )
        return text

    path = re.sub(r"\{(\w+)\}", part, template)
    query = "&".join(
        f"{urllib.parse.quote(key)}={take(key)}" for key in list(left) if method == "GET" or key in route.query
    )
    body = "{" + ", ".join(f"{json.dumps(key)}: {written(value, path=key)}" for key, value in left.items()) + "}"
    return f"{path}?{query}" if query else path, body.encode() if method == "POST" else None
