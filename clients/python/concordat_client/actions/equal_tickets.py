"""Reads the tickets of equal actions from the swarm."""

from __future__ import annotations

import json
import math

from ..state.errors import StateError
from ..tickets.answers import Ticket
from ..tickets.arguments import arguments_text
from ..tickets.client import Tickets
from ..tickets.ticket_states import is_rejected, is_unfinished, is_unused
from .action_call import ActionCall
from .tolerance import accepted_pointers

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


def _search(tickets: Tickets, call: ActionCall, timeout: float, own: Ticket | None) -> list[Ticket]:
    found = tickets.equal(own or call.action, ignore=accepted_pointers(call.ignored), timeout=timeout)
    if found["indexed"] or own is not None or call.keyed_by == "user":
        return found["tickets"]
    # After a migration, the search misses ended tickets until members have indexed them.
    return [*found["tickets"], *tickets.list(kind=call.kind, limit=LATEST_MAX, timeout=timeout)["tickets"]]


def _despite_key(tickets: Tickets, call: ActionCall, timeout: float, own: Ticket | None) -> list[Ticket]:
    """With keys of their own, users declare that equal calls are different actions."""
    found = [] if own else _search(tickets, call, timeout, None)
    # The result of a search shows the default key's ticket, unless that is partial.
    shows_keys = own is None and not any("partial" in each for each in found)
    by_default = None if shows_keys else tickets.find(call.kind, call.default_key, timeout=timeout)
    kept = [each for each in found if each["state"] == "unsure" or each["key"] == call.default_key]
    return [*kept, by_default] if by_default else kept


def equal_tickets(tickets: Tickets, call: ActionCall, timeout: float, granted: Ticket | None) -> list[Ticket]:
    """Returns the tickets of equal actions, newest first.

    These are all that are started or unsure, and the newest that have run or wait. With the call's `granted` ticket,
    only the first group is certain. For a key that the user chose, they are only the unsure tickets and that of the
    default key.
    """
    own = call.comparable(call.arguments)
    size = len(arguments_text(call.arguments).encode())

    def is_equal(ticket: Ticket) -> bool:
        if is_unused(ticket) or is_rejected(ticket):
            return False
        # The members cannot convert time zones, so their result is compared again where that is possible.
        if "partial" in ticket:
            return True
        if ticket["resource"] != call.resource:
            return False
        if ticket["digest"] == call.digest:
            return True
        difference = abs(ticket.get("arguments_bytes", math.inf) - size)
        if ticket["arguments"] is None and (difference > SURROUNDINGS_BYTES_MAX or not is_unfinished(ticket)):
            return False
        other = call.comparable(parsed_arguments(tickets, ticket, timeout))
        return _extends(own, other) or _extends(other, own)

    read = _despite_key if call.keyed_by == "user" else _search
    by_id = {ticket["id"]: ticket for ticket in read(tickets, call, timeout, granted)}
    return [ticket for _, ticket in sorted(by_id.items(), reverse=True) if is_equal(ticket)]
