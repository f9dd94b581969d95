"""The exceptions of the client and the verifiers."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from typing import Any


class SwarmError(Exception):
    """A request failed: a member rejected it, or no member responded.

    `status` is the HTTP status, or 0 if there was no response. `code` is a stable name for programs, such as
    RATE_LIMITED. After the code UNKNOWN_OUTCOME, a write may have been executed: check before you retry.
    """

    def __init__(self, status: int, code: str, message: str, details: Any = None) -> None:
        super().__init__(f"{code}: {message}")
        self.status, self.code, self.message, self.details = status, code, message, details

    @property
    def is_retryable(self) -> bool:
        """Whether the failure may be temporary, so that the call can be retried."""
        return self.status in (0, 429, 502, 503, 504) and (self.status, self.code) != (0, "UNKNOWN_OUTCOME")

    def __reduce__(self) -> tuple[type[SwarmError], tuple[int, str, str, Any]]:
        return type(self), (self.status, self.code, self.message, self.details)


class NotSent(SwarmError):
    """No member received the request, because the name lookup or the connection failed."""


class Untrusted(NotSent):
    """No member received the request, because the client did not accept the TLS certificate."""


class KeyUnknown(NotSent):
    """Another party's member does not know the key of a client that has a token but was never admitted."""


class ConfirmedDenial(SwarmError):
    """f + 1 members, or all that the client knows, report that its access has ended or its role is too low."""


class VerificationError(Exception):
    """Verification failed: a certificate, proof or response is invalid. The message gives the reason."""


class FalseProof(VerificationError):
    """A proof is invalid, and a retry at the same member will not fix that.

    Other verification errors can be temporary, for example just after an epoch change.
    """


def must(condition: object, reason: str) -> None:
    """Raises VerificationError with the reason unless the condition is true."""
    if not condition:
        raise VerificationError(reason)


@contextlib.contextmanager
def well_formed(what: str) -> Iterator[None]:
    """Converts the exceptions that malformed JSON input causes inside the block into VerificationError."""
    try:
        yield
    except (LookupError, TypeError, ValueError, ArithmeticError, AttributeError, RecursionError) as error:
        reason = f"{error} is missing" if isinstance(error, KeyError) else str(error)
        raise VerificationError(f"{what} is malformed: {reason}") from error


Refused = VerificationError
"""Another name of `VerificationError`."""
