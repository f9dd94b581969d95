"""Leases and the threads that renew them (specification 14.5). The holder tracks each expiry on its own clock."""

from __future__ import annotations

import contextlib
import math
import os
import threading
import time
from collections.abc import Callable
from typing import Any, NamedTuple, Protocol, runtime_checkable

from ..answers import Json
from ..errors import SwarmError, VerificationError
from ..moment import RESUME_CHECK_SECONDS, Moment, now
from ..scope import Caller, current_caller
from ..steps import Signal
from .errors import StateError, refusal
from .requests import TIMEOUT_SECONDS, check_seconds
from .running_work import RUNNING_WAIT_SECONDS, RunningWork, Work, have_ended
from .turns import MEMBER_TIMEOUT_SECONDS, ROUND_PAUSE_SECONDS

TTL_SECONDS_MIN, TTL_SECONDS_MAX = 0.5, 86400
UNORDERED_TTL_SECONDS_MAX = 30
LEASES_AT_ONCE_MAX = 1000
# A lease is renewed every ttl / RENEWALS_PER_TTL seconds. A renewal also waits at most that long for one member before
# it tries the next.
RENEWALS_PER_TTL = 3

Run = Callable[[Json, float, float], Any]


class Lost(Signal):
    """An event that is set when a lease can no longer be relied on.

    Each check reads the clock, so a process that resumes after a pause sees the expiry without waiting for another
    thread.
    """

    def __init__(self, ttl: float) -> None:
        super().__init__()
        self._ttl = ttl
        self._confirmed_at = now()
        self._pid = os.getpid()
        self._has_ended = False
        self.is_closing = False
        # The lock that the program holds with the lease, outside a `with` block.
        self.holder: Work | None = None

    @property
    def left(self) -> float:
        """The seconds until the lease expires, unless it is renewed."""
        return self._ttl - self._confirmed_at.age

    @property
    def is_inherited(self) -> bool:
        """Whether the current process is a forked child of the process that created the lease.

        A child must treat the lease as lost, because it does not see the parent's renewals. It must also not use the
        event's internal lock, which may have been copied in a locked state.
        """
        return os.getpid() != self._pid

    @property
    def has_ended(self) -> bool:
        """Whether the lease must no longer be renewed."""
        return self.is_set() and self._has_ended

    def postpone(self, sent_at: Moment) -> None:
        if not self.has_ended:
            self._confirmed_at = sent_at

    def set(self) -> None:
        self._has_ended = True
        super().set()

    def set_for_close(self) -> None:
        """Tells the holder to stop, while the client still renews the lease."""
        self.is_closing = True
        super().set()

    def is_set(self) -> bool:
        if self.is_inherited:
            return True
        if self.left <= 0:
            self.set()
        return super().is_set()

    def wait(self, timeout: float | None = None) -> bool:
        deadline = math.inf if timeout is None else time.monotonic() + timeout
        while not self.is_set():
            if time.monotonic() >= deadline:
                return False
            super().wait(min(self.left, deadline - time.monotonic(), RESUME_CHECK_SECONDS))
        return True


@runtime_checkable
class LeaseLike(Protocol):
    """A lease of the blocking or the asyncio client."""

    id: int
    ttl: float


