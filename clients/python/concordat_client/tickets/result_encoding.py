"""Splits an effect's result into plain JSON, which every client can read, and a shape that records its Python types.

A shape is None for plain JSON. Otherwise, it has a `type`, and for a container the shapes of its `items`.
"""

from __future__ import annotations

import base64
import datetime
import decimal
import enum
import functools
import inspect
import math
import numbers
import uuid
from collections.abc import Mapping
from typing import Any, Optional

from ..values import written
from .lazy_results import Replay
from .records import fields_of, is_http_headers, is_record, is_text_class, unset_fields

Shape = Optional[dict[str, Any]]
Encoded = tuple[Any, Shape]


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


def _is_omitted(value: object) -> bool:
    """Returns True for the objects that hold credentials, although they are mappings or records.

    The clients of SDKs keep a function in a field. Responses and streams are of unsupported types, and become None too.
    """
    if not is_record(type(value)):
        return is_http_headers(type(value))
    return isinstance(value, BaseException) or any(
        inspect.isroutine(each) or isinstance(each, functools.partial) for each in fields_of(value).values()
    )


class ResultEncoder:
    """Encodes one result by the types of its values, and never by their names or texts.

    `changed` and `omitted` collect the names of the types that it could not preserve.
    """

    def __init__(self) -> None:
        self.changed: set[str] = set()
        self.omitted: set[str] = set()
        self._ancestors: set[int] = set()

    def encode(self, value: object) -> Encoded:
        if isinstance(value, enum.Enum):
            plain = value if isinstance(value, (str, int)) else ResultEncoder().encode(value.value)[0]
            return plain, {**_class_shape("enum", value), "name": value.name}
        if scalar := _scalar(value):
            return scalar
        if id(value) in self._ancestors:
            self.changed.add("cycle")
            return None, None
        self._ancestors.add(id(value))
        encoded = self._container(value)
        self._ancestors.remove(id(value))
        return encoded

    def _container(self, value: object) -> Encoded:
        if isinstance(value, Replay):
            self.changed.add("iterator")
            return self._sequence(value.items)
        if _is_omitted(value):
            self.omitted.add(type(value).__name__)
            return None, None
        if isinstance(value, (list, tuple, set, frozenset)):
            return self._sequence(value)
        if isinstance(value, Mapping):
            return self._mapping(value)
        if is_record(type(value)):
            plain, shape = self._mapping(fields_of(value))
            return plain, {**(shape or {}), **_class_shape("record", value), "unset": unset_fields(value)}
        self.changed.add(type(value).__name__)
        return str(value) if isinstance(value, numbers.Number) else None, None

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
            plain[name], shape = self.encode(each)
            if shape:
                items[name] = shape
        return plain, {"type": "dict", "items": items, "keys": keys} if items or keys else None
