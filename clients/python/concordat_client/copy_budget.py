"""Limits the copies of calls and the moves between members, so that a slow swarm gets little additional load."""

from __future__ import annotations

import math
import threading
import time

# A client starts with COPIES_MAX copies. Comparisons leave the last COPIES_RESERVED to late calls.
COPIES_MAX, COPIES_RESERVED = 8.0, 4
COPIES_PER_CALL, COPIES_PER_SECOND = 0.1, 0.1
# A client makes no comparison before this number of calls, so that short programs send no copies.
FIRST_CALLS = 3
COMPARE_EVERY_SECONDS = 1.0
# The least time between two copies of late calls.
STEP_SECONDS = 0.25
# A member is left after it has lost this number of comparisons in a row.
LOSSES_MAX = 3
# The time after a move during which the client stays. It doubles, until the client has stayed for FORGOTTEN_SECONDS.
STAY_SECONDS, STAY_SECONDS_MAX, FORGOTTEN_SECONDS = 2.0, 60.0, 300.0


class CopyBudget:
    """The budget of one client. It is thread-safe."""

    def __init__(self) -> None:
        # Selects the member for the next copy. It advances unless that member has won a comparison.
        self.turn = 0
        self._lock = threading.Lock()
        self._copies = COPIES_MAX
        self._calls = self._losses = 0
        self._refilled_at = time.monotonic()
        self._compare_at = time.monotonic() + COMPARE_EVERY_SECONDS
        self._late_copy_at = self._moved_at = self._probed_at = -math.inf
        self._stay_seconds = 0.0

    @property
    def may_compare(self) -> bool:
        is_affordable = self._copies >= 1 + (0 if self._losses else COPIES_RESERVED)
        return is_affordable and self._calls > FIRST_CALLS and time.monotonic() >= self._compare_at

    def on_call(self) -> None:
        with self._lock:
            now = time.monotonic()
            earned = COPIES_PER_CALL + (now - self._refilled_at) * COPIES_PER_SECOND
            self._copies = min(COPIES_MAX, self._copies + earned)
            self._calls += 1
            self._refilled_at = now

    def take(self, is_late: bool) -> bool:
        """Returns whether a call may be copied now, and counts the copy."""
        with self._lock:
            now = time.monotonic()
            if is_late and self._copies >= 1 and now - self._late_copy_at >= STEP_SECONDS:
                self._late_copy_at = now
                self.turn += 1
            elif not is_late and self.may_compare:
                self._compare_at = now + COMPARE_EVERY_SECONDS
            else:
                return False
            self._copies -= 1
            return True

    def take_probe(self) -> bool:
        """Returns whether a health request may be sent now, in place of a call that cannot be compared."""
        with self._lock:
            if time.monotonic() - self._probed_at < COMPARE_EVERY_SECONDS:
                return False
            self._probed_at = time.monotonic()
            return True

    def on_tie(self) -> None:
        """Records that a copy was not clearly faster."""
        with self._lock:
            self._losses = 0
            self.turn += 1

    def on_loss(self, is_late: bool, is_repeated: bool) -> bool:
        """Records that a copy was clearly faster, and returns True if the client must move to that copy's member.

        `is_repeated` means that the client last left the same member. Load balancing returns to it from time to time.
        """
        with self._lock:
            now = time.monotonic()
            is_forgotten = now - self._moved_at > FORGOTTEN_SECONDS
            if is_repeated and not is_forgotten:
                self._copies = min(COPIES_MAX, self._copies + 1)
                return True
            if now < self._moved_at + self._stay_seconds:
                return False
            self._copies += 1
            self._losses += 1
            self._compare_at = self._probed_at = -math.inf
            if not is_late and self._losses < LOSSES_MAX:
                return False
            self._stay_seconds = STAY_SECONDS if is_forgotten else min(2 * self._stay_seconds, STAY_SECONDS_MAX)
            self._losses = 0
            self._moved_at = now
            self._compare_at = now + self._stay_seconds
            return True
