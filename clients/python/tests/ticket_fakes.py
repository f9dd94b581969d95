"""A ticket and its receipts, signed with the keys of the swarm in `fakes`."""

from __future__ import annotations

import contextlib
import tempfile
import threading
import time
import unittest
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from concordat_client import Key
from concordat_client.envelope import client_name
from concordat_client.epochs import Epoch
from concordat_client.tickets.arguments import action_digest

from .fakes import EPOCH
from .state_fakes import SIGNERS, Signers, attested

PAYER = Key()
PAYMENT = {"invoice": 17, "amount": 90}


def started(**changed: Any) -> Any:
    now = int(time.time() * 1000)
    action = {
        "kind": "pay",
        "key": "invoice-17",
        "resource": "",
        "digest": action_digest("pay", "", PAYMENT, None),
        "cost_max": 100,
    }
    start = {"executor": client_name(PAYER.public), "store": "s", "fence": 7, "started_at": now, "use_by": now + 60_000}
    return {
        "id": 5,
        "revision": 7,
        "state": "started",
        "exclusive": False,
        "purpose": "",
        "reason": "",
        "policy": "pay",
        "policy_version": 1,
        **action,
        **start,
        **changed,
    }


def receipt_of(ticket: Any, signers: Signers = SIGNERS[:2], epoch: Epoch = EPOCH) -> Any:
    signed = attested({"ticket": ticket["id"], "revision": ticket["revision"]}, ticket, signers, epoch.number)
    names = {"swarm_id": epoch.swarm_id.hex(), "table_hash": epoch.hash.hex()}
    return {"format": "concordat.ticket-receipt.v1", **names, "ticket": ticket, **signed}


class TimedRows:
    """A table with a manual clock. Each entry of `faults` fails one commit, and says whether its writes are kept."""

    id = "timed"

    def __init__(self) -> None:
        self.rows: dict[str, str] = {}
        self.faults: list[bool] = []
        self.now_ms = 0
        self.committed = threading.Condition()

    @contextlib.contextmanager
    def transaction(self) -> Iterator[dict[str, str]]:
        with self.committed:
            rows = dict(self.rows)
            yield rows
            if rows != self.rows and self.faults:
                self.rows = rows if self.faults.pop() else self.rows
                raise ConnectionResetError
            self.rows = rows
            self.committed.notify_all()

    def get(self, rows: dict[str, str], key: str) -> str | None:
        return rows.get(key)

    def put(self, rows: dict[str, str], key: str, value: str) -> None:
        rows[key] = value

    def keys(self, rows: dict[str, str], prefix: str, after: str, before: str, limit: int) -> list[str]:
        return sorted(key for key in rows if key.startswith(prefix) and after < key < before)[:limit]

    def delete(self, rows: dict[str, str], keys: list[str]) -> None:
        for key in keys:
            rows.pop(key, None)

    def clock(self, _: object) -> tuple[int, int]:
        return self.now_ms, 0


def folder_of(test: unittest.TestCase) -> Path:
    folder = tempfile.TemporaryDirectory()
    test.addCleanup(folder.cleanup)
    return Path(folder.name)
