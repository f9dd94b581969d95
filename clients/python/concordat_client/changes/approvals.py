"""Signs approvals and withdrawals (specification 16.3), and interprets the result of an approval."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any, cast

from ..answers import Json
from ..ed25519 import Key
from ..encoding import H, base64url, u64, unhex
from ..epochs import swarm_id_of
from ..state.canonical import canonical
from ..state.errors import StateError
from ..state.failures import failure_message, state_error_of
from .answers import AppliedOutcome, ChangeApproval, ChangeDraft, PendingOutcome

DAY_SECONDS = 86400
LIFE_SECONDS = 7 * DAY_SECONDS
# The members allow one day more, in case this machine's clock is ahead.
LIFE_SECONDS_MAX = 30 * DAY_SECONDS


def draft_of(change: Json, revision: int, now: float, life: float = LIFE_SECONDS) -> ChangeDraft:
    return {"change": dict(change), "revision": revision, "expires_at": int((now + life) * 1000)}


def sign_approval(genesis: Json, draft: ChangeDraft, key: Key) -> ChangeApproval:
    """Signs the result of `swarm.changes.prepare`. This needs no connection to the swarm.

    Sign only drafts that you prepared yourself, because an offline key cannot check a draft's `revision`.
    """
    change_id = H("change", swarm_id_of(genesis) + canonical(draft["change"], "change"))
    signed_bytes = b"concordat/1 approve change\n" + change_id + u64(draft["revision"]) + u64(draft["expires_at"])
    return {
        "change": draft["change"],
        "revision": draft["revision"],
        "expires_at": draft["expires_at"],
        "key": base64url(key.public),
        "signature": base64url(key.sign(signed_bytes)),
    }


def sign_withdrawal(genesis: Json, change_id: str, revision: int, key: Key) -> dict[str, Any]:
    """Signs a withdrawal without a connection to the swarm. `revision` is a recent revision of the swarm."""
    signature = key.sign(b"concordat/1 withdraw change\n" + swarm_id_of(genesis) + unhex(change_id) + u64(revision))
    return {"id": change_id, "revision": revision, "key": base64url(key.public), "signature": base64url(signature)}


def checked_outcome(outcome: Any) -> PendingOutcome | AppliedOutcome:
    """Returns the result of `approve_change`. Raises StateError if the change failed."""
    if outcome["status"] == "failed":
        failure = outcome["result"]
        raise state_error_of(failure)
    return cast("PendingOutcome | AppliedOutcome", outcome)


def approve_request(
    run: Callable[[Json], Any], genesis: Json, key: Key, request: Json, refused: Json, now: float
) -> Any:
    """Approves a request that the swarm has refused with THRESHOLD_REQUIRED.

    Returns the request's result if this was the last missing approval, and raises APPROVALS_PENDING otherwise.
    """
    draft = draft_of({"kind": "state", "request": request}, refused["revision"], now)
    outcome = checked_outcome(run({**sign_approval(genesis, draft, key), "op": "approve_change"}))
    if outcome["status"] == "applied":
        return {"revision": outcome["revision"], **outcome["result"]}
    # An operator expects a halt to take effect at once, so explain why this one did not.
    effect = {"halt": "halted", "pause_app": "paused"}.get(request["op"])
    reason = f"nothing is {effect} yet, because {failure_message(refused)}; " if effect else ""
    raise StateError(202, "APPROVALS_PENDING", reason + _pending_message(outcome), {"progress": outcome})


def _pending_message(pending: PendingOutcome) -> str:
    approved = [each["name"] for each in pending["approvals"]]
    missing = [each["name"] for each in pending["missing"]]
    message = (
        f"change {pending['id']} is pending, with {len(approved)} of {pending['threshold']} operator approvals "
        f"(approved: {', '.join(approved)}; missing: {', '.join(missing)})"
    )
    if pending["last_applied"] is None:
        return message
    applied_at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(pending["last_applied"]["time"] / 1000))
    advice = "withdraw your approval unless you want to repeat the change"
    return f"{message}. The same change was already applied at {applied_at}: {advice}"
