"""Ticket stores, in which an executor records the tickets that it has run, so that each effect runs at most once."""

from __future__ import annotations

import abc
import json
from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from typing import Any, Literal, NamedTuple, Protocol, TypedDict, Union, cast

from ..encoding import sha256
from .answers import End, Ticket
from .own_failures import classify_failure
from .record_check import parse_record
from .shared_connection import kept_apart
from .waiting import Calls

# The key of the row in which a built-in store keeps its id.
ID_KEY = "store-id"
# The placeholder in a ticket's row while its effect runs. It is committed only if the effect runs without a
# transaction, or commits the transaction itself.
BEGUN = '"begun"'

# Calls for the same ticket queue here, so that they do not each occupy a connection while waiting for a lock.
_tickets = Calls()


class _OptionalOutcomeFields(TypedDict, total=False):
    result: str
    python_types: str
    reason: str
    run: str
    check: str


class StoredOutcome(_OptionalOutcomeFields):
    """The outcome of an effect, as a store records it. `result` is JSON text, and `python_types` has its types.

    `run` is a unique id for this run of the effect. If the database's acknowledgement of a commit is lost, the
    caller uses the id to recognize the stored outcome as its own. `check` is a hash of the ticket, its action and this
    record, by which a later call detects a damaged or foreign record.
    """

    outcome: End
    cost: int


# What a store has of a ticket: its outcome, an interrupted run, a run in progress, or nothing.
TicketRecord = Union[StoredOutcome, Literal["begun", "running"], None]
# The same after its check, which a "damaged" record has failed.
RunRecord = Union[TicketRecord, Literal["damaged"]]
# The same for a ticket whose effect is not running. None stands for an interrupted run.
EndRecord = Union[StoredOutcome, Literal["damaged"], None]


class Fence(NamedTuple):
    """A ticket's fence number, with the key of the exclusive resource that it applies to."""

    resource: str
    value: int


class StoredGrant(NamedTuple):
    """The key under which a store records a ticket, and the ticket's fence if its resource is exclusive.

    Both `ticket` and the fence's `resource` include the swarm id, so several swarms can share a store.
    """

    ticket: str
    fence: Fence | None = None


class Marker(NamedTuple):
    """A short text that a store keeps for ever, so that it runs an action once also under different tickets."""

    name: str
    text: str


class MarkedGrant(StoredGrant):
    """A grant with the marker to claim before the effect. It still has two items, which a user's store may unpack."""

    marker: Marker


def marker_of(grant: StoredGrant) -> Marker | None:
    return grant.marker if isinstance(grant, MarkedGrant) else None


class StoreMarkers(abc.ABC):
    """The attribute `markers` of a built-in store. Any other store receives its markers through `once`."""

    @abc.abstractmethod
    def read(self, name: str) -> str | None: ...

    @abc.abstractmethod
    def add(self, marker: Marker) -> str | None:
        """Writes a marker durably, unless its name has one. Returns the text that counts."""


STALE_FENCE = StoredOutcome(outcome="no_effect", cost=0, reason="the resource has seen a later ticket")
KEY_TAKEN = StoredOutcome(outcome="no_effect", cost=0, reason="the store has run this key under another ticket")


def stored_grant(swarm_id: str, ticket: Ticket) -> StoredGrant:
    """Returns the storage key and the fence under which a ticket store records a started ticket."""
    swarm = swarm_id[:32]
    fence = Fence(f"{swarm}-{sha256(ticket['resource'].encode()).hex()[:32]}", ticket["fence"] or 0)
    return StoredGrant(f"{swarm}-{ticket['id']}", fence if ticket["exclusive"] else None)


def check_same_store(location: object, opened: str, found: str | None) -> None:
    """Raises OSError if the store's id has changed since it was opened.

    A changed id means that the store was emptied and its ticket records are lost. Continuing could repeat an effect,
    or wrongly report that an effect never happened.
    """
    if found != opened:
        raise OSError(f"{location} is not the store that was opened: its store-id is missing or has changed")


