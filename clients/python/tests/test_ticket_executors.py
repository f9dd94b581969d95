from __future__ import annotations

import contextlib
import json
import shutil
import sqlite3
import time
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest import mock

from concordat_client import (
    EffectContext,
    EffectError,
    Key,
    StateError,
    Swarm,
    TicketStore,
    file_store,
    read_key,
    sqlite_store,
    with_ticket,
)
from concordat_client.encoding import base64url
from concordat_client.tickets.heartbeats import HeartbeatStore
from concordat_client.tickets.stores import STALE_FENCE, Fence, StoredGrant, StoredOutcome

from .fakes import GENESIS, Call, Member
from .state_fakes import results
from .ticket_fakes import PAYER, PAYMENT, TimedRows, folder_of, receipt_of, started

DONE = StoredOutcome(outcome="done", cost=1, result="1")


class TicketStores(unittest.TestCase):
    def each(self) -> list[Callable[[], TicketStore]]:
        folder = folder_of(self)
        table = TimedRows()
        return [
            lambda: HeartbeatStore(table),
            lambda: file_store(folder / "a" / "b"),
            lambda: sqlite_store(folder / "bank.db"),
        ]

    def test_only_one_of_several_concurrent_calls_runs_the_action(self) -> None:
        def race(open_store: Callable[[], TicketStore], work: mock.Mock) -> str:
            store = open_store()
            self.assertEqual(store.once(StoredGrant("t"), work), DONE)
            return store.id

        for open_store in self.each():
            work = mock.Mock(return_value=DONE)
            with ThreadPoolExecutor(6) as threads:
                ids = set(threads.map(race, [open_store] * 6, [work] * 6))
            self.assertEqual((open_store().once(StoredGrant("t"), work), work.call_count, len(ids)), (DONE, 1, 1))

    def test_a_ticket_with_a_stale_fencing_token_does_not_run(self) -> None:
        fences = [Fence("a", 9), Fence("a", 10), Fence("a", 8), Fence("b", 7)]
        for open_store in self.each():
            ends = [open_store().once(StoredGrant(str(each.value), each), lambda _: DONE) for each in fences]
            self.assertEqual(ends, [DONE, DONE, STALE_FENCE, DONE])

    def test_a_store_that_was_replaced_after_opening_refuses_to_run_a_ticket(self) -> None:
        for open_store in file_store, sqlite_store:
            folder, work = folder_of(self), mock.Mock(return_value=DONE)
            store = open_store(folder / "store")
            shutil.rmtree(folder)
            folder.mkdir()
            open_store(folder / "store")
            with self.assertRaisesRegex(OSError, "is not the store that was opened"):
                store.once(StoredGrant("t"), work)
            work.assert_not_called()

    def test_an_in_memory_database_is_rejected(self) -> None:
        with self.assertRaisesRegex(ValueError, "must name a file"):
            sqlite_store(":memory:")


class KeyFiles(unittest.TestCase):
    def test_only_a_complete_ed25519_key_pair_with_private_file_permissions_is_accepted(self) -> None:
        file, key = folder_of(self) / "key.json", Key(b"s" * 32)
        pair = {"public_key": base64url(key.public), "private_key": base64url(b"s" * 32)}
        fields = {"format": "concordat.key.v1", "scheme": "ed25519", **pair}
        file.touch(0o600)
        for wrong in {**fields, "scheme": "rsa-pss-2048"}, {**fields, "private_key": ""}, pair, "text":
            file.write_text(json.dumps(wrong))
            with self.subTest(wrong), self.assertRaisesRegex(ValueError, "does not contain an Ed25519 key pair"):
                read_key(file)
        file.write_text(json.dumps(fields))
        self.assertEqual(read_key(file).public, key.public)
        file.chmod(0o640)
        with self.assertRaisesRegex(ValueError, "chmod 600"):
            read_key(file)


