"""Canonical JSON (RFC 8785) of what the shared state knows: text, integers, flags, lists and objects."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping

INTEGER_MAX = 2**53 - 1
DEPTH_MAX = 16
_SURROGATE = re.compile("[\ud800-\udfff]")


def canonical(value: object) -> bytes:
    """Raises a ValueError that begins with the path of what has no such form."""
    return _written(value, "", 0).encode()


def _written(value: object, path: str, depth: int) -> str:
    if depth > DEPTH_MAX:
        raise ValueError(f"{path}: is nested too deeply")
    if isinstance(value, str) and _SURROGATE.search(value):
        raise ValueError(f"{path}: has half of a surrogate pair")
    if isinstance(value, int) and abs(value) > INTEGER_MAX:
        raise ValueError(f"{path}: must be an integer below 2^53")
    if value is None or isinstance(value, (str, int)):
        # Python escapes just what RFC 8785 does: quotes, backslashes, and below U+0020 in lower case.
        return json.dumps(value, ensure_ascii=False)
    if isinstance(value, (list, tuple)):
        return "[" + ",".join(_written(each, f"{path}[{at}]", depth + 1) for at, each in enumerate(value)) + "]"
    if not isinstance(value, Mapping) or not all(isinstance(name, str) for name in value):
        raise ValueError(f"{path}: cannot be of type {type(value).__name__}")
    members = []
    # By UTF-16 code units: astral characters stand before U+E000, unlike in Python's own order.
    for name in sorted(value, key=lambda name: name.encode("utf-16-be", "surrogatepass")):
        shown = name if re.fullmatch(r"\w{1,40}", name, re.ASCII) else "a field"
        below = f"{path}.{shown}" if path else shown
        members.append(f"{_written(name, below, depth)}:{_written(value[name], below, depth + 1)}")
    return "{" + ",".join(members) + "}"
