"""Reads the log, and accepts only what f + 1 members of a confirmed epoch have signed (specification 14.7)."""

from __future__ import annotations

import contextlib
import re
import secrets
import time
from collections.abc import Iterator
from typing import Any, NamedTuple, cast

from ..answers import Batch, Decision, Json
from ..errors import FalseProof, SwarmError, VerificationError, must
from ..members import Members
from ..proofs import Proofs
from ..races import Rule
from ..values import parse
from .attestation import attesters_of, check_attested
from .epoch_confirmer import EpochConfirmer
from .turns import MEMBER_TIMEOUT_SECONDS, ROUND_PAUSE_SECONDS, Turns

POLL_SECONDS = 2.0
TIMEOUT_SECONDS = 10.0
# The errors with which members claim that they cannot serve a cursor. They are not signed.
CURSOR_CLAIMS = ("DECISIONS_GONE", "FUTURE_CURSOR", "NOT_ATTESTED")
# The most members that a watch tries before it checks their claims.
CLAIMS_MAX = 8


class Bounds(NamedTuple):
    """The swarm has executed the log up to `executed`, and stores it from `oldest` on."""

    executed: int
    oldest: int


class _Claimed(Exception):
    """Ends a poll after every member has had the chance to serve it."""


@contextlib.contextmanager
def _unless_temporary() -> Iterator[None]:
    """Ends the block without an error after a temporary failure."""
    try:
        yield
    except SwarmError as failed:
        if not failed.is_retryable:
            raise


def _signed_batch(batch: Json) -> dict[str, Any]:
    """Returns the fields of a batch that members sign."""
    decisions = [
        {
            **{name: each[name] for name in ("proposal_id", "status", "category")},
            "value": {"base64url": each["value"]["$base64url"]}
            if "value_encoding" in each
            else {"text": each["value_text"]},
        }
        for each in batch["decisions"]
    ]
    return {**{name: batch[name] for name in ("sequence", "digest", "log_time")}, "decisions": decisions}


def _opened(signed: Json) -> dict[str, Any]:
    if "text" not in signed:
        value = {"$base64url": signed["base64url"]}
        return {"value": value, "value_encoding": "base64url", "value_text": None, "value_is_exact": True}
    value, is_exact = parse(signed["text"])
    return {"value": value, "value_text": signed["text"], "value_is_exact": is_exact}


def _watched(signed: Json) -> Batch:
    """Builds a batch from its signed fields alone."""
    decisions = [{**each, **_opened(each["value"])} for each in signed["decisions"]]
    return cast(Batch, {"cursor": signed["sequence"], **signed, "decisions": decisions})


