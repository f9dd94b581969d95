from __future__ import annotations

import threading
import time
import unittest
from typing import Any
from unittest import mock

from concordat_client import Swarm, SwarmError, copy_budget, races
from concordat_client.copy_budget import CopyBudget
from concordat_client.outcomes import Tries

from .fakes import GENESIS, WAIT_SECONDS, Call, Member, SkippingClock, certificate_of, until


class ACopiedWrite(unittest.TestCase):
    def test_counts_as_refused_only_if_its_copy_was_refused_too(self) -> None:
        full, lost = SwarmError(507, "DISK_FULL", "no space"), SwarmError(504, "HTTP_504", "no response")
        for failure_of_copy, is_refused in (full, True), (lost, False):
            tries = Tries()
            tries.note_copy()
            for server in "ab":
                tries.note(server, full)
            self.assertFalse(tries.is_refused(1))
            tries.note_failed_copy(failure_of_copy)
            self.assertEqual(tries.is_refused(1), is_refused)


@mock.patch.object(races, "LATE_SECONDS", 0.05)
class ASlowMember(unittest.TestCase):
    def setUp(self) -> None:
        self.slow, self.fast = Member(self), Member(self)
        self.released = threading.Event()
        self.addCleanup(self.released.set)
        self.slow.answer = self.hold

    def hold(self, call: Call) -> Any:
        self.released.wait(WAIT_SECONDS)
        return self.slow.honestly(call)

    def trickle(self, call: Call) -> Any:
        call.connection.sendall(b"HTTP/1.1 200 OK\r\ncontent-length: 100000\r\n\r\n")
        while not self.released.wait(0.005):
            call.connection.sendall(b" ")
        raise ConnectionError

    def swarm(self, **options: Any) -> Swarm:
        swarm = Swarm(self.slow.url, self.fast.url, unverified="genesis" not in options, **options)
        self.addCleanup(swarm.close)
        return swarm

    def test_is_left_after_a_copy_of_the_same_envelope_succeeds(self) -> None:
        for answer in (self.hold, self.trickle):
            with self.subTest(answer.__name__):
                self.slow.answer = answer
                swarm = self.swarm(genesis=GENESIS)
                self.assertEqual(swarm.decide(1)["decided_value"], 1)
                self.assertEqual(self.fast.calls[-1].envelope, self.slow.calls[-1].envelope)
                self.assertEqual(swarm._members.races.last_move[:2], (self.slow.url, self.fast.url))
                self.assertEqual(swarm._members.current, self.fast.url)

    def test_causes_no_copy_while_it_answers_calls_that_waited_as_long(self) -> None:
        for answering, copies in ("a", set()), ("c", {"b"}):
            clock = SkippingClock()
            with mock.patch.object(races, "time", clock):
                client = races.Races(lambda: ["a", "b"], mock.Mock(), mock.Mock())
                race = races._Race(client, "a", 300, races.Rule("verified", mock.Mock()), 0)
                clock.skip(100)
                client.queueing.on_result(answering, 90)
                race.on_wait()
            self.assertEqual(race.asked, copies)

    def test_is_left_after_a_comparison_although_it_is_never_late(self) -> None:
        def delay(call: Call) -> Any:
            time.sleep(0.3)
            return self.slow.honestly(call)

        self.slow.answer = delay
        swarm = self.swarm(genesis=GENESIS)
        with mock.patch.object(races, "LATE_SECONDS", WAIT_SECONDS):
            until(lambda: swarm.decide(1) and swarm._members.current == self.fast.url)
        self.assertGreater(len(self.slow.calls), copy_budget.FIRST_CALLS)

    def test_stays_if_the_faster_member_forges_its_response(self) -> None:
        def forge(_: bytes) -> Any:
            threading.Timer(2 * copy_budget.STEP_SECONDS, self.released.set).start()
            return certificate_of(b"another envelope")

        self.fast.certify = forge
        swarm = self.swarm(genesis=GENESIS)
        self.assertEqual(swarm.decide(1)["decided_value"], 1)
        self.assertEqual((len(self.fast.calls), swarm._members.current), (1, self.slow.url))

    def test_is_left_without_a_copy_of_an_unsigned_write(self) -> None:
        swarm = self.swarm()
        writer = threading.Thread(target=swarm.decide, args=(1,))
        writer.start()
        until(lambda: swarm.servers[0] == self.fast.url)
        self.released.set()
        writer.join()
        self.assertEqual({call.path for call in self.fast.calls}, {"/api/v1/health"})


class TheBudgetOfCopies(unittest.TestCase):
    def setUp(self) -> None:
        self.clock = SkippingClock()
        patch = mock.patch.object(copy_budget, "time", self.clock)
        patch.start()
        self.addCleanup(patch.stop)
        self.budget = CopyBudget()

    def late_call(self, after_seconds: float) -> bool:
        self.clock.skip(after_seconds)
        self.budget.on_call()
        return self.budget.take(is_late=True)

    def test_limits_the_copies_in_a_slow_swarm_and_recovers(self) -> None:
        self.assertAlmostEqual(sum(self.late_call(1) for _ in range(100)), 8 + 10 + 10, delta=1)
        self.assertTrue(self.late_call(10))

    def test_moves_only_after_three_losses_in_a_row(self) -> None:
        self.budget.on_loss(is_late=False, is_repeated=False)
        self.budget.on_tie()
        moves = [self.budget.on_loss(is_late=False, is_repeated=False) for _ in range(3)]
        self.assertEqual(moves, [False, False, True])

    def test_doubles_the_time_between_moves(self) -> None:
        moves = 0
        for _ in range(50):
            moves += self.budget.on_loss(is_late=True, is_repeated=False)
            self.clock.skip(1)
        self.assertEqual(moves, 5)
