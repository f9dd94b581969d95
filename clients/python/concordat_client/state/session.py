"""One process's session with the shared state. It sends requests, renews leases, and reads from members."""

from __future__ import annotations

import math
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any, TypeVar

from ..answers import Json
from ..ed25519 import Key
from ..epochs import Epoch, swarm_id_of
from ..errors import FalseProof, SwarmError, VerificationError, must
from ..members import Members
from ..pools import Pools
from ..proofs import Proofs
from ..races import Rule
from ..scope import until_closed
from ..tickets.answers import TicketReceipt
from ..tickets.feed import TicketFeed
from ..tickets.receipts import newest_ticket
from .answers import Change, Found
from .attestation import check_attested
from .canonical import INTEGER_MAX
from .epoch_confirmer import EpochConfirmer
from .epoch_survey import EpochSurvey
from .errors import check_reached, client_closed, refusal
from .key_check import KeyCheck
from .key_proof import check_newest, proven_key
from .leases import Leases
from .quorum_check import majority_verdict
from .requests import check_seconds
from .signed import SMALLEST_READ, SignedRequests
from .turns import MEMBER_TIMEOUT_SECONDS, ROUND_PAUSE_SECONDS, Turns
from .unsigned import UnsignedRequests
from .verified_log import VerifiedLog
from .waiters import Hint, Waiters

T = TypeVar("T")

POLL_SECONDS = 2.0
# The minimum time that is added to a long poll's wait, so that the member can collect signatures for its response.
ANSWER_SECONDS_MIN = 0.5


