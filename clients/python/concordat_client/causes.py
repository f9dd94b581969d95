"""Finds the cause of a call that has failed at several members."""

from __future__ import annotations

from collections.abc import Sequence

from .access import Access
from .errors import ConfirmedDenial, FalseProof, KeyUnknown, NotSent, SwarmError, Untrusted
from .outcomes import DENIALS, REASON_LENGTH_MAX, REASONS_MAX, is_denial

# The kinds of failure, from the least to the most informative.
ABSTENTION, NO_CONNECTION, NO_RESPONSE, UNTRUSTED, TEMPORARY, INVALID_RESPONSE, REJECTION = range(7)


def _code(failed: Exception) -> str:
    return failed.code if isinstance(failed, SwarmError) else ""


def _rank(failed: Exception) -> int:
    if not isinstance(failed, SwarmError):
        return REJECTION if isinstance(failed, FalseProof) else INVALID_RESPONSE
    if isinstance(failed, KeyUnknown) or failed.code == "OTHER_PARTY":
        return ABSTENTION
    if isinstance(failed, NotSent):
        return UNTRUSTED if isinstance(failed, Untrusted) else NO_CONNECTION
    if not failed.is_retryable:
        return REJECTION
    return TEMPORARY if failed.status else NO_RESPONSE


class Causes:
    """The most informative failure of one call at each member. Failures are not signed, so f of them may be false."""

    def __init__(self, access: Access, servers: Sequence[str]) -> None:
        self._access = access
        self._count = len(set(servers))
        self._failures: dict[str, Exception] = {}

    def note(self, server: str, failed: Exception) -> None:
        earlier = self._failures.get(server)
        if earlier is None:
            is_better = True
        elif _rank(failed) >= TEMPORARY:
            # A member that lagged may have learnt of the client's admission since its denial.
            is_better = _rank(failed) >= _rank(earlier) or is_denial(earlier)
        else:
            # A call's last attempt often times out only because little time was left.
            is_better = _rank(failed) > _rank(earlier)
        if is_better:
            self._failures[server] = failed

    @property
    def is_rejected(self) -> bool:
        """Whether f + 1 members have rejected the call permanently, or all that could serve it."""
        rejections = self._rejections().values()
        # A denial or a full disk says nothing about the members that were not asked yet.
        if len(self._failures) < self._count and any(
            is_denial(each) or _code(each) == "DISK_FULL" for each in rejections
        ):
            return False
        return len(rejections) >= self._needed

    def cause(self) -> Exception:
        """Returns the failure to report."""
        rejections = self._rejections()
        denials = {server: each for server, each in rejections.items() if is_denial(each)}
        others = [each for each in rejections.values() if not is_denial(each)]
        is_of_token = any(not self._access.proven_id(server) for server in denials)
        if len(denials) >= max(len(others), 1 if is_of_token else self._needed):
            return self._most_specific(list(denials.values()))
        if others:
            codes = [_code(each) for each in others]
            return max(reversed(others), key=lambda each: codes.count(_code(each)))
        rest = [each for each in self._failures.values() if _rank(each) < REJECTION]
        best = max(reversed(rest), key=_rank, default=SwarmError(0, "UNREACHABLE", "no member responded in time"))
        is_unanswered = isinstance(best, SwarmError) and not best.status
        return self._summary(best) if is_unanswered and self._failures and self._count > 1 else best

    @property
    def _needed(self) -> int:
        abstentions = sum(_rank(each) == ABSTENTION for each in self._failures.values())
        return max(1, min(self._access.faulty_max + 1, self._count - abstentions))

    def _most_specific(self, denials: Sequence[Exception]) -> Exception:
        best = max(denials, key=lambda each: DENIALS.index(_code(each)) if _code(each) in DENIALS else 0)
        by_record = sum(_code(each) in ("ACCESS_ENDED", "FORBIDDEN") for each in denials)
        if isinstance(best, SwarmError) and by_record >= min(self._count, self._access.faulty_max + 1):
            return ConfirmedDenial(best.status, best.code, best.message, best.details)
        return best

    def _rejections(self) -> dict[str, Exception]:
        # While an admission waits at the client's own member, the others do not know the key.
        is_pending = any(_code(each) == "ACCESS_PENDING" for each in self._failures.values())
        return {
            server: each
            for server, each in self._failures.items()
            if _rank(each) == REJECTION and not (is_pending and _code(each) == "UNAUTHENTICATED")
        }

    def _summary(self, best: Exception) -> SwarmError:
        """Returns a temporary error with each member's failure. It is Untrusted only if every address is."""
        ranked = sorted(self._failures.items(), key=lambda each: -_rank(each[1]))
        reasons = [
            each.message if isinstance(each, SwarmError) and not each.status else f"{server}: {each}"
            for server, each in ranked[:REASONS_MAX]
        ]
        kind = NotSent if all(isinstance(each, NotSent) for _, each in ranked) else SwarmError
        if sum(isinstance(each, Untrusted) for _, each in ranked) == self._count:
            kind = Untrusted
        return kind(0, _code(best), "; ".join(each[:REASON_LENGTH_MAX] for each in reasons))
