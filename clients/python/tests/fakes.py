"""A fake member on 127.0.0.1 that has the keys of a whole swarm, and misbehaves when a test asks it to."""

from __future__ import annotations

import contextlib
import json
import socket
import ssl
import threading
import time
import unittest
from collections.abc import Callable, Iterator, Sequence
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, NamedTuple
from unittest import mock
from urllib.parse import parse_qsl, unquote, urlsplit

from concordat_client import Key, SwarmError, read
from concordat_client.encoding import H, base64url, sha256, u8, u16, u64, unbase64
from concordat_client.envelope import client_name, read_envelope
from concordat_client.epochs import Epoch, Epochs
from concordat_client.protocol_version import PROTOCOL_VERSION
from concordat_client.state.epoch_survey import confirmation_bytes

WAIT_SECONDS = 30


def golden(name: str) -> Any:
    library = "core/protocol" if name.startswith("genesis") else "sdk/client"
    return read(Path(__file__).resolve().parents[3] / "libs" / library / "golden" / f"{name}.json")


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError("the condition never held")
        time.sleep(0.002)


class SkippingClock:
    """A monotonic clock that a test can move forward."""

    def __init__(self) -> None:
        self._real = time.monotonic
        self._skipped = 0.0

    def monotonic(self) -> float:
        return self._real() + self._skipped

    def skip(self, seconds: float) -> None:
        self._skipped += seconds


@contextlib.contextmanager
def three_rounds() -> Iterator[None]:
    """Makes one call with a timeout of WAIT_SECONDS give up after about three rounds of attempts.

    The pauses between rounds use up the timeout without waiting. A short timeout could end before the first response.
    """
    clock = SkippingClock()
    fake = mock.Mock(wraps=time, monotonic=clock.monotonic, sleep=lambda _: clock.skip(WAIT_SECONDS / 3))
    with mock.patch("concordat_client.state.turns.time", fake), mock.patch("concordat_client.batching.time", fake):
        yield


GENESIS = {**golden("genesis"), "batch_requests_max": 1000, "batch_bytes_max": 2**20, "nonce_window": 4096}
KEYS = [Key() for _ in GENESIS["members"]]
for member, key in zip(GENESIS["members"], KEYS):
    member.update(public_key=base64url(key.public), protocol=PROTOCOL_VERSION)
EPOCH = Epochs(GENESIS).numbered(0)


def certificate_of(envelope: bytes, time_ms: int = 1) -> dict[str, Any]:
    header, leaf = sha256(b"\0" + u64(time_ms) + u16(1)), sha256(b"\0" + H("envelope", envelope))
    digest = sha256(b"\1" + header + leaf)
    head, tail = b"concordat/1 statement\n" + EPOCH.swarm_id + EPOCH.hash + u8(3), u64(0) + u64(0) + u64(1) + digest
    signatures = [base64url(key.sign(head + u16(place) + tail)) for place, key in enumerate(KEYS)]
    return {
        "format": "concordat.decision.v1",
        "swarm_id": EPOCH.swarm_id.hex(),
        "table_hash": EPOCH.hash.hex(),
        "epoch": 0,
        "view": 0,
        "sequence": 1,
        "batch_digest": digest.hex(),
        "batch": {"time": time_ms, "count": 1, "index": 0, "header_path": [leaf.hex()], "path": [header.hex()]},
        "commits": [{"node_id": name, "signature": each} for name, each in zip(EPOCH.names, signatures)],
    }


def confirmation(nonce: str, epoch: Epoch = EPOCH, keys: Sequence[Key] = KEYS[:3]) -> dict[str, Any]:
    signed_bytes = confirmation_bytes(epoch, bytes.fromhex(nonce))
    signatures = [
        {"node_id": name, "signature": base64url(key.sign(signed_bytes))} for name, key in zip(epoch.names, keys)
    ]
    return {"epoch": epoch.number, "signatures": signatures}


class Call(NamedTuple):
    path: str
    envelope: bytes
    connection: socket.socket
    body: Any = None
    bearer: str = ""

    @property
    def values(self) -> list[Any]:
        return [json.loads(each) for each in read_envelope(self.envelope)[3]] if self.envelope else []


