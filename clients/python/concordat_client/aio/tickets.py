"""`tickets` of an `AsyncSwarm`."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

from ..pools import Pools
from ..state.requests import TIMEOUT_SECONDS
from ..tickets.answers import RequestTerms, Ticket, TicketState
from ..tickets.approval import OnWaiting, approval
from ..tickets.client import Tickets, repeatable_request
from ..tickets.ticket_wait import TicketWait
from .call import AsyncCall
from .methods import awaitable, iterable

if TYPE_CHECKING:
    from typing_extensions import Unpack


class AsyncTickets:
    """The calls of `Tickets` for asyncio. A call that waits for votes holds no thread."""

    def __init__(self, blocking: Tickets) -> None:
        self._blocking = blocking
        self.id = blocking.id
        self.swarm_id = blocking.swarm_id
        self.origin_id = blocking.origin_id

    request = awaitable(Tickets.request)
    get = awaitable(Tickets.get)
    arguments_of = awaitable(Tickets.arguments_of)
    find = awaitable(Tickets.find)
    equal = awaitable(Tickets.equal)
    rejections = awaitable(Tickets.rejections)
    list = awaitable(Tickets.list)
    vote = awaitable(Tickets.vote)
    revoke = awaitable(Tickets.revoke)
    start = awaitable(Tickets.start)
    finish = awaitable(Tickets.finish)
    receipt = awaitable(Tickets.receipt)
    set_policy = awaitable(Tickets.set_policy)
    set_budget = awaitable(Tickets.set_budget)
    restart_budget = awaitable(Tickets.restart_budget)
    halt = awaitable(Tickets.halt)
    resume = awaitable(Tickets.resume)
    policy = awaitable(Tickets.policy)
    policies = awaitable(Tickets.policies)
    budgets = awaitable(Tickets.budgets)
    halts = awaitable(Tickets.halts)
    watch = iterable(Tickets.watch)

    async def wait(
        self,
        ticket: Ticket | int | str,
        *,
        until: Collection[TicketState] | None = None,
        wait: float | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Ticket:
        """Waits for a ticket's state, like `Tickets.wait`. Raises StateError CLOSED if the client is closed."""
        waiting = TicketWait(self._blocking._session(), wait, None, timeout)
        return await AsyncCall(self._pools().approvals).run(waiting.until(ticket, until), cleanup_seconds=0)

    async def await_approval(
        self,
        kind: str,
        key: str,
        arguments: object,
        *,
        wait: float | None = None,
        on_waiting: OnWaiting | None = None,
        timeout: float = TIMEOUT_SECONDS,
        **terms: Unpack[RequestTerms],
    ) -> Ticket:
        """Requests a ticket and waits until it is approved, like `Tickets.await_approval`.

        `on_waiting` may be an `async def`. A cancelled call leaves its ticket open, and the same call finds it again.
        """
        request = repeatable_request(self._blocking, kind, key, arguments, timeout, terms)
        steps = approval(
            self._blocking, request, TicketWait(self._blocking._session(), wait, None, timeout), on_waiting
        )
        return await AsyncCall(self._pools().approvals).run(steps, cleanup_seconds=0)

    def _pools(self) -> Pools:
        return self._blocking._session().pools
