"""Validates and sends requests on applications. A member rejects an invalid signed read without giving the reason."""

from __future__ import annotations

import re
from typing import Any

from ..state.canonical import canonical
from ..state.errors import refusal
from ..state.failures import state_error_of
from ..state.requests import request_of
from ..state.session import Session
from ..values import JsonText, written
from .numbers import reject_rounded

INPUT_BYTES_MAX = 64 * 1024
INPUT_DEPTH_MAX = 64
_NAMES = {"app": "[a-z][a-z0-9_-]{0,63}", "function": "[A-Za-z_][A-Za-z0-9_]{0,63}"}


def checked_name(field: str, name: object) -> str:
    """Returns a valid name for the field `app` or `function`. Raises StateError."""
    if isinstance(name, str) and re.fullmatch(_NAMES[field], name):
        return name
    raise state_error_of({"error": "INVALID_FIELD", "reason": f"not_{field}_name", "params": {"field": field}})


def input_text(value: object) -> str:
    """Returns the JSON text of an input. Raises StateError if JSON or JavaScript would alter the value."""
    try:
        # The canonical text itself is not sent, because an application can observe the order of keys.
        canonical(value, "input", depth_max=INPUT_DEPTH_MAX, floats=True)
        if isinstance(value, JsonText):
            text = written(value)
            reject_rounded(text)
        else:
            text = written(value, compact=True, path="input")
    except (TypeError, ValueError) as error:
        message = f"input: is not JSON: {error}" if isinstance(value, JsonText) else str(error)
        raise refusal("INVALID_FIELD", message) from None
    if (size := len(text.encode())) > INPUT_BYTES_MAX:
        raise refusal("INVALID_FIELD", f"input: has {size} bytes as JSON, but the limit is {INPUT_BYTES_MAX}")
    return text


def run(session: Session, op: str, timeout: float, /, **fields: object) -> Any:
    return session.run(request_of(op, **fields), timeout)