class EffectError(Exception):
    """Raised by an effect to report a known outcome: "no_effect" if nothing happened, or "failed".

    `message` becomes the ticket's public reason. `cost` applies to "failed", and defaults to the cost of a
    successful call. After any other exception, the ticket becomes `unsure`, unless the store rolls the effect back.
    """

    def __init__(self, outcome: Literal["failed", "no_effect"], message: str, cost: int | None = None) -> None:
        if outcome not in ("failed", "no_effect"):
            raise ValueError("outcome: must be failed or no_effect")
        super().__init__(outcome, message, cost)
        self.outcome, self.message, self.cost = outcome, str(message), cost

    def __str__(self) -> str:
        return self.message


class TicketStore(Protocol):
    """The interface of an executor's durable record of tickets. All processes with the same `id` must share the record.

    A store may also have a method `check()` that raises if the store is unavailable. `with_ticket` calls it before
    it starts a ticket, so that an outage does not use up the approval. The optional method `inspect(grant)` returns a
    TicketRecord without writing or waiting.
    """

    @property
    def id(self) -> str:
        """The store's permanent id: 1 to 64 letters, digits or `_ . : -`."""

    @property
    def rolls_back(self) -> bool:
        """True if an exception from `work` undoes everything that `work` did."""

    def once(self, grant: StoredGrant, work: Callable[[Any], StoredOutcome]) -> StoredOutcome | None:
        """Runs `work(transaction)` and stores its outcome, unless the store already has a record of the ticket.

        For a recorded ticket, returns the stored outcome, or None if the work was interrupted. Waits while another
        call runs the same ticket. If the resource has seen a higher fence, stores STALE_FENCE and does not run
        `work`. Exceptions from `work` propagate.
        """


class TicketTable(Protocol):
    """A key-value table of strings in the database that the effect writes to.

    The key column must be the primary key.
    """

    @property
    def id(self) -> str:
        """The database's permanent id. A copy that is used alongside the original needs a different id."""

    def transaction(self) -> AbstractContextManager[Any]:
        """Returns a context manager that commits after its block, and rolls back on an exception.

        If overlapping transactions can share one connection, the context manager must yield that connection or one of
        its cursors. The store then detects the sharing, and runs the transactions one at a time.
        """

    def get(self, transaction: Any, key: str, /) -> str | None:
        """Returns the value of the row with this key, or None."""

    def put(self, transaction: Any, key: str, value: str, /) -> object:
        """Inserts or updates the row, which stays locked until the transaction ends."""


def _claim(table: TicketTable, transaction: Any, marker: Marker) -> str:
    """Writes a marker unless its row exists, and returns the row's text. The transaction must hold its lock."""
    known = table.get(transaction, marker.name)
    if known is None:
        table.put(transaction, marker.name, marker.text)
    return marker.text if known is None else known


class TableMarkers(StoreMarkers):
    def __init__(self, table: TicketTable) -> None:
        self._table = table

    def read(self, name: str) -> str | None:
        with self._table.transaction() as transaction:
            return self._table.get(transaction, name)

    def add(self, marker: Marker) -> str:
        with self._table.transaction() as transaction:
            self._table.put(transaction, f"lock-{marker.name}", "1")
            return _claim(self._table, transaction, marker)


