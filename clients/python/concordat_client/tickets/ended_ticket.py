"""What a call returns for an action that has run before."""

from __future__ import annotations

from typing import Any, NamedTuple, TypedDict

from ..state.errors import StateError
from .answers import Ticket
from .outcomes import ALTERED, NOT_STORED, read_result
from .stores import RunRecord, StoredOutcome

_NO_RESULT = "this store has no result: the ticket was settled, or ran with another store"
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
    result_unavailable: bool


class TicketedResult(_Warned):
    """The result of a function that `with_ticket` decorates.

    `result` is the effect's return value. If `repeated` is True, the effect ran in an earlier call, and `result` is
    read from the store. `warning` is present if the result could not be stored unchanged, or if the charge
    was invalid.

    Only a protected function's `run` sets `result_unavailable`, where other calls raise RESULT_UNAVAILABLE. `result`
    is then None, or the stored form of a result that could not be kept unchanged, and `warning` says why.
    """

    result: Any
    ticket: Ticket
    repeated: bool


def ticket_error(code: str, message: str, ticket: Ticket | None) -> StateError:
    return StateError(408 if code == "STILL_WAITING" else 409, code, message, {"ticket": ticket})


def result_of_stored(ticket: Ticket, stored: StoredOutcome) -> TicketedResult:
    """Returns the result of an earlier call whose outcome is `done`."""
    result, warning, is_faithful = read_result(stored)
    answer = TicketedResult(result=result, ticket=ticket, repeated=True)
    if warning:
        answer["warning"] = warning
    if not is_faithful:
        answer["result_unavailable"] = True
    return answer


def require_result(outcome: TicketedResult) -> TicketedResult:
    """Raises RESULT_UNAVAILABLE in place of a result that the action did not return."""
    if "result_unavailable" not in outcome:
        return outcome
    ticket = outcome["ticket"]
    summary = f"the action is done (ticket {ticket['id']}) and was not repeated"
    message = f"{summary}, but its result is unavailable: {outcome['warning']}"
    if outcome["warning"].startswith(ALTERED):
        message += ". Return supported types, or select them with the option `stored_result`"
    error = ticket_error("RESULT_UNAVAILABLE", message, ticket)
    error.result = outcome["result"]
    raise error


def result_of_ended(ticket: Ticket, record: RunRecord, missing: str = "") -> TicketedResult:
    """Returns the result of a ticket whose outcome the swarm has, or raises its error.

    The ticket may have been settled, so its state counts even if the store's record differs. `missing` is the
    warning if the store has no result.
    """
    state = ticket["state"]
    summary = f"ticket {ticket['id']} is {state}"
    stored = record if isinstance(record, dict) and record["outcome"] == "done" else None
    if state != "done":
        conflict = ", but the store shows that its effect completed, so check before you repeat it" if stored else ""
        error = ticket_error(state.upper(), ": ".join(filter(None, (summary + conflict, ticket["reason"]))), ticket)
        error.result = read_result(stored).value if stored else None
        raise error
    if stored:
        return result_of_stored(ticket, stored)
    if record == "damaged":
        warning = DAMAGED
    elif ticket["reason"].startswith(NOT_STORED):
        warning = ticket["reason"]
    else:
        warning = missing or (_NO_RESULT if ticket["key"] else _NEEDS_KEY)
    return TicketedResult(result=None, ticket=ticket, repeated=True, warning=warning, result_unavailable=True)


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
    missing = f"the store no longer has it. To run the action again, {TO_RUN_AGAIN}"
    return result_of_ended(ticket, earlier.record if may_read else None, missing)
