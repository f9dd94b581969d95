"""Prunes a table. The row `due-<name>` schedules a record. The TypeScript client writes the same rows."""

from __future__ import annotations

from typing import Any, Protocol

from .due_records import DueRecord, StorePruning, parse_due, time_text
from .stores import BEGUN, Marker, TicketTable


class PrunableTable(TicketTable, Protocol):
    """A ticket table whose rows can be listed and deleted."""

    def keys(self, transaction: Any, prefix: str, after: str, before: str, limit: int, /) -> list[str]:
        """Returns the first keys that start with `prefix` and lie between the two bounds, in the table's own order."""

    def delete(self, transaction: Any, keys: list[str], /) -> None: ...


class TablePruning(StorePruning):
    def __init__(self, table: PrunableTable) -> None:
        self._table = table

    def schedule(self, record: DueRecord, end: Marker | None = None) -> None:
        table = self._table
        with table.transaction() as transaction:
            table.put(transaction, f"due-{record.name}", "")
            if end:
                table.put(transaction, end.name, end.text)
                table.delete(transaction, [f"lock-{end.name.removesuffix('-end')}"])

    def prune(self, now_ms: int, limit: int) -> None:
        table = self._table
        with table.transaction() as transaction:
            for key in table.keys(transaction, "due-", "due-", f"due-{time_text(now_ms + 1)}", limit):
                if record := parse_due(key.removeprefix("due-")):
                    table.delete(transaction, [key, *(f"{row}-{record.ticket}" for row in ("lock", "run", "ticket"))])
                    if record.keeps_begun:
                        table.put(transaction, f"ticket-{record.ticket}", BEGUN)

    def tickets(self, prefix: str, after: str, limit: int) -> list[str]:
        # A ticket's id consists of digits, which precede letters in every collation.
        bounds = f"ticket-{after or prefix}", f"ticket-{prefix}z"
        with self._table.transaction() as transaction:
            keys = self._table.keys(transaction, f"ticket-{prefix}", *bounds, limit)
        return [key.removeprefix("ticket-") for key in keys]

    def note(self, name: str) -> str | None:
        with self._table.transaction() as transaction:
            return self._table.get(transaction, name)

    def set_note(self, name: str, text: str) -> None:
        with self._table.transaction() as transaction:
            self._table.put(transaction, name, text)
