"""Canonical JSON (RFC 8785). Requests and responses contain only integers; ticket arguments may contain fractions."""

from __future__ import annotations

import decimal
import json
import re
from collections.abc import Mapping

INTEGER_MAX = 2**53 - 1
DEPTH_MAX = 16
_SURROGATE = re.compile("[\ud800-\udfff]")


def canonical(value: object, path: str = "", *, depth_max: int = DEPTH_MAX, floats: bool = False) -> bytes:
    """Returns the canonical JSON of a value. Raises a ValueError that starts with the path of the unsupported part."""
    return _written(value, path, depth_max, floats).encode()


def field_path(path: str, name: str) -> str:
    """Returns the path of a field, for an error message."""
    shown = name if re.fullmatch(r"\w{1,40}", name, re.ASCII) else "a field"
    return f"{path}.{shown}" if path else shown


def _float_text(value: float) -> str:
    """Formats a number below 1e21 as ECMAScript does. Python chooses the same digits, but a different notation."""
    if value.is_integer():
        return str(int(value))
    digits = decimal.Decimal(float.__repr__(value))
    return format(digits, "f" if digits.adjusted() >= -6 else "e")


def _written(value: object, path: str, levels: int, floats: bool) -> str:
    if floats and isinstance(value, (int, float)) and not abs(value) <= INTEGER_MAX:
        raise ValueError(f"{path}: this number cannot be represented exactly: pass it as a string")
    if floats and isinstance(value, float):
        return _float_text(value)
    if isinstance(value, str) and _SURROGATE.search(value):
        raise ValueError(f"{path}: contains an unpaired surrogate")
    if isinstance(value, int) and abs(value) > INTEGER_MAX:
        raise ValueError(f"{path}: must be an integer below 2^53")
    if value is None or isinstance(value, (str, int)):
        # Python escapes exactly the characters that RFC 8785 requires: quotes, backslashes, and control characters
        # below U+0020. It also uses the required lower-case hex digits.
        return json.dumps(value, ensure_ascii=False)
    if not isinstance(value, (list, tuple, Mapping)):
        raise ValueError(f"{path}: cannot be of type {type(value).__name__}")
    if levels == 0:
        raise ValueError(f"{path}: is nested too deeply")
    if not isinstance(value, Mapping):
        items = (_written(each, f"{path}[{at}]", levels - 1, floats) for at, each in enumerate(value))
        return "[" + ",".join(items) + "]"
    if not all(isinstance(name, str) for name in value):
        raise ValueError(f"{path}: has a key that is not a string")
    members = []
    # RFC 8785 sorts names by UTF-16 code units. Python's default order differs: it puts characters above U+FFFF after
    # U+E000 instead of before.
    for name in sorted(value, key=lambda name: name.encode("utf-16-be", "surrogatepass")):
        below = field_path(path, name)
        members.append(f"{_written(name, below, 0, floats)}:{_written(value[name], below, levels - 1, floats)}")
    return "{" + ",".join(members) + "}"
