"""Sends HTTP requests to one member over a pool of keep-alive connections."""

from __future__ import annotations

import base64
import collections
import contextlib
import functools
import http.client
import io
import json
import selectors
import socket
import ssl
import time
import urllib.parse
import urllib.request
import weakref
from typing import Any, cast

from .errors import NotSent, SwarmError, Untrusted
from .expiry_warning import EXPIRY_HEADER, warn_of_expiry
from .scope import DEADLINE, raise_if_closed, while_waiting
from .sockets import ANSWER_BYTES_MAX, PIECE_BYTES, TOO_LARGE, BoundedReader, connect, send_all
from .values import parse_response

IDLE_CONNECTIONS_MAX = 256
IDLE_SECONDS_MAX = 30.0
# The maximum idle time of a connection that is reused for a request that must not be sent twice. It is shorter than
# common keep-alive timeouts, so the server will not close the connection just as the request is sent.
IDLE_SECONDS_MAX_ONCE = 1.0
REDIRECTS = "the server sent a redirect, which this client does not follow: use the final address"

_Idle = collections.deque[tuple[http.client.HTTPConnection, float]]
# Use poll() where it exists, because select() cannot handle descriptors above 1023. Windows has only select().
_Selector = getattr(selectors, "PollSelector", selectors.SelectSelector)


def _is_dropped(connection: http.client.HTTPConnection) -> bool:
    """Returns whether the server has closed an idle connection.

    An idle connection has no pending data, so it becomes readable only when it is closed.
    """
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


def parse_answer(server: str, data: str | bytes) -> dict[str, Any]:
    """Parses a member's response or WebSocket frame. Raises SwarmError unless it is a JSON object."""
    with contextlib.suppress(ValueError, LookupError, TypeError, AttributeError, ArithmeticError, RecursionError):
        answer = parse_response(data)
        if isinstance(answer, dict):
            return answer
    raise SwarmError(0, "UNREACHABLE", f"{server}: the response is not a JSON object")


def _response_until(deadline: float, sock: socket.socket, **options: Any) -> http.client.HTTPResponse:
    response = http.client.HTTPResponse(sock, **options)
    response.fp.close()
    response.fp = io.BufferedReader(BoundedReader(sock, deadline))
    return response


def _read(response: http.client.HTTPResponse) -> bytes:
    """Reads the body in chunks, because a single `read()` would allocate as much memory as the member announces."""
    if (response.length or 0) > ANSWER_BYTES_MAX:
        raise OSError(TOO_LARGE)
    data = b"".join(iter(lambda: response.read(PIECE_BYTES), b""))
    if response.length:
        raise http.client.IncompleteRead(data, response.length)
    return data


def _proxy_of(server: str) -> urllib.parse.SplitResult | None:
    url = urllib.parse.urlsplit(server)
    proxy = urllib.request.getproxies().get(url.scheme)
    if not proxy or urllib.request.proxy_bypass(url.netloc):
        return None
    return urllib.parse.urlsplit(proxy if "://" in proxy else f"http://{proxy}")


def _proxy_headers(proxy: urllib.parse.SplitResult) -> dict[str, str]:
    if not proxy.username:
        return {}
    credentials = urllib.parse.unquote(f"{proxy.username}:{proxy.password or ''}")
    return {"Proxy-Authorization": f"Basic {base64.b64encode(credentials.encode()).decode()}"}


