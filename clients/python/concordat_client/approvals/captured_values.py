"""Compares closures, partials and bound methods of one function, which may act for different tenants."""

from __future__ import annotations

import contextlib
import dis
import functools
import inspect
import types
import uuid
from collections.abc import Iterator
from typing import Any, NamedTuple

from .lasting_data import IDENTIFIER, lasting_part, matches, named_values, names_credential, names_owner, names_tenant

BOUND = "bound argument"
# The most pairs of functions that one comparison inspects.
PAIRS_MAX = 8
_FUNCTIONS = (types.FunctionType, types.MethodType, functools.partial)


class Callee(NamedTuple):
    """What a call runs. `instance` is the `self` of an unbound method."""

    function: Any
    instance: object = None
    # Programs create a tool for each request, so its variables may describe only that request.
    is_tool: bool = False


def _unpacked(function: Any) -> tuple[object, dict[str, object]]:
    """Returns a function's code, and the values that it has captured."""
    if isinstance(function, functools.partial):
        code, values = _unpacked(function.func)
        return code, {**values, **{f"{BOUND} {at}": each for at, each in enumerate(function.args)}}
    if inspect.ismethod(function):
        code, values = _unpacked(function.__func__)
        return code, {**values, "self": function.__self__}
    if hasattr(function, "__wrapped__"):
        code, values = _unpacked(function.__wrapped__)
        # A decorator may hold the tenant.
        outer = _variables_of(function) if inspect.isfunction(function) else {}
        return code, {**{name: each for name, each in outer.items() if not callable(each)}, **values}
    if not inspect.isfunction(function):
        return type(function), {"self": function}
    return function.__code__, _variables_of(function)


def _variables_of(function: Any) -> dict[str, object]:
    # A variable that the function assigns is its own state, such as a counter.
    assigned = {each.argval for each in dis.get_instructions(function) if each.opname == "STORE_DEREF"}
    values = {}
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or ()):
        with contextlib.suppress(ValueError):  # The variable has no value yet.
            values.update({} if name in assigned else {name: cell.cell_contents})
    return values


def _code_and_values(callee: Callee) -> tuple[object, dict[str, object]]:
    code, values = _unpacked(callee.function)
    return code, values if callee.instance is None else {**values, "self": callee.instance}


def _is_id(value: object) -> bool:
    return isinstance(value, (str, int, float, bytes, uuid.UUID)) and not isinstance(value, bool)


def _differences(first: object, second: object, path: tuple[str, ...]) -> Iterator[tuple[str, ...]]:
    """Yields the paths of the texts and numbers that both values have, and in which they differ."""
    if isinstance(first, dict) and isinstance(second, dict):
        for name, each in first.items():
            yield from _differences(each, second.get(name), (*path, name))
    # `lasting_part` has turned all values into text.
    elif (
        isinstance(first, str) and isinstance(second, str) and first != second and {first, second} != {"True", "False"}
    ):
        yield path


def _data_in(values: dict[str, object]) -> object:
    # `lasting_part` would skip an instance that is callable.
    return lasting_part({name: named_values(each) if callable(each) else each for name, each in values.items()})


def _captured_differences(first: dict[str, object], second: dict[str, object]) -> Iterator[tuple[str, ...]]:
    """Yields the differences between two sets of variables, and between those of the closures that they hold."""
    pairs: list[tuple[dict[str, object], dict[str, object], tuple[str, ...]]] = [(first, second, ())]
    for one, other, path in pairs:
        found = _differences(_data_in(one), _data_in(other), path)
        # A function that sends requests is created again when its token is renewed.
        yield from (each for each in found if not path or not names_credential(each))
        for name, each in one.items():
            are_functions = all(isinstance(value, _FUNCTIONS) for value in (each, other.get(name)))
            if are_functions and each is not other[name] and len(pairs) < PAIRS_MAX:
                pairs.append((_unpacked(each)[1], _unpacked(other[name])[1], (*path, name)))


def compare_callees(first: Callee, second: Callee, has_resource: bool) -> tuple[bool, str | None]:
    """Returns whether two functions have captured the same values, and the name of data in which they differ.

    Functions that hold other objects or functions are not the same, although they may act alike. Functions with other
    code count as the same, because their common `kind` declares that. With `has_resource`, only a tenant is named.
    """
    first_code, one = _code_and_values(first)
    second_code, other = _code_and_values(second)
    pairs = [(one.get(name), other.get(name)) for name in {*one, *other}]
    if first_code != second_code or all(a is b or (_is_id(a) and _is_id(b) and a == b) for a, b in pairs):
        return True, None

    def is_conflict(path: tuple[str, ...]) -> bool:
        # A counter, a time, and the other fields of a captured job or request may differ in a retry.
        name = path[0]
        is_id = not isinstance(one[name], (int, float)) or matches(IDENTIFIER, name) or name.startswith(BOUND)
        return names_owner(path) or (len(path) == 1 and is_id and not second.is_tool)

    conflicts = filter(names_tenant if has_resource else is_conflict, _captured_differences(one, other))
    return False, ".".join(next(conflicts, ())) or None


def uncovered_name(callee: Callee, covered: str) -> str | None:
    """Returns the name of a captured text or number that `covered` does not contain."""
    values = _code_and_values(callee)[1]
    return next((name for name, each in values.items() if _is_id(each) and str(each) not in covered), None)
