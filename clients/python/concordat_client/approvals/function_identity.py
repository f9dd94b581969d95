"""Identifies a function whose kind is only its name."""

from __future__ import annotations

import contextlib
import functools
import inspect
import json
import os
import re
import textwrap
import tokenize
from types import CodeType
from typing import Any

from ..actions.action_call import ID_DIGITS, Caller
from ..encoding import sha256


def _compiled(value: object) -> object:
    if isinstance(value, CodeType):
        return [value.co_code.hex(), value.co_names, value.co_freevars, [_compiled(each) for each in value.co_consts]]
    return sorted(map(repr, value)) if isinstance(value, frozenset) else repr(value)


# A program may protect a function anew for each request, after a deployment has replaced the file.
@functools.lru_cache(maxsize=4096)
def _text_of(code: CodeType, file: str) -> object:
    """Returns the source without decorators, comment lines and blank lines, which is the same in every Python version.

    Without a source file, as with `python -c`, it returns the bytecode.
    """
    try:
        lines = [] if file.startswith("<") else inspect.getsourcelines(code)[0]
    except (OSError, SyntaxError, tokenize.TokenError):
        lines = []
    start = next((at for at, line in enumerate(lines) if re.match(r"\s*(async\s+)?def\s", line)), 0)
    kept = (line.rstrip() for line in lines[start:] if line.strip()[:1] not in ("", "#"))
    return textwrap.dedent("\n".join(kept)) or _compiled(code)


def _innermost(function: Any) -> Any:
    function = inspect.unwrap(function)
    return _innermost(function.func) if isinstance(function, functools.partial) else function


def _describe(function: Any) -> list[object]:
    code = getattr(function, "__code__", None) or getattr(type(function).__call__, "__code__", None)
    name = getattr(function, "__qualname__", type(function).__qualname__)
    if not isinstance(code, CodeType):
        return ["", name, getattr(function, "__module__", None)]
    # Directories change with deployments.
    return [os.path.basename(code.co_filename), name, _text_of(code, code.co_filename)]


def function_caller(label: str, function: object, description: str = "") -> Caller:
    """Also covers the functions in the closure, which are all that the products of a factory may differ in."""
    inner = _innermost(function)
    parts = [_describe(inner)]
    for cell in getattr(inner, "__closure__", None) or ():
        with contextlib.suppress(ValueError):  # The variable has no value yet.
            if inspect.isroutine(cell.cell_contents):
                parts.append(_describe(_innermost(cell.cell_contents)))
    file = parts[0][0]
    digest = sha256(json.dumps([parts, description]).encode()).hex()[:ID_DIGITS]
    return Caller(f"{label} in {file}" if file else label, function=digest)
