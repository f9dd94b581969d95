"""`with_ticket`: runs a function only with a granted ticket, only with the approved arguments, and at most once."""

from __future__ import annotations

from collections.abc import Callable, Coroutine
from typing import Any, Protocol, overload

from ..aio.call import AsyncCall
from ..aio.swarm import AsyncSwarm
from ..state.requests import TIMEOUT_SECONDS, check_seconds
from ..steps import run_blocking
from ..swarm import Swarm
from .answers import Ticket
from .arguments import check_cost, check_identifier, copy_arguments, id_of
from .attempt import Action, Attempt, Effect
from .attempt import EffectContext as EffectContext
from .attempt import TicketedResult as TicketedResult
from .effects import bridged, is_async, nestable
from .ended_ticket import require_result
from .outcomes import Selector, check_selector
from .receipts import CLOCK_ERROR_SECONDS
from .store_access import StoreAccess
from .stores import TicketStore


class TicketedCall(Protocol):
    """A function decorated by `with_ticket`. It runs the effect under a ticket, or returns the earlier run's result.

    `timeout`, in seconds, applies to each request to the swarm and to the retries of a transaction. `wait` limits
    the wait for another call that is running the same ticket, and defaults to `timeout`.
    """

    def __call__(
        self,
        ticket: Ticket | int | str,
        arguments: object,
        *,
        salt: str | None = None,
        timeout: float = TIMEOUT_SECONDS,
        wait: float | None = None,
    ) -> TicketedResult: ...


class AsyncTicketedCall(Protocol):
    """A `TicketedCall` that must be awaited."""

    async def __call__(
        self,
        ticket: Ticket | int | str,
        arguments: object,
        *,
        salt: str | None = ...,
        timeout: float = ...,
        wait: float | None = ...,
    ) -> TicketedResult: ...


class _Decorator(Protocol):
    @overload
    def __call__(  # type: ignore[overload-overlap]
        self, effect: Callable[[Any, EffectContext], Coroutine[Any, Any, object]], /
    ) -> AsyncTicketedCall: ...

    @overload
    def __call__(self, effect: Effect, /) -> TicketedCall: ...


@overload
def with_ticket(
    swarm: Swarm,
    *,
    kind: str,
    store: TicketStore,
    resource: str | Callable[[Any], str] = ...,
    cost: Callable[[Any], int] | None = ...,
    clock_error: float = ...,
    reuse: bool = ...,
    stored_result: Selector | None = ...,
) -> _Decorator: ...


@overload
def with_ticket(
    swarm: AsyncSwarm,
    *,
    kind: str,
    store: TicketStore,
    resource: str | Callable[[Any], str] = ...,
    cost: Callable[[Any], int] | None = ...,
    clock_error: float = ...,
    reuse: bool = ...,
    stored_result: Selector | None = ...,
) -> Callable[[Effect], AsyncTicketedCall]: ...


def with_ticket(
    swarm: Swarm | AsyncSwarm,
    *,
    kind: str,
    store: TicketStore,
    resource: str | Callable[[Any], str] = "",
    cost: Callable[[Any], int] | None = None,
    clock_error: float = CLOCK_ERROR_SECONDS,
    reuse: bool = False,
    stored_result: Selector | None = None,
) -> Any:
    """Decorates `effect(arguments, context)` so that it runs only with a granted ticket, and at most once per ticket.

    Call the decorated function as `effect(ticket, arguments)`. You can safely repeat the call after any failure.

    Await the call if the effect is an `async def`, or if `swarm` is an AsyncSwarm. An `async def` runs in the caller's
    task, and a cancellation during it counts as an exception. With an AsyncSwarm, a plain function runs in a thread.

    Args:
        swarm: A client with a genesis, and a key that the policy lists as an executor.
        kind: The kind of tickets that the function accepts.
        store: Records which tickets have run: `file_store`, `sqlite_store`, `postgres_store` or `transaction_store`.
        resource: The ticket's resource, or a function that computes it from the arguments.
        cost: Computes the cost from the arguments. A ticket with a lower `cost_max` does not start.
        clock_error: The seconds by which this machine's clock may be behind.
        reuse: If True, a new ticket may run although the store has run its kind and key before.
        stored_result: Selects what the store keeps of a result, and so what a repeated call returns. It must not be an
            `async def`. If it raises, the ticket is still `done`, with a warning and without a stored result.

    The decorated function raises StateError, with the effect's exception as `__cause__`. The code is that of a
    rejected `start`, or one of these:
        NO_EFFECT: The action did not happen.
        FAILED: The effect reported a failure with EffectError.
        RESULT_UNAVAILABLE: The action is done, but the store lacks its result or could not keep it unchanged.
        UNSURE: The effect began, but its outcome is unknown. Inspect the resource and settle the ticket.
        UNREPORTED: The store has the outcome, but the swarm does not. Call again.
        STILL_RUNNING: Another call is running the effect. Call again.
        STORE_FAILED: The store failed, and the ticket stays open. Call again.

    Example:
        @with_ticket(swarm, kind="pay", store=file_store("paid"), cost=lambda payment: payment["cents"])
        def pay(payment, context):
            return bank.transfer(payment["cents"])

        print(pay(ticket, {"cents": 1999})["result"])
    """
    if not swarm.tickets.id:
        raise ValueError("an executor requires `genesis`, and a `key` that the policy lists")
    check_identifier("kind", kind)
    check_identifier("store", store.id)
    check_seconds("clock_error", clock_error)
    check_selector(stored_result)

    client = swarm.blocking if isinstance(swarm, AsyncSwarm) else swarm

    def attempt(
        ticket: Ticket | int | str,
        arguments: object,
        *,
        salt: str | None = None,
        timeout: float = TIMEOUT_SECONDS,
        wait: float | None = None,
    ) -> Attempt:
        wait = timeout if wait is None else wait
        check_seconds("timeout", timeout)
        check_seconds("wait", wait)
        # Copy the arguments, so that the effect gets exactly the value that was checked against the ticket, even if the
        # caller later modifies the original.
        copied = copy_arguments(arguments)
        price = None if cost is None else cost(copied)
        if cost is not None:
            check_cost("cost", price)
        action = Action(kind, resource(copied) if callable(resource) else resource, copied, salt, price)
        access = StoreAccess(store, client.tickets.origin_id, id_of(ticket), timeout, wait)
        key = ticket.get("key", "") if isinstance(ticket, dict) else ""
        return Attempt(client.tickets, access, action, clock_error, reuse is True, key=key, select=stored_result)

    def decorate(effect: Effect) -> TicketedCall | AsyncTicketedCall:
        def call(ticket: Ticket | int | str, arguments: object, **options: Any) -> TicketedResult:
            return require_result(run_blocking(attempt(ticket, arguments, **options).run(effect)))

        async def awaited(ticket: Ticket | int | str, arguments: object, **options: Any) -> TicketedResult:
            running = AsyncCall(client._session.pools.of_store(store.id))
            takes_turns = store.rolls_back and is_async(effect)
            blocking = bridged(running, nestable(effect) if takes_turns else effect)
            return require_result(await running.run(attempt(ticket, arguments, **options).run(blocking, takes_turns)))

        return awaited if is_async(effect) or isinstance(swarm, AsyncSwarm) else call

    return decorate