class Session:
    """A client's session. A new session is created in a forked child, and when the client's genesis or key changes."""

    def __init__(
        self,
        members: Members,
        proofs: Proofs,
        genesis: Json | None,
        key: Key | None,
        take_nonce: Callable[[], int] | None,
        is_key_given: bool,
    ) -> None:
        self._members, self._proofs, self._has_genesis = members, proofs, bool(genesis)
        self._identity = (genesis, key) if genesis and key else None
        self._turns = turns = Turns(members)
        self._confirmer: EpochConfirmer = EpochConfirmer(
            EpochSurvey(members, proofs), proofs, lambda timeout: self._requests.run(SMALLEST_READ, timeout)
        )
        self._requests = (
            SignedRequests(members, proofs, self._confirmer, turns, genesis, key, take_nonce)
            if genesis
            else UnsignedRequests(members, turns)
        )
        self.log = VerifiedLog(members, proofs, self._confirmer, turns)
        request_lifetime = genesis["request_lifetime_max_ms"] / 1000 if genesis else math.inf
        self.id = self._requests.id
        self.has_temporary_key = bool(genesis) and not (key and is_key_given)
        keep_alive = self._requests.keep_alive if isinstance(self._requests, SignedRequests) else None
        self._run: Callable[..., Any] = self._requests.run
        if genesis and key and is_key_given:
            self._run = KeyCheck(key, self._requests.run).run
        self._leases = Leases(self._run, request_lifetime, keep_alive)
        self.running = self._leases.running
        self.swarm_id = swarm_id_of(genesis).hex() if genesis else ""
        self.batch_bytes_max: int = genesis["batch_bytes_max"] if genesis else 0
        predecessor = genesis.get("predecessor") if genesis else None
        self.origin_id: str = predecessor["origin_id"] if predecessor else self.swarm_id
        # The oldest protocol of a ticket. A successor inherits tickets, and its genesis does not name their protocol.
        self.first_protocol = 0 if not genesis or predecessor else Epoch(genesis, swarm_id_of(genesis)).protocol
        self.pools = Pools()
        # Interleaved uploads of large arguments could use up the requester's room before any of them is complete.
        self.upload_lock = threading.Lock()
        self.waiters = Waiters(self, self.pools.locks)
        self.ticket_feed = TicketFeed(self.poll)
        # The approvers' keys that cannot vote, by the keys of a policy, and the time until which calls use them.
        self.unusable_keys: tuple[float, dict[tuple[str, ...], frozenset[str]]] = (-math.inf, {})
        # Counts the calls of `close`, so that a waiter whose lease was ended by `close` does not queue again.
        self.closings = 0
        # A revision that the swarm is known to have reached.
        self._reached = 0

    @property
    def leases(self) -> Leases:
        return self._leases

    @property
    def identity(self) -> tuple[Json, Key]:
        """The genesis and the key with which the client approves changes."""
        if self._identity is None:
            raise ValueError("approving a change requires `genesis` and an operator's `key`")
        return self._identity

    @property
    def protocol(self) -> int | None:
        """The protocol of the latest verified epoch, or None without a genesis."""
        return self._proofs.epochs.known.protocol if self._has_genesis else None

    @property
    def has_one_server(self) -> bool:
        return len(self._members.servers) == 1

    def has_party(self, party: str) -> bool:
        """Returns False if the latest verified epoch has no member of this name."""
        return not self._has_genesis or party in self._proofs.epochs.known.names

    def until_closed(self, items: Iterator[T]) -> Iterator[T]:
        """Yields the items of a watch until the client is closed."""
        return until_closed(self._members.closed, items)

    def close(self) -> None:
        self.closings += 1
        self.ticket_feed.end_all(client_closed())
        self._leases.close()

    def run(self, request: Json, timeout: float) -> Any:
        """Submits a request for ordering, and returns its result."""
        check_seconds("timeout", timeout)
        result = self._run(request, timeout)
        self._reached = result.get("revision", self._reached)
        return result

    def swarm_time(self) -> float:
        """Returns the time from which the life of an approval counts, in seconds since 1970."""
        return self._requests.swarm_time() if isinstance(self._requests, SignedRequests) else time.time()

    def check_quorum(self, change: Json, force: bool, timeout: float) -> str | None:
        """Returns the members' warning about a change. Without `force`, raises if the change loses the quorum."""
        check_seconds("timeout", timeout)
        try:
            loses_quorum, warning = majority_verdict(self._members, change, timeout)
        except SwarmError:
            if force:
                return None
            raise
        if loses_quorum and not force:
            raise refusal("WOULD_LOSE_QUORUM", f"{warning}: correct that first, or override this check with force=True")
        return warning

    def read_any(self, name: str, fields: Json, at_least: int, timeout: float) -> Any:
        """Reads from one member, without verifying the response."""

        def ask(server: str, seconds: float) -> Any:
            response = self._members.call_at(server, name, {**fields, "read": "any", "at_least": at_least}, seconds)
            must(response["revision"] >= at_least, f"the response is from a revision before {at_least}")
            return response

        check_seconds("timeout", timeout)
        return self._take_from(at_least, ask, timeout)

    def require_served(self, timeout: float) -> float:
        """See `EpochConfirmer.require_served`. Without a genesis, the client knows no protocol."""
        return self._confirmer.require_served(timeout) if self._has_genesis else timeout

    def read_proven(self, key: str, at_least: int, timeout: float) -> Found:
        if not self._has_genesis:
            raise ValueError("a proven read requires `genesis`, against which the proof is verified")
        epochs, fields = self._proofs.epochs, {"key": key, "read": "proven", "at_least": at_least}

        def ask(server: str, seconds: float) -> Found:
            response = self._members.call_at(server, "get_key", fields, seconds)
            try:
                found = proven_key(epochs, response.get("proof", {}), key)
                must(found["revision"] >= at_least, f"the proof is from a revision before {at_least}")
                must(found["entry"] == response.get("entry"), "the response does not match its proof")
            except VerificationError as refused:
                raise FalseProof(str(refused)) from None
            # Do not report a failure of this check as FalseProof. An honest member can fail it if the member has not
            # yet entered the newest epoch.
            check_newest(epochs, response["proof"])
            return found

        check_seconds("timeout", timeout)
        deadline = time.monotonic() + timeout
        self._confirmer.survey(timeout)
        return self._take_from(at_least, ask, deadline - time.monotonic())

    def read_receipt(self, ticket: int, at_least: int, timeout: float) -> TicketReceipt:
        def ask(server: str, seconds: float) -> TicketReceipt:
            deadline = time.monotonic() + seconds
            fields = {"ticket": ticket, "at_least": at_least}
            try:
                response: TicketReceipt = self._members.call_at(server, "get_receipt", fields, seconds)
            except SwarmError as refused:
                # Drop the details: rejections are not signed, and the caller could mistake a ticket in them for a
                # verified one.
                raise SwarmError(refused.status, refused.code, refused.message) from None
            if self._has_genesis:
                # A Byzantine member could return an old receipt, or the receipt of another ticket.
                proven = self._confirmer.verify(lambda: newest_ticket(self._proofs.epochs, response), deadline)
                must(proven["id"] == ticket, f"the receipt is not for ticket {ticket}")
                must(proven["revision"] >= at_least, f"the receipt is from a revision before {at_least}")
            return response

        check_seconds("timeout", timeout)
        return self._take_from(at_least, ask, timeout)

    def poll(self, of: str, prefix: str, after: int, wait: float, timeout: float) -> tuple[int, list[Change]]:
        """Polls for changes, and returns the next `after` with the changes.

        Returns no changes if no member responds.
        """
        question, wait, start = {"of": of, "prefix": prefix, "after": after}, min(wait, POLL_SECONDS), time.monotonic()
        fields = {**question, "attest": self._has_genesis}

        def ask(server: str, seconds: float, wait_ms: int = int(wait * 1000)) -> tuple[int, list[Change]]:
            deadline = time.monotonic() + seconds
            reader = self._members.access.reader_field(server)
            response = self._members.call_at(server, "watch_state", {**fields, "wait_ms": wait_ms, **reader}, seconds)
            answer = {"revision": response["revision"], "changes": response["changes"]}
            if self._has_genesis:
                signed = {**question, **reader, "through": response["revision"]}
                self._confirmer.verify(lambda: check_attested(self._proofs.epochs, response, signed, answer), deadline)
            return response["revision"], response["changes"]

        def check(server: str, seconds: float) -> tuple[int, list[Change]] | None:
            """A waiting member is slow only if another member has changes to report."""
            revision, changes = ask(server, seconds, 0)
            return (revision, changes) if changes else None

        try:
            seconds = self.require_served(wait + max(timeout, ANSWER_SECONDS_MIN))
            revision, changes = self._take_from(
                after, ask, seconds, wait, Rule("poll", check) if self._has_genesis else None
            )
        except SwarmError as failed:
            if not failed.is_retryable:
                raise
            return after, []
        if self._has_genesis or revision > after:
            self._reached = max(self._reached, revision)
        if not changes:
            # Poll another member next, in case this member is serving stale data. Signatures prove that a response is
            # complete up to its revision, but not that this revision is the latest.
            self._members.move_on()
            time.sleep(max(0, start + min(wait, ROUND_PAUSE_SECONDS) - time.monotonic()))
        return revision, changes

    def poll_turn(self, name: str, lease: int, after: int, wait: float, timeout: float) -> Hint:
        """Polls until a lease holds a lock."""
        wait = min(wait, POLL_SECONDS)
        fields = {"of": "locks", "prefix": name, "after": after, "lease": lease}

        def ask(server: str, seconds: float, wait_ms: int = int(wait * 1000)) -> Hint:
            response = self._members.call_at(server, "watch_state", {**fields, "wait_ms": wait_ms}, seconds)
            fences = {each["lease"]: each["fence"] for each in response["holders"]}
            must(
                all(type(each) is int and each <= INTEGER_MAX for each in fences.values()), "a fence is not an integer"
            )
            return Hint(fences, response["queued"] is not False)

        def check(server: str, seconds: float) -> Hint | None:
            hint = ask(server, seconds, 0)
            if lease not in hint.fences:
                return None
            # A hint is not signed, and a false one must not make the client leave its member.
            _, changes = self.poll("locks", name, hint.fences[lease] - 1, 0, seconds)
            signed = [(each["kind"], each["key"], each.get("lease")) for each in changes]
            return hint if ("acquired", name, lease) in signed else None

        try:
            seconds = wait + max(timeout, ANSWER_SECONDS_MIN)
            return self._turns.take(ask, seconds, wait + MEMBER_TIMEOUT_SECONDS, Rule("poll", check))
        except SwarmError as failed:
            if not failed.is_retryable:
                raise
            return Hint({}, is_queued=True)

    def move_on(self) -> None:
        """Switches this thread to the next member."""
        self._members.move_on()

    def _take_from(
        self,
        revision: int,
        ask: Callable[[str, float], T],
        timeout: float,
        wait: float = 0,
        poll_rule: Rule | None = None,
    ) -> T:
        """Runs a request with failover. Raises FUTURE_REVISION if the swarm has not reached `revision`.

        The client confirms FUTURE_REVISION with a linearizable read instead of relying on one member, which may be
        Byzantine.
        """
        deadline = time.monotonic() + timeout

        def checked(server: str, seconds: float) -> T:
            try:
                return ask(server, seconds)
            except SwarmError as failed:
                is_claimed = failed.code == "FUTURE_REVISION"
                if is_claimed:
                    # Forget the cached revision: the swarm may have been replaced since the last check.
                    self._reached = 0
                if is_claimed or failed.is_retryable:
                    self._members.avoid(server)
                    self._check_reached(revision, min(MEMBER_TIMEOUT_SECONDS, deadline - time.monotonic()))
                if is_claimed:
                    raise SwarmError(503, "BEHIND", f"a member has not reached revision {revision}") from None
                raise

        rule = poll_rule if wait else Rule("unverified", ask)
        return self._turns.take(checked, timeout, wait + MEMBER_TIMEOUT_SECONDS, rule, wait)

    def _check_reached(self, revision: int, timeout: float) -> None:
        """Raises FUTURE_REVISION if a linearizable read shows an earlier revision. Does nothing if that read fails."""
        if revision <= self._reached or timeout <= 0:
            return
        try:
            current = self.run({"op": "get", "key": "~"}, timeout)["revision"]
        except (SwarmError, VerificationError):
            return
        check_reached(revision, current)
