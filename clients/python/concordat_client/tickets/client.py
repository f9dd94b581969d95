"""`swarm.tickets`: requests, votes on, starts and finishes tickets, and manages policies, budgets and halts."""

from __future__ import annotations

import builtins
import functools
import json
import threading
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Literal, cast

from ..answers import Json
from ..protocol_version import supports
from ..state.errors import refusal
from ..state.requests import TIMEOUT_SECONDS, check_choice, check_integer, check_name, check_seconds, request_of
from ..state.session import Session
from ..steps import run_blocking
from .answers import (
    TICKET_STATES,
    Budget,
    EarlierRejections,
    End,
    EqualTickets,
    Halt,
    Policy,
    RequestTerms,
    Ticket,
    TicketAction,
    TicketChange,
    TicketPage,
    TicketReceipt,
    TicketState,
)
from .approval import OnWaiting, approval
from .arguments import (
    action_digest,
    arguments_text,
    check_cents,
    check_client_id,
    check_identifier,
    id_of,
    milliseconds,
    result_digest,
)
from .changes import changes_after
from .large_arguments import INLINE_BYTES_MAX, ask_with_arguments, read_arguments
from .policy_omissions import check_omissions
from .policy_rules import check_cost_not_needed, with_remember_ms
from .rejections import earlier_rejections
from .ticket_wait import TicketWait

if TYPE_CHECKING:
    from typing_extensions import Unpack

LISTED_MAX = 200


def _action_fields(kind: str, action: TicketAction) -> dict[str, object]:
    if not isinstance(action, Mapping) or "arguments" not in action:
        raise refusal("INVALID_FIELD", "action: must be a dictionary with `kind` and `arguments`")
    # A misspelt `resource` or `salt` would describe another action, so a search would miss this one.
    for name in action.keys() - {"kind", "key", "arguments", *RequestTerms.__annotations__}:
        raise refusal("INVALID_FIELD", f"action.{name}: unknown field; the fields are kind, arguments, resource, salt")
    resource = action.get("resource", "")
    digest = action_digest(kind, resource, action["arguments"], action.get("salt"))
    return {"kind": kind, "resource": resource, "digest": digest}


def _equal_question(subject: TicketAction | Ticket) -> dict[str, object]:
    """Returns the fields of `equal_tickets` that describe a ticket or an action."""
    given: Any = subject if isinstance(subject, Mapping) else {}
    if "digest" in given:
        number = id_of(given, "kind", "resource")
        named = {name: given[name] for name in ("kind", "resource", "digest")}
        return {**named, "ticket": None if "partial" in given else number}
    fields = _action_fields(given.get("kind"), given)
    text = arguments_text(given["arguments"])
    is_sent = given.get("salt") is None and len(text.encode()) <= INLINE_BYTES_MAX
    return {**fields, "arguments": text if is_sent else None}


