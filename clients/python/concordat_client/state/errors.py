"""The exceptions of the shared state."""

from __future__ import annotations

from typing import Any

from ..changes.answers import ChangeProgress
from ..errors import SwarmError, VerificationError
from ..tickets.answers import Ticket
from .answers import Entry

# The error codes of requests that left the state unchanged, with their HTTP statuses.
FAILURES = {
    "FUTURE_REVISION": 400,
    "INVALID_FIELD": 400,
    "NOT_PERMITTED": 403,
    "THRESHOLD_REQUIRED": 403,
    "LEASE_ENDED": 404,
    "NO_POLICY": 404,
    "NOT_ADMITTED": 403,
    "UNKNOWN_APP": 404,
    "UNKNOWN_CLIENT": 404,
    "UNKNOWN_TICKET": 404,
    "ALREADY_APPLIED": 409,
    "ARGUMENTS_DIFFER": 409,
    "CHANGE_REFUSED": 409,
    "CONFLICT": 409,
    "HALTED": 409,
    "HAS_VOTED": 409,
    "KEY_REUSED": 409,
    "OVER_BUDGET": 409,
    "PARTS_MISSING": 409,
    "RESOURCE_BUSY": 409,
    "STALE_APPROVAL": 409,
    "WOULD_LOSE_QUORUM": 409,
    "WRONG_STATE": 409,
    "ARGUMENTS_DROPPED": 410,
    "COMPACTED": 410,
    "ANSWER_TOO_LARGE": 413,
    "APP_ERROR": 422,
    "APP_LIMIT": 422,
    "STATE_FULL": 507,
}


class StateError(SwarmError):
    """A call of `swarm.state`, `swarm.tickets`, `swarm.changes`, an application or a `with_ticket` function failed.

    Attributes:
        reason: If members rejected the request, the code of the exact cause.
        params: The values that the message of `reason` names. Read these, because the wording can change.
        entry: After CONFLICT, the key's current entry.
        limit: After STATE_FULL, or for arguments that are too large, the name of the limit.
        max: The value of that limit.
        holder: After STATE_FULL for a quota, its holder: a client's full name, a party, or "~pool".
        ticket: After a call about a ticket, the ticket's current state.
        progress: After APPROVALS_PENDING, the change's id, its approvals, and the operators that are missing.
        result: After UNREPORTED, the value that the effect returned. After RESULT_UNAVAILABLE, its stored form, if any.
        app_code: After APP_ERROR, the `code` of the thrown value. This and the next three need sandbox version 2.
        line: The line of the deployed code at which an application failed, starting at 1.
        column: The column in that line, starting at 1.
        stack: The application's active functions, innermost first. Tracebacks show them from Python 3.11 on.
    """

    def __init__(self, status: int, code: str, message: str, details: Any = None) -> None:
        super().__init__(status, code, message, details)
        fields = details if isinstance(details, dict) else {}
        self.reason: str | None = fields.get("reason")
        self.params: dict[str, Any] | None = fields.get("params")
        self.entry: Entry | None = fields.get("entry")
        self.ticket: Ticket | None = fields.get("ticket")
        self.limit: str | None = fields.get("limit")
        self.max: int | None = fields.get("max")
        self.holder: str | None = fields.get("holder")
        self.progress: ChangeProgress | None = fields.get("progress")
        self.result: Any = None
        self.app_code: str | int | None = fields.get("app_code")
        self.line: int | None = fields.get("line")
        self.column: int | None = fields.get("column")
        self.stack: str | None = fields.get("stack")
        if self.stack:
            self.__notes__ = [self.stack]

    @property
    def is_retryable(self) -> bool:
        """Always False: retrying a write whose outcome is unknown could execute it twice."""
        return False


class UnprovenError(VerificationError):
    """Verification failed: no response, receipt or proof had valid signatures for the requested result."""


def refusal(code: str, message: str, details: Any = None) -> StateError:
    return StateError(FAILURES.get(code, 400), code, message, details)


def check_reached(wanted: int, current: int) -> None:
    """Raises FUTURE_REVISION if the revision `wanted` is greater than `current`.

    `current` must come from a linearizable read.
    """
    if wanted > current:
        message = f"the swarm has not reached revision {wanted}, it is at revision {current}"
        details = {"wanted": wanted, "revision": current}
        raise refusal("FUTURE_REVISION", f"{message}: check that the revision comes from this swarm", details)


def client_closed() -> StateError:
    return StateError(0, "CLOSED", "the client was closed during the wait: repeat the call to continue waiting")


def unknown_outcome(op: str, reason: object) -> StateError:
    message = f'the "{op}" request may have been executed: check before you retry ({reason})'
    return StateError(0, "UNKNOWN_OUTCOME", message)
