"""`swarm.clients`: looks up admitted clients and quotas."""

from __future__ import annotations

import builtins
import re
from collections.abc import Callable, Sequence
from typing import Any

from ..access import ID_PATTERN
from ..state.errors import refusal
from ..state.requests import TIMEOUT_SECONDS, request_of
from ..state.session import Session
from .answers import AdmittedClient, Quotas

CLIENTS_AT_ONCE_MAX = 256


class Clients:
    """The clients that parties have admitted. `timeout` applies to each request.

    Example:
        approver = swarm.clients.get("beta/reviewer")
        print(approver["id"] if approver else "not admitted")
    """

    def __init__(self, session: Callable[[], Session]) -> None:
        self._session = session

    def get(self, client: str, *, timeout: float = TIMEOUT_SECONDS) -> AdmittedClient | None:
        """Returns the client with this id or full name (`party/name`), or None. The client may have been revoked."""
        return self.get_many([client], timeout=timeout)[0]

    def get_many(
        self, clients: Sequence[str], *, timeout: float = TIMEOUT_SECONDS
    ) -> builtins.list[AdmittedClient | None]:
        """Like `get`, for any number of clients."""
        if isinstance(clients, str):
            raise refusal("INVALID_FIELD", "clients: must be a list of ids or full names")
        for each in clients:
            if not isinstance(each, str) or not re.fullmatch(
                f"[A-Za-z0-9_-]{{43}}|{ID_PATTERN}/[a-z0-9-]{{1,40}}", each
            ):
                raise refusal("INVALID_FIELD", f"client: must be a client id or party/name, not {each!r}")
        parts = (clients[at : at + CLIENTS_AT_ONCE_MAX] for at in range(0, len(clients), CLIENTS_AT_ONCE_MAX))
        return [each for part in parts for each in self._run("get_clients", timeout, clients=part)["clients"]]

    def list(self, *, party: str | None = None, timeout: float = TIMEOUT_SECONDS) -> builtins.list[AdmittedClient]:
        """Returns all clients that are not freed, by party and name. A restricted client may not call it."""
        clients: builtins.list[AdmittedClient] = []
        after = None
        while True:
            page = self._run("list_clients", timeout, party=party, after=after)
            clients += page["clients"]
            if (after := page["next"]) is None:
                return clients

    def quotas(self, *, client: str | None = None, timeout: float = TIMEOUT_SECONDS) -> Quotas:
        """Returns the quota of the client with this id, or else the shares of all parties and the pool."""
        result = self._run("get_quotas", timeout, client=client)
        return Quotas(closed=result["closed"], default_shares=result["default_shares"], quotas=result["quotas"])

    def _run(self, op: str, timeout: float, /, **fields: object) -> Any:
        return self._session().run(request_of(op, **fields), timeout)
