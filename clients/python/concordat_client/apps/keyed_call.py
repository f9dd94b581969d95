"""Calls with an idempotency key (specification 19.6)."""

from __future__ import annotations

import logging
import time
import weakref
from typing import Any

from ..answers import Json
from ..errors import SwarmError, VerificationError
from ..scope import is_cancelled
from ..state.errors import StateError
from ..state.requests import check_seconds
from ..state.session import Session

ATTEMPT_SECONDS_MIN = 1.0
PAUSE_SECONDS_FIRST, PAUSE_SECONDS_MAX = 0.05, 1.0
_warned: weakref.WeakSet[Session] = weakref.WeakSet()


def call_with_key(session: Session, request: Json, timeout: float) -> Any:
    """Executes a call, and repeats it until its outcome is known or its timeout ends."""
    check_seconds("timeout", timeout)
    session.require_protocol("idempotency_keys", "idempotency keys", timeout)
    _warn_of_temporary_key(session)
    deadline = time.monotonic() + timeout
    closings = session.closings
    pause = PAUSE_SECONDS_FIRST
    doubt: BaseException | None = None
    is_same_caller = True
    while True:
        try:
            return session.run(request, _attempt_seconds(session, deadline))
        except (SwarmError, VerificationError) as failed:
            code = failed.code if isinstance(failed, SwarmError) else None
            is_unknown = code == "UNKNOWN_OUTCOME"
            failure = (failed.__cause__ or failed) if is_unknown else failed
            if is_unknown and doubt is None:
                doubt = failure
                is_same_caller = _stays_same_caller(session, deadline)
            may_repeat = is_same_caller and (is_unknown or (isinstance(failed, SwarmError) and failed.is_retryable))
            if may_repeat and _left(deadline) > pause:
                time.sleep(pause)
                pause = min(2 * pause, PAUSE_SECONDS_MAX)
                if session.closings == closings and not is_cancelled():
                    continue
            # A failure leaves no record, so an earlier attempt can still succeed, unless another call has the key.
            if doubt is None or code == "KEY_REUSED":
                raise
            raise _still_unknown(session, [doubt, failure], is_same_caller) from failure


def _warn_of_temporary_key(session: Session) -> None:
    if session.has_temporary_key and session not in _warned:
        _warned.add(session)
        logging.getLogger("concordat_client").warning(
            "this connection has a temporary signing key, so another connection or run would execute a call with the "
            "same idempotency key again: pass `key=read_key(FILE)`"
        )


def _left(deadline: float) -> float:
    return max(0.001, deadline - time.monotonic())


def _attempt_seconds(session: Session, deadline: float) -> float:
    """An unsigned write waits at one member, so it leaves time for another. A signed one fails over by itself."""
    left = _left(deadline)
    return left / 2 if not session.id and left > 2 * ATTEMPT_SECONDS_MIN else left


def _stays_same_caller(session: Session, deadline: float) -> bool:
    """Returns False if a repeat could reach another party, at which a caller without a key has no record."""
    if session.id or session.has_one_server:
        return True
    try:
        return not session.run({"op": "get_quotas"}, _left(deadline)).get("owners_by_party")
    except (SwarmError, VerificationError):
        return False


def _still_unknown(session: Session, failures: list[BaseException], is_same_caller: bool) -> StateError:
    of_key = " on this connection" if session.has_temporary_key else ""
    where = of_key if is_same_caller else " at the same member"
    advice = f"for 24 hours, it is safe to repeat it with the same idempotency key{where}"
    reasons = "; ".join(dict.fromkeys(map(str, failures)))
    return StateError(0, "UNKNOWN_OUTCOME", f"the call may have been executed: {advice} ({reasons})")
