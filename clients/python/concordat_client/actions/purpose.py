"""The remarks that a call appends to a ticket's purpose. The TypeScript client writes and reads the same format."""

from __future__ import annotations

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
