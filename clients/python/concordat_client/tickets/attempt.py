"""One attempt to run an effect: starts the ticket, runs the effect through the store, and reports the outcome."""

from __future__ import annotations

import contextlib
import copy
import functools
import logging
import time
import uuid
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

from .. import moment
from ..aio.call import Interrupted
from ..errors import SwarmError, VerificationError
from ..pools import UNLIMITED
from ..state.errors import StateError
from ..steps import Steps, Switch
from .action_markers import ActionMarkers
from .answers import Ticket, TicketReceipt
from .arguments import action_digest
from .client import Tickets
from .database_errors import is_constraint_violation, is_transient, is_value_too_long, is_write_forbidden
from .effects import effect_turn
from .ended_ticket import DAMAGED as DAMAGED
from .ended_ticket import TicketedResult as TicketedResult
from .ended_ticket import result_of_earlier, result_of_stored, ticket_error
from .ended_ticket import result_of_ended as result_of_ended
from .lazy_results import completed
from .outcomes import Selector, done, failed, no_effect, without_result
from .own_failures import is_own_failure
from .receipts import grant_error
from .store_access import StoreAccess, store_failed
from .store_upkeep import StoreUpkeep
from .stores import KEY_TAKEN, EffectError, EndRecord, Marker, RunRecord, StoredOutcome

# The reason that the ticket records if the effect raises. A fixed text is used because the reason is public, and the
# exception's message could contain a secret.
THREW = "the effect threw an error"
INTERRUPTED = "the call was cancelled during the effect"
SETTLED = "the ticket was settled before its effect began"
LEFT_TRANSACTION = "the effect ended its transaction itself"
# The maximum number of attempts if the transaction fails with an unrecognized error after the effect has returned. The
# commit may have succeeded with only its acknowledgement lost. In that case, the next attempt finds the stored outcome.
UNKNOWN_FAILURES_MAX = 3

_log = logging.getLogger("concordat_client")


class EffectContext:
    """The second argument of an effect.

    `ticket` is the started ticket. `receipt` is its signed form, which a resource can verify with `verify_grant`.
    `transaction` is the store's open transaction, or None if the store has none.
    """

    def __init__(self, receipt: TicketReceipt, transaction: Any, cost: int | None) -> None:
        self.ticket, self.receipt, self.transaction, self.cost = receipt["ticket"], receipt, transaction, cost

    def charge(self, cost: int) -> None:
        """Reports the action's actual cost, an integer from 0 to the ticket's `cost_max`.

        A fraction is rounded up, and any other invalid value is charged as `cost_max`. In either case, the call's
        result contains a `warning`. A ticket with `cost_from` is always charged in full.
        """
        self.cost = cost


Effect = Callable[[Any, EffectContext], object]


class Action(NamedTuple):
    kind: str
    resource: str
    arguments: object
    salt: str | None
    cost: int | None


class _Run(NamedTuple):
    """A completed run of the effect, with the outcome that was passed to the store."""

    stored: StoredOutcome
    value: object = None


def _reason_of(raised: Exception) -> str:
    return INTERRUPTED if isinstance(raised, Interrupted) else THREW


