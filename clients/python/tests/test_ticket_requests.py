from __future__ import annotations

import json
import pickle
import threading
from typing import Any
from unittest import mock
from urllib.parse import parse_qsl, urlsplit

from concordat_client import StateError, SwarmError
from concordat_client.state.session import Session
from concordat_client.tickets.policy_rules import with_remember_ms

from .fakes import WAIT_SECONDS, Call, three_rounds
from .state_fakes import SIGNERS, attested, executing, results
from .test_state_requests import TwoMembers
from .ticket_fakes import PAYMENT, receipt_of, started

TICKET = started()


def watched(call: Call, *tickets: Any) -> Any:
    query = dict(parse_qsl(urlsplit(call.path).query))
    changes = [
        {"kind": "ticket", "key": f"pay/{each['id']}", "revision": 9, "value": json.dumps(each)} for each in tickets
    ]
    answer = {"revision": 9, "changes": changes}
    question = {"of": "tickets", "prefix": query["prefix"], "after": int(query["after"]), "through": 9}
    return {**answer, **attested(question, answer)}


class TicketRequests(TwoMembers):
    def test_the_next_member_is_tried_after_a_forged_stale_or_unrelated_receipt(self) -> None:
        self.second.answer = lambda _: receipt_of(TICKET)
        for lie in (
            receipt_of(started(cost_max=1), SIGNERS[:1]),
            receipt_of(started(revision=6)),
            receipt_of(started(id=6)),
            None,
        ):
            with self.subTest(lie):
                self.first.answer = mock.Mock(return_value=lie)
                self.assertEqual(self.swarm().tickets.receipt(TICKET)["ticket"], TICKET)

    def test_an_error_keeps_its_ticket_when_pickled(self) -> None:
        self.first.answer = executing(lambda _: {"error": "WRONG_STATE", "message": "", "ticket": TICKET})
        with self.assertRaises(StateError) as raised:
            self.swarm().tickets.revoke(5)
        self.assertEqual(pickle.loads(pickle.dumps(raised.exception)).ticket, TICKET)

    def test_a_salted_request_sends_neither_the_salt_nor_the_arguments(self) -> None:
        self.first.answer = executing(lambda _: {"ticket": TICKET})
        self.swarm().tickets.request("pay", "k", PAYMENT, salt="s" * 16, cost_max=1)
        sent = self.first.calls[0].values[0]
        self.assertEqual(set(sent), {"op", "as", "kind", "key", "resource", "digest", "cost_max"})

    def test_a_budget_requires_a_cost_for_a_new_ticket_before_protocol_7(self) -> None:
        policies = {"policies": [{"name": "p", "kinds": ["pay"], "budget": "daily"}], "more": False}
        known = {"ran": TICKET, "lapsed": started(state="lapsed")}
        self.first.answer = executing(
            lambda request: policies if request["op"] == "list_policies" else {"ticket": known.get(request["key"])}
        )
        patch = mock.patch.object(Session, "protocol", 6)
        patch.start()
        self.addCleanup(patch.stop)
        tickets = self.swarm().tickets
        self.assertEqual(tickets.request("pay", "ran", PAYMENT), TICKET)
        for key, again in ("new", None), ("lapsed", TICKET["id"]):
            with self.subTest(key), self.assertRaisesRegex(StateError, "cost_max: is required"):
                tickets.request("pay", key, PAYMENT, again=again)

    def test_a_policy_with_a_short_keep_ms_states_how_long_keys_are_remembered(self) -> None:
        for terms, days in ({"keep_ms": 1000}, 400), ({"keep_ms": 1000, "remember_ms": 0}, 0):
            self.assertEqual(with_remember_ms(terms)["remember_ms"], days * 24 * 3600 * 1000)

    def test_a_wait_ignores_changes_to_other_tickets(self) -> None:
        self.first.answer = lambda call: watched(call, started(id=51, state="refused"), started(state="granted"))
        self.assertEqual(self.swarm().tickets.wait(started(state="asked"))["state"], "granted")

    def test_a_wait_reads_the_ticket_again_after_compaction(self) -> None:
        def answer(call: Call) -> Any:
            if not call.envelope:
                raise SwarmError(410, "COMPACTED", "")
            return results(call, {"revision": 9, "ticket": TICKET})

        self.first.answer = self.second.answer = answer
        self.assertEqual(self.swarm().tickets.wait(started(state="asked")), TICKET)

    def test_a_wait_ends_when_it_is_stopped(self) -> None:
        stop = threading.Event()

        def answer(call: Call) -> Any:
            stop.set()
            return watched(call)

        self.first.answer = answer
        self.assertEqual(self.swarm().tickets.wait(started(state="asked"), stop=stop)["state"], "asked")

    def test_the_policy_list_includes_all_pages(self) -> None:
        pages = {None: {"policies": [{"name": "a"}], "more": True}, "a": {"policies": [{"name": "b"}], "more": False}}
        self.first.answer = executing(lambda request: pages[request.get("after")])
        self.assertEqual([each["name"] for each in self.swarm().tickets.policies()], ["a", "b"])

    def test_an_unsigned_request_has_an_unknown_outcome_if_its_response_is_lost(self) -> None:
        self.first.answer = self.second.answer = mock.Mock(side_effect=ConnectionResetError())
        tickets = self.swarm(genesis=None, unverified=True).tickets
        with three_rounds(), self.assertRaisesRegex(StateError, "^UNKNOWN_OUTCOME"):
            tickets.request("pay", "k", PAYMENT, cost_max=0, timeout=WAIT_SECONDS)

    def test_an_unverified_read_ignores_a_response_older_than_the_call(self) -> None:
        self.first.answer = lambda call: {"revision": 8 if "halts" in call.path else 9, "halts": ["ended"]}
        self.second.answer = lambda _: {"revision": 9, "halts": []}
        self.assertEqual(self.swarm(genesis=None, unverified=True).tickets.halts(), [])

    def test_an_unverified_read_finds_a_policy_that_a_lagging_member_lacks(self) -> None:
        self.first.answer = mock.Mock(side_effect=[{"revision": 9}, SwarmError(404, "NO_POLICY", "", {"revision": 8})])
        self.second.answer = lambda _: {"revision": 9, "policy": {"name": "pay"}}
        self.assertEqual(self.swarm(genesis=None, unverified=True).tickets.policy("pay")["name"], "pay")

    def test_a_receipt_error_does_not_expose_an_unverified_ticket(self) -> None:
        refused = SwarmError(409, "WRONG_STATE", "", {"ticket": started(state="done")})
        self.first.answer = self.second.answer = mock.Mock(side_effect=refused)
        with self.assertRaises(StateError) as raised:
            self.swarm().tickets.receipt(TICKET)
        self.assertIsNone(raised.exception.ticket)

    def test_an_invalid_field_is_rejected_by_name_before_sending(self) -> None:
        tickets: Any = self.swarm().tickets
        cases: list[tuple[str, Any, dict[str, Any]]] = [
            ("kind", tickets.request, {"kind": "pay now", "key": "k", "arguments": 1}),
            ("key", tickets.request, {"kind": "pay", "key": 17, "arguments": 1}),
            ("life", tickets.request, {"kind": "pay", "key": "k", "arguments": 1, "life": float("inf")}),
            ("ticket", tickets.get, {"ticket": "5e0"}),
            ("ticket", tickets.receipt, {"ticket": None}),
            ("ticket", tickets.receipt, {"ticket": {"id": 5}}),
            ("ticket", tickets.wait, {"ticket": {"id": 5}}),
            ("ticket", tickets.vote, {"ticket": 5, "approve": True}),
            ("until", tickets.wait, {"ticket": 5, "until": ["approved"]}),
            ("state", tickets.list, {"state": "approved"}),
            ("party", tickets.list, {"party": "me"}),
            ("limit", tickets.list, {"limit": 201}),
            ("kind", tickets.watch, {"kind": ""}),
            ("result", tickets.finish, {"ticket": 5, "outcome": "done", "result": {}}),
            ("terms", tickets.set_policy, {"terms": {"op": "halt"}}),
            ("version", tickets.policy, {"name": "pay", "version": 0}),
        ]
        for field, call, given in cases:
            with self.subTest(given), self.assertRaisesRegex(StateError, f"^INVALID_FIELD: {field}: "):
                call(**given)
        self.assertEqual(self.first.calls, [])
