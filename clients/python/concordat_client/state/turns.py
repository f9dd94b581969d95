"""Tries the members in turn until one returns a valid response."""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from typing import TypeVar

from ..back_off import back_off
from ..errors import SwarmError, VerificationError, well_formed
from ..members import Members
from ..outcomes import is_disk_full
from ..scope import no_later_than
from .errors import FAILURES, StateError, UnprovenError

T = TypeVar("T")

# The initial and the maximum timeout for one member. The timeout doubles after all members have been tried, because the
# whole swarm may be slow.
MEMBER_TIMEOUT_SECONDS, MEMBER_TIMEOUT_SECONDS_MAX = 3.0, 30.0
ROUND_PAUSE_SECONDS = 0.1


class Turns:
    """Sends a request to one member after another.

    `faulty_max` is the number of members whose rejections may be false. It is f, or 0 for a client that trusts every
    member.
    """

    def __init__(self, members: Members, faulty_max: int) -> None:
        self._members, self._faulty_max = members, faulty_max

    def take(self, ask: Callable[[str, float], T], timeout: float, member_timeout: float = MEMBER_TIMEOUT_SECONDS) -> T:
        """Calls `ask(server, seconds)` for each member in turn, and returns the first result.

        A StateError or UnprovenError from `ask` is final. Any other SwarmError or VerificationError moves on to the
        next member. The most informative error is raised at the timeout, or once enough members have rejected the
        request permanently.
        """
        deadline = time.monotonic() + timeout
        failure: Exception = SwarmError(0, "UNREACHABLE", "no member responded in time")
        refusing: set[str] = set()
        while True:
            servers = self._members.in_turn
            for server in servers:
                left = deadline - time.monotonic()
                if left <= 0:
                    raise _public_error(failure)
                try:
                    with well_formed("the response"), no_later_than(deadline):
                        return ask(server, min(member_timeout, left))
                except (StateError, UnprovenError):
                    raise
                except (SwarmError, VerificationError) as failed:
                    self._members.avoid(server)
                    failure = max(failed, failure, key=_weight)
                    if _is_permanent(failed):
                        refusing.add(server)
                    back_off(failed, deadline)
                # A full disk says nothing about the other members' disks.
                has_untried = is_disk_full(failure) and server != servers[-1]
                if not has_untried and len(refusing) >= min(self._faulty_max + 1, len(servers)):
                    raise _public_error(failure)
            member_timeout = min(2 * member_timeout, MEMBER_TIMEOUT_SECONDS_MAX)
            time.sleep(max(0, min(ROUND_PAUSE_SECONDS, deadline - time.monotonic())))


class FalseProof(VerificationError):
    """A proof is invalid, and a retry at the same member will not fix that.

    Other verification errors can be temporary, for example just after an epoch change.
    """


def _is_permanent(failed: Exception) -> bool:
    return isinstance(failed, FalseProof) or (isinstance(failed, SwarmError) and not failed.is_retryable)


def _weight(failed: Exception) -> float:
    """Ranks failures by how informative they are: a rejection, then an invalid response, then no response."""
    if _is_permanent(failed):
        return math.inf
    return bool(failed.status) if isinstance(failed, SwarmError) else 2


def _public_error(failure: Exception) -> Exception:
    if not isinstance(failure, SwarmError):
        return UnprovenError(str(failure))
    if failure.code in FAILURES:
        return StateError(failure.status, failure.code, failure.message, failure.details)
    return failure
