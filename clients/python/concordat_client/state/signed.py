"""State requests that this client signs. A result is accepted only if f + 1 members have signed it."""

from __future__ import annotations

import copy
import threading
import time
from collections.abc import Callable
from typing import Any

from ..answers import Json
from ..batching import OVERHEAD_BYTES
from ..changes.approvals import approve_request
from ..deadlines import renewed_deadline
from ..delegation import delegation
from ..ed25519 import Key
from ..encoding import H, base64url
from ..envelope import (
    DEPLOY_REQUEST_BYTES_MAX,
    STATE_REQUEST_BYTES_MAX,
    client_id_of,
    client_name,
    create_state_request,
    sign_envelope,
)
from ..epochs import swarm_id_of
from ..errors import NotSent, SwarmError, VerificationError
from ..members import Members
from ..moment import now
from ..proofs import Proofs
from ..races import Rule
from .attestation import check_attested
from .canonical import canonical
from .epoch_confirmer import EpochConfirmer, OwnEnvelope
from .errors import StateError, unknown_outcome
from .failures import state_error_of, without_unsigned_message
from .keep_alives import KEEP_ALIVE_SECONDS, KeepAlives
from .operations import READS, RESERVED, UNORDERED_READS
from .quorum_check import CHECKED_METADATA, is_table_change
from .quorum_reads import QuorumReads
from .turns import MEMBER_TIMEOUT_SECONDS, ROUND_PAUSE_SECONDS, Turns

# The minimum lifetime of a request, even with a shorter timeout, to allow for clock differences.
LIFETIME_SECONDS_MIN = 5.0
# A repeated request needs at least this time, and this multiple of the duration of its previous attempt.
ATTEMPT_SECONDS_MIN, SLOWDOWN = 1.0, 3
# The size of a request's deadline, category, priority, and the lengths of proposer, value and metadata (specification
# 9.2).
REQUEST_HEAD_BYTES = 17
# Error codes that mean that a member has no result for an envelope, and may never have one.
WITHOUT_RESULT = ("NONCE_USED", "BEHIND", "NOT_EXECUTED")
# A minimal read whose value is ignored. The client sends it to learn the current epoch or revision. It is always
# ordered.
SMALLEST_READ = {"op": "get", "key": "~epoch"}


class _Call:
    """One request, sent in a separate envelope."""

    def __init__(self, request: Json, data: bytes, lifetime: float, key: Key) -> None:
        op = request["op"]
        self.request, self.key = request, key
        self.is_read, self.priority = op in READS, "high" if op == "renew" else "normal"
        self.data, self.lifetime = data, lifetime
        self.metadata = CHECKED_METADATA if op == "approve_change" and is_table_change(request.get("change")) else b""
        self.may_be_accepted = False
        self.is_renewed = False
        self.created_at = now()
        self.nonce, self.signed_at, self.expires_at_ms, self.envelope = 0, self.created_at, 0, b""


