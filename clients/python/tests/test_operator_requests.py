"""Tests when the client signs with an operator's own key."""

from __future__ import annotations

from typing import Any
from unittest import mock

from concordat_client import Key, StateError, SwarmError
from concordat_client.encoding import base64url
from concordat_client.envelope import read_envelope
from concordat_client.epochs import Epoch, Epochs

from .fakes import GENESIS, WAIT_SECONDS, Call, three_rounds
from .state_fakes import SIGNERS, results
from .test_state_requests import TwoMembers

OPERATOR = Key()


class OperatorRequests(TwoMembers):
    def test_one_member_cannot_make_the_client_sign_an_approval(self) -> None:
        refusal = {"revision": 10**9, "error": "THRESHOLD_REQUIRED", "message": ""}
        self.first.answer = lambda call: results(call, refusal, SIGNERS[:1])
        self.assertEqual(self.swarm(key=OPERATOR).state.put("a", "1"), 7)
        sent = {value["op"] for call in self.first.calls + self.second.calls for value in call.values}
        self.assertEqual(sent, {"put"})

    def test_with_a_full_client_table_only_idempotent_calls_use_the_reserved_key(self) -> None:
        nonces = []

        def admit_operator(call: Call) -> Any:
            if "as" in call.values[0]:
                raise SwarmError(429, "POOL_FULL", "the client table is full")
            self.assertIn(OPERATOR.public, call.envelope)
            nonces.append(read_envelope(call.envelope)[2])
            return results(call, {"revision": 7, "halt": {"scope": "all"}})

        self.first.answer = admit_operator
        swarm = self.swarm(self.first, key=OPERATOR)
        with three_rounds():
            self.assertRaisesRegex(StateError, "table is full", swarm.tickets.halt, "all", timeout=WAIT_SECONDS)
        with mock.patch.object(Epoch, "is_reserved", return_value=True):
            self.assertEqual([swarm.tickets.halt("all") for _ in range(2)], [{"scope": "all"}] * 2)
            with three_rounds():
                self.assertRaisesRegex(StateError, "table is full", swarm.state.put, "a", "1", timeout=WAIT_SECONDS)
        self.assertEqual(len(set(nonces)), 2)

    def test_client_table_space_is_reserved_only_for_operators(self) -> None:
        epoch = Epochs({**GENESIS, "operators": [base64url(OPERATOR.public)]}).known
        self.assertEqual([epoch.is_reserved(key.public) for key in (OPERATOR, Key())], [True, False])
