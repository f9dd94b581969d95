"""The decorator `require_approval`."""

from __future__ import annotations

import functools
import inspect
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, Protocol, TypeVar, overload

from ..actions.action_call import Caller
from ..actions.earlier_runs import inside_action
from ..aio.call import AsyncCall
from ..pools import SETUP
from ..steps import Steps, run_blocking
from ..tickets.answers import Ticket
from ..tickets.attempt import TicketedResult
from ..tickets.effects import bridged, is_async
from ..tickets.ended_ticket import require_result
from .approval_swarm import ApprovalSwarm
from .function_identity import function_caller
from .invocation import Invocation
from .options import ApprovalOptions, check_identified, check_options, fixed_purpose, omitted_names
from .recent_calls import check_same_callee

if TYPE_CHECKING:
    from typing_extensions import Concatenate, ParamSpec, Unpack

    P = ParamSpec("P")
    Q = ParamSpec("Q")
    R = TypeVar("R")
    R_co = TypeVar("R_co", covariant=True)

    class ProtectedFunction(Protocol[P, R_co]):
        """The type of a function that `require_approval` decorates."""

        __name__: str

        def __call__(self, *args: P.args, **kwargs: P.kwargs) -> R_co: ...
        def run(self, *args: P.args, **kwargs: P.kwargs) -> Any: ...
        def request(self, *args: P.args, **kwargs: P.kwargs) -> Any: ...
        def with_options(self, **options: Unpack[ApprovalOptions]) -> ProtectedFunction[P, R_co]: ...
        @overload
        def __get__(self, instance: None, owner: type, /) -> ProtectedFunction[P, R_co]: ...
        @overload
        def __get__(self: Callable[Concatenate[Any, Q], R], instance: object, owner: type, /) -> Callable[Q, R]: ...


Function = Callable[..., object]


def _check_function(function: Function) -> None:
    if isinstance(function, (staticmethod, classmethod)):
        raise TypeError(f"put @{type(function).__name__} above @require_approval")
    if not callable(function):
        raise TypeError('require_approval takes a function, and options by name: @require_approval(kind="pay")')
    if not is_async(function) and inspect.iscoroutinefunction(inspect.unwrap(function)):
        raise TypeError("another decorator hides an `async def`: put @require_approval directly above the `async def`")


def _connect(call: Invocation, options: ApprovalOptions) -> ApprovalSwarm:
    check_identified(call.action.kind, options)
    swarm = ApprovalSwarm(options)
    check_same_callee(swarm.tickets.swarm_id, call, options)
    return swarm


def _request(call: Invocation, options: ApprovalOptions, _: Function) -> Steps[Ticket]:
    if options.get("repeat"):
        raise TypeError("request: with `repeat=True`, no later call could use the ticket; set `key` instead")
    return (yield from _connect(call, options).request(call.action))


def _run(call: Invocation, options: ApprovalOptions, effect: Function) -> Steps[TicketedResult]:
    swarm = _connect(call, options)
    return (yield from swarm.run(call.action, lambda: call.apply(effect), options.get("stored_result")))


def _result_of(call: Invocation, options: ApprovalOptions, effect: Function) -> Steps[object]:
    return require_result((yield from _run(call, options, effect)))["result"]


def _protect(function: Function, options: ApprovalOptions, known: Caller | None = None) -> Any:
    _check_function(function)
    kind = options.get("kind") or str(getattr(function, "__name__", ""))
    if isinstance(name := options.get("context"), str) and name in inspect.signature(function).parameters:
        raise TypeError(f"context: {name} is also a parameter: leave that out with `omit`, or pass the context's path")
    check_options(kind, options)
    for name in omitted_names(options):
        if name not in inspect.signature(function).parameters:
            raise TypeError(f"omit: the function has no parameter named {name}")
    purpose = fixed_purpose(options)
    caller = None if options.get("kind") else known or function_caller(f"function {kind}", function, purpose)

    def entry(steps_of: Callable[[Invocation, ApprovalOptions, Function], Steps[object]]) -> Any:
        def blocking(*args: Any, **kwargs: Any) -> object:
            call = Invocation(function, kind, options, args, kwargs, caller)
            with inside_action(kind, call.action.key):
                return run_blocking(steps_of(call, options, function))

        async def awaited(*args: Any, **kwargs: Any) -> object:
            call = Invocation(function, kind, options, args, kwargs, caller)
            with inside_action(kind, call.action.key):
                running = AsyncCall(SETUP)
                return await running.run(steps_of(call, options, bridged(running, function)))

        return awaited if is_async(function) else blocking

    def with_options(**changed: Unpack[ApprovalOptions]) -> Any:
        # As in TypeScript, None keeps an option, so that forwarding an unset option cannot remove `key` or `cost`.
        given = {name: value for name, value in changed.items() if value is not None}
        replaced = {"key": None, "repeat": None} if "key" in given or given.get("repeat") else {}
        if "swarm" in given or "context" in given:
            replaced.update(swarm=None, context=None)
        merged: Any = {**options, **replaced, **given}
        return _protect(function, merged, caller)

    protected: Any = functools.wraps(function)(entry(_result_of))
    protected.run = entry(_run)
    protected.request = entry(_request)
    protected.with_options = with_options
    return protected


