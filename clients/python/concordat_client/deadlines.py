"""Computes a new request deadline when this machine's clock is behind the swarm's (specification 6.3)."""

from __future__ import annotations

import contextlib
import time

from .answers import Json
from .errors import SwarmError, VerificationError
from .members import Members
from .moment import Moment
from .proofs import Proofs


def renewed_deadline(
    members: Members, proofs: Proofs, genesis: Json, refused: SwarmError, expires_at: int, start: Moment, timeout: float
) -> int:
    """Returns a new deadline, in ms since 1970, for a request that members rejected because of its deadline.

    The caller signs the request again with the new deadline, and at most one of the two requests may be executed.
    The time in a decision certificate must therefore prove two things: the old request has expired, and the new
    request expires before members can forget the old one. Without this proof, the function raises `refused`, or a
    variant of it that reports this machine's clock error.
    """

    def left() -> float:
        return timeout - start.age

    # Compute how far ahead a deadline may be. Members accept a deadline up to the maximum request lifetime minus the
    # allowed error of log time (`log_time_bound_ms`). They remember an executed request for that lifetime plus the
    # allowed error.
    reach = genesis["request_lifetime_max_ms"] - genesis["log_time_bound_ms"]
    if refused.code != "INVALID_FIELD" or "deadline" not in str(refused) or timeout * 1000 > reach or left() <= 0:
        raise refused
    try:
        health = members.call("get_health", timeout=min(5, left()))
        log_time, origin = health.get("time"), health.get("time_decided_in")
    except (SwarmError, AttributeError):
        raise refused from None
    if type(log_time) is not int or not 0 <= log_time < 2**53:
        raise refused
    behind, later, proven = log_time / 1000 - time.time(), log_time + int(left() * 1000), 0
    if behind > 0 and isinstance(origin, str):
        with contextlib.suppress(SwarmError, VerificationError):  # An unverified time is ignored.
            proven = proofs.decision(origin)["certificate"]["batch"]["time"]
        if left() <= 0:
            raise refused
    # Check that the old request has expired, and that members will still remember it at the new deadline. If they
    # executed the old request, they did so after this call started. The time of that execution and `proven` may each be
    # wrong by up to `log_time_bound_ms`.
    if expires_at < proven and later <= proven + reach - start.age * 1000:
        return later
    if round(abs(behind)) == 0:  # The clocks agree, so the rejection has another cause.
        raise refused
    off = f"{abs(behind):.0f} s {'behind' if behind > 0 else 'ahead of'} the members'"
    raise SwarmError(refused.status, refused.code, f"{refused.message}. This machine's clock is {off}: correct it")
