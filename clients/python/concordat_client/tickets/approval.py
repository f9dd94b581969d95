"""`tickets.await_approval`: requests a ticket, waits for its votes, and replaces it if it lapses."""

from __future__ import annotations

import functools
import json
from collections.abc import Callable

from ..errors import SwarmError
from ..scope import interruptible
from ..state.errors import StateError
from ..steps import Notify, Steps
from .answers import Ticket
from .ticket_wait import TicketWait

REJECTIONS = ("refused", "revoked")
UNUSED = ("lapsed", "no_effect")
RETRY_SECONDS = 1.0

OnWaiting = Callable[[Ticket], object]


def is_outage(failed: BaseException | None) -> bool:
    """Returns whether the swarm did not respond or has no quorum, so that the same ticket call may succeed later."""
    return isinstance(failed, SwarmError) and (
        failed.is_retryable or failed.code in ("UNKNOWN_OUTCOME", "ENVELOPE_FULL")
    )


def _is_over_budget(ticket: Ticket) -> bool:
    """Returns whether the approvers agreed, but the budget had too little left at the time."""
    return ticket["state"] == "refused" and any(vote["approve"] for vote in ticket["votes"][-1:])


def _with_reason(text: str, reason: str) -> str:
    return f"{text}: {json.dumps(reason, ensure_ascii=False)}" if reason else text


def _rejection(ticket: Ticket) -> StateError:
    what = _with_reason(ticket["state"], ticket["reason"])
    if ticket["state"] == "refused" and not _is_over_budget(ticket):
        against = [vote for vote in ticket["votes"] if not vote["approve"]]
        what = "rejected by " + " and ".join(
            _with_reason(vote["name"] or vote["voter"], vote["reason"]) for vote in against
        )
    return StateError(409, "REJECTED", f"ticket {ticket['id']} was {what}. The action did not run.", {"ticket": ticket})


def _still_waiting(ticket: Ticket) -> StateError:
    message = f"ticket {ticket['id']} is waiting for approval, and the action has not run"
    return StateError(408, "STILL_WAITING", f"{message}: repeat the same call to keep waiting", {"ticket": ticket})


def _current_ticket(request: Callable[..., Ticket]) -> Ticket:
    """Returns the ticket of the action's key. Replaces one that had no effect, unless it rejected this same action."""
    while True:
        try:
            with interruptible():
                ticket = request()
            if ticket["state"] not in UNUSED and not _is_over_budget(ticket):
                return ticket
        except StateError as refused:
            if refused.code != "KEY_REUSED" or not refused.ticket or refused.ticket["state"] not in UNUSED + REJECTIONS:
                raise
            ticket = refused.ticket
        request = functools.partial(request, again=ticket["id"])


def approval(request: Callable[..., Ticket], waiting: TicketWait, on_waiting: OnWaiting | None) -> Steps[Ticket]:
    """Returns the approved ticket. `request` is `Tickets.request` with the action's fields filled in.

    The first request is not retried, so that a wrong address causes an error.
    """
    waiting.check_open()
    ticket = _current_ticket(request)
    announced = None
    while ticket["state"] in ("asked", *UNUSED):
        if on_waiting and announced != ticket["id"]:
            yield Notify(functools.partial(on_waiting, ticket.copy()))
        announced = ticket["id"]
        if not waiting.left:
            raise _still_waiting(ticket)
        try:
            ticket = (yield from waiting.until(ticket)) if ticket["state"] == "asked" else _current_ticket(request)
        except SwarmError as failed:
            if not is_outage(failed):
                raise
            yield from waiting.pause(RETRY_SECONDS)
    if ticket["state"] in REJECTIONS:
        raise _rejection(ticket)
    return ticket
