"""Tests with members whose responses are too large, too slow, or not HTTP."""

from __future__ import annotations

import asyncio
import functools
import importlib
import os
import socket
import threading
import time
import unittest
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest import mock

from concordat_client import Swarm, SwarmError

from .fakes import WAIT_SECONDS, Call, Member, SkippingClock, until

OK = b"HTTP/1.1 200 OK\r\n"
CHUNKED = OK + b"transfer-encoding: chunked\r\n\r\n"
MEBIBYTE = b" " * 2**20


def sending(head: bytes, piece: bytes = b"", times: int = 0, pause: float = 0) -> Callable[[Call], None]:
    def answer(call: Call) -> None:
        call.connection.sendall(head)
        for _ in range(times):
            time.sleep(pause)
            call.connection.sendall(piece)
        raise ConnectionError

    return answer


def whole(body: bytes) -> Callable[[Call], None]:
    return sending(OK + b"content-length: %d\r\n\r\n" % len(body) + body)


def drain(items: Iterator[object]) -> list[object]:
    return list(items)


async def frames(swarm: Swarm, on_frame: Callable[[], object]) -> list[object]:
    received: list[object] = []
    async for frame in swarm.events("agent"):
        received.append(frame)
        on_frame()
    return received


class BadMembers(unittest.TestCase):
    def setUp(self) -> None:
        self.bad = Member(self)
        self.good = Member(self)
        self.good.answer = lambda _: {"fine": True}

    def test_a_response_above_the_size_limit_is_rejected(self) -> None:
        for self.bad.answer in (
            sending(OK + b"content-length: 1000000000000000\r\n\r\n"),
            sending(OK + b"\r\n", MEBIBYTE, 80),
            sending(CHUNKED + b"ffffffffffff\r\n", MEBIBYTE, 80),
        ):
            with self.assertRaisesRegex(SwarmError, "limit of 67108864 bytes"):
                Swarm(self.bad.url, unverified=True).call("get_health", timeout=WAIT_SECONDS)

    def test_the_next_member_is_tried_after_a_malformed_response(self) -> None:
        for self.bad.answer in (
            sending(b"what\r\n\r\n"),
            sending(OK + b"content-length: 99\r\n\r\n{}"),
            sending(CHUNKED + b"-1\r\n{"),
            sending(b"HTTP/1.1 404 Not Found\r\n\r\n<html>"),
            whole(b"null"),
            whole(b"[" * 100_000),
            whole(b'{"batches": [1], "batches": {"a": 1}, "decisions": [{"value": NaN}]}'),
        ):
            self.assertEqual(Swarm(self.bad.url, self.good.url, unverified=True).call("get_health"), {"fine": True})

    def test_a_redirect_is_not_followed(self) -> None:
        self.bad.answer = sending(b"HTTP/1.1 302 Found\r\nlocation: %s/moved\r\n\r\n" % self.good.url.encode())
        self.assertRaisesRegex(
            SwarmError, "this client does not follow", Swarm(self.bad.url, token="secret", unverified=True).status
        )
        self.assertEqual(self.good.calls, [])

    def test_a_trickled_response_times_out_with_or_without_a_proxy(self) -> None:
        for head in OK + b"x-slow: ", OK + b"content-length: 9999\r\n\r\n":
            self.bad.answer = sending(head, b" ", 500, 0.01)
            self.assertRaisesRegex(
                SwarmError, "timed out", Swarm(self.bad.url, unverified=True).call, "get_health", timeout=0.1
            )
            proxy = mock.patch.dict(os.environ, {"http_proxy": self.bad.url}, clear=True)
            with proxy, mock.patch("concordat_client.access.is_local", return_value=False):
                self.assertRaisesRegex(
                    SwarmError, "timed out", Swarm(self.good.url, unverified=True).call, "get_health", timeout=0.1
                )

    def test_a_slow_member_leaves_time_for_the_next(self) -> None:
        clock = SkippingClock()

        def stall(call: Call) -> None:
            """Uses up half of the timeout, and the other half if the client stays connected."""
            clock.skip(WAIT_SECONDS)
            call.connection.sendall(OK)
            call.connection.settimeout(WAIT_SECONDS / 2)
            try:
                call.connection.recv(1)
            except socket.timeout:
                clock.skip(WAIT_SECONDS)
            raise ConnectionError

        self.bad.answer = stall
        swarm = Swarm(self.bad.url, self.good.url, unverified=True)
        with mock.patch("time.monotonic", clock.monotonic):
            self.assertEqual(swarm.call("get_health", timeout=2 * WAIT_SECONDS), {"fine": True})

    def test_a_watch_switches_members_after_a_malformed_or_empty_batch_list(self) -> None:
        self.good.answer = lambda _: {"batches": [{"cursor": 1, "decisions": []}]}
        for count in 1, 0:
            self.bad.answer = mock.Mock(side_effect=[{"batches": [None] * count}, SwarmError(400, "ASKED_AGAIN", "")])
            self.assertEqual(next(Swarm(self.bad.url, self.good.url, unverified=True).watch(after=0))["cursor"], 1)

    def test_close_ends_open_watches(self) -> None:
        released = threading.Event()

        def hold(_: Call) -> None:
            released.wait()
            raise SwarmError(400, "STILL_WATCHING", "")

        self.bad.answer = hold
        swarm = Swarm(self.bad.url, unverified=True)
        watches: list[Iterator[object]] = [each.watch(after=0) for each in (swarm.state, swarm.tickets)]
        watches.append(swarm.watch(after=0))
        with ThreadPoolExecutor(3) as pool:
            try:
                ends = [pool.submit(drain, each) for each in watches]
                until(lambda: len(self.bad.calls) >= 3)
                swarm.close()
                self.assertEqual([each.result(WAIT_SECONDS) for each in ends], [[], [], []])
            finally:
                released.set()
        self.bad.answer = lambda _: {"batches": [{"cursor": 1, "decisions": []}]}
        self.assertEqual(next(swarm.watch(after=0))["cursor"], 1)

    def test_the_event_stream_does_not_follow_redirects(self) -> None:
        self.bad.answer = sending(b"HTTP/1.1 302 Found\r\nlocation: ws%s/moved\r\n\r\n" % self.good.url[4:].encode())
        with self.assertRaisesRegex(SwarmError, "this client does not follow"):
            asyncio.run(frames(Swarm(self.bad.url, token="secret", unverified=True), lambda: None))
        self.assertEqual(self.good.calls, [])

    def test_close_ends_the_event_stream(self) -> None:
        async def greet(socket: Any) -> None:
            await socket.send('{"type": "hello"}')
            await socket.wait_closed()

        async def run() -> list[object]:
            serve = importlib.import_module("websockets").serve
            async with serve(greet, "127.0.0.1", 0, subprotocols=["concordat.v1"]) as server:
                swarm = Swarm(f"127.0.0.1:{server.sockets[0].getsockname()[1]}", unverified=True)
                close_soon = functools.partial(asyncio.get_running_loop().call_soon, swarm.close)
                return await asyncio.wait_for(frames(swarm, close_soon), WAIT_SECONDS)

        self.assertEqual(asyncio.run(run()), [{"type": "hello"}])
