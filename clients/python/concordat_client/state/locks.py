"""Locks, elections and semaphores: one queue of leases, whose first ones hold it (specification 14.5)."""

from __future__ import annotations

import math
import time

from ..answers import Json
from .errors import StateError, refusal
from .leases import Lease
from .requests import TIMEOUT_SECONDS, check_name, check_seconds, request_of
from .session import Session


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
    """With a lease of its own, which leaves the queue when the caller gives up."""
    wait = math.inf if wait is None else wait
    check_name("name", name)
    check_seconds("wait", wait)
    check_seconds("timeout", timeout)
    request = request_of("acquire", name=name, permits=permits, value=value, queue=wait > 0)
    deadline = time.monotonic() + wait
    lease = session.leases.grant(ttl, timeout)
    try:
        fence = _fence_of(session, {**request, "lease": lease.id}, lease, deadline, timeout)
        if lease.lost.is_set():
            raise refusal("LEASE_ENDED", f"lease {lease.id} was lost while it waited for {name}")
        if fence is None:
            raise StateError(408, "LOCK_TIMEOUT", f"{name} was not free within {wait} s")
        return Held(name, fence, lease)
    except BaseException:
        lease.abandon()
        raise


def _fence_of(session: Session, request: Json, lease: Lease, deadline: float, timeout: float) -> int | None:
    """None when time is over, or the lease lost."""
    joined = session.run(request, timeout)
    fence: int | None = joined["fence"]
    after = joined["revision"]
    while fence is None and not lease.lost.is_set() and (left := deadline - time.monotonic()) > 0:
        try:
            after, changes = session.poll("locks", request["name"], after, left, min(timeout, left))
        except StateError as refused:
            if refused.code != "COMPACTED":
                raise
            # Asking twice with one lease is the same as once, and tells where it stands.
            joined = session.run(request, timeout)
            fence, after = joined["fence"], joined["revision"]
            continue
        for change in changes:
            if (change["kind"], change["key"], change["lease"]) == ("acquired", request["name"], lease.id):
                fence = change["revision"]
    return fence
