"""Unsigned proposals, which a member signs for the client.

Concurrent proposals with equal options share one HTTP call, because HTTP calls are the main cost.
"""

from __future__ import annotations

import copy
import threading
from typing import Any

from .answers import Json
from .batching import GATHER_FROM_REQUESTS, GATHER_SECONDS_MAX, REQUESTS_MAX
from .errors import SwarmError, VerificationError, well_formed
from .members import Members
from .outcomes import is_in_doubt, is_refusal, unknown
from .values import JsonText, written

# Roughly the number of bytes that a member puts into one envelope.
BYTES_MAX = 32 * 1024


class Group:
    """The values that are sent in one HTTP call. The thread that added the first value makes the call."""

    def __init__(self) -> None:
        self.texts: list[str] = []
        self.size = 0
        self.is_closed = False
        self.answered = threading.Event()
        self.server = ""
        # One result per value, or the error for the whole group. None if no member accepted any of the values.
        self.results: list[dict[str, Any]] | SwarmError | None = None


class Unsigned:
    """Batches unsigned proposals.

    A value that a member may have accepted is never resent: it could be decided twice.
    """

    def __init__(self, members: Members) -> None:
        self._members = members
        self._changed = threading.Condition()
        self._open: dict[str, Group] = {}
        # The number of proposals in flight. A proposal counts until its caller returns. Threads that immediately
        # propose again are therefore collected into the next HTTP call.
        self._under_way = 0

    def decide(self, fields: Json, timeout: float) -> Any:
        """Proposes a value, and returns the response of the operation `propose`. Raises SwarmError."""
        terms = {name: field for name, field in fields.items() if name != "value"}
        text, key = written(fields["value"]), repr([(name, written(field)) for name, field in terms.items()])
        with self._changed:
            group = self._open[key] = self._open.get(key) or Group()
            index = len(group.texts)
            group.texts.append(text)
            group.size += len(text)
            if len(group.texts) >= REQUESTS_MAX or group.size >= BYTES_MAX:
                self._close(key, group)
        try:
            if index == 0:
                self._send(key, group, terms, timeout)
            elif not group.answered.wait(min(2 * timeout, threading.TIMEOUT_MAX)):
                raise unknown(["no member responded in time"])
            result = self._result(group, index)
            return self._members.call("propose", fields, timeout=timeout, spread=True) if result is None else result
        finally:
            with self._changed:
                self._close(key, group)
                self._under_way -= 1
                if self._under_way < GATHER_FROM_REQUESTS:
                    self._changed.notify_all()

    def _close(self, key: str, group: Group) -> None:
        if not group.is_closed:
            group.is_closed = True
            del self._open[key]
            self._under_way += len(group.texts)
            self._changed.notify_all()

    def _send(self, key: str, group: Group, terms: Json, timeout: float) -> None:
        def is_due() -> bool:
            return group.is_closed or self._under_way < GATHER_FROM_REQUESTS

        try:
            with self._changed:
                self._changed.wait_for(is_due, GATHER_SECONDS_MAX)
                self._close(key, group)
            if len(group.texts) == 1:
                return
            group.results = unknown(["the call that contained this proposal was interrupted"])
            fields = {**terms, "values": JsonText(f"[{','.join(group.texts)}]")}
            answer = self._members.call("propose_many", fields, timeout=timeout, spread=True)
            # To avoid repeating an envelope, a certificate in the response may omit fields of the previous certificate.
            # Copy the omitted fields from there.
            whole: Json = {}
            with well_formed("the response"):
                results = [{**each} for each in answer["results"]]
                for result in results:
                    if "certificate" in result:
                        whole = result["certificate"] = {**whole, **result["certificate"]}
                    if "error" in result:
                        error = result["error"]
                        result["error"] = SwarmError(int(error["status"]), str(error["code"]), str(error["message"]))
            if len(results) == len(group.texts):
                group.results, group.server = results, self._members.last_asked
        except SwarmError as failed:
            # After a rejection, each caller retries with only its own value, because one value may have been invalid.
            group.results = None if is_refusal(failed) and failed.status < 429 else failed
        except VerificationError as malformed:
            group.results = unknown([malformed])
        finally:
            group.answered.set()

    def _result(self, group: Group, index: int) -> Json | None:
        if group.results is None:
            return None
        if isinstance(group.results, SwarmError):
            raise copy.copy(group.results)
        result = group.results[index]
        if "error" in result:
            raise unknown([result["error"]]) if is_in_doubt(result["error"]) else result["error"]
        self._members.stay_with(group.server)
        return result
