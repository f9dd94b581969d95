"""Leases, whose time the holder counts itself, and the thread that renews them (specification 14.5)."""

from __future__ import annotations

import contextlib
import math
import os
import threading
import time
from collections.abc import Callable
from typing import Any

from ..answers import Json
from ..errors import Refused, SwarmError
from .errors import StateError, refusal
from .requests import TIMEOUT_SECONDS, check_seconds
from .turns import PATIENCE_SECONDS, ROUND_PAUSE_SECONDS

TTL_SECONDS_MIN, TTL_SECONDS_MAX = 0.5, 86400
LEASES_AT_ONCE_MAX = 1000
# A lease is renewed after this part of its ttl, and a member that is silent for such a part is passed over.
RENEWALS_PER_TTL = 3

Run = Callable[[Json, float, float], Any]


class Lost(threading.Event):
    """Reads the clock itself: a process that wakes from a pause must not hold its lease until some thread has run."""

    def __init__(self, at: float) -> None:
        super().__init__()
        self.at, self._pid = at, os.getpid()

    @property
    def is_inherited(self) -> bool:
        """A forked child hears of no renewal, and may have copied this event's lock while another thread held it."""
        return os.getpid() != self._pid

    def postpone(self, at: float) -> None:
        if not self.is_set():
            self.at = max(self.at, at)

    def is_set(self) -> bool:
        if self.is_inherited:
            return True
        if time.monotonic() >= self.at:
            self.set()
        return super().is_set()

    def wait(self, timeout: float | None = None) -> bool:
        deadline = math.inf if timeout is None else time.monotonic() + timeout
        while not self.is_set():
            if time.monotonic() >= deadline:
                return False
            super().wait(min(self.at, deadline) - time.monotonic())
        return True


class Lease:
    """Renewed until it is revoked or lost, or its client closed. `lost` is set once it cannot be relied on any more."""

    def __init__(self, leases: Leases, number: int, ttl: float, lost: Lost) -> None:
        self.id, self.ttl = number, ttl
        self.lost: threading.Event = lost
        self._leases, self._lost, self._is_revoked = leases, lost, False

    def revoke(self, *, timeout: float = TIMEOUT_SECONDS) -> None:
        """Ends it now, with its keys and locks. Where this raises, it runs out. In a forked child it does nothing."""
        check_seconds("timeout", timeout)
        if not self._is_revoked and not self._lost.is_inherited:
            # First: the next holder may begin before the answer is here.
            self._lost.set()
            self._leases.revoke(self.id, timeout)
            self._is_revoked = True

    def abandon(self) -> None:
        """Revokes it if members answer before it runs out anyway, and raises nothing."""
        with contextlib.suppress(SwarmError, Refused):
            self.revoke(timeout=min(self.ttl, TIMEOUT_SECONDS))

    def __enter__(self) -> Lease:
        return self

    def __exit__(self, *_: object) -> None:
        self.abandon()


class Leases:
    """The leases of one client. One daemon thread renews them together, and ends with the last."""

    def __init__(self, run: Run, request_lifetime: float = math.inf) -> None:
        """Members forget a key that is silent for `request_lifetime` seconds, and a full client table refuses it."""
        self._run = run
        self._request_lifetime = request_lifetime
        self._changed = threading.Condition()
        self._kept: dict[int, tuple[float, Lost]] = {}
        self._is_renewing = False
        # Leases that members have granted to this client.
        self.grants = 0

    def grant(self, ttl: float, timeout: float) -> Lease:
        check_seconds("ttl", ttl, TTL_SECONDS_MIN, TTL_SECONDS_MAX)
        # From before it is asked for: members count from later, so the holder stops first.
        lost = Lost(time.monotonic() + ttl)
        request = {"op": "grant", "ttl_ms": math.ceil(ttl * 1000)}
        number = self._run(request, timeout, min(PATIENCE_SECONDS, ttl / RENEWALS_PER_TTL))["lease"]
        if lost.is_set():
            raise refusal("LEASE_ENDED", f"lease {number} took longer to grant than its ttl of {ttl} s")
        with self._changed:
            self.grants += 1
            self._kept[number] = ttl, lost
            self._changed.notify()
            if not self._is_renewing:
                threading.Thread(target=self._renew_while_any, name="concordat-leases", daemon=True).start()
                self._is_renewing = True
        return Lease(self, number, ttl, lost)

    def revoke(self, number: int, timeout: float) -> None:
        with self._changed:
            self._kept.pop(number, None)
            self._changed.notify()
        try:
            self._run({"op": "revoke", "lease": number}, timeout, PATIENCE_SECONDS)
        except StateError as refused:
            if refused.code != "LEASE_ENDED":
                raise

    def abandon_all(self) -> None:
        """Those that no member revokes in time run out."""
        with self._changed:
            kept, self._kept = self._kept, {}
            self._changed.notify()
        for _, lost in kept.values():
            lost.set()
        deadline = time.monotonic() + TIMEOUT_SECONDS
        for number, (_, lost) in kept.items():
            with contextlib.suppress(SwarmError, Refused):
                self.revoke(number, min(deadline, lost.at) - time.monotonic())

    def _renew_while_any(self) -> None:
        while due := self._when_due():
            try:
                self._renew(due)
            except (SwarmError, Refused, LookupError, TypeError):
                # Each lease runs out by itself, unless a later try succeeds.
                time.sleep(ROUND_PAUSE_SECONDS)

    def _when_due(self) -> dict[int, tuple[float, Lost]]:
        """The leases, the most urgent first, once one needs a renewal. Empty when none is left."""

        def due_at(kept: tuple[float, Lost]) -> float:
            ttl, lost = kept
            return lost.at - ttl + min(ttl, self._request_lifetime) / RENEWALS_PER_TTL

        with self._changed:
            while True:
                self._kept = {number: kept for number, kept in self._kept.items() if not kept[1].is_set()}
                if not self._kept:
                    self._is_renewing = False
                    return {}
                left = min(map(due_at, self._kept.values())) - time.monotonic()
                if left <= 0:
                    return dict(sorted(self._kept.items(), key=lambda each: due_at(each[1]))[:LEASES_AT_ONCE_MAX])
                self._changed.wait(left)

    def _renew(self, due: dict[int, tuple[float, Lost]]) -> None:
        sent_at = time.monotonic()
        timeout = min(TIMEOUT_SECONDS, *(lost.at - sent_at for _, lost in due.values()))
        patience = min(PATIENCE_SECONDS, *(ttl / RENEWALS_PER_TTL for ttl, _ in due.values()))
        ended = set(self._run({"op": "renew", "leases": list(due)}, timeout, patience)["ended"])
        for number, (ttl, lost) in due.items():
            if number in ended:
                lost.set()
            else:
                lost.postpone(sent_at + ttl)
