"""What the state of a ticket means to a caller."""

from __future__ import annotations

import json

from ..state.errors import StateError
from .answers import Ticket
from .ended_ticket import ticket_error as ticket_error
from .loop_client import LoopClient

WITHDRAWN = "withdrawn: "


def is_over_budget(ticket: Ticket) -> bool:
    """Returns whether the approvers agreed, but the budget had too little left at the time."""
    return ticket["state"] == "refused" and any(vote["approve"] for vote in ticket["votes"][-1:])


def is_withdrawn(ticket: Ticket) -> bool:
    is_by_requester = ticket["state"] == "revoked" and ticket["ended_by"] == ticket["requester"]
    return is_by_requester and ticket["reason"].startswith(WITHDRAWN)


def is_unused(ticket: Ticket) -> bool:
    """Returns whether the ticket ended without an effect and without a rejection, so that a call requests a new one."""
    return ticket["state"] in ("lapsed", "no_effect") or is_over_budget(ticket) or is_withdrawn(ticket)


def is_rejected(ticket: Ticket) -> bool:
    return ticket["state"] in ("refused", "revoked") and not is_unused(ticket)


def is_voted_down(ticket: Ticket) -> bool:
    return ticket["state"] == "refused" and not is_over_budget(ticket)


def is_unstarted(ticket: Ticket) -> bool:
    return ticket["state"] in ("asked", "granted")


def is_unfinished(ticket: Ticket) -> bool:
    return ticket["state"] in ("started", "unsure")


def has_run(ticket: Ticket) -> bool:
    return ticket["state"] in ("done", "failed")


def hidden_open_ticket(refused: StateError) -> Ticket | None:
    """Returns the ticket because of which a restricted client's request has failed: it is open, and hidden."""
    return refused.ticket if refused.reason == "hidden_ticket_open" else None


def effective_cost(ticket: Ticket, declared: int | None) -> int:
    """Returns the cost that counts for a call with this ticket's action. `cost_from` replaces the declared cost."""
    return ticket["cost_max"] if "cost_from" in ticket else declared or 0


def withdraw(tickets: LoopClient, ticket: Ticket, why: str, timeout: float) -> Ticket:
    """Revokes a ticket so that the next call requests a new one. A ticket that has started or ended stays unchanged."""
    try:
        return tickets.revoke(ticket, reason=WITHDRAWN + why, timeout=timeout)
    except StateError as refused:
        if refused.code != "WRONG_STATE":
            raise
        return refused.ticket or ticket


def _with_reason(text: str, reason: str) -> str:
    return f"{text}: {json.dumps(reason, ensure_ascii=False)}" if reason else text


def rejection(ticket: Ticket) -> StateError:
    what = _with_reason(ticket["state"], ticket["reason"])
    if is_voted_down(ticket):
        against = [vote for vote in ticket["votes"] if not vote["approve"]]
        names = " and ".join(_with_reason(vote["name"] or vote["voter"], vote["reason"]) for vote in against)
        what = f"rejected by {names or 'its approvers'}"
    return ticket_error("REJECTED", f"ticket {ticket['id']} was {what}. The action did not run.", ticket)


def still_waiting(ticket: Ticket) -> StateError:
    message = f"ticket {ticket['id']} is waiting for approval, and the action has not run"
    return ticket_error("STILL_WAITING", f"{message}: repeat the same call to keep waiting", ticket)


def too_few_approvers(ticket: Ticket) -> StateError:
    message = f"ticket {ticket['id']} cannot be approved, because too few of its approvers can still vote"
    advice = f"ask an operator to check `concordat ticket policy show {ticket['policy']}`"
    return ticket_error(
        "TOO_FEW_APPROVERS", f"{message}. The action has not run: {advice}, and then repeat the same call", ticket
    )


def still_running(ticket: Ticket) -> StateError:
    message = f"another call is still running this action under ticket {ticket['id']}"
    return ticket_error("STILL_RUNNING", f"{message}: repeat this call later, and do not settle the ticket", ticket)
