"""Keeps private files out of git, by the same rule as `keepOutOfGit` in the TypeScript client."""

from __future__ import annotations

import contextlib
import os
import re
from collections.abc import Sequence
from pathlib import Path

ANY_NAME = r"(?!\.git$).*"
"""The names in a directory whose own name Concordat has chosen, such as `~/.config/concordat`."""

_FILE = ".gitignore"


def _is_own(folder: Path, secrets: Sequence[str], others: str) -> bool:
    """The working directory is never Concordat's, because an empty one may be a project that has just been started."""
    known = (*secrets, _FILE)
    return not folder.samefile(".") and all(name in known or re.fullmatch(others, name) for name in os.listdir(folder))


def keep_out_of_git(folder: Path, secrets: Sequence[str], others: str) -> None:
    """Writes a .gitignore with `*` into a directory that has none, and only `secrets` and names that match `others`.

    Any other directory gets a line for each of `secrets`, which must contain no wildcards. Errors are ignored, because
    keys on a read-only or full disk must stay usable.
    """
    file = folder / _FILE
    with contextlib.suppress(OSError):
        text = file.read_bytes().decode(errors="replace") if file.exists() else ""
        lines = set(text.splitlines()) - {""}
        is_whole = not text and _is_own(folder, secrets, others)
        missing = ["*"] if is_whole else [f"/{name}" for name in secrets if f"/{name}" not in lines]
        if lines == {"*"} or not missing:
            return
        end = "\r\n" if "\r\n" in text else "\n"
        start = end if text and not text.endswith("\n") else ""
        # Git ignores a link in this place, and the directory may belong to another user.
        no_link: int = getattr(os, "O_NOFOLLOW", 0)
        mode = 0o600 if is_whole else 0o644
        with open(file, "ab", opener=lambda path, flags: os.open(path, flags | no_link, mode)) as written:
            written.write((start + end.join(missing) + end).encode())
