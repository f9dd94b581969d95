"""`Swarm`, the client's entry point."""

from __future__ import annotations

import collections
import copy
import os
import time
import urllib.parse
import weakref
from collections.abc import AsyncIterator, Iterable, Iterator, Mapping, Sequence
from typing import Any, cast

from .access import Access, MemberAddress
from .addresses import bare_token
from .answers import Batch, Decision, Json, Status, Why
from .apps.app import App
from .apps.client import Apps
from .back_off import retry_overloads
from .changes.client import Changes
from .clients.client import Clients
from .contexts.settings import Settings, check_trust, resolve_settings
from .ed25519 import Key
from .epochs import EpochPin, checked_pin
from .errors import SwarmError, VerificationError, must, well_formed
from .members import Members
from .operations import OPERATIONS
from .outcomes import unknown
from .proofs import Proofs
from .proposer import Proposer
from .scope import until_closed
from .signed_proposals import SignedProposals
from .state.client import State
from .state.session import Session
from .tickets.client import Tickets
from .unsigned import Unsigned
from .values import JsonText, written

_RECENT_DECISIONS_MAX = 4096
_SENT_ONCE = {route.http for route in OPERATIONS.values() if not route.idempotent}
_SWARMS: weakref.WeakSet[Swarm] = weakref.WeakSet()


def _after_fork() -> None:
    """Resets each client in a forked child process.

    The child must not share the parent's connections, locks, pending requests, leases or generated signing keys.
    """
    for swarm in list(_SWARMS):
        swarm._members.close()
        swarm._begin(swarm.servers, swarm._members.access)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)


def _accepted(answer: Any, *texts: str) -> Any:
    """Validates and returns a member's response to an unsigned proposal.

    Raises UNKNOWN_OUTCOME if the response lacks `proposal_id` or any of the string fields named in `texts`.
    """
    if "proposal_id" in answer and all(isinstance(answer.get(name), str) for name in texts):
        return answer
    raise unknown(["the response did not come from a member"])


