"""Finds the earlier rejections of a ticket (specification, 15.13). The TypeScript client has the same rules."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Literal, cast

from ..state.errors import StateError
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


def _ask_members(session: Session, own: Ticket, timeout: float) -> EarlierRejections | None:
    """Returns None if the members have no complete index of rejections."""
    if session.lacks("earlier_rejections"):
        return None
    action = {"kind": own["kind"], "resource": own["resource"], "digest": own["digest"]}
    try:
        page: Any = session.run(request_of("equal_tickets", ticket=own["id"], before=1, **action), timeout)
    except StateError as error:
        # A client without a genesis learns only from this failure that the protocol is older than 5.
        if error.code in ("INVALID_FIELD", "NOT_SUPPORTED"):
            return None
        raise
    return cast("EarlierRejections | None", page.get("rejections"))


def earlier_rejections(session: Session, own: Ticket, timeout: float) -> EarlierRejections:
    """Implements `Tickets.rejections`."""
    if (found := _ask_members(session, own, timeout)) is not None:
        return found
    listed: list[Ticket] = []
    before = None
    for _ in range(PAGES_MAX):
        page: Any = session.run(request_of("list_tickets", kind=own["kind"], before=before), timeout)
        listed += page["tickets"]
        if (before := page["next"]) is None:
            break
    return rejections_among(own, listed, before is None)
