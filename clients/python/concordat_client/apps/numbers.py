"""Numbers between Python and an application, in which each number is a double (specification 19.4)."""

from __future__ import annotations

import json
import math
import re
from decimal import ROUND_HALF_UP, Context, Decimal

from ..state.errors import refusal

_SHOWN_DIGITS_MAX = 40
# Rounds as `toPrecision(17)` does. That many digits identify a double, although fewer may do so.
_DOUBLE = Context(prec=17, rounding=ROUND_HALF_UP)


def reject_rounded(text: str) -> None:
    """Raises StateError if an application would receive a number of this JSON text rounded."""
    json.loads(text, parse_int=_check, parse_float=_check)


def _is_rounded(written: str) -> bool:
    number = float(written)
    if not math.isfinite(number):
        return True
    if number == 0:
        return re.match("[^eE]*[1-9]", written) is not None
    if Decimal(written) == Decimal(repr(number)):
        return False
    return number.is_integer() or Decimal(written) != _DOUBLE.create_decimal_from_float(number)


def _check(written: str) -> None:
    if _is_rounded(written):
        shown = written[:_SHOWN_DIGITS_MAX] + ("..." if len(written) > _SHOWN_DIGITS_MAX else "")
        problem = f"contains the number {shown}, which JavaScript would round: pass it as a string"
        raise refusal("INVALID_FIELD", f"input: {problem}")
