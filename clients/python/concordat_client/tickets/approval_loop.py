"""Requests, waits for and uses the ticket of one call. Every entry point goes through this loop."""

from __future__ import annotations

import functools
import math
from collections.abc import Callable
from typing import NamedTuple, TypeVar

from ..errors import SwarmError
from ..outcomes import is_denied_write
from ..scope import interruptible
from ..state.errors import StateError
from ..steps import Notify, Steps, Switch
from .answers import Ticket
from .approver_keys import ApproverKeys, have_changed
from .loop_client import LoopClient
from .replaced_approvers import outlook_of
from .ticket_states import is_over_budget, is_rejected, is_unused, rejection, still_waiting, too_few_approvers, withdraw
from .ticket_wait import TicketWait

PAUSE_FIRST_SECONDS = 0.05
PAUSE_MAX_SECONDS = 1.0

T = TypeVar("T")
OnWaiting = Callable[[Ticket], object]


class LoopOptions(NamedTuple):
    waiting: TicketWait
    on_waiting: OnWaiting | None = None
    # Called before each wait for a resource, a budget or a running action.
    on_blocked: Callable[[StateError], None] | None = None
    # False if a framework pauses its run for the votes. The call still waits for anything else.
    waits_for_votes: bool = True
    # The default for `on_waiting`. It may send requests, so it does not run in the caller's event loop.
    announce: OnWaiting | None = None


def is_outage(failed: BaseException | None) -> bool:
    """Returns whether the swarm did not respond or has no quorum, so that the same ticket call may succeed later."""
    return isinstance(failed, SwarmError) and (
        failed.is_retryable or (failed.code in ("UNKNOWN_OUTCOME", "ENVELOPE_FULL") and not is_denied_write(failed))
    )


def _is_blocked(error: StateError) -> bool:
    """Returns whether another ticket is in the way, or a granted ticket has expired and is about to lapse."""
    is_granted = error.ticket is not None and error.ticket["state"] == "granted"
    return error.code in ("RESOURCE_BUSY", "STILL_RUNNING") or (error.code == "WRONG_STATE" and is_granted)


def without_run(ticket: Ticket) -> Steps[Ticket]:
    yield from ()
    return ticket


class ApprovalLoop:
    def __init__(self, tickets: LoopClient, options: LoopOptions) -> None:
        self._tickets = tickets
        self._options = options
        self._waiting = options.waiting
        self._ticket: Ticket | None = None
        # What the call waits for. The call raises this error when its time is over.
        self._obstacle: SwarmError | None = None
        self._announced: int | None = None
        self._pause_seconds = PAUSE_FIRST_SECONDS

    def run(self, select: Callable[[], Ticket], use: Callable[[Ticket], Steps[T | None]]) -> Steps[T]:
        """Returns the result of `use`.

        Args:
            select: Returns the call's ticket. Requests a new one if there is none, or if the last one is unused.
            use: Handles a ticket that is granted or has been started. Returns None if the ticket has changed.
        """
        while True:
            yield Switch(self._tickets._session().pools.approvals)
            self._waiting.check_open()
            if self._obstacle:
                self._check_time(self._obstacle)
            try:
                self._ticket = select()
                ticket = self._ticket = yield from self._decided(self._ticket)
                if is_rejected(ticket) or is_over_budget(ticket):
                    raise rejection(ticket)
                if ticket["state"] == "asked" or is_unused(ticket):
                    continue
                self._obstacle = None
                if (result := (yield from use(ticket))) is not None:
                    return result
            except SwarmError as failed:
                yield from self._wait_or_raise(failed)

    def _decided(self, ticket: Ticket) -> Steps[Ticket]:
        """Waits for the votes on a ticket. Withdraws the ticket if its approvers were replaced."""
        if ticket["state"] != "asked":
            return ticket
        if self._is_stuck(ticket):
            return withdraw(self._tickets, ticket, "its approvers were replaced", self._waiting.timeout)
        if self._options.on_waiting and self._announced != ticket["id"]:
            yield Notify(functools.partial(self._options.on_waiting, ticket.copy()))
        elif self._options.announce and self._announced != ticket["id"]:
            with interruptible():
                self._options.announce(ticket)
        self._announced = ticket["id"]
        if not self._options.waits_for_votes:
            raise still_waiting(ticket)
        self._check_time(still_waiting(ticket))
        ticket = yield from self._waiting.until(ticket, is_stuck=self._is_stuck)
        self._obstacle = still_waiting(ticket)
        return ticket

    def _is_stuck(self, ticket: Ticket) -> bool:
        """Returns whether the ticket's approvers were replaced. Raises TOO_FEW_APPROVERS if too few can vote."""
        with interruptible():
            outlook, keys = outlook_of(self._tickets, ticket, self._waiting.timeout)
        self._waiting.needs_check = functools.partial(self._have_changed, keys) if keys.watched else None
        if outlook == "stranded":
            raise too_few_approvers(ticket)
        return outlook == "replaced"

    def _have_changed(self, keys: ApproverKeys) -> bool:
        timeout = min(self._waiting.timeout, max(self._waiting.left, PAUSE_MAX_SECONDS))
        with interruptible():
            return have_changed(self._tickets._session(), keys, timeout)

    def _wait_or_raise(self, failed: SwarmError) -> Steps[None]:
        """Waits if the cause of an error can pass, and raises the error otherwise."""
        ticket = self._ticket
        # The first request is not retried, so that a wrong address causes an error.
        if is_outage(failed) and (ticket or self._obstacle):
            self._check_time(self._obstacle or failed)
            yield from self._waiting.pause(PAUSE_MAX_SECONDS)
        elif not isinstance(failed, StateError):
            raise failed
        elif _is_blocked(failed):
            yield from self._pause_for(failed)
        elif ticket and (failed.code == "OVER_BUDGET" or (failed.code == "REJECTED" and is_over_budget(ticket))):
            self._check_time(failed)
            has_room = False
            while not has_room:
                has_room = self._budget_has_room(ticket, failed)
                yield from self._pause_for(failed)
        else:
            raise failed

    def _budget_has_room(self, ticket: Ticket, error: StateError) -> bool:
        """Raises the error if a call without a time limit would have to wait for an operator to raise the budget."""
        try:
            with interruptible():
                budgets = self._tickets.budgets(timeout=self._waiting.timeout)
        except SwarmError as failed:
            if is_outage(failed):
                return False
            raise
        budget = next((each for each in budgets if each["name"] == ticket["budget"]), None)
        if budget is None:
            raise error
        most = budget["limit"] - (0 if budget["window_ms"] else budget["spent"])
        if self._waiting.left == math.inf and ticket["cost_max"] > most:
            raise error
        return ticket["cost_max"] <= budget["limit"] - budget["spent"] - budget["reserved"]

    def _pause_for(self, error: StateError) -> Steps[None]:
        self._check_time(error)
        if self._options.on_blocked:
            self._options.on_blocked(error)
        yield from self._waiting.pause(self._pause_seconds)
        self._pause_seconds = min(2 * self._pause_seconds, PAUSE_MAX_SECONDS)

    def _check_time(self, obstacle: SwarmError) -> None:
        self._obstacle = obstacle
        if not self._waiting.left:
            raise obstacle
