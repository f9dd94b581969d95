"""Chooses the member for each request, and fails over to the next member."""

from __future__ import annotations

import collections
import re
import secrets
import threading
import time
from collections.abc import Callable, Mapping
from typing import Any, cast

from .access import Access
from .answers import Json
from .back_off import is_overload, retry_overloads
from .causes import Causes
from .connections import Connections
from .epochs import AFTER_ALL_EPOCHS
from .errors import KeyUnknown, NotSent, SwarmError
from .operations import OPERATIONS, http_call
from .outcomes import IDEMPOTENT_WRITES, Tries, is_denial, is_in_doubt, is_refusal, unknown, was_not_accepted
from .races import Races, Rule
from .scope import AWAITED, Awaited, while_waiting

AVOID_SECONDS = 30.0
PROBE_SECONDS = 1.0
# Timeouts that apply when there are other members to fail over to: the timeout for connecting, and the minimum time
# that one member gets to respond to a read.
CONNECT_SECONDS = 3.0
SHARE_SECONDS_MIN = 2.0
# A member that has not failed recently gets less time to connect, because no copy of the call can start meanwhile.
FIRST_CONNECT_SHARE = 0.5


class Members:
    """The members that a client knows, with their connections.

    Calls go to the first of `servers`, and a server that fails moves to the end. Calls with `spread` go to the least
    busy server. Each thread keeps using the member that last responded to it, because that member has executed the
    thread's earlier requests.
    """

    def __init__(self, servers: list[str], access: Access) -> None:
        self.servers = servers
        self.access = access
        # The optional addresses that have accepted the client's key.
        self._accepting: set[str] = set()
        self._lock, self._thread = threading.Lock(), threading.local()
        self._connections: dict[str, Connections] = {}
        self._busy: collections.Counter[str] = collections.Counter()
        self._avoided_until: dict[str, float] = {}
        self._probed: set[str] = set()
        # A busy member gives this client one share, however many connections it has.
        self._caller_id = secrets.token_hex(16)
        # Setting this event ends the watches that were started since the client was last closed.
        self.closed = threading.Event()
        self.races = Races(
            lambda: self.servers, self._move, lambda at, seconds: self.call_at(at, "get_health", {}, seconds)
        )

    @property
    def _caller(self) -> Awaited | threading.local:
        return AWAITED.get() or self._thread

    @property
    def current(self) -> str:
        """The member that this thread uses."""
        server: str = getattr(self._caller, "server", "")
        return server if server in self.servers and not self._is_avoided(server) else self.servers[0]

    @property
    def in_turn(self) -> list[str]:
        """All members, in the order in which this thread tries them."""
        return list(dict.fromkeys([self.current, *self.servers]))

    @property
    def last_asked(self) -> str:
        return getattr(self._caller, "server", self.servers[0])

    def stay_with(self, server: str) -> None:
        self._caller.server = server

    def prefer(self, server: str) -> None:
        """Makes this thread use the given member next, even if that member was being avoided."""
        with self._lock:
            self._avoided_until.pop(server, None)
        self.stay_with(server)

    def move_on(self) -> None:
        """Switches this thread to the next member, skipping members that are being avoided."""
        servers, asked = self.servers, self.last_asked
        at = servers.index(asked) if asked in servers else 0
        self.stay_with(min(servers[at + 1 :] + servers[:at], key=self._is_avoided, default=asked))

    def avoid(self, server: str) -> None:
        with self._lock:
            self._avoided_until[server] = time.monotonic() + AVOID_SECONDS
            self._probed.discard(server)
            self.servers = sorted(self.servers, key=lambda each: each == server)

    def _move(self, slow: str, fast: str) -> None:
        self.avoid(slow)
        with self._lock:
            self._avoided_until.pop(fast, None)
            self.servers = sorted(self.servers, key=lambda each: each != fast)

    def end_watches(self) -> None:
        closed, self.closed = self.closed, threading.Event()
        closed.set()

    def close(self) -> None:
        for connections in list(self._connections.values()):
            connections.close()

    def call(
        self,
        name: str,
        fields: Json | None = None,
        *,
        timeout: float | None = None,
        headers: Mapping[str, str] | None = None,
        spread: bool = False,
        signed: tuple[Tries, int] | None = None,
        is_proven: Callable[[Any], bool] | None = None,
    ) -> Any:
        """Calls an operation with failover. `is_proven` verifies the response to a copy of a signed write."""
        if name not in OPERATIONS:
            raise ValueError(f"unknown HTTP operation {name}: see OPERATIONS")
        route, fields = OPERATIONS[name], fields or {}
        path, body = http_call(route, fields)
        if timeout is None:
            asked = fields.get("timeout_ms", fields.get("wait_ms"))
            timeout = 5 + (0 if not route.waits else min(max(asked, 0), 60000) / 1000 if type(asked) is int else 30)
        once = body is not None and not route.idempotent

        def copy(server: str, seconds: float) -> Any:
            try:
                self._choose([server], False)
                answer = self._send(server, path, body, self._headers(headers or {}), seconds, once, has_others=False)
            except SwarmError as failed:
                if signed:
                    signed[0].note_failed_copy(failed)
                raise
            return answer if is_proven is None or is_proven(answer) else None

        rule = None
        if signed or (body is None and not route.waits):
            rule = Rule("verified" if is_proven else "unverified", copy, signed[0].note_copy if signed else None)

        def attempt(seconds: float) -> Any:
            return self.ask(path, body, seconds, once, headers, spread, once or name in IDEMPOTENT_WRITES, signed, rule)

        # The callers repeat these writes themselves, because a request contains its deadline.
        return attempt(timeout) if signed or "timeout_ms" in fields else retry_overloads(attempt, timeout)

    def ask(
        self,
        path: str,
        body: bytes | None,
        timeout: float,
        once: bool,
        headers: Mapping[str, str] | None = None,
        spread: bool = False,
        is_write: bool = False,
        signed: tuple[Tries, int] | None = None,
        rule: Rule | None = None,
    ) -> Any:
        """Sends a request, and fails over to the next member on failure. `timeout` covers all attempts.

        With `once`, it fails over only if the previous member certainly did not accept the request.

        With `is_write`, it raises UNKNOWN_OUTCOME if a member may have accepted the request.

        For a signed write, pass `signed`: a record of failed attempts, and the number f of tolerated faulty members.
        One member's rejection is then not final, and the caller determines the outcome from the record.
        """
        deadline = time.monotonic() + timeout
        sent, left = self._headers(headers or {}), self.in_turn
        failures: dict[str, SwarmError] = {}
        causes = Causes(self.access, left)
        polled = re.search(r"[?&]wait_ms=(\d+)", path)

        def send(server: str, seconds: float) -> Any:
            return self._send(server, path, body, sent, seconds, once, has_others=bool(left))

        while True:
            server = self._choose(left, spread)
            is_out_of_turn = server != left[0]
            left.remove(server)
            try:
                if is_out_of_turn and not self._is_up(server, sent, deadline):
                    # The probe failed. Keep this member as a last resort.
                    left.append(server)
                    continue
                seconds = deadline - time.monotonic()
                if left and body is None and not re.search("[?&]wait", path):
                    seconds = min(seconds, max(SHARE_SECONDS_MIN, seconds / 2))
                responder, answer = self.races.run(server, seconds, send, rule, int(polled[1]) / 1000 if polled else 0)
            except SwarmError as failed:
                failures[server] = failed
                causes.note(server, failed)
                is_final = is_refusal(failed) and not was_not_accepted(failed)
                if not is_final:
                    self.avoid(server)
                if signed:
                    signed[0].note(server, failed)
                    is_final = not is_denial(failed) and signed[0].is_settled(failed, signed[1], self.servers)
                # After an overload, the caller backs off before it tries the next member.
                is_last = is_overload(failed) or not left or time.monotonic() >= deadline
                # With `once`, stop if this member may have accepted the request. If a second member also accepted it,
                # the proposal would be decided twice.
                if is_final or is_last or (once and not was_not_accepted(failed)):
                    cause = failed if is_final or is_overload(failed) else cast(SwarmError, causes.cause())
                    if signed and not (is_final or cause.is_retryable or (is_denial(cause) and causes.is_rejected)):
                        raise SwarmError(0, "UNREACHABLE", str(cause)) from cause
                    if not signed and (once or is_write) and any(map(is_in_doubt, failures.values())):
                        cause = unknown(list(failures.values()))
                    raise cause from cause.__cause__
            else:
                for refusing in failures:
                    self.avoid(refusing)
                self.stay_with(responder)
                return answer
            finally:
                with self._lock:
                    self._busy[server] -= spread

    def call_at(self, server: str, name: str, fields: Json, timeout: float, once: bool = False) -> Any:
        """Calls one member, without failover. Raises NotSent if the request was not sent."""
        path, body = http_call(OPERATIONS[name], fields)
        self._choose([server], False)
        return self._send(server, path, body, self._headers({}), timeout, once, has_others=len(self.servers) > 1)

    def _send(
        self,
        server: str,
        path: str,
        body: bytes | None,
        headers: dict[str, str],
        timeout: float,
        once: bool,
        has_others: bool,
    ) -> Any:
        allowed = CONNECT_SECONDS if self._is_avoided(server) else CONNECT_SECONDS * FIRST_CONNECT_SHARE
        connect_timeout = min(allowed, timeout / 2) if has_others else None
        deadline = time.monotonic() + timeout
        if bearer := self.access.bearer_for(server):
            headers = {**headers, "authorization": f"Bearer {bearer}"}
        if self.access.is_optional(server) and server not in self._accepting:
            self._check_key_known(server, headers, connect_timeout or timeout)
        return self._connections[server].send(path, body, headers, deadline - time.monotonic(), once, connect_timeout)

    def _check_key_known(self, server: str, headers: dict[str, str], timeout: float) -> None:
        """Tests the key with a read, so that a member that does not know it never leaves a write's outcome unknown."""
        path, _ = http_call(OPERATIONS["list_epochs"], {"after": AFTER_ALL_EPOCHS})
        try:
            with while_waiting(None):
                self._connections[server].send(path, None, headers, timeout, once=False)
        except NotSent:
            raise
        except SwarmError as failed:
            if failed.code == "UNAUTHENTICATED":
                raise KeyUnknown(0, "UNREACHABLE", f"{server} does not know this client's key yet") from failed
            if is_denial(failed):
                raise
            raise NotSent(0, "UNREACHABLE", f"{server}: {failed}" if failed.status else failed.message) from failed
        self._accepting.add(server)

    def _headers(self, headers: Mapping[str, str]) -> dict[str, str]:
        sent = {"content-type": "application/json", **{name.lower(): text for name, text in headers.items()}}
        sent.setdefault("concordat-caller", self._caller_id)
        return sent

    def _is_up(self, server: str, headers: dict[str, str], deadline: float) -> bool:
        """Checks a member's health before load balancing sends calls to it.

        Without this check, a proposal could be sent to a crashed member and be lost.
        """
        if server not in self._probed:
            path, _ = http_call(OPERATIONS["get_health"], {})
            try:
                seconds = min(PROBE_SECONDS, (deadline - time.monotonic()) / 2)
                self._send(server, path, None, headers, seconds, once=False, has_others=False)
            except SwarmError:
                self.avoid(server)
                return False
            self._probed.add(server)
        return True

    def _is_avoided(self, server: str) -> bool:
        return server in self._avoided_until and time.monotonic() < self._avoided_until[server]

    def _choose(self, servers: list[str], spread: bool) -> str:
        with self._lock:
            usable = [each for each in servers if not self._is_avoided(each)] if spread else []
            server = min(usable, key=self._busy.__getitem__, default=servers[0])
            if server not in self._connections:
                self._connections[server] = Connections(
                    server,
                    self.access.tls_for(server),
                    self.access.may_use_proxy(server),
                    self.access.proven_id(server),
                )
            self._busy[server] += spread
        self.stay_with(server)
        return server
