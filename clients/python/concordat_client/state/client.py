"""`swarm.state`: keys, leases and locks."""

from __future__ import annotations

import math
import threading
from collections.abc import Callable, Iterator, Sequence
from typing import Any, Literal, cast

from ..answers import Json
from ..steps import run_blocking
from .answers import Change, Deleted, Found, Listed, LockState, Transacted
from .errors import check_reached, refusal
from .leases import Lease, LeaseLike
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
    """The swarm's replicated keys, leases and locks, available as `swarm.state`. It is thread-safe.

    Times are in seconds, and values are strings. `timeout` defaults to 30. With a genesis, the client accepts a
    result or change only if f + 1 members have signed it, and raises UnprovenError otherwise.

    A rejected request raises StateError. After the code UNKNOWN_OUTCOME, a write may have been executed: check
    before you retry.
    """

    def __init__(self, session: Callable[[], Session]) -> None:
        self._session = session

    @property
    def id(self) -> str:
        """This client's id, or "" without a genesis. Only this client can write keys with the prefix `~<id>/`."""
        return self._session().id

    def get(
        self,
        key: str,
        *,
        read: Literal["latest", "any", "proven"] | None = None,
        at_least: int | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Found:
        """Reads a key. Returns the state's `revision`, and the key's `entry` or None if the key does not exist.

        `read` selects the consistency. "latest" is linearizable. "any" trusts one member and may be stale. "proven"
        verifies one member's Merkle proof against the last stable checkpoint, and adds `proof` to the result.

        `at_least` is the oldest acceptable revision. The default of `read` is "latest".

        Example:
            entry = swarm.state.get("config/model")["entry"]
            print(entry["value"] if entry else "not set")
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
        """Returns a page of the keys that start with `prefix`, in byte order.

        `after` is the last key of the previous page. `limit` is at most 1000, which is the default. `read` and
        `at_least` work as in `get`.
        """
        check_name("prefix", prefix, may_be_empty=True)
        if after is not None:
            check_name("after", after)
        limit = KEYS_AT_ONCE_MAX if limit is None else limit
        check_integer("limit", limit, 1, KEYS_AT_ONCE_MAX)
        fields = {"prefix": prefix, "after": after, "limit": limit, "keys_only": bool(keys_only)}
        if _level(read, at_least) == "any":
            return cast(Listed, self._session().read_any("list_keys", fields, at_least or 0, timeout))
        return cast(Listed, self._latest("list", at_least, timeout, **fields))

    def put(
        self,
        key: str,
        value: str,
        *,
        if_revision: int | None = None,
        lease: LeaseLike | int | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> int:
        """Writes a key, and returns the new revision. With `lease`, the key is deleted when that lease ends.

        With `if_revision`, raises StateError CONFLICT unless that is the key's revision, which is 0 for an absent key.

        Example:
            revision = swarm.state.put("config/model", "large")
        """
        return self._put(key, value, if_revision, lease, timeout)

    def create(
        self, key: str, value: str, *, lease: LeaseLike | int | None = None, timeout: float = TIMEOUT_SECONDS
    ) -> int:
        """Writes a key only if it does not exist, and returns the new revision.

        Otherwise raises StateError CONFLICT.
        """
        return self._put(key, value, 0, lease, timeout)

    def update(
        self,
        key: str,
        value: str,
        revision: int,
        *,
        lease: LeaseLike | int | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> int:
        """Writes a key only if its last change was at `revision`, and returns the new revision.

        Otherwise raises CONFLICT.
        """
        check_integer("revision", revision)
        return self._put(key, value, revision, lease, timeout)

    def delete(self, key: str, *, if_revision: int | None = None, timeout: float = TIMEOUT_SECONDS) -> Deleted:
        """Deletes a key. With `if_revision`, raises StateError CONFLICT unless that is the key's revision."""
        return cast(Deleted, self._run("delete", timeout, key=key, if_revision=if_revision))

    def delete_prefix(self, prefix: str, *, timeout: float = TIMEOUT_SECONDS) -> Deleted:
        """Deletes all keys that start with `prefix`, in atomic steps of up to 1000 keys.

        `timeout` applies to each step.
        """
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
        """Atomically runs the steps in `then` if all conditions in `if_` are true, and otherwise the steps in `else_`.

        Example:
            result = swarm.state.txn(
                if_=[{"key": "a", "version": 0}, {"lock": "deploy", "fence": 7}],
                then=[{"op": "put", "key": "a", "value": "1"}],
            )
            print(result["succeeded"])
        """
        return cast(Transacted, self._run("txn", timeout, **{"if": if_, "then": then, "else": else_}))

    def watch(
        self,
        prefix: str = "",
        *,
        after: int | None = None,
        exact: bool = False,
        of: Literal["keys", "locks"] = "keys",
        stop: threading.Event | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Iterator[Change]:
        """Yields every change of the keys (or locks) that start with `prefix`, exactly once and in order.

        With `exact`, it yields only those of the key `prefix` itself.

        The watch starts after the revision `after`, by default the current one. It survives member failures, and
        ends when `stop` is set or the client is closed. Raises StateError COMPACTED if the changes are no longer
        stored, and FUTURE_REVISION if the swarm has not reached `after`.

        Example:
            for change in swarm.state.watch("config/"):
                print(change["kind"], change["key"])
        """
        if not isinstance(exact, bool):
            raise refusal("INVALID_FIELD", "exact: must be True or False")
        check_name("prefix", prefix, may_be_empty=not exact)
        check_choice("of", of, "keys", "locks")
        check_seconds("timeout", timeout)
        if after is None:
            after = self.list(prefix, limit=1, keys_only=True, timeout=timeout)["revision"]
        check_integer("after", after)
        changes = self._changes(of, prefix, after, stop or threading.Event(), timeout)
        # Members watch only prefixes. The client verifies their complete response, and then drops the longer keys.
        return self._session().until_closed(each for each in changes if not exact or each["key"] == prefix)

    def lease(self, ttl: float, *, timeout: float = TIMEOUT_SECONDS) -> Lease:
        """Creates a lease of `ttl` seconds (0.5 to 86400), which the client renews. Leaving a `with` block revokes it.

        Example:
            with swarm.state.lease(10) as lease:
                swarm.state.put("workers/a", "alive", lease=lease)
        """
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
        """Waits for a lock and acquires it. Leaving a `with` block releases it.

        The lock has its own lease of `ttl` seconds, which the client renews. After `wait` seconds (default: no
        limit), raises StateError LOCK_TIMEOUT. A waiter that loses its lease, for example in an outage, queues again
        with a new lease.

        Example:
            with swarm.state.lock("deploy", wait=60) as lock:
                deploy(fence=lock.fence)
        """
        return self.semaphore(name, 1, ttl=ttl, wait=wait, value=value, timeout=timeout)

    def elect(
        self,
        name: str,
        value: str,
        *,
        ttl: float = TTL_SECONDS,
        wait: float | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Held:
        """Waits until this client wins the election `name`.

        An election is a lock, and takes the same options as `lock`. Other clients can read the winner's `value` with
        `holders`.
        """
        return self.semaphore(name, 1, ttl=ttl, wait=wait, value=value, timeout=timeout)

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
        """Acquires one permit of a lock that up to `permits` callers can hold concurrently. Works like `lock`."""
        session = self._session()
        return run_blocking(acquire(session, name, permits, value, ttl, wait, timeout, session.closings))

    def holders(self, name: str, *, timeout: float = TIMEOUT_SECONDS) -> LockState:
        """Returns the holders and waiters of a lock. The read is linearizable."""
        check_name("name", name)
        return cast(LockState, self._run("get_lock", timeout, name=name)["lock"])

    def set_limits(self, /, *, timeout: float = TIMEOUT_SECONDS, **limits: int) -> dict[str, int]:
        """Changes limits, as in `set_limits(keys=10_000)`, and returns all current limits. Requires an operator key."""
        return cast("dict[str, int]", self._run("set_limits", timeout, **limits)["limits"])

    def set_namespace(
        self,
        prefix: str,
        writers: Sequence[str] | None,
        *,
        readers: Sequence[str] | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> int:
        """Allows only the client ids in `writers` to write keys with this prefix, and returns the new revision.

        `writers=None` removes the restriction. Restricted clients can read the keys only if `writers` or `readers`
        lists them; `readers=None` keeps the current readers. Requires an operator key.
        """
        request = {"writers": None, **request_of("set_namespace", prefix=prefix, writers=writers, readers=readers)}
        return cast(int, self._session().run(request, timeout)["revision"])

    def _run(self, op: str, timeout: float, /, **fields: object) -> Any:
        return self._session().run(request_of(op, **fields), timeout)

    def _latest(self, op: str, at_least: int | None, timeout: float, /, **fields: object) -> Any:
        answer = self._run(op, timeout, **fields)
        check_reached(at_least or 0, answer["revision"])
        return answer

    def _put(self, key: str, value: str, if_revision: int | None, lease: LeaseLike | int | None, timeout: float) -> int:
        number = lease.id if isinstance(lease, LeaseLike) else lease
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
        return "latest"
    check_choice("read", read, "latest", "any", *further)
    return read
