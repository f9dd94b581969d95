"""Runs a call's effect on a store that does not roll back."""

from __future__ import annotations

from collections.abc import Callable

from ..errors import SwarmError
from ..state.errors import StateError
from ..steps import Steps
from ..tickets.answers import Ticket
from ..tickets.approval_loop import PAUSE_MAX_SECONDS, is_outage
from ..tickets.attempt import Action, Attempt, TicketedResult
from ..tickets.client import Tickets
from ..tickets.lazy_results import completed
from ..tickets.outcomes import Selector
from ..tickets.receipts import CLOCK_ERROR_SECONDS
from ..tickets.store_access import StoreAccess
from ..tickets.stores import TicketStore
from ..tickets.ticket_wait import TicketWait
from .action_call import ActionCall


class StoreExecutor:
    def __init__(self, store: TicketStore, effect: Callable[[], object], select: Selector | None = None) -> None:
        self.store = store
        self._effect = effect
        self._select = select
        self._has_run = False
        self._returned: list[object] = []

    def run(
        self, tickets: Tickets, call: ActionCall, ticket: Ticket, waiting: TicketWait
    ) -> Steps[TicketedResult | None]:
        """Returns None if the ticket has changed. Repeats a start or a report that an outage has interrupted."""
        cost = None if call.cost is None else min(call.cost, ticket["cost_max"])
        action = Action(call.kind, call.resource, call.arguments, salt=None, cost=cost)
        is_resumed = ticket["state"] != "granted"
        while True:
            wait = min(waiting.left, PAUSE_MAX_SECONDS)
            access = StoreAccess(self.store, tickets.origin_id, ticket["id"], waiting.timeout, wait)
            attempt = Attempt(
                tickets, access, action, CLOCK_ERROR_SECONDS, call.reuse, prunes=True, select=self._select
            )
            try:
                outcome = yield from attempt.run(self._run_effect)
                if not self._returned:
                    return outcome
                # The effect may have run in an earlier attempt of this call, which could not report the outcome.
                outcome.pop("result_unavailable", None)
                return {**outcome, "result": self._returned[0], "repeated": False}
            except SwarmError as failed:
                now = failed.ticket if isinstance(failed, StateError) else None
                if failed.code == "WRONG_STATE" and now and now["state"] != ticket["state"]:
                    return None
                # An earlier attempt started the ticket, and the time to run it is over.
                if failed.code == "NO_EFFECT" and is_resumed and not self._has_run:
                    return None
                if not is_outage(failed.__cause__ if failed.code == "UNREPORTED" else failed) or not waiting.left:
                    raise
            is_resumed = True
            yield from waiting.pause(PAUSE_MAX_SECONDS)

    def _run_effect(self, *_: object) -> object:
        self._has_run = True
        self._returned = [completed(self._effect())]
        return self._returned[0]
