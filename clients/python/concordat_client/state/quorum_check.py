"""Asks the members who could vote after a change of the member table (specification 7.14)."""

from __future__ import annotations

import functools
import queue
import time
from typing import Any

from ..answers import Json
from ..errors import SwarmError
from ..members import Members
from ..pools import UNLIMITED

# Tells members not to repeat the check. A refusal of a signed approval by one member would leave its outcome unknown.
CHECKED_METADATA = b'{"quorum_checked":true}'
ANSWER_SECONDS = 5.0


def is_table_change(change: Any) -> bool:
    return isinstance(change, dict) and change.get("kind") not in ("state", "override")


def _is_verdict(response: Any) -> bool:
    if not isinstance(response, dict) or not isinstance(response.get("loses_quorum"), bool):
        return False
    warning = response.get("warning")
    return isinstance(warning, str) or (warning is None and not response["loses_quorum"])


def majority_verdict(members: Members, change: Json, timeout: float) -> tuple[bool, str | None]:
    """Returns whether the change loses the quorum, and the members' warning.

    The majority decides, and a tie lets the change pass, so that a faulty member cannot block its own removal. If no
    member has a verdict, this raises the first failure. It lets a malformed change pass, so that the members sign its
    refusal.
    """
    responses: queue.SimpleQueue[Any] = queue.SimpleQueue()

    def ask(server: str) -> None:
        try:
            responses.put(members.call_at(server, "check_change", {"change": change}, min(ANSWER_SECONDS, timeout / 2)))
        except Exception as failed:
            responses.put(failed)

    servers = list(members.servers)
    for server in servers:
        UNLIMITED.submit(functools.partial(ask, server), time.monotonic())
    refusing: list[str | None] = []
    passing: list[str | None] = []
    failures: list[Exception] = []
    for _ in servers:
        response = responses.get()
        if _is_verdict(response):
            (refusing if response["loses_quorum"] else passing).append(response.get("warning"))
        elif isinstance(response, Exception):
            failures.append(response)
        else:
            failures.append(SwarmError(502, "UNREACHABLE", "the response to check_change is malformed"))
        if max(len(refusing), len(passing)) > len(servers) / 2:
            break
    if len(refusing) > len(passing):
        return True, refusing[0]
    if passing or any(isinstance(each, SwarmError) and each.code == "INVALID_FIELD" for each in failures):
        return False, next(filter(None, passing), None)
    raise failures[0]
