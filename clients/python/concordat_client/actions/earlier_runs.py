"""What the swarm and the store know about the runs of one call's action, and of equal actions."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping
from contextvars import ContextVar
from typing import Any, NamedTuple

from ..state.errors import StateError
from ..tickets.answers import Ticket
from ..tickets.attempt import DAMAGED, SETTLED, TicketedResult, result_of_ended
from ..tickets.client import Tickets
from ..tickets.outcomes import no_effect
from ..tickets.store_access import StoreAccess
from ..tickets.stores import RunRecord, TicketStore
from ..tickets.ticket_states import has_run, is_unfinished, is_unused, still_running, ticket_error
from .action_call import ActionCall
from .advice import Advice
from .equal_tickets import equal_tickets

INTERRUPTED = {"outcome": "unsure", "reason": "the effect was interrupted"}

_enclosing: ContextVar[tuple[tuple[str, str], ...]] = ContextVar("concordat_enclosing", default=())


@contextlib.contextmanager
def inside_action(kind: str, key: str) -> Iterator[None]:
    """Keeps the calls that an effect makes from waiting for it as an equal action. Neither could otherwise end."""
    token = _enclosing.set((*_enclosing.get(), (kind, key)))
    try:
        yield
    finally:
        _enclosing.reset(token)


def _is_enclosing(ticket: Ticket) -> bool:
    return ticket["state"] == "started" and (ticket["kind"], ticket["key"]) in _enclosing.get()


class EarlierRuns(NamedTuple):
    tickets: Tickets
    call: ActionCall
    store: TicketStore | None
    advice: Advice
    timeout: float

    def is_started_here(self, ticket: Ticket) -> bool:
        return self.store is not None and (ticket["executor"], ticket["store"]) == (self.tickets.id, self.store.id)

    def record_of(self, ticket: Ticket) -> RunRecord:
        if self.store is None or self.store.id != ticket["store"]:
            return None
        access = StoreAccess(self.store, self.tickets.origin_id, ticket["id"], self.timeout, 0)
        record = access.inspect(ticket)
        if record is not None or not has_run(ticket):
            return record
        # A user's own store may lack `inspect`. This record also keeps a stalled call from running a settled ticket.
        return access.once(ticket, lambda _: no_effect(SETTLED))

    def ran_despite_settlement(self, ticket: Ticket) -> Ticket | None:
        """Returns a ticket that was settled as `no_effect` with the outcome of its run, if the store contradicts that.

        Raises STILL_RUNNING while that run lasts.
        """
        record = self.record_of(ticket)
        if record == "running":
            raise still_running(ticket)
        if record is None or isinstance(record, str) or record["outcome"] == "no_effect":
            return None
        return {**ticket, "state": record["outcome"]}

    def check_equal(self, key: str, granted: Ticket | None = None) -> list[Ticket]:
        """Returns the equal tickets under other keys, before a new ticket or before the start of the `granted` one.

        Raises UNSURE or STILL_RUNNING if one of them blocks the call.
        """
        call = self.call
        checked = []
        for ticket in equal_tickets(self.tickets, call, self.timeout, granted):
            # With keys of their own, users declare that equal calls are different actions.
            blocks = is_unfinished(ticket) and (call.keyed_by != "user" or ticket["key"] == call.default_key)
            if ticket["key"] != key:
                checked.append(self.require_ended(ticket) if blocks and not _is_enclosing(ticket) else ticket)
        return [ticket for ticket in checked if not is_unused(ticket)]

    def require_ended(self, ticket: Ticket) -> Ticket:
        """Reports what the store knows about a ticket that another call has started, and returns the ticket.

        Raises UNSURE or STILL_RUNNING unless it has then ended. Deliberate repeats may run side by side.
        """
        record = self.record_of(ticket)
        if record == "running":
            if self.call.keyed_by == "call":
                return ticket
            raise still_running(ticket)
        if record is not None and self.is_started_here(ticket):
            unknown = {**INTERRUPTED, "reason": DAMAGED} if record == "damaged" else INTERRUPTED
            ticket = self.report(ticket, unknown if isinstance(record, str) else record)
        if is_unfinished(ticket):
            raise self.unfinished(ticket)
        return ticket

    def unfinished(self, ticket: Ticket) -> StateError:
        return self.unsure(ticket) if ticket["state"] == "unsure" else still_running(ticket)

    def unsure(self, ticket: Ticket) -> StateError:
        summary = f"ticket {ticket['id']} is unsure ({ticket['reason'] or 'its run was interrupted'})"
        message = f"{summary}: this action may have had an effect, so it is not retried. {self.advice.settle(ticket)}"
        return ticket_error("UNSURE", message, ticket)

    def result_of(self, ticket: Ticket) -> TicketedResult:
        """Returns the result of the call's ticket, which is `done`. Raises FAILED if the ticket is `failed`."""
        # Another client may be another tenant, unless the user's key says that this is the same action.
        may_read = ticket["executor"] == self.tickets.id or self.call.keyed_by == "user"
        return result_of_ended(ticket, self.record_of(ticket) if may_read else None)

    def report(self, ticket: Ticket, end: Mapping[str, Any]) -> Ticket:
        fields: Any = {field: end.get(field) for field in ("outcome", "cost", "result", "reason")}
        try:
            return self.tickets.finish(ticket, **fields, timeout=self.timeout)
        except StateError as refused:
            if refused.code != "WRONG_STATE":
                raise
            return refused.ticket or ticket
