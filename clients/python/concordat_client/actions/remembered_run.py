"""Finds the run of a call's action that the store knows better than the swarm, so that the call asks for no vote."""

from __future__ import annotations

from ..tickets.action_markers import ActionMarkers
from ..tickets.client import Tickets
from ..tickets.ended_ticket import EarlierRun, check_same_run
from ..tickets.marker_format import MarkedAction, action_of, parse_marker
from ..tickets.store_access import StoreAccess
from ..tickets.stores import TicketStore
from ..tickets.ticket_states import has_run, is_unfinished, is_unstarted, withdraw
from .action_call import ActionCall


def remembered_run(tickets: Tickets, call: ActionCall, store: TicketStore | None, timeout: float) -> EarlierRun | None:
    """Raises KEY_REUSED if that run was another action."""
    if store is None or call.reuse:
        return None
    action = MarkedAction(call.kind, call.key, call.resource, call.digest, call.caller.id if call.caller else "")
    try:
        last = ActionMarkers(tickets, StoreAccess(store, tickets.origin_id, 0, 0, 0)).last(action)
    except Exception:
        # The store checks again before the effect, so its outage need not delay the request.
        return None
    if last is None:
        return None
    run = parse_marker(last.marker.text)
    found = [tickets.find(call.kind, key, timeout=timeout) for key in dict.fromkeys([call.key, *action.keys])]
    current = next((each for each in found if each and run and each["id"] == run.id), found[0])
    # The marker says more about its own run than a partial ticket does.
    is_marked = current and run and "partial" in current and has_run(current) and current["id"] == run.id
    if current and not is_marked and (has_run(current) or is_unfinished(current)):
        return None
    markers = ActionMarkers(tickets, StoreAccess(store, tickets.origin_id, 0, timeout, 0))
    earlier = markers.earlier_run(action, last.marker)
    if earlier is None or "partial" not in earlier.ticket:
        return None
    # The arguments may differ only in generated values, which the key of a shrunk ticket can show.
    if current and is_marked and current["partial"] == "shrunk" and not earlier.is_same:
        return None
    if current and is_unstarted(current) and current["requester"] == tickets.id and action_of(current) == action:
        withdraw(tickets, current, f"the store has run its key under ticket {earlier.ticket['id']}", timeout)
    check_same_run(earlier)
    return earlier
