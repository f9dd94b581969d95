"""Gives a stored result its Python types again.

A stored shape cannot import a module or call a function. It can only select a data class that the program has defined.
"""

from __future__ import annotations

import base64
import contextlib
import datetime
import decimal
import enum
import functools
import sys
import uuid
import zoneinfo
from collections.abc import Callable
from typing import Any

from .records import is_record, is_text_class, rebuild
from .result_encoding import Shape

_BUILT_IN: dict[str, Callable[[Any], object]] = {
    "bytearray": lambda text: bytearray(base64.b64decode(text)),
    "bytes": base64.b64decode,
    "date": datetime.date.fromisoformat,
    "decimal": decimal.Decimal,
    "uuid": uuid.UUID,
    **{each.__name__: each for each in (dict, float, frozenset, list, set, tuple)},
}
_PERMITTED: dict[str, Callable[[type], bool]] = {
    "enum": lambda cls: issubclass(cls, enum.Enum),
    "namedtuple": lambda cls: issubclass(cls, tuple) and hasattr(cls, "_fields"),
    "record": is_record,
    "text": is_text_class,
}


def _defined_classes() -> list[type]:
    found: dict[int, type] = {}
    pending: list[type] = [object]
    while pending:
        new = {id(each): each for each in type.__subclasses__(pending.pop()) if id(each) not in found}
        found.update(new)
        pending.extend(new.values())
    return list(found.values())


def _find_class(kind: str, module: str, name: str) -> Any:
    """Returns the class of a shape, or None."""

    def is_permitted(cls: object) -> bool:
        return isinstance(cls, type) and _PERMITTED[kind](cls) and not hasattr(cls, "__del__")

    # `getattr` would run the module's `__getattr__`, which may import.
    named = getattr(sys.modules.get(module), "__dict__", {}).get(name)
    if is_permitted(named):
        return named
    # The class may be nested or have moved, and the module of a script is named `__main__`.
    classes = [each for each in _defined_classes() if each.__qualname__ == name and is_permitted(each)]
    classes = [each for each in classes if each.__module__ == module][-1:] or classes
    if len(classes) == 1:
        return classes[0]
    return _find_class(kind, module, name.partition("[")[0]) if "[" in name else None


def _time_of(text: str, shape: dict[str, Any]) -> object:
    cls: Any = datetime.time if shape["type"] == "time" else datetime.datetime
    value = cls.fromisoformat(text).replace(fold=shape["fold"])
    with contextlib.suppress(zoneinfo.ZoneInfoNotFoundError):
        zoned = value.replace(tzinfo=zoneinfo.ZoneInfo(shape["zone"])) if shape["zone"] else value
        # This machine may have other rules for the zone.
        if zoned.utcoffset() == value.utcoffset():
            return zoned
    return value


class ResultDecoder:
    """Decodes one result. `missing` collects the names of the types whose values stay JSON."""

    def __init__(self) -> None:
        self.missing: set[str] = set()
        self._find_class = functools.cache(_find_class)

    def decode(self, value: Any, shape: Shape) -> Any:
        """Does not raise for a class that is missing or has changed, because the action is done."""
        if not isinstance(shape, dict):
            return value
        try:
            value = self._with_items(value, shape.get("items", {}), shape.get("keys", {}))
            return self._typed(value, shape)
        except Exception:
            self.missing.add(str(shape.get("class") or shape.get("type")))
            return value

    def _with_items(self, value: Any, items: dict[str, Shape], keys: dict[str, Any]) -> Any:
        if isinstance(value, list):
            return [self.decode(each, items.get(str(at))) for at, each in enumerate(value)]
        if not isinstance(value, dict):
            return value
        return {
            self.decode(*keys[name]) if name in keys else name: self.decode(each, items.get(name))
            for name, each in value.items()
        }

    def _typed(self, value: Any, shape: dict[str, Any]) -> object:
        kind = shape["type"]
        if kind in _BUILT_IN:
            return _BUILT_IN[kind](value)
        if kind in ("datetime", "time"):
            return _time_of(value, shape)
        if kind == "timedelta":
            return datetime.timedelta(*shape["parts"])
        cls = self._find_class(kind, shape["module"], shape["class"])
        if cls is None or (kind == "namedtuple" and list(cls._fields) != shape["fields"]):
            raise LookupError(shape["class"])
        if kind == "record":
            return rebuild(cls, value, shape["unset"])
        if kind == "namedtuple":
            return tuple.__new__(cls, value)
        return cls(value) if kind == "text" or issubclass(cls, enum.Flag) else cls[shape["name"]]