class Tickets:
    """Single-use approvals for actions, available as `swarm.tickets`. It is thread-safe.

    Times are in seconds, and `timeout` defaults to 30. Every method except `vote` accepts a ticket's id, also as text,
    in place of the ticket. Reads are linearizable. Every write can safely be retried, even after UNKNOWN_OUTCOME. A
    rejected request raises StateError, whose `ticket` is the ticket's current state.

    Without a genesis, a client can only read, and request or revoke tickets whose policy allows "anybody".
    """

    def __init__(self, session: Callable[[], Session]) -> None:
        self._session = session

    @property
    def id(self) -> str:
        """This client's id, as listed in policies, or "" without a genesis."""
        return self._session().id

    @property
    def swarm_id(self) -> str:
        """The swarm id in hexadecimal, or "" without a genesis."""
        return self._session().swarm_id

    @property
    def origin_id(self) -> str:
        """The id under which ticket stores keep their records: `swarm_id`, or in a successor the first swarm's id."""
        return self._session().origin_id

    def request(
        self,
        kind: str,
        key: str,
        arguments: object,
        *,
        resource: str = "",
        purpose: str | None = None,
        cost_max: int | None = None,
        life: float | None = None,
        again: Ticket | int | str | None = None,
        salt: str | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Ticket:
        """Requests approval for one action, and returns the ticket without waiting for votes.

        If `key` already has a ticket, returns that ticket in its current state. Raises StateError KEY_REUSED if that
        ticket is for other arguments.

        Args:
            kind: The kind of action, such as "pay". It selects the policy.
            key: Your idempotency key for this action, such as "invoice-17".
            arguments: The action's exact arguments, of at most 1 MiB as JSON. See `require_approval` for the types.
            resource: The object that the action affects, such as an account.
            purpose: An explanation for the approvers.
            cost_max: The most that the action may cost, as an integer in the budget's unit, such as cents.
                A budget requires it, unless the policy's `cost_from` replaces it.
            life: The seconds until the ticket lapses unless it is started. The policy sets the default.
            again: The key's earlier ticket, which ended without an effect. The key then gets a new ticket.
            salt: A secret of at least 16 characters that keeps the arguments out of the log. You must then send the
                arguments and the salt to the approvers and the executor.

        Example:
            ticket = swarm.tickets.request("pay", "invoice-17", {"cents": 1999}, cost_max=1999)
        """
        digest = action_digest(kind, resource, arguments, salt)
        check_name("key", key)
        check_cents("cost_max", cost_max)
        terms = {"purpose": purpose, "cost_max": cost_max, "life_ms": milliseconds("life", life)}
        earlier = None if again is None else id_of(again)
        fields: dict[str, object] = {"kind": kind, "key": key, "resource": resource, "again": earlier, **terms}
        text = arguments_text(arguments)
        if cost_max is None and not supports(self._session().protocol, "required_costs"):
            policies = self.policies(timeout=timeout)
            check_cost_not_needed(kind, earlier, policies, lambda: self.find(kind, key, timeout=timeout))
        if salt is not None:
            return self._ticket("ask", timeout, digest=digest, **fields)
        return ask_with_arguments(self._session(), fields, text, digest, timeout)

    def get(self, ticket: Ticket | int | str, *, timeout: float = TIMEOUT_SECONDS) -> Ticket:
        """Returns a ticket's current state. Raises StateError UNKNOWN_TICKET if it does not exist."""
        return self._ticket("get_ticket", timeout, ticket=id_of(ticket))

    def arguments_of(self, ticket: Ticket | int | str, *, timeout: float = TIMEOUT_SECONDS) -> str | None:
        """Returns a ticket's arguments as canonical JSON, verified against its digest, or None if they are private.

        Unlike `ticket["arguments"]`, this includes arguments above 16 KiB. Raises StateError ARGUMENTS_DROPPED if the
        ticket has ended and its large arguments are no longer stored.
        """
        number = id_of(ticket, "kind", "resource", "digest", "arguments")
        whole = ticket if isinstance(ticket, Mapping) else self.get(number, timeout=timeout)
        return read_arguments(self._session(), whole, timeout)

    def find(
        self, kind: str, key: str, *, action: TicketAction | None = None, timeout: float = TIMEOUT_SECONDS
    ) -> Ticket | None:
        """Returns the ticket that has this kind and idempotency key, or None.

        The ticket is `partial` if it has shrunk, or is hidden from this client. It then has the `digest` and `resource`
        of `action` if they match.
        """
        check_identifier("kind", kind)
        check_name("key", key)
        fields = {"kind": kind} if action is None else _action_fields(kind, action)
        return self._ticket("find_ticket", timeout, key=key, **fields)

    def equal(
        self,
        subject: TicketAction | Ticket,
        *,
        ignore: Sequence[str] | None = None,
        by_position: bool | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> EqualTickets:
        """Finds the tickets of an action under any key. `timeout` applies to each page.

        These are its three newest runs, its three newest waiting tickets, and all `started` and `unsure` tickets whose
        arguments are the same or differ only by additional fields.

        Args:
            subject: An action, or a ticket, which the result then omits. Arguments above 16 KiB must be the same,
                unless you pass their ticket.
            ignore: Up to 256 JSON pointers to values that may differ in a `started` or `unsure` ticket.
            by_position: If True, the arguments are a list of parameters, or the only one. A list may be longer.

        Example:
            has_run_before = any(each["state"] == "done" for each in approver.tickets.equal(ticket)["tickets"])
        """
        if isinstance(ignore, str):
            raise refusal("INVALID_FIELD", "ignore: must be a list of JSON pointers, not one string")
        question = {**_equal_question(subject), "ignore": [*ignore] if ignore else None, "by_position": by_position}
        # A ticket that ends between two pages can be on both.
        by_id: dict[int, Ticket] = {}
        before = None
        while True:
            page = self._run("equal_tickets", timeout, before=before, **question)
            by_id.update((ticket["id"], ticket) for ticket in page["tickets"])
            if (before := page["next"]) is None:
                tickets = [by_id[number] for number in sorted(by_id, reverse=True)]
                return {"tickets": tickets, "more": page["more"], "indexed": page["indexed"]}

    def rejections(self, ticket: Ticket | int | str, *, timeout: float = TIMEOUT_SECONDS) -> EarlierRejections:
        """Finds the votes against other tickets that have this ticket's action or key, among those that you may read.

        Check them before you approve: a call requests a new ticket if a rejected one lapses. `complete` is False if not
        all tickets were searched.

        Example:
            earlier = approver.tickets.rejections(ticket)
            if earlier["complete"] and not earlier["votes"]:
                approver.tickets.vote(ticket, True)
        """
        own = self.get(ticket, timeout=timeout)
        return earlier_rejections(self._session(), own, timeout)

    def list(
        self,
        *,
        state: TicketState | Literal["open"] | None = None,
        kind: str | None = None,
        party: str | None = None,
        before: int | None = None,
        limit: int | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> TicketPage:
        """Returns one page of tickets, newest first. `limit` is at most 200.

        `party` selects the tickets that have this client id as requester, executor or pending approver. `before` is
        the `next` of the previous page.
        """
        if state is not None:
            check_choice("state", state, "open", *TICKET_STATES)
        if kind is not None:
            check_identifier("kind", kind)
        if party is not None:
            check_client_id("party", party)
        if before is not None:
            check_integer("before", before, 1)
        if limit is not None:
            check_integer("limit", limit, 1, LISTED_MAX)
        fields = {"state": state, "kind": kind, "party": party, "before": before, "limit": limit}
        return cast(TicketPage, self._run("list_tickets", timeout, **fields))

    def wait(
        self,
        ticket: Ticket | int | str,
        *,
        until: Collection[TicketState] | None = None,
        wait: float | None = None,
        stop: threading.Event | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Ticket:
        """Waits until the ticket leaves the state `asked`, or reaches a state in `until`, and returns the ticket.

        A final state always ends the wait. After `wait` seconds (default: no limit), or when `stop` is set, it
        returns the ticket in its current state, so check `state`.

        Example:
            if swarm.tickets.wait(ticket, wait=300)["state"] == "granted":
                pay(ticket, payment)
        """
        return run_blocking(TicketWait(self._session(), wait, stop, timeout, is_shared=False).until(ticket, until))

    def await_approval(
        self,
        kind: str,
        key: str,
        arguments: object,
        *,
        wait: float | None = None,
        on_waiting: OnWaiting | None = None,
        stop: threading.Event | None = None,
        timeout: float = TIMEOUT_SECONDS,
        **terms: Unpack[RequestTerms],
    ) -> Ticket:
        """Requests a ticket with the options of `request`, and returns it when it is granted or has been started.

        The wait continues through outages. The call requests a new ticket after a lapse, after `no_effect`, if the
        approvers were replaced, and if the action differs from the rejected one with the same key. `on_waiting`
        receives each ticket that waits for votes.

        Raises StateError: REJECTED with the approvers' reasons, STILL_WAITING after `wait` seconds (default: no limit)
        or when `stop` is set, and CLOSED if the client is closed.

        Example:
            pay(swarm.tickets.await_approval("pay", "invoice-17", payment, cost_max=1999), payment)
        """
        request = repeatable_request(self, kind, key, arguments, timeout, terms)
        return run_blocking(approval(self, request, TicketWait(self._session(), wait, stop, timeout), on_waiting))

    def watch(
        self,
        kind: str | None = None,
        *,
        after: int | None = None,
        stop: threading.Event | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Iterator[TicketChange]:
        """Yields every change of tickets of one kind, exactly once and in order.

        Without `kind`, it yields the changes of all tickets, policies, budgets and halts. The watch starts after the
        revision `after`, by default the current one. It survives member failures, and ends when `stop` is set or the
        client is closed. Raises StateError COMPACTED if the changes are no longer stored.
        """
        if kind is not None:
            check_identifier("kind", kind)
        check_seconds("timeout", timeout)
        if after is None:
            after = self._run("list_halts", timeout)["revision"]
        check_integer("after", after)
        changes = changes_after(self._session, f"{kind}/" if kind else "", after, stop or threading.Event(), timeout)
        return self._session().until_closed(changes)

    def vote(
        self, ticket: Ticket, approve: bool, *, reason: str | None = None, timeout: float = TIMEOUT_SECONDS
    ) -> Ticket:
        """Approves or rejects a ticket, and returns the updated ticket. Requires an approver's key.

        Pass the ticket that the approver reviewed, not its id. Members reject the vote if the digest or `cost_max`
        differs.

        Example:
            approver.tickets.vote(ticket, approve=True, reason="matches the invoice")
        """
        if not isinstance(ticket, Mapping):
            raise refusal("INVALID_FIELD", "ticket: must be the ticket that the approver was shown, not its id")
        number = id_of(ticket, "digest", "cost_max")
        shown = {"digest": ticket["digest"], "cost_max": ticket["cost_max"]}
        return self._ticket("vote", timeout, ticket=number, approve=approve, reason=reason, **shown)

    def revoke(
        self, ticket: Ticket | int | str, *, reason: str | None = None, timeout: float = TIMEOUT_SECONDS
    ) -> Ticket:
        """Cancels and returns a ticket that has not started. Only its requester or an operator may do so."""
        return self._ticket("revoke_ticket", timeout, ticket=id_of(ticket), reason=reason)

    def start(
        self,
        ticket: Ticket | int | str,
        kind: str,
        arguments: object,
        *,
        store: str,
        resource: str = "",
        cost: int | None = None,
        salt: str | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Ticket:
        """Starts a granted ticket as its executor, and returns it. Most executors should use `with_ticket` instead.

        A repeated start also succeeds, so your store, identified by `store`, must ensure that the action runs only
        once.
        """
        check_cents("cost", cost)
        action = {"kind": kind, "resource": resource, "digest": action_digest(kind, resource, arguments, salt)}
        return self._ticket("start", timeout, ticket=id_of(ticket), store=store, cost=cost, **action)

    def finish(
        self,
        ticket: Ticket | int | str,
        outcome: End | Literal["unsure"],
        *,
        cost: int | None = None,
        result: str | None = None,
        reason: str | None = None,
        early: bool = False,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Ticket:
        """Records a ticket's outcome and returns the ticket.

        The executor calls this after the action. An operator calls it to settle an `unsure` ticket. `cost` defaults
        to `cost_max`, or to 0 for `no_effect`. The ticket stores only the digest of the string `result`.

        With `early`, operators can settle before `use_by`, which a wrong date can put far into the future. First make
        sure that no resource accepts the receipt. The ticket key stays used until `use_by`.
        """
        check_cents("cost", cost)
        end = {"outcome": outcome, "cost": cost, "result": None if result is None else result_digest(result)}
        return self._ticket("finish", timeout, ticket=id_of(ticket), reason=reason, early=early or None, **end)

    def receipt(self, ticket: Ticket | int | str, *, timeout: float = TIMEOUT_SECONDS) -> TicketReceipt:
        """Returns the ticket with the signatures of f + 1 members, which are verified if the client has a genesis.

        The receipt is at least as recent as the ticket that you pass.

        Example:
            verify_receipt(genesis, swarm.tickets.receipt(ticket))
        """
        known = ticket if isinstance(ticket, Mapping) else self.get(ticket, timeout=timeout)
        return self._session().read_receipt(id_of(known, "revision"), known["revision"], timeout)

    def set_policy(self, terms: Json, *, replace: bool = False, timeout: float = TIMEOUT_SECONDS) -> Policy:
        """Creates or updates a policy from its JSON fields, and returns it. Requires an operator key.

        Changed terms create a new version of the policy. Raises StateError CHANGE_REFUSED if an omitted term, such as
        `budget`, would weaken the policy, unless `replace` is true.

        Example:
            operator.tickets.set_policy({
                "name": "payments",
                "kinds": ["pay"],
                "requesters": [agent_id],
                "approvers": [{"id": approver_id, "name": "finance"}],
                "rule": "majority",
                "executors": [executor_id],
            })
        """
        if not isinstance(terms, Mapping) or "op" in terms or not all(isinstance(name, str) for name in terms):
            raise refusal("INVALID_FIELD", "terms: must be a dictionary with the fields of a policy")
        terms = with_remember_ms(terms)
        if replace is not True and isinstance(terms.get("name"), str):
            check_omissions(lambda: self.policy(terms["name"], timeout=timeout), terms)
        return cast(Policy, self._run("set_policy", timeout, **{**terms, "version": None})["policy"])

    def set_budget(
        self, name: str, limit: int, *, window: float | None = None, timeout: float = TIMEOUT_SECONDS
    ) -> Budget:
        """Creates or updates a budget of `limit` cost units per `window` seconds. Requires an operator key.

        Without `window`, a new budget never resets, and an existing budget keeps its window.
        """
        check_cents("limit", limit)
        window_ms = milliseconds("window", window)
        return cast(Budget, self._run("set_budget", timeout, name=name, limit=limit, window_ms=window_ms)["budget"])

    def restart_budget(self, name: str, *, timeout: float = TIMEOUT_SECONDS) -> Budget:
        """Starts a new window of a budget now: `spent` becomes 0, and reservations are kept.

        Use it when a wrong date keeps the window from ending. Requires an operator key.
        """
        return cast(Budget, self._run("restart_budget", timeout, name=name)["budget"])

    def halt(
        self,
        scope: Literal["all", "kind", "agent"],
        name: str | None = None,
        *,
        reason: str | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Halt:
        """Blocks requesting and starting tickets until `resume` is called. Requires an operator key.

        Call it as `halt("all")`, `halt("kind", "pay")` or `halt("agent", client_id)`.
        """
        return cast(Halt, self._run("halt", timeout, scope=scope, name=name, reason=reason)["halt"])

    def resume(
        self, scope: Literal["all", "kind", "agent"], name: str | None = None, *, timeout: float = TIMEOUT_SECONDS
    ) -> bool:
        """Ends a halt. Returns False if there was no such halt. Requires an operator key."""
        return cast(bool, self._run("resume", timeout, scope=scope, name=name)["resumed"])

    def policy(self, name: str, *, version: int | None = None, timeout: float = TIMEOUT_SECONDS) -> Policy:
        """Returns a policy, by default its newest version."""
        check_identifier("name", name)
        if version is not None:
            check_integer("version", version, 1)
        return cast(Policy, self._run("get_policy", timeout, name=name, version=version)["policy"])

    def policies(self, *, timeout: float = TIMEOUT_SECONDS) -> builtins.list[Policy]:
        """Returns the newest version of every policy. `timeout` applies to each page."""
        found: list[Policy] = []
        while True:
            page = self._run("list_policies", timeout, after=found[-1]["name"] if found else None)
            found += page["policies"]
            if not page["more"]:
                return found

    def budgets(self, *, timeout: float = TIMEOUT_SECONDS) -> builtins.list[Budget]:
        """Returns all budgets, with their spent and reserved amounts."""
        return cast("list[Budget]", self._run("list_budgets", timeout)["budgets"])

    def halts(self, *, timeout: float = TIMEOUT_SECONDS) -> builtins.list[Halt]:
        """Returns all active halts."""
        return cast("list[Halt]", self._run("list_halts", timeout)["halts"])

    def _run(self, op: str, timeout: float, /, **fields: object) -> Any:
        return self._session().run(request_of(op, **fields), timeout)

    def _ticket(self, op: str, timeout: float, /, **fields: object) -> Ticket:
        return cast(Ticket, self._run(op, timeout, **fields)["ticket"])


def repeatable_request(
    tickets: Tickets, kind: str, key: str, arguments: object, timeout: float, terms: RequestTerms
) -> Callable[..., Ticket]:
    """Returns `tickets.request` for a copy of the arguments, because the caller may modify them during a wait."""
    copied = json.loads(arguments_text(arguments))
    return functools.partial(tickets.request, kind, key, copied, timeout=timeout, **terms)
