"""Locks, elections and semaphores: one queue of leases, whose first ones hold it (specification 14.5)."""

from __future__ import annotations

import contextlib
import math
import time
from typing import cast

from ..answers import Json
from ..errors import Refused, SwarmError
from .errors import StateError, UnprovenError, refusal
from .leases import Lease
from .requests import TIMEOUT_SECONDS, check_name, check_seconds, request_of
from .session import Session
from .turns import PATIENCE_SECONDS_MAX, ROUND_PAUSE_SECONDS
from .waiters import Waiter

# How long a caller that gives up during an outage tries to revoke its lease, which ends by itself anyway.
LEAVE_SECONDS = 2.0
# The pause before a waiter queues again doubles up to this.
RETRY_PAUSE_SECONDS_MAX = 1.0


class Held:
    """A lock that this client holds until `lost` is set. `fence` is above that of each holder before."""

    def __init__(self, name: str, fence: int, lease: Lease) -> None:
        self.name, self.fence, self.lease, self.lost = name, fence, lease.id, lease.lost
        self._lease = lease

    def release(self, *, timeout: float = TIMEOUT_SECONDS) -> None:
        """Where this raises, the lock is free when its lease runs out. In a forked child it does nothing."""
        self._lease.revoke(timeout=timeout)

    def __enter__(self) -> Held:
        return self

    def __exit__(self, *_: object) -> None:
        self._lease.abandon()


def acquire(
    session: Session, name: str, permits: int, value: str, ttl: float, wait: float | None, timeout: float
) -> Held:
    """With a lease of its own, which leaves the queue when the caller gives up.

    A waiter has held nothing, so after losing its lease it can safely queue again with a new one.
    """
    wait = math.inf if wait is None else wait
    check_name("name", name)
    check_seconds("wait", wait)
    check_seconds("timeout", timeout)
    request = request_of("acquire", name=name, permits=permits, value=value, queue=wait > 0)
    deadline, closings = time.monotonic() + wait, session.closings
    lease: Lease | None = None
    is_retry = False
    pause = ROUND_PAUSE_SECONDS
    grants = session.leases.grants
    while True:
        # A free lock is taken however short the wait is.
        seconds = min(timeout, max(deadline - time.monotonic(), ROUND_PAUSE_SECONDS)) if is_retry else timeout
        try:
            if lease is not None:
                # It may still stand in the queue, and would block it for a ttl.
                lease.revoke(timeout=min(seconds, PATIENCE_SECONDS_MAX))
                lease = None
            lease = session.leases.grant(ttl, seconds)
            if session.closings != closings:
                raise refusal("LEASE_ENDED", f"the client was closed while it waited for {name}")
            fence = _fence_of(session, {**request, "lease": lease.id}, lease, deadline, seconds)
            if fence is not None and not lease.lost.is_set():
                return Held(name, fence, lease)
            if lease.lost.is_set():
                raise refusal("LEASE_ENDED", f"lease {lease.id} was lost while it waited for {name}")
            break
        except BaseException as failed:
            has_granted = session.leases.grants != grants
            if wait == 0 or session.closings != closings or not _may_pass(failed, is_retry, has_granted):
                if lease is not None:
                    lease.abandon()
                raise
        is_retry = True
        left = deadline - time.monotonic()
        if left <= ROUND_PAUSE_SECONDS:
            break
        time.sleep(min(pause, left - ROUND_PAUSE_SECONDS))
        pause = min(2 * pause, RETRY_PAUSE_SECONDS_MAX)
    if lease is not None:
        with contextlib.suppress(SwarmError, Refused):
            lease.revoke(timeout=min(ttl, LEAVE_SECONDS if is_retry else TIMEOUT_SECONDS))
    raise StateError(408, "LOCK_TIMEOUT", f"{name} was not free within {wait} s")


def _may_pass(failed: BaseException, is_retry: bool, has_granted: bool) -> bool:
    """Whether an outage or an overload can have caused it. Until members grant a lease, the address may be wrong."""
    code = failed.code if isinstance(failed, SwarmError) else None
    if code == "LEASE_ENDED":
        return True
    if code == "STATE_FULL":
        # Just after an outage, the leases from before it still count against the limits.
        return is_retry
    is_transient = code in ("UNKNOWN_OUTCOME", "ENVELOPE_FULL") or isinstance(failed, UnprovenError)
    return (is_retry or has_granted) and (is_transient or (isinstance(failed, SwarmError) and failed.passes))


def _fence_of(session: Session, request: Json, lease: Lease, deadline: float, timeout: float) -> int | None:
    """None when time is over, or the lease lost."""
    joined = session.run(request, timeout)
    if joined["fence"] is not None:
        return cast(int, joined["fence"])
    waiter = Waiter(lease.id, lease.lost, joined["revision"], lambda: session.run(request, timeout))
    return session.waiters.fence_of(request["name"], waiter, deadline, timeout)
