"""Finds the earlier rejections of a ticket (specification, 15.13). The TypeScript client has the same rules."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Literal, cast

from ..state.requests import request_of
from ..state.session import Session
from .answers import EarlierRejection, EarlierRejections, Ticket

LISTED_MAX = 10
# Without the members' index, this many pages of the kind are searched. Each has up to 200 tickets or 128 KiB.
PAGES_MAX = 5


def _is_private(ticket: Ticket) -> bool:
    return ticket["arguments"] is None and "arguments_bytes" not in ticket


def _compare_actions(own: Ticket, other: Ticket) -> Literal["same", "other", "unknown"]:
    if own["resource"] != other["resource"]:
        return "other"
    if own["digest"] == other["digest"]:
        return "same"
    # Another salt gives the same arguments another digest.
    return "unknown" if _is_private(own) or _is_private(other) else "other"


def _rejections_on(own: Ticket, other: Ticket) -> list[EarlierRejection]:
    action = _compare_actions(own, other)
    if other["id"] == own["id"] or other["kind"] != own["kind"] or (other["key"] != own["key"] and action != "same"):
        return []
    about = {"ticket": other["id"], "state": other["state"], "action": action, "asked_at": other["asked_at"]}
    votes = [
        {name: value for name, value in vote.items() if name != "approve"}
        for vote in other["votes"]
        if not vote["approve"]
    ]
    return [cast(EarlierRejection, {**about, **vote}) for vote in votes]


def rejections_among(own: Ticket, tickets: Iterable[Ticket], complete: bool) -> EarlierRejections:
    """Returns the rejections that `own` shows. The approvers take turns, so that one cannot displace another."""
    found = [each for other in sorted(tickets, key=lambda ticket: ticket["id"]) for each in _rejections_on(own, other)]
    series: dict[tuple[str, bool], list[int]] = {}
    for position, each in enumerate(found):
        series.setdefault((each["voter"], each["action"] != "same"), []).append(position)
    ranked = sorted(
        (0 if index == 0 else len(positions) - index, is_other, position)
        for (_, is_other), positions in series.items()
        for index, position in enumerate(positions)
    )
    listed = sorted(position for _, _, position in ranked[:LISTED_MAX])
    return {"votes": [found[each] for each in listed], "omitted": len(found) - len(listed), "complete": complete}


def earlier_rejections(session: Session, own: Ticket, timeout: float) -> EarlierRejections:
    """Implements `Tickets.rejections`."""
    action = {"kind": own["kind"], "resource": own["resource"], "digest": own["digest"]}
    found = session.run(request_of("equal_tickets", ticket=own["id"], before=1, **action), timeout)
    if "rejections" in found:
        return cast(EarlierRejections, found["rejections"])
    # After a migration, members omit the field until they have indexed the tickets of older protocols.
    listed: list[Ticket] = []
    before = None
    for _ in range(PAGES_MAX):
        page: Any = session.run(request_of("list_tickets", kind=own["kind"], before=before), timeout)
        listed += page["tickets"]
        if (before := page["next"]) is None:
            break
    return rejections_among(own, listed, before is None)
