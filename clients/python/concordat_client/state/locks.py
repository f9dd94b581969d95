"""Locks, elections and semaphores.

Each is a queue of leases whose first entries are the holders (specification 14.5).
"""

from __future__ import annotations

import contextlib
import math
import time
from typing import Any, cast

from ..answers import Json
from ..errors import SwarmError, VerificationError
from ..outcomes import is_denied_write, is_disk_full
from ..steps import Pause, Steps
from .errors import StateError, UnprovenError, refusal
from .leases import TTL_SECONDS_MAX, TTL_SECONDS_MIN, Lease
from .lock_request import LockRequest
from .requests import TIMEOUT_SECONDS, check_name, check_seconds, request_of
from .session import Session
from .turns import MEMBER_TIMEOUT_SECONDS_MAX, ROUND_PAUSE_SECONDS
from .waiters import Waiter

# How long a caller that times out during an outage tries to revoke its lease. The lease expires anyway.
REVOKE_SECONDS = 2.0
# The pause before a waiter queues again doubles up to this limit.
RETRY_PAUSE_SECONDS_MAX = 1.0


class Held:
    """An acquired lock. This client holds it until the event `lost` is set.

    `fence` is greater than the fence of every earlier holder: pass it to the protected resource, which must reject
    lower fences. `lease` is the id of the lock's lease.
    """

    def __init__(self, name: str, fence: int, lease: Lease) -> None:
        self.name, self.fence, self.lease, self.lost = name, fence, lease.id, lease.lost
        self._lease = lease

    def release(self, *, timeout: float = TIMEOUT_SECONDS) -> None:
        """Releases the lock.

        If this raises, the lock is released when its lease expires. Does nothing in a forked child.
        """
        self._lease.revoke(timeout=timeout)

    def __enter__(self) -> Held:
        self._lease.__enter__()
        return self

    def __exit__(self, *_: object) -> None:
        self._lease.abandon()


def acquire(
    session: Session, name: str, permits: int, value: str, ttl: float, wait: float | None, timeout: float, closings: int
) -> Steps[Held]:
    """Acquires a lock with a new lease, and revokes that lease if the wait fails.

    If the lease is lost during the wait, the function queues again with a new lease. That is safe because the caller
    has not held the lock yet. `closings` is the session's count when the call was made.
    """
    wait = math.inf if wait is None else wait
    check_name("name", name)
    check_seconds("ttl", ttl, TTL_SECONDS_MIN, TTL_SECONDS_MAX)
    check_seconds("wait", wait)
    check_seconds("timeout", timeout)
    request = request_of("acquire", name=name, permits=permits, value=value, queue=wait > 0)
    deadline = time.monotonic() + wait
    lease: Lease | None = None
    is_retry = False
    pause = ROUND_PAUSE_SECONDS
    grants = session.leases.grants
    first = LockRequest(session, request)
    while True:
        # Allow a minimum time for the requests, so that a free lock is acquired however short `wait` is.
        seconds = min(timeout, max(deadline - time.monotonic(), ROUND_PAUSE_SECONDS)) if is_retry else timeout
        try:
            if lease is not None:
                # The old lease may still be in the queue, where it would block other waiters for one ttl.
                lease.revoke(timeout=min(seconds, MEMBER_TIMEOUT_SECONDS_MAX))
                lease = None
            first.cancel(min(seconds, MEMBER_TIMEOUT_SECONDS_MAX))
            lease, joined = (session.leases.grant(ttl, seconds), None) if is_retry else first.send(ttl, seconds)
            if lease is None:
                break
            if session.closings != closings:
                raise refusal("LEASE_ENDED", f'the client was closed while it waited for the lock "{name}"')
            fence = yield from _fence_of(session, {**request, "lease": lease.id}, lease, joined, deadline, seconds)
            if fence is not None:
                lease.mark_holder()
            if fence is not None and not lease.lost.is_set():
                return Held(name, fence, lease)
            if lease.lost.is_set():
                raise refusal("LEASE_ENDED", f'lease {lease.id} was lost while it waited for the lock "{name}"')
            break
        except BaseException as failed:
            is_reachable = session.leases.grants != grants or first.is_cancelled
            if wait == 0 or session.closings != closings or not _is_transient(failed, is_retry, is_reachable):
                if lease is not None:
                    lease.abandon()
                raise
        is_retry = True
        left = deadline - time.monotonic()
        if left <= ROUND_PAUSE_SECONDS:
            break
        try:
            yield Pause(min(pause, left - ROUND_PAUSE_SECONDS))
        except GeneratorExit:
            if lease is not None:
                lease.abandon()
            raise
        pause = min(2 * pause, RETRY_PAUSE_SECONDS_MAX)
    if lease is not None:
        with contextlib.suppress(SwarmError, VerificationError):
            lease.revoke(timeout=min(ttl, REVOKE_SECONDS if is_retry else TIMEOUT_SECONDS))
    raise StateError(408, "LOCK_TIMEOUT", f'the lock "{name}" was not free within {wait} s')


def _is_transient(failed: BaseException, is_retry: bool, is_reachable: bool) -> bool:
    """Returns whether an outage or overload may have caused the failure, so that the waiter should retry.

    A connection failure is retried only on a later attempt (`is_retry`), or if members have granted this client a
    lease or confirmed a cancellation since the call began (`is_reachable`). Otherwise the address may be wrong.
    """
    code = failed.code if isinstance(failed, SwarmError) else None
    if code in ("LEASE_ENDED", "ENVELOPE_FULL"):
        return True
    if code == "STATE_FULL":
        # STATE_FULL can be temporary on a retry: just after an outage, abandoned leases still count against the limits
        # until they expire.
        return is_retry
    is_lasting = is_disk_full(failed) or is_denied_write(failed)
    is_transient = (code == "UNKNOWN_OUTCOME" and not is_lasting) or isinstance(failed, UnprovenError)
    return (is_retry or is_reachable) and (is_transient or (isinstance(failed, SwarmError) and failed.is_retryable))


def _fence_of(
    session: Session, request: Json, lease: Lease, joined: Any, deadline: float, timeout: float
) -> Steps[int | None]:
    """Joins the queue if necessary, and waits for the fence. Returns None at the deadline, or if the lease is lost."""
    joined = joined or session.run(request, timeout)
    if joined["fence"] is not None:
        return cast(int, joined["fence"])
    waiter = Waiter(lease.id, lease.lost, joined["revision"], lambda: session.run(request, timeout))
    return (yield from session.waiters.fence_of(request["name"], waiter, deadline, timeout))
