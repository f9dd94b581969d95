from __future__ import annotations

import pickle
import threading
import time
from collections.abc import Callable
from typing import Any
from unittest import mock

from concordat_client import (
    EpochPin,
    Key,
    Swarm,
    SwarmError,
    UnprovenError,
    VerificationError,
    verify_decision,
    verify_key,
)
from concordat_client.encoding import base64url, unhex
from concordat_client.envelope import client_name, read_envelope
from concordat_client.epochs import Epoch, Epochs
from concordat_client.moment import Moment
from concordat_client.scope import CLOSED, Closed
from concordat_client.state.epoch_confirmer import CONFIRMATION_SECONDS, EpochConfirmer

from .fakes import (
    EPOCH,
    GENESIS,
    KEYS,
    WAIT_SECONDS,
    Call,
    Member,
    SkippingClock,
    certificate_of,
    confirmation,
    golden,
    three_rounds,
)
from .state_fakes import RIGHT, ROOT, SIGNERS, checkpoint, proof_of, results
from .test_state_requests import FALSE, TRUE, TwoMembers

# In epoch 1, n1 has a new signing key. The Byzantine member n0 has stolen n1's old signing key.
NEW_KEYS = [KEYS[0], Key(), *KEYS[2:]]
MEMBERS = [{**member, "public_key": base64url(key.public)} for member, key in zip(GENESIS["members"], NEW_KEYS)]
NEXT = Epoch({**GENESIS, "epoch": 1, "base_sequence": 8, "members": MEMBERS}, EPOCH.swarm_id)
NOT_FOUND = mock.Mock(side_effect=SwarmError(404, "NOT_FOUND", ""))
FALSE_CONFIRMATIONS: dict[str, Callable[[str], Any]] = {
    "f + 1 keys": lambda nonce: confirmation(nonce, keys=KEYS[:2]),
    "keys twice": lambda nonce: {"epoch": 0, "signatures": confirmation(nonce, keys=KEYS[:2])["signatures"] * 2},
    "an old one": lambda _: confirmation("00" * 32),
    "no object": lambda _: None,
    "pretends to be old": NOT_FOUND,
}


def enter_next_epoch(member: Member, first_state: bytes = bytes(32)) -> None:
    member.changes = [{"table": NEXT.table, "checkpoint": checkpoint(8, first_state, NEXT)}]
    member.confirm = lambda nonce: confirmation(nonce, NEXT, NEW_KEYS)
    member.answer = lambda call: results(call, TRUE, SIGNERS[2:], epoch=1)


