from __future__ import annotations

import unittest
from typing import Any
from unittest import mock

from concordat_client import Swarm, SwarmError, members

from .fakes import GENESIS, WAIT_SECONDS, Call, Member, certificate_of


@mock.patch.object(members, "PROBE_SECONDS", WAIT_SECONDS)
class LoadBalancingWithAFaultyMember(unittest.TestCase):
    def setUp(self) -> None:
        self.usual, self.other = Member(self), Member(self)

    def busy_swarm(self, **options: Any) -> Swarm:
        swarm = Swarm(self.usual.url, self.other.url, unverified="genesis" not in options, **options)
        self.addCleanup(swarm.close)
        swarm._members._busy[self.usual.url] += 1
        return swarm

    def test_a_false_response_does_not_fail_a_signed_proposal(self) -> None:
        no_text: Any = None
        lies = [
            {"status": "expired"},
            {"status": "active"},
            SwarmError(409, "NONCE_USED", ""),
            SwarmError(429, "POOL_FULL", ""),
            SwarmError(400, "INVALID_FIELD", no_text),
        ]
        for lie in lies:
            with self.subTest(lie=lie):
                self.other.answer = answer = mock.Mock(side_effect=[{"status": "healthy"}, lie])
                swarm = self.busy_swarm(genesis=GENESIS)
                self.assertEqual([swarm.decide(each)["decided_value"] for each in (1, 2)], [1, 2])
                self.assertEqual(answer.call_count, 2)

    def test_a_member_that_is_down_receives_no_proposal(self) -> None:
        self.other.answer = mock.Mock(side_effect=ConnectionError)
        self.assertEqual(self.busy_swarm().decide(1)["status"], "decided")
        self.assertEqual([call.path for call in self.other.calls], ["/api/v1/health"])

    def test_a_certificate_for_a_request_ordered_after_its_deadline_is_rejected(self) -> None:
        def lie(call: Call) -> object:
            return {"status": "decided", "certified": [0], "certificate": certificate_of(call.envelope, 2**52)}

        self.other.answer = lie
        self.assertRaisesRegex(SwarmError, "EXPIRED", self.busy_swarm(genesis=GENESIS).decide, "late")

    def test_a_forged_decided_value_is_removed_from_the_certificate(self) -> None:
        self.other.certify = lambda envelope: {**certificate_of(envelope), "decided_value": 2}
        self.assertNotIn("decided_value", self.busy_swarm(genesis=GENESIS).decide(1)["certificate"])
