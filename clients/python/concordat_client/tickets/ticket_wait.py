"""Waits until a ticket reaches a state."""

from __future__ import annotations

import contextlib
import copy
import json
import math
import threading
import time
from collections.abc import Callable, Collection, Mapping

from ..scope import CLOSED_POLL_SECONDS, interruptible
from ..state.answers import Change
from ..state.errors import StateError, client_closed
from ..state.requests import check_choice, check_seconds, request_of
from ..state.session import Session
from ..state.turns import ROUND_PAUSE_SECONDS
from ..steps import Pause, Signal, Steps
from .answers import OPEN_STATES, TICKET_STATES, Ticket, TicketState
from .arguments import id_of
from .feed import POLICIES, Subscription

CHECK_SECONDS = 5.0


class TicketWait:
    """The waiting of one call, which ends after `wait` seconds or when `stop` is set.

    With `is_shared`, the call uses the client's shared watch, and raises CLOSED if the client is closed. Otherwise it
    polls for its own ticket, which blocks a thread.
    """

    def __init__(
        self, session: Session, wait: float | None, stop: threading.Event | None, timeout: float, is_shared: bool = True
    ) -> None:
        wait = math.inf if wait is None else wait
        check_seconds("wait", wait)
        check_seconds("timeout", timeout)
        self._session = session
        self._deadline = time.monotonic() + wait
        self._stop = stop
        self.timeout = timeout
        self._is_shared = is_shared
        self._closings = session.closings
        # Called regularly during a pause. It raises an error if the wait can no longer succeed.
        self.check_swarm: Callable[[], None] | None = None
        # Called every CHECK_SECONDS. It returns whether `is_stuck` must run although no ticket or policy has changed.
        self.needs_check: Callable[[], bool] | None = None

    @property
    def left(self) -> float:
        """The seconds that the call may still wait."""
        return 0 if self._stop and self._stop.is_set() else max(self._deadline - time.monotonic(), 0)

    def check_open(self) -> None:
        if self._is_shared and self._session.closings != self._closings:
            raise client_closed()

    def pause(self, seconds: float, signal: Signal | None = None) -> Steps[None]:
        """Pauses for `seconds`, until the signal is set, or until the wait ends."""
        end = time.monotonic() + seconds
        while (left := min(self.left, end - time.monotonic())) > 0 and not (signal and signal.is_set()):
            self.check_open()
            if self.check_swarm:
                self.check_swarm()
                left = min(left, CHECK_SECONDS)
            yield Pause(min(left, CLOSED_POLL_SECONDS) if self._stop else left, signal)

    def until(
        self,
        ticket: Ticket | int | str,
        states: Collection[TicketState] | None = None,
        is_stuck: Callable[[Ticket], bool] | None = None,
    ) -> Steps[Ticket]:
        """Returns the ticket when it is final or in one of the states, or its latest state when the wait ends.

        `is_stuck` receives the ticket after it or a policy may have changed. If it returns True, the wait ends.
        """
        self._is_stuck = is_stuck
        self._check_at = time.monotonic() + CHECK_SECONDS
        self._is_abandoned = False
        number = id_of(ticket, "kind", "state", "revision")
        self._states = TICKET_STATES[1:] if states is None else [states] if isinstance(states, str) else states
        for state in self._states:
            check_choice("until", state, *TICKET_STATES)
        self._ticket, self._after = (ticket, ticket["revision"]) if isinstance(ticket, Mapping) else self._read(number)
        # A watch omits the changes of a hidden ticket. This read fails instead.
        if "partial" in self._ticket and not self._is_over():
            self._ticket, self._after = self._read(number)
        self._checked = self._ticket["revision"]
        self._checked_ticket = self._ticket
        self._key = f"{self._ticket['kind']}/{number}"
        while not self._is_over() and not (self._stop and self._stop.is_set()):
            try:
                yield from self._follow()
            except StateError as refused:
                if refused.code != "COMPACTED":
                    raise
                self._ticket, self._after = self._read(number)
            if not self.left:
                break
        return self._ticket

    def _is_over(self) -> bool:
        state = self._ticket["state"]
        return self._is_abandoned or state in self._states or state not in OPEN_STATES

    def _read(self, number: int) -> tuple[Ticket, int]:
        with interruptible():
            response = self._session.run(request_of("get_ticket", ticket=number), self.timeout)
        return response["ticket"], response["revision"]

    def _follow(self) -> Steps[None]:
        if not self._is_shared or not self.left:
            self._poll(self.left)
            return
        feed = self._session.ticket_feed
        if not feed.is_watching(self._ticket["kind"]):
            # Start the shared watch at a recent revision. The ticket's last change may be days old.
            self._poll(0)
        with contextlib.ExitStack() as stack:
            subscription = feed.subscribe(self._ticket["kind"], self._ticket["id"], self._after, Signal())
            stack.callback(feed.unsubscribe, subscription)
            policies = None
            if self._is_stuck:
                policies = feed.subscribe(POLICIES, None, max(self._after, subscription.since), subscription.woken)
                stack.callback(feed.unsubscribe, policies)
            while not self._is_over() and self.left:
                if policies and self._is_stuck and (self._has_changed(policies) or self._is_check_due()):
                    self._is_abandoned = self._is_stuck(self._ticket)
                elif self._after >= subscription.since:
                    yield from self._receive(subscription)
                elif not self._poll(0):
                    yield from self.pause(ROUND_PAUSE_SECONDS)

    def _has_changed(self, policies: Subscription) -> bool:
        """Returns whether the ticket or a policy may have changed since the last check."""
        if policies.failure:
            raise copy.copy(policies.failure)
        revision = max(self._checked, policies.since)
        while policies.changes:
            revision = max(revision, policies.changes.popleft()["revision"])
        has_changed = revision > self._checked or self._ticket is not self._checked_ticket
        self._checked = revision
        self._checked_ticket = self._ticket
        return has_changed

    def _is_check_due(self) -> bool:
        if self.needs_check is None or time.monotonic() < self._check_at:
            return False
        is_due = self.needs_check()
        self._check_at = time.monotonic() + CHECK_SECONDS
        return is_due

    def _poll(self, wait: float) -> bool:
        """Reads this ticket's changes, and returns whether the response had a later revision."""
        after = self._after
        with interruptible():
            self._after, changes = self._session.poll("tickets", self._key, after, wait, min(self.timeout, self.left))
        for change in changes:
            self._apply(change)
        return self._after > after

    def _receive(self, subscription: Subscription) -> Steps[None]:
        seconds = self._check_at - time.monotonic() if self._is_stuck and self.needs_check else math.inf
        yield from self.pause(seconds, subscription.woken)
        subscription.woken.clear()
        while subscription.changes:
            change = subscription.changes.popleft()
            if change["revision"] > self._after:
                self._apply(change)
        if subscription.failure and not self._is_over():
            raise copy.copy(subscription.failure)

    def _apply(self, change: Change) -> None:
        # Compare the whole key, because the prefix for ticket 1 also matches ticket 12.
        if change["key"] == self._key and not self._is_over():
            self._ticket = json.loads(change["value"])