class EpochConfirmation(TwoMembers):
    def setUp(self) -> None:
        super().setUp()
        self.first.answer = lambda call: results(call, FALSE) if call.envelope else NOT_FOUND()
        enter_next_epoch(self.second)

    def test_a_byzantine_member_that_signs_with_a_retired_key_is_skipped(self) -> None:
        for name, self.first.confirm in FALSE_CONFIRMATIONS.items():
            with self.subTest(name):
                self.assertEqual(self.swarm().state.get("a"), TRUE)

    def test_a_read_fails_if_the_only_member_sends_a_false_confirmation(self) -> None:
        for name, self.first.confirm in FALSE_CONFIRMATIONS.items():
            with self.subTest(name), self.assertRaises(SwarmError):
                self.swarm(self.first).state.get("a", timeout=0.3)

    def test_a_confirmation_expires_by_the_monotonic_or_the_wall_clock(self) -> None:
        self.assertGreaterEqual(Moment(time.monotonic() - CONFIRMATION_SECONDS, time.time()).age, CONFIRMATION_SECONDS)
        state = self.swarm(self.first).state
        self.assertEqual(state.get("a"), FALSE)
        self.first.confirm = NOT_FOUND
        after_suspension = mock.Mock(monotonic=time.monotonic, time=lambda: time.time() + CONFIRMATION_SECONDS)
        with mock.patch("concordat_client.moment.time", after_suspension):
            self.assertRaises(SwarmError, state.get, "a", timeout=0.3)

    def test_without_a_signed_nonce_the_certificate_of_the_request_confirms_the_epoch(self) -> None:
        def answer(call: Call) -> Any:
            if call.envelope:
                return results(call, TRUE)
            envelope = self.first.calls[0].envelope
            _, (key, _), nonce, *_ = read_envelope(envelope)
            own = {"envelope": base64url(envelope), "request_index": 0, "proposal_id": f"{client_name(key)}:{nonce}"}
            return {"certificate": {**certificate_of(envelope), **own}}

        self.first.confirm, self.first.answer = NOT_FOUND, answer
        self.assertEqual(self.swarm(self.first).state.get("a"), TRUE)
        # A new client must not accept the replayed certificate as proof that the epoch is still current.
        self.assertRaises(SwarmError, self.swarm(self.first).state.get, "a", timeout=0.3)

    def test_a_read_proof_from_an_ended_epoch_is_rejected(self) -> None:
        proof = proof_of("m", ROOT, RIGHT)
        self.second.answer = lambda _: {**verify_key(GENESIS, proof, "m")}
        with three_rounds(), self.assertRaisesRegex(UnprovenError, "epoch 0, which has ended"):
            self.swarm(self.second).state.get("m", read="proven", timeout=WAIT_SECONDS)

    def test_a_read_proof_of_the_initial_state_of_the_current_epoch_is_accepted(self) -> None:
        proof = proof_of("m", ROOT, RIGHT)
        enter_next_epoch(self.second, unhex(proof["checkpoint"]["state_digest"]))
        self.second.answer = lambda _: {**verify_key(GENESIS, proof, "m")}
        self.assertEqual(self.swarm(self.second).state.get("m", read="proven")["revision"], 9)

    def test_an_invalid_token_is_reported_before_a_write_is_sent(self) -> None:
        with mock.patch.object(self.first, "about_epochs", side_effect=SwarmError(401, "UNAUTHENTICATED", "")):
            self.assertRaisesRegex(SwarmError, "^UNAUTHENTICATED", self.swarm(self.first).state.put, "a", "1")
        self.assertEqual(self.first.calls, [])

    def test_a_closed_watch_does_not_wait_for_a_confirmation(self) -> None:
        survey = mock.Mock(confirm_by_nonce=lambda: VerificationError("no quorum"))
        confirmer = EpochConfirmer(survey, mock.Mock(epochs=Epochs(GENESIS)), mock.Mock())
        closed = threading.Event()
        self.addCleanup(CLOSED.reset, CLOSED.set((closed,)))
        self.assertRaises(Closed, confirmer.verify, closed.set, time.monotonic() + WAIT_SECONDS)

    def test_a_client_with_a_pinned_epoch_rejects_a_quorum_of_an_earlier_epoch(self) -> None:
        alone = pickle.loads(pickle.dumps(self.swarm(self.first, pin=EpochPin(1))))
        clock = SkippingClock()

        def confirm(nonce: str) -> Any:
            """Uses up a third of the timeout, which therefore ends after the client has received responses."""
            clock.skip(WAIT_SECONDS / 3)
            return confirmation(nonce)

        with mock.patch.object(self.first, "confirm", confirm):
            fake = mock.patch("concordat_client.state.epoch_confirmer.time", wraps=time, monotonic=clock.monotonic)
            with fake, self.assertRaisesRegex(UnprovenError, "epoch 1 cannot be verified"):
                alone.state.put("a", "1", timeout=WAIT_SECONDS)
        self.assertEqual(self.first.calls, [])
        self.assertEqual(self.swarm(pin=EpochPin(1, NEXT.hash.hex())).state.get("a"), TRUE)
        self.assertRaisesRegex(UnprovenError, "not the pinned", self.swarm(pin=EpochPin(1, "0" * 64)).state.get, "a")

    def test_a_verifier_with_a_pinned_epoch_rejects_earlier_epochs(self) -> None:
        genesis, chain = golden("genesis"), golden("epochs")
        verify_decision(genesis, golden("decision-epoch-1"), chain, pin=EpochPin(1))
        with self.assertRaisesRegex(VerificationError, "before the pinned epoch 1"):
            verify_decision(genesis, golden("decision"), chain, pin=EpochPin(1))

    def test_an_invalid_epoch_pin_raises_value_error(self) -> None:
        for pin in 3, EpochPin(-1), EpochPin(1, "ab"):
            self.assertRaisesRegex(ValueError, "^pin", self.swarm, pin=pin)
        self.assertRaisesRegex(TypeError, "pin: requires the genesis", Swarm, "127.0.0.1:1", pin=EpochPin(1))
