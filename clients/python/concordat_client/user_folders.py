"""Locates the user's keys, contexts and ticket stores, where the command and the TypeScript client keep them."""

from __future__ import annotations

import contextlib
import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path

from .errors import SwarmError

MOVE_CONFIG = "set HOME or XDG_CONFIG_HOME to a writable directory"
MOVE_STATE = "set HOME or XDG_STATE_HOME to a writable directory that survives restarts"


def setting(name: str) -> str:
    """Returns an environment variable without enclosing quotes, which `docker run --env-file` passes on."""
    return re.sub(r"""^(["'])(.*)\1$""", r"\2", os.environ.get(name, "").strip()).strip()


def _absolute(path: str) -> Path | None:
    return Path(path) if os.path.isabs(path) else None


def _system_home() -> Path | None:
    """On Windows, this is the user's profile even if HOME is set. A container's user id may have none."""
    return _absolute(os.path.expanduser("~"))


def expand_home(path: str) -> Path | None:
    """Expands a leading `~`. Returns None if the path needs a home directory and the user has none.

    On Windows, a file that is not below HOME may be in the user's profile.
    """
    if not re.match(r"~([/\\]|$)", path):
        return Path(path)
    homes = _absolute(setting("HOME")), _system_home() if sys.platform == "win32" else None
    paths = [home / path[1:].lstrip("/\\") for home in homes if home]
    return next(filter(os.path.exists, paths), paths[0] if paths else None)


def _xdg_folder(variable: str, home: Path | None, in_home: str, remedy: str) -> Path:
    base = _absolute(setting(variable)) or (home / in_home if home else None)
    if base is None:
        raise SwarmError(400, "INVALID_CONTEXT", f"there is no home directory for keys, contexts and stores: {remedy}")
    return base / "concordat"


def config_folder() -> Path:
    """Returns the directory of the user's default key and contexts. Raises SwarmError without a home directory."""
    return _xdg_folder("XDG_CONFIG_HOME", _absolute(setting("HOME")) or _system_home(), ".config", MOVE_CONFIG)


def saved_context_file(name: str) -> Path:
    """Returns the path of a saved context, which need not exist."""
    in_home = (
        None if _absolute(setting("XDG_CONFIG_HOME")) else expand_home(f"~/.config/concordat/contexts/{name}.json")
    )
    return in_home or config_folder() / "contexts" / f"{name}.json"


def state_folder() -> Path:
    """Returns the directory of protected functions' keys and stores. Raises SwarmError without a home directory."""
    return _xdg_folder("XDG_STATE_HOME", _system_home(), ".local/state", MOVE_STATE)


def cache_folders() -> list[Path]:
    """Returns the possible cache directories, the preferred one first. The last needs no home directory."""
    folders = [Path(setting("XDG_CACHE_HOME"), "concordat"), expand_home("~/.cache/concordat")]
    if os.name == "posix":
        folders.append(Path(setting("TMPDIR") or "/tmp", f"concordat-{os.getuid()}"))
    return [folder for folder in folders if folder and folder.is_absolute()]


@contextlib.contextmanager
def keeping(what: str, folder: Path, remedy: str) -> Iterator[None]:
    """Adds the cause and the remedy to an OSError in a directory that the user did not choose."""
    try:
        yield
    except OSError as failed:
        problem = f"{what} cannot be kept in {folder}, because that directory is not writable or cannot be created"
        raise OSError(failed.errno, f"{problem} ({failed.strerror}): {remedy}") from None
