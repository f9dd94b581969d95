"""Maintains a recent proof that the client's epoch has not ended (specification 14.9).

Without this proof, f Byzantine members and the stolen key of one former member could produce f + 1 signatures for an
old epoch. A confirmation remains valid if the client later learns of a newer epoch, because that epoch must have
started after the confirmation.
"""

from __future__ import annotations

import contextlib
import math
import threading
import time
from collections.abc import Callable
from typing import NamedTuple, TypeVar

from ..errors import SwarmError, VerificationError
from ..moment import Moment, now
from ..outcomes import is_denial
from ..proofs import Proofs
from ..protocol_version import OLDEST_SERVED_PROTOCOL, is_served
from ..scope import raise_if_closed
from .epoch_survey import ANSWER_SECONDS, EpochSurvey
from .errors import UnprovenError

T = TypeVar("T")

# How long a quorum's confirmation of the current epoch remains valid, counted from when the client requested it. During
# this time, the client accepts results that f + 1 members have signed.
CONFIRMATION_SECONDS = 30.0
# The age at which an active client renews its epoch confirmation. It renews in the background before the confirmation
# expires, so that no call has to wait.
RENEW_SECONDS = CONFIRMATION_SECONDS / 2
# How long to wait for members to sign a nonce before also trying to confirm the epoch with a certificate.
FALLBACK_SECONDS = 1.0
# The minimum intervals between attempts to confirm the epoch. RETRY_SECONDS applies to requesting a signed nonce or
# submitting a read, and CHECK_SECONDS to fetching a certificate.
RETRY_SECONDS = 1.0
CHECK_SECONDS = 0.1
# The timeout of the read that the client submits only to get a certificate that confirms the epoch.
READ_SECONDS = 10.0


class OwnEnvelope(NamedTuple):
    """An envelope that this client signed and that members report as executed."""

    proposal_id: str
    envelope: bytes
    signed_at: Moment


class _Attempts:
    """Runs attempts in a background thread, one at a time and at most once per interval."""

    def __init__(self, interval: float, changed: threading.Condition) -> None:
        self._interval, self._changed = interval, changed
        self.started_at, self.is_running = -math.inf, False

    def start(self, attempt: Callable[[], object], interval: float | None = None) -> None:
        """Starts the attempt if one is due. The caller must hold the condition's lock."""
        if not self.is_running and time.monotonic() - self.started_at >= (interval or self._interval):
            threading.Thread(target=self._run, args=(attempt,), daemon=True).start()
            self.started_at, self.is_running = time.monotonic(), True

    def _run(self, attempt: Callable[[], object]) -> None:
        try:
            with contextlib.suppress(SwarmError, VerificationError):
                attempt()
        finally:
            with self._changed:
                self.is_running = False
                self._changed.notify_all()


