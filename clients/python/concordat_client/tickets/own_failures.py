"""Tells a transient failure of the store's transaction from the other errors that an effect raises.

A code or message is no evidence, because a bank or another database sends the same ones. Either the driver raised the
error on the transaction's connection, or it is a database error and the transaction was aborted.
"""

from __future__ import annotations

import contextlib
import traceback
from collections.abc import Callable

from .database_errors import causes_of, is_transient_in_database, is_write_forbidden

_MARK = "_concordat_is_own_failure"


def _package_of(module: str) -> str:
    return module.partition(".")[0]


def _was_raised_on(transaction: object, error: BaseException) -> bool:
    """psycopg2 names the cursor in its errors. Drivers written in Python have it in their frames of the traceback."""
    users = [getattr(error, "cursor", None)] + [
        frame.f_locals.get("self")
        for frame, _ in traceback.walk_tb(error.__traceback__)
        if _package_of(frame.f_globals.get("__name__", "")) == _package_of(type(error).__module__)
    ]
    cursors = [each for each in users if hasattr(each, "execute")]
    return transaction is not None and any(
        each is transaction or getattr(each, "connection", None) is transaction for each in cursors
    )


def classify_failure(error: Exception, transaction: object, is_intact: Callable[[], bool]) -> None:
    """Classifies an effect's error for `is_own_failure`. Call it before the transaction is rolled back."""
    # The store has already written in this transaction, so only the effect can have made it read-only.
    is_own = is_transient_in_database(error) and not is_write_forbidden(error)
    if is_own and not any(_was_raised_on(transaction, each) for each in causes_of(error)):
        # An aborted transaction makes `is_intact` return False or raise.
        with contextlib.suppress(Exception):
            is_own = not is_intact()
    vars(error)[_MARK] = is_own


def is_own_failure(error: Exception) -> bool:
    """Returns whether an effect raised this error because the store's own transaction had a transient failure."""
    return vars(error).get(_MARK) is True
