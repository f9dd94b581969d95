"""Builds the JSON requests of the shared state (specification 14.3), and validates their fields on the client."""

from __future__ import annotations

import json
import math
import re
from typing import Any, cast

from .canonical import INTEGER_MAX, canonical
from .errors import refusal

KEY_BYTES_MAX, KEYS_AT_ONCE_MAX = 512, 1000
TIMEOUT_SECONDS = 30.0


def request_of(op: str, **fields: object) -> dict[str, Any]:
    """Builds a request as plain JSON, omitting fields that are None. Raises StateError for a value that is not JSON."""
    try:
        data = canonical({"op": op, **{name: field for name, field in fields.items() if field is not None}})
    except ValueError as error:
        raise refusal("INVALID_FIELD", str(error)) from None
    return cast("dict[str, Any]", json.loads(data))


def check_name(field: str, name: object, may_be_empty: bool = False) -> None:
    """Validates a key, prefix or lock name.

    The client checks this itself, because a member rejects an invalid signed read without giving the reason.
    """
    if not isinstance(name, str) or len(name.encode("utf-8", "surrogatepass")) > KEY_BYTES_MAX:
        raise refusal("INVALID_FIELD", f"{field}: must be a string of at most {KEY_BYTES_MAX} bytes")
    if re.search("[\x00-\x1f\x7f-\x9f\ud800-\udfff]", name):
        raise refusal("INVALID_FIELD", f"{field}: must not contain control characters or unpaired surrogates")
    if not name and not may_be_empty:
        raise refusal("INVALID_FIELD", f"{field}: must not be empty")


def check_integer(field: str, number: object, least: int = 0, most: int = INTEGER_MAX) -> None:
    if type(number) is not int or not least <= number <= most:
        raise refusal("INVALID_FIELD", f"{field}: must be an integer from {least} to {most}")


def check_seconds(field: str, seconds: object, least: float = 0, most: float = math.inf) -> None:
    if not isinstance(seconds, (int, float)) or not least <= seconds <= most:
        span = f"at least {least}" if most == math.inf else f"from {least} to {most}"
        raise refusal("INVALID_FIELD", f"{field}: must be a number of seconds, {span}")


def check_choice(field: str, value: object, *names: str) -> None:
    if value not in names:
        raise refusal("INVALID_FIELD", f"{field}: must be one of {', '.join(names)}")
