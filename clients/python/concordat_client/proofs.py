"""Converts a member's response into a decision. With a genesis, only the verified certificate is trusted."""

from __future__ import annotations

import threading
import time
from typing import cast

from .answers import Decision, Json
from .decisions import check_envelope, proven_value
from .epochs import EpochPin
from .errors import SwarmError, VerificationError, must, well_formed
from .known_epochs import KnownEpochs
from .members import Members
from .values import opened

CATCH_UP_SECONDS = 5.0


def with_value(answer: Json, data: bytes) -> Decision:
    value, text, exact = opened(data)
    return cast(Decision, {**answer, "decided_value": value, "value_text": text, "value_is_exact": exact})


class Proofs:
    def __init__(self, members: Members, genesis: Json | None, pin: EpochPin | None = None) -> None:
        self._members, self._genesis, self._pin = members, genesis, pin
        self._lock = threading.Lock()
        self._epochs: KnownEpochs | None = None

    @property
    def epochs(self) -> KnownEpochs:
        """The verified epochs. All threads share them, so that every thread knows when an epoch has ended."""
        with self._lock:
            if self._epochs is None:
                call = self._members.call
                self._epochs = KnownEpochs(
                    self._genesis or {}, fetch=lambda after: call("list_epochs", {"after": after}), pin=self._pin
                )
            return self._epochs

    @property
    def known_epoch(self) -> int:
        return self._epochs.known.number if self._epochs else 0

    def checked(self, answer: Json) -> Decision:
        if answer["status"] != "decided":
            raise SwarmError(200, answer["status"].upper(), f"{answer['proposal_id']} is not decided")
        if not self._genesis:
            return cast(Decision, answer)
        value = proven_value(self.epochs, answer["certificate"])
        must(
            answer["certificate"]["proposal_id"] == answer["proposal_id"], "the certificate belongs to another proposal"
        )
        return with_value({**answer, "view": answer["certificate"]["view"]}, value)

    def decision(self, proposal_id: str) -> Decision:
        return self.checked_for(proposal_id, self._members.call("get_proposal", {"proposal_id": proposal_id}))

    def checked_for(self, proposal_id: str, answer: Json) -> Decision:
        with well_formed("the response"):
            # A Byzantine member could return a valid certificate of another proposal.
            must(
                answer["proposal_id"] == proposal_id, f"the response is about another proposal, {answer['proposal_id']}"
            )
            return self.checked(answer)

    def executed_decision(self, proposal_id: str) -> Decision:
        """Fetches the decision of a proposal that is known to be executed.

        Retries while the current member catches up.
        """
        deadline = time.monotonic() + CATCH_UP_SECONDS
        while True:
            try:
                return self.decision(proposal_id)
            except SwarmError as behind:
                if (
                    not (behind.is_retryable or behind.code in ("ACTIVE", "UNKNOWN_PROPOSAL"))
                    or time.monotonic() > deadline
                ):
                    raise
            time.sleep(0.02)

    def certified(self, answer: Json, envelope: bytes) -> frozenset[int]:
        """Returns the indexes of the requests that the certificate in a `submit_envelope` response covers.

        The result is empty if the response has no valid certificate.
        """
        if "certificate" not in answer:
            return frozenset()
        try:
            with well_formed("the certificate"):
                check_envelope(self.epochs, answer["certificate"], envelope)
                return frozenset(answer["certified"])
        except (VerificationError, SwarmError):
            # The certificate is invalid, so avoid this member. Each waiting caller then fetches a certificate from the
            # next member, and raises if that certificate is also invalid.
            self._members.avoid(self._members.last_asked)
            return frozenset()