class Lease:
    """A lease that the client renews until it is revoked or lost, or the client is closed.

    `id` is the lease's number, and `ttl` its lifetime in seconds. The event `lost` is set as soon as the lease can
    no longer be relied on.
    """

    def __init__(self, leases: Leases, number: int, ttl: float, lost: Lost) -> None:
        self.id, self.ttl = number, ttl
        self.lost: threading.Event = lost
        self._leases, self._lost, self._is_revoked = leases, lost, False
        self._block: Work | None = None

    def revoke(self, *, timeout: float = TIMEOUT_SECONDS) -> None:
        """Ends the lease now, which deletes its keys and releases its locks.

        If this call raises, the lease still expires after its ttl. In a forked child process, the call does nothing.
        """
        check_seconds("timeout", timeout)
        if not self._is_revoked and not self._lost.is_inherited:
            # Set `lost` first, because the next holder may start before the response arrives.
            self._lost.set()
            try:
                self._leases.revoke(self.id, timeout)
                self._is_revoked = True
            finally:
                self._leases.end_holder(self._lost)
                if self._block:
                    self._leases.running.end(self._block)

    def abandon(self) -> None:
        """Tries to revoke the lease, for at most its ttl. Ignores errors, because the lease expires anyway."""
        with contextlib.suppress(SwarmError, VerificationError):
            self.revoke(timeout=min(self.ttl, TIMEOUT_SECONDS))

    def mark_holder(self) -> None:
        """Makes `close` wait until the lease has ended. Check `lost` afterwards: `close` may have come first."""
        self._lost.holder = self._leases.running.begin(None)

    def begin_block(self, caller: Caller) -> None:
        """Makes `close` wait until the lease is revoked. Raises LEASE_ENDED if `close` has come first."""
        if self._block or self._is_revoked or self._lost.is_inherited:
            return
        # `close` marks the leases before it lists the running work, so it either sees this block or prevents it.
        self._block = self._leases.running.begin(caller)
        self._leases.end_holder(self._lost)
        if self._lost.is_closing:
            self._leases.running.end(self._block)
            raise refusal("LEASE_ENDED", f"the client was closed before the block of lease {self.id} began")

    def __enter__(self) -> Lease:
        self.begin_block(current_caller())
        return self

    def __exit__(self, *_: object) -> None:
        self.abandon()


class _Kept(NamedTuple):
    ttl: float
    lost: Lost
    # Sends the lease's renewals, as ordered requests or as keep-alives.
    run: Run


