"""Tests the errors that a caller receives when a write fails."""

from __future__ import annotations

import socket
import threading
import unittest
from collections.abc import Callable
from typing import Any
from unittest import mock

from concordat_client import Swarm, SwarmError, batching

from .fakes import GENESIS, WAIT_SECONDS, Call, Member, three_rounds

Answer = Callable[[Call], Any]


def refusing(status: int, code: str) -> Answer:
    return mock.Mock(side_effect=SwarmError(status, code, f"why {code}"))


HANGS_UP: Answer = mock.Mock(side_effect=ConnectionResetError())
CONFLICT = refusing(409, "NONCE_USED")
EXPIRED: Answer = mock.Mock(return_value={"status": "expired"})
WRITES: dict[str, Callable[[Swarm], object]] = {
    "propose": lambda swarm: swarm.propose(1),
    "decide": lambda swarm: swarm.decide(1),
    "put": lambda swarm: swarm.state.put("a", "1"),
}


@mock.patch.object(batching, "GRACE_SECONDS", 0)
class FailedWriteOutcomes(unittest.TestCase):
    def swarm(self, *answers: Answer | None, **options: Any) -> Swarm:
        self.members = [Member(self) for _ in answers]
        for member, answer in zip(self.members, answers):
            member.answer = answer or member.honestly
        swarm = Swarm(*(each.url for each in self.members), unverified="genesis" not in options, **options)
        self.addCleanup(swarm.close)
        return swarm

    def test_a_signed_proposal_has_an_unknown_outcome_without_f_plus_one_equal_rejections(self) -> None:
        cases = {
            "the only member refuses": [CONFLICT],
            "two refuse after one has hung up": [HANGS_UP, CONFLICT, CONFLICT],
            "they refuse for different reasons": [CONFLICT, refusing(403, "FORBIDDEN")],
            "one calls it expired": [EXPIRED],
            "no quorum": [refusing(503, "NO_QUORUM")],
        }
        for name, answers in cases.items():
            with three_rounds(), self.subTest(name), self.assertRaisesRegex(SwarmError, "^UNKNOWN_OUTCOME") as raised:
                self.swarm(*answers, genesis=GENESIS).decide(1, timeout=WAIT_SECONDS)
            self.assertFalse(raised.exception.is_retryable)

    def test_a_signed_proposal_fails_definitely_after_f_plus_one_equal_rejections(self) -> None:
        self.assertRaisesRegex(SwarmError, "^NONCE_USED", self.swarm(CONFLICT, CONFLICT, genesis=GENESIS).decide, 1)
        self.assertRaisesRegex(SwarmError, "^EXPIRED", self.swarm(EXPIRED, EXPIRED, genesis=GENESIS).decide, 1)

    def test_a_signed_proposal_that_found_no_room_until_its_deadline_fails_with_pool_full(self) -> None:
        full, late = SwarmError(429, "POOL_FULL", "no room"), SwarmError(400, "INVALID_FIELD", "too late")
        swarm = self.swarm(mock.Mock(side_effect=[full, late]), refusing(400, "INVALID_FIELD"), genesis=GENESIS)
        self.assertRaisesRegex(SwarmError, "^POOL_FULL", swarm.propose, 1)

    def test_an_invalid_token_is_reported_before_a_proposal_is_sent_to_the_only_member(self) -> None:
        swarm = self.swarm(None, genesis=GENESIS)
        with mock.patch.object(self.members[0], "about_epochs", refusing(401, "UNAUTHENTICATED")):
            self.assertRaisesRegex(SwarmError, "^UNAUTHENTICATED", swarm.decide, 1)
        self.assertEqual(self.members[0].calls, [])

    def test_a_signed_proposal_is_sent_to_the_next_member_after_one_rejection(self) -> None:
        for lie in CONFLICT, EXPIRED, refusing(429, "POOL_FULL"), mock.Mock(return_value={"status": "active"}):
            self.assertEqual(self.swarm(lie, None, genesis=GENESIS).decide(1, timeout=WAIT_SECONDS)["decided_value"], 1)

    def test_an_unsigned_write_that_may_have_executed_has_an_unknown_outcome_and_is_not_resent(self) -> None:
        for answer in HANGS_UP, refusing(503, "STOPPING"), refusing(408, "HTTP_408"), mock.Mock(return_value={}):
            swarm = self.swarm(answer, None)
            for name, write in WRITES.items():
                with self.subTest(name):
                    self.assertRaisesRegex(
                        SwarmError, "^UNKNOWN_OUTCOME", write, Swarm(*swarm.servers, unverified=True)
                    )
            self.assertEqual(self.members[1].calls, [])

    def test_the_outcome_stays_unknown_if_a_retry_is_rejected_after_a_lost_response(self) -> None:
        swarm = self.swarm(HANGS_UP, refusing(409, "WRONG_STATE"))
        self.assertRaisesRegex(
            SwarmError, "^UNKNOWN_OUTCOME.*why WRONG_STATE", Swarm(*swarm.servers, unverified=True).tickets.revoke, 1
        )
        self.assertRaisesRegex(SwarmError, "^UNKNOWN_OUTCOME", swarm.call, "cast_vote", ballot="b")

    def test_an_unsigned_write_is_sent_to_the_next_member_if_connecting_fails(self) -> None:
        done = {"proposal_id": "n0:0:1", "status": "decided", "revision": 1}
        (url,) = self.swarm(lambda _: done).servers
        released, resolve = threading.Event(), socket.getaddrinfo
        self.addCleanup(released.set)
        # This server accepts connections and never responds.
        stalling = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(stalling.close)

        def resolver(host: str, *rest: Any, **options: Any) -> Any:
            if host == "127.0.0.1":
                return resolve(host, *rest, **options)
            if host == "slow.localhost":
                released.wait()
            raise socket.gaierror("unknown name")

        firsts = ["gone.localhost:1", "slow.localhost:1", f"https://127.0.0.1:{stalling.getsockname()[1]}"]
        with mock.patch("socket.getaddrinfo", resolver), mock.patch("concordat_client.members.CONNECT_SECONDS", 0.2):
            for first in firsts:
                for name, write in WRITES.items():
                    with self.subTest(first=first, write=name):
                        self.assertTrue(write(Swarm(first, url, unverified=True)))
