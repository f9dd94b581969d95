"""Tries the members in turn until one returns a valid response."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import TypeVar, cast

from ..back_off import back_off
from ..causes import Causes
from ..errors import SwarmError, Untrusted, VerificationError, well_formed
from ..members import Members
from ..races import Rule
from ..scope import no_later_than
from .errors import FAILURES, StateError, UnprovenError

T = TypeVar("T")

# The initial and the maximum timeout for one member. The timeout doubles after all members have been tried, because the
# whole swarm may be slow.
MEMBER_TIMEOUT_SECONDS, MEMBER_TIMEOUT_SECONDS_MAX = 3.0, 30.0
ROUND_PAUSE_SECONDS = 0.1


class Turns:
    """Sends a request to one member after another."""

    def __init__(self, members: Members) -> None:
        self._members = members

    def take(
        self,
        ask: Callable[[str, float], T],
        timeout: float,
        member_timeout: float = MEMBER_TIMEOUT_SECONDS,
        rule: Rule | None = None,
        wait: float = 0,
    ) -> T:
        """Calls `ask(server, seconds)` for each member in turn, and returns the first result.

        A StateError or UnprovenError from `ask` is final. Any other SwarmError or VerificationError moves on to the
        next member. The most informative error is raised at the timeout, or once enough members have rejected the
        request permanently. See `Races.run` for `rule` and `wait`.
        """
        deadline = time.monotonic() + timeout
        causes = Causes(self._members.access, self._members.servers)
        while True:
            for server in self._members.in_turn:
                left = deadline - time.monotonic()
                if left <= 0:
                    raise _public_error(causes.cause())
                try:
                    with well_formed("the response"), no_later_than(deadline):
                        return cast(T, self._members.races.run(server, min(member_timeout, left), ask, rule, wait)[1])
                except (StateError, UnprovenError):
                    raise
                except (SwarmError, VerificationError) as failed:
                    self._members.avoid(server)
                    causes.note(server, failed)
                    back_off(failed, deadline)
                if causes.is_rejected:
                    raise _public_error(causes.cause())
            member_timeout = min(2 * member_timeout, MEMBER_TIMEOUT_SECONDS_MAX)
            time.sleep(max(0, min(ROUND_PAUSE_SECONDS, deadline - time.monotonic())))
            if isinstance(cause := causes.cause(), Untrusted):
                raise cause


def _public_error(failure: Exception) -> Exception:
    if not isinstance(failure, SwarmError):
        return UnprovenError(str(failure))
    if failure.code in FAILURES:
        return StateError(failure.status, failure.code, failure.message, failure.details)
    return failure
