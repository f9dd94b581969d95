"""Combines the requests of concurrent threads into one envelope, which is submitted once for all of them.

There is no background thread. One of the calling threads submits the envelope. If that thread times out, another
calling thread takes over.
"""

from __future__ import annotations

import collections
import contextlib
import copy
import math
import threading
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple

from .answers import Json
from .back_off import back_off
from .envelope import Request
from .errors import SwarmError, Untrusted
from .outcomes import Tries

REQUESTS_MAX, BYTES_MAX = 100, 256 * 1024
# The size in bytes of an envelope's header, key and signature, plus the batch header (specification 9.2).
OVERHEAD_BYTES = 112 + 15
# A new request waits to be batched with others only if at least this many requests are already in flight. It waits at
# most GATHER_SECONDS_MAX, because the requests in flight may be stuck.
GATHER_FROM_REQUESTS = 2
GATHER_SECONDS_MAX = 0.1
RETRY_SECONDS = 0.1
# How long to keep waiting for a response after a request's deadline. Members report that a request has expired only
# after they have agreed on its position in the log, which takes time.
GRACE_SECONDS = 3.0


class Receipt(NamedTuple):
    """A member's response to an envelope, with the indexes of the requests that have a valid certificate."""

    server: str
    answer: Json
    certified: frozenset[int]


class Submission:
    """One envelope that is being submitted. If `wait` is set, members respond only after executing it."""

    def __init__(self, wait: bool, requests: list[Request], first_nonce: int | None = None) -> None:
        self.wait, self.requests, self.first_nonce = wait, requests, first_nonce
        self.size = 0
        self.closed_at = -math.inf
        self.envelope = ""
        self.tries = Tries()
        self._turn = threading.Lock()
        self._result: Receipt | SwarmError | None = None
        self._failure = SwarmError(0, "UNREACHABLE", "no member responded in time")

    def receipt(self, attempt: Callable[[Submission, float], Receipt], deadline: float) -> Receipt:
        """Returns the response to the envelope, or raises SwarmError.

        One thread at a time submits the envelope, and retries until that thread's deadline. The other threads wait.
        """
        timeout = min(max(0, deadline - time.monotonic()) + GRACE_SECONDS, threading.TIMEOUT_MAX)
        if self._turn.acquire(timeout=timeout):
            try:
                self._retry_until(attempt, deadline)
            finally:
                self._turn.release()
        else:
            # Another thread's attempt is still in flight, so a member may have accepted the envelope.
            self.tries.was_received = self.tries.may_be_accepted = True
        if isinstance(self._result, Receipt):
            return self._result
        # Raise a copy: threads that raise the same exception object would mix their tracebacks.
        raise copy.copy(self._result or self._failure)

    def _retry_until(self, attempt: Callable[[Submission, float], Receipt], deadline: float) -> None:
        while self._result is None:
            try:
                self._result = attempt(self, min(3, max(1, deadline + GRACE_SECONDS - time.monotonic())))
            except SwarmError as failed:
                self._failure = failed
                # Do not retry a rate-limited envelope that has several requests. It may be larger than the rate limit
                # allows at one time, and would then never be accepted.
                is_too_large = failed.code == "RATE_LIMITED" and len(self.requests) > 1
                if not failed.is_retryable or is_too_large or isinstance(failed, Untrusted):
                    self._result = failed
                elif time.monotonic() > deadline:
                    return
                else:
                    back_off(failed, deadline)
                    time.sleep(RETRY_SECONDS)


class Batcher:
    """Collects requests into envelopes and assigns their nonces."""

    def __init__(self, genesis: Json, extra_bytes: int = 0) -> None:
        self._window: int = genesis["nonce_window"]
        self._requests_max = min(REQUESTS_MAX, genesis["batch_requests_max"], self._window // 2)
        self._bytes_max = min(BYTES_MAX, genesis["batch_bytes_max"]) - OVERHEAD_BYTES - extra_bytes
        # Start at the current time in microseconds, so that a restarted client with the same signing key never reuses a
        # nonce.
        self._next_nonce = time.time_ns() // 1000 + 1
        self._changed = threading.Condition()
        self._open: dict[bool, Submission] = {}
        self._callers: collections.Counter[Submission] = collections.Counter()

    @contextlib.contextmanager
    def pending(self, request: Request, wait: bool) -> Iterator[tuple[Submission, int]]:
        """Adds a request to an envelope, and yields the envelope and the request's index.

        Until the block exits, the client holds back later requests whose nonces are so much higher that members
        would reject this request as too old.
        """
        size = 8 + len(request.content)
        with self._changed:
            submission = self._open.get(wait)
            if submission and (
                len(submission.requests) >= self._requests_max or submission.size + size > self._bytes_max
            ):
                self._close(submission)
                submission = None
            if submission is None:
                submission = self._open[wait] = Submission(wait, [])
            submission.requests.append(request)
            submission.size += size
            index = len(submission.requests) - 1
            self._callers[submission] += 1
        try:
            yield submission, index
        finally:
            with self._changed:
                self._callers[submission] -= 1
                if not self._callers[submission]:
                    del self._callers[submission]
                    # Close the envelope to new requests. Otherwise, after an interrupt, a later call could add to the
                    # envelope and send the abandoned request with it.
                    self._close(submission)
                    self._changed.notify_all()

    def release(self, submission: Submission, timeout: float) -> int:
        """Waits until an envelope may be sent, closes it to further requests, and returns its first nonce."""
        with self._changed:
            self._changed.wait_for(lambda: self._is_due(submission), GATHER_SECONDS_MAX)
            first_nonce = self._close(submission)
            if not self._changed.wait_for(lambda: self._fits_window(first_nonce + len(submission.requests)), timeout):
                raise SwarmError(
                    429, "POOL_FULL", "too many earlier requests of this client are still waiting for a response"
                )
            return first_nonce

    def take_nonce(self) -> int:
        """Returns a nonce for a request that is signed with the same key, but sent separately."""
        with self._changed:
            # Another process may have used the key since this one started. Skipping ahead is safe only if no request
            # is in flight, because that request's nonce would leave the window.
            nonce = self._next_nonce if self._callers else max(self._next_nonce, time.time_ns() // 1000)
            self._next_nonce = nonce + 1
            return nonce

    def _is_due(self, submission: Submission) -> bool:
        """Returns whether the envelope should be sent now.

        A sent envelope counts as in flight until all its callers have returned. Threads that immediately call again
        are therefore collected into the next envelope.
        """
        recently = time.monotonic() - GATHER_SECONDS_MAX
        ahead = (each for each in self._callers if each.wait == submission.wait and each.closed_at > recently)
        return submission.first_nonce is not None or sum(len(each.requests) for each in ahead) < GATHER_FROM_REQUESTS

    def _fits_window(self, end: int) -> bool:
        """Returns whether nonces up to `end` can be sent now (specification 9.5).

        Members reject a nonce that is more than `nonce_window` below the client's highest nonce. If the client ran
        too far ahead, it could no longer resend a pending request to another member.
        """
        return all(each.first_nonce is None or end - each.first_nonce <= self._window for each in self._callers)

    def _close(self, submission: Submission) -> int:
        if submission.first_nonce is None:
            submission.first_nonce, submission.closed_at = self._next_nonce, time.monotonic()
            self._next_nonce += len(submission.requests)
            del self._open[submission.wait]
            self._changed.notify_all()
        return submission.first_nonce