class Executor(unittest.TestCase):
    """Tests an executor against a fake member.

    `refusals` maps an operation to the error code that the member returns.
    """

    def setUp(self) -> None:
        self.folder, member = folder_of(self), Member(self)
        self.use(file_store(self.folder))
        self.refusals: dict[str, str] = {}
        self.finished: list[Any] = []
        member.answer = self.answer
        self.swarm = Swarm(member.url, genesis=GENESIS, key=PAYER)
        self.addCleanup(self.swarm.close)

    def use(self, store: TicketStore) -> None:
        self.store, self.ticket = store, started(store=store.id)

    def answer(self, call: Call) -> Any:
        if not call.envelope:
            return receipt_of(self.ticket)
        (request,) = call.values
        if request["op"] == "get_clients":
            return results(call, {"clients": [None]})
        if request["op"] in self.refusals:
            return results(call, {"error": self.refusals[request["op"]], "message": "no", "ticket": self.ticket})
        self.finished += [request] * (request["op"] == "finish")
        return results(call, {"ticket": self.ticket})

    def unavailable(self, why: str, call: Callable[..., object], *arguments: object) -> object:
        """Asserts that a call reports its result as unavailable, and returns the stored form."""
        with self.assertRaisesRegex(StateError, "^RESULT_UNAVAILABLE: the action is done") as raised:
            call(*arguments)
        self.assertIn(why, raised.exception.message)
        return raised.exception.result

    def pay(self, effect: Any, payment: Any = PAYMENT) -> Any:
        return with_ticket(self.swarm, kind="pay", store=self.store, cost=lambda each: each["amount"])(effect)(
            5, payment
        )

    def assert_ends(self, code: str, effect: Any, payment: Any = PAYMENT) -> StateError:
        with self.assertRaisesRegex(StateError, f"^{code}: ") as raised:
            self.pay(effect, payment)
        return raised.exception

    def response(self) -> tuple[str, int | None]:
        return self.finished[-1]["outcome"], self.finished[-1].get("cost")


class ExecutorWithFileStore(Executor):
    def test_the_action_receives_the_canonical_form_of_the_approved_arguments(self) -> None:
        self.assertEqual(
            self.pay(lambda given, _: repr(given), {"invoice": 17, "amount": 90.0})["result"],
            "{'amount': 90, 'invoice': 17}",
        )
        self.assertEqual(self.response(), ("done", 90))

    def test_records_the_cost_that_the_action_charges(self) -> None:
        for charge in 0, 40.0:
            self.use(file_store(self.folder / str(charge)))
            self.pay(lambda _, context, charge=charge: context.charge(charge))
            self.assertEqual(self.response(), ("done", charge))

    def test_an_unexpected_error_reports_an_unknown_outcome_without_the_error_message(self) -> None:
        effect = mock.Mock(side_effect=OSError("password"))
        self.assertIs(self.assert_ends("UNSURE", effect).__cause__, effect.side_effect)
        self.assert_ends("UNSURE", effect)
        self.assertEqual((effect.call_count, len(self.finished), self.response()), (1, 1, ("unsure", None)))
        self.assertNotIn("password", str(self.finished))

    def test_an_effect_error_sets_the_reported_outcome_and_cost(self) -> None:
        for error, cost in (EffectError("failed", "\U0001f600" * 200, 3), 3), (EffectError("no_effect", "\ud800"), 0):
            self.use(file_store(self.folder / error.outcome))
            self.assert_ends(error.outcome.upper(), mock.Mock(side_effect=error))
            self.assertEqual(self.response(), (error.outcome, cost))
            self.assertLessEqual(len(self.finished[-1]["reason"].encode()), 512)

    def test_an_unreported_outcome_is_reported_again_by_the_next_call(self) -> None:
        effect, self.refusals = mock.Mock(return_value=1), {"finish": "STATE_FULL"}
        self.assertEqual(self.assert_ends("UNREPORTED", effect).result, 1)
        self.refusals = {"start": "WRONG_STATE"}
        self.assertEqual(self.pay(effect), {"result": 1, "ticket": self.ticket, "repeated": True})
        self.assertEqual((effect.call_count, self.response()), (1, ("done", 90)))

    def test_a_ticket_that_has_shrunk_returns_the_stored_result_if_its_key_verifies_that(self) -> None:
        effect = mock.Mock(return_value=1)
        whole = self.pay(effect)["ticket"]
        self.ticket = {**whole, "partial": "shrunk", "state": "done", "key": "", "executor": None, "reason": ""}
        self.refusals = {"start": "WRONG_STATE"}
        retry: Any = with_ticket(self.swarm, kind="pay", store=self.store)(effect)
        self.assertIsNone(self.unavailable("without its key", retry, 5, PAYMENT))
        self.assertEqual((retry(whole, PAYMENT)["result"], effect.call_count), (1, 1))

    def test_the_action_never_runs_after_a_repeated_start_is_rejected_by_a_halt(self) -> None:
        effect, self.refusals = mock.Mock(), {"start": "HALTED"}
        self.assert_ends("NO_EFFECT", effect)
        self.refusals = {}
        self.assert_ends("NO_EFFECT", effect)
        effect.assert_not_called()

    def test_reports_no_outcome_for_a_ticket_of_another_store_executor_or_action(self) -> None:
        self.refusals = {"start": "NOT_PERMITTED"}
        for other in {"store": "other"}, {"executor": "other"}, {"digest": "other"}:
            self.ticket = started(**{"store": self.store.id, **other})
            self.assert_ends("NOT_PERMITTED", mock.Mock())
        self.assertEqual(self.finished, [])

    def test_a_settled_ticket_has_its_settled_outcome_whatever_the_store_has(self) -> None:
        effect = mock.Mock(side_effect=OSError())
        self.assert_ends("UNSURE", effect)
        self.refusals = {"start": "WRONG_STATE"}
        for changed in {}, {"id": 6}, {"store": "other"}:
            self.ticket.update(changed, state="done", reason="")
            self.assertIsNone(self.unavailable("no result", self.pay, effect))
            for state in "failed", "no_effect":
                self.ticket["state"] = state
                self.assert_ends(state.upper(), effect)
        self.assertEqual((effect.call_count, len(self.finished)), (1, 1))

    def test_a_receipt_expires_by_the_local_clock_and_by_its_maximum_lifetime(self) -> None:
        effect, now = mock.Mock(), int(time.time() * 1000)
        for started_at, use_by in (now - 60_000, now), (now + 60_000, now + 60_250):
            self.use(file_store(self.folder / str(use_by)))
            self.ticket.update(started_at=started_at, use_by=use_by)
            self.assertIn("expired", self.assert_ends("NO_EFFECT", effect).message)
        effect.assert_not_called()

    def test_an_exclusive_ticket_blocks_tickets_with_a_lower_fencing_token(self) -> None:
        self.ticket.update(exclusive=True, id=6, fence=8)
        self.pay(lambda *_: 1)
        self.ticket.update(id=5, fence=7, key="invoice-18")
        self.assertIn("later ticket", self.assert_ends("NO_EFFECT", mock.Mock()).message)

    def test_a_generator_function_is_rejected(self) -> None:
        async def later(*_: object) -> Any:
            yield

        with self.assertRaisesRegex(TypeError, "cannot be a generator"):
            self.pay(later)

    def test_requires_a_genesis_and_an_integer_cost(self) -> None:
        with self.assertRaisesRegex(ValueError, "requires `genesis`"):
            with_ticket(Swarm(*self.swarm.servers, unverified=True), kind="pay", store=self.store)
        for amount in None, 0.5:
            self.assert_ends("INVALID_FIELD: cost", mock.Mock(), {"amount": amount})


