"""What a call does for its store once the swarm has its ticket's outcome."""

from __future__ import annotations

import contextlib
import logging
import time
from collections.abc import Iterator

from .action_markers import ENDS, ActionMarkers, known_ticket
from .answers import Ticket
from .client import Tickets
from .due_records import DueRecord, StorePruning
from .marker_format import end_of
from .policy_rules import KEEP_MS
from .record_check import UnreadableRecordError, hash_of
from .store_access import StoreAccess
from .stores import Marker, StoredGrant, StoredOutcome, stored_grant

# The most records that one call deletes. Each call adds one, so a backlog shrinks.
PRUNED_MAX = 32
# The most records of version 0.4.0 that one call looks up.
SCANNED_MAX = 100
SCAN_ENDED = "ended"
REMEMBERED_MAX = 1_000

# The `keep_ms` of each version of a policy, which never changes.
_keep_times: dict[tuple[str, str, int], int] = {}
_ended_scans: set[tuple[str, str]] = set()
_warned_stores: set[str] = set()


def _now_ms() -> int:
    return int(time.time() * 1000)


def _warn_of_unmarked(store_id: str, record: str) -> None:
    """A record of version 0.4.0 has no kind, key or digest, so only its ticket could name its marker."""
    if store_id in _warned_stores:
        return
    _warned_stores.add(store_id)
    logging.getLogger("concordat_client").warning(
        "the ticket store has records of version 0.4.0 or older, such as %s, whose tickets this client cannot read. "
        "Their actions can run again once the swarm has forgotten their keys: "
        "check your own records before you retry one",
        record,
    )


@contextlib.contextmanager
def _quietly() -> Iterator[None]:
    """The call has its outcome, which a failure here must not hide."""
    try:
        yield
    except Exception as raised:
        logging.getLogger("concordat_client").warning("cannot update or prune the ticket store: %s", raised)
    for cache in _keep_times, _ended_scans, _warned_stores:
        if len(cache) > REMEMBERED_MAX:
            cache.clear()


class StoreUpkeep:
    """Keeps the outcome in a marker. With `prunes`, also schedules the record's deletion, and deletes what is due."""

    def __init__(self, tickets: Tickets, access: StoreAccess, prunes: bool) -> None:
        self._tickets = tickets
        self._access = access
        self._markers = ActionMarkers(tickets, access)
        pruning = getattr(access.store, "pruning", None)
        self._pruning = pruning if prunes and isinstance(pruning, StorePruning) else None

    def after_report(self, ticket: Ticket, record: StoredOutcome, claimed: Marker | None) -> None:
        """Follows the report of an outcome. `claimed` is the ticket's marker, if the call knows it."""
        # A record that stays has the outcome. If the user deletes it, a key that had no effect must still be free.
        if not self._pruning and record["outcome"] != "no_effect" and "check" in record:
            return
        with _quietly():
            end = end_of(claimed.name, record["outcome"]) if claimed else self._markers.remember(ticket, record)
            self._retire(ticket, end)
            if self._pruning:
                self._pruning.prune(min(_now_ms(), ticket["started_at"] or 0), PRUNED_MAX)
            self._scan()

    def after_repeat(self, ticket: Ticket) -> None:
        """Follows a call that has found its ticket ended. An earlier version, or a settlement, may have ended it."""
        if ticket["store"] != self._access.store.id:
            return
        with _quietly():
            record = None if ticket["state"] == "done" else self._access.inspect(ticket)
            if end := self._markers.remember(ticket, record):
                self._retire(ticket, end)
            self._scan()

    def _retire(self, ticket: Ticket, end: Marker | None) -> None:
        if self._pruning:
            ended_ms = max(_now_ms(), ticket["started_at"] or 0)
            # Until the receipt expires, only the record keeps a stalled call from running the same ticket.
            due_ms = max(ended_ms + self._keep_ms_of(ticket), ticket["use_by"] or 0)
            self._pruning.schedule(DueRecord(due_ms, stored_grant(self._tickets.origin_id, ticket).ticket), end)
        elif end and self._access.markers:
            self._access.add_marker(end)

    def _keep_ms_of(self, ticket: Ticket) -> int:
        key = _, name, version = self._tickets.swarm_id, ticket["policy"], ticket["policy_version"]
        keep_ms = _keep_times.get(key)
        if keep_ms is None:
            keep_ms = self._tickets.policy(name, version=version, timeout=self._access.timeout)["keep_ms"]
        return _keep_times.setdefault(key, keep_ms)

    def _scan(self) -> None:
        """Visits the next records, until all that version 0.4.0 has left have a marker and are scheduled."""
        pruning = self._pruning
        # Each client scans, because a restricted one sees only its own tickets.
        note = f"scan-{hash_of(16, self._tickets.origin_id, self._tickets.id)}"
        if not pruning or (self._access.store.id, note) in _ended_scans:
            return
        after = pruning.note(note) or ""
        if after == SCAN_ENDED:
            _ended_scans.add((self._access.store.id, note))
            return
        prefix = f"{self._tickets.origin_id[:32]}-"
        names = pruning.tickets(prefix, after, SCANNED_MAX)
        for name in names:
            if (number := name.removeprefix(prefix)).isdecimal() and self._is_old(name):
                self._adopt(pruning, name, known_ticket(self._tickets, int(number), self._access.timeout))
        pruning.set_note(note, names[-1] if len(names) == SCANNED_MAX else SCAN_ENDED)

    def _is_old(self, name: str) -> bool:
        try:
            record = self._access.read(StoredGrant(name))
        except UnreadableRecordError:
            return True
        return record == "begun" or (isinstance(record, dict) and "check" not in record)

    def _adopt(self, pruning: StorePruning, name: str, ticket: Ticket | None) -> None:
        if ticket is None:
            _warn_of_unmarked(self._access.store.id, name)
            # The ticket may only be hidden from this client, so the store must still show that its effect began.
            pruning.schedule(DueRecord(_now_ms() + KEEP_MS, name, keeps_begun=True))
        elif ticket["store"] == self._access.store.id:
            record = self._access.inspect(ticket)
            end = self._markers.remember(ticket, record)
            if ticket["state"] in ENDS and record != "running":
                self._retire(ticket, end)