class VerifiedLog:
    def __init__(self, members: Members, proofs: Proofs, confirmer: EpochConfirmer, turns: Turns) -> None:
        self._members, self._proofs, self._confirmer, self._turns = members, proofs, confirmer, turns

    def follow(self, after: int | None) -> Iterator[Batch]:
        """Yields every batch after a cursor, by default starting with the next batch."""
        cursor = self.bounds().executed if after is None else after
        moved_at = time.monotonic()
        while True:
            batches = self._next_batches(cursor)
            # Signatures do not prove that a response is the latest, so no member serves a watch for long.
            if not batches or time.monotonic() - moved_at >= POLL_SECONDS:
                self._members.move_on()
                moved_at = time.monotonic()
            if not batches:
                time.sleep(ROUND_PAUSE_SECONDS)
            cursor += len(batches)
            yield from batches

    def decision(self, proposal_id: str) -> Decision:
        """Returns a proposal's decision. That a proposal has failed is accepted only from f + 1 members."""
        failures: dict[str, str] = {}

        def ask(server: str, seconds: float) -> Decision:
            answer = self._members.call_at(server, "get_proposal", {"proposal_id": proposal_id}, seconds)
            try:
                found = self._proofs.checked_for(proposal_id, answer)
                self._check_outcome(found["certificate"]["sequence"], proposal_id, found["value_text"])
            except VerificationError as refused:
                raise FalseProof(str(refused)) from None
            except SwarmError as failed:
                failures[server] = failed.code
                raise
            return found

        try:
            return self._turns.take(ask, TIMEOUT_SECONDS)
        except SwarmError as failed:
            reports = list(failures.values()).count(failed.code)
            if failed.code in ("EXPIRED", "REJECTED") and reports <= self._proofs.epochs.known.table["f"]:
                message = f"{proposal_id} is {failed.code.lower()}, but too few members confirm this status"
                raise SwarmError(0, "UNKNOWN_OUTCOME", f"{message}, so it may still be decided") from failed
            raise

    def _check_outcome(self, sequence: int, proposal_id: str, value_text: str | None) -> None:
        """Raises VerificationError unless a request has the outcome `decided` at this sequence.

        A certificate proves only that a request was ordered, which is also true of one that then expired.
        """

        def ask(server: str, seconds: float) -> Batch:
            batches = self._page(server, seconds, sequence - 1, wait_ms=int(POLL_SECONDS * 1000), limit=1)
            if not batches:
                raise SwarmError(503, "BEHIND", f"a member has not executed the batch {sequence}")
            return batches[0]

        batch = self._turns.take(ask, TIMEOUT_SECONDS, rule=Rule("verified", ask))
        outcomes = [(each["proposal_id"], each["status"], each["value_text"]) for each in batch["decisions"]]
        is_decided = (proposal_id, "decided", value_text and value_text.strip()) in outcomes
        must(is_decided, f"{proposal_id} was ordered at sequence {sequence}, but not decided there")

    def bounds(self, after: int = 0) -> Bounds:
        """Returns the bounds of the log, from members that have first waited for the sequence `after`."""
        nonce = secrets.token_hex(32)

        def check(response: Json) -> Bounds:
            epoch = self._proofs.epochs.newest(response["epoch"])
            f = epoch.table["f"]
            question = {"log": "bounds", "nonce": nonce, "after": response["cursor"]}
            signed = [(Bounds(each["executed"], each["oldest"]), each) for each in response["bounds"][: 2 * f + 1]]
            must(all(type(count) is int for bounds, _ in signed for count in bounds), "a bound is not an integer")
            signers = set().union(*(attesters_of(epoch, [each], question, own._asdict()) for own, each in signed))
            must(len(signers) > 2 * f and response["cursor"] >= after, "too few members signed the bounds of the log")
            # Each median lies between the bounds of two honest members.
            return Bounds(*(sorted(counts)[f] for counts in zip(*(bounds for bounds, _ in signed))))

        def ask(server: str, seconds: float) -> Bounds:
            deadline = time.monotonic() + seconds
            response = self._call(server, {"after": after, "nonce": nonce}, seconds)
            return self._confirmer.verify(lambda: check(response), deadline)

        return self._turns.take(ask, TIMEOUT_SECONDS, rule=Rule("verified", ask))

    def _next_batches(self, after: int) -> list[Batch]:
        """Returns the next batches, or none if the poll times out or no member responds."""
        claims: list[str] = []

        def ask(server: str, seconds: float) -> list[Batch]:
            try:
                return self._page(server, seconds, after, wait_ms=int(POLL_SECONDS * 1000))
            except SwarmError as failed:
                if failed.code not in CURSOR_CLAIMS:
                    raise
                claims.append(failed.code)
            # A member that caught up by state transfer lacks batches that the others store, so try those first.
            if len(claims) >= min(len(self._members.servers), CLAIMS_MAX):
                raise _Claimed
            raise SwarmError(503, "BEHIND", f"a member does not serve the batch {after + 1}")

        rule = Rule("poll", lambda server, seconds: self._page(server, seconds, after, wait_ms=0) or None)
        with _unless_temporary(), contextlib.suppress(_Claimed):
            return self._turns.take(ask, TIMEOUT_SECONDS, POLL_SECONDS + MEMBER_TIMEOUT_SECONDS, rule, POLL_SECONDS)
        if claims:
            with _unless_temporary():
                self._check_cursor(after, "FUTURE_CURSOR" in claims)
        return []

    def _check_cursor(self, after: int, may_be_future: bool) -> None:
        """Raises the error that the members' signed bounds prove about a cursor, if they prove one."""
        executed, oldest = self.bounds(after if may_be_future else 0)
        if after + 1 < oldest:
            message = f"too few members store the decisions before sequence {oldest}: continue after {oldest - 1}"
            raise SwarmError(410, "DECISIONS_GONE", message, {"after": after, "oldest": oldest})
        if may_be_future and after > executed:
            message = f"cursor {after} is ahead of the swarm, which is at sequence {executed}"
            details = {"cursor": after, "executed": executed}
            raise SwarmError(400, "FUTURE_CURSOR", f"{message}: check that the cursor comes from this swarm", details)

    def _page(self, server: str, seconds: float, after: int, **fields: int) -> list[Batch]:
        deadline = time.monotonic() + seconds
        response = self._call(server, {"after": after, "attest": True, **fields}, seconds)
        signed = [_signed_batch(each) for each in response["batches"]]
        if signed:
            question = {"log": "batches", "after": after, "through": after + len(signed)}
            self._confirmer.verify(lambda: check_attested(self._proofs.epochs, response, question, signed), deadline)
        return [_watched(each) for each in signed]

    def _call(self, server: str, fields: Json, seconds: float) -> Any:
        try:
            return self._members.call_at(server, "follow_decisions", fields, seconds)
        except SwarmError as refused:
            if refused.code != "INVALID_FIELD" or not re.search(r"\b(attest|nonce)\b", refused.message):
                raise
            raise VerificationError(
                "members older than 0.7.0 do not sign decisions: upgrade them, or pass unverified=True and no genesis"
            ) from refused