class _Handler(BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True
    server: Member

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError, ssl.SSLError):
            super().handle()

    def do_POST(self) -> None:
        length = int(self.headers.get("content-length", 0))
        sent = self.rfile.read(length)
        if len(sent) < length:
            raise ConnectionError("the client disconnected before it had sent the body")
        body = json.loads(sent or "{}")
        bearer = self.headers.get("authorization", "").removeprefix("Bearer ")
        call = Call(self.path, unbase64(body.get("envelope", "")), self.connection, body, bearer)
        try:
            status, answer = 200, self.server.route(call)
        except SwarmError as refused:
            error = {"code": refused.code, "message": refused.message, "details": refused.details}
            status, answer = refused.status, {"error": error}
        data = json.dumps(answer).encode()
        self.send_response_only(status)
        self.send_header("content-length", str(len(data)))
        for name, value in self.server.sent_headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)

    do_GET = do_CONNECT = do_POST


class Member(ThreadingHTTPServer):
    """A fake member whose `answer` callback handles each request.

    The callback may raise SwarmError to reject the request, or ConnectionError to disconnect. By default, a proposal
    with the value "late" expires.
    """

    request_queue_size = 256

    def __init__(self, test: unittest.TestCase, tls: ssl.SSLContext | None = None) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        # If set, the member rejects every request with this error. `received` also has those requests.
        self.denial: SwarmError | None = None
        self.received: list[Call] = []
        self.sent_headers: dict[str, str] = {}
        self.url = f"http{'s' if tls else ''}://127.0.0.1:{self.server_port}"
        self.calls: list[Call] = []
        self.answer: Callable[[Call], Any] = self.honestly
        self.certify: Callable[[bytes], Any] = certificate_of
        # `changes` and `confirm` serve the requests about epochs, which are not recorded in `calls`.
        self.changes: list[Any] = []
        self.confirm: Callable[[str], Any] = confirmation
        # Answers the question of an unordered read, which is not recorded in `calls`. Without it, reads are ordered.
        self.read: Callable[[Any], Any] | None = None
        self.executed: dict[str, tuple[bytes, int, str]] = {}
        threading.Thread(target=self.serve_forever, args=(0.01,)).start()
        test.addCleanup(self.stop)

    def stop(self) -> None:
        self.shutdown()
        self.server_close()

    def route(self, call: Call) -> Any:
        self.received.append(call)
        if self.denial:
            raise self.denial
        if call.path.startswith("/api/v1/cluster/epochs"):
            return self.about_epochs(call)
        if not call.path.startswith("/api/v1/state/read/"):
            self.calls.append(call)
            return self.answer(call)
        if self.read is None:
            raise SwarmError(409, "NO_READ_QUORUM", "no quorum returned equal results")
        return self.read({"nonce": call.path.split("/")[-1], **call.body})

    def about_epochs(self, call: Call) -> Any:
        if "/confirm/" in call.path:
            return self.confirm(call.path.split("/")[-1])
        after = int(dict(parse_qsl(urlsplit(call.path).query))["after"])
        return {"format": "concordat.epochs.v1", "swarm_id": EPOCH.swarm_id.hex(), "changes": self.changes[after:]}

    def honestly(self, call: Call) -> dict[str, Any]:
        if call.envelope:
            return self._execute(call)
        if "/consensus/" not in call.path:
            return {"proposal_id": "n0:0:1", "status": "decided"}
        name = unquote(call.path.split("/")[-1])
        envelope, index, status = self.executed[name]
        own = {"proposal_id": name, "envelope": base64url(envelope), "request_index": index}
        return {"proposal_id": name, "status": status, "certificate": {**self.certify(envelope), **own}}

    def _execute(self, call: Call) -> dict[str, Any]:
        _, (key, _), nonce, *_ = read_envelope(call.envelope)
        statuses = ["expired" if value == "late" else "decided" for value in call.values]
        for index, status in enumerate(statuses):
            fate = call.envelope, index, status
            if self.executed.setdefault(f"{client_name(key)}:{nonce + index}", fate) != fate:
                raise SwarmError(409, "NONCE_USED", "its nonces are used")
        answer: dict[str, Any] = {"status": statuses[0] if len(set(statuses)) == 1 else "partial"}
        if "certificate=true" in call.path:
            certified = [index for index, status in enumerate(statuses) if status == "decided"]
            answer.update(certificate=self.certify(call.envelope), certified=certified)
        return answer
