"""The names and texts of markers. The TypeScript client has the same format.

A store has a numbered marker for each ticket that it began for a kind and key. The last one counts. The marker
`<name>-end` has that ticket's outcome, and outlasts its record.
"""

from __future__ import annotations

import re
from typing import NamedTuple

from .answers import Ticket
from .record_check import hash_of
from .stores import Marker

_RANDOM_KEY = re.compile(r"repeat/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
_TOOL_KEY = re.compile(r"(tool/[0-9a-f]{64})(/[0-9a-f]{16})?")
# The digits of an adapter's caller id that name the conversation.
CONVERSATION_DIGITS = 12


class MarkedAction(NamedTuple):
    """An action, as a ticket or a call describes it. `caller_id` is empty if it is bound to no caller."""

    kind: str
    key: str
    resource: str
    digest: str
    caller_id: str

    @property
    def needs_marker(self) -> bool:
        """No later call can present the key of a call with `repeat=True`."""
        return _RANDOM_KEY.fullmatch(self.key) is None

    @property
    def keys(self) -> list[str]:
        """The ticket keys that the action may have had. The first conversation with a tool call has the shorter one."""
        shared = _TOOL_KEY.fullmatch(self.key)
        if shared is None or not self.caller_id:
            return [self.key]
        return [shared[1], f"{shared[1]}/{self.caller_id[:CONVERSATION_DIGITS].ljust(16, '0')}"]

    @property
    def short_digest(self) -> str:
        return self.digest[:16]

    @property
    def short_caller(self) -> str:
        return "" if len(self.keys) > 1 else self.caller_id[:8]

    def marker_name(self, origin_id: str, version: int) -> str:
        key, *own = self.keys
        conversation = self.caller_id[:CONVERSATION_DIGITS] if own else ""
        return f"key-{hash_of(24, origin_id, self.kind, key, conversation)}-{version}"


class MarkedRun(NamedTuple):
    """The content of a marker. `digest`, `executor` and `caller` are shortened."""

    id: int
    digest: str
    executor: str
    started_ms: int
    caller: str


def caller_id_of(ticket: Ticket) -> str | None:
    """Returns the id of the caller that a ticket is bound to. It comes last, so the user's text cannot replace it."""
    found = re.search(r" #([0-9a-f]{16})\]\Z", ticket["purpose"])
    return found[1] if found else None


def action_of(ticket: Ticket) -> MarkedAction:
    return MarkedAction(ticket["kind"], ticket["key"], ticket["resource"], ticket["digest"], caller_id_of(ticket) or "")


def end_of(name: str, outcome: str) -> Marker:
    return Marker(f"{name}-end", outcome)


def short_executor(client_id: str | None) -> str:
    return hash_of(8, client_id or "")


def marker_text(ticket: Ticket) -> str:
    action = action_of(ticket)
    seconds = ((ticket["started_at"] or 0) + 999) // 1000
    executor = short_executor(ticket["executor"])
    return f"{ticket['id']} {action.short_digest} {executor} {seconds} {action.short_caller}".strip()


def parse_marker(text: str) -> MarkedRun | None:
    """Returns None for a damaged text."""
    found = re.fullmatch(r"([0-9]+) ([0-9a-f]{16}) ([0-9a-f]{8}) ([0-9]+)(?: ([0-9a-f]{8}))?", text)
    return MarkedRun(int(found[1]), found[2], found[3], int(found[4]) * 1000, found[5] or "") if found else None
