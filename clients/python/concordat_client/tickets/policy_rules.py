"""The rules of protocol 7 that this client applies itself, because members of protocol 6 lack them."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..state.failures import state_error_of
from .answers import Policy, Ticket

DAY_MS = 24 * 3600 * 1000
KEEP_MS = 30 * DAY_MS
REMEMBER_MS = 400 * DAY_MS
_WITHOUT_EFFECT = ("refused", "revoked", "lapsed", "no_effect")


def with_remember_ms(terms: Mapping[str, Any]) -> Mapping[str, Any]:
    """Adds the default `remember_ms` to terms whose stored policy would otherwise remember no keys."""
    keep_ms = terms.get("keep_ms")
    is_short = isinstance(keep_ms, (int, float)) and keep_ms < KEEP_MS
    return {**terms, "remember_ms": REMEMBER_MS} if is_short and terms.get("remember_ms") is None else terms


def check_cost_not_needed(
    kind: str, again: int | None, policies: Sequence[Policy], ticket_of_key: Callable[[], Ticket | None]
) -> None:
    """Raises StateError if a request without a cost would get a new ticket under a budget (specification 15.4)."""
    policy = next((each for each in policies if kind in each["kinds"]), None)
    if policy is None or policy["budget"] is None or "cost_from" in policy:
        return
    known = ticket_of_key()
    if known is not None:
        # Members replace a hidden ticket also without `again`.
        may_be_replaced = known["id"] == again or known.get("partial") == "hidden"
        if not may_be_replaced or known["state"] not in _WITHOUT_EFFECT:
            return
    params = {"field": "cost_max", "policy": policy["name"], "budget": policy["budget"]}
    raise state_error_of({"error": "INVALID_FIELD", "reason": "cost_required", "params": params})
