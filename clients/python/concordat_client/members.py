"""Which member is asked, and which one next when it cannot help."""

from __future__ import annotations

import collections
import threading
import time
from collections.abc import Mapping
from typing import Any

from .answers import Json
from .connections import Connections
from .errors import SwarmError
from .operations import OPERATIONS, http_call

# Refusals after which a member has certainly taken nothing.
NOT_TAKEN = ("REFUSED_CONNECTION", "NO_QUORUM", "NOT_A_MEMBER", "LEAVING")
AVOID_SECONDS = 30.0
PROBE_SECONDS = 1.0


class Members:
    """Calls go to the first of `servers`, and one that fails goes to the end. Spread calls go to the least busy.

    A thread stays with the member that answered it last, which has executed what that thread had decided.
    """

    def __init__(self, servers: list[str], token: str) -> None:
        self.servers, self.token = servers, token
        self._lock, self._thread = threading.Lock(), threading.local()
        self._connections: dict[str, Connections] = {}
        self._busy: collections.Counter[str] = collections.Counter()
        self._avoided_until: dict[str, float] = {}
        self._probed: set[str] = set()

    @property
    def current(self) -> str:
        """The member that this thread asks."""
        server: str = getattr(self._thread, "server", "")
        return server if server in self.servers and not self._is_avoided(server) else self.servers[0]

    @property
    def in_turn(self) -> list[str]:
        """All members, in the order in which this thread asks them."""
        return list(dict.fromkeys([self.current, *self.servers]))

    @property
    def last_asked(self) -> str:
        return getattr(self._thread, "server", self.servers[0])

    def stay_with(self, server: str) -> None:
        self._thread.server = server

    def move_on(self) -> None:
        """This thread asks the next member from now on. Those that are avoided are passed over."""
        servers, asked = self.servers, self.last_asked
        at = servers.index(asked) if asked in servers else 0
        self.stay_with(min(servers[at + 1 :] + servers[:at], key=self._is_avoided, default=asked))

    def avoid(self, server: str) -> None:
        with self._lock:
            self._avoided_until[server] = time.monotonic() + AVOID_SECONDS
            self._probed.discard(server)
            self.servers = sorted(self.servers, key=lambda each: each == server)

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
    ) -> Any:
        if name not in OPERATIONS:
            raise ValueError(f"there is no operation {name} over HTTP")
        route, fields = OPERATIONS[name], fields or {}
        path, body = http_call(route, fields)
        if timeout is None:
            asked = fields.get("timeout_ms", fields.get("wait_ms"))
            timeout = 5 + (0 if not route.waits else min(max(asked, 0), 60000) / 1000 if type(asked) is int else 30)
        return self.ask(path, body, timeout, body is not None and not route.idempotent, headers, spread)

    def ask(
        self,
        path: str,
        body: bytes | None,
        timeout: float,
        once: bool,
        headers: Mapping[str, str] | None = None,
        spread: bool = False,
    ) -> Any:
        """The next member is asked where one cannot help; `once`: only if the first has taken nothing."""
        sent, left = self._headers(headers or {}), self.in_turn
        while True:
            server = self._choose(left, spread)
            is_out_of_turn = server != left[0]
            left.remove(server)
            try:
                if is_out_of_turn and not self._is_up(server, sent):
                    # It is still asked if all others fail.
                    left.append(server)
                    continue
                return self._connections[server].send(path, body, sent, timeout, once)
            except SwarmError as failed:
                if not failed.passes or failed.status == 429:
                    raise
                self.avoid(server)
                # Two members that take the same proposal decide it twice.
                if not left or (once and failed.code not in NOT_TAKEN):
                    raise
            finally:
                with self._lock:
                    self._busy[server] -= spread

    def call_at(self, server: str, name: str, fields: Json, timeout: float, once: bool = False) -> Any:
        """Asks this member and no other. `once`: REFUSED_CONNECTION then means that nothing was sent."""
        path, body = http_call(OPERATIONS[name], fields)
        connections = self._connections[self._choose([server], False)]
        return connections.send(path, body, self._headers({}), timeout, once, whole=True)

    def _headers(self, given: Mapping[str, str]) -> dict[str, str]:
        sent = {"content-type": "application/json", **{name.lower(): text for name, text in given.items()}}
        if self.token:
            sent["authorization"] = f"Bearer {self.token}"
        return sent

    def _is_up(self, server: str, headers: dict[str, str]) -> bool:
        """A probe finds out whether a member can take a share of the calls: a proposal might be lost there."""
        if server not in self._probed:
            path, _ = http_call(OPERATIONS["get_health"], {})
            try:
                self._connections[server].send(path, None, headers, PROBE_SECONDS, once=False)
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
                self._connections[server] = Connections(server)
            self._busy[server] += spread
        self.stay_with(server)
        return server
