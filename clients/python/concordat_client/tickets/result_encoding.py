"""Splits an effect's result into plain JSON, which every client can read, and a shape that records its Python types.

A shape is None for plain JSON. Otherwise, it has a `type`, and for a container the shapes of its `items`.
"""

from __future__ import annotations

import base64
import collections
import datetime
import decimal
import enum
import math
import numbers
import types
import uuid
from collections.abc import Mapping
from typing import Any, Optional

from ..values import written
from .lazy_results import Replay
from .records import fields_of, hidden_fields, is_record, is_text_class, unset_fields

Shape = Optional[dict[str, Any]]
Encoded = tuple[Any, Shape]

_SEQUENCES = (list, tuple, set, frozenset)
_MAPPINGS = (dict, types.MappingProxyType, collections.UserDict, collections.ChainMap)


def _class_shape(kind: str, value: object) -> dict[str, Any]:
    return {"type": kind, "module": type(value).__module__, "class": type(value).__qualname__}


def _scalar(value: object) -> Encoded | None:
    if value is None or isinstance(value, (str, int)) or (isinstance(value, float) and math.isfinite(value)):
        return value, None
    if isinstance(value, float):
        return "NaN" if math.isnan(value) else "Infinity" if value > 0 else "-Infinity", {"type": "float"}
    if isinstance(value, (datetime.datetime, datetime.time)):
        kind = "time" if isinstance(value, datetime.time) else "datetime"
        return value.isoformat(), {"type": kind, "zone": getattr(value.tzinfo, "key", None), "fold": value.fold}
    if isinstance(value, datetime.date):
        return value.isoformat(), {"type": "date"}
    if isinstance(value, datetime.timedelta):
        return str(value), {"type": "timedelta", "parts": [value.days, value.seconds, value.microseconds]}
    if isinstance(value, (decimal.Decimal, uuid.UUID)):
        return str(value), {"type": "uuid" if isinstance(value, uuid.UUID) else "decimal"}
    if isinstance(value, (bytes, bytearray, memoryview)):
        return base64.b64encode(value).decode(), {"type": "bytearray" if isinstance(value, bytearray) else "bytes"}
    return (str(value), _class_shape("text", value)) if is_text_class(type(value)) else None


def _has_fields(value: object) -> bool:
    return isinstance(value, Mapping) or is_record(type(value))


def _is_foreign(value: object) -> bool:
    """Returns True for an object that is not data, such as a session, a function, or a library's class for headers."""
    if isinstance(value, (_SEQUENCES, _MAPPINGS, enum.Enum, numbers.Number)) or is_record(type(value)):
        return False
    return not hasattr(type(value), "get_secret_value") and _scalar(value) is None


def _is_request(name: object, field: object, owner: Mapping[Any, Any]) -> bool:
    """Returns whether a field is the request that an HTTP response has attached, with its headers."""
    if name not in ("request", "req", "config") or not _has_fields(field):
        return False
    has_status = isinstance(owner.get("status_code", owner.get("status")), int)
    return has_status and "headers" in (field if isinstance(field, Mapping) else fields_of(field))


class ResultEncoder:
    """Encodes one result. `changed` and `omitted` collect the names of the types that it could not preserve.

    Objects with behaviour, such as clients and the settings of a request, hold credentials under any name. If the
    effect has returned one, alone or in a list, it keeps its public fields that hold no other object. Anywhere else,
    it may be a client, and is left out.
    """

    def __init__(self) -> None:
        self.changed: set[str] = set()
        self.omitted: set[str] = set()
        self._ancestors: dict[int, object] = {}

    def encode(self, value: object) -> Encoded:
        if isinstance(value, enum.Enum):
            plain = value if isinstance(value, (str, int)) else ResultEncoder().encode(value.value)[0]
            return plain, {**_class_shape("enum", value), "name": value.name}
        if scalar := _scalar(value):
            return scalar
        if id(value) in self._ancestors:
            self.changed.add("cycle")
            return None, None
        self._ancestors[id(value)] = value
        encoded = self._container(value)
        del self._ancestors[id(value)]
        return encoded

    def _container(self, value: object) -> Encoded:
        if isinstance(value, Replay):
            self.changed.add("iterator")
            return self._sequence(value.items)
        if isinstance(value, _SEQUENCES):
            return self._sequence(value)
        if isinstance(value, _MAPPINGS) or (isinstance(value, Mapping) and self._is_outermost()):
            return self._mapping(value)
        if is_record(type(value)):
            return self._record(value)
        self.changed.add(type(value).__name__)
        return str(value) if isinstance(value, numbers.Number) else None, None

    def _is_outermost(self) -> bool:
        parents = list(self._ancestors.values())[:-1]
        return not parents or (len(parents) == 1 and isinstance(parents[0], (_SEQUENCES, Replay)))

    def _record(self, record: object) -> Encoded:
        fields = fields_of(record)
        hidden = hidden_fields(record, fields)
        if not any(map(_is_foreign, fields.values())):
            omitted = {name for name in hidden if _has_fields(fields[name])}
        elif self._is_outermost():
            omitted = hidden | {name for name, each in fields.items() if _has_fields(each) or _is_foreign(each)}
        else:
            self.omitted.add(type(record).__name__)
            return None, None
        if omitted:
            self.omitted.add(type(record).__name__)
        plain, shape = self._mapping({**fields, **dict.fromkeys(omitted)})
        return plain, {**(shape or {}), **_class_shape("record", record), "unset": unset_fields(record)}

    def _sequence(self, value: Any) -> Encoded:
        encoded = [self.encode(each) for each in value]
        plain = [each for each, _ in encoded]
        items = {str(at): shape for at, (_, shape) in enumerate(encoded) if shape}
        if isinstance(value, tuple) and hasattr(value, "_fields"):
            return plain, {**_class_shape("namedtuple", value), "fields": value._fields, "items": items}
        kind = next(each for each in (list, tuple, set, frozenset) if isinstance(value, each))
        return plain, {"type": kind.__name__, "items": items} if items or kind is not list else None

    def _mapping(self, value: Mapping[Any, Any]) -> Encoded:
        plain: dict[str, object] = {}
        items = {}
        keys = {}
        for key, each in value.items():
            plain_key, key_shape = self.encode(key)
            name = str.__str__(plain_key) if isinstance(plain_key, str) else written(plain_key, compact=True)
            if name in plain:
                self.changed.add(f"{type(key).__name__} key")
                continue
            if key_shape or not isinstance(key, str):
                keys[name] = [plain_key, key_shape]
            if _is_request(name, each, value):
                self.omitted.add(type(each).__name__)
                plain[name] = None
                continue
            plain[name], shape = self.encode(each)
            if shape:
                items[name] = shape
        return plain, {"type": "dict", "items": items, "keys": keys} if items or keys else None
