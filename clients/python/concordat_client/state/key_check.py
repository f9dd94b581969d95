"""Verifies that the members know a key under the id that its client uses (specification 17.10)."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

from ..answers import Json
from ..ed25519 import Key
from ..envelope import client_id_of, client_name
from .errors import refusal
from .turns import MEMBER_TIMEOUT_SECONDS

# The operations with which an action begins. A client with a wrong id would take its own tickets for another's.
ACTION_STEPS = frozenset(("find_ticket", "ask", "start"))


class KeyCheck:
    """Looks up the client's key once.

    A key that names a client is checked before any request. Any other key may have lost that name, and is checked
    before its first action.
    """

    def __init__(self, key: Key, run: Callable[..., Any]) -> None:
        self._id, self._key_id = client_id_of(key), client_name(key.public)
        self._run = run
        self._is_confirmed = False

    def run(self, request: Json, timeout: float, member_timeout: float = MEMBER_TIMEOUT_SECONDS) -> Any:
        """Runs a request. Raises NOT_ADMITTED instead if the key acts for another client than it says."""
        if self._is_confirmed or (self._id == self._key_id and request["op"] not in ACTION_STEPS):
            return self._run(request, timeout, member_timeout)
        deadline = time.monotonic() + timeout
        self._look_up(timeout, member_timeout)
        return self._run(request, deadline - time.monotonic(), member_timeout)

    def _look_up(self, timeout: float, member_timeout: float) -> None:
        (client,) = self._run({"op": "get_clients", "clients": [self._key_id]}, timeout, member_timeout)["clients"]
        if client is None and self._id != self._key_id:
            raise refusal(
                "NOT_ADMITTED",
                f"the key {self._key_id} is meant for the client {self._id}, but the operators have not applied that "
                "change yet: see `concordat operator change list`",
            )
        if client is not None and client["id"] != self._id:
            raise refusal(
                "NOT_ADMITTED",
                f"the key {self._key_id} belongs to the client {client['party']}/{client['name']}: "
                f'set "client_id": "{client["id"]}" in its key file',
            )
        self._is_confirmed = True
