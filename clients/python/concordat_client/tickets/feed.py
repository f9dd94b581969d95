"""One watch for each kind of ticket, shared by all calls of a client that wait for tickets of that kind."""

from __future__ import annotations

import collections
import itertools
import math
import threading
from collections.abc import Callable

from ..scope import aborted_by
from ..state.answers import Change
from ..state.requests import TIMEOUT_SECONDS
from ..steps import Signal

# The changes of policies have keys like those of the tickets of this kind.
POLICIES = "~policy"

Poll = Callable[[str, str, int, float, float], tuple[int, list[Change]]]


class Subscription:
    """Receives every change of one ticket after the revision `since`, until the watch ends with `failure`."""

    def __init__(self, watch: _Watch, key: str, woken: Signal) -> None:
        self.watch = watch
        self.key = key
        self.since = watch.after
        self.changes: collections.deque[Change] = collections.deque()
        self.failure: Exception | None = None
        self.woken = woken


class _Watch:
    def __init__(self, kind: str, after: int) -> None:
        self.kind = kind
        self.after = after
        self.subscriptions: dict[str, set[Subscription]] = {}
        self.ended = threading.Event()


class TicketFeed:
    """The shared watches of one client. Each has a daemon thread, which exits with its last subscription."""

    def __init__(self, poll: Poll) -> None:
        self._poll = poll
        self._lock = threading.RLock()
        self._watches: dict[str, _Watch] = {}

    def is_watching(self, kind: str) -> bool:
        return kind in self._watches

    def subscribe(self, kind: str, number: int | None, after: int, woken: Signal) -> Subscription:
        """Subscribes to a ticket, or without a number to the whole kind.

        If `since` is later than `after`, the caller must read the changes in between.
        """
        with self._lock:
            watch = self._watches.get(kind)
            if watch is None:
                watch = _Watch(kind, after)
                threading.Thread(target=self._follow, args=(watch,), name="concordat-tickets", daemon=True).start()
                self._watches[kind] = watch
            subscription = Subscription(watch, kind if number is None else f"{kind}/{number}", woken)
            watch.subscriptions.setdefault(subscription.key, set()).add(subscription)
        return subscription

    def unsubscribe(self, subscription: Subscription) -> None:
        watch = subscription.watch
        with self._lock:
            watch.subscriptions[subscription.key].remove(subscription)
            if not watch.subscriptions[subscription.key]:
                del watch.subscriptions[subscription.key]
            if not watch.subscriptions:
                self._end(watch, None)

    def end_all(self, failure: Exception) -> None:
        with self._lock:
            for watch in list(self._watches.values()):
                self._end(watch, failure)

    def _end(self, watch: _Watch, failure: Exception | None) -> None:
        with self._lock:
            if watch.ended.is_set():
                return
            watch.ended.set()
            del self._watches[watch.kind]
            for subscription in [each for group in watch.subscriptions.values() for each in group]:
                subscription.failure = failure
                subscription.woken.set()

    def _follow(self, watch: _Watch) -> None:
        try:
            with aborted_by(watch.ended):
                while not watch.ended.is_set():
                    self._deliver(
                        watch, *self._poll("tickets", f"{watch.kind}/", watch.after, math.inf, TIMEOUT_SECONDS)
                    )
        except Exception as failed:
            self._end(watch, failed)

    def _deliver(self, watch: _Watch, through: int, changes: list[Change]) -> None:
        with self._lock:
            watch.after = max(watch.after, through)
            for change in changes:
                groups = (watch.subscriptions.get(key, ()) for key in (change["key"], watch.kind))
                for subscription in itertools.chain(*groups):
                    subscription.changes.append(change)
                    subscription.woken.set()
