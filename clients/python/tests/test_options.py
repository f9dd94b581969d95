"""Tests that the client ignores no option silently."""

from __future__ import annotations

import contextlib
import datetime
import inspect
import math
import tempfile
import types
import unittest
from collections.abc import Callable, Iterator
from typing import Any

import concordat_client
from concordat_client import AsyncSwarm, JsonText, StateError, Swarm, SwarmError

from .async_fakes import run
from .fakes import GENESIS, Call, Member
from .state_fakes import executing

SECRET = "hunter2"
# Stands for any argument, and for the object whose blocking method a watch for asyncio calls.
PLACEHOLDER = types.SimpleNamespace(_blocking=None)
# A call that collects keywords must check them itself, so it needs valid arguments to get that far.
ARGUMENTS: dict[str, tuple[object, ...]] = {
    "await_approval": ("pay", "invoice-17", {}),
    "require_approval": (len,),
    "call": ("get_history",),
    "set_limits": (),
}
# The user implements these, so the client has no code for their methods.
INTERFACES = {"TicketStore", "TicketTable"}


def public_calls() -> Iterator[tuple[str, str, Callable[..., Any]]]:
    """Yields the owner, name and function of each exported function, constructor and method."""
    for name in concordat_client.__all__:
        exported = getattr(concordat_client, name)
        if inspect.isfunction(exported):
            yield "", name, exported
        elif inspect.isclass(exported) and name not in INTERFACES:
            if name in ("Swarm", "AsyncSwarm", "Key", "EpochPin", "EffectError"):
                yield "", name, exported
            for method, function in inspect.getmembers(exported, inspect.isfunction):
                if not method.startswith("_"):
                    yield name, method, function


async def finished(result: Any) -> None:
    """Runs what a call has returned, until it has checked its arguments."""
    if inspect.isasyncgen(result):
        await result.__anext__()
    elif inspect.isawaitable(result):
        await result


class Options(unittest.TestCase):
    def setUp(self) -> None:
        self.member = Member(self)
        self.client = AsyncSwarm(self.member.url, genesis=GENESIS)
        self.swarm = self.client.blocking
        self.addCleanup(self.swarm.close)

    def test_put_sends_its_revision_and_raises_a_conflict(self) -> None:
        self.member.answer = executing(lambda _: {"error": "CONFLICT", "message": "the revision differs"})
        self.assertRaisesRegex(StateError, "^CONFLICT", self.swarm.state.put, "k", "v", if_revision=0)
        self.assertRaisesRegex(StateError, "^CONFLICT", run, self.client.state.put("k", "v", if_revision=7, lease=3))
        sent = [call.values[0] for call in self.member.calls if call.envelope]
        self.assertEqual([(each["if_revision"], each.get("lease")) for each in sent], [(0, None), (7, 3)])

    def assert_rejected(self, message: str, call: Callable[..., Any], /, *args: object, **keywords: object) -> None:
        with self.assertRaisesRegex((TypeError, ValueError, SwarmError), message) as raised:
            run(finished(call(*args, **keywords)))
        self.assertNotIn(SECRET, str(raised.exception))

    def test_every_public_call_rejects_an_unknown_option_and_a_surplus_argument(self) -> None:
        def reject_surplus(call: Call) -> Any:
            if "surplus" in call.path or call.envelope and "surplus" in call.values[0]:
                raise SwarmError(400, "INVALID_FIELD", "surplus is not known")
            return self.member.honestly(call)

        self.member.answer = reject_surplus
        owners: dict[str, object] = {"Swarm": self.swarm, "AsyncSwarm": self.client}
        for part in "state", "tickets":
            owners[part.title()] = getattr(self.swarm, part)
            owners[f"Async{part.title()}"] = getattr(self.client, part)
        checked = []
        for owner, name, function in public_calls():
            with self.subTest(call=f"{owner}.{name}"):
                parameters = inspect.signature(function).parameters.values()
                kinds = [each.kind for each in parameters]
                count = sum(kind <= inspect.Parameter.POSITIONAL_OR_KEYWORD for kind in kinds)
                args: tuple[object, ...] = (PLACEHOLDER,) * count
                if inspect.Parameter.VAR_KEYWORD in kinds:
                    args = (owners[owner], *ARGUMENTS[name]) if owner else ARGUMENTS[name]
                required = {
                    each.name: None
                    for each in parameters
                    if each.kind is each.KEYWORD_ONLY and each.default is each.empty
                }
                self.assert_rejected("surplus", function, *args, **required, surplus=SECRET)
                if inspect.Parameter.VAR_POSITIONAL not in kinds:
                    self.assert_rejected("positional argument", function, *(PLACEHOLDER,) * count, SECRET, **required)
                checked.append(f"{owner}.{name}")
        self.assertLessEqual({".verify_decision", "State.put", "AsyncState.put", "AsyncHeld.release"}, set(checked))

    def test_a_protected_function_rejects_an_unknown_option(self) -> None:
        with contextlib.ExitStack() as stack:
            store = concordat_client.file_store(stack.enter_context(tempfile.TemporaryDirectory()))
            for swarm in self.swarm, self.client:
                pay = concordat_client.with_ticket(swarm, kind="pay", store=store)(lambda arguments, _: arguments)
                self.assert_rejected("surplus", pay, 1, {}, surplus=SECRET)
        protected: Any = concordat_client.require_approval(kind="pay", key="a", cost=0)(lambda: None)
        self.assert_rejected("surplus", protected.with_options, surplus=SECRET)

    def test_a_search_rejects_an_unknown_field_of_its_action(self) -> None:
        action: Any = {"kind": "pay", "arguments": {}, "resorce": SECRET}
        self.assert_rejected("action.resorce: unknown field", self.swarm.tickets.equal, action)
        self.assert_rejected("action.resorce: unknown field", self.swarm.tickets.find, "pay", "a", action=action)

    def test_a_value_that_json_would_alter_is_rejected_with_its_path(self) -> None:
        circle: list[object] = []
        circle.append(circle)
        unsigned = Swarm(self.member.url, unverified=True)
        self.addCleanup(unsigned.close)
        values = [math.nan, -math.inf, {1: SECRET}, {None: 1}, {1}, b"", datetime.date.min, circle, JsonText("1")]
        for value in values:
            for swarm in self.swarm, self.client, unsigned:
                with self.subTest(value=type(value), swarm=swarm):
                    self.assert_rejected(r"value\.a\[1\]", swarm.decide, {"a": [0, value]})
                    self.assert_rejected(r"metadata\.a", swarm.propose, 1, metadata={"a": value})
                    self.assert_rejected(r"input\.a", swarm.app("shop").call, "add", {"a": value})
        self.assertEqual(self.member.calls, [])
