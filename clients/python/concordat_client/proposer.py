"""Submits signed proposals. A proposal keeps its nonce across retries, so it is decided at most once."""

from __future__ import annotations

import copy
import functools
import json
import time
from typing import Any

from .answers import Decision, Json
from .batching import GRACE_SECONDS, OVERHEAD_BYTES, Batcher, Receipt, Submission
from .deadlines import renewed_deadline
from .delegation import DelegatedKey
from .ed25519 import Key
from .encoding import base64url
from .envelope import Request, client_name, sign_envelope
from .epochs import AFTER_ALL_EPOCHS, swarm_id_of
from .errors import SwarmError, VerificationError
from .members import Members
from .moment import now
from .outcomes import UNDECIDED, Tries, unknown
from .proofs import CATCH_UP_SECONDS, Proofs, with_value
from .scope import no_later_than

RETRY_LOOKUP_SECONDS = 0.02


class _Proposal:
    """One caller's request, and the envelopes in which it has been sent."""

    def __init__(self, submission: Submission, index: int) -> None:
        self.submission, self.index, self.request = submission, index, submission.requests[index]
        self.carriers = [submission]

    @property
    def nonce(self) -> int:
        return (self.submission.first_nonce or 0) + self.index

    def resend_alone(self, expires_at_ms: int) -> None:
        request = self.request._replace(expires_at_ms=expires_at_ms)
        self.submission, self.index = Submission(self.submission.wait, [request], self.nonce), 0
        self.carriers.append(self.submission)