class Attempt:
    """One call of a function that `with_ticket` decorates."""

    def __init__(
        self,
        tickets: Tickets,
        access: StoreAccess,
        action: Action,
        clock_error: float,
        reuse: bool = False,
        prunes: bool = False,
        key: str = "",
        select: Selector | None = None,
    ) -> None:
        """`key` is the ticket's key, or empty if the caller has passed only an id."""
        self._key = key
        self._select = select
        self._markers = ActionMarkers(tickets, access, reuse)
        self._upkeep = StoreUpkeep(tickets, access, prunes)
        # The marker that this call's ticket claims before its effect.
        self._marker: Marker | None = None
        self._tickets = tickets
        self._access = access
        self._store = access.store
        self._action = action
        self._clock_error = clock_error
        self._digest = action_digest(action.kind, action.resource, action.arguments, action.salt)
        self._has_run = False
        # True if the effect has run in the latest transaction.
        self._has_just_run = False
        # `_own` is the last completed run of the effect in this call. `_raised` is the exception that the last run
        # raised, if any.
        self._own: _Run | None = None
        self._raised: Exception | None = None
        # The error with which the store rejected the result as too long.
        self._too_long: Exception | None = None
        self._unknown_failures = 0
        self._has_store_failed = False

    def run(self, effect: Effect, takes_turns: bool = False) -> Steps[TicketedResult]:
        with self._tickets._session().running.tracked():
            return (yield from self._run(effect, takes_turns))

    def _run(self, effect: Effect, takes_turns: bool) -> Steps[TicketedResult]:
        access = self._access
        pool = self._tickets._session().pools.of_store(self._store.id)
        yield Switch(pool)
        access.check()
        # A cancelled call ends here at the latest, or else continues until it has reported the ticket's outcome.
        yield Switch(pool)
        asked = moment.now()
        try:
            ticket = self._tickets.start(
                access.number, **self._action._asdict(), store=self._store.id, timeout=access.timeout
            )
        except StateError as refused:
            # Members return a partial ticket only if it has run this call's action.
            if refused.ticket and "partial" in refused.ticket:
                yield Switch(UNLIMITED, is_required=True)
                return self._repeat_partial({**refused.ticket, "key": self._key})
            if refused.ticket is None or refused.code == "ARGUMENTS_DIFFER" or not self._is_own(refused.ticket):
                raise
            if refused.ticket["state"] in ("done", "failed", "no_effect"):
                yield Switch(UNLIMITED, is_required=True)
                return self._repeat(refused.ticket)
            if refused.ticket["store"] != self._store.id:
                raise
            # The ticket was started earlier with this store, but members no longer allow it to run. Store the outcome
            # `no_effect`, so that the effect can never run later. If the store already has a record of the ticket, that
            # record is kept.
            ticket = refused.ticket
            use_store = functools.partial(self._keep, ticket, no_effect(refused.message))
        else:
            receipt = self._tickets.receipt(ticket, timeout=access.timeout)
            use_store = functools.partial(self._run_once, effect, ticket, receipt, asked, takes_turns)
        # The effect may call other effects, so it must not occupy a thread that they need.
        yield Switch(UNLIMITED, is_required=True)
        stored = use_store()
        yield Switch(pool, is_required=True)
        return self._report(ticket, stored)

    def _run_once(
        self, effect: Effect, ticket: Ticket, receipt: TicketReceipt, asked: moment.Moment, takes_turns: bool
    ) -> EndRecord:
        access = self._access

        def work(transaction: Any) -> StoredOutcome:
            with effect_turn(self._store.id, access.timeout) if takes_turns else contextlib.nullcontext():
                return self._act(effect, receipt, transaction, asked)

        self._marker, earlier = self._markers.claim(ticket)
        if earlier:
            return self._keep(ticket, KEY_TAKEN)
        try:
            stored = access.once(ticket, work, self._should_retry, self._marker)
        except Exception as raised:
            if not self._has_run or access.has_timed_out:
                raise
            return self._recover(ticket, raised)
        # A user's own store may change the record that this call has just passed to it.
        return self._own.stored if stored == "damaged" and self._has_just_run and self._own else stored

    def _is_own(self, ticket: Ticket) -> bool:
        return (ticket["executor"], ticket["digest"]) == (self._tickets.id, self._digest)

    def _repeat_partial(self, ticket: Ticket) -> TicketedResult:
        """The swarm has no digest of the result, so only the record's check verifies it, and that covers the key."""
        record = self._access.inspect(ticket) if ticket["key"] else None
        return result_of_ended(ticket, None if isinstance(record, dict) and "check" not in record else record)

    def _repeat(self, ticket: Ticket) -> TicketedResult:
        """Handles a ticket whose outcome the swarm already has."""
        record = self._record_of_ended(ticket)
        if earlier := self._earlier_result(ticket, ticket["reason"]):
            return earlier
        self._upkeep.after_repeat(ticket)
        return result_of_ended(ticket, record)

    def _earlier_result(self, ticket: Ticket, reason: str) -> TicketedResult | None:
        """Returns the outcome of the run because of which the store has refused a ticket."""
        earlier = self._markers.last_run(ticket) if reason == KEY_TAKEN["reason"] else None
        return result_of_earlier(earlier, earlier.is_own) if earlier else None

    def _record_of_ended(self, ticket: Ticket) -> RunRecord:
        if ticket["store"] != self._store.id or self._access.inspect(ticket) == "running":
            return None
        # If the store has no record, write one, so that a stalled call cannot run the effect of a settled ticket.
        return self._keep(ticket, no_effect(SETTLED))

    def _keep(self, ticket: Ticket, stored: StoredOutcome) -> EndRecord:
        """Stores the outcome, unless the store already has a record of the ticket."""
        # A rollback has removed the marker, which an action that has failed needs.
        marker = self._marker if stored["outcome"] == "failed" else None
        return self._access.once(ticket, lambda _: stored, marker=marker)

    def _act(self, effect: Effect, receipt: TicketReceipt, transaction: Any, asked: moment.Moment) -> StoredOutcome:
        """Checks that the ticket is still valid, and runs the effect.

        This happens inside the store's `once`, after any wait for locks, so the ticket cannot expire during such a
        wait unnoticed.
        """
        action, ticket = self._action, receipt["ticket"]
        # Estimate the current time in two ways and use the later one: the local clock, and the ticket's start time plus
        # the elapsed time. The receipt then expires on time even if the local clock is slow.
        now = max(time.time(), (ticket["started_at"] or 0) / 1000 + asked.age)
        reason = grant_error(
            ticket,
            executor=self._tickets.id,
            kind=action.kind,
            resource=action.resource,
            digest=self._digest,
            cost=action.cost or 0,
            latest=now + self._clock_error,
        )
        if reason is not None:
            return no_effect(reason)
        context = EffectContext(receipt, transaction, self._default_cost(ticket))
        self._has_run = self._has_just_run = True
        self._own = self._raised = None
        try:
            # Each run gets its own copy: a run that was rolled back may have changed its arguments.
            value = completed(effect(copy.deepcopy(action.arguments), context))
        except Exception as raised:
            self._raised = raised
            if self._store.rolls_back or not isinstance(raised, EffectError):
                raise
            self._own = _Run(self._end_after(raised, ticket))
            return self._own.stored
        stored = done(value, context.cost, ticket, self._select)
        if self._store.rolls_back:
            stored["run"] = str(uuid.uuid4())
        self._own = _Run(stored if self._too_long is None else without_result(stored, self._too_long), value)
        return self._own.stored

    def _default_cost(self, ticket: Ticket) -> int:
        return ticket["cost_max"] if self._action.cost is None else self._action.cost

    def _should_retry(self, raised: Exception) -> bool:
        """Returns whether to retry a transaction that failed with `raised`."""
        has_just_run = self._has_just_run
        self._has_just_run = False
        if not self._store.rolls_back:
            return not self._has_run and is_transient(raised)
        if self._raised is not None:
            if isinstance(self._raised, EffectError) or not is_own_failure(self._raised):
                return False
            self._raised = None
            return True
        # If a write is forbidden only after the effect, the effect has made the transaction read-only.
        if has_just_run and is_write_forbidden(raised):
            return False
        if is_transient(raised):
            return True
        if self._own is None or is_constraint_violation(raised):
            return False
        if is_value_too_long(raised):
            self._too_long = raised
        self._unknown_failures += 1
        return self._unknown_failures < UNKNOWN_FAILURES_MAX

    def _recover(self, ticket: Ticket, raised: Exception) -> EndRecord:
        """Returns the ticket's outcome after the store's `once` failed and will not be retried.

        Raises if no outcome can be recorded. The ticket then stays open, and a later call can finish it.
        """
        if not self._store.rolls_back:
            self._has_store_failed = True
            return None if self._own is None else without_result(self._own.stored, raised)
        if self._raised is None:
            if not is_constraint_violation(raised):
                raise store_failed(ticket["id"], ticket) from raised
            self._raised = raised
        return self._keep(ticket, self._end_after(self._raised, ticket))

    def _end_after(self, raised: Exception, ticket: Ticket) -> StoredOutcome:
        if not isinstance(raised, EffectError):
            return no_effect(f"{_reason_of(raised)}, and was rolled back")
        if raised.outcome == "no_effect":
            return no_effect(raised.message)
        return failed(raised.message, self._default_cost(ticket) if raised.cost is None else raised.cost, ticket)

    def _run_of(self, stored: StoredOutcome) -> _Run | None:
        """Returns this call's run of the effect, or None if the stored outcome comes from another call.

        That can happen if this call's transaction was rolled back. The outcomes are compared by their `run` ids, or
        by their results if a custom store does not keep `run`.
        """
        own = self._own
        if own is None or not self._store.rolls_back:
            return own
        field: Any = "run" if "run" in stored else "result"
        return own if stored.get(field) == own.stored.get(field) else None

    def _report(self, known: Ticket, stored: EndRecord) -> TicketedResult:
        if not isinstance(stored, dict):
            return self._report_unknown(known, is_damaged=stored is not None)
        own = self._run_of(stored)
        ticket = self._finish(known, stored, None if own is None else own.value)
        reason = stored.get("reason") or ""
        # Only a run of this call proves that the marker is the ticket's. A rollback may have removed it again.
        is_claimed = self._has_run and not self._store.rolls_back
        # A database that has just failed would hold back the result again.
        if not self._has_store_failed:
            self._upkeep.after_report(ticket, stored, self._marker if is_claimed else None)
        if earlier := self._earlier_result(ticket, reason):
            return earlier
        if stored["outcome"] != "done":
            message = f"ticket {known['id']} is {stored['outcome']}: {reason}"
            raise ticket_error(stored["outcome"].upper(), message, ticket) from self._raised
        if own is None:
            return result_of_stored(ticket, stored)
        answer = TicketedResult(result=own.value, ticket=ticket, repeated=False)
        if reason:
            answer["warning"] = reason
            _log.warning("ticket %s: %s", known["id"], reason)
        return answer

    def _report_unknown(self, known: Ticket, is_damaged: bool) -> TicketedResult:
        """Handles an effect that began and is no longer running, but has no usable outcome in the store."""
        name = f"ticket {known['id']}"
        if not self._has_run and not is_damaged:
            raise ticket_error("UNSURE", f"the effect of {name} has begun, but this store has no outcome for it", known)
        why = DAMAGED if is_damaged else LEFT_TRANSACTION if self._raised is None else _reason_of(self._raised)
        ticket = self._finish(known, {"outcome": "unsure", "reason": why}, None)
        raise ticket_error("UNSURE", f"{why}: inspect the resource, then settle {name}", ticket) from self._raised

    def _ticket_after(self, refusal: StateError, known: Ticket) -> Ticket | None:
        """Returns the ticket's state after a refusal. If the ticket has shrunk meanwhile, only its key finds it."""
        if refusal.code != "UNKNOWN_TICKET":
            return refusal.ticket
        with contextlib.suppress(SwarmError, VerificationError):
            shrunk = self._tickets.find(known["kind"], known["key"], timeout=self._access.timeout)
            if shrunk is not None and shrunk["id"] == known["id"]:
                return {**known, "state": shrunk["state"]}
        return None

    def _finish(self, known: Ticket, end: Mapping[str, Any], result: object) -> Ticket:
        fields: Any = {field: end.get(field) for field in ("outcome", "cost", "result", "reason")}
        try:
            return self._tickets.finish(known, **fields, timeout=self._access.timeout)
        except (SwarmError, VerificationError) as refused:
            now = self._ticket_after(refused, known) if isinstance(refused, StateError) else None
            # A settlement or an earlier report has recorded the same outcome.
            if now is not None and now["state"] == end["outcome"]:
                return now
            message = (
                f"ticket {known['id']} is {end['outcome']} in the store, but the swarm has not recorded that: {refused}"
            )
            error = ticket_error("UNREPORTED", message, now or known)
            error.result = result
            raise error from refused
