"""How a store schedules the deletion of records. The TypeScript client has the same format."""

from __future__ import annotations

import abc
import re
from typing import NamedTuple

from .stores import Marker


def time_text(ms: int) -> str:
    """Times have a fixed width, so that names sort by time."""
    return f"{ms:016}"


class DueRecord(NamedTuple):
    """A record that may be deleted from `due_ms` on.

    With `keeps_begun`, only the outcome is deleted, because no marker shows that the effect began.
    """

    due_ms: int
    ticket: str
    keeps_begun: bool = False

    @property
    def name(self) -> str:
        return f"{time_text(self.due_ms)}-{self.ticket}{'-result' if self.keeps_begun else ''}"


def parse_due(name: str) -> DueRecord | None:
    found = re.fullmatch(r"(\d{16})-([0-9a-f]{32}-\d+)(-result)?", name)
    return DueRecord(int(found[1]), found[2], bool(found[3])) if found else None


class StorePruning(abc.ABC):
    """What a store needs for its records to be pruned. Each step may be repeated, also by several processes at once."""

    @abc.abstractmethod
    def schedule(self, record: DueRecord, end: Marker | None = None) -> None:
        """Schedules a record's deletion, and writes the marker that keeps its outcome."""

    @abc.abstractmethod
    def prune(self, now_ms: int, limit: int) -> None:
        """Deletes up to `limit` records that are due."""

    @abc.abstractmethod
    def tickets(self, prefix: str, after: str, limit: int) -> list[str]:
        """Lists the keys of recorded tickets that start with `prefix`, in a fixed order, and after the key `after`."""

    @abc.abstractmethod
    def note(self, name: str) -> str | None: ...

    @abc.abstractmethod
    def set_note(self, name: str, text: str) -> None: ...
