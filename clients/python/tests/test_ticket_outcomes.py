"""Tests concurrent calls, rollbacks, results and charges of `with_ticket`."""

from __future__ import annotations

import contextlib
import errno
import logging
import os
import sqlite3
import stat
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal
from types import SimpleNamespace
from typing import Any
from unittest import mock

from concordat_client import EffectContext, StateError, file_store, sqlite_store, transaction_store, with_ticket
from concordat_client.tickets.stores import StoredGrant, StoredOutcome

from .test_ticket_executors import Executor
from .ticket_fakes import PAYMENT, folder_of

DEADLINE_SECONDS = 60


class DatabaseError(Exception):
    def __init__(self, sqlstate: str) -> None:
        self.sqlstate = sqlstate


class Table:
    """A fake table without locks. Each entry of `faults` affects one commit: whether its writes are stored, and which
    error it raises.
    """

    id = "bank"

    def __init__(self, *faults: tuple[bool, Exception]) -> None:
        self.rows: dict[str, str] = {}
        self.faults = list(faults)

    @contextlib.contextmanager
    def transaction(self) -> Iterator[dict[str, str]]:
        writes: dict[str, str] = {}
        yield writes
        commits, error = self.faults.pop(0) if writes and self.faults else (True, None)
        if commits:
            self.rows.update(writes)
        if error:
            raise error

    def get(self, writes: dict[str, str], key: str) -> str | None:
        return writes.get(key, self.rows.get(key))

    def put(self, writes: dict[str, str], key: str, value: str) -> None:
        writes[key] = value


def aborting(error: Exception, *results: object) -> Callable[[object, EffectContext], object]:
    """Returns an effect whose first run loses its transaction with `error`. Later runs return `results`."""
    runs = mock.Mock(side_effect=[error, *results])

    def effect(_: object, context: EffectContext) -> object:
        if not runs.called:
            context.transaction.clear()
        return runs()

    return effect


def own_store() -> Any:
    """Returns a custom store that never waits for a concurrent call."""
    ends: dict[str, StoredOutcome | None] = {}

    def once(grant: StoredGrant, work: Callable[[Any], StoredOutcome]) -> StoredOutcome | None:
        if grant.ticket not in ends:
            ends[grant.ticket] = None
            ends[grant.ticket] = work(None)
        return ends[grant.ticket]

    return SimpleNamespace(id="own", rolls_back=False, once=once)


class OverlappingCalls(Executor):
    def test_a_second_call_raises_still_running_or_returns_the_result_of_the_first(self) -> None:
        folder = folder_of(self)
        for store in file_store(folder), sqlite_store(folder / "db"), transaction_store(Table()), own_store():
            with self.subTest(store):
                self.use(store)
                self.overlap()

    def overlap(self) -> None:
        in_effect = threading.Event()
        may_end = threading.Event()

        def effect(*_: object) -> str:
            in_effect.set()
            may_end.wait(DEADLINE_SECONDS)
            return "first"

        def once(grant: StoredGrant, work: Callable[[Any], StoredOutcome]) -> StoredOutcome | None:
            may_end.set()
            return self.store.once(grant, work)

        ending: Any = SimpleNamespace(id=self.store.id, rolls_back=self.store.rolls_back, once=once)
        with ThreadPoolExecutor(1) as threads, contextlib.ExitStack() as stack:
            stack.callback(may_end.set)
            first = threads.submit(self.pay, effect)
            self.assertTrue(in_effect.wait(DEADLINE_SECONDS))
            with self.assertRaisesRegex(StateError, "^STILL_RUNNING"):
                with_ticket(self.swarm, kind="pay", store=self.store)(lambda *_: "second")(5, PAYMENT, wait=0)
            second = with_ticket(self.swarm, kind="pay", store=ending)(lambda *_: "second")(5, PAYMENT)
        self.assertEqual((second["result"], second["repeated"], first.result()["repeated"]), ("first", True, False))


