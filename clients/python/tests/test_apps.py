from __future__ import annotations

import asyncio
import copy
import math
from typing import Any

from concordat_client import AsyncSwarm, JsonText, StateError, Swarm, SwarmError

from .fakes import GENESIS, Call, Member
from .party_fakes import AGENT_ID, Parties
from .state_fakes import attested, executing


class Applications(Parties):
    def test_input_keeps_its_key_order_and_defaults_to_an_empty_object(self) -> None:
        self.own.answer = executing(lambda request: {"output": request.get("input")})
        app = self.connect().app("echo")
        self.assertEqual(list(app.calls.echo({"b": 1.5, "a": (None,)}).items()), [("b", 1.5), ("a", [None])])
        self.assertEqual([app.queries.echo(), app.call("echo", None), app.call("echo", JsonText("1"))], [{}, None, 1])
        self.assertEqual(len(app.call("echo", "x" * 65_534)), 65_534)

    def test_invalid_input_and_names_are_rejected_before_any_request(self) -> None:
        swarm = self.connect()
        cycle: list[Any] = []
        cycle.append(cycle)
        for value in math.nan, 2**53, {1: 2}, {"a": {1}}, b"", cycle, JsonText("{"), "x" * 65_535:
            self.assertRaisesRegex(StateError, "input", swarm.app("echo").query, "echo", value)
        self.assertRaisesRegex(StateError, "app: must be", swarm.app, "a/b")
        self.assertRaisesRegex(StateError, "function: must be", swarm.app("echo").query, "a-b")
        self.assertFalse(hasattr(copy.copy(swarm.app("echo").calls), "_repr_html_"))
        self.assertEqual(self.own.received, [])

    def test_an_unordered_query_names_its_caller_also_with_a_token(self) -> None:
        self.own.answer = executing(lambda _: {"output": "1"})
        self.by_key(self.own.url, members=[], token="secret", ca=self.cas[0]).app("a").query("who")
        readers = [call.body.get("reader") for call in self.own.received if "/state/read/" in call.path]
        self.assertEqual(readers, [AGENT_ID])

    def test_a_watch_has_relative_keys_and_skips_values_that_are_not_json(self) -> None:
        swarm = self.connect()
        swarm.state.get("a")
        put = {"revision": 1, "kind": "put", "key": "~app/a/k"}
        page = {"revision": 1, "changes": [{**put, "value": "{"}, {**put, "value": "[1]"}]}
        question = {"of": "keys", "prefix": "~app/a/k", "after": 0, "through": 1, "reader": AGENT_ID}
        self.own.answer = lambda _: {**page, **attested(question, page)}
        self.assertEqual(next(swarm.app("a").watch("k", after=0)), {**put, "key": "k", "value": [1]})

    def test_an_exact_watch_omits_longer_keys(self) -> None:
        swarm = self.connect()
        swarm.state.get("a")
        changes = [{"revision": 1, "kind": "put", "key": f"~app/a/{key}", "value": "1"} for key in ("k10", "k1")]
        page = {"revision": 1, "changes": changes}
        question = {"of": "keys", "prefix": "~app/a/k1", "after": 0, "through": 1, "reader": AGENT_ID}
        self.own.answer = lambda _: {**page, **attested(question, page)}
        self.assertEqual(next(swarm.state.watch("~app/a/k1", after=0)), changes[0])
        self.assertEqual(next(swarm.state.watch("~app/a/k1", after=0, exact=True)), changes[1])
        self.assertEqual(next(swarm.app("a").watch("k1", after=0, exact=True))["key"], "k1")
        for watch in swarm.state.watch, swarm.app("a").watch:
            self.assertRaisesRegex(StateError, "^INVALID_FIELD", watch, exact=True)

    def test_a_call_without_a_key_is_not_sent_again(self) -> None:
        members = [Member(self), Member(self)]
        failures = [SwarmError(422, "APP_ERROR", "sold out"), ConnectionError()]

        def fail(_: Call) -> Any:
            raise failures.pop(0)

        for member in members:
            member.answer = fail
        with Swarm(*(member.url for member in members), unverified=True) as swarm:
            self.assertRaisesRegex(StateError, "sold out", swarm.app("a").calls.buy)
            self.assertRaisesRegex(StateError, "may have been executed", swarm.app("a").calls.buy)
        self.assertEqual(sum("/apps/" in call.path for member in members for call in member.calls), 2)

    def test_the_async_client_without_a_key_sends_and_receives_json_values(self) -> None:
        member = Member(self)
        member.answer = lambda call: {"revision": 1, "output": [call.path, call.body["input"]]}

        async def use() -> list[Any]:
            async with AsyncSwarm(member.url, unverified=True) as swarm:
                return [await swarm.app("a").calls.echo(None), await swarm.app("a").queries.echo("1")]

        self.assertEqual(asyncio.run(use()), [["/api/v1/apps/call", None], ["/api/v1/apps/query", "1"]])

    def test_an_idempotency_key_must_be_valid(self) -> None:
        add = self.connect().app("a").calls.add
        for key in "", 17, "a\n":
            self.assertRaisesRegex(StateError, "idempotency_key: must", add, idempotency_key=key)

    def test_an_idempotency_key_is_rejected_if_a_repeat_could_come_from_another_caller(self) -> None:
        first, second = Member(self), Member(self)
        first.answer = second.answer = lambda _: {"revision": 1, "owners_by_party": True}
        for swarm, error in (
            (Swarm(first.url, genesis=GENESIS), "requires a stored signing key.*read_key"),
            (Swarm(first.url, second.url, unverified=True), "belongs to one party"),
        ):
            with swarm:
                self.assertRaisesRegex(StateError, error, swarm.app("a").calls.buy, idempotency_key="k")
        self.assertEqual([call for call in first.calls + second.calls if call.envelope or "/apps/" in call.path], [])

    def test_a_keyed_call_stays_unknown_if_its_repeat_fails(self) -> None:
        member = Member(self)
        failures = [SwarmError(503, "NOT_EXECUTED", "lost"), SwarmError(422, "APP_ERROR", "sold out")]

        def fail(_: Call) -> Any:
            raise failures.pop(0)

        member.answer = fail
        with (
            Swarm(member.url, unverified=True) as swarm,
            self.assertRaisesRegex(StateError, "safe to repeat.*sold out"),
        ):
            swarm.app("a").calls.buy(idempotency_key="k")
