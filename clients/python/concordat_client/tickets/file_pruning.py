"""Prunes a file store. The TypeScript client writes the same files.

The entry `due/<hour>/<name>` schedules a record. It is a hard link, which needs no inode, and is not synced, because
its loss only keeps the record.
"""

from __future__ import annotations

import bisect
import contextlib
import functools
import itertools
import os
from pathlib import Path

from .due_records import DueRecord, StorePruning, parse_due
from .durable_files import discard, text_of
from .marker_files import MarkerFiles
from .stores import Marker

HOUR_MS = 3_600_000
# The most entries that one call reads from an hour's directory.
ENTRIES_MAX = 1_000


def _names_in(folder: Path, limit: int | None = None) -> list[str]:
    try:
        with os.scandir(folder) as entries:
            return sorted(entry.name for entry in itertools.islice(entries, limit))
    except FileNotFoundError:
        return []


# A process lists the directory that it is scanning only once.
@functools.lru_cache(maxsize=8)
def _tickets_in(folder: Path, prefix: str) -> list[str]:
    begun = (name for name in _names_in(folder) if name.startswith(prefix) and name.endswith(".begun"))
    return sorted(name.removesuffix(".begun") for name in begun)


class FilePruning(StorePruning):
    def __init__(self, folder: Path, markers: MarkerFiles) -> None:
        self._folder = folder
        self._markers = markers
        self._due = folder / "due"

    def schedule(self, record: DueRecord, end: Marker | None = None) -> None:
        if end:
            self._markers.append(end, is_synced=False)
        hour = self._due / str(record.due_ms // HOUR_MS)
        for folder in self._due, hour:
            folder.mkdir(0o700, exist_ok=True)
        with contextlib.suppress(FileExistsError, FileNotFoundError):
            os.link(self._folder / f"{record.ticket}.begun", hour / record.name)

    def prune(self, now_ms: int, limit: int) -> None:
        hours = sorted(int(name) for name in _names_in(self._due) if name.isdecimal() and int(name) * HOUR_MS <= now_ms)
        left = limit
        for hour in hours[:limit]:
            folder = self._due / str(hour)
            for record in map(parse_due, _names_in(folder, ENTRIES_MAX)):
                if record is None or record.due_ms > now_ms:
                    continue
                if left == 0:
                    return
                left -= 1
                discard(self._folder / f"{record.ticket}.json")
                if not record.keeps_begun:
                    discard(self._folder / f"{record.ticket}.begun")
                # The entry goes last, so that the next call finishes the work after a crash.
                discard(folder / record.name)
            if (hour + 1) * HOUR_MS <= now_ms:
                with contextlib.suppress(OSError):  # The directory has entries.
                    folder.rmdir()

    def tickets(self, prefix: str, after: str, limit: int) -> list[str]:
        known = _tickets_in(self._folder, prefix)
        start = bisect.bisect_right(known, after)
        return known[start : start + limit]

    def note(self, name: str) -> str | None:
        return text_of(self._folder / name)

    def set_note(self, name: str, text: str) -> None:
        (self._folder / name).touch(0o600)
        (self._folder / name).write_text(text)