class TicketRows:
    """The database operations of one `once` call. The TypeScript client writes the same rows in the same order."""

    def __init__(self, table: TicketTable, grant: StoredGrant, marks_begun: bool) -> None:
        self._table = table
        self._grant = grant
        self._marks_begun = marks_begun
        self.key = f"ticket-{grant.ticket}"
        # True if the next database error could be caused by another call that has already committed this ticket.
        self._may_have_lost = False

    def once(self, work: Callable[[Any], StoredOutcome]) -> StoredOutcome | None:
        table = self._table
        try:
            with table.transaction() as transaction:
                self.lock(transaction)
                known = table.get(transaction, self.key)
                if known is None:
                    known = self._run(transaction, work)
        except Exception:
            if not self._may_have_lost:
                raise
            # Writing the lock rows can fail because another call has already committed this ticket. This happens if
            # `put` only inserts, or under snapshot isolation. Return that call's outcome, if there is one.
            with table.transaction() as transaction:
                known = table.get(transaction, self.key)
            if known is None:
                raise
        return None if known == BEGUN else cast(StoredOutcome, parse_record(known))

    def lock(self, transaction: Any) -> None:
        """Locks the ticket, its resource and its marker by writing a row for each.

        A read would not lock a row, but a write waits for all other transactions that wrote the same row.
        Afterwards, either reads see the commits of those transactions, or the database aborts this transaction.

        All writes must precede the first read, because some databases take their snapshot at the first read.
        """
        ticket, fence = self._grant
        self._may_have_lost = True
        self._table.put(transaction, f"lock-{ticket}", "1")
        if fence:
            self._table.put(transaction, f"lock-{fence.resource}", str(fence.value))
        if marker := marker_of(self._grant):
            self._table.put(transaction, f"lock-{marker.name}", "1")
        self._may_have_lost = False

    def _run(self, transaction: Any, work: Callable[[Any], StoredOutcome]) -> str:
        table = self._table
        if self._marks_begun:
            table.put(transaction, self.key, BEGUN)
        # Read a row that this transaction wrote. If the row differs after the effect, the effect has rolled the
        # transaction back. This detection does not work if the table buffers its writes.
        own_row = self.key if self._marks_begun else f"lock-{self._grant.ticket}"
        before = table.get(transaction, own_row)
        try:
            text = json.dumps(self.refusal(transaction) or work(transaction))
        except Exception as raised:
            classify_failure(raised, transaction, lambda: table.get(transaction, own_row) == before)
            raise
        if not self._marks_begun and table.get(transaction, self.key) is not None:
            # Another call has stored an outcome despite the lock rows. This happens if the table has no primary key.
            self._may_have_lost = True
            raise RuntimeError("another call has committed this ticket meanwhile: this run is rolled back")
        # If the row changed, the effect rolled the transaction back and then continued. Only some of its writes may be
        # kept, so record the outcome as unknown (BEGUN).
        if table.get(transaction, own_row) != before:
            text = BEGUN
        table.put(transaction, self.key, text)
        return text

    def refusal(self, transaction: Any) -> StoredOutcome | None:
        """Records the fence and claims the marker. Returns the ticket's outcome if either forbids the run."""
        if self._is_stale(transaction):
            return STALE_FENCE
        marker = marker_of(self._grant)
        return KEY_TAKEN if marker and _claim(self._table, transaction, marker) != marker.text else None

    def _is_stale(self, transaction: Any) -> bool:
        fence = self._grant.fence
        if not fence:
            return False
        key = f"fence-{fence.resource}"
        if int(self._table.get(transaction, key) or 0) > fence.value:
            return True
        self._table.put(transaction, key, str(fence.value))
        return False


class TransactionStore:
    """A ticket store on a TicketTable.

    With `marks_begun`, a ticket's row is written before the effect runs, and again afterwards. It is False for
    user-defined tables, whose `put` may be unable to overwrite a row. `keeping_settings` surrounds each effect, and
    undoes its changes to the connection.
    """

    rolls_back = True

    def __init__(
        self,
        table: TicketTable,
        marks_begun: bool,
        keeping_settings: Callable[[Any], AbstractContextManager[Any]] = nullcontext,
    ) -> None:
        self._keeping_settings = keeping_settings
        self.id = table.id
        self.markers = TableMarkers(table)
        self._table = table
        self._marks_begun = marks_begun

    def once(self, grant: StoredGrant, work: Callable[[Any], StoredOutcome]) -> StoredOutcome | None:
        def effect(transaction: Any) -> StoredOutcome:
            with self._keeping_settings(transaction):
                return work(transaction)

        with _tickets.turn((self.id, grant.ticket)):
            return TicketRows(self._table, grant, self._marks_begun).once(effect)

    def check(self) -> None:
        with self._table.transaction() as transaction:
            self._table.get(transaction, ID_KEY)


class _UserTable:
    """A user's table, made safe for a connection that threads share."""

    def __init__(self, table: TicketTable) -> None:
        self.id = table.id
        self._table = table

    def transaction(self) -> AbstractContextManager[Any]:
        return kept_apart(self.id, self._table.transaction)

    def get(self, transaction: Any, key: str) -> str | None:
        return self._table.get(transaction, key)

    def put(self, transaction: Any, key: str, value: str) -> object:
        return self._table.put(transaction, key, value)


def transaction_store(table: TicketTable) -> TicketStore:
    """Returns a ticket store for any transactional database, which you connect by implementing TicketTable.

    The ticket's outcome is stored in the effect's transaction. The effect therefore commits at most once, and the
    store always knows whether it did.
    """
    return TransactionStore(_UserTable(table), marks_begun=False)
