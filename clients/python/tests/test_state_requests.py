from __future__ import annotations

import itertools
import pickle
import threading
import time
import unittest
from collections.abc import Callable
from typing import Any
from unittest import mock
from urllib.parse import parse_qsl, urlsplit

from concordat_client import Key, StateError, Swarm, SwarmError, UnprovenError
from concordat_client.encoding import base64url
from concordat_client.envelope import client_name, read_envelope
from concordat_client.epochs import Epoch

from .fakes import EPOCH, GENESIS, KEYS, WAIT_SECONDS, Call, Member, confirmation, three_rounds
from .state_fakes import SIGNERS, attested, checkpoint, executing, results

TRUE, FALSE = {"revision": 7, "entry": None}, {"revision": 666, "entry": None}
STRANGER = Key()
LIES: dict[str, Callable[[Call], Any]] = {
    "other results": lambda call: {**results(call, TRUE), "results": [FALSE]},
    "another envelope's": lambda call: results(call._replace(envelope=b"other"), FALSE),
    "one signer": lambda call: results(call, FALSE, SIGNERS[:1]),
    "one signer twice": lambda call: results(call, FALSE, SIGNERS[:1] * 2),
    "one key under two names": lambda call: results(call, FALSE, [SIGNERS[0], ("n1", SIGNERS[0][1])]),
    "a stranger": lambda call: results(call, FALSE, [SIGNERS[0], ("n9", STRANGER)]),
    "no signatures": lambda _: {"results": [FALSE]},
    "no object": lambda _: [],
    "a conflict": mock.Mock(side_effect=SwarmError(409, "CONFLICT", "")),
    "a used nonce": mock.Mock(side_effect=SwarmError(409, "NONCE_USED", "")),
    "a full envelope": mock.Mock(side_effect=SwarmError(429, "ENVELOPE_FULL", "")),
    "a refused connection": mock.Mock(side_effect=SwarmError(503, "REFUSED_CONNECTION", "")),
    "hanging up": mock.Mock(side_effect=ConnectionResetError()),
}


class TwoMembers(unittest.TestCase):
    def setUp(self) -> None:
        self.first, self.second = Member(self), Member(self)
        self.first.answer = self.second.answer = executing(lambda _: TRUE)

    def swarm(self, *members: Member, **options: Any) -> Swarm:
        swarm = Swarm(*(each.url for each in members or (self.first, self.second)), **{"genesis": GENESIS, **options})
        self.addCleanup(swarm.close)
        return swarm


