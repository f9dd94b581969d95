"""The steps of one call of a protected function."""

from __future__ import annotations

import contextlib
import functools
import os
import shlex
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar

from ..aio.swarm import AsyncSwarm
from ..errors import SwarmError, VerificationError
from ..state.errors import StateError
from ..state.requests import TIMEOUT_SECONDS
from ..steps import Steps, Switch
from ..swarm import Swarm
from ..tickets.answers import Ticket
from ..tickets.approval import RETRY_SECONDS, approval, is_outage
from ..tickets.attempt import Action, Attempt, TicketedResult
from ..tickets.client import repeatable_request
from ..tickets.files import file_store
from ..tickets.receipts import CLOCK_ERROR_SECONDS
from ..tickets.store_access import StoreAccess
from ..tickets.stores import TicketStore
from ..tickets.ticket_wait import TicketWait
from .local_swarm import LIFE_DAYS, LocalSwarm, local_swarm, notify, user_folder
from .options import ApprovalOptions, Invocation
from .recent_calls import check_same_callee, is_first_wait

T = TypeVar("T")


def _has_not_started(failed: StateError) -> bool:
    """Returns whether the ticket has just expired or was revoked, or its resource is busy."""
    state = failed.ticket and failed.ticket["state"]
    return failed.code in ("WRONG_STATE", "RESOURCE_BUSY") and state in ("granted", "lapsed", "revoked")


def _policy_advice(code: str, kind: str, client: str) -> str:
    if code == "NO_POLICY":
        flags = f"--requester {client} --executor {client} --approver APPROVER_ID --life {LIFE_DAYS}d"
        return f"The swarm's operators must run `concordat ticket policy set {kind} {flags}`"
    return (
        f"The policy must list {client} as a requester and an executor, and other clients as approvers: "
        "the swarm's operators change it with `concordat ticket policy set`"
    )


