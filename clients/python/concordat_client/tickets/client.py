"""`swarm.tickets`: asks, votes, starts and ends, and the terms that operators set."""

from __future__ import annotations

import builtins
import math
import threading
from collections.abc import Callable, Collection, Iterator, Mapping
from typing import Any, Literal, cast

from ..answers import Json
from ..state.errors import refusal
from ..state.requests import TIMEOUT_SECONDS, check_choice, check_integer, check_name, check_seconds, request_of
from ..state.session import Session
from .answers import (
    OPEN_STATES,
    TICKET_STATES,
    Budget,
    End,
    Halt,
    Policy,
    Ticket,
    TicketChange,
    TicketPage,
    TicketReceipt,
    TicketState,
)
from .arguments import arguments_text, check_client_id, check_word, deed_digest, milliseconds, result_digest
from .changes import awaited, changes_after

LISTED_MAX = 200


class Tickets:
    """Leave to act once. Threads may share this. Times are seconds; but for `vote`, a ticket's id will do for it.

    A refusal raises a StateError, whose `ticket` is as it stands. Every write may be repeated, also after
    UNKNOWN_OUTCOME. Reads are linearizable. Without a genesis a client can read, and ask and revoke where anybody may.
    """

    def __init__(self, session: Callable[[], Session]) -> None:
        self._session = session

    @property
    def id(self) -> str:
        """What policies call this client. Empty without a genesis."""
        return self._session().id

    @property
    def swarm_id(self) -> str:
        """Empty without a genesis."""
        return self._session().swarm_id

    def ask(
        self,
        kind: str,
        key: str,
        arguments: object,
        *,
        resource: str = "",
        purpose: str | None = None,
        cost_max: int | None = None,
        life: float | None = None,
        again: Ticket | int | None = None,
        salt: str | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Ticket:
        """The key's ticket: a new one, or the one that it has, in whatever state. KEY_REUSED if for other arguments.

        `again`: the key's ticket, which has ended without an effect; the key gets a new one. With `salt`, a secret of
        16 characters or more, the arguments stay out of the log: approvers and the executor get both from you.
        """
        digest = deed_digest(kind, resource, arguments, salt)
        check_name("key", key)
        bound = {"arguments": arguments_text(arguments)} if salt is None else {"digest": digest}
        terms = {"purpose": purpose, "cost_max": cost_max, "life_ms": milliseconds("life", life)}
        earlier = None if again is None else id_of(again)
        return self._ticket("ask", timeout, kind=kind, key=key, resource=resource, again=earlier, **terms, **bound)

    def get(self, ticket: Ticket | int, *, timeout: float = TIMEOUT_SECONDS) -> Ticket:
        return self._ticket("get_ticket", timeout, ticket=id_of(ticket))

    def find(self, kind: str, key: str, *, timeout: float = TIMEOUT_SECONDS) -> Ticket | None:
        """The ticket of a key, if it has one."""
        check_word("kind", kind)
        check_name("key", key)
        return self._ticket("find_ticket", timeout, kind=kind, key=key)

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
        """One page, the newest first. `party`: its requester, its executor, or an approver that it waits for."""
        if state is not None:
            check_choice("state", state, "open", *TICKET_STATES)
        if kind is not None:
            check_word("kind", kind)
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
        ticket: Ticket | int,
        *,
        until: Collection[TicketState] | None = None,
        wait: float | None = None,
        stop: threading.Event | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Ticket:
        """The ticket once it is no longer `asked`, or has a state of `until`. A final state always ends the wait.

        After `wait` seconds, or when `stop` is set, it gives the ticket as it stands.
        """
        id_of(ticket, "kind", "state", "revision")
        states = TICKET_STATES[1:] if until is None else [until] if isinstance(until, str) else until
        for state in states:
            check_choice("until", state, *TICKET_STATES)
        wait = math.inf if wait is None else wait
        check_seconds("wait", wait)
        check_seconds("timeout", timeout)

        def is_over(now: Ticket) -> bool:
            return now["state"] in states or now["state"] not in OPEN_STATES

        return awaited(self._session(), ticket, is_over, wait, stop or threading.Event(), timeout)

    def watch(
        self,
        kind: str | None = None,
        *,
        after: int | None = None,
        stop: threading.Event | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Iterator[TicketChange]:
        """Every change of tickets and, without `kind`, of terms: once and in order; by default from this call on.

        It goes on when members fail, and ends at `stop` or `close`. Raises COMPACTED where changes are kept no more.
        """
        if kind is not None:
            check_word("kind", kind)
        check_seconds("timeout", timeout)
        if after is None:
            after = self._run("list_halts", timeout)["revision"]
        check_integer("after", after)
        changes = changes_after(self._session, f"{kind}/" if kind else "", after, stop or threading.Event(), timeout)
        return self._session().until_closed(changes)

    def vote(
        self, ticket: Ticket, approve: bool, *, reason: str | None = None, timeout: float = TIMEOUT_SECONDS
    ) -> Ticket:
        """Takes the ticket that the approver was shown: members refuse the vote where digest or cost are others."""
        if not isinstance(ticket, Mapping):
            raise refusal("INVALID_FIELD", "ticket: must be the ticket that the approver was shown, not its id")
        number = id_of(ticket, "digest", "cost_max")
        shown = {"digest": ticket["digest"], "cost_max": ticket["cost_max"]}
        return self._ticket("vote", timeout, ticket=number, approve=approve, reason=reason, **shown)

    def revoke(self, ticket: Ticket | int, *, reason: str | None = None, timeout: float = TIMEOUT_SECONDS) -> Ticket:
        """Ends a ticket that has not started: one of this client's, or with an operator's key any."""
        return self._ticket("revoke_ticket", timeout, ticket=id_of(ticket), reason=reason)

    def start(
        self,
        ticket: Ticket | int,
        kind: str,
        arguments: object,
        *,
        store: str,
        resource: str = "",
        cost: int | None = None,
        salt: str | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Ticket:
        """For executors that `guarded` does not suit. A start may be a repeated one: only the store knows."""
        deed = {"kind": kind, "resource": resource, "digest": deed_digest(kind, resource, arguments, salt)}
        return self._ticket("start", timeout, ticket=id_of(ticket), store=store, cost=cost, **deed)

    def finish(
        self,
        ticket: Ticket | int,
        outcome: End | Literal["unsure"],
        *,
        cost: int | None = None,
        result: str | None = None,
        reason: str | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Ticket:
        """Says what came of a ticket: its executor does, or an operator, who settles one that is `unsure`.

        `cost` is by default its `cost_max`, and 0 with `no_effect`. Of the text `result` the ticket keeps the digest.
        """
        end = {"outcome": outcome, "cost": cost, "result": None if result is None else result_digest(result)}
        return self._ticket("finish", timeout, ticket=id_of(ticket), reason=reason, **end)

    def receipt(self, ticket: Ticket | int, *, timeout: float = TIMEOUT_SECONDS) -> TicketReceipt:
        """The ticket with f + 1 signatures, checked if there is a genesis. It is no older than a ticket you give."""
        known = self.get(ticket, timeout=timeout) if isinstance(ticket, int) else ticket
        return self._session().read_receipt(id_of(known, "revision"), known["revision"], timeout)

    def set_policy(self, terms: Json, *, timeout: float = TIMEOUT_SECONDS) -> Policy:
        """For operators, as the next three are. `terms` are a policy's JSON. Other terms make a new version."""
        if not isinstance(terms, Mapping) or "op" in terms or not all(isinstance(name, str) for name in terms):
            raise refusal("INVALID_FIELD", "terms: must be a dictionary with the fields of a policy")
        return cast(Policy, self._run("set_policy", timeout, **{**terms, "version": None})["policy"])

    def set_budget(
        self, name: str, limit: int, *, window: float | None = None, timeout: float = TIMEOUT_SECONDS
    ) -> Budget:
        """Without `window` a new budget is for all time, and one that there is keeps its window."""
        window_ms = milliseconds("window", window)
        return cast(Budget, self._run("set_budget", timeout, name=name, limit=limit, window_ms=window_ms)["budget"])

    def halt(
        self,
        scope: Literal["all", "kind", "agent"],
        name: str | None = None,
        *,
        reason: str | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Halt:
        """`halt("all")`, `halt("kind", "pay")`, `halt("agent", id)`: nothing of it is asked for or started."""
        return cast(Halt, self._run("halt", timeout, scope=scope, name=name, reason=reason)["halt"])

    def resume(
        self, scope: Literal["all", "kind", "agent"], name: str | None = None, *, timeout: float = TIMEOUT_SECONDS
    ) -> bool:
        """False where it was not halted."""
        return cast(bool, self._run("resume", timeout, scope=scope, name=name)["resumed"])

    def policy(self, name: str, *, version: int | None = None, timeout: float = TIMEOUT_SECONDS) -> Policy:
        """The newest version by default."""
        check_word("name", name)
        if version is not None:
            check_integer("version", version, 1)
        return cast(Policy, self._run("get_policy", timeout, name=name, version=version)["policy"])

    def policies(self, *, timeout: float = TIMEOUT_SECONDS) -> builtins.list[Policy]:
        """The newest version of each. `timeout` is for each page."""
        found: list[Policy] = []
        while True:
            page = self._run("list_policies", timeout, after=found[-1]["name"] if found else None)
            found += page["policies"]
            if not page["more"]:
                return found

    def budgets(self, *, timeout: float = TIMEOUT_SECONDS) -> builtins.list[Budget]:
        return cast("list[Budget]", self._run("list_budgets", timeout)["budgets"])

    def halts(self, *, timeout: float = TIMEOUT_SECONDS) -> builtins.list[Halt]:
        return cast("list[Halt]", self._run("list_halts", timeout)["halts"])

    def _run(self, op: str, timeout: float, /, **fields: object) -> Any:
        return self._session().run(request_of(op, **fields), timeout)

    def _ticket(self, op: str, timeout: float, /, **fields: object) -> Ticket:
        return cast(Ticket, self._run(op, timeout, **fields)["ticket"])


def id_of(ticket: Ticket | int, *needed: str) -> int:
    """`needed`: the fields that the caller reads, where it is given a ticket."""
    if isinstance(ticket, Mapping) and (missing := [field for field in needed if field not in ticket]):
        raise refusal("INVALID_FIELD", f"ticket: lacks {', '.join(missing)}")
    number = ticket.get("id") if isinstance(ticket, Mapping) else ticket
    check_integer("ticket", number, 1)
    return cast(int, number)
