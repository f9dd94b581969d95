"""`swarm.changes`: lists, approves and withdraws the changes that several operators must approve."""

from __future__ import annotations

import json
import re
import threading
from collections.abc import Callable, Iterator
from typing import Any, cast

from ..answers import Json
from ..state.errors import refusal
from ..state.quorum_check import is_table_change
from ..state.requests import TIMEOUT_SECONDS, check_integer, check_seconds, request_of
from ..state.session import POLL_SECONDS, Session
from ..state.signed import SMALLEST_READ
from .answers import AppliedOutcome, ChangeApproval, ChangeDraft, ChangeList, FoundChange, PendingOutcome, WatchedChange
from .approvals import LIFE_SECONDS, LIFE_SECONDS_MAX, checked_outcome, draft_of, sign_approval, sign_withdrawal

# An id that no change has. Reading it returns only the current revision.
NO_CHANGE = "0" * 64


class Changes:
    """The changes that several operators must approve.

    All methods except `list` and `watch` need the genesis. Calls such as `tickets.set_policy` approve their own request
    when necessary, and raise StateError APPROVALS_PENDING until enough operators have made the same call.

    Example:
        outcome = swarm.changes.approve({"kind": "leave", "node_id": "node-4"})
        if outcome["status"] == "pending":
            print(outcome["missing"])
    """

    def __init__(self, session: Callable[[], Session]) -> None:
        self._session = session

    def list(self, *, timeout: float = TIMEOUT_SECONDS) -> ChangeList:
        """Returns the operators, their threshold and all pending changes."""
        page = self._run("list_changes", {}, timeout)
        changes = page["changes"]
        while page["more"] and page["changes"]:
            page = self._run("list_changes", {"after": changes[-1]["id"]}, timeout)
            changes += page["changes"]
        return {"threshold": page["threshold"], "operators": page["operators"], "changes": changes}

    def get(self, change_id: str, *, timeout: float = TIMEOUT_SECONDS) -> FoundChange:
        """Returns a change if it is pending, and the record of when it was last applied."""
        if not isinstance(change_id, str) or not re.fullmatch("[0-9a-f]{64}", change_id):
            raise refusal("INVALID_FIELD", "change_id: must be 64 lowercase hexadecimal digits")
        return cast(FoundChange, self._run("get_change", {"id": change_id}, timeout))

    def approve(
        self, change: Json, *, life: float = LIFE_SECONDS, force: bool = False, timeout: float = TIMEOUT_SECONDS
    ) -> PendingOutcome | AppliedOutcome:
        """Approves a change with the client's key, which must belong to an operator or a member.

        The approval counts for `life` seconds: 7 days by default, and at most 30 days. Raises StateError if the
        approval is invalid or the change fails. Its code is WOULD_LOSE_QUORUM if too few members could vote after the
        change, unless `force` is set. The outcome has a `warning` if no further failure is tolerated.
        """
        genesis, key = self._session().identity
        draft = self.prepare(change, life=life, timeout=timeout)
        return self.submit(sign_approval(genesis, draft, key), force=force, timeout=timeout)

    def prepare(self, change: Json, *, life: float = LIFE_SECONDS, timeout: float = TIMEOUT_SECONDS) -> ChangeDraft:
        """Returns what a key that stays offline must sign, with `sign_approval`, to approve a change."""
        check_seconds("life", life, 0.001, LIFE_SECONDS_MAX)
        plain = request_of("approve_change", change=change).get("change")
        if not isinstance(plain, dict):
            raise refusal("INVALID_FIELD", 'change: must be a mapping, such as {"kind": "leave", "node_id": "node-4"}')
        revision = self.get(NO_CHANGE, timeout=timeout)["revision"]
        return draft_of(plain, revision, self._session().swarm_time(), life)

    def submit(
        self, approval: ChangeApproval, *, force: bool = False, timeout: float = TIMEOUT_SECONDS
    ) -> PendingOutcome | AppliedOutcome:
        """Submits an approval that any operator or member has signed, and checks it like `approve`. Safe to repeat."""
        session, request = self._session(), request_of("approve_change", **approval)
        change = request.get("change")
        warning = session.check_quorum(cast(Json, change), force, timeout) if is_table_change(change) else None
        outcome = checked_outcome(session.run(request, timeout))
        if warning is not None:
            outcome["warning"] = warning
        return outcome

    def withdraw(self, change_id: str, *, timeout: float = TIMEOUT_SECONDS) -> bool:
        """Cancels all approvals of a change that the client's key has signed. Returns whether one was counted."""
        genesis, key = self._session().identity
        revision = self.get(change_id, timeout=timeout)["revision"]
        return self.submit_withdrawal(sign_withdrawal(genesis, change_id, revision, key), timeout=timeout)

    def submit_withdrawal(self, withdrawal: Json, *, timeout: float = TIMEOUT_SECONDS) -> bool:
        """Submits a withdrawal from `sign_withdrawal`. Returns like `withdraw`."""
        return cast(bool, self._run("withdraw_change", withdrawal, timeout)["withdrawn"])

    def watch(
        self, *, after: int | None = None, stop: threading.Event | None = None, timeout: float = TIMEOUT_SECONDS
    ) -> Iterator[WatchedChange]:
        """Yields the changes that are applied after the revision `after`, by default the current one.

        The watch ends when `stop` is set or the client is closed.
        """
        check_seconds("timeout", timeout)
        start = self._session().run(SMALLEST_READ, timeout)["revision"] if after is None else after
        check_integer("after", start)
        return self._session().until_closed(self._applied_after(start, stop or threading.Event(), timeout))

    def _applied_after(self, revision: int, stop: threading.Event, timeout: float) -> Iterator[WatchedChange]:
        while not stop.is_set():
            revision, records = self._session().poll("changes", "", revision, POLL_SECONDS, timeout)
            yield from (json.loads(cast(Any, record)["value"]) for record in records)

    def _run(self, op: str, fields: Json, timeout: float) -> Any:
        return self._session().run(request_of(op, **fields), timeout)