class ApprovedCall:
    """Waits for one action's approval, and runs it at most once."""

    def __init__(self, invocation: Invocation, options: ApprovalOptions) -> None:
        self._invocation = invocation
        self._options = options
        timeout = options.get("timeout")
        self._timeout = TIMEOUT_SECONDS if timeout is None else timeout
        self._local: LocalSwarm | None = None
        self._has_run = False
        # True if an earlier attempt may have started the ticket, in which case the time to run it may be over.
        self._is_resumed = False
        self._returned: list[object] = []

    def request(self) -> Steps[Ticket]:
        self._connect()
        return (yield from self._with_policy(self._approval))

    def run(self, function: Callable[..., object]) -> Steps[TicketedResult]:
        """Also waits for a busy resource and through outages, and replaces a ticket that expired before the effect."""
        self._connect()
        store = self._options.get("store") or self._default_store()
        opened = file_store(store) if isinstance(store, (str, os.PathLike)) else store
        return (yield from self._with_policy(lambda: self._run(function, opened)))

    def _connect(self) -> None:
        swarm = self._options.get("swarm")
        if isinstance(swarm, AsyncSwarm):
            swarm = swarm.blocking
        elif not isinstance(swarm, Swarm):
            self._local = local_swarm(swarm)
            swarm = self._local.client
        self._tickets = swarm.tickets
        check_same_callee(self._tickets.swarm_id, self._invocation, self._options)
        self._pool = swarm._session.pools.approvals
        self._waiting = TicketWait(swarm._session, self._options.get("wait"), None, self._timeout)
        self._waiting.check_swarm = self._local.check_present if self._local else None

    def _default_store(self) -> Path:
        return self._local.store_folder if self._local else user_folder("XDG_STATE_HOME", ".local/state") / "tickets"

    def _with_policy(self, work: Callable[[], Steps[T]]) -> Steps[T]:
        kind = self._invocation.kind
        try:
            try:
                return (yield from work())
            except StateError as refused:
                if refused.code != "NO_POLICY" or not self._local:
                    raise
            self._local.ensure_policy(kind, self._timeout)
            return (yield from work())
        except StateError as refused:
            if refused.code not in ("NO_POLICY", "NOT_PERMITTED"):
                raise
            message = f"{refused.message.rstrip('.')}. {_policy_advice(refused.code, kind, self._tickets.id)}"
            raise StateError(refused.status, refused.code, message, refused.details) from None

    def _approval(self) -> Steps[Ticket]:
        yield Switch(self._pool)
        call = self._invocation
        request = repeatable_request(self._tickets, call.kind, call.key, call.arguments, self._timeout, call.terms)
        return (yield from approval(request, self._waiting, self._options.get("on_waiting") or self._announce))

    def _announce(self, ticket: Ticket) -> None:
        if not is_first_wait(self._tickets.swarm_id, ticket["id"]):
            return
        command = f"concordat ticket vote {ticket['id']} approve"
        page = os.environ.get("CONCORDAT_PAGE_URL", "").strip() or (self._local.servers[0] if self._local else "")
        link = f"{page.partition('#')[0].rstrip('/')}/#ticket={ticket['id']}"
        if self._local and self._options.get("swarm"):
            command += f" --swarm {shlex.quote(str(self._local.folder))}"
        how = f"run `{command}`" + (f", or open {link}" if page else "")
        notify(f"ticket {ticket['id']} ({ticket['kind']}) is waiting for approval: {how}")

    def _run(self, function: Callable[..., object], store: TicketStore) -> Steps[TicketedResult]:
        ticket = yield from self._approval()
        while True:
            self._is_resumed = ticket["state"] != "granted"
            try:
                return (yield from self._despite_outages(functools.partial(self._execute, ticket, function, store)))
            except StateError as failed:
                if failed.code == "UNSURE":
                    raise self._report_unsure(failed.ticket or ticket) from failed.__cause__
                if _has_not_started(failed) and self._waiting.left:
                    yield from self._waiting.pause(RETRY_SECONDS)
                elif failed.code != "NO_EFFECT" or self._has_run or not self._is_resumed:
                    raise
            ticket = yield from self._despite_outages(self._approval)

    def _execute(self, ticket: Ticket, function: Callable[..., object], store: TicketStore) -> Steps[TicketedResult]:
        call = self._invocation

        def effect(*_: object) -> object:
            self._has_run = True
            self._returned = [call.apply(function)]
            return self._returned[0]

        action = Action(call.kind, call.terms["resource"], call.arguments, salt=None, cost=None)
        access = StoreAccess(store, self._tickets.origin_id, ticket["id"], self._timeout, self._waiting.left)
        outcome = yield from Attempt(self._tickets, access, action, CLOCK_ERROR_SECONDS).run(effect)
        # The function may have run in an earlier attempt of this call, which could not report the outcome.
        return {**outcome, "result": self._returned[0], "repeated": False} if self._returned else outcome

    def _despite_outages(self, work: Callable[[], Steps[T]]) -> Steps[T]:
        while True:
            try:
                return (yield from work())
            except SwarmError as failed:
                if not is_outage(failed.__cause__ if failed.code == "UNREPORTED" else failed) or not self._waiting.left:
                    raise
            self._is_resumed = True
            yield from self._waiting.pause(RETRY_SECONDS)

    def _report_unsure(self, ticket: Ticket) -> StateError:
        """Marks a crashed run's ticket as `unsure` now, so that it can be settled before the policy's `settle_ms`."""
        why = "threw an error" if self._has_run else "was interrupted"
        if ticket["state"] == "started":
            # If this report fails, the members mark the ticket as `unsure` after `settle_ms`.
            with contextlib.suppress(SwarmError, VerificationError):
                ticket = self._tickets.finish(ticket, "unsure", reason=f"the effect {why}", timeout=self._timeout)
        message = (
            f"the action of ticket {ticket['id']} {why} and may have had an effect, so it is not retried: check what "
            f"happened, then run `concordat ticket settle {ticket['id']} done|failed|no_effect --as-operator`"
        )
        return StateError(409, "UNSURE", message, {"ticket": ticket})