class SignedRequests:
    """Sends signed state requests.

    Each session signs with a new temporary key on behalf of `key`. Processes that share `key` therefore cannot use
    each other's nonces. Only an operator's call that finds no room uses `key` itself, with a nonce from `take_nonce`.
    """

    def __init__(
        self,
        members: Members,
        proofs: Proofs,
        confirmer: EpochConfirmer,
        turns: Turns,
        genesis: Json,
        key: Key | None,
        take_nonce: Callable[[], int] | None,
    ) -> None:
        self._confirmer = confirmer
        self._key, self._take_nonce = key, take_nonce
        self._members, self._proofs, self._turns, self._genesis = members, proofs, turns, genesis
        self._swarm_id, self._session_key = swarm_id_of(genesis), Key()
        self._keep_alives = KeepAlives(members, proofs, confirmer, turns, self._session_key)
        self._as = {"as": delegation(key, self._swarm_id, self._session_key)} if key else {}
        self.id = client_id_of(key or self._session_key)
        self._quorum_reads = QuorumReads(members, proofs, confirmer, turns, self.id)
        self._lock, self._last_nonce = threading.Lock(), 0
        self._renewed_deadline_ms = 0

    def swarm_time(self) -> float:
        """Returns the clock, or about the log time if an executed request has shown that log time is ahead."""
        return max(time.time(), self._renewed_deadline_ms / 1000)

    def run(self, request: Json, timeout: float, member_timeout: float = MEMBER_TIMEOUT_SECONDS) -> Any:
        """Returns the request's result. Raises StateError if the request fails, or if a write's outcome is unknown."""
        sent = time.monotonic()
        deadline = sent + timeout
        result = self._result_of(request, timeout, member_timeout)
        # ENVELOPE_FULL: other requests filled the batch. f + 1 members have signed that this request changed nothing,
        # so it is safe to retry with a new nonce.
        while result.get("error") == "ENVELOPE_FULL":
            # An attempt that the timeout cuts short would make the outcome unknown.
            needed = min(timeout / 2, max(ATTEMPT_SECONDS_MIN, SLOWDOWN * (time.monotonic() - sent)))
            if time.monotonic() + ROUND_PAUSE_SECONDS + needed >= deadline:
                break
            time.sleep(ROUND_PAUSE_SECONDS)
            sent = time.monotonic()
            result = self._result_of(request, deadline - time.monotonic(), member_timeout)
        # The client approves only after f + 1 members have signed the refusal, and only the caller's own request.
        if result.get("error") == "THRESHOLD_REQUIRED" and self._key:
            left = deadline - time.monotonic()
            return approve_request(
                lambda approval: self.run(approval, left), self._genesis, self._key, request, result, self.swarm_time()
            )
        if "error" in result:
            raise state_error_of(result)
        return result

    def keep_alive(self, renew: Json, timeout: float, member_timeout: float) -> Json:
        """Like `run` for the renewal of unordered leases, but orders the request only if a keep-alive fails."""
        lifetime = self._lifetime(KEEP_ALIVE_SECONDS)
        return self._keep_alives.renew(
            renew["leases"], lifetime, timeout, lambda left: self.run(renew, left, member_timeout)
        )

    def _result_of(self, request: Json, timeout: float, member_timeout: float) -> Any:
        data = self._encoded(request)
        deadline = time.monotonic() + timeout
        self._confirmer.prepare(timeout)
        if request is not SMALLEST_READ:
            self._confirmer.require_served(deadline - time.monotonic())
        if request["op"] in UNORDERED_READS and request is not SMALLEST_READ:
            result = self._quorum_reads.read(request, deadline - time.monotonic(), min(member_timeout, timeout / 2))
            if result is not None:
                return result
        timeout = deadline - time.monotonic()
        call = _Call(request, data, self._lifetime(timeout), self._session_key)
        self._sign_with_new_nonce(call)
        # A copy starts only after the first attempt was sent, so `call.may_be_accepted` already covers it.
        rule = Rule("verified", lambda server, seconds: self._submit(copy.copy(call), server, seconds))
        try:
            result = self._turns.take(
                lambda server, seconds: self._ask(call, server, seconds), timeout, member_timeout, rule
            )
        except (SwarmError, VerificationError) as failed:
            if call.is_read or not call.may_be_accepted:
                raise
            # Rejections are not signed: a Byzantine member can forward a request that it claims to have rejected.
            raise unknown_outcome(request["op"], failed) from failed
        if result is None:
            raise unknown_outcome(request["op"], "members have no result for the request")
        return result

    def _encoded(self, request: Json) -> bytes:
        data = canonical({**request, **self._as})
        is_deployment = request.get("change", {}).get("request", request)["op"] == "deploy_app"
        request_max = DEPLOY_REQUEST_BYTES_MAX if is_deployment else STATE_REQUEST_BYTES_MAX
        limit = min(request_max, self._genesis["batch_bytes_max"] - OVERHEAD_BYTES - REQUEST_HEAD_BYTES)
        if len(data) > limit:
            raise StateError(
                413, "PAYLOAD_TOO_LARGE", f"the request has {len(data)} bytes as JSON, but the limit is {limit}"
            )
        return data

    def _lifetime(self, timeout: float) -> float:
        """Returns a request's lifetime: at most half of the members' maximum, in case this machine's clock is ahead."""
        reach: float = (self._genesis["request_lifetime_max_ms"] - self._genesis["log_time_bound_ms"]) / 1000
        return min(max(timeout, LIFETIME_SECONDS_MIN), reach / 2)

    def _sign_with_new_nonce(self, call: _Call) -> None:
        if self._take_nonce and call.key is self._key:
            call.nonce = self._take_nonce()
        else:
            with self._lock:
                call.nonce = self._last_nonce = self._last_nonce + 1
        call.signed_at = now()
        self._sign(call, int((time.time() + call.lifetime) * 1000))

    def _sign(self, call: _Call, expires_at_ms: int) -> None:
        request = create_state_request(call.data, expires_at_ms, call.priority, call.metadata)
        call.expires_at_ms = expires_at_ms
        call.envelope = sign_envelope(call.key, self._swarm_id, call.nonce, [request])

    def _ask(self, call: _Call, server: str, seconds: float) -> Any:
        """Sends the call to one member. A write that must not be executed twice always keeps its nonce."""
        if call.is_read and call.signed_at.age > call.lifetime:
            self._sign_with_new_nonce(call)
        try:
            return self._submit(call, server, seconds)
        except SwarmError as failed:
            if failed.status == 429:
                self._use_reserved_key(call)
            if call.is_read and failed.code in WITHOUT_RESULT:
                self._sign_with_new_nonce(call)
                raise SwarmError(503, failed.code, failed.message) from None
            refused = failed
        times = call.expires_at_ms, call.signed_at, call.lifetime
        self._sign(call, renewed_deadline(self._members, self._proofs, self._genesis, refused, *times))
        call.is_renewed = True
        return self._submit(call, server, seconds)

    def _use_reserved_key(self, call: _Call) -> None:
        """Signs an operator's idempotent call with the operator's own key, which members always admit."""
        key = self._key
        is_eligible = call.request["op"] in RESERVED or call.request is SMALLEST_READ
        if is_eligible and key and call.key is not key and self._proofs.epochs.known.is_reserved(key.public):
            call.key, call.data = key, canonical(call.request)
            self._sign_with_new_nonce(call)

    def _submit(self, call: _Call, server: str, seconds: float) -> Any:
        name, fields = "submit_state_reads" if call.is_read else "submit_state", {"envelope": base64url(call.envelope)}
        deadline = time.monotonic() + seconds
        was_accepted, call.may_be_accepted = call.may_be_accepted, True
        try:
            response = self._members.call_at(server, name, fields, seconds, once=not call.is_read)
        except SwarmError as failed:
            call.may_be_accepted = was_accepted or not isinstance(failed, NotSent)
            raise
        question = {"envelope": H("envelope", call.envelope).hex()}
        own = OwnEnvelope(f"{client_name(call.key.public)}:{call.nonce}", call.envelope, call.created_at)
        results = [without_unsigned_message(each) for each in response["results"]]
        self._confirmer.verify(lambda: check_attested(self._proofs.epochs, response, question, results), deadline, own)
        (result,) = results
        if result is None and call.is_read:
            raise SwarmError(503, "NOT_EXECUTED", "the read was not executed")
        if result is not None and call.is_renewed:
            self._renewed_deadline_ms = call.expires_at_ms
        return result
