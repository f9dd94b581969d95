"""Reads and rebuilds records: instances of dataclasses and of pydantic models.

Their own serializers are not used, because those omit, rename and mask fields.
"""

from __future__ import annotations

import dataclasses
import functools
import inspect
import ipaddress
import pathlib
import sys
from typing import Any


def _extends(cls: type, name: str, *modules: str) -> bool:
    """Tests for a class of an optional package. If the program has not imported the package, nothing extends it."""
    return any(getattr(sys.modules.get(module), name, None) in cls.__mro__ for module in modules)


def is_model(cls: type) -> bool:
    return _extends(cls, "BaseModel", "pydantic.main", "pydantic.v1.main")


def is_record(cls: type) -> bool:
    return dataclasses.is_dataclass(cls) or is_model(cls)


def is_text_class(cls: type) -> bool:
    """Returns whether `str` gives all of an instance, as for a path, an IP address or a URL of pydantic."""
    return (
        issubclass(cls, (pathlib.PurePath, ipaddress.IPv4Address, ipaddress.IPv6Address))
        or _extends(cls, "AnyUrl", "pydantic.networks")
        or _extends(cls, "Url", "pydantic_core")
    )


def is_http_headers(cls: type) -> bool:
    """Returns whether the class is the mapping in which requests, httpx, urllib3 or aiohttp keeps headers."""
    return (
        _extends(cls, "CaseInsensitiveDict", "requests.structures")
        or _extends(cls, "Headers", "httpx")
        or _extends(cls, "HTTPHeaderDict", "urllib3._collections")
        or _extends(cls, "CIMultiDictProxy", "multidict")
    )


def declared_fields(cls: Any) -> dict[str, Any]:
    if is_model(cls):
        return dict(cls.model_fields if hasattr(cls, "model_fields") else cls.__fields__)
    return {field.name: field for field in dataclasses.fields(cls)}


def fields_of(record: object) -> dict[str, Any]:
    """Returns all attributes, also excluded, private and extra ones. Raises ValueError if two have the same name."""
    cls = type(record)
    names = [*declared_fields(cls), *getattr(record, "__dict__", ()), *getattr(cls, "__private_attributes__", ())]
    fields = {
        name: getattr(record, name) for name in dict.fromkeys(names) if _is_data(cls, name) and hasattr(record, name)
    }
    extra = (getattr(record, "__pydantic_extra__", None) if is_model(cls) else None) or {}
    if fields.keys() & extra.keys():
        raise ValueError("has an extra field with the name of a declared field")
    return {**fields, **extra}


def _is_data(cls: type, name: str) -> bool:
    # Reading a cached property or naming a generic's parameter must not make an equal record another action.
    is_cache = isinstance(inspect.getattr_static(cls, name, None), functools.cached_property)
    return not is_cache and name not in ("__orig_class__", "__pydantic_initialised__")


def hidden_fields(record: object) -> list[str]:
    """Returns the attributes that are private by their name, or that the class leaves out of its dumps or its repr."""
    cls = type(record)
    extra = getattr(record, "__pydantic_extra__", None) or {}
    # A dataclass of pydantic has both sorts of fields, and a field of pydantic 1 keeps its settings in `field_info`.
    declared = [*declared_fields(cls).items(), *getattr(cls, "__pydantic_fields__", {}).items()]
    marked = {name for name, field in declared if _is_hidden(getattr(field, "field_info", field))}
    return [name for name in fields_of(record) if name in marked or (name.startswith("_") and name not in extra)]


def hidden_field_problem(name: str) -> str:
    return (
        f"has the private or excluded field {name}, and every reader of the swarm can see arguments: "
        "make it a public field, or pass it outside the ticket, as in a parameter that the option `omit` names"
    )


def _is_hidden(field: Any) -> bool:
    return bool(getattr(field, "exclude", None) or getattr(field, "exclude_if", None)) or field.repr is False


def unset_fields(record: Any) -> list[str]:
    """Returns the fields that a model's `exclude_unset` omits."""
    cls = type(record)
    if not is_model(cls):
        return []
    given = record.model_fields_set if hasattr(cls, "model_fields") else record.__fields_set__
    return sorted(declared_fields(cls).keys() - given)


def _default_of(field: Any) -> object:
    """Returns the value of a field that the class has gained. A factory must not invent an id or a time."""
    if field.default_factory in (list, dict, set, tuple):
        return field.default_factory()
    if isinstance(field, dataclasses.Field):
        if field.default is not dataclasses.MISSING:
            return field.default
    elif not (field.default_factory or (field.is_required() if hasattr(field, "is_required") else field.required)):
        return field.get_default()
    raise LookupError("the class has a new field without a constant default")


def rebuild(cls: Any, fields: dict[str, Any], unset: list[str]) -> object:
    """Returns a record with these attributes. Constructors and validators do not run: they could change the values."""
    declared = declared_fields(cls)
    values = {name: fields[name] if name in fields else _default_of(field) for name, field in declared.items()}
    others = {name: value for name, value in fields.items() if name not in declared}
    if any(callable(getattr(cls, name, None)) for name in others) and not hasattr(cls, "model_fields"):
        raise LookupError("an attribute would replace a method")
    record = object.__new__(cls)
    private = {name: others.pop(name) for name in getattr(cls, "__private_attributes__", ()) if name in others}
    given = fields.keys() - private.keys() - {*unset}
    if not is_model(cls):
        state = others
    elif hasattr(cls, "model_fields"):
        state = {
            "__pydantic_fields_set__": given,
            "__pydantic_extra__": others if others or cls.model_config.get("extra") == "allow" else None,
            "__pydantic_private__": private if cls.__private_attributes__ else None,
        }
        if cls.__pydantic_root_model__:
            del state["__pydantic_extra__"], state["__pydantic_private__"]
            state.update({"__pydantic_private__": private} if private else {})
    else:
        state = {**others, **private, "__fields_set__": given}
    for name, value in {**values, **state}.items():
        object.__setattr__(record, name, value)
    return record
