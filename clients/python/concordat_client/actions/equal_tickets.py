"""Reads the tickets of equal actions from the swarm."""

from __future__ import annotations

import json
import math
from collections.abc import Iterator

from ..state.errors import StateError
from ..tickets.answers import Ticket, TicketState
from ..tickets.arguments import arguments_text
from ..tickets.client import Tickets
from .action_call import ActionCall
from .ticket_states import is_rejected, is_unfinished, is_unused

# The number of a kind's latest tickets among which a call looks for equal actions that are not running.
LATEST_MAX = 100
# The most by which surroundings can change the size of arguments. Larger differences save a download.
SURROUNDINGS_BYTES_MAX = 4096


def is_same_json(first: object, second: object) -> bool:
    """Unlike `==`, tells True from 1."""
    return first == second and arguments_text(first) == arguments_text(second)


def _extends(wider: object, value: object) -> bool:
    """Returns whether `wider` differs only by additional fields, as after a deployment that adds a parameter."""
    if not isinstance(wider, dict) or not isinstance(value, dict) or not value:
        return is_same_json(wider, value)
    return all(name in wider and _extends(wider[name], each) for name, each in value.items())


def parsed_arguments(tickets: Tickets, ticket: Ticket, timeout: float) -> object:
    """Returns a ticket's arguments, or None if they are private or no longer stored."""
    try:
        return json.loads(ticket["arguments"] or tickets.arguments_of(ticket, timeout=timeout) or "null")
    except StateError as refused:
        if refused.code != "ARGUMENTS_DROPPED":
            raise
        return None


def _candidates(tickets: Tickets, call: ActionCall, timeout: float, with_latest: bool) -> Iterator[Ticket]:
    def all_in(state: TicketState) -> Iterator[Ticket]:
        before = None
        while True:
            page = tickets.list(kind=call.kind, state=state, before=before, timeout=timeout)
            yield from page["tickets"]
            if (before := page["next"]) is None:
                return

    if call.keyed_by == "user":
        yield from all_in("unsure") if with_latest else ()
        if by_default := tickets.find(call.kind, call.default_key, timeout=timeout):
            yield by_default
        return
    # The reads follow the order of the states, so a ticket that changes its state between them is not missed.
    yield from all_in("started")
    yield from all_in("unsure")
    if with_latest:
        yield from tickets.list(kind=call.kind, limit=LATEST_MAX, timeout=timeout)["tickets"]


def equal_tickets(tickets: Tickets, call: ActionCall, timeout: float, with_latest: bool) -> list[Ticket]:
    """Returns the tickets of equal actions that have run or may still run, newest first.

    These are all that are started or unsure, and with `with_latest` those among the kind's latest tickets. For a key
    that the user chose, they are only the unsure tickets and that of the default key.
    """
    own = call.comparable(call.arguments)
    size = len(arguments_text(call.arguments).encode())

    def is_equal(ticket: Ticket) -> bool:
        if is_unused(ticket) or is_rejected(ticket) or ticket["resource"] != call.resource:
            return False
        if ticket["digest"] == call.digest:
            return True
        difference = abs(ticket.get("arguments_bytes", math.inf) - size)
        if ticket["arguments"] is None and (difference > SURROUNDINGS_BYTES_MAX or not is_unfinished(ticket)):
            return False
        other = call.comparable(parsed_arguments(tickets, ticket, timeout))
        return _extends(own, other) or _extends(other, own)

    by_id = {ticket["id"]: ticket for ticket in _candidates(tickets, call, timeout, with_latest)}
    return [ticket for _, ticket in sorted(by_id.items(), reverse=True) if is_equal(ticket)]
