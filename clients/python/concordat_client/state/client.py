"""`swarm.state`: keys, leases and locks."""

from __future__ import annotations

import math
import threading
from collections.abc import Callable, Iterator, Sequence
from typing import Any, Literal, cast

from ..answers import Json
from .answers import Change, Deleted, Found, Listed, LockState, Transacted
from .errors import check_reached
from .leases import Lease
from .locks import Held, acquire
from .requests import (
    KEYS_AT_ONCE_MAX,
    TIMEOUT_SECONDS,
    check_choice,
    check_integer,
    check_name,
    check_seconds,
    request_of,
)
from .session import Session

TTL_SECONDS = 10.0


class State:
    """The state that a swarm shares. Threads may share this too. Times are seconds, values are text.

    A refusal raises a StateError. After its code UNKNOWN_OUTCOME a write may or may not be executed: look before you
    repeat it. With a genesis, results and changes count only when f + 1 members have signed them.
    """

    def __init__(self, session: Callable[[], Session]) -> None:
        self._session = session

    @property
    def id(self) -> str:
        """This client's: only it writes below `~<id>/`. Empty without a genesis."""
        return self._session().id

    def get(
        self,
        key: str,
        *,
        read: Literal["latest", "any", "proven"] | None = None,
        at_least: int | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Found:
        """`latest` is linearizable; `any` is one member's word; `proven` is as old as a checkpoint, and has `proof`.

        `at_least` is the oldest revision that will do. The default is `any` with it, and `latest` without.
        """
        check_name("key", key)
        level = _level(read, at_least, "proven")
        if level == "proven":
            return self._session().read_proven(key, at_least or 0, timeout)
        if level == "any":
            return cast(Found, self._session().read_any("get_key", {"key": key}, at_least or 0, timeout))
        return cast(Found, self._latest("get", at_least, timeout, key=key))

    def list(
        self,
        prefix: str = "",
        *,
        after: str | None = None,
        limit: int | None = None,
        keys_only: bool = False,
        read: Literal["latest", "any"] | None = None,
        at_least: int | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Listed:
        """A page of the keys below a prefix, in the order of their bytes. `after`: the last key of the page before."""
        check_name("prefix", prefix, may_be_empty=True)
        if after is not None:
            check_name("after", after)
        limit = KEYS_AT_ONCE_MAX if limit is None else limit
        check_integer("limit", limit, 1, KEYS_AT_ONCE_MAX)
        fields = {"prefix": prefix, "after": after, "limit": limit, "keys_only": bool(keys_only)}
        if _level(read, at_least) == "any":
            return cast(Listed, self._session().read_any("list_keys", fields, at_least or 0, timeout))
        return cast(Listed, self._latest("list", at_least, timeout, **fields))

    def put(self, key: str, value: str, *, lease: Lease | int | None = None, timeout: float = TIMEOUT_SECONDS) -> int:
        """Gives the new revision. With `lease`, the key goes when that ends."""
        return self._put(key, value, None, lease, timeout)

    def create(
        self, key: str, value: str, *, lease: Lease | int | None = None, timeout: float = TIMEOUT_SECONDS
    ) -> int:
        """Only if the key is absent; else CONFLICT."""
        return self._put(key, value, 0, lease, timeout)

    def update(
        self, key: str, value: str, revision: int, *, lease: Lease | int | None = None, timeout: float = TIMEOUT_SECONDS
    ) -> int:
        """Only if the key has that revision; else CONFLICT."""
        check_integer("revision", revision)
        return self._put(key, value, revision, lease, timeout)

    def delete(self, key: str, *, if_revision: int | None = None, timeout: float = TIMEOUT_SECONDS) -> Deleted:
        return cast(Deleted, self._run("delete", timeout, key=key, if_revision=if_revision))

    def delete_prefix(self, prefix: str, *, timeout: float = TIMEOUT_SECONDS) -> Deleted:
        """Up to 1000 keys at one revision, and again until none is left. `timeout` is for each of these steps."""
        deleted = 0
        while True:
            step = self._run("delete_prefix", timeout, prefix=prefix)
            deleted += step["deleted"]
            if not step["more"]:
                return Deleted(revision=step["revision"], deleted=deleted)

    def txn(
        self,
        if_: Sequence[Json] = (),
        then: Sequence[Json] = (),
        else_: Sequence[Json] = (),
        *,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Transacted:
        """Runs `then` if all of `if_` holds, else `else_`, at one revision.

        txn([{"key": "a", "version": 0}, {"lock": "deploy", "fence": 7}], [{"op": "put", "key": "a", "value": "1"}])
        """
        return cast(Transacted, self._run("txn", timeout, **{"if": if_, "then": then, "else": else_}))

    def watch(
        self,
        prefix: str = "",
        *,
        after: int | None = None,
        of: Literal["keys", "locks"] = "keys",
        stop: threading.Event | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Iterator[Change]:
        """Every change below a prefix after a revision, once and in order; by default from this call on.

        It goes on when members fail, and ends at `stop` or `close`. Raises COMPACTED where changes are kept no more,
        and FUTURE_REVISION where the swarm has not reached `after`.
        """
        check_name("prefix", prefix, may_be_empty=True)
        check_choice("of", of, "keys", "locks")
        check_seconds("timeout", timeout)
        if after is None:
            after = self.list(prefix, limit=1, keys_only=True, timeout=timeout)["revision"]
        check_integer("after", after)
        return self._session().until_closed(self._changes(of, prefix, after, stop or threading.Event(), timeout))

    def lease(self, ttl: float, *, timeout: float = TIMEOUT_SECONDS) -> Lease:
        """A lease that this client renews. A `with` block revokes it."""
        check_seconds("timeout", timeout)
        return self._session().leases.grant(ttl, timeout)

    def lock(
        self,
        name: str,
        *,
        ttl: float = TTL_SECONDS,
        wait: float | None = None,
        value: str = "",
        timeout: float = TIMEOUT_SECONDS,
    ) -> Held:
        """Waits for the lock, by default for ever; after `wait` raises LOCK_TIMEOUT. A `with` block releases it.

        A waiter that loses its lease, as in an outage, queues again with a new one.
        """
        return acquire(self._session(), name, 1, value, ttl, wait, timeout)

    def elect(
        self,
        name: str,
        value: str,
        *,
        ttl: float = TTL_SECONDS,
        wait: float | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Held:
        """Waits until this client leads. Others find `value` in `holders(name)`."""
        return acquire(self._session(), name, 1, value, ttl, wait, timeout)

    def semaphore(
        self,
        name: str,
        permits: int,
        *,
        ttl: float = TTL_SECONDS,
        wait: float | None = None,
        value: str = "",
        timeout: float = TIMEOUT_SECONDS,
    ) -> Held:
        """A lock that `permits` callers hold at one time."""
        return acquire(self._session(), name, permits, value, ttl, wait, timeout)

    def holders(self, name: str, *, timeout: float = TIMEOUT_SECONDS) -> LockState:
        """Who holds a lock, and who waits. Linearizable."""
        check_name("name", name)
        return cast(LockState, self._run("get_lock", timeout, name=name)["lock"])

    def set_limits(self, *, timeout: float = TIMEOUT_SECONDS, **limits: int) -> dict[str, int]:
        """For operators: `set_limits(keys=10_000)`. Gives all limits as they are now."""
        return cast("dict[str, int]", self._run("set_limits", timeout, **limits)["limits"])

    def set_namespace(self, prefix: str, writers: Sequence[str] | None, *, timeout: float = TIMEOUT_SECONDS) -> int:
        """For operators: only the clients with these ids write below the prefix; None opens it. Gives the revision."""
        request = {"writers": None, **request_of("set_namespace", prefix=prefix, writers=writers)}
        return cast(int, self._session().run(request, timeout)["revision"])

    def _run(self, op: str, timeout: float, /, **fields: object) -> Any:
        return self._session().run(request_of(op, **fields), timeout)

    def _latest(self, op: str, at_least: int | None, timeout: float, /, **fields: object) -> Any:
        answer = self._run(op, timeout, **fields)
        check_reached(at_least or 0, answer["revision"])
        return answer

    def _put(self, key: str, value: str, if_revision: int | None, lease: Lease | int | None, timeout: float) -> int:
        number = lease.id if isinstance(lease, Lease) else lease
        return cast(
            int, self._run("put", timeout, key=key, value=value, if_revision=if_revision, lease=number)["revision"]
        )

    def _changes(self, of: str, prefix: str, after: int, stop: threading.Event, timeout: float) -> Iterator[Change]:
        while not stop.is_set():
            after, changes = self._session().poll(of, prefix, after, math.inf, timeout)
            yield from changes


def _level(read: str | None, at_least: int | None, *further: str) -> str:
    if at_least is not None:
        check_integer("at_least", at_least)
    if read is None:
        return "latest" if at_least is None else "any"
    check_choice("read", read, "latest", "any", *further)
    return read
