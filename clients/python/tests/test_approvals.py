"""Tests the wait for approval against a fake member, and how `require_approval` describes a call."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import inspect
import io
import json
import threading
import unittest
from dataclasses import field, make_dataclass
from typing import Any
from unittest import mock
from urllib.parse import parse_qsl, urlsplit

from concordat_client import AsyncSwarm, StateError, Swarm, SwarmError, require_approval, sqlite_store
from concordat_client.actions.ticket_choice import TicketChoice
from concordat_client.approvals.invocation import Invocation

from .async_fakes import eventually, run, workers
from .fakes import GENESIS, Call, Member
from .test_ticket_executors import Executor
from .ticket_fakes import PAYER, PAYMENT, folder_of

POLICY = {"name": "pay", "version": 1, "kinds": ["pay"], "approvers": []}
NO_VOTES: Any = {"votes": [], "waiting_for": []}
ASKED = {"state": "asked", "requester": "", "policy": "pay", "policy_version": 1, "budget": None, **NO_VOTES}


class TicketMember(Member):
    """A fake member that creates tickets and reports their changes, for a client without a genesis."""

    def __init__(self, test: unittest.TestCase) -> None:
        super().__init__(test)
        self.answer = self.respond
        self.changed = threading.Condition()
        self.history: list[Any] = []
        self.tickets: dict[str, Any] = {}
        self.compacted = 0

    def change(self, key: str, state: str) -> None:
        with self.changed:
            self.tickets[key] = {**self.tickets[key], "state": state, "revision": len(self.history) + 1}
            self.history.append(self.tickets[key])
            self.changed.notify_all()

    def respond(self, call: Call) -> Any:
        query = dict(parse_qsl(urlsplit(call.path).query))
        with self.changed:
            if call.path.endswith("/ask"):
                answer = {"ticket": self.request(call.body)}
            elif "/watch" in call.path:
                answer = {"changes": self.watch(query)}
            elif "polic" in call.path:
                answer = {"policy": POLICY, "policies": [], "more": False}
            else:
                by_id = {str(each["id"]): each for each in self.tickets.values()}
                answer = {"ticket": by_id.get(query.get("ticket", ""))}
            return {**answer, "revision": len(self.history)}

    def request(self, fields: Any) -> Any:
        key = fields["key"]
        if key not in self.tickets or fields.get("again") == self.tickets[key]["id"]:
            self.tickets[key] = {**ASKED, **fields, "id": len(self.history) + 1}
            self.change(key, "asked")
        return self.tickets[key]

    def watch(self, query: dict[str, str]) -> Any:
        after = int(query["after"])
        self.changed.wait_for(lambda: self.history[after:], int(query["wait_ms"]) / 1000)
        if after < self.compacted:
            raise SwarmError(410, "COMPACTED", "")
        found = [each for each in self.history[after:] if f"pay/{each['id']}".startswith(query["prefix"])]
        return [{"key": f"pay/{each['id']}", "revision": each["revision"], "value": json.dumps(each)} for each in found]

    def is_watched(self) -> bool:
        """Returns whether the shared watch has reached the current revision."""
        wanted = {("prefix", "pay/"), ("after", str(len(self.history)))}
        return any(wanted <= set(parse_qsl(urlsplit(call.path).query)) for call in self.calls[::-1])


class DroppedTicket(unittest.TestCase):
    def test_a_waiting_call_does_not_replace_a_ticket_that_may_have_run(self) -> None:
        earlier = mock.Mock()
        earlier.call.caller = None
        earlier.tickets.find.return_value = None
        choice = TicketChoice(earlier)
        for state in "granted", "started":
            seen: Any = {"id": 7, "state": state}
            choice.current = seen
            with mock.patch.object(choice, "_request"):
                self.assertRaisesRegex(StateError, "^UNKNOWN_TICKET: ticket 7", choice.select)


class AwaitApproval(unittest.TestCase):
    def setUp(self) -> None:
        self.member = TicketMember(self)
        self.swarm = AsyncSwarm(self.member.url, unverified=True)

    async def waiting(self, arguments: object = None, **options: Any) -> Any:
        task = asyncio.create_task(self.swarm.tickets.await_approval("pay", "a", arguments, **options))
        await eventually(self.member.is_watched)
        return task

    def test_1000_waiting_calls_hold_no_worker_thread(self) -> None:
        keys = [str(number) for number in range(1000)]

        async def main() -> None:
            calls = asyncio.gather(*(self.swarm.tickets.await_approval("pay", key, None) for key in keys))
            await eventually(lambda: len(self.member.tickets) == len(keys) and not workers())
            with self.member.changed:
                self.member.calls.clear()
                for key in keys:
                    self.member.change(key, "granted")
            self.assertEqual([ticket["key"] for ticket in await calls], keys)
            self.assertLess(len(self.member.calls), 50)

        run(main())

    def test_sees_a_vote_that_the_shared_watch_received_before_the_wait_began(self) -> None:
        async def vote(_: object) -> None:
            self.member.change("b", "granted")
            await eventually(self.member.is_watched)

        async def main() -> None:
            other = await self.waiting()
            self.assertEqual((await self.swarm.tickets.await_approval("pay", "b", 1, on_waiting=vote))["key"], "b")
            await self.swarm.close()
            with self.assertRaisesRegex(StateError, "^CLOSED"):
                await other

        run(main())

    def test_sees_a_vote_whose_change_was_compacted(self) -> None:
        async def main() -> None:
            call = await self.waiting()
            with self.member.changed:
                self.member.compacted = 2
                self.member.change("a", "granted")
            self.assertEqual((await call)["state"], "granted")

        run(main())

    def test_a_ticket_that_expires_in_an_outage_is_requested_again_with_the_original_arguments(self) -> None:
        async def main() -> None:
            payment = {"cents": 1}
            call = await self.waiting(payment)
            payment["cents"] = 2
            outage = mock.Mock(side_effect=SwarmError(503, "NO_QUORUM", ""))
            with mock.patch.object(self.swarm.blocking._session, "run", outage):
                self.member.change("a", "lapsed")
                await eventually(lambda: outage.called)
            await eventually(lambda: self.member.tickets["a"]["state"] == "asked" or call.done())
            self.member.change("a", "granted")
            self.assertEqual((await call)["arguments"], self.member.history[0]["arguments"])

        run(main())

    def test_a_blocking_call_ends_at_its_wait_limit_or_stop_event(self) -> None:
        stop = threading.Event()
        call = functools.partial(self.swarm.blocking.tickets.await_approval, "pay", "a", 1)
        for options in {"wait": 0}, {"wait": 0.05}, {"stop": stop, "on_waiting": lambda _: stop.set()}:
            self.assertRaisesRegex(StateError, "^STILL_WAITING", call, **options)


class Bank:
    async def pay(self, invoices: list[int], /, rate: float = 1.0, **more: object) -> str:
        """Pays invoices."""
        return "paid"

    protected = require_approval(pay)


class RequireApprovalDecorator(unittest.TestCase):
    def test_preserves_the_signature_docstring_and_coroutine_flag(self) -> None:
        for read in inspect.signature, inspect.getdoc, inspect.iscoroutinefunction:
            self.assertEqual(read(Bank().protected), read(Bank().pay))

    def test_the_function_receives_the_arguments_shown_to_approvers(self) -> None:
        bank = Bank()
        invoices = [17]
        call = Invocation(Bank.pay, "pay", {"cost": lambda _, each, *a, **k: each.pop()}, (bank, invoices), {"to": "b"})
        invoices.append(18)
        function = mock.Mock()
        call.apply(function)
        function.assert_called_once_with(bank, [17], 1.0, to="b")
        self.assertEqual(call.action.arguments, {"invoices": [17], "rate": 1, "to": "b"})

    def test_no_parameter_is_hidden_from_approvers(self) -> None:
        self.assertEqual(Invocation(lambda cls: cls, "book", {}, ("first",), {}).action.arguments, {"cls": "first"})
        self.assertRaisesRegex(TypeError, "would hide", Invocation, Bank().pay, "pay", {}, ([1],), {"invoices": []})

    def test_an_argument_is_not_mistaken_for_self(self) -> None:
        method: Any = Bank().protected
        self.assertRaisesRegex(TypeError, "on the class", run, method.run([17], 2.0))

    def test_rejects_unsupported_functions_and_options(self) -> None:
        cases: list[tuple[str, Any, Any]] = [
            ("unknown option", Bank.pay, {"costs": 1}),
            ("database store", Bank.pay, {"store": sqlite_store(folder_of(self) / "bank.db")}),
            ("`genesis`", Bank.pay, {"swarm": AsyncSwarm(Member(self).url, unverified=True)}),
            ("cannot be combined", Bank.pay, {"repeat": True, "key": "a"}),
            ("True or False", Bank.pay, {"repeat": "no"}),
            ("no parameter named ctx", Bank.pay, {"omit": "ctx"}),
            ("leave that out with `omit`", Bank.pay, {"context": "rate"}),
            ("cannot be combined with `swarm`", Bank.pay, {"context": "prod", "swarm": "."}),
            ("no name", lambda: 1, {}),
            ("generator", lambda: (yield), {}),
            ("options by name", "pay", {}),
            ("put @staticmethod above", staticmethod(Bank.pay), {}),
            ("directly above", functools.wraps(Bank.pay)(lambda: 1), {}),
        ]
        for message, function, options in cases:
            self.assertRaisesRegex(TypeError, message, require_approval, function, **options)

    def test_a_call_needs_key_or_repeat(self) -> None:
        pay = require_approval(Bank().pay, swarm=folder_of(self))
        for call in pay, pay.run, pay.request:
            self.assertRaisesRegex(TypeError, "needs the option `key` or `repeat`", run, call([17]))
        self.assertRaisesRegex(SwarmError, "run `concordat up`", run, pay.with_options(key="a")([17]))

    def test_private_and_hidden_fields_are_refused_without_their_values(self) -> None:
        declared: list[Any] = [("_api_key", str), ("api_key", str, field(repr=False))]
        accounts = [make_dataclass("Account", [each])("hunter2") for each in declared]
        accounts.append(make_dataclass("Account", [])())
        accounts[-1]._api_key = "hunter2"
        for account in accounts:
            with self.assertRaisesRegex(StateError, r"to\[0\]: has the private or excluded field _?api_key") as raised:
                Invocation(lambda to: to, "pay", {}, ([account],), {})
            self.assertNotIn("hunter2", str(raised.exception))
        self.assertEqual(Invocation(lambda to: to, "pay", {}, ({"_id": 1},), {}).action.arguments, {"to": {"_id": 1}})

    def test_the_error_explains_why_no_local_swarm_can_be_used(self) -> None:
        pay = require_approval(Bank().pay, repeat=False)
        self.assertRaisesRegex(SwarmError, "run `concordat up`", run, pay.with_options(swarm=folder_of(self))([17]))
        with mock.patch.dict("os.environ", CONCORDAT_CONTEXT="", CONCORDAT_URL=Member(self).url):
            self.assertRaisesRegex(SwarmError, "CONCORDAT_URL is set", run, pay([17]))


class RepeatedApprovalCalls(unittest.TestCase):
    def setUp(self) -> None:
        swarm = Swarm(Member(self).url, genesis=GENESIS, key=PAYER)
        self.protect = require_approval(swarm=swarm, store=folder_of(self), wait=0, repeat=False)
        self.ticket = {**ASKED, "id": 1, "kind": "pay"}
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        stack.enter_context(mock.patch.object(TicketChoice, "select", return_value=self.ticket))
        stack.enter_context(mock.patch.object(type(swarm.tickets), "policy", return_value=POLICY))
        self.printed = stack.enter_context(contextlib.redirect_stderr(io.StringIO()))

    def assert_waits(self, call: Any) -> None:
        self.assertRaisesRegex(StateError, "^STILL_WAITING", run, call)

    def test_another_function_with_the_same_name_does_not_get_the_ticket(self) -> None:
        async def pay(invoices: list[int], rate: float = 1.0) -> None: ...

        for _ in range(2):
            self.assert_waits(self.protect(pay)([1]))
        self.assertRaisesRegex(TypeError, "its own option `kind`", run, self.protect(Bank().pay)([1]))

    def test_another_instance_does_not_get_the_ticket(self) -> None:
        pay, bank = self.protect(Bank.pay), Bank()
        for call in pay(bank, [2]), pay(bank, [2]), pay(Bank(), [3]):
            self.assert_waits(call)
        for call in pay(Bank(), [2]), self.protect(Bank().pay)([2]), pay(Bank(), [3]):
            self.assertRaisesRegex(TypeError, "another instance", run, call)
        for _ in range(2):
            self.assert_waits(pay.with_options(resource="savings")(Bank(), [2]))

    def test_prints_the_voting_instructions_once_per_ticket(self) -> None:
        pay = self.protect(Bank().pay)
        for number in 2, 3, 2:
            self.ticket["id"] = number
            self.assert_waits(pay([4]))
        self.assertEqual(self.printed.getvalue().count("concordat ticket vote"), 2)


class StoredResults(Executor):
    def test_a_repeat_raises_for_a_result_that_was_not_stored_unchanged_and_run_reports_it(self) -> None:
        pay = require_approval(lambda **_: [object()], kind="pay", key="a", swarm=self.swarm, store=self.store)
        with mock.patch.object(TicketChoice, "select", return_value={**self.ticket, "budget": None}):
            with self.assertLogs("concordat_client", "WARNING"):
                pay(**PAYMENT)
            with self.assertRaisesRegex(StateError, "^RESULT_UNAVAILABLE: the action is done") as raised:
                pay(**PAYMENT)
            self.assertEqual((raised.exception.result, pay.run(**PAYMENT)["result_unavailable"]), ([None], True))
