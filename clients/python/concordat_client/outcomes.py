"""Determines from the failures of a write whether the write may have been executed."""

from __future__ import annotations

from collections.abc import Sequence

from .errors import ConfirmedDenial, NotSent, SwarmError, VerificationError

# The codes with which a member rejects a caller's token, key or role, from the least to the most specific.
DENIALS = ("OTHER_PARTY", "UNAUTHENTICATED", "FORBIDDEN", "INVALID_PROOF", "ACCESS_ENDED")
# Error codes that mean that this member did not accept the request, but another member might.
NOT_ACCEPTED = ("NO_QUORUM", "NOT_A_MEMBER", "LEAVING", "OVERLOADED", "DISK_FULL", "ACCESS_PENDING", *DENIALS)
# The idempotent writes, which take effect only once even if they are sent repeatedly. All other idempotent operations
# are reads.
IDEMPOTENT_WRITES = (
    "submit_envelope",
    "submit_state",
    "renew_leases",
    "acquire_lock",
    "ask_ticket",
    "revoke_ticket",
    "cast_vote",
)
UNDECIDED = ("EXPIRED", "REJECTED")
REASONS_MAX = 4
REASON_LENGTH_MAX = 500


def is_refusal(failed: SwarmError) -> bool:
    """Returns whether a member reports that it did not execute the request.

    Returns False for an HTTP error that has no Concordat error code, because such an error comes from a proxy and
    not from a member.
    """
    is_of_member = failed.code != f"HTTP_{failed.status}"
    return is_of_member and (400 <= failed.status < 500 or failed.code in (*NOT_ACCEPTED, "STATE_FULL"))


def is_denial(failed: BaseException | None) -> bool:
    """Returns whether a member, or a proxy in front of it, rejected the caller and not the request."""
    return isinstance(failed, SwarmError) and (
        failed.status == 401 or (failed.status == 403 and failed.code in (*DENIALS, "HTTP_403"))
    )


def is_denied_write(failed: BaseException) -> bool:
    """Returns whether a write has an unknown outcome because the client's access has ended, or its role forbids it."""
    return isinstance(failed.__cause__, ConfirmedDenial)


def was_not_accepted(failed: SwarmError) -> bool:
    """Returns whether the request was certainly not accepted, so that even a non-idempotent write may be resent."""
    return isinstance(failed, NotSent) or failed.code in NOT_ACCEPTED


def is_disk_full(failed: BaseException) -> bool:
    """Returns whether the failure, or its cause, is a member's rejection for lack of disk space."""
    return any(isinstance(each, SwarmError) and each.code == "DISK_FULL" for each in (failed, failed.__cause__))


def is_in_doubt(failed: SwarmError) -> bool:
    return not (isinstance(failed, NotSent) or is_refusal(failed))


def unknown(failures: Sequence[object]) -> SwarmError:
    """Returns the UNKNOWN_OUTCOME error for a write that a member may have executed."""
    reasons = list(dict.fromkeys(str(each)[:REASON_LENGTH_MAX] for each in failures))[-REASONS_MAX:]
    message = f"the request may have been executed: check before you retry ({'; '.join(reasons)})"
    return SwarmError(0, "UNKNOWN_OUTCOME", message)


def verdict_of(failed: Exception) -> str | None:
    """Returns a code that identifies a permanent rejection of the request, or None if a retry could succeed."""
    if not isinstance(failed, SwarmError):
        return "unproven" if isinstance(failed, VerificationError) else None
    if failed.status == 200:
        return failed.code if failed.code in UNDECIDED else None
    # UNKNOWN_PROPOSAL is not final: the member may be lagging.
    return failed.code if is_refusal(failed) and not failed.is_retryable and failed.code != "UNKNOWN_PROPOSAL" else None


class Tries:
    """The failed attempts of one signed write.

    Rejections are not signed, and a Byzantine member can forward a request that it claims to have rejected. A write
    therefore counts as rejected only if f + 1 members reject it and no earlier attempt may have succeeded.
    """

    def __init__(self) -> None:
        # The latest failure from each member.
        self.failures: dict[str, Exception] = {}
        self._verdicts: dict[str, str] = {}
        self.was_received = False
        self.may_be_accepted = False
        self.pool_full: SwarmError | None = None
        self._copies = 0
        # The failures of copies that had no effect. Other threads append to it.
        self._refused_copies: list[Exception] = []

    def note(self, server: str, failed: Exception) -> None:
        if isinstance(failed, NotSent):
            self.failures.setdefault(server, failed)
            return
        self.failures[server] = failed
        self.was_received = True
        self.may_be_accepted |= not isinstance(failed, SwarmError) or is_in_doubt(failed)
        if isinstance(failed, SwarmError) and failed.code == "POOL_FULL":
            self.pool_full = failed
        verdict = verdict_of(failed)
        if verdict:
            self._verdicts[server] = verdict

    def note_copy(self) -> None:
        """Records that a second member gets the write, and may accept it after the first has rejected it."""
        self.was_received = True
        self._copies += 1

    def note_failed_copy(self, failed: SwarmError) -> None:
        if not is_in_doubt(failed):
            self._refused_copies.append(failed)

    def is_confirmed(self, failed: Exception, f: int) -> bool:
        """Returns whether f + 1 members, and so at least one honest member, have rejected the write with this code."""
        return list(self._verdicts.values()).count(verdict_of(failed) or "") > f

    def is_settled(self, failed: Exception, f: int, servers: Sequence[str]) -> bool:
        """Returns whether the failure is final, so that trying more members would not help."""
        is_done = (each in self._verdicts or isinstance(self.failures.get(each), NotSent) for each in servers)
        # A full disk says nothing about the other members' disks.
        is_general = self.is_confirmed(failed, f) and not is_disk_full(failed)
        return (verdict_of(failed) is not None and all(is_done)) or is_general

    def is_refused(self, f: int) -> bool:
        """Returns whether the write was certainly not executed."""
        verdicts = list(self._verdicts.values())
        is_open = self.may_be_accepted or len(self._refused_copies) < self._copies
        return not self.was_received or (not is_open and any(verdicts.count(each) > f for each in verdicts))
