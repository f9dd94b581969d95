"""Socket operations with an overall deadline.

A socket's own timeout is not enough, because it restarts whenever a byte arrives.
"""

from __future__ import annotations

import contextlib
import io
import ipaddress
import socket
import threading
import time
from concurrent.futures import Future
from concurrent.futures import TimeoutError as FutureTimeout
from typing import Any

from .scope import CLOSED, CLOSED_POLL_SECONDS, ON_WAIT, raise_if_closed

# The largest response or WebSocket frame that the client reads.
ANSWER_BYTES_MAX = 64 * 1024 * 1024
TOO_LARGE = f"the response exceeds the limit of {ANSWER_BYTES_MAX} bytes"
PIECE_BYTES = 64 * 1024


def seconds_until(deadline: float) -> float:
    """Returns the seconds until the deadline. Raises TimeoutError if the deadline has passed."""
    left = deadline - time.monotonic()
    if left <= 0:
        raise TimeoutError("timed out")
    return left


def _resolve(host: str, port: int, deadline: float) -> list[Any]:
    """Resolves a host name.

    The system resolver has no timeout, so it runs in a thread that is abandoned at the deadline.
    """
    found: Future[list[Any]] = Future()

    def look_up() -> None:
        try:
            found.set_result(socket.getaddrinfo(host, port, type=socket.SOCK_STREAM))
        except (OSError, ValueError) as failed:
            found.set_exception(failed)

    try:
        ipaddress.ip_address(host)
    except ValueError:
        threading.Thread(target=look_up, name="concordat-resolver", daemon=True).start()
    else:
        look_up()
    try:
        return found.result(seconds_until(deadline))
    except FutureTimeout:
        raise TimeoutError(f"{host} was not resolved in time") from None


def connect(deadline: float, address: tuple[str, int], *_: object) -> socket.socket:
    """Connects like `socket.create_connection`, but within a deadline.

    The remaining time is divided among the host's IP addresses. The time that is left after connecting becomes the
    timeout of the TLS handshake.
    """
    failure = OSError(f"{address[0]} has no address")
    found = _resolve(*address, deadline)
    for index, (family, kind, protocol, _name, target) in enumerate(found):
        try:
            with contextlib.ExitStack() as on_failure:
                sock = on_failure.enter_context(socket.socket(family, kind, protocol))
                sock.settimeout(seconds_until(deadline) / (len(found) - index))
                sock.connect(target)
                sock.settimeout(seconds_until(deadline))
                on_failure.pop_all()
                return sock
        except OSError as failed:
            failure = failed
    raise failure


def send_all(sock: socket.socket, deadline: float, data: bytes) -> None:
    rest = memoryview(data)
    while rest:
        sock.settimeout(seconds_until(deadline))
        rest = rest[sock.send(rest[:PIECE_BYTES]) :]


class BoundedReader(io.RawIOBase):
    """Reads one response, including headers, within a deadline and up to ANSWER_BYTES_MAX bytes."""

    def __init__(self, sock: socket.socket, deadline: float) -> None:
        self._socket = sock
        # Hold a file object to keep the socket open while the body is read. Otherwise http.client would close the
        # socket as soon as it sees a "Connection: close" header.
        self._file = sock.makefile("rb", buffering=0)
        self._deadline = deadline
        self._size = 0

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        while True:
            raise_if_closed()
            left = seconds_until(self._deadline)
            on_wait = ON_WAIT.get()
            step = min(left, on_wait()) if on_wait else left
            self._socket.settimeout(min(step, CLOSED_POLL_SECONDS) if CLOSED.get() else step)
            try:
                count = self._socket.recv_into(buffer)
            except socket.timeout as timed_out:
                # An errno means that the operating system dropped the connection, not that our poll timed out.
                if timed_out.errno is not None:
                    raise
                continue
            # Restore the full timeout. If this was a proxy's response, the TLS handshake follows on this socket and
            # must not use the short polling timeout.
            self._socket.settimeout(left)
            self._size += count
            if self._size > ANSWER_BYTES_MAX:
                raise OSError(TOO_LARGE)
            return count

    def close(self) -> None:
        self._file.close()
        super().close()
