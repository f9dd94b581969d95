from __future__ import annotations

import contextlib
import threading
import unittest
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any
from unittest import mock

from concordat_client import Decision, Key, Swarm, SwarmError, VerificationError, batching, verify_decision
from concordat_client.batching import Batcher
from concordat_client.envelope import create_request, read_envelope, sign_envelope

from .fakes import EPOCH, GENESIS, WAIT_SECONDS, Call, Member, certificate_of, until


def fate(call: Future[Decision]) -> object:
    try:
        return call.result(WAIT_SECONDS)["decided_value"]
    except SwarmError as refused:
        return refused.code


class SignedProposals(unittest.TestCase):
    def setUp(self) -> None:
        self.member, self.key, self.pool = Member(self), Key(), ThreadPoolExecutor(32)
        self.addCleanup(self.pool.shutdown)
        self.batcher = Batcher(GENESIS)
        with (
            mock.patch("concordat_client.proposer.Batcher", return_value=self.batcher),
            mock.patch("concordat_client.swarm.Key", return_value=self.key),
        ):
            self.swarm = Swarm(self.member.url, genesis=GENESIS)

    def together(self, values: Sequence[object]) -> list[Future[Decision]]:
        """Proposes the values in one envelope, in order. Dummy pending requests make the batcher wait for all."""
        calls = []
        with mock.patch.object(batching, "GATHER_SECONDS_MAX", WAIT_SECONDS), contextlib.ExitStack() as others:
            for _ in range(batching.GATHER_FROM_REQUESTS):
                ahead, _ = others.enter_context(self.batcher.pending(create_request(0, 1, {}), True))
            self.batcher.release(ahead, 1)
            for value in values:
                calls.append(self.pool.submit(self.swarm.decide, value, 0.01 if value == "hasty" else 30))
                until(lambda: sum(self.batcher._callers.values()) == len(ahead.requests) + len(calls))
        return calls

    def refuse(self, when: Callable[[Call], object], status: int, code: str, message: str = "") -> None:
        def answer(call: Call) -> object:
            if when(call):
                raise SwarmError(status, code, message)
            return self.member.honestly(call)

        self.member.answer = answer

    def test_threads_share_one_request_and_each_gets_a_complete_certificate(self) -> None:
        proven = [verify_decision(GENESIS, each.result()["certificate"]) for each in self.together(range(20))]
        self.assertEqual(proven, [b"%d" % each for each in range(20)])
        self.assertEqual(len(self.member.calls), 1)

    def test_a_single_caller_has_no_batching_delay(self) -> None:
        with mock.patch.object(self.batcher._changed, "wait", side_effect=AssertionError):
            self.assertEqual([self.swarm.decide(each)["decided_value"] for each in range(5)], list(range(5)))

    def test_a_rejected_request_does_not_fail_others_in_its_envelope(self) -> None:
        self.refuse(lambda call: "bad" in call.values, 400, "MALFORMED_ENVELOPE")
        self.assertEqual(list(map(fate, self.together([1, "bad", 2]))), [1, "UNKNOWN_OUTCOME", 2])

    def test_an_expired_request_does_not_fail_others_in_its_envelope(self) -> None:
        self.assertEqual(list(map(fate, self.together([1, "late", 2]))), [1, "UNKNOWN_OUTCOME", 2])

    def test_requests_are_resent_individually_after_a_rate_limit_error(self) -> None:
        self.refuse(lambda call: len(call.values) > 1, 429, "RATE_LIMITED")
        self.assertEqual(list(map(fate, self.together([1, 2]))), [1, 2])

    def test_a_timeout_of_one_request_does_not_fail_others_in_its_envelope(self) -> None:
        recovered = threading.Event()
        self.refuse(lambda _: not recovered.is_set(), 503, "NO_QUORUM")
        for values in ["hasty", "patient"], ["patient", "hasty"]:
            recovered.clear()
            with mock.patch.object(batching, "GRACE_SECONDS", 1):
                calls = dict(zip(values, self.together(values)))
                self.assertIsInstance(calls["hasty"].exception(WAIT_SECONDS), SwarmError)
            recovered.set()
            self.assertEqual(fate(calls["patient"]), "patient")

    def test_a_lost_response_followed_by_a_rejected_retry_executes_nothing_twice(self) -> None:
        def lose(call: Call) -> None:
            self.member.honestly(call)
            self.refuse(lambda again: again.envelope == call.envelope, 400, "INVALID_FIELD", "deadline")
            raise ConnectionError

        self.member.answer = lose
        self.assertEqual(list(map(fate, self.together([1, 2]))), [1, 2])
        self.assertEqual(len(self.member.executed), 2)

    def test_a_certificate_for_another_request_with_the_same_nonce_is_rejected(self) -> None:
        def swap(call: Call) -> object:
            other = sign_envelope(self.key, EPOCH.swarm_id, read_envelope(call.envelope)[2], [create_request(2, 1, {})])
            self.member.answer = self.member.honestly
            return self.member.honestly(call._replace(envelope=other))

        self.member.answer = swap
        self.assertRaisesRegex(SwarmError, "NONCE_USED", self.swarm.decide, 1)

    def test_a_forged_certificate_is_rejected(self) -> None:
        other = certificate_of(b"another envelope")
        forgeries: list[Callable[[bytes], Any]] = [
            lambda _: other,
            lambda _: {},
            lambda own: {**certificate_of(own), "commits": other["commits"]},
            lambda own: {**certificate_of(own), "commits": certificate_of(own)["commits"][:1]},
        ]
        for forge in forgeries:
            self.member.certify = forge
            self.assertEqual(
                [type(each.exception()) for each in self.together([1, 2])], [VerificationError, VerificationError]
            )

    def test_the_next_member_is_tried_after_an_invalid_certificate(self) -> None:
        honest = Member(self)
        honest.executed, self.member.certify = self.member.executed, lambda _: {}
        self.assertEqual(Swarm(self.member.url, honest.url, genesis=GENESIS).decide(1)["decided_value"], 1)

    def test_invalid_input_raises_a_specific_error_before_sending(self) -> None:
        self.assertRaisesRegex(ValueError, "category must be", self.swarm.decide, 1, category="other")
        self.assertRaisesRegex(ValueError, "timeout", self.swarm.decide, 1, timeout=1e30)
        self.assertRaisesRegex(SwarmError, "value has 70002 bytes", self.swarm.decide, "x" * 70000)
        self.assertRaisesRegex(SwarmError, "^MALFORMED_ENVELOPE: metadata", self.swarm.decide, 1, metadata=[])
        for timeout in -1, 1e6:
            self.assertRaisesRegex(SwarmError, "^INVALID_FIELD: timeout", self.swarm.decide, 1, timeout=timeout)
        self.assertRaisesRegex(TypeError, "key: requires the genesis", Swarm, self.member.url, key=self.key)
        self.assertRaisesRegex(TypeError, "content of the file", Swarm, self.member.url, genesis="genesis.json")
        self.assertEqual(self.member.calls, [])