class ExecutorWithSqliteStore(Executor):
    def paid_after(self, then: Callable[[sqlite3.Connection], object], code: str | None) -> int:
        """Calls the effect twice with one ticket, and returns the number of committed payments."""

        def effect(_: object, context: EffectContext) -> None:
            context.transaction.execute("INSERT INTO paid VALUES (17)")
            then(context.transaction)

        path = folder_of(self) / "bank.db"
        self.use(sqlite_store(path))
        with contextlib.closing(sqlite3.connect(path)) as database:
            database.execute("CREATE TABLE paid (invoice)")
            for _ in range(2):
                self.assert_ends(code, effect) if code else self.pay(effect)
            return len(database.execute("SELECT * FROM paid").fetchall())

    def test_the_action_is_committed_once_for_two_calls(self) -> None:
        self.assertEqual(self.paid_after(mock.Mock(), None), 1)

    def test_an_error_rolls_the_action_back(self) -> None:
        self.assertEqual(self.paid_after(mock.Mock(side_effect=OSError()), "NO_EFFECT"), 0)
        self.assertEqual(self.paid_after(mock.Mock(side_effect=EffectError("failed", "no")), "FAILED"), 0)

    def test_the_action_cannot_commit_the_transaction_itself(self) -> None:
        self.assertEqual(self.paid_after(lambda database: database.commit(), "NO_EFFECT"), 0)
        self.assertEqual(self.paid_after(lambda database: database.executescript("SELECT 1"), "NO_EFFECT"), 0)
