"""The file operations of a file store."""

from __future__ import annotations

import contextlib
import errno
import os
import sys
import uuid
from pathlib import Path

from ..files import read_bytes


def sync(descriptor: int) -> None:
    os.fsync(descriptor)
    if sys.platform == "darwin":
        import fcntl

        # On macOS, fsync leaves the data in the drive's cache. Not every file system supports F_FULLFSYNC.
        with contextlib.suppress(OSError):
            fcntl.fcntl(descriptor, fcntl.F_FULLFSYNC)


def sync_folder(folder: Path) -> None:
    # Windows cannot open a directory.
    if sys.platform == "win32":
        return
    try:
        descriptor = os.open(folder, os.O_RDONLY)
        try:
            sync(descriptor)
        finally:
            os.close(descriptor)
    except OSError as error:
        # Some file systems cannot sync a directory. Any other error may be a lost write.
        if error.errno not in (errno.EPERM, errno.EISDIR, errno.EINVAL, errno.ENOTSUP):
            raise


def make_folder(folder: Path) -> None:
    for missing in [each for each in (*reversed(folder.parents), folder) if not each.is_dir()]:
        missing.mkdir(0o700, exist_ok=True)
        sync_folder(missing.parent)


def discard(file: Path) -> None:
    """Deletes a file that is harmless if it stays. Windows refuses while the file is open under any of its names."""
    with contextlib.suppress(FileNotFoundError, PermissionError):
        file.unlink()


def create_file(file: Path, text: str) -> bool:
    """Creates a file atomically and durably, and returns False if it already exists.

    If several processes try concurrently, exactly one succeeds.
    """
    draft = file.with_name(f".{uuid.uuid4()}")
    try:
        with open(draft, "xb", opener=lambda path, flags: os.open(path, flags, 0o600)) as written:
            written.write(text.encode())
            written.flush()
            sync(written.fileno())
        os.link(draft, file)
        return True
    except FileExistsError:
        return False
    finally:
        discard(draft)
        sync_folder(file.parent)


def text_of(file: Path) -> str | None:
    try:
        return read_bytes(file).decode(errors="replace")
    except FileNotFoundError:
        return None
