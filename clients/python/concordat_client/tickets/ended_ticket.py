"""What a call returns for an action that has run before."""

from __future__ import annotations

from typing import Any, NamedTuple, TypedDict

from ..state.errors import StateError
from .answers import Ticket
from .outcomes import NOT_STORED, read_result
from .stores import RunRecord

_NO_RESULT = "this store has no result: it was settled, or ran with another store"
_NEEDS_KEY = "a stored result cannot be checked without its key: pass the ticket instead of its id"
DAMAGED = "its record in the store is damaged, or belongs to another action"
TO_RUN_AGAIN = "choose a new ticket key, or set the option `reuse`"


class EarlierRun(NamedTuple):
    """A run that keeps the store from running an action again."""

    # It is `done`, `failed`, `started` while it runs, or `unsure`. It is `partial` unless the swarm has the same state.
    ticket: Ticket
    record: RunRecord
    # False if the run had other arguments, or was bound to another function.
    is_same: bool
    # True if this client was its executor.
    is_own: bool


class _Warned(TypedDict, total=False):
    warning: str


class TicketedResult(_Warned):
    """The result of a function that `with_ticket` decorates.

    `result` is the effect's return value. If `repeated` is True, the effect ran in an earlier call, and `result` is
    read from the store. `warning` is present if the result could not be stored unchanged, or if the charge
    was invalid.
    """

    result: Any
    ticket: Ticket
    repeated: bool


def ticket_error(code: str, message: str, ticket: Ticket | None) -> StateError:
    return StateError(408 if code == "STILL_WAITING" else 409, code, message, {"ticket": ticket})


def result_of_ended(ticket: Ticket, record: RunRecord, missing: str = "") -> TicketedResult:
    """Returns the result of a ticket whose outcome the swarm has, or raises its error.

    The ticket may have been settled, so its state counts even if the store's record differs. `missing` is the
    warning if the store has no result.
    """
    state = ticket["state"]
    summary = f"ticket {ticket['id']} is {state}"
    stored = record if isinstance(record, dict) and record["outcome"] == "done" else None
    result, warning = read_result(stored) if stored else (None, "")
    if state != "done":
        conflict = ", but the store shows that its effect completed, so check before you repeat it" if stored else ""
        error = ticket_error(state.upper(), ": ".join(filter(None, (summary + conflict, ticket["reason"]))), ticket)
        error.result = result
        raise error
    answer = TicketedResult(result=result, ticket=ticket, repeated=True)
    if record == "damaged":
        answer["warning"] = f"{summary}, but its result is not available: {DAMAGED}"
    elif stored is None:
        missing = missing or f"{summary}, but {_NO_RESULT if ticket['key'] else _NEEDS_KEY}"
        answer["warning"] = ticket["reason"] if ticket["reason"].startswith(NOT_STORED) else missing
    elif warning:
        answer["warning"] = warning
    return answer


def check_same_run(earlier: EarlierRun) -> None:
    """Raises KEY_REUSED if the store has run something else under the call's key."""
    if not earlier.is_same:
        summary = f"the store has run this key under ticket {earlier.ticket['id']}"
        message = f"{summary}, with other arguments or another function, so this call did not run"
        raise ticket_error("KEY_REUSED", f"{message}: for a new action, {TO_RUN_AGAIN}", earlier.ticket)


def result_of_earlier(earlier: EarlierRun, may_read: bool) -> TicketedResult:
    """Returns the result of the run that a marker names, or raises its error."""
    ticket = earlier.ticket
    name = f"ticket {ticket['id']}"
    check_same_run(earlier)
    if ticket["state"] == "started":
        raise ticket_error("STILL_RUNNING", f"{name} is still running this action: repeat this call later", ticket)
    if ticket["state"] == "unsure":
        summary = f"the store began this action under {name}, and its outcome is not known, so it is not retried"
        raise ticket_error("UNSURE", f"{summary}. Check what happened. If it had no effect, {TO_RUN_AGAIN}", ticket)
    missing = f"the action is done ({name}), but its result is no longer available. To run it again, {TO_RUN_AGAIN}"
    return result_of_ended(ticket, earlier.record if may_read else None, missing)
