"""Decisions that one of several members falsifies (specification 14.7)."""

from __future__ import annotations

import asyncio
import copy
import json
import unittest
from collections.abc import AsyncGenerator, Callable
from itertools import islice
from typing import Any
from unittest import mock
from urllib.parse import parse_qsl, urlsplit

from concordat_client import AsyncSwarm, Swarm, SwarmError, VerificationError

from .fakes import GENESIS, Call, Member, three_rounds
from .state_fakes import SIGNERS, Signers, attested, executing

Lie = Callable[[Any], object]


def signed_form(batch: Any) -> Any:
    decisions = [{**each, "value": {"text": json.dumps(each["value"])}} for each in batch["decisions"]]
    return {
        "sequence": batch["sequence"],
        "digest": batch["digest"],
        "log_time": batch["log_time"],
        "decisions": decisions,
    }


def watched(batch: Any) -> Any:
    decisions = [
        {**each, "value_text": json.dumps(each["value"]), "value_is_exact": True} for each in batch["decisions"]
    ]
    return {**signed_form(batch), "cursor": batch["sequence"], "decisions": decisions}


def bounds_of(query: dict[str, str], executed: int, oldest: int, signers: Signers) -> list[Any]:
    question = {"log": "bounds", "nonce": query["nonce"], "after": int(query["after"])}
    bounds = {"executed": executed, "oldest": oldest}
    return [{**each, **bounds} for each in attested(question, bounds, signers)["attestations"]]


def query_of(call: Call) -> dict[str, str]:
    return dict(parse_qsl(urlsplit(call.path).query))