class Rollbacks(Executor):
    def test_a_transaction_is_retried_after_a_transient_error(self) -> None:
        busy = sqlite3.OperationalError("database is locked")
        for error in DatabaseError("40001"), DatabaseError("40P01"), busy:
            self.use(transaction_store(Table((False, error), (False, ConnectionResetError()))))
            self.assertEqual(self.pay(aborting(error, 1, 2, 3))["result"], 3)

    def test_an_action_is_not_retried_if_its_transaction_was_intact_when_it_failed(self) -> None:
        lookalikes = Exception("bank: connection closed"), sqlite3.OperationalError("database is locked")
        for error in TimeoutError(), ConnectionResetError(), DatabaseError("40P01"), *lookalikes:
            for store in transaction_store(Table()), sqlite_store(folder_of(self) / "db"):
                self.use(store)
                self.assertIs(self.assert_ends("NO_EFFECT", mock.Mock(side_effect=[error, 1])).__cause__, error)

    def test_a_timeout_of_a_bank_is_not_retried_even_if_the_transaction_ended_meanwhile(self) -> None:
        self.use(transaction_store(Table()))
        self.assert_ends("NO_EFFECT", aborting(TimeoutError(), 1))

    def test_a_commit_whose_response_is_lost_returns_the_original_result(self) -> None:
        self.use(transaction_store(Table((True, Exception("what now")))))
        answer = self.pay(mock.Mock(side_effect=[(1, 2)]))
        self.assertEqual((answer["result"], answer["repeated"]), ((1, 2), False))

    def test_commits_that_keep_failing_leave_the_ticket_open(self) -> None:
        self.use(transaction_store(Table(*[(False, Exception("what now"))] * 3)))
        self.assert_ends("STORE_FAILED", lambda *_: 1)
        self.assertEqual(self.finished, [])
        self.assertEqual(self.pay(lambda *_: 2)["result"], 2)

    def test_a_ticket_does_not_start_while_the_database_is_down(self) -> None:
        table = Table()
        self.refusals = {"start": "NOT_PERMITTED"}
        pay = with_ticket(self.swarm, kind="pay", store=transaction_store(table))(lambda *_: 1)
        down = mock.patch.object(table, "transaction", side_effect=ConnectionRefusedError())
        with down, self.assertRaisesRegex(StateError, "^STORE_FAILED"):
            pay(5, PAYMENT, timeout=0.05)

    def test_an_action_that_hides_a_rollback_has_an_unknown_outcome(self) -> None:
        self.use(transaction_store(Table()))
        self.assert_ends("UNSURE", lambda _, context: context.transaction.clear())

    def test_a_call_rolls_back_if_a_concurrent_call_bypassed_the_lock_and_committed(self) -> None:
        table = Table()

        def work(writes: dict[str, str]) -> StoredOutcome:
            writes["paid"] = "again"
            table.rows["ticket-t"] = '{"outcome": "done", "cost": 1}'
            return StoredOutcome(outcome="done", cost=2)

        ended = transaction_store(table).once(StoredGrant("t"), work)
        self.assertEqual((ended, "paid" in table.rows), ({"outcome": "done", "cost": 1}, False))

    def test_a_constraint_violation_at_commit_is_reported_as_no_effect(self) -> None:
        self.use(transaction_store(Table((False, DatabaseError("23503")))))
        self.assert_ends("NO_EFFECT", lambda *_: 1)


class Sqlite(Executor):
    def connection(self) -> sqlite3.Connection:
        database = sqlite3.connect(self.folder / "bank.db")
        self.addCleanup(database.close)
        return database

    def test_commits_are_synced_to_the_drive(self) -> None:
        def settings(_: object, context: EffectContext) -> list[int]:
            return [
                context.transaction.execute(f"PRAGMA {each}").fetchone()[0] for each in ("fullfsync", "synchronous")
            ]

        self.use(sqlite_store(self.folder / "other.db"))
        self.assertEqual(self.pay(settings)["result"], [1, 3])
        self.use(sqlite_store(self.connection()))
        self.assertEqual(self.pay(settings)["result"], [1, 3])

    def test_an_action_that_commits_and_then_fails_has_an_unknown_outcome(self) -> None:
        def effect(_: object, context: EffectContext) -> None:
            context.transaction.commit()
            raise ValueError

        self.use(sqlite_store(self.connection()))
        self.assert_ends("UNSURE", effect)

    def test_the_outcome_is_stored_whatever_the_action_sets_on_the_connection(self) -> None:
        def effect(_: object, context: EffectContext) -> str:
            context.transaction.execute("CREATE TEMP TABLE concordat_tickets (key, value)")
            context.transaction.execute("PRAGMA query_only = ON")
            context.transaction.text_factory = len
            context.transaction.row_factory = lambda *_: None
            return "paid"

        for store in sqlite_store(self.connection()), sqlite_store(self.folder / "other.db"):
            self.use(store)
            self.assertEqual([self.pay(each)["result"] for each in (effect, mock.Mock())], ["paid", "paid"])

    def test_a_connection_with_an_open_transaction_is_refused(self) -> None:
        database = self.connection()
        database.execute("BEGIN")
        with self.assertRaisesRegex(ValueError, "is in a transaction"):
            sqlite_store(database)


