"""The steps of the approval loop for a client that both requests and executes."""

from __future__ import annotations

import contextlib
from collections.abc import Callable
from typing import NamedTuple, TypeVar

from ..errors import SwarmError, VerificationError
from ..scope import interruptible
from ..state.errors import StateError
from ..steps import Steps
from ..tickets.answers import Ticket
from ..tickets.approval_loop import ApprovalLoop, LoopOptions, without_run
from ..tickets.attempt import TicketedResult
from ..tickets.client import Tickets
from ..tickets.ended_ticket import EarlierRun, result_of_earlier
from ..tickets.store_access import StoreAccess
from ..tickets.store_upkeep import StoreUpkeep
from ..tickets.stores import TicketStore
from ..tickets.ticket_states import has_run, is_unstarted, is_withdrawn, still_running, ticket_error, withdraw
from .action_call import ActionCall
from .advice import Advice
from .earlier_runs import INTERRUPTED, EarlierRuns
from .remembered_run import remembered_run
from .store_executor import StoreExecutor
from .ticket_choice import TicketChoice

T = TypeVar("T")


class ActionOptions(NamedTuple):
    loop: LoopOptions
    advice: Advice
    # Creates the policy of a kind within a timeout, if the swarm allows that.
    ensure_policy: Callable[[str, float], None] | None


class _ActionSteps:
    def __init__(
        self,
        tickets: Tickets,
        call: ActionCall,
        store: TicketStore | None,
        options: ActionOptions,
        marked_store: TicketStore | None = None,
    ) -> None:
        self._marked_store = marked_store or store
        # The run that the last selection has found only in the store.
        self._remembered: EarlierRun | None = None
        self._tickets = tickets
        self._call = call
        self._options = options
        self._timeout = options.loop.waiting.timeout
        self._earlier = EarlierRuns(tickets, call, store, options.advice, self._timeout)
        self._choice = TicketChoice(self._earlier)

    def follow(self, use: Callable[[Ticket], Steps[T | None]]) -> Steps[T]:
        try:
            return (yield from ApprovalLoop(self._tickets, self._options.loop).run(self._select, use))
        except BaseException as raised:
            error = raised if isinstance(raised, StateError) else None
            if self._call.keyed_by == "call":
                self._abandon(error)
            # With these reasons, the policy lists this client, and the key is in the way.
            is_about_key = error and error.reason in ("ticket_key_hidden", "ticket_key_held")
            if error and error.code in ("NO_POLICY", "NOT_PERMITTED") and not is_about_key:
                raise self._options.advice.about_policy(error, self._call.kind) from None
            raise

    def use(self, executor: StoreExecutor, ticket: Ticket) -> Steps[TicketedResult | None]:
        earlier = self._earlier
        if self._remembered:
            return result_of_earlier(self._remembered, self._remembered.is_own or self._call.keyed_by == "user")
        if has_run(ticket):
            access = StoreAccess(executor.store, self._tickets.origin_id, ticket["id"], self._timeout, 0)
            StoreUpkeep(self._tickets, access, prunes=True).after_repeat(ticket)
            return earlier.result_of(ticket)
        if ticket["state"] == "granted":
            # An equal action may have started during the wait for votes.
            with interruptible():
                earlier.check_equal(ticket["key"], granted=ticket)
        elif earlier.record_of(ticket) == "running":
            raise still_running(ticket)
        elif not earlier.is_started_here(ticket):
            raise earlier.unfinished(ticket)
        try:
            return (yield from executor.run(self._tickets, self._call, ticket, self._options.loop.waiting))
        except StateError as failed:
            if failed.code != "UNSURE" or "partial" in (failed.ticket or ticket):
                raise
            raise self._report_unsure(failed.ticket or ticket) from failed.__cause__

    def _select(self) -> Ticket:
        call = self._call
        # A cancelled call must learn the ticket of a random key, in order to withdraw it.
        with contextlib.nullcontext() if call.keyed_by == "call" else interruptible():
            self._remembered = remembered_run(self._tickets, call, self._marked_store, self._timeout)
            if self._remembered:
                return self._remembered.ticket
            try:
                ticket = self._choice.select()
            except StateError as refused:
                if refused.code != "NO_POLICY" or not self._options.ensure_policy:
                    raise
                self._options.ensure_policy(call.kind, self._timeout)
                ticket = self._choice.select()
        return ticket

    def _report_unsure(self, ticket: Ticket) -> StateError:
        """Marks a crashed run's ticket as `unsure` now, so that it can be settled before the policy's `settle_ms`."""
        if ticket["state"] == "started":
            # If this report fails, the members mark the ticket as `unsure` after `settle_ms`.
            with contextlib.suppress(SwarmError, VerificationError):
                ticket = self._earlier.report(ticket, INTERRUPTED)
        return self._earlier.unsure(ticket)

    def _abandon(self, error: StateError | None) -> None:
        """Withdraws a ticket whose random key no later call can find. If that fails, the ticket lapses."""
        ticket = self._choice.current
        if ticket and error and error.ticket and error.ticket["id"] == ticket["id"]:
            ticket = error.ticket
        if ticket is None or not is_unstarted(ticket):
            return
        with contextlib.suppress(SwarmError, VerificationError):
            ticket = withdraw(self._tickets, ticket, "its call has ended", self._timeout)
        if error and error.code == "STILL_WAITING" and is_withdrawn(ticket):
            summary = f"ticket {ticket['id']} was not approved in time, and is withdrawn"
            message = f"{summary}. The action did not run, and the next call requests a new ticket"
            raise ticket_error("STILL_WAITING", message, ticket) from None


def run_action(
    tickets: Tickets, call: ActionCall, executor: StoreExecutor, options: ActionOptions
) -> Steps[TicketedResult]:
    """Waits for the approval of a call, and runs it at most once. docs/actions.md lists its results and errors."""
    steps = _ActionSteps(tickets, call, executor.store, options)
    return steps.follow(lambda ticket: steps.use(executor, ticket))


def approve_action(
    tickets: Tickets, call: ActionCall, options: ActionOptions, store: TicketStore | None = None
) -> Steps[Ticket]:
    """Waits for the approval of a call, and returns a ticket that is granted or has been started.

    `store` is the one that will run the action.
    """
    return _ActionSteps(tickets, call, None, options, store).follow(without_run)
