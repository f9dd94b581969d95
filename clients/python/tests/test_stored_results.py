"""Tests what a store keeps of a result, and which records a repeated call trusts."""

from __future__ import annotations

import functools
import itertools
import json
import sqlite3
from asyncio import sleep
from collections.abc import AsyncIterator, Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from typing import Any
from unittest import TestCase, mock

from concordat_client import EffectError, file_store, with_ticket
from concordat_client.tickets.arguments import result_digest
from concordat_client.tickets.outcomes import done, read_result
from concordat_client.tickets.record_check import with_check

from .async_fakes import run
from .test_ticket_executors import Executor
from .ticket_fakes import PAYMENT, started

TOKEN = "hunter2"
DAMAGES: list[Callable[[str], str]] = [
    lambda text: text.replace("paid 17", "paid 99"),
    lambda text: text.replace("done", "no_effect"),
    lambda text: text.replace("tuple", "set"),
    lambda text: text[:30],
    lambda _: "",
    lambda _: "null",
    lambda _: "{}",
]


class CheckedRecords(Executor):
    def setUp(self) -> None:
        super().setUp()
        self.effect = mock.Mock(return_value=("paid 17",))
        self.pay(self.effect)
        (self.file,) = self.folder.glob("*.json")
        self.text = self.file.read_text()

    def end(self) -> None:
        self.refusals["start"] = "WRONG_STATE"
        self.ticket.update(state="done", reason="", result=result_digest('["paid 17"]'))

    def test_a_damaged_record_is_not_returned(self) -> None:
        self.end()
        for damage in DAMAGES:
            self.file.write_text(damage(self.text))
            self.assertIsNone(self.unavailable("is damaged", self.pay, self.effect))
        self.effect.assert_called_once()

    def test_a_damaged_or_foreign_record_is_not_reported(self) -> None:
        for damage in DAMAGES:
            self.file.write_text(damage(self.text))
            self.assertIn("is damaged", self.assert_ends("UNSURE", self.effect).message)
        self.file.write_text(self.text)
        self.ticket["key"] = "invoice-18"
        self.assert_ends("UNSURE", self.effect)
        self.effect.assert_called_once()

    def test_a_record_without_a_check_must_match_the_digest_of_the_ticket(self) -> None:
        self.end()
        text = json.dumps({"outcome": "done", "cost": 0, "result": '["paid 17"]'})
        self.file.write_text(text)
        self.assertEqual(self.pay(self.effect)["result"], ["paid 17"])
        self.file.write_text(text.replace("17", "99"))
        self.assertIsNone(self.unavailable("is damaged", self.pay, self.effect))

    def test_the_check_is_the_same_as_in_typescript(self) -> None:
        ticket = {"id": 5, "kind": "pay", "key": "Müller", "digest": "ab"}
        self.assertEqual(
            with_check({"outcome": "done", "cost": 7, "result": '"€"'}, "cd", ticket)["check"],
            "9bdd638590277c7d9c3713d339590f11",
        )


class LazyResults(Executor):
    def step(self, name: str) -> str:
        self.assertEqual(self.finished, [])
        return name

    def assert_replays(self, answer: Any) -> None:
        self.assertEqual(list(answer["result"]), ["a", "b"])
        self.assertEqual(self.unavailable("iterator", self.pay, mock.Mock()), ["a", "b"])

    def test_a_generator_runs_before_the_report(self) -> None:
        with self.assertLogs("concordat_client"):
            self.assert_replays(self.pay(lambda *_: (self.step(each) for each in "ab")))

    def test_another_iterator_runs_before_the_report(self) -> None:
        with self.assertLogs("concordat_client"):
            self.assert_replays(self.pay(lambda *_: map(self.step, "ab")))

    def test_an_asynchronous_generator_runs_before_the_report(self) -> None:
        async def steps() -> AsyncIterator[str]:
            for each in "ab":
                yield self.step(each)

        async def effect(*_: object) -> object:
            return steps()

        with self.assertLogs("concordat_client"):
            self.assert_replays(run(self.pay(effect)))

    def test_work_that_cannot_finish_is_not_done(self) -> None:
        async def later() -> None: ...

        async def steps() -> AsyncIterator[None]:
            yield

        with ThreadPoolExecutor() as threads:
            failing = threads.submit(int, "x")
        parts = {"lines": (each for each in "ab")}, [map(self.step, "ab")], Payment("tr_1", held=steps())
        for result in later(), [later()], steps(), *parts, itertools.count(), failing:
            self.ticket["id"] += 1
            self.ticket["key"] += "x"
            with mock.patch("concordat_client.tickets.executor.id_of", return_value=self.ticket["id"]):
                self.assert_ends("UNSURE", mock.Mock(return_value=result))

    def test_the_result_of_a_generator_can_be_closed(self) -> None:
        with self.assertLogs("concordat_client"):
            result = self.pay(lambda *_: (each for each in "ab"))["result"]
        result.close()
        run(result.aclose())
        self.assertEqual(list(result), [])

    def test_a_mock_is_returned_unread(self) -> None:
        receipt = mock.MagicMock()
        with self.assertLogs("concordat_client"):
            self.assertIs(self.pay(lambda *_: receipt)["result"], receipt)

    def test_a_cursor_is_returned_unread(self) -> None:
        database = sqlite3.connect(":memory:")
        self.addCleanup(database.close)
        with self.assertLogs("concordat_client"):
            self.assertEqual(self.pay(lambda *_: database.execute("SELECT 1"))["result"].fetchone(), (1,))


