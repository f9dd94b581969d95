from __future__ import annotations

import unittest
from typing import Any

from concordat_client import StateError, UnprovenError, verify_grant, verify_receipt
from concordat_client.epochs import Epoch
from concordat_client.tickets.arguments import action_digest

from .fakes import EPOCH, GENESIS
from .state_fakes import SIGNERS, checkpoint
from .ticket_fakes import PAYMENT, receipt_of, started

TICKET = started(use_by=10_000)
RECEIPT = receipt_of(TICKET)
ACTION: Any = {"executor": TICKET["executor"], "kind": "pay", "arguments": PAYMENT, "cost": 100, "now": 9.749}
NEXT = Epoch({**GENESIS, "epoch": 1, "base_sequence": 8}, EPOCH.swarm_id)
CHAIN = {
    "format": "concordat.epochs.v1",
    "swarm_id": EPOCH.swarm_id.hex(),
    "changes": [{"table": NEXT.table, "checkpoint": checkpoint(8, bytes(32), NEXT)}],
}


class VerifyReceipt(unittest.TestCase):
    def test_accepts_a_receipt_with_f_plus_one_signatures(self) -> None:
        self.assertEqual(verify_receipt(GENESIS, RECEIPT), TICKET)

    def test_rejects_forged_and_malformed_receipts(self) -> None:
        wrong: dict[str, Any] = {
            "a changed digit": {**RECEIPT, "ticket": {**TICKET, "cost_max": 900}},
            "one signer": receipt_of(TICKET, SIGNERS[:1]),
            "one signer twice": receipt_of(TICKET, SIGNERS[:1] * 2),
            "another swarm": {**RECEIPT, "swarm_id": "0" * 64},
            "another table": {**RECEIPT, "table_hash": "0" * 64},
            "another format": {**RECEIPT, "format": "concordat.decision.v1"},
            "a field that is not signed": {**RECEIPT, "state": "done"},
            "an epoch without a chain": receipt_of(TICKET, epoch=NEXT),
            "a flag as epoch": {**RECEIPT, "epoch": False},
            "no ticket": {**RECEIPT, "ticket": None},
            "no object": [],
        }
        for name, receipt in wrong.items():
            with self.subTest(name), self.assertRaises(UnprovenError):
                verify_receipt(GENESIS, receipt)


class VerifyGrant(unittest.TestCase):
    def test_accepts_the_approved_action_at_the_maximum_cost_just_before_expiry(self) -> None:
        self.assertEqual(verify_grant(GENESIS, RECEIPT, **ACTION), TICKET)

    def test_rejects_a_different_action_a_higher_cost_or_an_expired_receipt(self) -> None:
        others: list[tuple[str, Any]] = [
            ("another executor", {"executor": "x" * 43}),
            ("another kind", {"kind": "refund"}),
            ("another kind", {"resource": "bank"}),
            ("another kind", {"arguments": {**PAYMENT, "amount": 9000}}),
            ("another kind", {"salt": "s" * 16}),
            ("arguments: this number cannot", {"arguments": 2**53}),
            ("may cost 100, not 101", {"cost": 101}),
            ("expired", {"now": 9.75}),
            ("expired", {"now": None}),
            ("expired", {"now": float("nan")}),
            ("expired", {"now": 9, "clock_error": 1}),
        ]
        for signed_bytes, other in others:
            with self.subTest(other), self.assertRaisesRegex(UnprovenError, signed_bytes):
                verify_grant(GENESIS, RECEIPT, **{**ACTION, **other})

    def test_rejects_a_ticket_of_another_kind_or_resource_even_if_the_digest_matches(self) -> None:
        for other in {"kind": "lax"}, {"resource": "lax"}:
            with self.subTest(other), self.assertRaisesRegex(UnprovenError, "another kind"):
                verify_grant(GENESIS, receipt_of({**TICKET, **other}), **ACTION)

    def test_rejects_a_ticket_that_is_not_in_the_started_state(self) -> None:
        for state in "granted", "unsure", "done":
            with self.subTest(state), self.assertRaisesRegex(UnprovenError, f"is {state}"):
                verify_grant(GENESIS, receipt_of({**TICKET, "state": state}), **ACTION)

    def test_a_receipt_from_an_ended_epoch_is_valid_but_permits_no_action(self) -> None:
        self.assertEqual(verify_receipt(GENESIS, RECEIPT, CHAIN), TICKET)
        self.assertEqual(verify_grant(GENESIS, receipt_of(TICKET, epoch=NEXT), CHAIN, **ACTION), TICKET)
        with self.assertRaisesRegex(UnprovenError, "epoch 0, which has ended"):
            verify_grant(GENESIS, RECEIPT, CHAIN, **ACTION)


class ActionDigest(unittest.TestCase):
    def test_rejects_an_argument_without_an_exact_json_form_and_reports_its_path(self) -> None:
        cycle: list[Any] = []
        cycle.append(cycle)
        for wrong in 2**53, -(2.0**53), 10**400, float("nan"), "\ud800", b"", {None: 1}, object(), 1j, cycle:
            with self.subTest(type(wrong)), self.assertRaisesRegex(StateError, r"FIELD: arguments\.to\[0\]"):
                action_digest("pay", "", {"to": [wrong]}, None)

    def test_rejects_a_short_salt_without_printing_it(self) -> None:
        for salt in "", "s" * 15:
            with self.assertRaisesRegex(StateError, "salt: must be a string of 16 characters or more$"):
                action_digest("pay", "", PAYMENT, salt)
