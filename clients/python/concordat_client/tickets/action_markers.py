"""Keeps a store from running an action again under a new ticket, after the swarm has forgotten its key (ADR 34)."""

from __future__ import annotations

import math
import time
from collections.abc import Mapping
from typing import Any, NamedTuple, cast

from ..state.errors import StateError
from .answers import Ticket
from .client import Tickets
from .ended_ticket import EarlierRun
from .marker_format import MarkedAction, MarkedRun, action_of, end_of, marker_text, parse_marker, short_executor
from .policy_rules import KEEP_MS
from .store_access import StoreAccess
from .stores import Marker, RunRecord

ENDS = ("done", "failed", "no_effect")
# The fields of a partial ticket that are not known.
_UNKNOWN = {
    **dict.fromkeys(("resource", "requester", "purpose", "policy", "reason"), ""),
    **dict.fromkeys(("cost_max", "policy_version", "asked_at", "expires_at"), 0),
    **dict.fromkeys(("arguments", "budget", "executor", "fence", "use_by", "settle_by", "cost", "result", "ended_by")),
    "digest": "0" * 64,
    "exclusive": False,
    "partial": "shrunk",
    "state": "unsure",
}


class Verdict(NamedTuple):
    """Whether a ticket may run. If there is no `earlier` run, `marker` is what the store's `once` must claim."""

    marker: Marker | None = None
    earlier: EarlierRun | None = None


class LastMarker(NamedTuple):
    marker: Marker
    version: int


def _outcome_of(record: RunRecord) -> str | None:
    return record["outcome"] if isinstance(record, dict) else None


def _strongest(*states: str | None) -> str | None:
    """Evidence of a run outweighs a settlement as `no_effect`."""
    ran = next((state for state in states if state in ("done", "failed")), None)
    return ran or ("no_effect" if "no_effect" in states else None)


def _remember_ms(policy: Mapping[str, Any]) -> float:
    """Only the policy's own period ends a store's protection. Up to protocol 6, a short `keep_ms` implied 0."""
    return float(policy.get("remember_ms", 0 if policy["keep_ms"] < KEEP_MS else math.inf))


