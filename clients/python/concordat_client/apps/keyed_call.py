"""Calls with an idempotency key (specification 19.6)."""

from __future__ import annotations

import time
from typing import Any

from ..answers import Json
from ..errors import SwarmError, VerificationError
from ..scope import is_cancelled
from ..state.errors import StateError, refusal
from ..state.requests import check_seconds
from ..state.session import Session

ATTEMPT_SECONDS_MIN = 1.0
PAUSE_SECONDS_FIRST, PAUSE_SECONDS_MAX = 0.05, 1.0


def call_with_key(session: Session, request: Json, timeout: float) -> Any:
    """Executes a call, and repeats it until its outcome is known or its timeout ends."""
    check_seconds("timeout", timeout)
    if session.has_temporary_key:
        raise refusal(
            "INVALID_FIELD",
            "idempotency_key: requires a stored signing key, because the next connection would execute the call again. "
            "Pass `key=read_key(FILE)` to `Swarm`, or a `context` that has a key. "
            "`concordat setup key FILE` creates a key file",
        )
    deadline = time.monotonic() + timeout
    if not session.id:
        _check_one_party(session, timeout)
    closings = session.closings
    pause = PAUSE_SECONDS_FIRST
    doubt: BaseException | None = None
    while True:
        try:
            return session.run(request, _attempt_seconds(session, deadline))
        except (SwarmError, VerificationError) as failed:
            code = failed.code if isinstance(failed, SwarmError) else None
            is_unknown = code == "UNKNOWN_OUTCOME"
            failure = (failed.__cause__ or failed) if is_unknown else failed
            if is_unknown and doubt is None:
                doubt = failure
            may_repeat = is_unknown or (isinstance(failed, SwarmError) and failed.is_retryable)
            if may_repeat and _left(deadline) > pause:
                time.sleep(pause)
                pause = min(2 * pause, PAUSE_SECONDS_MAX)
                if session.closings == closings and not is_cancelled():
                    continue
            # A failure leaves no record, so an earlier attempt can still succeed, unless another call has the key.
            if doubt is None or code == "KEY_REUSED":
                raise
            raise _still_unknown([doubt, failure]) from failure


def _left(deadline: float) -> float:
    return max(0.001, deadline - time.monotonic())


def _attempt_seconds(session: Session, deadline: float) -> float:
    """An unsigned write waits at one member, so it leaves time for another. A signed one fails over by itself."""
    left = _left(deadline)
    return left / 2 if not session.id and left > 2 * ATTEMPT_SECONDS_MIN else left


def _check_one_party(session: Session, timeout: float) -> None:
    """Raises if a repeat could reach another party, at which a caller without a key has no record."""
    if not session.has_one_server and session.run({"op": "get_quotas"}, timeout).get("owners_by_party"):
        raise refusal(
            "INVALID_FIELD",
            "idempotency_key: belongs to one party in this swarm, so a repeat at another party's member would execute "
            "the call again. Connect with a `context`, or with only one member's address",
        )


def _still_unknown(failures: list[BaseException]) -> StateError:
    advice = "for 24 hours, it is safe to repeat it with the same idempotency key"
    reasons = "; ".join(dict.fromkeys(map(str, failures)))
    return StateError(0, "UNKNOWN_OUTCOME", f"the call may have been executed: {advice} ({reasons})")
