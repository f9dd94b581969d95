"""The check that `set_policy` weakens no policy through omission (Spec §20.16)."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ..state.errors import StateError, refusal

_MINUTE_MS = 60_000
_DAY_MS = 86_400_000


def _omitted(before: Mapping[str, Any], terms: Mapping[str, Any]) -> Iterator[str]:
    is_stricter = {
        **{name: before.get(name) for name in ("budget", "caps", "exclusive", "halt_after")},
        **{name: name in before for name in ("cost_from", "tiers", "unit")},
        "life_ms": before["life_ms"] < 60 * _MINUTE_MS,
        "settle_ms": before["settle_ms"] < 10 * _MINUTE_MS,
        "receipt_ms": before["receipt_ms"] < min(_MINUTE_MS, before["settle_ms"]),
        "keep_ms": before["keep_ms"] > 30 * _DAY_MS,
        "remember_ms": before.get("remember_ms", 0) > 400 * _DAY_MS,
    }
    # None is not sent, so it counts as omitted, except as the value that names no budget.
    stated = {name for name, value in terms.items() if value is not None or name == "budget"}
    yield from (name for name, matters in is_stricter.items() if matters and name not in stated)
    listed = terms.get("approvers")
    given = [each for each in listed if isinstance(each, Mapping)] if isinstance(listed, (list, tuple)) else []
    for old in before["approvers"]:
        matters = {
            "weight": old.get("weight", 1) != 1,
            "tags": bool(old.get("tags")),
            # Without `keys`, an approver's id votes again, although that key was removed.
            "keys": old["id"] not in old.get("keys", [old["id"]]),
        }
        for new in (each for each in given if each.get("id") == old["id"]):
            yield from (
                f"{name} of {old.get('name', old['id'])}" for name in matters if matters[name] and name not in new
            )


def check_omissions(read_policy: Callable[[], Mapping[str, Any]], terms: Mapping[str, Any]) -> None:
    """Raises CHANGE_REFUSED if `terms` omits a term of the stored policy whose default would weaken it."""
    try:
        before = read_policy()
    except StateError as error:
        if error.code == "NO_POLICY":
            return
        raise
    if omitted := ", ".join(_omitted(before, terms)):
        raise refusal(
            "CHANGE_REFUSED",
            f"nothing was changed, because the policy {before['name']} would be weaker without these omitted settings: "
            f"{omitted}. State them, change the result of tickets.policy(name), or pass replace=True",
        )