@overload
def require_approval(function: Callable[P, R], /, **options: Unpack[ApprovalOptions]) -> ProtectedFunction[P, R]: ...


@overload
def require_approval(**options: Unpack[ApprovalOptions]) -> Callable[[Callable[P, R]], ProtectedFunction[P, R]]: ...


def require_approval(function: Function | None = None, /, **options: Unpack[ApprovalOptions]) -> Any:
    """Decorates a `def` or `async def` so that each call waits for approval, and then runs at most once.

    Approvers see the parameters by name, except a method's `self` or `cls`. Arguments and results can be JSON, Decimal,
    dates, UUID, enums, dataclasses and pydantic models. After a restart, the same call finds the same ticket. `key`,
    `cost`, `resource` and `purpose` are values, or functions with the parameters of the decorated function.

    Args:
        kind: The kind of ticket, which selects the policy. Each function needs its own. Default: the function's name.
            Its tickets are then bound to its source text, and another version of the function cannot use them.
        key: The idempotency key. The function runs at most once per key. A call needs `key` or `repeat`.
        repeat: If True, each call is a new action with its own approval. It excludes `key`. If False, all calls with
            equal arguments are one action, and later ones return the stored result.
        reuse: If True, the function may run again for a key that the swarm has forgotten. By default, the store
            refuses that.
        omit: The names of parameters to leave out of the ticket, such as a framework's context. `key` or a
            `resource` function must then name the user, unless `repeat` is True.
        cost: The integer to charge to the policy's budget. Count money in cents. A budget requires it, unless the
            policy has `cost_from`.
        resource: The object that the action affects, such as an account.
        purpose: An explanation for the approvers.
        again: A rejected ticket. An identical call then goes to the approvers again.
        context: The name or path of the swarm's context. Default: CONCORDAT_CONTEXT, or the swarm that `concordat up`
            runs in the working directory. On a local swarm, a key and a policy are created if necessary.
        swarm: In place of `context`, a client with a genesis and a permanent key, or a local swarm's directory.
        store: The directory, `file_store` or `postgres_store` that records the runs. Default: a directory in the local
            swarm's directory, or else `~/.local/state/concordat/tickets`.
        stored_result: Selects what the store keeps of a result, and so what a repeated call returns. It must not be an
            `async def`. If it raises, the ticket is still `done`, with a warning and without a stored result.
        wait: The seconds to wait. Default: no limit. With 0, the call only checks.
        timeout: The seconds for each request to the swarm. Default: 30.
        on_waiting: Receives each ticket that waits for votes. The default prints how to vote on standard error.

    The decorated function also has `request(...)`, which only waits and returns the ticket, `run(...)`, which returns
    a TicketedResult, and `with_options(...)`. For a method, call them on the class: `Bank.pay.run(bank, 17)`.

    A call raises StateError: REJECTED, STILL_WAITING after `wait`, or UNSURE if the function raised an exception or
    was interrupted. To report a known outcome, the function raises EffectError. If the action is done but the store
    lacks its result, a call raises RESULT_UNAVAILABLE, and `run` reports that.

    Example:
        @require_approval(kind="pay", key=lambda invoice, _: f"invoice-{invoice}", cost=lambda _, cents: cents)
        async def pay(invoice, cents):
            return await bank.transfer(invoice, cents)
    """
    return functools.partial(_protect, options=options) if function is None else _protect(function, options)
