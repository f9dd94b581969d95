"""Watches the changes of tickets, policies, budgets and halts."""

from __future__ import annotations

import json
import math
import threading
from collections.abc import Callable, Iterator

from ..state.session import Session
from .answers import TicketChange


def changes_after(
    session: Callable[[], Session], prefix: str, after: int, stop: threading.Event, timeout: float
) -> Iterator[TicketChange]:
    while not stop.is_set():
        after, changes = session().poll("tickets", prefix, after, math.inf, timeout)
        for change in changes:
            revision, value = change["revision"], json.loads(change["value"])
            # The keys of policies, budgets and halts start with "~", which a ticket kind cannot contain.
            if change["key"].startswith("~"):
                yield TicketChange(revision=revision, name=change["key"][1:], terms=value)
            else:
                yield TicketChange(revision=revision, ticket=value)