class ActionResults(Executor):
    def assert_warns(self, effect: Any, warning: str, is_stored: bool = False) -> tuple[Any, Any]:
        """Runs `effect` under a ticket, repeats the call, and returns the result and its stored form."""
        self.use(file_store(folder_of(self)))
        with self.assertLogs("concordat_client", logging.WARNING):
            first = self.pay(effect)
        stored = self.pay(effect)["result"] if is_stored else self.unavailable(warning, self.pay, effect)
        self.assertEqual([first["warning"], self.finished[-1]["reason"]], [warning] * 2)
        return first["result"], stored

    def test_an_unsupported_result_is_returned_unchanged_at_first_and_stored_as_json_with_a_warning(self) -> None:
        cycle: list[object] = []
        cycle.append(cycle)
        cases: list[tuple[str, object, object]] = [
            ("complex", 1j, "1j"),
            ("int key", {"1": 2, 1: 3}, {"1": 2}),
            ("cycle", cycle, [None]),
            ("object", object(), None),
        ]
        for name, fee, stored in cases:
            value = {"id": "tr_1", "fee": fee}
            warning = f"the stored result differs in values that JSON lacks: {name}"
            first, repeat = self.assert_warns(mock.Mock(return_value=value), warning)
            self.assertIs(first, value)
            self.assertEqual(repeat, {"id": "tr_1", "fee": stored})

    def test_a_result_above_the_limit_is_not_stored(self) -> None:
        value = "x" * (16 * 1024 * 1024 - 1)
        warning = "the result was not stored: it has more than 16777216 bytes"
        first, repeat = self.assert_warns(lambda *_: value, warning)
        self.assertEqual((first is value, repeat), (True, None))

    def test_a_full_disk_is_reported_and_the_ticket_is_done(self) -> None:
        def fill(*_: object) -> str:
            full = mock.patch("os.link", side_effect=OSError(errno.ENOSPC, "full"))
            full.start()
            self.addCleanup(full.stop)
            return "paid"

        warning = "the result was not stored: the store failed with ENOSPC"
        self.assertEqual((self.assert_warns(fill, warning), self.response()), (("paid", None), ("done", 90)))

    def test_an_invalid_charge_gives_a_warning(self) -> None:
        cases: list[tuple[Any, str, int]] = [
            (12.5, "12.5", 13),
            (Decimal("0.3"), "0.3", 1),
            (Decimal("NaN"), "NaN", 100),
            (-1, "-1", 100),
            (101, "101", 100),
            (True, "of type bool", 100),
        ]
        for amount, given, cost in cases:
            warning = f"the charge {given} is not an integer from 0 to 100: {cost} was booked"
            self.assert_warns(lambda _, context, amount=amount: context.charge(amount), warning, is_stored=True)
            self.assertEqual(self.response(), ("done", cost))

    def test_the_file_store_works_without_support_for_directory_sync(self) -> None:
        def fsync(descriptor: int) -> None:
            if stat.S_ISDIR(os.fstat(descriptor).st_mode):
                raise OSError(errno.EPERM, "not permitted")

        with mock.patch("os.fsync", fsync):
            self.use(file_store(self.folder / "new"))
            self.assertEqual(self.pay(lambda *_: "paid")["result"], "paid")