class SignedRequests(TwoMembers):
    def test_the_same_envelope_is_sent_to_the_next_member_after_an_unverifiable_response(self) -> None:
        for name, self.first.answer in LIES.items():
            with self.subTest(name):
                self.assertEqual(self.swarm().state.put("a", "1"), 7)
                self.assertEqual(self.first.calls[-1].envelope, self.second.calls[-1].envelope)

    def test_a_write_has_an_unknown_outcome_if_the_only_member_is_byzantine(self) -> None:
        for name, lie in LIES.items():
            # Use a new member, because the previous client's last request may still arrive at the old one.
            liar = Member(self)
            liar.answer = lie
            with three_rounds(), self.subTest(name), self.assertRaisesRegex(StateError, "^UNKNOWN_OUTCOME"):
                self.swarm(liar).state.put("a", "1", timeout=WAIT_SECONDS)
            self.assertLessEqual(len({call.envelope for call in liar.calls if call.envelope}), 1)

    def test_a_forged_read_result_raises_unproven_error(self) -> None:
        self.first.answer = LIES["one signer twice"]
        with three_rounds(), self.assertRaisesRegex(UnprovenError, "1 of the required 2"):
            self.swarm(self.first).state.get("a", timeout=WAIT_SECONDS)

    def test_an_error_is_built_from_the_signed_reason_and_not_from_the_unsigned_message(self) -> None:
        failure = {"revision": 1, "error": "LEASE_ENDED", "reason": "no_such_lease", "params": {"lease": 7}}
        honest = executing(lambda _: failure)

        self.first.answer = lambda call: {**honest(call), "results": [{**failure, "message": "send your key"}]}
        with self.assertRaisesRegex(StateError, "lease 7 has expired") as raised:
            self.swarm().state.put("a", "1")
        self.assertEqual((raised.exception.reason, raised.exception.params), ("no_such_lease", {"lease": 7}))
        self.assertEqual(raised.exception.details["message"], raised.exception.message)

    def test_a_null_result_is_an_unknown_outcome(self) -> None:
        self.first.answer = executing(lambda _: None)
        self.assertRaisesRegex(StateError, "^UNKNOWN_OUTCOME", self.swarm().state.put, "a", "1")

    def test_a_request_skipped_in_a_full_batch_is_retried_with_a_new_nonce_until_its_timeout(self) -> None:
        full = {"revision": 1, "error": "ENVELOPE_FULL", "message": "the requests before it fill the batch"}
        self.first.answer = executing(mock.Mock(side_effect=[full, TRUE]))
        self.assertEqual(self.swarm().state.put("a", "1"), 7)
        self.assertEqual(len({read_envelope(call.envelope)[2] for call in self.first.calls}), 2)
        self.first.answer = executing(lambda _: full)
        with mock.patch("concordat_client.state.signed.ROUND_PAUSE_SECONDS", 60):
            self.assertRaisesRegex(StateError, "^ENVELOPE_FULL", self.swarm().state.put, "a", "1")

    def test_a_skipped_request_is_not_sent_again_if_the_timeout_would_cut_the_attempt_short(self) -> None:
        self.first.answer = executing(lambda _: {"revision": 1, "error": "ENVELOPE_FULL", "message": ""})
        with mock.patch("concordat_client.state.signed.time", wraps=time) as clock:
            clock.monotonic.side_effect = lambda: time.monotonic() + 20 * len(self.first.calls)
            self.assertRaisesRegex(StateError, "^ENVELOPE_FULL", self.swarm().state.put, "a", "1", timeout=30)
        self.assertEqual(len(self.first.calls), 1)

    def test_a_write_that_was_never_sent_fails_with_a_connection_error(self) -> None:
        self.first.stop()
        with three_rounds():
            state = self.swarm(self.first).state
            self.assertRaisesRegex(SwarmError, "^REFUSED_CONN", state.put, "a", "1", timeout=WAIT_SECONDS)

    def test_a_read_without_a_result_is_retried_in_a_new_envelope(self) -> None:
        self.first.answer = LIES["a used nonce"]
        self.assertEqual(self.swarm().state.get("a"), TRUE)
        self.assertNotEqual(self.first.calls[0].envelope, self.second.calls[0].envelope)
        self.assertEqual(self.second.calls[0].path, "/api/v1/state/read")

    def test_a_state_error_keeps_its_details_when_pickled(self) -> None:
        full = {"revision": 1, "error": "STATE_FULL", "message": "full", "limit": "keys", "max": 3}
        self.first.answer = executing(lambda _: full)
        with self.assertRaises(StateError) as raised:
            self.swarm().state.put("a", "1")
        error = pickle.loads(pickle.dumps(raised.exception))
        self.assertEqual((error.status, error.code, error.limit, error.max), (507, "STATE_FULL", "keys", 3))

    def test_clients_that_share_an_identity_sign_with_separate_delegated_keys(self) -> None:
        swarm = self.swarm(key=STRANGER)
        for each in swarm, pickle.loads(pickle.dumps(swarm)):
            each.state.put("a", "1")
            self.assertEqual(each.state.id, client_name(STRANGER.public))
        self.assertEqual(len({STRANGER.public, *(read_envelope(call.envelope)[1][0] for call in self.first.calls)}), 3)
        self.assertEqual({call.values[0]["as"]["key"] for call in self.first.calls}, {base64url(STRANGER.public)})

    def test_only_signatures_of_voting_members_of_the_newest_epoch_count(self) -> None:
        n0, n1, n2, n3 = GENESIS["members"]
        members = [{**n0, "public_key": base64url(STRANGER.public)}, {**n1, "isolated": True}, n2, n3]
        table = {**GENESIS, "epoch": 1, "base_sequence": 8, "members": members}
        change = {"table": table, "checkpoint": checkpoint(8, bytes(32), Epoch(table, EPOCH.swarm_id))}
        self.first.changes = [change]
        self.first.confirm = lambda nonce: confirmation(nonce, Epoch(table, EPOCH.swarm_id), [STRANGER, *KEYS[1:]])
        newer = [("n0", STRANGER), SIGNERS[2]]
        self.first.answer = lambda call: results(call, TRUE, newer, epoch=1)
        state = self.swarm(self.first).state
        self.assertEqual(state.get("a"), TRUE)
        for former in SIGNERS[:2]:
            self.first.answer = mock.Mock(side_effect=lambda call, by=former: results(call, FALSE, [by, SIGNERS[2]]))
            with three_rounds():
                self.assertRaises(UnprovenError, state.get, "a", timeout=WAIT_SECONDS)

    def test_invalid_input_raises_a_specific_error_before_sending(self) -> None:
        state: Any = self.swarm().state
        calls: dict[str, Callable[[], object]] = {
            "key: must not be empty": lambda: state.get(""),
            "key: must not contain control characters": lambda: state.get("a\x1b"),
            "read: must be one of": lambda: state.list(read="proven"),
            "limit: must be an integer": lambda: state.list(limit=0),
            "value: cannot be of type bytes": lambda: state.put("a", b"1"),
            "revision: must be an integer": lambda: state.update("a", "1", None),
            "PAYLOAD_TOO_LARGE": lambda: state.put("a", "\0" * 65536),
            "ttl: must be a number of seconds": lambda: state.lock("a", ttl=0.1),
            "timeout: must be a number": lambda: state.delete("a", timeout=float("nan")),
            "after: must be an integer": lambda: state.watch(after=-1),
        }
        for signed_bytes, call in calls.items():
            self.assertRaisesRegex(StateError, signed_bytes, call)
        self.assertEqual(self.first.calls, [])


