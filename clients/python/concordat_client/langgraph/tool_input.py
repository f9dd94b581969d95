"""The input of one tool call. The tool runs with the values that were parsed for the ticket."""

from __future__ import annotations

import contextlib
import copy
import functools
from typing import Any

from langchain_core.tools import BaseTool
from pydantic import TypeAdapter
from pydantic_core import to_jsonable_python

from ..actions.equal_tickets import is_same_json
from ..state.errors import refusal
from ..tickets.argument_types import in_order
from ..tickets.lazy_results import completed, completed_in_task, items_or
from ..tickets.records import declared_fields, hidden_field_problem, hidden_fields, is_record
from .generated_values import Path, generated_paths, value_at


def _without_injected(tool: BaseTool, arguments: dict[str, Any]) -> dict[str, Any]:
    """Omits the values that LangGraph injects, such as the state. Keeps every argument that the model can set."""
    visible = {*tool._filter_injected_args(arguments)}
    if isinstance(tool.args_schema, dict):
        visible |= {"callbacks", "run_manager"}
    else:
        visible |= {*tool.args}
    return {name: value for name, value in arguments.items() if name in visible}


def _attributes(record: object) -> dict[str, str]:
    """Returns the names of a record's fields by their names in JSON."""
    fields = declared_fields(type(record))
    return {getattr(field, "serialization_alias", None) or name: name for name, field in fields.items()}


def _completed(value: Any, plain: Any) -> Any:
    """Returns pydantic's JSON of a value with sets in a fixed order. Refuses a hidden field of the input."""
    if getattr(value, "__pydantic_root_model__", False):
        return _completed(value.root, plain)
    if isinstance(value, (list, tuple, set, frozenset)) and isinstance(plain, list) and len(value) == len(plain):
        items = [_completed(*pair) for pair in zip(value, plain)]
        return items if isinstance(value, (list, tuple)) else in_order(items)
    if isinstance(value, dict) and isinstance(plain, dict) and len(value) == len(plain):
        return {name: _completed(each, plain[name]) for each, name in zip(value.values(), plain)}
    if not is_record(type(value)) or not isinstance(plain, dict):
        return plain
    fields = dict(plain)
    hidden = hidden_fields(value)
    for name, attribute in _attributes(value).items():
        each = getattr(value, attribute)
        # An excluded field that the caller did not set is the program's own data, such as a credential.
        if name not in plain and attribute not in getattr(value, "model_fields_set", [attribute]):
            continue
        if attribute in hidden:
            raise refusal("INVALID_FIELD", f"{type(value).__name__}: {hidden_field_problem(attribute)}")
        shown = plain[name] if name in plain else to_jsonable_python(each, fallback=lambda other: type(other).__name__)
        fields[name] = _completed(each, shown)
    return fields


def _replaced(value: Any, path: Path, plain: object) -> Any:
    """Returns a copy of a parsed value that has, at a path, a JSON value in the type of the current one."""
    if not path:
        return TypeAdapter(type(value)).validate_python(plain)
    name: Any = path[0]
    copied: Any = list(value) if isinstance(value, tuple) else copy.copy(value)
    if is_record(type(value)):
        name = _attributes(value)[name]
        object.__setattr__(copied, name, _replaced(getattr(value, name), path[1:], plain))
    else:
        copied[name] = _replaced(value[name], path[1:], plain)
    return getattr(value, "_make", tuple)(copied) if isinstance(value, tuple) else copied


class ToolInput:
    """The constructor raises the tool's validation error for an invalid input.

    Attributes:
        sent: The JSON of the input before parsing.
        dumped: Pydantic's own JSON of the parsed input.
        shown: The JSON that approvers see.
        reparsed: The same JSON after a second parse.
        generated: The result of `generated_paths`.
        returned: The value of the tool's function, which LangChain turns into text. Empty until it has returned.
    """

    def __init__(self, tool: BaseTool, given: Any, call_id: str | None) -> None:
        self._tool = tool
        self._call_id = call_id
        self.returned: list[object] = []
        sent = self._named(given)
        self.injected = {name: given[name] for name in given if name not in sent} if isinstance(given, dict) else {}
        self.sent = to_jsonable_python(sent, fallback=lambda other: type(other).__name__)
        self._parsed = self._parse(given)
        self.dumped = to_jsonable_python(self._named(self._parsed))
        self.shown = self._show(self._parsed)
        self.reparsed = self.shown if self.shown == self.sent else self._show(self._parse(given))
        self.generated = generated_paths(self.sent, self.shown, self.reparsed)

    def adopt(self, approved: object) -> None:
        """Takes the generated values from the arguments of the call's ticket."""
        with contextlib.suppress(ValueError, TypeError, LookupError):
            for path in self.generated:
                if value_at(approved, path) != value_at(self.shown, path):
                    self._parsed = _replaced(self._parsed, path, value_at(approved, path))
        self.shown = self._show(self._parsed)
        if not is_same_json(self.shown, approved):
            problem = f"the schema of {self._tool.name} generates a value that cannot be restored from its ticket"
            raise refusal("INVALID_FIELD", f"{problem}: generate the value inside the tool")

    def bound_tool(self) -> BaseTool:
        """Returns the tool in a form that does not parse its input again."""
        bound = copy.copy(self._tool)
        tool = self._tool

        # The original's methods run, so that a tool which changes its own attributes keeps them. LangChain would turn
        # a generator into text without running it.
        @functools.wraps(tool._run)
        def run(*args: Any, **kwargs: Any) -> object:
            return self._finish(tool._run(*args, **kwargs))

        @functools.wraps(tool._arun)
        async def async_run(*args: Any, **kwargs: Any) -> object:
            return self._finish(await completed_in_task(tool._arun(*args, **kwargs)))

        vars(bound).update(_parse_input=lambda *_: self._parsed, _run=run, _arun=async_run)
        return bound

    def _finish(self, output: object) -> object:
        self.returned = [items_or(completed(output))]
        return self.returned[0]

    def _parse(self, given: Any) -> Any:
        # The caller can modify its input during the wait, and the tool must still receive what the approvers saw.
        copied = {**given, **copy.deepcopy(self._named(given))} if isinstance(given, dict) else given
        return self._tool._parse_input(copied, self._call_id)

    def _named(self, values: Any) -> dict[str, Any]:
        tool = self._tool
        return _without_injected(tool, values) if isinstance(values, dict) else {next(iter(tool.args), "input"): values}

    def _show(self, parsed: Any) -> Any:
        named = self._named(parsed)
        return _completed(named, to_jsonable_python(named))
