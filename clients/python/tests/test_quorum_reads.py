from __future__ import annotations

import unittest
from collections.abc import Callable
from typing import Any
from unittest import mock

from concordat_client import Swarm, SwarmError
from concordat_client.encoding import base64url
from concordat_client.state.quorum_reads import answer_digest, statement_bytes

from .fakes import EPOCH, GENESIS, Member
from .state_fakes import SIGNERS, executing

RESULTS = [{"entry": None}]
ORDERED = 99
# The signer's index, and the first and last revision at which it states that the results held.
QUORUM = [(0, 0, 5), (1, 0, 5), (2, 0, 5)]


def response(question: Any, claims: list[tuple[int, int, int]], revision: int = 5) -> dict[str, Any]:
    statements = []
    for index, since, reached in claims:
        name, key = SIGNERS[index]
        content = {"revision": reached, "answers": [{"digest": answer_digest(question, RESULTS), "since": since}]}
        signature = base64url(key.sign(statement_bytes(EPOCH, content)))
        statements.append({**content, "node_id": name, "signature": signature})
    return {"epoch": 0, "revision": revision, "results": RESULTS, "statements": statements}


def forged(question: Any) -> Any:
    answer = response(question, QUORUM)
    answer["statements"][2]["node_id"] = "n3"
    return answer


LIES: dict[str, Callable[[Any], Any]] = {
    "f + 1 signers": lambda question: response(question, QUORUM[:2]),
    "one signer twice": lambda question: response(question, [*QUORUM[:2], (1, 0, 4)]),
    "a forged signature": forged,
    "a stale revision": lambda question: response(question, [*QUORUM[:2], (2, 0, 9)]),
    "a revision with one witness": lambda question: response(question, [*QUORUM[:2], (2, 0, 9)], 9),
    "a revision between two changes": lambda question: response(question, [*QUORUM[:2], (2, 0, 7), (3, 9, 9)], 7),
    "other results": lambda question: {**response(question, QUORUM), "results": [{"entry": None, "more": True}]},
    "another question": lambda question: response({**question, "reads": []}, QUORUM),
    "no fields": lambda _: {},
    "no quorum": mock.Mock(side_effect=SwarmError(409, "NO_READ_QUORUM", "")),
}


class QuorumReads(unittest.TestCase):
    def setUp(self) -> None:
        self.member = Member(self)
        self.member.answer = executing(lambda _: {"revision": ORDERED, "entry": None})
        self.swarm = Swarm(self.member.url, genesis=GENESIS)
        self.addCleanup(self.swarm.close)

    def revision(self) -> int:
        return self.swarm.state.get("a")["revision"]

    def test_a_read_bypasses_consensus_even_if_members_are_at_different_revisions(self) -> None:
        self.member.read = lambda question: response(question, [(0, 0, 3), (1, 0, 4), (2, 0, 5), (0, 0, 8)])
        self.assertEqual(self.revision(), 5)
        self.assertEqual(self.member.calls, [])

    def test_a_read_falls_back_to_consensus_after_an_invalid_response(self) -> None:
        for name, lie in LIES.items():
            with self.subTest(name):
                self.member.read = asked = mock.Mock(side_effect=lie)
                self.assertEqual((self.revision(), asked.call_count), (ORDERED, 1))

    def test_a_replayed_response_to_an_earlier_request_is_rejected(self) -> None:
        first: dict[str, Any] = {}
        self.member.read = lambda question: first.setdefault("response", response(question, QUORUM))
        self.assertEqual([self.revision(), self.revision()], [5, ORDERED])

    def test_an_address_that_always_responds_with_404_causes_only_one_ordered_read(self) -> None:
        other = Member(self)
        other.answer = self.member.answer
        other.read = lambda question: response(question, QUORUM)
        self.member.read = asked = mock.Mock(side_effect=SwarmError(404, "NOT_FOUND", ""))
        self.swarm = Swarm(self.member.url, other.url, genesis=GENESIS)
        self.addCleanup(self.swarm.close)
        self.assertEqual([self.revision(), self.revision(), asked.call_count], [ORDERED, 5, 1])

    def test_a_refused_read_is_repeated_after_a_pause_and_is_not_ordered(self) -> None:
        def refuse_once(_: Any) -> Any:
            self.member.read = lambda question: response(question, QUORUM)
            raise SwarmError(429, "OVERLOADED", "")

        self.member.read = refuse_once
        with mock.patch("time.sleep") as sleep:
            self.assertEqual(self.revision(), 5)
        self.assertGreaterEqual(max(call.args[0] for call in sleep.call_args_list), 1)

    def test_a_read_fails_without_being_ordered_if_the_overload_lasts_until_its_timeout(self) -> None:
        self.member.read = mock.Mock(side_effect=SwarmError(429, "OVERLOADED", ""))
        with self.assertRaisesRegex(SwarmError, "OVERLOADED"):
            self.swarm.state.get("a", timeout=1.5)
        self.assertEqual(self.member.calls, [])
