"""Reads and writes JSON values without changing their text (specification 9.2).

Members agree on a value's exact bytes, so reformatting the JSON would change the value.
"""

from __future__ import annotations

import decimal
import json
import math
import re
from collections.abc import Mapping
from typing import Any, NoReturn

from .encoding import base64url


class JsonText(str):
    """JSON text that is proposed exactly as written, for example JsonText('{"price": 1.10}')."""


def check_json(value: object, path: str, parents: tuple[int, ...] = ()) -> None:
    """Raises a TypeError or ValueError that names the part of a value that JSON would alter (specification 20.12)."""
    if isinstance(value, JsonText):
        raise TypeError(f"{path}: a JsonText would become a string here, so write the whole value as one JsonText")
    if isinstance(value, float) and not math.isfinite(value):
        raise ValueError(f"{path}: JSON has no {value}: pass None or a string")
    if value is None or isinstance(value, (str, int, float)):
        return
    if id(value) in parents:
        raise ValueError(f"{path}: contains itself")
    inner = (*parents, id(value))
    if isinstance(value, (list, tuple)):
        for at, item in enumerate(value):
            check_json(item, f"{path}[{at}]", inner)
    elif isinstance(value, Mapping):
        for name, field in value.items():
            if not isinstance(name, str):
                raise TypeError(f"{path}: has a key of type {type(name).__name__}: convert the keys to strings")
            check_json(field, f"{path}.{name[:40]}", inner)
    else:
        raise TypeError(f"{path}: JSON has no {type(value).__name__}: convert it to a dict, list, string or number")


def written(value: object, compact: bool = False, path: str = "value") -> str:
    """Returns the JSON text of a value to propose. `path` names the value in errors."""
    if isinstance(value, JsonText):
        parse(value)
        return value.strip(" \t\n\r")
    check_json(value, path)
    text = json.dumps(value, ensure_ascii=False, default=dict, separators=(",", ":") if compact else None)
    return re.sub("[\ud800-\udfff]", lambda half: f"\\u{ord(half[0]):04x}", text)


def whole(digits: str) -> float:
    """Parses an integer. Uses a float from 4300 digits on, because Python refuses to parse longer integers."""
    return int(digits) if len(digits) < 4300 else float(digits)


def refuse(text: str) -> NoReturn:
    raise ValueError(f"{text} is not valid JSON")


def parse(text: str) -> tuple[Any, bool]:
    """Parses JSON text. Returns the value, and False if parsing lost duplicate keys or digits."""
    exact = [True]

    def members(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
        exact.append(len(dict(pairs)) == len(pairs))
        return dict(pairs)

    def fraction(digits: str) -> float:
        value = float(digits)
        is_zero = not re.search("[1-9]", re.split("[eE]", digits)[0])
        exact.append(
            is_zero or value != 0 and math.isfinite(value) and decimal.Decimal(repr(value)) == decimal.Decimal(digits)
        )
        return value

    def integer(digits: str) -> float:
        exact.append(len(digits) < 4300)
        return whole(digits)

    value = json.loads(text, object_pairs_hook=members, parse_float=fraction, parse_int=integer, parse_constant=refuse)
    return value, all(exact)


def opened(data: bytes) -> tuple[Any, str | None, bool]:
    """Decodes a proposed value.

    Returns the parsed value, its text (None unless it is JSON), and whether parsing was exact.
    """
    try:
        text = data.decode("utf-8")
        depth = deepest = 0
        for bracket in re.findall(r"[\[\]{}]", re.sub(r'"(?:[^"\\]|\\.)*"?', "", text, flags=re.S)):
            depth += 1 if bracket in "[{" else -1
            deepest = max(deepest, depth)
        if deepest > 64:
            refuse("nesting deeper than 64 levels")
        value, exact = parse(text)
        return value, text, exact
    except ValueError:
        return {"$base64url": base64url(data)}, None, True


DECODER = json.JSONDecoder(parse_int=whole)
BATCH = {"decisions": {"value": None}}
# The fields of responses and events that contain proposed values.
DECIDED = {"decided_value": None}
VALUE_FIELDS = {**DECIDED, **BATCH, "batches": BATCH, "recent_decisions": DECIDED, "results": DECIDED}
SPACE = frozenset(" \t\n\r")


def space(text: str, at: int) -> int:
    while text[at] in SPACE:
        at += 1
    return at


def keep_texts(text: str, at: int, value: Any, fields: dict[str, Any]) -> int:
    """Adds the original text next to each proposed value. Returns the offset at which the JSON value at `at` ends."""
    is_list, index, at = text[at] == "[", 0, space(text, at + 1)
    while text[at] not in "]}":
        below, inner = fields, value[index] if is_list and index < len(value) else None
        if not is_list:
            key, at = DECODER.raw_decode(text, at)
            at = space(text, space(text, at) + 1)
            below, inner = fields.get(key, ()), value.get(key)
        if isinstance(below, dict) and isinstance(inner, (dict, list)) and text[at] in "[{":
            end = keep_texts(text, at, inner, below)
        else:
            end = DECODER.raw_decode(text, at)[1]
        if below is None:
            is_json = "value_encoding" not in value
            value[key], exact = parse(text[at:end])
            value["value_text"], value["value_is_exact"] = (text[at:end], exact) if is_json else (None, True)
        index, at = index + 1, space(text, end)
        at = space(text, at + 1) if text[at] == "," else at
    return at + 1


def parse_response(data: str | bytes) -> Any:
    """Parses a member's response or event, and adds `value_text` and `value_is_exact` next to each proposed value."""
    text = data if isinstance(data, str) else data.decode("utf-8")
    value, at = DECODER.decode(text), space(text, 0)
    if isinstance(value, dict):
        keep_texts(text, at, value, VALUE_FIELDS)
    return value
