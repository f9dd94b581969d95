"""Measures elapsed time, including the time during which the machine was suspended."""

from __future__ import annotations

import time

# The longest wait for a deadline on which safety depends. Timeouts stop while a machine is suspended.
RESUME_CHECK_SECONDS = 0.25
# A larger difference between the two clocks means that the machine was suspended, or that its wall clock was set.
JUMP_SECONDS = 0.05


class Moment:
    """A point in time, on both the monotonic clock and the wall clock."""

    def __init__(self, monotonic: float, wall: float) -> None:
        self._readings = monotonic, wall

    @property
    def age(self) -> float:
        """The seconds since this moment, by whichever clock shows more elapsed time.

        Neither clock is reliable alone: the monotonic clock stops while the machine is suspended, and the wall clock
        can be set back.
        """
        monotonic, wall = self._readings
        # Another thread can run between two readings, which must not count as a jump.
        before = time.monotonic() - monotonic
        by_wall = time.time() - wall
        after = time.monotonic() - monotonic
        # Correct the reading of the clock that lost time. Otherwise, setting the wall clock back could hide a
        # suspension.
        if by_wall > after + JUMP_SECONDS:
            self._readings = monotonic - (by_wall - after), wall
        elif by_wall < before - JUMP_SECONDS:
            self._readings = monotonic, wall - (before - by_wall)
        return max(after, by_wall)


def now() -> Moment:
    return Moment(time.monotonic(), time.time())
