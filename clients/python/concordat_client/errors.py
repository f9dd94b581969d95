"""What the client and the verifiers raise."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from typing import Any


class SwarmError(Exception):
    """A member's refusal: `status` of HTTP, `code` for programs. Status 0: nobody answered."""

    def __init__(self, status: int, code: str, message: str, details: Any = None) -> None:
        super().__init__(f"{code}: {message}")
        self.status, self.code, self.message, self.details = status, code, message, details

    @property
    def passes(self) -> bool:
        """Whether it may go over by itself, so that the call may be repeated."""
        return self.status in (0, 429, 502, 503, 504) and (self.status, self.code) != (0, "UNKNOWN_OUTCOME")

    def __reduce__(self) -> tuple[type[SwarmError], tuple[int, str, str, Any]]:
        return type(self), (self.status, self.code, self.message, self.details)


class NotSent(SwarmError):
    """No member has received the request: a name did not resolve, or no connection came about."""


class Refused(Exception):
    """The certificate proves nothing, and why."""


def must(condition: object, reason: str) -> None:
    if not condition:
        raise Refused(reason)


@contextlib.contextmanager
def well_formed(what: str) -> Iterator[None]:
    """Turns what Python raises for JSON of another form into Refused."""
    try:
        yield
    except (LookupError, TypeError, ValueError, ArithmeticError, AttributeError, RecursionError) as fault:
        reason = f"{fault} is missing" if isinstance(fault, KeyError) else str(fault)
        raise Refused(f"{what} is malformed: {reason}") from fault
