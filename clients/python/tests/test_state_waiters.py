from __future__ import annotations

import threading
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from urllib.parse import parse_qsl, urlsplit

from concordat_client import StateError, Swarm, SwarmError

from .fakes import WAIT_SECONDS, Call, Member, until


class LockMember(Member):
    """A fake member with one lock, for a client without a genesis. Set `refusal` to make every request fail."""

    def __init__(self, test: unittest.TestCase) -> None:
        super().__init__(test)
        self.answer = self.respond
        # If True, the first request of each lock call fails, so that the call retries with a separate lease.
        self.fails_first_request = False
        self.changed = threading.Condition()
        self.revision = 0
        self.leases: set[int] = set()
        self.queue: list[int] = []
        self.acquired: list[dict[str, Any]] = []
        self.refusal: SwarmError | None = None
        self.lies = 0
        self.lease_of_call: dict[str, int] = {}

    def respond(self, call: Call) -> Any:
        url = urlsplit(call.path)
        with self.changed:
            if self.refusal:
                raise self.refusal
            name = url.path.split("/")[-1]
            answer = self.watch(dict(parse_qsl(url.query))) if name == "watch" else self.execute(name, call.body)
            return {"revision": self.revision, **answer}

    def execute(self, op: str, fields: Any) -> Any:
        if "call_id" in fields:
            return self.execute_call(op, fields)
        if op == "renew":
            return {"ended": [each for each in fields["leases"] if each not in self.leases]}
        if op == "key":
            return {"entry": None}
        self.revision += 1
        if op == "grant":
            self.leases.add(self.revision)
            return {"lease": self.revision}
        lease = fields["lease"]
        if lease not in self.leases:
            raise SwarmError(404, "LEASE_ENDED", "")
        if op == "revoke":
            self.leases.remove(lease)
        if op == "acquire" and lease not in self.queue:
            self.queue.append(lease)
        self.queue = [each for each in self.queue if each in self.leases]
        if self.queue and self.queue[0] not in self.holders():
            self.acquired.append({"kind": "acquired", "key": "a", "lease": self.queue[0], "revision": self.revision})
        self.changed.notify_all()
        return {"fence": self.holders().get(lease)}

    def execute_call(self, op: str, fields: Any) -> Any:
        if self.fails_first_request:
            raise SwarmError(404, "LEASE_ENDED", "")
        if op == "release":
            lease = self.lease_of_call.pop(fields["call_id"], None)
            return self.execute("revoke", {"lease": lease}) if lease in self.leases else {}
        if self.queue and not fields["queue"]:
            return {"lease": None, "fence": None}
        granted = self.execute("grant", {})
        self.lease_of_call[fields["call_id"]] = granted["lease"]
        return {**granted, **self.execute("acquire", granted)}

    def holders(self) -> dict[int, int]:
        return {each["lease"]: each["revision"] for each in self.acquired[-1:] if each["lease"] in self.leases}

    def watch(self, query: dict[str, str]) -> Any:
        after, wait = int(query["after"]), int(query["wait_ms"]) / 1000
        if "lease" not in query:
            self.changed.wait_for(lambda: self.acquired and self.acquired[-1]["revision"] > after, wait)
            changes = [each for each in self.acquired if each["revision"] > after]
            return {"revision": max(after, self.revision), "changes": changes}
        lease = int(query["lease"])
        if self.lies:
            self.lies -= 1
            return {"holders": [{"lease": lease, "fence": after + 1}], "queued": True}
        self.changed.wait_for(lambda: lease not in self.queue[1:], wait)
        holders = [{"lease": each, "fence": fence} for each, fence in self.holders().items()]
        return {"holders": holders, "queued": lease in self.queue[1:]}


