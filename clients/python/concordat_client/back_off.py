"""Pauses between attempts while members are overloaded."""

from __future__ import annotations

import random
import time
from collections.abc import Callable
from typing import TypeVar

from .errors import SwarmError

T = TypeVar("T")

# The time that members name in `Retry-After`.
RETRY_AFTER_SECONDS = 1.0
# A retry needs time for its pause, and then at least the shortest timeout that a member accepts.
RETRY_LEFT_SECONDS_MIN = 1.5


def is_overload(failed: Exception) -> bool:
    return isinstance(failed, SwarmError) and failed.code == "OVERLOADED"


def back_off(failed: Exception, deadline: float) -> None:
    """Pauses if the failure is an overload.

    The pause is random, so that refused clients do not return together. It takes at most a quarter of the remaining
    time, because the refusal may be a lie.
    """
    if is_overload(failed):
        left = max(0, deadline - time.monotonic())
        time.sleep(min(RETRY_AFTER_SECONDS, left / 6) * random.SystemRandom().uniform(1, 1.5))


def retry_overloads(attempt: Callable[[float], T], timeout: float) -> T:
    """Calls `attempt` with the remaining seconds, until members do not refuse it as overloaded."""
    deadline = time.monotonic() + timeout
    while True:
        try:
            return attempt(timeout)
        except SwarmError as failed:
            if not is_overload(failed) or deadline - time.monotonic() < RETRY_LEFT_SECONDS_MIN:
                raise
            back_off(failed, deadline)
        timeout = max(1, deadline - time.monotonic())
