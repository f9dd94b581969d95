"""Keeps the transactions of a user's table apart if threads share its connection.

There, one thread's commit or rollback would end the transaction of another. Transactions overlap until two of them meet
on one connection. The second then starts again, and from then on they take turns.
"""

from __future__ import annotations

import contextlib
import os
import threading
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager
from typing import Any

Begin = Callable[[], AbstractContextManager[Any]]


class _StartAgainError(Exception):
    """Rolls back a transaction that has done nothing yet."""


class _Transactions:
    """The open transactions of one store."""

    def __init__(self) -> None:
        self._changed = threading.Condition()
        self._is_shared = False
        # By thread: the connection that it uses, or None while that is not known.
        self._open: dict[int, object] = {}

    @contextlib.contextmanager
    def run(self, begin: Begin) -> Iterator[Any]:
        if threading.get_ident() in self._open:
            # An effect that calls its own store must not wait for itself.
            with begin() as transaction:
                yield transaction
            return
        has_begun = False
        while not has_begun:
            with contextlib.suppress(_StartAgainError), self._admitted() as is_alone, begin() as transaction:
                if not is_alone:
                    self._claim(getattr(transaction, "connection", transaction))
                has_begun = True
                yield transaction

    @contextlib.contextmanager
    def _admitted(self) -> Iterator[bool]:
        """Registers this thread for the time of the block, which is told whether transactions take turns."""
        thread = threading.get_ident()
        with self._changed:
            self._changed.wait_for(lambda: not (self._is_shared and self._open))
            self._open[thread] = None
            is_alone = self._is_shared
        try:
            yield is_alone
        finally:
            with self._changed:
                del self._open[thread]
                self._changed.notify_all()

    def _claim(self, connection: object) -> None:
        def is_free() -> bool:
            # Without a value, as where an ORM finds the transaction by itself, nothing tells connections apart.
            return connection is None or all(each is not connection for each in self._open.values())

        with self._changed:
            if is_free() and not self._is_shared:
                self._open[threading.get_ident()] = connection
                return
            self._is_shared = True
            # The rollback that follows this error must not come before the other transaction's end.
            self._changed.wait_for(is_free)
        raise _StartAgainError


# By the id of the store, as a program may make a store for each call.
_stores: dict[str, _Transactions] = {}

if hasattr(os, "register_at_fork"):
    # The threads of these transactions do not exist in a forked process.
    os.register_at_fork(after_in_child=_stores.clear)


def kept_apart(store_id: str, begin: Begin) -> AbstractContextManager[Any]:
    """The transaction of `begin`, made safe for a connection that overlapping calls share."""
    return _stores.setdefault(store_id, _Transactions()).run(begin)
