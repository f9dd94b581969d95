from __future__ import annotations

import asyncio
import itertools
import os
import threading
import unittest
from typing import Any
from unittest import mock

from concordat_client import StateError, Swarm, SwarmError
from concordat_client.aio.leases import AsyncLost
from concordat_client.answers import Json
from concordat_client.state.leases import Leases, Lost

from .fakes import GENESIS, WAIT_SECONDS, Call, Member, until
from .state_fakes import attested, results


class LeaseExpiry(unittest.TestCase):
    """Uses a fake clock, which advances only by the duration of each request."""

    def setUp(self) -> None:
        self.now, self.takes, self.numbers = 0.0, 0.0, itertools.count(1)
        self.slept = 0.0
        self.renewals: list[list[int]] = []
        self.ended: list[int] | None = []
        clock = mock.patch(
            "concordat_client.moment.time", monotonic=lambda: self.now, time=lambda: self.now + self.slept
        )
        clock.start()
        self.addCleanup(clock.stop)
        self.leases = Leases(self.execute)
        self.addCleanup(until, lambda: not self.leases._renewing)
        self.addCleanup(self.go_to, 1e9)

    def execute(self, request: Json, timeout: float, patience: float) -> Any:
        self.now, self.takes = self.now + self.takes, 0
        if request["op"] == "renew":
            self.renewals.append(request["leases"])
            if self.ended is None:
                raise StateError(0, "UNKNOWN_OUTCOME", "")
        return {"lease": next(self.numbers), "ended": self.ended}

    def go_to(self, now: float) -> None:
        with self.leases._changed:
            self.now = now
            self.leases._changed.notify()

    def test_the_ttl_counts_from_the_lease_request_and_ignores_unconfirmed_renewals(self) -> None:
        self.takes, self.ended = 20, None
        lease = self.leases.grant(30, 30)
        until(lambda: len(self.renewals) > 1)
        self.assertFalse(lease.lost.wait(0))
        self.now = 30
        self.assertTrue(lease.lost.is_set())

    def test_one_renewal_extends_all_leases_from_the_time_it_was_sent(self) -> None:
        one, other = self.leases.grant(30, 30), self.leases.grant(3000, 30)
        self.takes = 5
        self.go_to(10)
        until(lambda: self.now == 15 and other._lost.left > 2990)
        self.assertEqual((self.renewals, one._lost.left, other._lost.left), ([[one.id, other.id]], 25, 2995))

    def test_a_long_lease_is_renewed_before_members_forget_the_client(self) -> None:
        self.leases = Leases(self.execute, request_lifetime=120)
        lease = self.leases.grant(3000, 30)
        self.go_to(40)
        until(lambda: lease._lost.left == 3000)
        self.assertEqual(self.renewals, [[lease.id]])

    def test_a_late_renewal_response_does_not_revive_an_expired_lease(self) -> None:
        lease = self.leases.grant(30, 30)
        self.takes = 25
        self.go_to(10)
        until(lambda: not self.leases._renewing)
        self.assertEqual((len(self.renewals), lease.lost.is_set()), (1, True))

    def test_a_suspension_counts_against_the_ttl_even_if_the_wall_clock_is_set_back(self) -> None:
        lease = self.leases.grant(30, 30)
        for jump, left in (-3600, 30), (5, 25), (-3600, 25), (25, 0):
            with self.leases._changed:
                self.slept += jump
                self.assertEqual((lease._lost.left, lease.lost.is_set()), (left, left == 0))

    def test_a_lease_that_outlasts_a_suspension_is_renewed_when_the_machine_resumes(self) -> None:
        lease = self.leases.grant(3000, 30)
        self.slept = 2990
        until(lambda: lease._lost.left == 3000)
        self.assertEqual(self.renewals, [[lease.id]])

    def test_waiters_notice_a_suspension_without_the_renewal_thread(self) -> None:
        async def wait() -> None:
            waiting = asyncio.gather(AsyncLost(Lost(3000)).wait(), asyncio.to_thread(Lost(3000).wait, 2 * WAIT_SECONDS))
            asyncio.get_running_loop().call_soon(setattr, self, "slept", 3000)
            self.assertEqual(await asyncio.wait_for(waiting, WAIT_SECONDS), [None, True])

        asyncio.run(wait())

    def test_the_end_of_one_lease_does_not_affect_another(self) -> None:
        one, other = self.leases.grant(30, 30), self.leases.grant(30, 30)
        self.ended = [one.id]
        self.go_to(10)
        until(one.lost.is_set)
        self.assertFalse(other.lost.is_set())

    def test_a_lease_request_fails_if_it_takes_as_long_as_the_ttl(self) -> None:
        self.takes = 30
        self.assertRaisesRegex(StateError, "^LEASE_ENDED", self.leases.grant, 30, 60)


