"""Recognizes calls that wait behind the client's own backlog.

A copy at another member would be faster, but copying the backlog would double the load.
"""

from __future__ import annotations

import math
import time

# A member that works through a queue returns results at least this often.
RECENT_SECONDS = 0.75


class Queueing:
    """The duration and end of each member's latest successful call. A much shorter call does not replace it."""

    def __init__(self) -> None:
        self._latest: dict[str, tuple[float, float]] = {}

    def on_result(self, server: str, took: float) -> None:
        if not self.explains(server, 4 * took):
            self._latest[server] = took, time.monotonic()

    def explains(self, server: str, waited: float) -> bool:
        """Returns whether the member has just answered a call that took at least half as long as `waited`."""
        took, ended_at = self._latest.get(server, (0, -math.inf))
        return time.monotonic() - ended_at < RECENT_SECONDS and 2 * took >= waited
