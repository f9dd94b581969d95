"""The remarks that a call appends to a ticket's purpose. The TypeScript client writes and reads the same format."""

from __future__ import annotations

import re

from ..state.errors import refusal
from ..tickets.answers import Ticket
from ..tickets.outcomes import REASON_BYTES_MAX
from .action_call import ActionCall

LABEL_BYTES_MAX = 128
CUT = "…"


def _size(text: str) -> int:
    return len(text.encode("utf-8", "surrogatepass"))


def _shortened(text: str, bytes_max: int) -> str:
    if _size(text) <= bytes_max:
        return text
    return text.encode("utf-8", "replace")[: bytes_max - _size(CUT)].decode("utf-8", "ignore") + CUT


def check_purpose(purpose: object) -> None:
    if not isinstance(purpose, str) or _size(purpose) > REASON_BYTES_MAX:
        raise refusal("INVALID_FIELD", f"purpose: must be a string of at most {REASON_BYTES_MAX} bytes")


def purpose_of(call: ActionCall, equal: Ticket | None) -> str:
    """Returns the call's purpose, followed by an equal action's ticket and by the caller."""
    remarks = f" [equal action: ticket {equal['id']}, {equal['state']}]" if equal else ""
    if call.caller:
        remarks += f" [{_shortened(call.caller.label, LABEL_BYTES_MAX)} #{call.caller.id}]"
    return _shortened(call.purpose, REASON_BYTES_MAX - _size(remarks)) + remarks if call.purpose else remarks.lstrip()


def caller_id_of(ticket: Ticket) -> str | None:
    """Returns the id of the caller that a ticket is bound to. It comes last, so the user's text cannot replace it."""
    found = re.search(r" #([0-9a-f]{16})\]\Z", ticket["purpose"])
    return found[1] if found else None
