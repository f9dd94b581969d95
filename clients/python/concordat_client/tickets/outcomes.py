"""Converts an effect's return value and charge into the outcome that a store records."""

from __future__ import annotations

import contextlib
import decimal
import errno
import inspect
import json
import math
import numbers
from collections.abc import Callable
from typing import Any, NamedTuple, cast

from ..values import written
from .answers import Ticket
from .database_errors import sqlstate
from .lazy_results import discard, items_or
from .record_check import rechecked
from .result_decoding import ResultDecoder
from .result_encoding import ResultEncoder
from .stores import StoredOutcome

# The maximum size of a stored result's JSON text.
RESULT_BYTES_MAX = 16 * 1024 * 1024
# The start of a ticket's reason if the ticket is done but its result was not stored. The TypeScript client uses the
# same text.
NOT_STORED = "the result was not stored"
# The start of the reason if the stored result is not the effect's result.
ALTERED = "the stored result"
REASON_BYTES_MAX = 512

# The type of the option `stored_result`.
Selector = Callable[[Any], object]


def _reason(text: str) -> str:
    return text.encode("utf-8", "replace")[:REASON_BYTES_MAX].decode("utf-8", "ignore")


def _with_remarks(stored: StoredOutcome, *remarks: str | None) -> StoredOutcome:
    """Returns the outcome with the remarks joined into its `reason`.

    Every reader of the swarm can see the reason, so a remark must not quote the effect's return value.
    """
    reason = _reason("; ".join(filter(None, remarks)))
    return {**stored, "reason": reason} if reason else stored


def _add_result(stored: StoredOutcome, value: object) -> str | None:
    """Adds the effect's return value to the outcome. Returns a warning if the value cannot be stored unchanged.

    Never raises: the effect has already happened, so its outcome must be recorded in any case.
    """
    encoder = ResultEncoder()
    try:
        plain, shape = encoder.encode(value)
        text = written(plain, compact=True)
        types = written(shape, compact=True)
        size = len(text.encode())
    except Exception:
        return f"{NOT_STORED}: it cannot be written as JSON"
    if size > RESULT_BYTES_MAX:
        return f"{NOT_STORED}: it has more than {RESULT_BYTES_MAX} bytes"
    stored["result"] = text
    if len(types.encode()) > RESULT_BYTES_MAX:
        return f"{ALTERED} is plain JSON: its types have more than {RESULT_BYTES_MAX} bytes"
    if shape:
        stored["python_types"] = types
    remarks = {
        "omits objects that may hold credentials": encoder.omitted,
        "differs in values that JSON lacks": encoder.changed,
    }
    return "; ".join(f"{ALTERED} {what}: {', '.join(sorted(names))}" for what, names in remarks.items() if names)


def check_selector(select: object) -> None:
    """Raises TypeError for an unusable `stored_result`, which would otherwise show only after the effect."""
    if select is not None and (not callable(select) or inspect.iscoroutinefunction(select)):
        raise TypeError("stored_result: must be a plain function that returns the part of a result to store")


def selected_part(select: Selector, value: object) -> object:
    """Applies the option `stored_result`. Raises TypeError if it returns an awaitable, which nothing awaits here."""
    part = select(items_or(value))
    if inspect.isawaitable(part):
        discard(part)
        raise TypeError("stored_result: returned an awaitable")
    return part


def _add_selected(stored: StoredOutcome, value: object, select: Selector) -> str | None:
    """The warning does not quote the function's error, which may contain the secret that it had to omit."""
    try:
        part = selected_part(select, value)
    except Exception:
        return f"{NOT_STORED}: the function `stored_result` raised an exception or returned an awaitable"
    return _add_result(stored, part)


class StoredResult(NamedTuple):
    value: Any
    # It may be empty.
    warning: str
    # False if `value` is not what the effect returned.
    is_faithful: bool


def read_result(stored: StoredOutcome) -> StoredResult:
    """Returns the stored result with its Python types. Every release has named a lost or altered one in the reason."""
    decoder = ResultDecoder()
    result = decoder.decode(
        json.loads(stored.get("result") or "null"), json.loads(stored.get("python_types") or "null")
    )
    reason = stored.get("reason") or ""
    missing = ", ".join(sorted(decoder.missing))
    remark = missing and f"the result has JSON in place of classes that are not imported or have changed: {missing}"
    is_faithful = not missing and not reason.startswith((NOT_STORED, ALTERED))
    return StoredResult(result, "; ".join(filter(None, (reason, remark))), is_faithful)


def _cost_of(amount: Any, ticket: Ticket) -> tuple[int, str | None]:
    """Returns the cost to record, and a warning if `amount` is invalid.

    An invalid amount is corrected instead of rejected, because the effect has already happened.
    """
    cost = cost_max = ticket["cost_max"]
    is_number = isinstance(amount, (numbers.Real, decimal.Decimal)) and not isinstance(amount, bool)
    description = f"of type {type(amount).__name__}"
    # Two unusual amounts raise here: comparing a Decimal NaN, and formatting an integer with thousands of digits.
    with contextlib.suppress(ArithmeticError, ValueError):
        description = str(amount)[:40] if is_number else description
        if is_number and 0 <= amount <= cost_max:
            if "cost_from" in ticket:
                return cost_max, None
            cost = math.ceil(amount)
            if cost == amount:
                return cost, None
    return cost, f"the charge {description} is not an integer from 0 to {cost_max}: {cost} was booked"


def done(value: object, amount: object, ticket: Ticket, select: Selector | None = None) -> StoredOutcome:
    """Returns the outcome of an effect that returned `value` and charged `amount`."""
    cost, cost_remark = _cost_of(amount, ticket)
    stored = StoredOutcome(outcome="done", cost=cost)
    result_remark = _add_result(stored, value) if select is None else _add_selected(stored, value, select)
    return _with_remarks(stored, result_remark, cost_remark)


def failed(message: str, amount: object, ticket: Ticket) -> StoredOutcome:
    """Returns the outcome of an effect that reported a failure."""
    cost, remark = _cost_of(amount, ticket)
    return _with_remarks(StoredOutcome(outcome="failed", cost=cost), message, remark)


def no_effect(reason: str) -> StoredOutcome:
    """Returns the outcome of a ticket whose effect did not happen."""
    return StoredOutcome(outcome="no_effect", cost=0, reason=_reason(reason))


def without_result(stored: StoredOutcome, error: BaseException) -> StoredOutcome:
    """Returns a copy of the outcome without the effect's return value, which the store failed to save."""
    if "result" not in stored:
        return stored
    rest = stored.copy()
    del rest["result"]
    rest.pop("python_types", None)
    code = errno.errorcode.get(error.errno or 0) if isinstance(error, OSError) else sqlstate(error)
    why = f" with {code}" if code else ""
    return cast(
        StoredOutcome, rechecked(_with_remarks(rest, f"{NOT_STORED}: the store failed{why}", stored.get("reason")))
    )