class EpochConfirmer:
    """Confirms the current epoch before results are accepted. Deadlines are in `time.monotonic()` seconds.

    `order_read` submits a read through the log, with a timeout. The read's envelope is then passed to `verify`, which
    can use its certificate to confirm the epoch.
    """

    def __init__(self, survey: EpochSurvey, proofs: Proofs, order_read: Callable[[float], object]) -> None:
        self._survey, self._proofs, self._order_read = survey, proofs, order_read
        self._changed = threading.Condition()
        self._by_nonce = _Attempts(RETRY_SECONDS, self._changed)
        self._by_certificate = _Attempts(CHECK_SECONDS, self._changed)
        self._by_read = _Attempts(RETRY_SECONDS, self._changed)
        self._confirmed_at = Moment(-math.inf, -math.inf)
        # The failure of the latest attempt to get a nonce signed by a quorum, if that attempt failed.
        self._failure: Exception | None = None
        self._failed_at = -math.inf

    def prepare(self, timeout: float) -> None:
        """Makes the first contact with the swarm. Raises if access is denied or the pin is not satisfied.

        Call it before sending a request, so that these errors never leave a write's outcome unknown.
        """
        start = time.monotonic()
        self._proofs.epochs  # noqa: B018 - raises for a swarm whose results this client cannot check.
        if not self._has_contact():
            with self._changed:
                self._start()
            deadline = start + min(ANSWER_SECONDS, timeout / 3)
            self._until(deadline, lambda: self._has_contact() or not self._by_nonce.is_running)
            failure = self._failure
            if failure and is_denial(failure) and not self._has_contact():
                raise failure
        self._reach_pin(start + timeout)

    def require_served(self, timeout: float) -> float:
        """Raises NOT_SUPPORTED if the current epoch's protocol is not served. Returns the rest of the timeout.

        The genesis or a cached epoch may be older than the swarm's last upgrade, so only a confirmed epoch is refused.
        """
        epochs = self._proofs.epochs
        if is_served(epochs.known.protocol):
            return timeout
        deadline = time.monotonic() + timeout
        self.prepare(timeout)
        if not is_served(epochs.known.protocol):
            self._await_migration(deadline)
            protocol = self.verify(lambda: epochs.known.protocol, deadline)
            if not is_served(protocol):
                raise SwarmError(
                    400,
                    "NOT_SUPPORTED",
                    f"this swarm uses protocol {protocol}, but this client needs protocol {OLDEST_SERVED_PROTOCOL} or "
                    "newer: upgrade the members to this client's release, which migrates the swarm",
                )
        return max(0.001, deadline - time.monotonic())

    def verify(self, check: Callable[[], T], deadline: float, own: OwnEnvelope | None = None) -> T:
        """Verifies a response with `check`, waits until the epoch is confirmed, and returns the result of `check`.

        An invalid response fails without waiting. If the epoch changes during the wait, `check` runs again.
        """
        self._reach_pin(deadline)
        checked_by = self._proofs.epochs.known
        result = check()
        if not self._until(deadline, lambda: self._renew(own)):
            message = (
                f"no quorum has confirmed that epoch {self._proofs.epochs.known.number} is the current one: "
                "check that a quorum is up, and give the client more addresses"
            )
            raise SwarmError(0, "UNREACHABLE", message) from self._failure
        return result if self._proofs.epochs.known is checked_by else check()

    def survey(self, timeout: float) -> None:
        """Waits for an epoch confirmation, but does not require one.

        Use it only for responses that a full quorum has signed. It also returns if an attempt has just failed at all
        addresses, or after half of the timeout.
        """
        start = time.monotonic()
        self._reach_pin(start + timeout)
        self._until(start + timeout / 2, lambda: self._renew() or time.monotonic() - self._failed_at < RETRY_SECONDS)

    def _await_migration(self, deadline: float) -> None:
        """Members that migrate are unavailable until they finish. Their response then names the new epoch."""
        try:
            self._order_read(deadline - time.monotonic())
        except SwarmError as failed:
            # Members of protocol 1 reject every read.
            if failed.is_retryable or is_denial(failed):
                raise

    def _has_contact(self) -> bool:
        return self._survey.has_answer or self._confirmed_at.age < math.inf

    def _reach_pin(self, deadline: float) -> None:
        epochs = self._proofs.epochs

        def is_reached() -> bool:
            if epochs.known.number >= epochs.pin.epoch:
                return True
            self._start()
            return False

        self._until(deadline, is_reached)
        error = epochs.pin_error
        if error and self._survey.has_answer:
            raise UnprovenError(error)
        if error:
            raise SwarmError(0, "UNREACHABLE", f"no member responds, so {error}") from self._failure

    def _start(self) -> None:
        self._by_nonce.start(self._confirm_by_nonce)

    def _renew(self, own: OwnEnvelope | None = None) -> bool:
        """Starts the attempts that are due. Returns whether the last confirmation is still valid."""
        age = self._confirmed_at.age
        if age < RENEW_SECONDS:
            return True
        # `own` is an envelope of this client that members report as executed. Its execution suggests that a quorum is
        # available again, so retry a failed attempt sooner.
        self._by_nonce.start(self._confirm_by_nonce, CHECK_SECONDS if own else RETRY_SECONDS)
        is_slow = self._by_nonce.is_running and time.monotonic() - self._by_nonce.started_at >= FALLBACK_SECONDS
        # Fall back to confirming the epoch with a decision certificate. A certificate also needs a quorum's signatures,
        # so a Byzantine member cannot weaken the check by forcing this fallback.
        if self._failure or is_slow:
            if own and own.signed_at.age < RENEW_SECONDS:
                self._by_certificate.start(lambda: self._confirm_by_certificate(own))
            else:
                self._by_read.start(lambda: self._order_read(READ_SECONDS))
        return age < CONFIRMATION_SECONDS

    def _confirm_by_nonce(self) -> None:
        asked_at = now()
        self._failure = self._survey.confirm_by_nonce()
        if self._failure:
            self._failed_at = time.monotonic()
        else:
            self._record(asked_at)

    def _confirm_by_certificate(self, own: OwnEnvelope) -> None:
        if self._survey.confirm_by_certificate(own.proposal_id, own.envelope) is None:
            self._record(own.signed_at)

    def _record(self, asked_at: Moment) -> None:
        with self._changed:
            # Ignore a confirmation from an epoch before the pinned one, because that epoch's signing keys may have been
            # stolen.
            if not self._proofs.epochs.pin_error and asked_at.age < self._confirmed_at.age:
                self._confirmed_at = asked_at

    def _until(self, deadline: float, condition: Callable[[], bool]) -> bool:
        """Waits until the condition is true. Returns False if the deadline passes first."""
        with self._changed:
            while not condition():
                raise_if_closed()
                left = deadline - time.monotonic()
                if left <= 0:
                    return False
                self._changed.wait(min(CHECK_SECONDS, left))
        return True