class Swarm:
    """A client of a swarm. It is thread-safe, and threads should share one instance.

    The client signs its proposals and verifies every certificate. It resends the same signed request after a lost
    response, so a proposal is decided at most once. It accepts results of `state` and `tickets` only if a quorum has
    confirmed the epoch within the last 30 s.

    Args:
        servers: Member addresses. They require `genesis` or `unverified`.
        genesis: The parsed genesis.json, from a source that you trust.
        key: The client's identity. By default each process, also a forked one, generates a key. Processes may share
            a key.
        token: The bearer token, which only `servers` receive.
        pin: The oldest epoch whose signatures are accepted.
        context: The name or path of a context, which supplies all other options. Without an address, the default is
            CONCORDAT_CONTEXT, or else the swarm that `concordat up` runs in the working directory. `key`, `access_key`,
            `token` and `pin` replace the context's values.
        ca: A PEM file or PEM text with the only certificate authorities that are trusted for `servers`.
        members: Members of any party, to which the client proves its key. Each has its own `ca`.
        access_key: The admitted key that the client proves to `members`. The default is `key`.
        unverified: Connects to `servers` without a genesis. Members then sign for the client, and the client verifies
            nothing, so one faulty member can deceive it.

    Example:
        with Swarm("127.0.0.1:8002", "127.0.0.1:8003", genesis=read("genesis.json")) as swarm:
            print(swarm.decide({"replicas": 7})["decided_value"])
    """

    def __init__(
        self,
        *servers: str,
        genesis: Json | None = None,
        key: Key | None = None,
        token: str | None = None,
        pin: EpochPin | None = None,
        context: str | os.PathLike[str] | None = None,
        ca: str | os.PathLike[str] | None = None,
        members: Sequence[MemberAddress] | None = None,
        access_key: Key | None = None,
        unverified: bool = False,
    ) -> None:
        own = Settings(servers, members, genesis, ca, key, access_key, token, pin)
        settings = resolve_settings(context, own, unverified)
        self._is_unverified = unverified
        self._pin = checked_pin(settings.pin)
        self._genesis = settings.genesis
        self._given_key = settings.key
        self._access_key = settings.access_key
        access = Access(settings.servers, settings.token, settings.ca, settings.members)
        self._begin(list(access.addresses), access)

    def _begin(self, servers: list[str], access: Access) -> None:
        self._members = Members(servers, copy.copy(access))
        self._gateway = Unsigned(self._members)
        self._recent: collections.deque[str] = collections.deque(maxlen=_RECENT_DECISIONS_MAX)
        self._trust(self._genesis, self._given_key or (Key() if self._genesis else None))
        _SWARMS.add(self)

    def _trust(self, genesis: Json | None, key: Key | None) -> None:
        proofs = Proofs(self._members, genesis, self._pin)
        with well_formed("the genesis"):
            self._members.access.identify(genesis, self._access_key or key)
            own = Proposer(self._members, proofs, genesis, key) if genesis and key else None
            is_given = key is self._given_key
            self._session = Session(self._members, proofs, genesis, key, own.take_nonce if own else None, is_given)
            self._proposer = None
            if genesis and own:
                shared = key if is_given else None
                require_served = self._session.require_served
                self._proposer = SignedProposals(self._members, proofs, genesis, own, shared, require_served)
        self._genesis, self._key, self._proofs = genesis, key, proofs

    @property
    def state(self) -> State:
        """The replicated keys, leases and locks."""
        return State(lambda: self._session)

    @property
    def tickets(self) -> Tickets:
        """Single-use approvals for actions."""
        return Tickets(lambda: self._session)

    @property
    def changes(self) -> Changes:
        """The changes that several operators must approve."""
        return Changes(lambda: self._session)

    @property
    def clients(self) -> Clients:
        """The clients that parties have admitted, and their quotas."""
        return Clients(lambda: self._session)

    @property
    def apps(self) -> Apps:
        """Deploys, lists and removes applications."""
        return Apps(lambda: self._session)

    def app(self, name: str) -> App:
        """Returns the calls, queries and watch of an application. It sends no request."""
        return App(lambda: self._session, name)

    @property
    def servers(self) -> list[str]:
        """The member addresses, in the order in which they are tried."""
        return self._members.servers

    @servers.setter
    def servers(self, servers: list[str]) -> None:
        self._members.servers = self._members.access.normalized(servers)

    @property
    def token(self) -> str:
        """The bearer token, or "" if there is none."""
        return self._members.access.token

    @token.setter
    def token(self, token: str) -> None:
        self._members.access.token = bare_token(token)

    @property
    def genesis(self) -> Json | None:
        """The trusted genesis, or None if this client verifies nothing."""
        return self._genesis

    @genesis.setter
    def genesis(self, genesis: Json | None) -> None:
        check_trust(Settings(genesis=genesis), self._is_unverified)
        self._trust(genesis, self._key)

    @property
    def key(self) -> Key | None:
        """The key that identifies this client, or None if members sign for it."""
        return self._key

    @key.setter
    def key(self, key: Key | None) -> None:
        check_trust(Settings(genesis=self._genesis, key=key), self._is_unverified)
        self._given_key = key
        self._trust(self._genesis, key or (Key() if self._genesis else None))

    def __getstate__(self) -> dict[str, Any]:
        """Omits connections and generated keys, so that a pickled copy starts fresh, like a forked one."""
        return {
            **vars(self),
            "_members": (self.servers, self._members.access),
            "_gateway": None,
            "_proofs": None,
            "_proposer": None,
            "_session": None,
            "_key": None,
            "_recent": None,
        }

    def __setstate__(self, state: dict[str, Any]) -> None:
        vars(self).update(state)
        self._begin(*state["_members"])

    def __enter__(self) -> Swarm:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Ends open watches, revokes all leases, and closes idle connections. The client remains usable.

        If a lock is still held, or a lease's `with` block or a ticket's effect is running, the client first sets every
        `lost` event. It then waits up to 10 s for them to end, while it renews the leases. After that time, the leases
        expire instead. For the caller's own `with` block, that wait continues in the background.
        """
        self._members.end_watches()
        self._session.close()
        self._members.close()

    def call(
        self, name: str, /, *, timeout: float | None = None, headers: Mapping[str, str] | None = None, **fields: Any
    ) -> Any:
        """Calls an operation of OPERATIONS by name, as in `call("get_history", limit=5)`. The response is not verified.

        Fields that are None are omitted, except a proposal's `value`. Write `from_` for the field `from`. Raises
        SwarmError if the call fails, and ValueError if it cannot be encoded.
        """
        return self._members.call(name, fields, timeout=timeout, headers=headers)

    def ask(self, path: str, body: object = None, timeout: float = 5) -> Any:
        """Sends a raw GET, or a POST if there is a body, to a path below /api/v1. Returns the unverified response.

        Raises SwarmError if the request fails.
        """
        data = body if body is None or isinstance(body, bytes) else written(body, path="body").encode()
        once = data is not None and f"POST /api/v1/{path.split('?')[0]}" in _SENT_ONCE
        return self._members.ask(f"/api/v1/{path}", data, timeout, once)

    def propose(
        self,
        /,
        value: object,
        timeout: float = 30,
        *,
        category: str = "general",
        priority: str = "normal",
        metadata: Json | JsonText | None = None,
    ) -> str:
        """Submits a JSON value and returns its proposal id, without waiting for the decision.

        The proposal expires if it is not decided within `timeout` seconds. Raises SwarmError if the proposal is
        rejected or its outcome is unknown.

        Example:
            proposal_id = swarm.propose({"replicas": 7}, priority="high")
        """
        fields = {"category": category, "priority": priority, "metadata": metadata}
        if self._proposer:
            return self._proposer.propose(value, timeout, fields)
        response = retry_overloads(
            lambda left: self.call("propose", timeout=5, **self._unsigned(value, left, fields)), timeout
        )
        return cast(str, _accepted(response)["proposal_id"])

    def decide(
        self,
        /,
        value: object,
        timeout: float = 30,
        *,
        category: str = "general",
        priority: str = "normal",
        metadata: Json | JsonText | None = None,
    ) -> Decision:
        """Submits a JSON value, waits up to `timeout` seconds, and returns the decision with its certificate.

        Raises VerificationError if the certificate is invalid, and SwarmError if the proposal is not decided. After the
        code UNKNOWN_OUTCOME, it may still have been decided.

        Example:
            decision = swarm.decide({"action": "scale", "replicas": 7})
            print(decision["proposal_id"], decision["decided_value"])
        """
        fields = {"category": category, "priority": priority, "metadata": metadata}
        if self._proposer:
            known_epoch = self._proofs.known_epoch
            decided = self._proposer.decide(value, timeout, fields)
            is_current = decided["certificate"]["epoch"] >= known_epoch
            must(is_current, "the certificate is from an epoch that had ended before the request")
        else:
            response = retry_overloads(
                lambda left: self._gateway.decide({**self._unsigned(value, left, fields), "wait": True}, left + 3),
                timeout,
            )
            decided = self._proofs.checked(_accepted(response, "status"))
        self._recent.append(decided["proposal_id"])
        return decided

    def _unsigned(self, value: object, timeout: float, fields: Json) -> dict[str, Any]:
        return {"value": value, "timeout_ms": int(timeout * 1000), **fields}

    def decision(self, proposal_id: str) -> Decision:
        """Returns a proposal's decision.

        Raises SwarmError if it is not decided, and VerificationError for an invalid certificate.
        """
        # This client may have received the decision from another member, so the current member may be lagging.
        if proposal_id in self._recent.copy():
            return self._proofs.executed_decision(proposal_id)
        if not self._genesis:
            return self._proofs.decision(proposal_id)
        return self._session.log.decision(proposal_id)

    def watch(self, after: int | None = None) -> Iterator[Batch]:
        """Yields every executed batch after the cursor `after`, in order. By default it starts with the next batch.

        With a genesis, f + 1 members have signed each batch with its outcomes. The watch survives member failures, and
        ends when the client is closed. Raises SwarmError with the code FUTURE_CURSOR if the swarm has not reached
        `after`, or DECISIONS_GONE if too few members still store the next batch.

        Example:
            for batch in swarm.watch():
                print([each["value"] for each in batch["decisions"]])
        """
        batches = self._session.log.follow(after) if self._genesis else self._reported_batches(after)
        return until_closed(self._members.closed, batches)

    def _reported_batches(self, after: int | None) -> Iterator[Batch]:
        cursor = self.call("follow_decisions", after=2**53 - 1, timeout=5)["executed"] if after is None else after
        gone = future = 0
        while True:
            try:
                batches, gone = self._batches_after(cursor), 0
            except (SwarmError, VerificationError) as failed:
                if isinstance(failed, SwarmError):
                    gone += failed.code == "DECISIONS_GONE"  # Other members may still have these decisions.
                    # A faulty member can return a false FUTURE_CURSOR, so raise it only after three in a row.
                    future = future + 1 if failed.code == "FUTURE_CURSOR" else 0
                    may_be_reached = 0 < future < 3
                    if not failed.is_retryable and not 0 < gone < 8 and not may_be_reached:
                        raise
                self._members.avoid(self._members.last_asked)
                time.sleep(0.2)
                continue
            future = 0
            cursor += len(batches)
            yield from batches

    def _batches_after(self, cursor: int) -> list[Batch]:
        start = time.monotonic()
        answer = self.call("follow_decisions", after=cursor, wait_ms=2000, timeout=5)
        with well_formed("the response"):
            batches: list[Batch] = list(answer["batches"])
            must(
                batches or time.monotonic() - start >= 1,
                "the member ended the long poll too early, although it had no decisions to report",
            )
            for expected, batch in enumerate(batches, cursor + 1):
                must(batch["cursor"] == expected and isinstance(batch["decisions"], list), "the response skips a batch")
        return batches

    def status(self) -> Status:
        """Returns the status of the swarm, as reported by one member."""
        return cast(Status, self.call("get_cluster_status"))

    def get_swarm_security_status(self) -> dict[str, Any]:
        """Returns the swarm's security status, which a member fetches from the orchestrator. It is not verified.

        Raises SwarmError with the code NO_ORCHESTRATOR if none responds, or FORBIDDEN for a restricted client.

        Example:
            level = swarm.get_swarm_security_status()["security"]["threat_level"]
        """
        return cast("dict[str, Any]", self.call("get_security_status", timeout=10))

    def why(self, proposal_id: str) -> Why:
        """Returns one member's explanation of why a proposal is not decided, and what would help."""
        return cast(Why, self.call("explain_proposal", proposal_id=proposal_id))

    async def events(
        self, agent: str, events: Iterable[str] = ("decided", "view_change", "threat"), after: int | None = None
    ) -> AsyncIterator[dict[str, Any]]:
        """Yields WebSocket events until the connection ends or the client is closed. Requires the package `websockets`.

        `agent` is a name for this subscriber, and `events` selects the event types. `after` is the cursor to resume
        from. With a genesis, `decided` events are verified like the batches of `watch`.
        """
        # Imported here, because importing asyncio would slow the start of every program that does not use events.
        from .frames import frames_of
        from .verified_events import verified_events

        types = list(events)
        query = {"events": ",".join(types), **({} if after is None or self._genesis else {"after": after})}
        frames = frames_of(self._members, f"/ws/{agent}?{urllib.parse.urlencode(query)}")
        if self._genesis:
            # An empty list selects the default events, which include `decided`.
            frames = verified_events(self._session, frames, not types or "decided" in types, after)
        try:
            async for frame in frames:
                yield frame
        finally:
            await frames.aclose()
