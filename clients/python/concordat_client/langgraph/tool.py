"""Wraps a LangChain tool so that it runs only with a ticket."""

from __future__ import annotations

import functools
from collections.abc import Callable
from typing import Any, cast, overload

from langchain_core.tools import BaseTool, Tool
from langchain_core.tools import tool as as_tool
from pydantic import ValidationError

from ..approvals.options import ApprovalOptions
from .conversation import Conversation
from .gate import ToolGate
from .invocation import Invocation


class ProtectedTool(BaseTool):
    """A tool with the name, schema and settings of `original`, which it runs only after approval."""

    original: Any
    gate: Any
    pause: bool

    @property
    def args(self) -> Any:
        return self.original.args

    @property
    def func(self) -> Any:
        """The protected function. `ToolNode` reads its annotations to find the arguments that it must inject."""
        function = getattr(self.original, "func", None) or getattr(self.original, "coroutine", None)
        return function and functools.wraps(function)(lambda **arguments: self.invoke(arguments))

    def get_input_schema(self, config: Any = None) -> Any:
        return self.original.get_input_schema(config)

    def run(self, tool_input: Any, *args: Any, **options: Any) -> Any:
        if getattr(self.original, "func", True) is None:
            raise NotImplementedError(f"the tool {self.name} is asynchronous: use ainvoke")
        try:
            invocation = Invocation(self.original, self.gate, self.pause, tool_input, options)
        except ValidationError:
            return super().run(tool_input, *args, **options)
        return invocation.run(lambda bound: bound.run(tool_input, *args, **options))

    async def arun(self, tool_input: Any, *args: Any, **options: Any) -> Any:
        try:
            invocation = Invocation(self.original, self.gate, self.pause, tool_input, options)
        except ValidationError:
            return await super().arun(tool_input, *args, **options)
        return await invocation.async_run(lambda bound: bound.arun(tool_input, *args, **options))

    def _run(self, *_args: Any, **_arguments: Any) -> Any:
        # The base class gets only invalid input, so that it applies `handle_validation_error` and the callbacks.
        raise ValueError(f"the schema of {self.name} rejected an input and then accepted it: make it deterministic")


@overload
def require_approval(
    tool: None = None, /, *, pause: bool = True, conversation: Conversation | None = None, **options: Any
) -> Callable[[Any], BaseTool]: ...


@overload
def require_approval(
    tool: BaseTool | Callable[..., Any],
    /,
    *,
    pause: bool = True,
    conversation: Conversation | None = None,
    **options: Any,
) -> BaseTool: ...


def require_approval(
    tool: Any = None, /, *, pause: bool = True, conversation: Conversation | None = None, **options: Any
) -> Any:
    """Returns a tool that runs only after the swarm's approval, and at most once per call. Also a decorator.

    In a graph with a checkpointer, a call interrupts the graph until it has its votes. Elsewhere, the call waits.

    Args:
        tool: A LangChain tool, or a function with a docstring. It may be synchronous or asynchronous.
        pause: If False, the call waits for the votes even in a graph with a checkpointer.
        conversation: Names a call's conversation, in place of the adapter's rules. Calls are then one action if they
            have the same conversation, id and input. A function receives the call's config. It excludes `key`.
        **options: The options of `concordat_client.require_approval`. Functions such as `key` receive the tool's
            arguments by name, as JSON values. By default, `kind` is the tool's name, and each call of the model has its
            own key. Always pass `key` for payments. A call without a tool call id needs `key` or `repeat`.
    """
    if tool is None:
        return functools.partial(require_approval, pause=pause, conversation=conversation, **options)
    if isinstance(tool, ProtectedTool):
        raise TypeError(f"the tool {tool.name} already requires approval: wrap it only once")
    if not isinstance(tool, BaseTool) and not callable(tool):
        raise TypeError(f"the first argument must be a LangChain tool or a function, not {type(tool).__name__}")
    original = tool if isinstance(tool, BaseTool) else as_tool(tool)
    settings = {name: getattr(original, name) for name in BaseTool.model_fields}
    if isinstance(original, Tool) and original.args_schema is None:
        # LangChain recognizes a tool that takes one string by its class, so the wrapper needs an explicit schema.
        settings["args_schema"] = {"type": "object", "properties": original.args, "required": [*original.args]}
    return ProtectedTool(
        **settings,
        original=original,
        gate=ToolGate(original, cast(ApprovalOptions, options), conversation),
        pause=pause,
    )
