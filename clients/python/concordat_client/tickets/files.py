"""A ticket store in a directory. TypeScript executors write the same files, and may share the directory."""

from __future__ import annotations

import json
import os
import re
import time
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import cast

from ..files import read_bytes
from ..git_ignore import keep_out_of_git
from .durable_files import create_file, discard, make_folder, sync, text_of
from .file_pruning import FilePruning
from .marker_files import MarkerFiles
from .outcomes import without_result
from .record_check import parse_record
from .run_marker import is_running, run_marker
from .stores import (
    KEY_TAKEN,
    STALE_FENCE,
    Fence,
    StoredGrant,
    StoredOutcome,
    TicketRecord,
    TicketStore,
    check_same_store,
    marker_of,
)
from .waiting import next_pause


def _id_in(folder: Path) -> str:
    return read_bytes(folder / "store-id").decode().strip()


def _is_stale(folder: Path, fence: Fence) -> bool:
    """Records the fence on disk, then returns whether a higher fence is recorded.

    Writing before reading makes concurrent calls safe: the call with the lower fence either sees the higher fence,
    or finished its check before the higher fence was written.
    """
    fences = folder / f"fence-{fence.resource}"
    make_folder(fences)
    create_file(fences / str(fence.value), "")
    seen = [int(name) for name in os.listdir(fences) if re.fullmatch("[0-9]+", name)]
    for lower in (each for each in seen if each < fence.value):
        discard(fences / str(lower))
    return any(each > fence.value for each in seen)


class _TicketFiles:
    """The two files that record one ticket.

    `<ticket>.begun` is written before the effect runs. Its first line names a marker file that shows whether the
    process is still running.

    `<ticket>.json` contains the outcome. If this file cannot be written, the outcome is appended to `<ticket>.begun`
    instead, without the effect's return value. A final dot shows that the appended line is complete.
    """

    def __init__(self, folder: Path, grant: StoredGrant) -> None:
        self._folder = folder
        self._fence = grant.fence
        self._claim = marker_of(grant)
        self._begun = folder / f"{grant.ticket}.begun"
        self._outcome_file = folder / f"{grant.ticket}.json"

    def once(self, work: Callable[[None], StoredOutcome]) -> StoredOutcome | None:
        while True:
            record = self.inspect() or self._try_run(work)
            if record == "running":
                time.sleep(next_pause())
            elif record is not None:
                return None if isinstance(record, str) else record

    def inspect(self) -> TicketRecord:
        while (marker := self._marker()) is not None:
            # Check whether the other call is still running before reading its outcome. That call writes the outcome and
            # then removes its marker, so the opposite order could miss both.
            is_live = is_running(self._folder, marker)
            stored = self._read_end()
            if stored is not None:
                return stored
            if is_live:
                return "running"
            if self._marker() == marker:
                return "begun"
        # An outcome forbids another run even if `<ticket>.begun` was lost.
        return self._read_end()

    def _marker(self) -> str | None:
        text = text_of(self._begun)
        return None if text is None else text.partition("\n")[0]

    def _try_run(self, work: Callable[[None], StoredOutcome]) -> StoredOutcome | None:
        """Runs the work and returns its outcome, or None if another call began first."""
        with run_marker(self._folder) as marker:
            if not create_file(self._begun, f"{marker}\n"):
                return None
            return self._write_end(self._refusal() or work(None))

    def _refusal(self) -> StoredOutcome | None:
        """Records the fence and claims the marker. Returns the ticket's outcome if either forbids the run."""
        claim = self._claim
        try:
            if self._fence is not None and _is_stale(self._folder, self._fence):
                return STALE_FENCE
            return KEY_TAKEN if claim and MarkerFiles(self._folder).add(claim) != claim.text else None
        except OSError:
            # The effect has not begun, so a later call may run it.
            self._begun.unlink()
            raise

    def _write_end(self, stored: StoredOutcome) -> StoredOutcome:
        try:
            create_file(self._outcome_file, json.dumps(stored, separators=(",", ":")))
        except OSError as error:
            # Append a short outcome to the existing file instead. It fits into the file's allocated block, so this
            # works even on a full disk.
            stored = without_result(stored, error)
            with open(self._begun, "ab") as begun:
                begun.write(f"{json.dumps(stored)}\n.".encode())
                begun.flush()
                sync(begun.fileno())
        return stored

    def _read_end(self) -> StoredOutcome | None:
        text = text_of(self._outcome_file)
        if text is None:
            line = re.search(r"\n(.+)\n\.$", text_of(self._begun) or "")
            text = line[1] if line else None
        return None if text is None else cast(StoredOutcome, parse_record(text))


_STORE_NAMES = (
    r"store-id|secret|markers|due|calls|fence-.*|scan-\w+|\w+-\d+\.(begun|json)|\w{32}\.last|\.run-.*|\.[\w-]{36}"
)


class _FileStore:
    rolls_back = False

    def __init__(self, folder: Path) -> None:
        make_folder(folder)
        keep_out_of_git(folder, [], _STORE_NAMES)
        # Open an existing store without writing, so that this also works on a full disk.
        if not (folder / "store-id").exists():
            create_file(folder / "store-id", str(uuid.uuid4()))
        self.id, self._folder = _id_in(folder), folder
        self.markers = MarkerFiles(folder)
        self.pruning = FilePruning(folder, self.markers)

    def once(self, grant: StoredGrant, work: Callable[[None], StoredOutcome]) -> StoredOutcome | None:
        check_same_store(self._folder, self.id, _id_in(self._folder))
        return _TicketFiles(self._folder, grant).once(work)

    def inspect(self, grant: StoredGrant) -> TicketRecord:
        return _TicketFiles(self._folder, grant).inspect()


def file_store(path: str | os.PathLike[str]) -> TicketStore:
    """Returns a ticket store in a directory on a local disk, for effects outside a database.

    The store writes `<ticket>.begun` before the effect and `<ticket>.json` after it, so an effect runs at most once.
    After a crash between the two, the outcome is unknown (UNSURE). The processes of one executor may share the
    directory. Never use a copy of the directory alongside the original.

    Example:
        store = file_store("/var/lib/payer/tickets")
    """
    return _FileStore(Path(path).absolute())
