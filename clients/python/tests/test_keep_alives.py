from __future__ import annotations

import threading
import time
import unittest
from collections.abc import Callable
from typing import Any
from unittest import mock

from concordat_client import Key, Swarm, SwarmError, VerificationError
from concordat_client.answers import Json
from concordat_client.encoding import H, base64url
from concordat_client.epochs import Epoch, Epochs
from concordat_client.state.canonical import canonical
from concordat_client.state.keep_alives import acknowledgement_bytes, check_acknowledged
from concordat_client.state.leases import Leases

from .fakes import EPOCH, GENESIS, Call, Member, confirmation, until
from .state_fakes import SIGNERS, Signers, results

OTHER_EPOCH = Epoch({**GENESIS, "epoch": 1}, EPOCH.swarm_id)


def acknowledged(digest: bytes, signers: Signers = SIGNERS[:3], epoch: Epoch = EPOCH) -> list[Json]:
    digests = [bytes(32), digest]
    signed = acknowledgement_bytes(epoch, digests)
    listed = [each.hex() for each in digests]
    return [{"node_id": name, "digests": listed, "signature": base64url(key.sign(signed))} for name, key in signers]


class Acknowledgements(unittest.TestCase):
    def test_only_a_quorum_that_signed_this_keep_alive_in_this_epoch_renews_a_lease(self) -> None:
        digest = b"a" * 32
        check_acknowledged(EPOCH, digest, acknowledged(digest))
        for name, acknowledgements in {
            "f + 1 members": acknowledged(digest, SIGNERS[:2]),
            "one member twice": acknowledged(digest, [*SIGNERS[:2], SIGNERS[0]]),
            "a wrong key": acknowledged(digest, [*SIGNERS[:2], (EPOCH.names[2], Key())]),
            "another keep-alive": acknowledged(b"b" * 32),
            "another member table": acknowledged(digest, epoch=OTHER_EPOCH),
        }.items():
            with self.subTest(name):
                self.assertRaises(VerificationError, check_acknowledged, EPOCH, digest, acknowledgements)

    def test_weighted_voting_needs_four_of_five_members_even_if_three_are_a_quorum_by_weight(self) -> None:
        members = [{**member, "weight": 100} for member in GENESIS["members"]]
        members.append({**members[0], "node_id": "light", "public_key": base64url(Key().public), "weight": 1})
        epoch = Epochs({**GENESIS, "weighted_voting": True, "members": members}).numbered(0)
        digest = b"a" * 32
        check_acknowledged(epoch, digest, acknowledged(digest, SIGNERS[:4], epoch))
        with self.assertRaisesRegex(VerificationError, "n - f"):
            check_acknowledged(epoch, digest, acknowledged(digest, epoch=epoch))


class Renewals(unittest.TestCase):
    """The tests make a renewal due by advancing the clock that times leases."""

    def setUp(self) -> None:
        self.now = 0.0
        patch = mock.patch("concordat_client.moment.time", monotonic=lambda: self.now, time=lambda: self.now)
        patch.start()
        self.addCleanup(patch.stop)
        self.ordered: list[Json] = []
        self.counters: list[int] = []
        self.deadlines: list[int] = []
        self.ended: list[int] = []
        self.acknowledge: Callable[[bytes], Any] = acknowledged
        self.members = [Member(self), Member(self)]
        for member in self.members:
            member.answer = self.answer
            member.confirm = lambda nonce: confirmation(nonce, EPOCH)
        self.swarm = Swarm(*[member.url for member in self.members], genesis=GENESIS)
        self.addCleanup(self.swarm.close)
        self.finished = threading.Event()
        self.addCleanup(self.finished.set)

    def answer(self, call: Call) -> Any:
        if call.envelope:
            self.ordered += call.values
            return results(call, {**call.values[0], "revision": 5, "lease": 4, "fence": 5, "ended": self.ended})
        content = {**call.body, "counter": int(call.path.split("/")[-1])}
        del content["signature"]
        self.counters.append(content["counter"])
        self.deadlines.append(content["expires_at"])
        return {"epoch": 0, "acknowledgements": self.acknowledge(H("keep-alive", canonical(content)))}

    def ordered_until_renewed(self, ttl: float = 30) -> list[str]:
        with self.swarm.state.lock("a", ttl=ttl) as held:
            self.now += ttl / 2
            until(lambda: held._lease._lost.left == ttl)
            return [request["op"] for request in self.ordered]

    def test_a_short_lease_is_renewed_by_keep_alives_with_increasing_counters(self) -> None:
        self.ordered_until_renewed()
        self.assertEqual((self.ordered_until_renewed(), self.counters), (["lock", "revoke", "lock"], [1, 2]))

    def test_the_deadlines_of_keep_alives_do_not_decrease_when_the_wall_clock_is_set_back(self) -> None:
        self.ordered_until_renewed()
        with mock.patch("time.time", return_value=time.time() - 15):
            self.ordered_until_renewed()
        self.assertLessEqual(self.deadlines[0], self.deadlines[1])

    def test_the_renewal_of_a_lease_of_more_than_30_seconds_is_ordered(self) -> None:
        self.assertEqual((self.ordered_until_renewed(31), self.counters), (["lock", "renew"], []))

    def test_a_member_that_rejects_keep_alives_causes_no_ordered_renewal(self) -> None:
        reject = mock.Mock(side_effect=SwarmError(404, "NOT_FOUND", ""))
        self.members[0].answer = lambda call: self.answer(call) if call.envelope else reject()
        self.assertEqual((self.ordered_until_renewed(), reject.call_count), (["lock"], 1))

    def test_a_renewal_is_ordered_after_two_members_have_not_responded_to_its_keep_alive(self) -> None:
        self.acknowledge = lambda _: self.finished.wait()
        self.assertEqual(self.ordered_until_renewed(3)[:2], ["lock", "renew"])
        until(lambda: all(any(not call.envelope for call in member.calls) for member in self.members))

    def test_a_renewal_is_ordered_if_too_few_members_have_signed_the_acknowledgement(self) -> None:
        self.acknowledge = lambda digest: acknowledged(digest, SIGNERS[:2])
        self.assertEqual(self.ordered_until_renewed(3)[:2], ["lock", "renew"])

    def test_the_ordered_renewal_after_a_refused_keep_alive_reports_that_the_lease_has_ended(self) -> None:
        self.acknowledge = mock.Mock(side_effect=SwarmError(409, "NO_RENEWAL_QUORUM", ""))
        lease = self.swarm.state.lease(30)
        self.ended = [lease.id]
        self.now = 10
        until(lease.lost.is_set)
        self.assertEqual(self.counters, [1, 1])

    def test_a_keep_alive_does_not_wait_for_the_ordered_renewal_of_another_lease(self) -> None:
        is_stuck = threading.Event()

        def run(request: Json, timeout: float, member_timeout: float) -> Json:
            if request["op"] == "renew":
                is_stuck.set()
                self.finished.wait()
            return {**request, "lease": request.get("ttl_ms"), "ended": []}

        leases = Leases(run, keep_alive=lambda *_: {"ended": []})
        self.addCleanup(leases.close)
        leases.grant(300, 30)
        self.now = 100
        until(is_stuck.is_set)
        short = leases.grant(30, 30)
        self.now = 110
        until(lambda: short._lost.left == 30)
        self.assertFalse(short.lost.is_set())