class Proposer:
    """Submits the proposals that one key signs."""

    def __init__(self, members: Members, proofs: Proofs, genesis: Json, key: Key | DelegatedKey) -> None:
        self._members, self._proofs, self._genesis = members, proofs, genesis
        self._delegated = key if isinstance(key, DelegatedKey) else None
        self._key = key.session_key if isinstance(key, DelegatedKey) else key
        self._swarm_id, self._name = swarm_id_of(genesis), client_name(self._key.public)
        self._batcher = Batcher(genesis, self._delegated.field_bytes if self._delegated else 0)
        self._checked_token: str | None = None

    def take_nonce(self) -> int:
        return self._batcher.take_nonce()

    def propose(self, request: Request, timeout: float) -> str:
        proposal, receipt = self._submit_request(request, timeout, wait=False)
        return self._id(proposal) if receipt else self._look_up(proposal)["proposal_id"]

    def decide(self, request: Request, timeout: float) -> Decision:
        proposal, receipt = self._submit_request(request, timeout, wait=True)
        if receipt and proposal.index in receipt.certified:
            return self._decision(proposal, receipt.answer)
        if receipt and receipt.answer["status"].upper() in UNDECIDED and len(proposal.carriers) == 1:
            raise self._undecided(proposal.submission.tries, self._status(proposal, receipt.answer["status"]))
        return self._look_up(proposal)

    def _status(self, proposal: _Proposal, status: str) -> SwarmError:
        return SwarmError(200, status.upper(), f"{self._id(proposal)} is not decided")

    def _undecided(self, tries: Tries, failed: SwarmError) -> SwarmError:
        is_proven = failed.code in UNDECIDED and tries.is_confirmed(failed, self._genesis["f"])
        return failed if is_proven else unknown([*tries.failures.values()])

    def _id(self, proposal: _Proposal) -> str:
        return f"{self._name}:{proposal.nonce}"

    def _submit_request(self, request: Request, timeout: float, wait: bool) -> tuple[_Proposal, Receipt | None]:
        start, created_at, expires_at = time.monotonic(), now(), request.expires_at_ms
        request = self._delegated.named(request) if self._delegated else request
        self._check(request, timeout)
        self._check_token(timeout)
        with self._batcher.pending(request, wait) as position:
            proposal = _Proposal(*position)
            try:
                try:
                    return proposal, self._receipt(proposal, start + timeout)
                except SwarmError as failed:
                    refused = failed
                with no_later_than(start + timeout + GRACE_SECONDS):
                    times = expires_at, created_at, timeout
                    proposal.resend_alone(renewed_deadline(self._members, self._proofs, self._genesis, refused, *times))
                return proposal, self._receipt(proposal, start + timeout)
            except SwarmError as failed:
                tries = [each.tries for each in proposal.carriers]
                if not all(each.is_refused(self._genesis["f"]) for each in tries):
                    raise unknown([*tries[-1].failures.copy().values(), failed]) from failed
                # Members check the fields before they look for room. After POOL_FULL, only the deadline can have
                # become invalid.
                if failed.code == "INVALID_FIELD" and (pool_full := tries[0].pool_full):
                    raise copy.copy(pool_full) from None
                raise

    def _check(self, request: Request, timeout: float) -> None:
        """Rejects a request locally if no honest member would accept it.

        A local rejection proves that the request was not executed. A member's rejection does not, because it is not
        signed.
        """
        lifetime, size_max = self._genesis["request_lifetime_max_ms"] / 1000, self._genesis["batch_bytes_max"]
        if timeout <= 0:
            raise SwarmError(
                400, "INVALID_FIELD", f"timeout must be greater than 0, not {timeout}: the deadline has already passed"
            )
        if timeout > lifetime:
            raise SwarmError(
                400, "INVALID_FIELD", f"timeout is too long: the deadline may be at most {lifetime:g} s ahead"
            )
        if OVERHEAD_BYTES + 8 + len(request.content) > size_max:
            raise SwarmError(413, "PAYLOAD_TOO_LARGE", f"the request does not fit a batch of {size_max} bytes")

    def _check_token(self, timeout: float) -> None:
        """Tests the bearer token with a read before the first write, if the client has at most f addresses.

        Such a client cannot get the f + 1 rejections that prove that a write failed. Without this test, a wrong
        token would be reported as UNKNOWN_OUTCOME.
        """
        access = self._members.access
        token = access.token
        required = [each for each in self._members.servers if not access.is_optional(each)]
        if token == self._checked_token or len(required) > self._genesis["f"]:
            return
        try:
            self._members.call("list_epochs", {"after": AFTER_ALL_EPOCHS}, timeout=min(3, timeout / 3))
        except SwarmError as failed:
            if failed.status == 401:
                raise
        self._checked_token = token

    def _receipt(self, proposal: _Proposal, deadline: float) -> Receipt | None:
        """Submits the proposal and returns the member's response.

        Returns None if the proposal was resent and its nonce is already used. The earlier copy may then have been
        executed.
        """
        while True:
            try:
                receipt = proposal.submission.receipt(self._attempt, deadline)
            except SwarmError as refused:
                if refused.code == "NONCE_USED" and len(proposal.carriers) > 1:
                    return None
                if len(proposal.submission.requests) == 1 or not (
                    refused.status in (400, 413) or refused.code == "RATE_LIMITED"
                ):
                    raise
                # Another request in the envelope may have caused the rejection, so resend this one alone. Both copies
                # have the same nonce and deadline, so at most one is executed.
                proposal.resend_alone(proposal.request.expires_at_ms)
            else:
                self._members.stay_with(receipt.server)
                return receipt

    def _attempt(self, submission: Submission, timeout: float) -> Receipt:
        first_nonce = self._batcher.release(submission, timeout)
        # Ed25519 is deterministic: every attempt sends the same bytes.
        requests = self._delegated.with_delegation(submission.requests) if self._delegated else submission.requests
        envelope = sign_envelope(self._key, self._swarm_id, first_nonce, requests)
        submission.envelope = base64url(envelope)
        usual = self._members.servers[0]
        if submission.wait:
            # First try the least busy member. If that member fails or does not certify every request, fall back to the
            # first server, so that load balancing never causes a call to fail.
            try:
                receipt = self._ask(submission, envelope, timeout, spread=True)
                if receipt.server == usual or len(receipt.certified) == len(submission.requests):
                    return receipt
            except SwarmError as refused:
                # Fall back only if the error is specific to the chosen member, such as a rejection or a full queue
                # (429). For other temporary errors, the caller retries, and the failed member is already being avoided.
                if self._members.last_asked == usual or (refused.is_retryable and refused.status != 429):
                    raise
            self._members.avoid(self._members.last_asked)
        return self._ask(submission, envelope, timeout, spread=False)

    def _ask(self, submission: Submission, envelope: bytes, timeout: float, spread: bool) -> Receipt:
        answer = self._submit(submission, envelope, timeout, spread)
        server = self._members.last_asked
        status = answer.get("status")
        if not isinstance(status, str) or (submission.wait and status not in ("decided", "partial")):
            failed = SwarmError(200, str(status).upper(), f"{server} reports that the proposal is not decided")
            submission.tries.note(server, failed)
            if not submission.tries.is_settled(failed, self._genesis["f"], self._members.servers):
                self._members.avoid(server)
                raise SwarmError(0, "UNREACHABLE", str(failed))
        reported = self._proofs.certified(answer, envelope)
        # The certificate covers the batch's time, but not the member's list of indexes. Check each listed request
        # against that time: a request that was ordered after its deadline has expired and was not executed.
        certified = frozenset(
            index
            for index, request in enumerate(submission.requests)
            if index in reported and answer["certificate"]["batch"]["time"] <= request.expires_at_ms
        )
        return Receipt(server, answer, certified)

    def _submit(self, submission: Submission, envelope: bytes, timeout: float, spread: bool) -> Any:
        fields = {"envelope": submission.envelope, "wait": submission.wait}
        call = functools.partial(self._members.call, signed=(submission.tries, self._genesis["f"]))
        if not submission.wait:
            return call("submit_envelope", fields, timeout=timeout, spread=spread)
        return call(
            "submit_envelope",
            {**fields, "certificate": True},
            timeout=timeout,
            spread=spread,
            is_proven=lambda answer: bool(self._proofs.certified(answer, envelope)),
        )

    def _decision(self, proposal: _Proposal, answer: Json) -> Decision:
        """Builds the decision that `get_proposal` would return for this request."""
        # Copy, so that each caller can modify its result. A JSON round trip is several times faster than deepcopy.
        shared, byzantine = json.loads(json.dumps([answer["certificate"], answer.get("byzantine_detected", [])]))
        # Drop `decided_value`: it is not verified, and this certificate is reused for every request in the envelope.
        shared.pop("decided_value", None)
        certificate = {
            **shared,
            "proposal_id": self._id(proposal),
            "request_index": proposal.index,
            "envelope": proposal.submission.envelope,
        }
        of_pbft = "prepares" if "prepares" in certificate else "commits"
        reported = {
            "proposal_id": certificate["proposal_id"],
            "status": "decided",
            "duration_ms": answer.get("duration_ms"),
            "view": certificate["view"],
            "votes_received": len(certificate[of_pbft if self._genesis["engine"] == "pbft" else "votes"]),
            "byzantine_detected": byzantine,
            "certificate": certificate,
        }
        return with_value(reported, proposal.request.value)

    def _look_up(self, proposal: _Proposal) -> Decision:
        decision = self._proven(self._id(proposal))
        if all(decision["certificate"]["envelope"] != each.envelope for each in proposal.carriers):
            raise SwarmError(
                409,
                "NONCE_USED",
                "another request has used this nonce: check whether another process uses the same key",
            )
        return decision

    def _proven(self, proposal_id: str) -> Decision:
        """Fetches the certificate of a proposal that a member reported as executed.

        If one member returns an error, the next member is tried.
        """
        tries, deadline = Tries(), time.monotonic() + CATCH_UP_SECONDS
        while True:
            try:
                with no_later_than(deadline):
                    return self._proofs.decision(proposal_id)
            except (SwarmError, VerificationError) as failed:
                tries.note(self._members.last_asked, failed)
                if tries.is_settled(failed, self._genesis["f"], self._members.servers) or time.monotonic() > deadline:
                    if isinstance(failed, VerificationError):
                        raise
                    raise self._undecided(tries, failed) from None
            # `move_on` would skip avoided members, but an avoided member may be the one that has the certificate.
            servers = sorted(self._members.servers)
            following = [each for each in servers if each > self._members.last_asked]
            self._members.prefer((following or servers)[0])
            time.sleep(RETRY_LOOKUP_SECONDS)