class VerifiedLog(unittest.TestCase):
    def setUp(self) -> None:
        self.log: list[Any] = []
        self.oldest = 1
        for value in "abc":
            self.decide(value)
        self.liar, *self.honest = self.members = [Member(self) for _ in range(3)]
        for member in self.members:
            member.answer = self.answer

    def swarm(self) -> Swarm:
        swarm = Swarm(*(member.url for member in self.members), genesis=GENESIS)
        self.addCleanup(swarm.close)
        return swarm

    def decide(self, value: object, **fields: str) -> None:
        sequence = len(self.log) + 1
        decision = {"proposal_id": f"n0:0:{sequence}", "status": "decided", "category": "general", "value": value}
        place = {"cursor": sequence, "sequence": sequence, "view": 0, "digest": "d" * 64, "log_time": sequence}
        self.log.append({**place, "decisions": [{**decision, **fields}]})

    def answer(self, call: Call) -> Any:
        query = query_of(call)
        after = int(query["after"])
        if "nonce" in query:
            return {"cursor": after, "epoch": 0, "bounds": bounds_of(query, len(self.log), self.oldest, SIGNERS[1:4])}
        if after > len(self.log):
            raise SwarmError(400, "FUTURE_CURSOR", "ahead")
        if after + 1 < self.oldest:
            raise SwarmError(410, "DECISIONS_GONE", "pruned")
        batches = copy.deepcopy(self.log[after : after + 2])
        question = {"log": "batches", "after": after, "through": after + len(batches)}
        return {"batches": batches, **attested(question, [signed_form(each) for each in batches])}

    def lie(self, edit: Lie) -> None:
        def answer(call: Call) -> Any:
            page = self.answer(call)
            if page.get("batches"):
                edit(page["batches"])
            return page

        self.liar.answer = answer

    def test_a_watch_yields_exactly_the_true_batches(self) -> None:
        def refuse(status: int, code: str) -> Lie:
            return mock.Mock(side_effect=SwarmError(status, code, "no"))

        lies: dict[str, Lie] = {
            "value": lambda batches: batches[0]["decisions"][0].update(value="forged"),
            "outcome": lambda batches: batches[0]["decisions"][0].update(status="expired"),
            "unsigned field": lambda batches: batches[0]["decisions"][0].update(approved=True),
            "time": lambda batches: batches[0].update(log_time=9),
            "cursor and view": lambda batches: batches[0].update(cursor=9, view=9),
            "omitted decision": lambda batches: batches[0]["decisions"].clear(),
            "omitted batch": lambda batches: batches.pop(0),
            "order": lambda batches: batches.reverse(),
            "no news": lambda batches: batches.clear(),
            "gone": refuse(410, "DECISIONS_GONE"),
            "future": refuse(400, "FUTURE_CURSOR"),
        }
        for name, edit in lies.items():
            with self.subTest(name):
                self.lie(edit)
                self.liar.calls.clear()
                self.assertEqual(list(islice(self.swarm().watch(after=0), 3)), [watched(each) for each in self.log])
                self.assertTrue(self.liar.calls)

    def test_an_async_watch_yields_the_true_batch(self) -> None:
        async def first() -> object:
            async with AsyncSwarm(self.liar.url, self.honest[0].url, genesis=GENESIS) as swarm:
                return await swarm.watch(after=0).__anext__()

        self.lie(lambda batches: batches[0]["decisions"][0].update(value="forged"))
        self.assertEqual(asyncio.run(first()), watched(self.log[0]))

    def test_a_watch_fails_if_its_only_member_lies(self) -> None:
        self.lie(lambda batches: batches[0]["decisions"][0].update(value="forged"))
        with three_rounds(), self.assertRaisesRegex(VerificationError, "signatures do not match"):
            next(Swarm(self.liar.url, genesis=GENESIS).watch(after=0))

    def test_a_false_position_does_not_move_the_start(self) -> None:
        for executed, copies in (9, 1), (1, 1), (9, 2):

            def answer(call: Call, executed: int = executed, copies: int = copies) -> Any:
                page = self.answer(call)
                page["bounds"][:copies] = bounds_of(query_of(call), executed, 1, SIGNERS[:1] * copies)
                return page

            with self.subTest(executed=executed, copies=copies):
                self.liar.answer = answer
                self.assertEqual(self.swarm()._session.log.bounds().executed, 3)

    def test_only_signed_bounds_end_a_watch(self) -> None:
        for status, code in (410, "DECISIONS_GONE"), (400, "FUTURE_CURSOR"):

            def claim_until_checked(call: Call, status: int = status, code: str = code) -> Any:
                if not any("nonce" in each.path for each in self.liar.calls):
                    raise SwarmError(status, code, "no")
                return self.answer(call)

            with self.subTest(code):
                self.liar.calls.clear()
                self.liar.answer = claim_until_checked
                self.assertEqual(next(Swarm(self.liar.url, genesis=GENESIS).watch(after=1))["cursor"], 2)

    def test_a_watch_reports_what_signed_bounds_prove(self) -> None:
        self.oldest = 3
        for after, code in (1, "DECISIONS_GONE"), (7, "FUTURE_CURSOR"):
            with self.subTest(code), self.assertRaisesRegex(SwarmError, f"^{code}"):
                next(self.swarm().watch(after=after))

    def test_events_contain_no_decision_from_the_socket(self) -> None:
        async def socket(*_: object) -> AsyncGenerator[Any, None]:
            yield {"type": "decided", "cursor": 4, "decisions": [{"value": "forged"}]}
            yield {"type": "threat"}
            await asyncio.Event().wait()

        async def receive() -> list[object]:
            events: Any = self.swarm().events("agent")
            first = await events.__anext__()
            self.decide("d")
            second = await events.__anext__()
            await events.aclose()
            return [first, second]

        with mock.patch("concordat_client.frames.frames_of", socket):
            received = asyncio.run(receive())
        self.assertEqual(received, [{"type": "threat"}, {"type": "decided", **watched(self.log[3])}])

    def propose(self, status: str, liar_status: str) -> str:
        """Orders a proposal with this outcome at sequence 1, and makes the liar report another status."""
        self.liar.answer = self.liar.honestly
        name = Swarm(self.liar.url, genesis=GENESIS).propose("x")
        self.log.clear()
        self.decide("x", proposal_id=name, status=status)

        def reporting(reported: str) -> Callable[[Call], Any]:
            return lambda call: (
                {**self.liar.honestly(call), "status": reported} if "/consensus/" in call.path else self.answer(call)
            )

        for member in self.members:
            member.answer = reporting(liar_status if member is self.liar else status)
        return name

    def test_the_certificate_of_a_rejected_request_is_no_decision(self) -> None:
        name = self.propose("rejected", liar_status="decided")
        with self.assertRaises((SwarmError, VerificationError)):
            self.swarm().decision(name)

    def test_one_member_cannot_report_a_proposal_as_expired(self) -> None:
        name = self.propose("decided", liar_status="expired")
        self.assertEqual(self.swarm().decision(name)["decided_value"], "x")
        with self.assertRaisesRegex(SwarmError, "^UNKNOWN_OUTCOME"):
            Swarm(self.liar.url, genesis=GENESIS).decision(name)

    def test_a_read_with_at_least_stays_verified(self) -> None:
        forged = {"revision": 9, "entry": {"value": "forged"}}
        self.liar.answer = lambda _: {**forged, "results": [forged], "epoch": 0, "attestations": []}
        for member in self.honest:
            member.answer = executing(lambda _: {"revision": 9, "entry": {"value": "true"}})
        self.assertEqual(self.swarm().state.get("payee", at_least=9)["entry"], {"value": "true"})