class Connections:
    """A thread-safe pool of connections to one member. Each call has exclusive use of one connection.

    The pool uses no lock, so a forked child process can safely close it.
    """

    def __init__(self, server: str, tls: ssl.SSLContext | None, may_use_proxy: bool, client: str | None = None) -> None:
        """`client` is the id of the client whose key the requests prove."""
        self._server, self._client = server, client
        self._url = urllib.parse.urlsplit(server)
        self._tls = tls
        self._proxy = _proxy_of(server) if may_use_proxy else None
        self._idle: _Idle = collections.deque()
        weakref.finalize(self, _close_all, self._idle)

    def close(self) -> None:
        _close_all(self._idle)

    def send(
        self,
        path: str,
        body: bytes | None,
        headers: dict[str, str],
        timeout: float,
        once: bool,
        connect_timeout: float | None = None,
    ) -> Any:
        """Sends a GET, or a POST if there is a body, and returns the parsed response.

        `timeout` covers name lookup, connecting, TLS, headers and body. With `once`, the request is never resent.
        Raises SwarmError, or its subclass NotSent if nothing was sent.
        """
        raise_if_closed()
        start = time.monotonic()
        deadline = min(start + timeout, DEADLINE.get())
        request = path, body, headers, deadline
        response = None
        try:
            kept = self._take(IDLE_SECONDS_MAX_ONCE if once else IDLE_SECONDS_MAX)
            if kept:
                with contextlib.suppress(*(() if once else (ConnectionError,))):
                    response = self._exchange(kept, *request)
            if response is None:
                fresh = self._connect(min(deadline, start + (connect_timeout or timeout)), is_first=not kept)
                response = self._exchange(fresh, *request)
        except (OSError, http.client.HTTPException, ValueError, OverflowError) as failed:
            raise SwarmError(0, "UNREACHABLE", f"{self._server}: {failed}") from failed
        status, reason, data = response
        if 200 <= status < 300:
            return parse_answer(self._server, data)
        if status < 400:
            # Following a redirect would send the request and its token to a server that the user did not configure.
            raise SwarmError(0, "UNREACHABLE", f"{self._server}: {REDIRECTS if status >= 300 else reason}")
        raise _refusal(status, reason, data)

    def _connect(self, deadline: float, is_first: bool) -> http.client.HTTPConnection:
        """Opens a connection. `is_first` means that the request has not been sent yet, so a failure raises NotSent."""
        url, proxy = self._url, self._proxy
        is_tls = url.scheme == "https" or (proxy is not None and proxy.scheme == "https")
        host = (proxy or url).netloc.rpartition("@")[2]
        connection = (
            http.client.HTTPSConnection(host, context=self._tls) if is_tls else http.client.HTTPConnection(host)
        )
        if proxy and url.scheme == "https":
            connection.set_tunnel(url.netloc, headers=_proxy_headers(proxy))
        connection.response_class = cast(Any, functools.partial(_response_until, deadline))
        cast(Any, connection)._create_connection = functools.partial(connect, deadline)
        with contextlib.ExitStack() as on_failure:
            on_failure.callback(connection.close)
            try:
                # No copy may start while a proxy responds, because NotSent would then be wrong.
                with while_waiting(None):
                    connection.connect()
            except (OSError, http.client.HTTPException, ValueError) as failed:
                if not is_first:
                    raise
                if isinstance(failed, ssl.SSLCertVerificationError):
                    problem = f"{self._server}: the TLS certificate is not trusted ({failed.verify_message})"
                    raise Untrusted(0, "UNREACHABLE", f"{problem}: check the address and its `ca`") from failed
                code = "REFUSED_CONNECTION" if isinstance(failed, ConnectionRefusedError) else "UNREACHABLE"
                raise NotSent(0, code, f"{self._server}: {failed}") from failed
            on_failure.pop_all()
        return connection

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
        deadline: float,
    ) -> tuple[int, str, bytes]:
        connection.response_class = cast(Any, functools.partial(_response_until, deadline))
        cast(Any, connection).send = functools.partial(send_all, connection.sock, deadline)
        target = self._url.path + path
        if self._proxy and self._url.scheme == "http":
            target, headers = self._server + path, {**headers, **_proxy_headers(self._proxy)}
        try:
            connection.request("GET" if body is None else "POST", target, body, headers)
            with connection.getresponse() as answer:
                data = _read(answer)
        except BaseException:
            connection.close()
            raise
        if self._client:
            warn_of_expiry(self._client, answer.getheader(EXPIRY_HEADER, ""))
        if answer.will_close or len(self._idle) >= IDLE_CONNECTIONS_MAX:
            connection.close()
        else:
            self._idle.append((connection, time.monotonic()))
        return answer.status, answer.reason, data
