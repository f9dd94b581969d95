from __future__ import annotations

import unittest
from typing import Any
from unittest import mock

from concordat_client import Swarm, UnprovenError, verify_decision, verify_key
from concordat_client.encoding import H, base64url
from concordat_client.envelope import client_name, create_state_request, sign_envelope
from concordat_client.state.canonical import canonical

from .fakes import EPOCH, GENESIS, KEYS, Member, certificate_of
from .state_fakes import LEFT, RIGHT, ROOT, leaf, proof_of

ENTRY = {"key": "m", "value": "3", "revision": 5, "created": 3, "version": 2, "lease": None}


class CanonicalJson(unittest.TestCase):
    def test_escapes_only_the_characters_that_rfc_8785_requires(self) -> None:
        plain = "/\x7f\x80\u00e9\u2028\u2029\ufeff\U0001f600"
        escaped = r'"\u0000\b\t\n\u000b\f\r\u001f\"\\'
        self.assertEqual(canonical('\0\b\t\n\v\f\r\x1f"\\' + plain), f'{escaped}{plain}"'.encode())

    def test_sorts_keys_by_utf_16_code_units(self) -> None:
        value: Any = {"\ufb33": [], "\U0001f600": None, "b": (1, True), "a": {}}
        self.assertEqual(canonical(value), '{"a":{},"b":[1,true],"\U0001f600":null,"\ufb33":[]}'.encode())

    def test_rejects_an_unsupported_value_and_reports_its_path(self) -> None:
        for wrong in "\ud800", 1.0, 2**53, b"", {1: 1}:
            with self.subTest(wrong=ascii(wrong)), self.assertRaisesRegex(ValueError, r"^then\[0\]\.value: "):
                canonical({"then": [{"value": wrong}]})

    def test_the_certificate_of_the_largest_state_request_verifies(self) -> None:
        data = canonical("x" * (192 * 1024 - 2))
        envelope = sign_envelope(KEYS[0], EPOCH.swarm_id, 1, [create_state_request(data, 1, "normal")])
        own = {"envelope": base64url(envelope), "request_index": 0, "proposal_id": f"{client_name(KEYS[0].public)}:1"}
        self.assertEqual(verify_decision(GENESIS, {**certificate_of(envelope), **own}), data)


class KeyProofs(unittest.TestCase):
    def test_a_valid_proof_shows_the_value_or_absence_of_a_key(self) -> None:
        self.assertEqual(verify_key(GENESIS, proof_of("m", ROOT, RIGHT), "m")["entry"], ENTRY)
        for key, page in ("c", LEFT), ("l", LEFT), ("ma", RIGHT), ("z", RIGHT):
            found = verify_key(GENESIS, proof_of(key, ROOT, page), key)
            self.assertEqual((found["entry"], found["revision"]), (None, 9))
        found = verify_key(GENESIS, proof_of("m", root=None), "m")
        self.assertEqual((found["entry"], found["revision"]), (None, 0))

    def test_the_account_after_a_stored_value_is_not_part_of_the_entry(self) -> None:
        for value in "3", "", "\u00ff":
            page = leaf(b"\xff~pool", m=value)
            found = verify_key(GENESIS, proof_of("m", page, root=page), "m")
            self.assertEqual(found["entry"], {**ENTRY, "value": value})

    def test_forged_proofs_are_rejected(self) -> None:
        true, forged = proof_of("m", ROOT, RIGHT), leaf(m="forged")
        state, signed = true["state"], true["checkpoint"]["signatures"]

        def certified(**changed: Any) -> Any:
            return {**true, "checkpoint": {**true["checkpoint"], **changed}}

        own_tree = {**proof_of("m", forged), "state": {**state, "pages_root": H("state-page", forged).hex()}}
        lies = [
            ("page 1 is not on the path", proof_of("m", ROOT, forged)),
            ("page 1 is not on the path", proof_of("m", ROOT, leaf(x="4"))),
            ("page 1 is not on the path", proof_of("m", ROOT, LEFT)),
            ("before the leaf", proof_of("m", ROOT)),
            ("before the leaf", proof_of("m")),
            ("after the leaf", proof_of("m", ROOT, RIGHT, RIGHT)),
            ("another key", proof_of("x", ROOT, RIGHT)),
            ("not the one that the checkpoint certifies", own_tree),
            ("not the one that the checkpoint certifies", {**true, "state": {**state, "revision": 10}}),
            ("not the one that the checkpoint certifies", {**true, "state": {"bytes": 100, "root": state["root"]}}),
            ("is invalid", certified(state_digest="0" * 64)),
            ("less than a quorum", certified(signatures=signed[:2])),
            ("appears twice", certified(signatures=[*signed[:2], signed[1]])),
            ("another swarm", {**true, "swarm_id": "0" * 64}),
            ("malformed", {**true, "pages": None}),
        ]
        for reason, proof in lies:
            with self.subTest(reason), self.assertRaisesRegex(UnprovenError, reason):
                verify_key(GENESIS, proof, "m")


class ProvenReads(unittest.TestCase):
    def setUp(self) -> None:
        self.liar, self.honest = Member(self), Member(self)
        self.true: Any = {"revision": 9, "entry": ENTRY, "proof": proof_of("m", ROOT, RIGHT)}
        self.honest.answer = lambda _: self.true

    def test_a_forged_response_is_rejected_and_the_next_member_is_tried(self) -> None:
        lies: list[Any] = [
            {**self.true, "entry": {**ENTRY, "value": "forged"}},
            {**self.true, "entry": None},
            {**self.true, "entry": None, "proof": proof_of("c", ROOT, LEFT)},
            {"revision": 9, "entry": ENTRY},
        ]
        for lie in lies:
            self.liar.answer = mock.Mock(return_value=lie)
            with self.assertRaises(UnprovenError):
                Swarm(self.liar.url, genesis=GENESIS).state.get("m", read="proven")
            both = Swarm(self.liar.url, self.honest.url, genesis=GENESIS)
            self.assertEqual(both.state.get("m", read="proven"), self.true)

    def test_a_proof_older_than_the_requested_revision_is_rejected(self) -> None:
        self.liar.answer = lambda _: {**self.true, "revision": 10}
        with self.assertRaisesRegex(UnprovenError, "before 10"):
            Swarm(self.liar.url, genesis=GENESIS).state.get("m", read="proven", at_least=10)

    def test_a_proven_read_requires_a_genesis(self) -> None:
        self.assertRaisesRegex(
            ValueError, "genesis", Swarm(self.honest.url, unverified=True).state.get, "m", read="proven"
        )
