"""Keeps the records of verified epochs in the user's cache directory. A failure only costs time."""

from __future__ import annotations

import contextlib
import os
import stat
from pathlib import Path

from .user_folders import cache_folders

RECORDS_MAX = 256
_RECORD_BYTES_MAX = 100
_OTHERS_WRITE = stat.S_IWGRP | stat.S_IWOTH


def _is_own(status: os.stat_result) -> bool:
    return os.name != "posix" or (status.st_uid == os.getuid() and not status.st_mode & _OTHERS_WRITE)


def _is_safe_parent(folder: Path) -> bool:
    """Returns whether no other user can replace this user's files in the directory."""
    if os.name != "posix":
        return True
    status, user = folder.stat(), os.getuid()
    # A group whose id equals the user id is the user's private group.
    strangers = stat.S_IWOTH if status.st_gid == user != 0 else _OTHERS_WRITE
    # In a user namespace, root has the id that owns `/`.
    has_trusted_owner = status.st_uid in (user, 0, os.stat("/").st_uid)
    return has_trusted_owner and bool(not status.st_mode & strangers or status.st_mode & stat.S_ISVTX)


def _private_folder(cache: Path, create: bool = False) -> Path:
    """Returns the real path of the records' directory. Raises OSError if it is missing or others can change it."""
    if os.name == "posix" and cache.is_symlink() and cache.lstat().st_uid != os.getuid():
        raise PermissionError(f"another user owns the link {cache}")
    folder = Path(os.path.realpath(cache)) / "epochs"
    for path in [*reversed(folder.parents), folder]:
        if create and not path.exists():
            path.mkdir(mode=0o700, exist_ok=True)
        is_safe = _is_own(path.lstat()) if path in (folder, folder.parent) else _is_safe_parent(path)
        if path.is_symlink() or not is_safe:
            raise PermissionError(f"other users can change {path}")
    return folder


def read_record(name: str) -> str:
    """Returns the latest record of this name that only the user can have written, or an empty string."""
    found: list[tuple[float, str]] = []
    for cache in cache_folders():
        with contextlib.suppress(OSError, ValueError):
            file = _private_folder(cache) / name
            status = file.lstat()
            if stat.S_ISREG(status.st_mode) and _is_own(status) and status.st_size <= _RECORD_BYTES_MAX:
                found.append((status.st_mtime, file.read_text("ascii")))
    return max(found)[1] if found else ""


def write_record(name: str, record: str) -> None:
    """Replaces a record atomically, in the first directory that is private and writable."""
    for cache in cache_folders():
        with contextlib.suppress(OSError):
            file = _private_folder(cache, create=True) / name
            _replace(file, record)
            _delete_oldest(file)
            return


def _replace(file: Path, record: str) -> None:
    draft = file.with_name(f"{os.urandom(16).hex()}.tmp")
    try:
        draft.touch(mode=0o600, exist_ok=False)
        draft.write_text(record, "ascii")
        draft.replace(file)
    finally:
        draft.unlink(missing_ok=True)


def _delete_oldest(kept: Path) -> None:
    # Another process may delete a file at the same time.
    with contextlib.suppress(OSError):
        others = [file for file in kept.parent.iterdir() if file != kept]
        for file in sorted(others, key=lambda file: -file.lstat().st_mtime)[RECORDS_MAX - 1 :]:
            file.unlink(missing_ok=True)
