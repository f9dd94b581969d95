"""Selects a program's context. The TypeScript client follows the same rules, and its tests run the same cases."""

from __future__ import annotations

import contextlib
import os
import re
from pathlib import Path

from ..access import ID_PATTERN
from ..addresses import address
from ..epochs import swarm_id_of
from ..user_folders import saved_context_file, setting
from .context_file import Context, absolute_path, context_error, read_context_file, read_parsed
from .local_folder import SELECT, default_folder, no_swarm, read_swarm

CONTEXT_FILE = "context.json"


def _saved_file(name: str) -> Path:
    file = saved_context_file(name)
    if file.exists():
        return file
    names = sorted(each.stem for each in file.parent.glob("*.json"))
    choice = f"choose {' or '.join(names)}, or " if names else ""
    advice = f"write ./{name} for the path" if Path(name).exists() else f"create it with `concordat context add {name}`"
    raise context_error(f"there is no context {name}: {choice}{advice}", "NO_CONTEXT")


def _local_context(folder: Path) -> Context:
    genesis, servers = read_swarm(folder)
    file = folder / "genesis.json"
    swarm_id = read_parsed(file, "genesis", lambda _: swarm_id_of(genesis).hex())
    return Context(folder, swarm_id, {"genesis": file}, servers, is_local=True)


def _selected(selector: str | os.PathLike[str]) -> Context:
    if selector == "":
        raise context_error("the context must be a name or a path")
    if isinstance(selector, str) and re.fullmatch(ID_PATTERN, selector):
        return read_context_file(_saved_file(selector))
    path = absolute_path(os.fspath(selector), Path())
    if not os.path.isdir(path):
        return read_context_file(path)
    is_local = not os.path.exists(path / CONTEXT_FILE) and os.path.exists(path / "genesis.json")
    return _local_context(path) if is_local else read_context_file(path / CONTEXT_FILE)


def resolve_context(selector: str | os.PathLike[str] | None) -> Context:
    """Returns the context that a program names, or CONCORDAT_CONTEXT, or the swarm that runs in the working directory.

    It ignores the current context, so that `concordat context use` never redirects a program. Raises SwarmError.
    """
    if selector is not None:
        return _selected(selector)
    variable = setting("CONCORDAT_CONTEXT")
    url = setting("CONCORDAT_URL")
    if not variable:
        if url:
            raise no_swarm(f"CONCORDAT_URL is set, but selects a swarm only for commands: {SELECT}")
        return _local_context(default_folder())
    context = _selected(variable)
    with contextlib.suppress(ValueError):
        if not url or address(url) in context.addresses:
            return context
    problem = f"CONCORDAT_URL names an address that is not in the context {context.file}"
    raise context_error(f"{problem}: remove CONCORDAT_URL or CONCORDAT_CONTEXT")
