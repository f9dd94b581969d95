"""Converts Python's usual types to the JSON that approvers see (docs/approvals.md, "Python types")."""

from __future__ import annotations

import contextlib
import datetime
import decimal
import enum
import json
import re
import uuid
from collections.abc import Mapping
from typing import Any

from ..state.canonical import field_path
from .records import fields_of, hidden_field_problem, hidden_fields, is_record, is_text_class, unset_fields

# Without the class, an approval of Archive(customer=7) would cover Erase(customer=7).
TYPE = "$type"
UNSET = "$unset"
_PLAIN_EXPONENT_MAX = 40
_ZONED_TIME = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{6})?[+-]\d\d:\d\d(:\d\d)?")


def _decimal_text(value: decimal.Decimal) -> str:
    if not value.is_finite():
        raise ValueError("must be a finite number")
    # The thread's own context would round to its precision.
    exact = decimal.Context(prec=len(value.as_tuple().digits), Emin=decimal.MIN_EMIN, Emax=decimal.MAX_EMAX)
    return (
        format(value.normalize(exact), "f" if abs(value.adjusted()) <= _PLAIN_EXPONENT_MAX else "e") if value else "0"
    )


def _duration_text(value: datetime.timedelta) -> str:
    """Returns an ISO 8601 duration, such as P1DT2H."""
    size = abs(value)
    seconds = _decimal_text(decimal.Decimal(f"{size.seconds % 60}.{size.microseconds:06}"))
    parts = f"{size.seconds // 3600}H", f"{size.seconds // 60 % 60}M", f"{seconds}S"
    clock = "".join(part for part in parts if part[:-1] != "0")
    text = (f"{size.days}D" if size.days else "") + (clock and f"T{clock}")
    return f"{'-' if value.days < 0 else ''}P{text or 'T0S'}"


def _member_text(member: Any) -> str:
    """Uses names in place of numbers, which tell approvers nothing and change when `auto()` members are reordered."""
    members = type(member).__members__.values()
    if isinstance(member, enum.Flag):
        names = {each.value: each.name for each in members}
        bits = (1 << at for at in range(member.value.bit_length()))
        return "|".join(sorted(names.get(bit, str(bit)) for bit in bits if member.value & bit))
    return str(member.value if all(isinstance(each.value, str) for each in members) else member.name)


def _substitute(value: object, is_for_key: bool) -> object:
    if isinstance(value, enum.Enum):
        return _member_text(value)
    if isinstance(value, decimal.Decimal):
        return _decimal_text(value)
    if isinstance(value, (datetime.date, datetime.time)):
        return normalized(value.isoformat()) if is_for_key else value.isoformat()
    if isinstance(value, datetime.timedelta):
        return _duration_text(value)
    if isinstance(value, uuid.UUID) or is_text_class(type(value)):
        return str(value)
    if hasattr(type(value), "get_secret_value"):
        raise ValueError("is a secret, and every reader of the swarm can see arguments: read it inside the function")
    if not is_record(type(value)):
        raise ValueError(f"cannot be of type {type(value).__name__}")
    if hidden := hidden_fields(value):
        raise ValueError(hidden_field_problem(hidden[0]))
    fields = fields_of(value)
    if TYPE in fields or UNSET in fields:
        raise ValueError(f"cannot have a field named {TYPE} or {UNSET}")
    unset = [] if is_for_key else unset_fields(value)
    return {TYPE: type(value).__name__.partition("[")[0], **fields, **({UNSET: unset} if unset else {})}


def to_json(value: object, path: str, levels: int, is_for_key: bool = False) -> object:
    """Converts a value to JSON types. Raises a ValueError that starts with the path of an unsupported part.

    With `is_for_key`, it omits what equal values can differ in: the time zone, and which fields of a model were set.
    """
    # Subclasses of JSON types come first, because released versions accept them, and their digests must not change.
    if value is None or isinstance(value, (str, int, float)):
        return value
    if not isinstance(value, (list, tuple, Mapping, set, frozenset)):
        try:
            substitute = _substitute(value, is_for_key)
        except ValueError as error:
            raise ValueError(f"{path}: {error}") from None
        return to_json(substitute, path, levels, is_for_key)
    if levels == 0:
        raise ValueError(f"{path}: is nested too deeply")
    if not isinstance(value, Mapping):
        items = [to_json(each, f"{path}[{at}]", levels - 1, is_for_key) for at, each in enumerate(value)]
        return items if isinstance(value, (list, tuple)) else in_order(items)
    fields = {}
    for key, each in value.items():
        name = to_json(key, path, levels - 1, is_for_key)
        name = str(int(name)) if isinstance(name, int) else name
        if not isinstance(name, str):
            raise ValueError(f"{path}: has a key that is not a string")
        if name in fields:
            raise ValueError(f"{path}: has two keys that are equal as text")
        fields[name] = to_json(each, field_path(path, name), levels - 1, is_for_key)
    return fields


def in_order(items: list[Any]) -> list[Any]:
    """Sorts the JSON items of a set, whose own order differs between processes."""
    return sorted(items, key=lambda item: json.dumps(item, sort_keys=True))


def normalized(value: object, omitted: tuple[str, ...] = (UNSET,)) -> object:
    """Returns a ticket's arguments with their times in UTC, and without the `omitted` fields of records."""
    if isinstance(value, list):
        return [normalized(each, omitted) for each in value]
    if isinstance(value, dict):
        return {
            name: normalized(each, omitted) for name, each in value.items() if not (TYPE in value and name in omitted)
        }
    if isinstance(value, str) and _ZONED_TIME.fullmatch(value):
        with contextlib.suppress(ValueError, OverflowError):
            return datetime.datetime.fromisoformat(value).astimezone(datetime.timezone.utc).isoformat()
    return value


def normalized_paths(value: object) -> list[tuple[str | int, ...]]:
    """Returns the paths of the values in a ticket's arguments that `normalized` can omit or convert."""
    if not isinstance(value, (list, dict)):
        return [()] if isinstance(value, str) and _ZONED_TIME.fullmatch(value) else []
    children = value.items() if isinstance(value, dict) else enumerate(value)
    below = [(name, *path) for name, each in children for path in normalized_paths(each)]
    return [(TYPE,), (UNSET,), *below] if isinstance(value, dict) and TYPE in value else below
