"""Warns if LangGraph or LangChain lacks a private member that the adapter needs. The package accepts newer versions."""

from __future__ import annotations

from collections.abc import Container, Mapping
from typing import Any

from ..approvals.recent_calls import notify_once

# The versions that scripts/ensure.mjs installs for the tests.
TESTED_VERSIONS = "langgraph 1.1 and langchain-core 1.2"
TOOL_MEMBERS = "_parse_input", "_filter_injected_args", "_run", "_arun"
NODE_MEMBERS = "__pregel_scratchpad", "__pregel_checkpointer", "__pregel_task_id", "__pregel_read", "__pregel_runtime"


def _check(framework: str, present: Container[str], names: tuple[str, ...]) -> None:
    for name in names:
        if name not in present:
            notify_once(
                "",
                f"this version of {framework} lacks `{name}`, so the adapter may not pause a run or recognise a "
                f"resumed call. Set the option `key`, and install a tested version: {TESTED_VERSIONS}",
            )


def check_tool(tool: object) -> None:
    _check("LangChain", dir(tool), TOOL_MEMBERS)


def check_node(config: Mapping[str, Any]) -> None:
    """Checks the config of a call if its public fields show that the call runs in a graph."""
    if config["configurable"].get("checkpoint_ns") or "langgraph_node" in config.get("metadata", ()):
        _check("LangGraph", config["configurable"], NODE_MEMBERS)
