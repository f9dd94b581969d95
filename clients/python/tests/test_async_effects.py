"""Tests `with_ticket` with asyncio, and a cancellation at each of its steps."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import decimal
import sqlite3
import threading
from collections.abc import Callable
from typing import Any
from unittest import mock

from concordat_client import AsyncSwarm, EffectContext, StateError, sqlite_store, with_ticket
from concordat_client.aio.call import AsyncCall
from concordat_client.tickets.effects import _blocking_effects

from .async_fakes import Gate, cancel, eventually, run
from .fakes import GENESIS, WAIT_SECONDS, Call
from .test_ticket_executors import Executor
from .ticket_fakes import PAYER, PAYMENT

USER = contextvars.ContextVar[str]("user")


class AsyncWithTicket(Executor):
    def setUp(self) -> None:
        super().setUp()
        self.gates: dict[str, Callable[[], None]] = {}
        self.runs = 0

    def answer(self, call: Call) -> Any:
        self.gates.get(call.values[0]["op"] if call.envelope else "receipt", lambda: None)()
        return super().answer(call)

    async def effect(self, *_: object) -> str:
        self.runs += 1
        return "paid"

    def test_the_action_runs_once_in_the_task_of_the_caller(self) -> None:
        async def effect(*_: object) -> list[object]:
            return [await self.effect(), USER.get(), id(asyncio.current_task())]

        async def main() -> None:
            USER.set("ada")
            self.assertEqual((await self.pay(effect))["result"], ["paid", "ada", id(asyncio.current_task())])

        run(main())
        self.assertEqual((run(self.pay(effect))["repeated"], self.runs, self.response()), (True, 1, ("done", 90)))

    def test_an_async_swarm_runs_a_plain_function_in_a_thread_and_awaits_its_result(self) -> None:
        def effect(*_: object) -> object:
            self.assertIsNot(threading.current_thread(), threading.main_thread())
            return self.effect()

        pay = with_ticket(AsyncSwarm(*self.swarm.servers, genesis=GENESIS, key=PAYER), kind="pay", store=self.store)
        self.assertEqual(run(pay(effect)(" 5\n", PAYMENT))["result"], "paid")

    def test_an_action_that_returns_an_unawaited_coroutine_has_an_unknown_outcome(self) -> None:
        async def effect(*_: object) -> object:
            return self.effect()

        self.assertRaisesRegex(StateError, "^UNSURE", run, self.pay(effect))

    def test_an_action_that_raises_a_falsy_exception_has_an_unknown_outcome(self) -> None:
        class Errors(Exception):
            def __len__(self) -> int:
                return 0

        async def effect(*_: object) -> None:
            raise Errors

        self.assertRaisesRegex(StateError, "^UNSURE", run, self.pay(effect))

    def cancelled_at(self, step: str) -> tuple[int, list[str]]:
        gate = self.gates[step] = Gate()
        run(gate.cancel_at(self.pay(self.effect)))
        return self.runs, [each["outcome"] for each in self.finished[-1:]]

    def test_a_cancellation_before_the_ticket_starts_keeps_the_approval(self) -> None:
        with mock.patch.object(self.store, "check", lambda: self.gates["check"](), create=True):
            self.assertEqual(self.cancelled_at("check"), (0, []))

    def test_a_cancellation_while_the_ticket_starts_skips_the_action(self) -> None:
        self.assertEqual(self.cancelled_at("start"), (0, ["no_effect"]))

    def test_a_cancellation_after_the_action_still_reports_the_outcome(self) -> None:
        self.assertEqual(self.cancelled_at("finish"), (1, ["done"]))

    def test_a_cancellation_just_before_the_action_skips_the_action(self) -> None:
        posted = threading.Event()
        post = AsyncCall._post

        def observed(*given: Any) -> None:
            post(*given)
            posted.set()

        async def main() -> None:
            task = asyncio.create_task(self.pay(self.effect))
            await asyncio.sleep(0)
            # Block the loop until the worker has asked it to run the effect.
            self.assertTrue(posted.wait(WAIT_SECONDS))
            await cancel(task)

        with mock.patch.object(AsyncCall, "_post", observed):
            run(main())
        self.assertEqual((self.runs, self.response()), (0, ("no_effect", 0)))

    async def interrupt(self, work: Callable[[Any], object]) -> None:
        begun = asyncio.Event()

        async def effect(_: object, context: EffectContext) -> None:
            work(context.transaction)
            begun.set()
            await asyncio.Future()

        task = asyncio.create_task(self.pay(effect))
        await begun.wait()
        await cancel(task)

    def test_a_cancellation_during_the_action_reports_an_unknown_outcome(self) -> None:
        run(self.interrupt(lambda _: None))
        self.assertEqual(self.response(), ("unsure", None))
        self.assertRaisesRegex(StateError, "^UNSURE", run, self.pay(self.effect))

    def test_a_cancellation_rolls_a_transaction_back(self) -> None:
        self.use(sqlite_store(self.folder / "bank.db"))
        run(self.interrupt(lambda database: database.execute("CREATE TABLE paid (cents)")))
        self.assertEqual(self.response(), ("no_effect", 0))
        with contextlib.closing(sqlite3.connect(self.folder / "bank.db")) as database:
            self.assertRaisesRegex(sqlite3.Error, "no such table", database.execute, "SELECT * FROM paid")

    def test_actions_with_a_blocking_transaction_run_one_at_a_time_but_can_nest(self) -> None:
        """An effect that waited for the row lock of a suspended effect would stop the event loop forever."""
        self.use(mock.Mock(id="pool", rolls_back=True, once=lambda _, work: work(None)))
        is_suspended = threading.Event()

        async def outer(*_: object) -> None:
            await self.pay(self.effect)
            is_suspended.set()
            await eventually(lambda: self.runs > 1 or len(_blocking_effects._calls.get("pool", ())) > 1)
            self.assertEqual(self.runs, 1)

        async def concurrent() -> None:
            await eventually(is_suspended.is_set)
            await self.pay(self.effect)

        async def main() -> None:
            await asyncio.gather(self.pay(outer), concurrent())

        run(main())
        self.assertEqual(self.runs, 2)

    def test_a_non_integer_cost_is_rejected_with_advice_to_count_in_cents(self) -> None:
        tickets: Any = self.swarm.tickets
        for cost in 19.99, 20.0, decimal.Decimal("19.99"):
            pay = with_ticket(self.swarm, kind="pay", store=self.store, cost=mock.Mock(return_value=cost))(self.effect)
            self.assertRaisesRegex(StateError, "cost: .* in cents", run, pay(5, PAYMENT))
            self.assertRaisesRegex(StateError, "cost_max: .* in cents", tickets.request, "pay", "k", 1, cost_max=cost)
            self.assertRaisesRegex(StateError, "cost: .* in cents", tickets.finish, 5, "done", cost=cost)
            self.assertRaisesRegex(StateError, "limit: .* in cents", tickets.set_budget, "daily", cost)
