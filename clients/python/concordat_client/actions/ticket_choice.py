"""Decides which ticket belongs to a call."""

from __future__ import annotations

from ..state.errors import StateError
from ..tickets.answers import Ticket
from ..tickets.client import Tickets
from ..tickets.marker_format import caller_id_of
from ..tickets.ticket_states import (
    effective_cost,
    has_run,
    hidden_open_ticket,
    is_rejected,
    is_unfinished,
    is_unstarted,
    is_unused,
    is_voted_down,
    ticket_error,
    withdraw,
)
from .action_call import ActionCall
from .earlier_runs import EarlierRuns
from .equal_tickets import parsed_arguments
from .purpose import purpose_of

OTHER_ACTION = (
    "for other arguments or another cost, so this call did not run: for a new action, choose a new ticket key"
)


def _key_reused(ticket: Ticket, text: str) -> StateError:
    return ticket_error("KEY_REUSED", f"the key has ticket {ticket['id']}, {text}", ticket)


def find_ticket(tickets: Tickets, call: ActionCall, timeout: float) -> tuple[str, Ticket | None]:
    """Returns the call's key and its ticket. Only the first conversation gets the key without a suffix."""
    caller = call.caller
    known = tickets.find(call.kind, call.key, action=call.action, timeout=timeout)
    if caller is None or not caller.conversation:
        return call.key, known
    key = f"{call.key}/{caller._replace(function='').id}"
    if own := tickets.find(call.kind, key, action=call.action, timeout=timeout):
        return key, own
    other = caller_id_of(known) if known else None
    if known is None or (other.startswith(caller.conversation) if other else caller.owns_unmarked):
        return call.key, known
    if other or not has_run(known):
        return key, None
    advice = "This call may be its retry, so it did not run: to run it, set the option `key`"
    raise _key_reused(known, f"which is {known['state']} and does not say for which caller. {advice}")