class Row(Mapping[str, str]):
    def __getitem__(self, name: str) -> str:
        return "cs_1"

    def __iter__(self) -> Iterator[str]:
        return iter(["session_id"])

    def __len__(self) -> int:
        return 1


@dataclass
class Client:
    post: object
    token: str = TOKEN


@dataclass
class Payment:
    id: str
    held: object = None
    _private: object = None
    quiet: object = field(default=None, repr=False)


@dataclass
class RefusedError(Exception):
    token: str = TOKEN


class StoredTypes(TestCase):
    def test_errors_and_records_with_a_function_are_omitted_at_any_depth(self) -> None:
        for value in Client(print), Client(self.id), Client(functools.partial(print)), RefusedError():
            for result, expected in (value, "null"), ({"id": 1, "by": [value]}, '{"id":1,"by":[null]}'):
                stored = done(result, 0, started())
                self.assertEqual(stored["result"], expected)
                self.assertIn("omits objects that may hold credentials", stored["reason"])

    def test_names_and_texts_do_not_matter(self) -> None:
        data = {"session_id": "cs_1", "note": "Bearer bond"}
        results = [
            {"status_code": 201, "request": {"headers": data}},
            {"order": Payment("tr_1", _private=data, quiet=data)},
        ]
        for result in results:
            self.assertEqual(read_result(done(result, 0, started())), (result, "", True))
        self.assertEqual(read_result(done({"rows": [Row()]}, 0, started())), ({"rows": [dict(Row())]}, "", True))

    def test_a_record_loses_only_its_value_of_an_unsupported_type(self) -> None:
        result, warning, is_faithful = read_result(done({"order": Payment("tr_1", object(), {"a": 1})}, 0, started()))
        self.assertEqual((result, is_faithful), ({"order": Payment("tr_1", None, {"a": 1})}, False))
        self.assertIn("JSON lacks: object", warning)


class SelectedResults(Executor):
    def protect(self, select: Any) -> Callable[[], Any]:
        self.effect = mock.Mock(return_value=Payment("tr_1", TOKEN))
        pay = with_ticket(self.swarm, kind="pay", store=self.store, stored_result=select)(self.effect)
        return lambda: pay(5, PAYMENT)

    def assert_done_once(self, *texts: str) -> None:
        self.effect.assert_called_once()
        self.assertEqual({each["outcome"] for each in self.finished}, {"done"})
        files = [each.read_text() for each in self.folder.rglob("*") if each.is_file()]
        self.assertNotIn(TOKEN, str([files, texts, self.finished]))

    def test_a_repeated_call_returns_the_selected_part(self) -> None:
        pay = self.protect(lambda payment: (payment.id,))
        self.assertEqual([pay()["result"], pay()["result"]], [Payment("tr_1", TOKEN), ("tr_1",)])
        self.assert_done_once()

    def test_the_ticket_is_done_without_a_result_if_the_function_fails(self) -> None:
        errors = ValueError(TOKEN), EffectError("no_effect", TOKEN)
        for number, select in enumerate([*(mock.Mock(side_effect=each) for each in errors), lambda _: sleep(0)]):
            self.use(file_store(self.folder / str(number)))
            pay = self.protect(select)
            with self.assertLogs("concordat_client") as logs:
                self.assertEqual(pay()["result"], Payment("tr_1", TOKEN))
            self.assertIsNone(self.unavailable("was not stored", pay))
            self.assertIn("the function `stored_result` raised", logs.output[0])
            self.assert_done_once(*logs.output)

    def test_an_unusable_function_is_rejected_before_the_effect(self) -> None:
        for select in "id", sleep:
            self.assertRaisesRegex(TypeError, "stored_result: must be a plain function", self.protect, select)
