"""`swarm.app(name)`: the calls, queries and watch of one application."""

from __future__ import annotations

import functools
import json
import threading
from collections.abc import Callable, Iterator, Mapping
from types import MappingProxyType
from typing import Any, Generic, TypeVar

from ..state.answers import Change
from ..state.client import State
from ..state.requests import TIMEOUT_SECONDS, check_name, request_of
from ..state.session import Session
from .answers import AppChange
from .keyed_call import call_with_key
from .requests import checked_name, input_text, run

T = TypeVar("T")

NO_INPUT: Mapping[str, object] = MappingProxyType({})


class Functions(Generic[T]):
    """An application's functions as methods."""

    def __init__(self, invoke: Callable[..., T]) -> None:
        self._invoke = invoke

    def __getattr__(self, name: str) -> Callable[..., T]:
        # `copy` and notebooks call methods such as `__deepcopy__` and `_repr_html_`, which must not send a request.
        if name.startswith("_"):
            raise AttributeError(f"{name} starts with _: pass the name to `call` or `query`")
        return functools.partial(self._invoke, name)


class App:
    """One application. The input of a function is a JSON value, and `{}` by default.

    A function that throws or exceeds a limit changes nothing, and raises StateError APP_ERROR or APP_LIMIT. After
    UNKNOWN_OUTCOME, a call may have been executed once: repeat it only if it has an `idempotency_key`.

    Example:
        counter = swarm.app("counter")
        print(counter.calls.add({"by": 2}), counter.query("total"))
    """

    def __init__(self, session: Callable[[], Session], name: str) -> None:
        self._session = session
        self.name = checked_name("app", name)
        self.calls = Functions(self.call)
        self.queries = Functions(self.query)

    def call(
        self,
        function: str,
        input: object = NO_INPUT,
        *,
        idempotency_key: str | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Any:
        """Runs a call, and returns its result.

        For 24 hours, the same client's repeat with the same `idempotency_key` returns the first result, so the client
        retries by itself until the timeout. Another function or input gives KEY_REUSED.
        """
        return self._invoke("call_app", function, input, timeout, idempotency_key)

    def query(self, function: str, input: object = NO_INPUT, *, timeout: float = TIMEOUT_SECONDS) -> Any:
        """Runs a query, and returns its result. The read is linearizable."""
        return self._invoke("query_app", function, input, timeout)

    def watch(
        self,
        prefix: str = "",
        *,
        after: int | None = None,
        exact: bool = False,
        stop: threading.Event | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Iterator[AppChange]:
        """Yields every change of the application's keys that start with `prefix`. It works like `State.watch`."""
        check_name("prefix", prefix, may_be_empty=not exact)
        root = f"~app/{self.name}/"
        changes = State(self._session).watch(root + prefix, after=after, exact=exact, stop=stop, timeout=timeout)
        return _converted(root, changes)

    def _invoke(self, op: str, function: str, value: object, timeout: float, key: str | None = None) -> Any:
        fields = {"app": self.name, "function": checked_name("function", function), "input": input_text(value)}
        if key is None:
            return json.loads(run(self._session(), op, timeout, **fields)["output"])
        check_name("idempotency_key", key)
        request = request_of(op, **fields, idempotency_key=key)
        return json.loads(call_with_key(self._session(), request, timeout)["output"])


def _converted(root: str, changes: Iterator[Change]) -> Iterator[AppChange]:
    for change in changes:
        is_put = change["kind"] == "put"
        try:
            value = json.loads(change["value"]) if is_put else None
        except ValueError:
            # An operator can write any text to these keys while the name is not deployed.
            continue
        key = change["key"].removeprefix(root)
        yield AppChange(revision=change["revision"], kind="put" if is_put else "delete", key=key, value=value)
