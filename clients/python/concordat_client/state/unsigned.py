"""State requests of a client without a genesis. A member signs each request, and the client trusts that member."""

from __future__ import annotations

import json
import time
from typing import Any

from ..answers import Json
from ..errors import SwarmError
from ..members import Members
from ..outcomes import is_in_doubt
from ..races import Rule
from ..values import JsonText
from .errors import refusal, unknown_outcome
from .operations import STATE_OPERATIONS
from .turns import MEMBER_TIMEOUT_SECONDS, Turns

TIMEOUT_MS_MIN, TIMEOUT_MS_MAX = 1000, 60000


class UnsignedRequests:
    """Sends unsigned requests.

    Members treat all callers without a signing key as one client, so any such caller can use the leases of the
    others.
    """

    id = ""

    def __init__(self, members: Members, turns: Turns) -> None:
        self._members, self._turns = members, turns

    def run(self, request: Json, timeout: float, member_timeout: float = MEMBER_TIMEOUT_SECONDS) -> Any:
        """Returns the request's result. Raises StateError if the request fails, or if a write's outcome is unknown."""
        if "input" not in request:
            return self._send(request, timeout, member_timeout)
        # The routes of applications have JSON values where the state operations have JSON text.
        response = self._send({**request, "input": JsonText(request["input"])}, timeout, member_timeout)
        return {**response, "output": json.dumps(response["output"])}

    def _send(self, request: Json, timeout: float, member_timeout: float) -> Any:
        op, fields = request["op"], {name: field for name, field in request.items() if name != "op"}
        if op == "get_lock":
            return self._lock(fields["name"], timeout)
        entry = STATE_OPERATIONS[op]
        if entry.view:
            return self._view(entry.view, fields, timeout)
        if not entry.route:
            needs_operator = entry.permission != "anybody" or entry.reserved
            whose = "an operator's key" if needs_operator else "a key that the policy names"
            raise refusal("NOT_PERMITTED", f"this call requires {whose}: pass `genesis` and `key`")
        if entry.read:

            def read(server: str, seconds: float) -> Any:
                return self._members.call_at(server, entry.route, fields, seconds)

            return self._turns.take(read, timeout, member_timeout, Rule("unverified", read))
        if "arguments" in fields:
            fields["arguments"] = JsonText(fields["arguments"])
        if entry.repeat != "never":
            return self._repeated(op, entry.route, fields, timeout, member_timeout)
        timeout = min(timeout, TIMEOUT_MS_MAX / 1000)
        deadline = time.monotonic() + timeout
        return self._turns.take(lambda server, _: self._once(server, op, fields, deadline), timeout)

    def _once(self, server: str, op: str, fields: Json, deadline: float) -> Any:
        """Sends a non-idempotent write to one member, with the full timeout.

        It is not resent after a timeout, because the write would be executed twice if two members accepted it.
        """
        left = max(deadline - time.monotonic(), 0.001)
        timed = {**fields, "timeout_ms": max(int(left * 1000), TIMEOUT_MS_MIN)}
        try:
            answer = self._members.call_at(server, STATE_OPERATIONS[op].route, timed, left, once=True)
            if "revision" not in answer:
                raise SwarmError(0, "UNREACHABLE", f"{server}: the response has no revision")
            return answer
        except SwarmError as failed:
            if not is_in_doubt(failed):
                raise
            self._members.avoid(server)
            raise unknown_outcome(op, failed) from failed

    def _repeated(self, op: str, name: str, fields: Json, timeout: float, member_timeout: float) -> Any:
        """Sends an idempotent write, with failover.

        A later rejection does not rule out that an earlier attempt succeeded.
        """
        doubts: list[SwarmError] = []

        def ask(server: str, seconds: float) -> Any:
            try:
                return self._members.call_at(server, name, fields, seconds, once=True)
            except SwarmError as failed:
                if is_in_doubt(failed):
                    doubts[:] = [failed]
                raise

        # Members sign each copy anew, so a late copy of an `acquire` could take effect after the release.
        rule = Rule("unverified", ask) if op == "renew" else None
        try:
            return self._turns.take(ask, timeout, member_timeout, rule)
        except SwarmError as failed:
            # After LEASE_ENDED, it does not matter whether an earlier attempt was executed: its effects were removed
            # when the lease ended.
            if not doubts or failed.code == "LEASE_ENDED":
                raise
            # After PARTS_MISSING, the caller repeats the request with the arguments, which resolves the doubt.
            if failed.code == "PARTS_MISSING":
                raise
            raise unknown_outcome(op, "; ".join(dict.fromkeys(map(str, [*doubts, failed])))) from failed

    def _view(self, name: str, fields: Json, timeout: float) -> Any:
        """Reads ticket data linearizably.

        A member serves this read from its local state, which may be stale. The client therefore first gets the
        current revision through the log, and rejects older responses.
        """

        def ask(server: str, seconds: float) -> Any:
            revision = self._members.call_at(server, "get_key", {"key": "~"}, seconds)["revision"]
            # Require that revision explicitly: the address may be a load balancer, which can send the next request to a
            # different member.
            at_least = {"at_least": revision} if name in ("get_ticket", "get_arguments") else {}
            behind = SwarmError(503, "BEHIND", f"a member has not reached revision {revision}")
            try:
                response = self._members.call_at(server, name, {**fields, **at_least}, seconds)
            except SwarmError as refused:
                # A lagging member reports a newly created policy as missing.
                if isinstance(refused.details, dict) and refused.details.get("revision", revision) < revision:
                    raise behind from None
                raise
            if response["revision"] < revision:
                raise behind
            return response

        return self._turns.take(ask, timeout, rule=Rule("unverified", ask))

    def _lock(self, name: str, timeout: float) -> Any:
        """Reads a lock linearizably.

        A member serves this read from its local state. The client first sends a read through the log, which makes
        the member catch up.
        """

        def ask(server: str, seconds: float) -> Any:
            self._members.call_at(server, "list_keys", {"prefix": name, "limit": 1, "keys_only": True}, seconds)
            response = self._members.call_at(server, "explain_lock", {"name": name}, seconds)
            for claim in response["lock"]["holders"] + response["lock"]["waiters"]:
                del claim["left_ms"]
            return response

        return self._turns.take(ask, timeout, rule=Rule("unverified", ask))
