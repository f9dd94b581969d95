"""Tests that a store runs an action once also under a new ticket, and that it is pruned down to its markers."""

from __future__ import annotations

import json
import shutil
import time
from types import SimpleNamespace
from typing import Any
from unittest import mock

from concordat_client import (
    EffectError,
    StateError,
    TicketStore,
    file_store,
    require_approval,
    sqlite_store,
    with_ticket,
)
from concordat_client.actions.ticket_choice import TicketChoice
from concordat_client.tickets.arguments import action_digest
from concordat_client.tickets.heartbeats import HeartbeatStore
from concordat_client.tickets.marker_format import action_of, marker_text
from concordat_client.tickets.stores import KEY_TAKEN, MarkedGrant, Marker

from .fakes import Call
from .state_fakes import results
from .test_ticket_executors import DONE, Executor
from .ticket_fakes import PAYMENT, TimedRows, folder_of, started

DAY = 86_400


class ForgetfulMember(Executor):
    """The member knows only the current ticket, and those in `known`."""

    def setUp(self) -> None:
        super().setUp()
        self.effect = mock.Mock(return_value="paid")
        self.policy = {"kinds": ["pay"], "keep_ms": 30 * DAY * 1000}
        self.known: dict[int, Any] = {}

    def answer(self, call: Call) -> Any:
        request: dict[str, Any] = call.values[0] if call.envelope else {"op": ""}
        if request["op"] == "get_ticket":
            known = self.known.get(request["ticket"])
            return results(call, {"ticket": known} if known else {"error": "UNKNOWN_TICKET", "message": "no"})
        answers: dict[str, Any] = {
            "find_ticket": {"ticket": None},
            "get_policy": {"policy": self.policy},
            "list_policies": {"policies": [self.policy], "more": False},
        }
        if request["op"] == "finish":
            self.ticket = {**self.ticket, "state": request["outcome"]}
        return results(call, answers[request["op"]]) if request["op"] in answers else super().answer(call)

    def renew(self, arguments: object = PAYMENT, **changed: Any) -> None:
        digest = action_digest("pay", "", arguments, None)
        self.ticket = started(id=self.ticket["id"] + 1, store=self.store.id, digest=digest, **changed)


class KeyMarkers(ForgetfulMember):
    def stores(self) -> list[TicketStore]:
        def own(inner: Any, *names: str) -> Any:
            return SimpleNamespace(**{name: getattr(inner, name) for name in ("id", "rolls_back", "once", *names)})

        folder = folder_of(self)
        return [
            *(file_store(folder / "a"), sqlite_store(folder / "a.db"), HeartbeatStore(TimedRows())),
            *(
                own(file_store(folder / "b"), "inspect"),
                own(file_store(folder / "c")),
                own(sqlite_store(folder / "b.db")),
            ),
        ]

    def run_new(self, arguments: object = PAYMENT, reuse: bool = False) -> Any:
        self.renew(arguments)
        return with_ticket(self.swarm, kind="pay", store=self.store, reuse=reuse)(self.effect)(self.ticket, arguments)

    def test_a_new_ticket_returns_the_earlier_result_and_ends_without_a_charge(self) -> None:
        for count, store in enumerate(self.stores(), 1):
            self.store = store
            first = self.run_new()["ticket"]["id"]
            second = self.run_new()
            self.assertEqual((second["result"], second["repeated"], second["ticket"]["id"]), ("paid", True, first))
            self.assertEqual(self.response(), ("no_effect", 0))
            self.assertRaisesRegex(StateError, "^KEY_REUSED", self.run_new, {"invoice": 18})
            self.assertEqual(self.effect.call_count, count)

    def test_only_a_ticket_without_an_effect_leaves_its_key_free(self) -> None:
        for store in self.stores():
            self.store = store
            self.effect.side_effect = [*[EffectError("no_effect", "closed")] * 5, EffectError("failed", "declined")]
            for message in *["^NO_EFFECT.*closed"] * 5, *["^FAILED.*declined"] * 2:
                self.assertRaisesRegex(StateError, message, self.run_new)

    def test_a_report_after_its_ticket_has_shrunk_succeeds_only_for_that_ticket(self) -> None:
        tickets = type(self.swarm.tickets)
        unknown = StateError(404, "UNKNOWN_TICKET", "no", {})
        with mock.patch.object(tickets, "finish", side_effect=unknown), mock.patch.object(tickets, "find") as find:
            find.return_value = {**self.ticket, "id": self.ticket["id"] + 1, "state": "done"}
            self.assertEqual(self.run_new()["ticket"]["state"], "done")
            self.assertRaisesRegex(StateError, "^UNREPORTED", self.run_new, reuse=True)

    def test_the_caller_or_the_policy_can_allow_reuse(self) -> None:
        self.run_new()
        self.assertFalse(self.run_new(reuse=True)["repeated"])
        self.policy["remember_ms"] = 40 * DAY * 1000
        self.assertTrue(self.run_new()["repeated"])
        with mock.patch("time.time", return_value=time.time() + 41 * DAY):
            self.assertFalse(self.run_new()["repeated"])
        self.policy = {"kinds": ["pay"], "keep_ms": 1000}
        self.assertFalse(self.run_new()["repeated"])

    def test_an_interrupted_run_is_unsure_unless_the_swarm_has_its_settlement(self) -> None:
        self.effect.side_effect = [TimeoutError, "paid"]
        self.assertRaisesRegex(StateError, "^UNSURE", self.run_new)
        interrupted = self.ticket
        self.assertRaisesRegex(StateError, "^UNSURE.*`reuse`", self.run_new)
        self.known[interrupted["id"]] = {**interrupted, "state": "no_effect"}
        self.assertFalse(self.run_new()["repeated"])

    def test_of_two_tickets_that_claim_one_marker_only_the_first_runs(self) -> None:
        for store in self.stores()[:3]:
            ends = []
            for name in "ab":
                grant = MarkedGrant(name)
                grant.marker = Marker("key-a-0", name)
                ends.append(store.once(grant, lambda _: DONE))
            self.assertEqual(ends, [DONE, KEY_TAKEN])

    def test_names_and_texts_are_the_same_as_in_typescript(self) -> None:
        bound = started(key="Müller", digest="ab" * 32, executor="e", started_at=1500, purpose="[f #0123456789abcdef]")
        tool: Any = {**bound, "key": f"tool/{'c' * 64}"}
        self.assertEqual(
            [f"{action_of(each).marker_name('cd', 0)} {marker_text(each)}" for each in (bound, tool)],
            [
                "key-c52679131cd45f488f3ff05e-0 5 abababababababab 69a183a0 2 01234567",
                "key-1ec64807b1d314c04ad1d06d-0 5 abababababababab 69a183a0 2",
            ],
        )