class TicketChoice:
    """Replaces a ticket only under its own key, so the members keep concurrent calls from running the action twice."""

    def __init__(self, earlier: EarlierRuns) -> None:
        self._earlier = earlier
        self._tickets = earlier.tickets
        self._call = earlier.call
        self._timeout = earlier.timeout
        # The ticket that was selected last.
        self.current: Ticket | None = None

    def select(self) -> Ticket:
        ticket = None
        while ticket is None:
            key, known = find_ticket(self._tickets, self._call, self._timeout)
            if known is None:
                self._check_not_dropped()
            if known is None or self._is_replaceable(known):
                ticket = self._request(key, known)
            elif is_rejected(known) or self._examine(known):
                ticket = known
        self.current = ticket
        return ticket

    def _check_not_dropped(self) -> None:
        """With a short `keep_ms`, another call's run can end and be forgotten between two reads of a waiting call."""
        current = self.current
        if current and (current["state"] == "granted" or is_unfinished(current)):
            raise StateError(
                404,
                "UNKNOWN_TICKET",
                f"ticket {current['id']} ended and was deleted while this call waited: "
                "check whether the action has run before you retry, and raise the policy's keep_ms",
            )

    def _is_replaceable(self, ticket: Ticket) -> bool:
        call = self._call
        if not is_rejected(ticket):
            return is_unused(ticket)
        is_corrected = not self._is_same(ticket) or effective_cost(ticket, call.cost) < ticket["cost_max"]
        # Only the members know why a hidden ticket ended: see `_request`.
        if ticket["id"] == call.again or is_corrected or self._has_other_caller(ticket) or "partial" in ticket:
            return True
        # The user's key names the same action for every client, such as the one that replaces a revoked client.
        return not (call.keyed_by == "user" and is_voted_down(ticket)) and self._is_of_other_client(ticket)

    def _examine(self, ticket: Ticket) -> bool:
        """Returns True if the call uses the ticket, and False if it has changed it. Raises if the ticket blocks it."""
        is_same = self._is_same(ticket)
        if "partial" in ticket:
            self._check_partial(ticket, is_same)
        if not is_same and not self._is_equivalent(ticket):
            raise _key_reused(ticket, OTHER_ACTION)
        has_other_caller = self._has_other_caller(ticket)
        if is_unfinished(ticket) and (has_other_caller or not is_same):
            self._earlier.require_ended(ticket)
            return False
        if has_other_caller:
            self._withdraw_of_other_function(ticket)
            return False
        if not is_unstarted(ticket):
            return True
        if self._is_of_other_client(ticket):
            raise _key_reused(
                ticket,
                f"which the client {ticket['requester']} requested, and this client cannot use its approval. "
                f"If that client will not run it, run {self._earlier.advice.revoke(ticket)} and repeat this call",
            )
        if is_same and effective_cost(ticket, self._call.cost) <= ticket["cost_max"]:
            return True
        if not self._may_withdraw(ticket):
            raise _key_reused(ticket, OTHER_ACTION)
        why = "declares a higher cost" if is_same else "has its arguments in another form"
        withdraw(self._tickets, ticket, f"the same call now {why}", self._timeout)
        return False

    def _check_partial(self, ticket: Ticket, is_same: bool) -> None:
        state = ticket["state"]
        if not is_same:
            raise _key_reused(
                ticket,
                f"which is {state}, and whose arguments are not available and were not exactly those of this call. "
                "This call did not run: only for a new action, choose a new ticket key",
            )
        if is_unstarted(ticket):
            raise _key_reused(
                ticket,
                f"which another client requested, and which is {state}. This restricted client can neither see nor "
                f"use it. If that client will not run it, an operator must run {self._earlier.advice.revoke(ticket)}. "
                "Then repeat this call",
            )

    def _is_same(self, ticket: Ticket) -> bool:
        """A partial ticket has no arguments to compare, but a default key is derived from its action."""
        if "partial" in ticket and self._call.keyed_by == "default":
            return True
        return (ticket["digest"], ticket["resource"]) == (self._call.digest, self._call.resource)

    def _is_equivalent(self, ticket: Ticket) -> bool:
        is_same_resource = ticket["resource"] == self._call.resource
        return is_same_resource and self._call.is_equivalent(parsed_arguments(self._tickets, ticket, self._timeout))

    def _has_other_caller(self, ticket: Ticket) -> bool:
        caller = self._call.caller
        if caller is None:
            return False
        if other := caller_id_of(ticket):
            return not other.startswith(caller.prefix)
        # Without a caller's id, only the purpose can show that the approvers agreed to something else.
        return not caller.conversation and is_unstarted(ticket) and ticket["purpose"] != self._call.purpose

    def _withdraw_of_other_function(self, ticket: Ticket) -> None:
        """The other function may be an earlier version of this one, so the call must not run beside it or after it."""
        caller = self._call.caller
        kind = ticket["kind"]
        if ticket["state"] != "asked" or not self._may_withdraw(ticket) or (caller and caller.is_resumed):
            raise _key_reused(
                ticket,
                f"which is {ticket['state']} for another function named {kind}, or for another version of this one. "
                f"This call did not run. If it is the same action, set the option `kind` to '{kind}'. "
                "Otherwise, give each function its own option `kind`",
            )
        withdraw(self._tickets, ticket, "another function or version has made the same call", self._timeout)

    def _may_withdraw(self, ticket: Ticket) -> bool:
        """A call that has had a ticket withdraws no other, because two calls could otherwise take turns for ever."""
        return ticket["requester"] == self._tickets.id and self.current is None

    def _is_of_other_client(self, ticket: Ticket) -> bool:
        """Returns whether this client cannot start another client's ticket, or must not.

        With a default key, a requester that executes its own tickets may be another tenant.
        """
        own = self._tickets.id
        if ticket["requester"] == own:
            return False
        policy = self._tickets.policy(ticket["policy"], version=ticket["policy_version"], timeout=self._timeout)
        executors = policy["executors"]
        return ticket["requester"] in executors and (self._call.keyed_by != "user" or own not in executors)

    def _request(self, key: str, known: Ticket | None) -> Ticket | None:
        """Requests a new ticket. Returns None if a different call has taken the key in the meantime."""
        call = self._call
        equal = self._earlier.check_equal(key)
        if known and (misjudged := self._earlier.ran_despite_settlement(known)):
            equal = [misjudged]
        purpose = purpose_of(call, max(equal, key=lambda each: (is_unfinished(each), has_run(each)), default=None))
        # Without `again`, members replace a hidden ticket unless its approvers have rejected this action.
        may_be_rejected = known and "partial" in known and known["state"] == "refused" and call.keyed_by == "user"
        try:
            ticket = self._tickets.request(
                call.kind,
                key,
                call.arguments,
                resource=call.resource,
                purpose=purpose,
                cost_max=call.cost,
                again=call.again if may_be_rejected else known,
                timeout=self._timeout,
            )
        except StateError as refused:
            if refused.code != "KEY_REUSED" and not hidden_open_ticket(refused):
                raise
            return None
        if known and may_be_rejected and ticket["id"] == known["id"]:
            return ticket
        return ticket if (ticket["purpose"], ticket["requester"]) == (purpose, self._tickets.id) else None