class ActionMarkers:
    def __init__(self, tickets: Tickets, access: StoreAccess, reuse: bool = False) -> None:
        self._tickets = tickets
        self._access = access
        self._reuse = reuse

    def last(self, action: MarkedAction) -> LastMarker | None:
        """Returns the action's last marker. The reads grow only with the logarithm of its number."""
        found = None
        low = 0
        missing = None if action.needs_marker else 0
        while missing is None or low < missing:
            version = max(0, 2 * low - 1) if missing is None else (low + missing) // 2
            name = action.marker_name(self._tickets.origin_id, version)
            text = self._access.read_marker(name)
            if text is None:
                missing = version
            else:
                found = LastMarker(Marker(name, text), version)
                low = version + 1
        return found

    def claim(self, ticket: Ticket) -> Verdict:
        """Decides whether a started ticket may run. A user's own store claims its marker here, and not in `once`."""
        action = action_of(ticket)
        if not action.needs_marker:
            return Verdict()
        if shared := self._access.marker_under_way():
            return Verdict(shared)
        text = marker_text(ticket)
        last = self.last(action)
        while last is None or last.marker.text != text:
            if last and (verdict := self._examine(action, last.marker, ticket["started_at"] or 0)) is not None:
                return verdict
            version = last.version + 1 if last else 0
            marker = Marker(action.marker_name(self._tickets.origin_id, version), text)
            if self._access.markers:
                return Verdict(marker)
            last = LastMarker(Marker(marker.name, self._access.add_marker(marker)), version)
        return Verdict(last.marker)

    def last_run(self, ticket: Ticket) -> EarlierRun | None:
        """Returns the run because of which a ticket was refused. Only a claim can read a store without `inspect`."""
        if not self._access.markers:
            return self.claim(ticket).earlier
        last = self.last(action_of(ticket))
        return self.earlier_run(action_of(ticket), last.marker, ticket["started_at"] or 0) if last else None

    def earlier_run(self, action: MarkedAction, last: Marker, log_time: float = math.inf) -> EarlierRun | None:
        """Returns the run of a marker, unless it had no effect, or its key may be reused."""
        return (self._examine(action, last, log_time) or Verdict()).earlier

    def remember(self, ticket: Ticket, record: RunRecord) -> Marker | None:
        """Gives a ticket that this store has started a marker, as version 0.4.0 did not.

        Returns the marker of its outcome, if it has ended and the store lacks that.
        """
        action = action_of(ticket)
        has_ended = record != "running" and ticket["state"] in ENDS
        outcome = _strongest(ticket["state"], _outcome_of(record)) if has_ended else None
        found = self.last(action)
        run = parse_marker(found.marker.text) if found else None
        if found and run and run.id == ticket["id"]:
            marker = found.marker
        elif not action.needs_marker or outcome == "no_effect" or (found and self._end(found.marker) != "no_effect"):
            return None
        else:
            name = action.marker_name(self._tickets.origin_id, found.version + 1 if found else 0)
            marker = Marker(name, marker_text(ticket))
            if self._access.add_marker(marker) != marker.text:
                return None
        return end_of(marker.name, outcome) if outcome and self._end(marker) is None else None

    def _end(self, marker: Marker) -> str | None:
        return self._access.read_marker(end_of(marker.name, "").name)

    def _examine(self, action: MarkedAction, last: Marker, log_time: float) -> Verdict | None:
        """Returns None if a new ticket may claim the next marker."""
        run = parse_marker(last.text)
        # A claim that was interrupted in a user's own store has no text, and no effect followed it.
        if not last.text or (run is None and self._reuse):
            return None
        if run is None:
            problem = f"the store's marker {last.name} is damaged, so this action may have run"
            raise StateError(503, "STORE_FAILED", f"{problem}: check that, and set the option `reuse` to run it")
        earlier = self._run_of(action, run, last)
        if earlier is None or (self._reuse and earlier.record != "running"):
            return None
        if earlier.record == "running":
            return Verdict(earlier=earlier)
        policies = self._tickets.policies(timeout=self._access.timeout)
        remember_ms = next((_remember_ms(each) for each in policies if action.kind in each["kinds"]), math.inf)
        if remember_ms == 0:
            # With a new marker each time, a key that runs each minute would fill the store.
            return Verdict()
        # Both clocks must agree, so that one jump does not end the protection.
        return None if min(time.time() * 1000, log_time) - run.started_ms >= remember_ms else Verdict(earlier=earlier)

    def _run_of(self, action: MarkedAction, run: MarkedRun, last: Marker) -> EarlierRun | None:
        """Combines what the store and the swarm know of a run. Returns None if it had no effect."""
        access = self._access
        is_same = run.digest == action.short_digest and (action.short_caller and run.caller) in (
            action.short_caller,
            "",
        )
        described: Any = {
            **_UNKNOWN,
            "id": run.id,
            "revision": run.id,
            "kind": action.kind,
            "key": action.key,
            "votes": [],
            "waiting_for": [],
            "started_at": run.started_ms,
            "store": access.store.id,
            **({"resource": action.resource, "digest": action.digest} if is_same else {}),
        }
        end = self._end(last)
        known = None if end == "no_effect" else self._ticket_of(action, run.id)
        whole = known if known and "partial" not in known else None
        record: RunRecord = None
        for each in [whole] if whole else [cast(Ticket, {**described, "key": key}) for key in action.keys]:
            if record in (None, "damaged"):
                record = access.peek(each)
        ended = _strongest(known["state"] if known else None, end, _outcome_of(record))
        state = "started" if record == "running" else ended or "unsure"
        if state == "no_effect":
            # The swarm will forget a settlement.
            if end is None and access.markers:
                access.add_marker(end_of(last.name, state))
            return None
        described.update(state=state, reason=(isinstance(record, dict) and record.get("reason")) or "")
        ticket = whole if whole and whole["state"] == state else described
        return EarlierRun(ticket, record, is_same, run.executor == short_executor(self._tickets.id))

    def _ticket_of(self, action: MarkedAction, number: int) -> Ticket | None:
        """Only its key finds a ticket that has shrunk, or that is hidden from this client."""
        timeout = self._access.timeout
        ticket = known_ticket(self._tickets, number, timeout) or self._tickets.find(
            action.kind, action.key, timeout=timeout
        )
        return ticket if ticket and ticket["id"] == number else None


def known_ticket(tickets: Tickets, number: int, timeout: float) -> Ticket | None:
    try:
        return tickets.get(number, timeout=timeout)
    except StateError as refused:
        if refused.code != "UNKNOWN_TICKET":
            raise
        return None