class Pruning(ForgetfulMember):
    def call(self, key: str, day: float = 0) -> Any:
        with mock.patch("time.time", return_value=time.time() + day * DAY):
            self.renew(key=key, budget=None)
            with mock.patch.object(TicketChoice, "select", return_value=self.ticket) as self.select:
                options: Any = {"kind": "pay", "key": key, "swarm": self.swarm, "store": self.store}
                return require_approval(lambda **_: self.effect(), **options).run(**PAYMENT)

    def test_a_retry_needs_no_ticket_and_gets_the_result_until_the_record_is_pruned(self) -> None:
        for store in self.store, HeartbeatStore(TimedRows()):
            self.store = store
            self.call("invoice-17")
            self.call("invoice-18", day=29)
            self.assertEqual(self.call("invoice-17", day=31)["result"], "paid")
            self.call("invoice-19", day=31)
            retry = self.call("invoice-17", day=4000)
            self.assertEqual((retry["result"], retry["ticket"]["state"], self.select.called), (None, "done", False))
        self.assertEqual(self.effect.call_count, 6)

    def test_an_unreported_record_is_kept(self) -> None:
        with mock.patch.object(type(self.swarm.tickets), "finish", side_effect=StateError(409, "HALTED", "no")):
            self.assertRaisesRegex(StateError, "^UNREPORTED", self.call, "invoice-17")
        self.call("invoice-18", day=90)
        self.assertEqual(len([*self.folder.glob("*.json")]), 2)

    def test_records_of_version_0_4_0_get_a_marker_while_their_tickets_are_known(self) -> None:
        for key in "invoice-16", "invoice-17":
            self.renew(key=key)
            with_ticket(self.swarm, kind="pay", store=self.store)(lambda *_: "paid")(self.ticket, PAYMENT)
        self.known[self.ticket["id"]] = self.ticket
        shutil.rmtree(self.folder / "markers")
        for file in self.folder.glob("*.json"):
            file.write_text(json.dumps(DONE))
        with self.assertLogs("concordat_client") as logs:
            self.call("invoice-18")
        self.assertIn("can run again", logs.output[0])
        self.known.clear()
        self.call("invoice-19", day=31)
        self.assertEqual(sorted(file.name[33:] for file in self.folder.glob("*-*.*")), ["6.begun", "9.begun", "9.json"])
        self.assertTrue(self.call("invoice-17", day=31)["repeated"])
