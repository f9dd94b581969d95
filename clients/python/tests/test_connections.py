import functools
import os
import pickle
import socket
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from concordat_client import Swarm, SwarmError

from .fakes import GENESIS, WAIT_SECONDS, Call, Member


class Connections(unittest.TestCase):
    def setUp(self) -> None:
        self.first, self.second = Member(self), Member(self)
        self.swarm = Swarm(self.first.url, self.second.url, unverified=True)
        self.swarm.status()

    def counts(self) -> tuple[int, int]:
        return len(self.first.calls) - 1, len(self.second.calls)

    def hang_up_once(self, _: Call) -> None:
        self.first.answer = self.first.honestly
        raise ConnectionError

    def test_a_connection_is_reused_and_a_forked_child_opens_its_own(self) -> None:
        child = os.fork()
        if child == 0:
            try:
                self.swarm.status()
            finally:
                os._exit(0)
        os.waitpid(child, 0)
        self.swarm.status()
        before, childs, after = (call.connection for call in self.first.calls)
        self.assertIs(after, before)
        self.assertIsNot(childs, before)

    def test_a_pickled_client_signs_with_a_different_key(self) -> None:
        swarm = Swarm(self.first.url, genesis=GENESIS)
        signers = {each.decide(1)["proposal_id"].split(":")[0] for each in (swarm, pickle.loads(pickle.dumps(swarm)))}
        self.assertEqual(len(signers), 2)

    def test_an_unsigned_proposal_is_never_sent_twice(self) -> None:
        self.first.answer = self.hang_up_once
        self.assertRaisesRegex(SwarmError, "^UNKNOWN_OUTCOME", self.swarm.decide, 1)
        self.assertEqual(self.counts(), (1, 0))

    def test_a_read_is_retried_on_a_new_connection_after_a_disconnect(self) -> None:
        self.first.answer = self.hang_up_once
        self.swarm.status()
        self.assertEqual(self.counts(), (2, 0))

    def test_a_state_read_times_out_if_the_response_arrives_byte_by_byte(self) -> None:
        sent_whole = []

        def drip(head: bytes, call: Call) -> None:
            """Sends the response byte by byte. Sending fails once the client has disconnected."""
            call.connection.sendall(head)
            for _ in range(500):
                time.sleep(0.01)
                call.connection.sendall(b" ")
            sent_whole.append(head)
            raise ConnectionError

        for head in b"HTTP/1.1 200 OK\r\nx-slow: ", b"HTTP/1.1 200 OK\r\ncontent-length: 9999\r\n\r\n":
            self.first.answer = functools.partial(drip, head)
            self.assertRaisesRegex(
                SwarmError, "UNREACHABLE", Swarm(self.first.url, unverified=True).state.get, "a", timeout=0.2
            )
        self.assertEqual(sent_whole, [])

    def test_an_unsigned_proposal_skips_a_stopped_member(self) -> None:
        self.first.stop()
        self.first.calls[0].connection.shutdown(socket.SHUT_RDWR)
        self.swarm.decide(1)
        self.assertEqual(self.counts(), (0, 1))

    def test_sequential_calls_use_one_member_and_concurrent_calls_use_several(self) -> None:
        for value in range(3):
            self.swarm.decide(value)
        self.assertEqual(self.counts(), (3, 0))
        all_there = threading.Barrier(6, timeout=WAIT_SECONDS)
        self.first.answer = self.second.answer = lambda call: (
            {"status": "decided", "proposal_id": all_there.wait()} if "propose" in call.path else {}
        )
        with mock.patch("concordat_client.members.PROBE_SECONDS", WAIT_SECONDS), ThreadPoolExecutor(6) as pool:
            # Use different timeouts, because proposals with equal options would share one HTTP request.
            list(pool.map(lambda n: self.swarm.decide(n, 30 + n), range(6)))
        proposals = [sum("propose" in call.path for call in each.calls) for each in (self.first, self.second)]
        self.assertEqual(proposals, [6, 3])

    def test_a_client_waits_for_a_lagging_member_only_for_its_own_decisions(self) -> None:
        name = self.swarm.decide(1)["proposal_id"]
        statuses = iter(["active", "active", "decided"])
        self.first.answer = lambda _: {"proposal_id": name, "status": next(statuses)}
        self.assertRaisesRegex(SwarmError, "ACTIVE", Swarm(self.first.url, unverified=True).decision, name)
        self.assertEqual(self.swarm.decision(name)["status"], "decided")

    def test_the_http_proxy_is_used_only_for_remote_members(self) -> None:
        with mock.patch.dict(os.environ, {"http_proxy": self.second.url}, clear=True):
            Swarm(self.first.url, unverified=True).status()
            with mock.patch("concordat_client.access.is_local", return_value=False):
                Swarm(self.first.url, unverified=True).status()
                os.environ["no_proxy"] = "127.0.0.1"
                Swarm(self.first.url, unverified=True).status()
        self.assertEqual(self.counts(), (2, 1))
        self.assertEqual(self.second.calls[0].path, f"{self.first.url}/api/v1/cluster/status")