class LockWaiters(unittest.TestCase):
    def setUp(self) -> None:
        self.member = LockMember(self)
        self.swarm = Swarm(self.member.url, unverified=True)
        self.pool = ThreadPoolExecutor(30)
        self.addCleanup(self.pool.shutdown)
        self.addCleanup(self.swarm.close)
        self.first = self.swarm.state.lock("a", ttl=600)
        self.addCleanup(self.first.__exit__)

    def take_turn(self, ttl: float = 600, wait: float = WAIT_SECONDS) -> int:
        with self.swarm.state.lock("a", ttl=ttl, wait=wait) as held:
            self.assertEqual(self.member.holders(), {held.lease: held.fence})
            return held.lease

    def test_each_waiter_needs_a_constant_number_of_requests(self) -> None:
        turns = [self.pool.submit(self.take_turn) for _ in range(30)]
        until(lambda: len(self.member.queue) == 31)
        self.first.release()
        self.assertEqual(len({turn.result() for turn in turns}), 30)
        self.assertLess(len(self.member.calls), 7 * 30)

    def requests(self) -> list[str]:
        return [call.path.split("/")[-1] for call in self.member.calls]

    def test_one_request_takes_a_free_lock_or_finds_it_held(self) -> None:
        with self.assertRaisesRegex(StateError, "was not free"):
            self.take_turn(wait=0)
        self.assertEqual(self.requests(), ["acquire", "acquire"])

    def test_an_invalid_ttl_is_rejected_before_sending(self) -> None:
        self.first.release()
        with self.assertRaisesRegex(StateError, "ttl: must be"):
            self.take_turn(ttl=0.1)
        self.take_turn()
        self.assertEqual(self.requests(), ["acquire", "revoke"] * 2)

    def test_a_retry_sends_separate_lease_and_lock_requests(self) -> None:
        self.first.release()
        self.member.fails_first_request = True
        self.take_turn()
        self.assertEqual(self.requests()[2:], ["acquire", "grant", "acquire", "revoke"])

    def test_a_lost_response_leaves_no_lease(self) -> None:
        def answer(call: Call) -> Any:
            response = self.member.respond(call)
            if call.path.endswith("acquire") and "call_id" in call.body:
                raise SwarmError(503, "NOT_EXECUTED", "")
            return response

        self.first.release()
        self.member.answer = answer
        with self.assertRaisesRegex(StateError, "may have been executed"):
            self.take_turn(wait=0)
        self.take_turn()
        self.assertEqual(self.member.leases, set())

    def test_a_false_watch_response_does_not_grant_the_lock(self) -> None:
        self.member.lies = 2
        turn = self.pool.submit(self.take_turn)
        until(lambda: self.member.lies == 0)
        self.assertFalse(turn.done())
        self.first.release()
        self.assertGreater(turn.result(), self.first.lease)

    def test_a_waiter_queues_again_after_an_outage_longer_than_its_ttl(self) -> None:
        turn = self.pool.submit(self.take_turn, 1)
        until(lambda: len(self.member.queue) == 2)
        old = self.member.queue[1]
        # The member queues the lease before the client receives it.
        until(lambda: old in self.swarm.state._session().leases._kept)
        self.member.refusal = SwarmError(503, "NO_QUORUM", "")
        until(lambda: old not in self.swarm.state._session().leases._kept)
        self.member.refusal = None
        until(lambda: self.member.queue[-1] > old or turn.done())
        self.first.release()
        self.assertGreater(turn.result(), old)
        self.assertNotIn(old, self.member.leases)

    def test_closing_the_client_ends_the_wait(self) -> None:
        turn = self.pool.submit(self.take_turn)
        until(lambda: len(self.member.queue) == 2)
        with self.first:
            self.swarm.close()
            self.assertIsInstance(turn.exception(), SwarmError)
        until(lambda: not self.member.leases)

    def before_next_grant(self, action: Callable[[], object]) -> None:
        def answer(call: Call) -> Any:
            if call.path.endswith("/grant"):
                self.member.answer = self.member.respond
                action()
            return self.member.respond(call)

        self.member.answer = answer

    def test_closing_the_client_while_a_waiter_queues_again_takes_no_lock(self) -> None:
        turn = self.pool.submit(self.take_turn)
        until(lambda: len(self.member.queue) == 2)

        def close() -> None:
            self.first.release()
            self.swarm.close()

        self.before_next_grant(close)
        with self.member.changed:
            self.member.execute("revoke", {"lease": self.member.queue[1]})
        self.assertRaisesRegex(StateError, "^LEASE_ENDED", turn.result)
        self.assertEqual(self.member.leases, set())

    def test_a_failed_first_lease_request_is_retried_if_other_leases_were_granted_meanwhile(self) -> None:
        def overloaded() -> None:
            self.swarm.state.lease(600)
            raise ConnectionError

        self.first.release()
        self.before_next_grant(overloaded)
        self.assertGreater(self.take_turn(), self.first.lease)


class FutureRevisions(unittest.TestCase):
    """In these tests the swarm is at revision 5."""

    def swarm_of(self, *refusals: SwarmError | None) -> Swarm:
        def member(refusal: SwarmError | None) -> str:
            def answer(call: Call) -> Any:
                if refusal and ("after=" in call.path or "at_least=" in call.path):
                    raise refusal
                changes = [{"key": "a", "revision": 5}] if "after=4" in call.path else []
                return {"revision": 9 if "after=9" in call.path else 5, "entry": None, "changes": changes}

            server = Member(self)
            server.answer = answer
            return server.url

        return Swarm(*map(member, refusals), unverified=True)

    def test_reads_and_watches_fail_whether_members_report_future_revision_or_behind(self) -> None:
        for refusal in SwarmError(400, "FUTURE_REVISION", ""), SwarmError(503, "BEHIND", ""):
            swarm = self.swarm_of(refusal)
            with self.subTest(refusal.code):
                self.assertRaisesRegex(StateError, "^FUTURE_REVISION", swarm.state.get, "a", at_least=9, read="any")
                self.assertRaisesRegex(StateError, "^FUTURE_REVISION", swarm.state.get, "a", at_least=9, read="latest")
                self.assertRaisesRegex(StateError, "^FUTURE_REVISION", next, swarm.tickets.watch(after=9))

    def test_a_false_future_revision_error_from_one_member_does_not_end_a_watch(self) -> None:
        swarm = self.swarm_of(SwarmError(400, "FUTURE_REVISION", ""), None)
        self.assertEqual(next(swarm.state.watch(after=4))["revision"], 5)

    def test_a_decision_watch_fails_after_three_consecutive_future_cursor_errors(self) -> None:
        member = Member(self)

        def refuse(_: Call) -> Any:
            raise SwarmError(400, "FUTURE_CURSOR", "")

        member.answer = refuse
        self.assertRaisesRegex(SwarmError, "^FUTURE_CURSOR", next, Swarm(member.url, unverified=True).watch(9))
        self.assertEqual(len(member.calls), 3)
