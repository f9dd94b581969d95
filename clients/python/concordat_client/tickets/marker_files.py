"""The markers of a file store, as lines `<name> <text>;` in the files of `markers/`. TypeScript writes the same.

The files only grow, and the system orders concurrent appends, so the first line with a name is its marker. Each line
starts with a line break, so that the remains of an interrupted write, which lack the semicolon, damage no other line.
"""

from __future__ import annotations

import errno
import os
import re
import sys
from pathlib import Path

from ..files import read_bytes
from .durable_files import make_folder, sync, sync_folder
from .record_check import hash_of
from .stores import Marker, StoreMarkers

# The number of hex digits in a file's name. With 4,096 files, each has about a thousand of four million actions.
FILE_DIGITS = 3


def _open_for_appending(file: Path) -> int:
    if sys.platform != "win32":
        return os.open(file, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
    import ctypes
    import msvcrt

    # On Windows, O_APPEND seeks and then writes. Only a handle without the right FILE_WRITE_DATA appends atomically.
    append_only, share_all, open_always, normal = 0x120194, 7, 4, 0x80
    create = ctypes.WinDLL("kernel32", use_last_error=True).CreateFileW
    create.restype = ctypes.c_ssize_t
    handle = create(str(file), append_only, share_all, None, open_always, normal, None)
    if handle == -1:
        raise ctypes.WinError(ctypes.get_last_error())
    return msvcrt.open_osfhandle(handle, os.O_NOINHERIT)


class MarkerFiles(StoreMarkers):
    def __init__(self, store_folder: Path) -> None:
        self._folder = store_folder / "markers"

    def read(self, name: str) -> str | None:
        try:
            lines = read_bytes(self._file_of(name))
        except FileNotFoundError:
            return None
        for rest in lines.split(f"\n{name} ".encode())[1:]:
            text, semicolon, _ = rest.partition(b"\n")[0].rpartition(b";")
            if semicolon:
                return text.decode("latin-1")
        return None

    def add(self, marker: Marker) -> str | None:
        self.append(marker, is_synced=True)
        return self.read(marker.name)

    def append(self, marker: Marker, is_synced: bool) -> None:
        make_folder(self._folder)
        line = f"\n{marker.name} {marker.text};".encode()
        descriptor = _open_for_appending(self._file_of(marker.name))
        try:
            # The directory is synced before the first line, so a process that finds a line need not sync it.
            if os.fstat(descriptor).st_size == 0:
                sync_folder(self._folder)
            if os.write(descriptor, line) < len(line):
                raise OSError(errno.ENOSPC, f"{self._folder} is full")
            if is_synced:
                sync(descriptor)
        finally:
            os.close(descriptor)

    def _file_of(self, name: str) -> Path:
        """All markers of a key share a file."""
        return self._folder / hash_of(FILE_DIGITS, re.sub(r"-\d+(-end)?$", "", name))