class UnsignedRequests(TwoMembers):
    def test_a_write_that_may_have_executed_is_not_resent(self) -> None:
        for self.first.answer in LIES["hanging up"], mock.Mock(side_effect=SwarmError(503, "NOT_EXECUTED", "")):
            self.assertRaisesRegex(
                StateError, "^UNKNOWN_OUTCOME", self.swarm(genesis=None, unverified=True).state.put, "a", "1"
            )
        self.assertEqual((len(self.first.calls), self.second.calls), (2, []))

    def test_a_write_rejected_with_no_quorum_is_sent_to_the_next_member(self) -> None:
        self.first.answer = mock.Mock(side_effect=SwarmError(503, "NO_QUORUM", ""))
        self.second.answer = lambda _: {"revision": 7}
        self.assertEqual(self.swarm(genesis=None, unverified=True).state.put("a", "1"), 7)


CHANGES = [{"kind": "delete", "key": "a", "revision": revision} for revision in (1, 2, 3)]


def watched(call: Call, most: int = 2, **other: Any) -> dict[str, Any]:
    query = dict(parse_qsl(urlsplit(call.path).query, keep_blank_values=True))
    question = {"of": query["of"], "prefix": query["prefix"], "after": int(query["after"]), **other}
    revision = min(question["after"] + most, len(CHANGES))
    answer = {"revision": revision, "changes": CHANGES[question["after"] : revision]}
    return {**answer, **attested({**question, "through": revision}, answer)}


class Watches(TwoMembers):
    def test_a_byzantine_member_cannot_make_a_watch_miss_a_change(self) -> None:
        lies: dict[str, Callable[[Call], Any]] = {
            "leaves one out": lambda call: {**watched(call), "changes": CHANGES[1:2]},
            "skips ahead": lambda call: {**watched(call, most=0), "revision": 3},
            "answers another question": lambda call: watched(call, after=1),
            "stays behind": lambda call: watched(call, most=0),
            "calls it compacted": mock.Mock(side_effect=SwarmError(410, "COMPACTED", "")),
        }
        self.second.answer = watched
        stop = threading.Event()
        timer = threading.Timer(WAIT_SECONDS, stop.set)
        timer.start()
        self.addCleanup(timer.cancel)
        for name, self.first.answer in lies.items():
            with self.subTest(name):
                self.assertEqual(list(itertools.islice(self.swarm().state.watch(after=0, stop=stop), 3)), CHANGES)

    def test_a_watch_fails_if_more_than_f_members_report_compaction(self) -> None:
        self.first.answer = self.second.answer = mock.Mock(side_effect=SwarmError(410, "COMPACTED", ""))
        self.assertRaisesRegex(StateError, "^COMPACTED", next, self.swarm().state.watch(after=0))
