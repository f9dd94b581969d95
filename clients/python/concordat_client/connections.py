"""HTTP to one member, over connections that are kept alive."""

from __future__ import annotations

import collections
import contextlib
import functools
import http.client
import io
import json
import selectors
import socket
import time
import urllib.error
import urllib.parse
import urllib.request
import weakref
from typing import Any, cast

from .addresses import is_local
from .errors import SwarmError
from .values import read_told

IDLE_CONNECTIONS_MAX = 256
IDLE_SECONDS_MAX = 30.0
# A server may close an idle connection just as a request is on its way. What cannot be sent twice therefore takes
# only a connection that is younger than any usual keep-alive timeout.
IDLE_SECONDS_MAX_ONCE = 1.0

_Idle = collections.deque[tuple[http.client.HTTPConnection, float]]
# select() cannot take descriptors above 1023, and Windows has no poll().
_Selector = getattr(selectors, "PollSelector", selectors.SelectSelector)


def _is_dropped(connection: http.client.HTTPConnection) -> bool:
    """An idle connection has nothing to read but its end."""
    with _Selector() as selector:
        selector.register(connection.sock, selectors.EVENT_READ)
        return bool(selector.select(0))


def _close_all(idle: _Idle) -> None:
    with contextlib.suppress(IndexError):
        while True:
            idle.pop()[0].close()


def _refusal(status: int, reason: str, data: bytes) -> SwarmError:
    try:
        error = json.loads(data)["error"]
        return SwarmError(status, str(error["code"]), str(error["message"]), error.get("details"))
    except (ValueError, KeyError, TypeError, RecursionError):
        return SwarmError(status, f"HTTP_{status}", reason)


class _Until(io.RawIOBase):
    """A socket's timeout begins anew with each byte: a member that sends one now and then would be heard for ever."""

    def __init__(self, sock: socket.socket, deadline: float) -> None:
        self._socket, self._file, self._deadline = sock, sock.makefile("rb", buffering=0), deadline

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int | None:
        left = self._deadline - time.monotonic()
        if left <= 0:
            raise TimeoutError("timed out")
        self._socket.settimeout(left)
        return self._file.readinto(buffer)

    def close(self) -> None:
        self._file.close()
        super().close()


def _answer_until(deadline: float | None, sock: socket.socket, **options: Any) -> http.client.HTTPResponse:
    answer = http.client.HTTPResponse(sock, **options)
    if deadline is not None:
        answer.fp.close()
        answer.fp = io.BufferedReader(_Until(sock, deadline))
    return answer


class Connections:
    """Threads may share it: each call has a connection to itself. It holds no lock, so a forked child may close it."""

    def __init__(self, server: str) -> None:
        self._server, self._url, self._is_local = server, urllib.parse.urlsplit(server), is_local(server)
        has_proxy = not self._is_local and self._url.scheme in urllib.request.getproxies()
        self._is_proxied = has_proxy and not urllib.request.proxy_bypass(self._url.netloc)
        self._idle: _Idle = collections.deque()
        weakref.finalize(self, _close_all, self._idle)

    def close(self) -> None:
        _close_all(self._idle)

    def send(
        self, path: str, body: bytes | None, headers: dict[str, str], timeout: float, once: bool, whole: bool = False
    ) -> Any:
        """The answer to a GET, or with a body to a POST. Raises a SwarmError.

        `once`: it is never repeated. `whole`: `timeout` bounds all of the answer, not each silence in it.
        """
        deadline = time.monotonic() + timeout if whole else None
        try:
            if self._is_proxied:
                status, reason, data = self._by_urllib(path, body, headers, timeout)
            else:
                status, reason, data = self._directly(path, body, headers, timeout, once, deadline)
                if 300 <= status < 400 and body is None:
                    status, reason, data = self._by_urllib(path, body, headers, timeout)
            if 200 <= status < 300:
                return read_told(data)
        except (OSError, http.client.HTTPException, ValueError, RecursionError) as failed:
            refused = isinstance(getattr(failed, "reason", failed), ConnectionRefusedError)
            code = "REFUSED_CONNECTION" if refused else "UNREACHABLE"
            raise SwarmError(0, code, f"{self._server}: {failed}") from failed
        raise _refusal(status, reason, data)

    def _by_urllib(
        self, path: str, body: bytes | None, headers: dict[str, str], timeout: float
    ) -> tuple[int, str, bytes]:
        """urllib knows proxies and redirects, but keeps no connection."""
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({} if self._is_local else None))
        try:
            answer = opener.open(urllib.request.Request(self._server + path, body, headers), timeout=timeout)
        except urllib.error.HTTPError as refused:
            answer = refused
        with answer:
            return answer.status, answer.reason, answer.read()

    def _directly(
        self, path: str, body: bytes | None, headers: dict[str, str], timeout: float, once: bool, deadline: float | None
    ) -> tuple[int, str, bytes]:
        kept = self._take(IDLE_SECONDS_MAX_ONCE if once else IDLE_SECONDS_MAX)
        if kept:
            try:
                kept.sock.settimeout(timeout)
                return self._exchange(kept, path, body, headers, deadline)
            except ConnectionError:
                if once:
                    raise
        connect = http.client.HTTPSConnection if self._url.scheme == "https" else http.client.HTTPConnection
        return self._exchange(connect(self._url.netloc, timeout=timeout), path, body, headers, deadline)

    def _take(self, idle_seconds_max: float) -> http.client.HTTPConnection | None:
        while True:
            try:
                connection, since = self._idle.pop()
            except IndexError:
                return None
            if time.monotonic() - since < idle_seconds_max and not _is_dropped(connection):
                return connection
            connection.close()

    def _exchange(
        self,
        connection: http.client.HTTPConnection,
        path: str,
        body: bytes | None,
        headers: dict[str, str],
        deadline: float | None,
    ) -> tuple[int, str, bytes]:
        connection.response_class = cast(Any, functools.partial(_answer_until, deadline))
        try:
            connection.request("GET" if body is None else "POST", self._url.path + path, body, headers)
            with connection.getresponse() as answer:
                data = answer.read()
        except BaseException:
            connection.close()
            raise
        if answer.will_close or len(self._idle) >= IDLE_CONNECTIONS_MAX:
            connection.close()
        else:
            self._idle.append((connection, time.monotonic()))
        return answer.status, answer.reason, data