class Leases:
    """The leases of one client.

    One daemon thread renews all ordered leases together, and another all unordered ones, so that a keep-alive never
    waits for the renewal of a long lease. A thread exits when it has no lease left.
    """

    def __init__(self, run: Run, request_lifetime: float = math.inf, keep_alive: Run | None = None) -> None:
        """Creates the set of leases. Renewals are sent more often than every `request_lifetime` seconds.

        Members forget a client that is idle for that long. If their client table is then full, they reject the
        client's next renewal.
        """
        self._run = run
        self._keep_alive = keep_alive
        self._request_lifetime = request_lifetime
        self._changed = threading.Condition()
        self._kept: dict[int, _Kept] = {}
        self._renewing: set[Run] = set()
        # The number of leases that members have granted to this client.
        self.grants = 0
        self.running = RunningWork()

    def grant(self, ttl: float, timeout: float) -> Lease:
        result, lost = self.request({"op": "grant"}, ttl, timeout)
        return self.adopt(result, ttl, lost)

    def request(self, request: Json, ttl: float, timeout: float) -> tuple[Any, Lost]:
        """Sends a request that creates a lease. Returns its result, and the event for `adopt`."""
        check_seconds("ttl", ttl, TTL_SECONDS_MIN, TTL_SECONDS_MAX)
        # Count the ttl from before the request is sent. Members start counting later, so the lease always expires on
        # the client first.
        lost = Lost(ttl)
        request = {**request, "ttl_ms": math.ceil(ttl * 1000)}
        if self._keep_alive and ttl <= UNORDERED_TTL_SECONDS_MAX:
            request["unordered"] = True
        return self._run(request, timeout, min(MEMBER_TIMEOUT_SECONDS, ttl / RENEWALS_PER_TTL)), lost

    def adopt(self, granted: Json, ttl: float, lost: Lost) -> Lease:
        """Starts to renew a new lease. Raises LEASE_ENDED if the lease may have expired."""
        number = granted["lease"]
        run = self._keep_alive if self._keep_alive and granted.get("unordered") else self._run
        if lost.is_set():
            raise refusal("LEASE_ENDED", f"creating lease {number} took longer than its ttl of {ttl} s")
        with self._changed:
            self.grants += 1
            self._kept[number] = _Kept(ttl, lost, run)
            self._changed.notify_all()
            if run not in self._renewing:
                threading.Thread(
                    target=self._renew_while_any, args=(run,), name="concordat-leases", daemon=True
                ).start()
                self._renewing.add(run)
        return Lease(self, number, ttl, lost)

    def revoke(self, number: int, timeout: float) -> None:
        with self._changed:
            self._kept.pop(number, None)
            self._changed.notify_all()
        try:
            self._run({"op": "revoke", "lease": number}, timeout, MEMBER_TIMEOUT_SECONDS)
        except StateError as refused:
            if refused.code != "LEASE_ENDED":
                raise

    def end_holder(self, lost: Lost) -> None:
        if lost.holder:
            self.running.end(lost.holder)

    def close(self) -> None:
        """Sets all `lost` events. Revokes the leases only after the running work, which may rely on any of them."""
        with self._changed:
            kept = dict(self._kept)
        for _, lost, _ in kept.values():
            lost.set_for_close()
        works = self.running.now()
        deadline = time.monotonic() + RUNNING_WAIT_SECONDS
        caller = current_caller()
        others = {work for work in works if not work.is_blocked_by(caller)}
        if others == works:
            self._end_after(works, deadline, kept)
            return
        # A thread cannot start while the interpreter exits. The leases then expire.
        with contextlib.suppress(RuntimeError):
            threading.Thread(
                target=self._end_after, args=(works, deadline, kept), name="concordat-close", daemon=True
            ).start()
        have_ended(others, deadline)

    def _end_after(self, works: set[Work], deadline: float, leases: dict[int, _Kept]) -> None:
        """Stops renewing the leases. They expire if the work outlasts the deadline, or if a revocation fails."""
        is_idle = have_ended(works, deadline)
        with self._changed:
            kept = {number: self._kept.pop(number) for number in leases if number in self._kept}
            self._changed.notify_all()
        for _, lost, _ in kept.values():
            lost.set()
        if not is_idle:
            self.running.forget(works)
            return
        deadline = time.monotonic() + TIMEOUT_SECONDS
        for number, (_, lost, _) in kept.items():
            with contextlib.suppress(SwarmError, VerificationError):
                self.revoke(number, min(deadline - time.monotonic(), lost.left))

    def _renew_while_any(self, run: Run) -> None:
        while due := self._when_due(run):
            try:
                self._renew(run, due)
            except (SwarmError, VerificationError, LookupError, TypeError):
                # Retry after a pause. If no renewal succeeds, each lease expires on the local clock.
                time.sleep(ROUND_PAUSE_SECONDS)

    def _when_due(self, run: Run) -> dict[int, _Kept]:
        """Waits until a lease needs renewal, and returns the leases, most urgent first.

        Returns an empty dictionary if `run` has no leases left to renew.
        """

        def due_in(kept: _Kept) -> float:
            ttl, lost, _ = kept
            return lost.left - ttl + min(ttl, self._request_lifetime) / RENEWALS_PER_TTL

        with self._changed:
            while True:
                for number in [number for number, kept in self._kept.items() if kept.lost.has_ended]:
                    self.end_holder(self._kept.pop(number).lost)
                own = {number: kept for number, kept in self._kept.items() if kept.run is run}
                if not own:
                    self._renewing.remove(run)
                    return {}
                left = min(map(due_in, own.values()))
                if left <= 0:
                    return dict(sorted(own.items(), key=lambda each: due_in(each[1]))[:LEASES_AT_ONCE_MAX])
                self._changed.wait(min(left, RESUME_CHECK_SECONDS))

    def _renew(self, run: Run, due: dict[int, _Kept]) -> None:
        sent_at = now()
        timeout = min(TIMEOUT_SECONDS, *(lost.left for _, lost, _ in due.values()))
        member_timeout = min(MEMBER_TIMEOUT_SECONDS, *(ttl / RENEWALS_PER_TTL for ttl, _, _ in due.values()))
        ended = set(run({"op": "renew", "leases": list(due)}, timeout, member_timeout)["ended"])
        for number, (_, lost, _) in due.items():
            if number in ended:
                lost.set()
            else:
                lost.postpone(sent_at)