class BatcherLimits(unittest.TestCase):
    def test_an_envelope_stays_within_the_size_limits_of_the_client_and_the_swarm(self) -> None:
        for limits, size, fitting in (
            ({}, 1, 100),
            ({}, 60000, 4),
            ({"batch_requests_max": 7}, 1, 7),
            ({"batch_bytes_max": 1024}, 300, 2),
        ):
            batcher, request = Batcher({**GENESIS, **limits}), create_request("x" * size, 1, {})
            with contextlib.ExitStack() as callers:
                indexes = [callers.enter_context(batcher.pending(request, True))[1] for _ in range(fitting + 1)]
            self.assertEqual(indexes, [*range(fitting), 0])

    def test_later_requests_cannot_push_a_pending_request_out_of_the_nonce_window(self) -> None:
        batcher, request = Batcher({**GENESIS, "nonce_window": 64}), create_request(1, 1, {})

        def send() -> int:
            with batcher.pending(request, True) as (submission, _):
                return batcher.release(submission, 0)

        with batcher.pending(request, True) as (stuck, _):
            first = batcher.release(stuck, 0)
            self.assertEqual([send() - first for _ in range(63)], list(range(1, 64)))
            self.assertRaisesRegex(SwarmError, "POOL_FULL", send)
        self.assertGreater(send(), first + 63)