class Locks(unittest.TestCase):
    def setUp(self) -> None:
        self.member = Member(self)
        self.member.answer = self.answer
        self.swarm = Swarm(self.member.url, genesis=GENESIS)
        self.state = self.swarm.state
        self.fences: list[int | None] = [None]
        self.changes: list[Any] | None = []
        self.ended: list[int] = []

    def answer(self, call: Call) -> Any:
        if call.envelope:
            fence = self.fences.pop(0) if call.values[0]["op"] in ("lock", "acquire") else None
            return results(call, {"revision": 5, "lease": 4, "fence": fence, "ended": self.ended})
        if "lease=" in call.path:
            return {"holders": [] if self.changes == [] else [{"lease": 4, "fence": 6}], "queued": True}
        if self.changes is None:
            raise SwarmError(410, "COMPACTED", "")
        answer = {"revision": 9 if self.changes else 5, "changes": self.changes}
        return {**answer, **attested({"of": "locks", "prefix": "a", "after": 5, "through": answer["revision"]}, answer)}

    def asked(self) -> list[str]:
        return [call.values[0]["op"] for call in self.member.calls if call.envelope]

    def test_the_fencing_token_is_the_revision_at_which_the_lease_acquired_the_lock(self) -> None:
        response = ("acquired", "a", 4, 6), ("acquired", "a", 3, 7), ("acquired", "ab", 4, 8)
        self.changes = [dict(zip(("kind", "key", "lease", "revision"), each)) for each in response]
        with self.state.lock("a", ttl=600) as held:
            self.assertEqual((held.fence, held.lease, held.lost.is_set()), (6, 4, False))
            self.assertIsInstance(held.lost, threading.Event)
        held.release()
        self.assertEqual((self.asked(), held.lost.is_set()), (["lock", "revoke"], True))

    def test_a_waiter_repeats_its_acquire_request_after_compaction(self) -> None:
        self.changes, self.fences = None, [None, 8]
        with self.state.lock("a", ttl=600) as held:
            self.assertEqual(held.fence, 8)

    def test_a_waiter_leaves_the_queue_when_it_times_out(self) -> None:
        self.assertRaisesRegex(StateError, "^LOCK_TIMEOUT", self.state.lock, "a", ttl=600, wait=0.1)
        self.assertEqual(self.asked(), ["lock", "revoke"])

    def test_a_forked_child_neither_holds_nor_releases_the_lock_of_its_parent(self) -> None:
        self.fences, parent = [5], self.state.id
        with self.state.lock("a", ttl=600) as held:
            child = os.fork()
            if child == 0:
                is_apart = False
                try:
                    held.release()
                    is_apart = held.lost.wait(0) and self.state.id != parent and self.state.put("a", "1") == 5
                finally:
                    os._exit(0 if is_apart else 1)
            self.assertEqual(os.waitpid(child, 0)[1], 0)
            self.assertEqual((self.asked(), held.lost.is_set()), (["lock", "put"], False))
