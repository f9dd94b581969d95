"""`tickets.await_approval`, for which the key alone identifies the action."""

from __future__ import annotations

import functools
from collections.abc import Callable

from ..scope import interruptible
from ..state.errors import StateError
from ..steps import Steps
from .answers import Ticket
from .approval_loop import ApprovalLoop, LoopOptions, without_run
from .approval_loop import OnWaiting as OnWaiting
from .loop_client import LoopClient
from .ticket_states import hidden_open_ticket, is_rejected, is_unfinished, is_unused
from .ticket_wait import TicketWait


def _current_ticket(request: Callable[..., Ticket]) -> Ticket:
    """Returns the ticket of the action's key. Replaces one that had no effect, unless it rejected this same action."""
    while True:
        try:
            with interruptible():
                ticket = request()
            if not is_unused(ticket):
                return ticket
        except StateError as refused:
            if (hidden := hidden_open_ticket(refused)) and is_unfinished(hidden):
                return hidden
            other = refused.ticket
            if refused.code != "KEY_REUSED" or not other or not (is_unused(other) or is_rejected(other)):
                raise
            ticket = other
        request = functools.partial(request, again=ticket["id"])


def approval(
    tickets: LoopClient, request: Callable[..., Ticket], waiting: TicketWait, on_waiting: OnWaiting | None
) -> Steps[Ticket]:
    """Returns the approved ticket. `request` is `Tickets.request` with the action's fields filled in."""
    return ApprovalLoop(tickets, LoopOptions(waiting, on_waiting)).run(lambda: _current_ticket(request), without_run)
