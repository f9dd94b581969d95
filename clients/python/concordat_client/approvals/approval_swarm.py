"""The swarm and the store, as one call of a protected function or tool uses them."""

from __future__ import annotations

import contextlib
import errno
import os
from collections.abc import Callable
from pathlib import Path

from ..actions.action_call import ActionCall
from ..actions.advice import Advice
from ..actions.run_action import ActionOptions, approve_action, run_action
from ..actions.store_executor import StoreExecutor
from ..aio.swarm import AsyncSwarm
from ..contexts.resolver import resolve_context
from ..errors import SwarmError
from ..shell import shell_word
from ..state.errors import StateError
from ..state.requests import TIMEOUT_SECONDS
from ..steps import Steps
from ..swarm import Swarm
from ..tickets.answers import Ticket
from ..tickets.approval_loop import LoopOptions
from ..tickets.attempt import TicketedResult
from ..tickets.durable_files import make_folder
from ..tickets.files import file_store
from ..tickets.outcomes import Selector
from ..tickets.stores import TicketStore
from ..tickets.ticket_wait import TicketWait
from ..user_folders import MOVE_STATE, keeping, setting, state_folder
from .context_swarm import context_swarm
from .local_swarm import LocalSwarm, local_swarm
from .options import ApprovalOptions, without_transaction
from .recent_calls import notify_once
from .vote_links import vote_links_text


def _connect(options: ApprovalOptions) -> tuple[Swarm, LocalSwarm | None, Advice]:
    given = options.get("swarm")
    if isinstance(given, (Swarm, AsyncSwarm)):
        swarm = given if isinstance(given, Swarm) else given.blocking
        return swarm, None, Advice(swarm.tickets.id)
    if given is None:
        context = resolve_context(options.get("context"))
        if not context.is_local:
            swarm, key_file = context_swarm(context)
            return swarm, None, Advice(swarm.tickets.id, key_file=key_file, context_file=context.file)
        given = context.file
    local = local_swarm(Path(given).absolute())
    return local.client, local, Advice(local.client.tickets.id, local.folder, local.key_file)


class ApprovalSwarm:
    def __init__(self, options: ApprovalOptions) -> None:
        self._options = options
        swarm, self._local, self._advice = _connect(options)
        self._swarm = swarm
        self.tickets = swarm.tickets
        self.pool = swarm._session.pools.approvals
        timeout = options.get("timeout")
        self.timeout = TIMEOUT_SECONDS if timeout is None else timeout
        self._waiting = TicketWait(swarm._session, options.get("wait"), None, self.timeout)
        self._waiting.check_swarm = self._local.check_present if self._local else None

    def request(self, call: ActionCall) -> Steps[Ticket]:
        store = None
        # Another process may run the action, so this one needs no store.
        with contextlib.suppress(OSError, SwarmError):
            store = self._open_store()
        return approve_action(self.tickets, call, self._action_options(waits_for_votes=True), store)

    def run(
        self,
        call: ActionCall,
        effect: Callable[[], object],
        select: Selector | None = None,
        waits_for_votes: bool = True,
    ) -> Steps[TicketedResult]:
        executor = StoreExecutor(self._open_store(), effect, select)
        return run_action(self.tickets, call, executor, self._action_options(waits_for_votes))

    def warn(self, message: str) -> None:
        notify_once(self.tickets.swarm_id, message)

    def _open_store(self) -> TicketStore:
        store = self._options.get("store") or self._default_store()
        return file_store(store) if isinstance(store, (str, os.PathLike)) else without_transaction(store)

    def _default_store(self) -> Path:
        """Creates the directory. Raises OSError if it is read-only, which would otherwise show after the approval."""
        folder = self._local.store_folder if self._local else state_folder() / "tickets"
        with keeping(
            "the ticket store", folder, "set the option `store`" + ("" if self._local else f", or {MOVE_STATE}")
        ):
            make_folder(folder)
            if not os.access(folder, os.W_OK):
                raise OSError(errno.EACCES, os.strerror(errno.EACCES))
        return folder

    def _action_options(self, waits_for_votes: bool) -> ActionOptions:
        local = self._local
        on_waiting = self._options.get("on_waiting")
        loop = LoopOptions(self._waiting, on_waiting, self._announce_obstacle, waits_for_votes, self._announce)
        return ActionOptions(loop, self._advice, local.ensure_policy if local else None)

    def _announce(self, ticket: Ticket) -> None:
        command = f"concordat ticket vote {ticket['id']} approve"
        page = os.environ.get("CONCORDAT_PAGE_URL", "").strip() or (self._local.servers[0] if self._local else "")
        live_link = f"{page.partition('#')[0].rstrip('/')}/#ticket={ticket['id']}" if page else ""
        links = vote_links_text(self._swarm, ticket, live_link)
        if self._local and (self._options.get("swarm") or self._options.get("context") or setting("CONCORDAT_CONTEXT")):
            command += f" --swarm {shell_word(str(self._local.folder))}"
        how = f"run `{command}`" + (f", or open {links}" if links else "")
        self.warn(f"ticket {ticket['id']} ({ticket['kind']}) is waiting for approval: {how}")

    def _announce_obstacle(self, error: StateError) -> None:
        if error.code == "STILL_RUNNING" and error.ticket:
            summary = f"a call of {error.ticket['kind']} is waiting for ticket {error.ticket['id']}"
            self.warn(f"{summary}, under which the same action has started")
        else:
            self.warn(f"a call is waiting, and will try again: {error.message}")
