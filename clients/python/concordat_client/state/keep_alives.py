"""Renews leases with the acknowledgements of a quorum, without ordering the renewal (specification 14.12)."""

from __future__ import annotations

import itertools
import math
import time
from collections.abc import Callable

from ..answers import Json
from ..ed25519 import Key, signed_by
from ..encoding import H, base64url, unbase64
from ..epochs import Epoch
from ..errors import must
from ..members import Members
from ..proofs import Proofs
from .canonical import canonical
from .epoch_confirmer import EpochConfirmer
from .hedged import Attempts
from .turns import Turns

# How long members accept a keep-alive. It allows for a local clock that is behind.
KEEP_ALIVE_SECONDS = 10.0
# The share of a renewal's timeout after which a second member is asked. After twice that time, the renewal is ordered.
HEDGE_SHARE = 3 / 16
DIGEST_BYTES = 32


def acknowledgement_bytes(epoch: Epoch, digests: list[bytes]) -> bytes:
    return b"concordat/1 keep-alive acknowledgement\n" + epoch.swarm_id + epoch.hash + b"".join(digests)


def check_acknowledged(epoch: Epoch, digest: bytes, acknowledgements: list[Json]) -> None:
    """Raises VerificationError unless a quorum has acknowledged the keep-alive with this digest."""
    must(len(acknowledgements) <= len(epoch.names), "more acknowledgements than members")
    voters = [member["node_id"] for member in epoch.table["members"] if not member.get("isolated")]
    signers: set[int] = set()
    for each in acknowledgements:
        name = each["node_id"]
        digests = [bytes.fromhex(text) for text in each["digests"]]
        must(all(len(listed) == DIGEST_BYTES for listed in digests), "an acknowledged digest has the wrong length")
        signed = acknowledgement_bytes(epoch, digests)
        if name in voters and digest in digests and signed_by(epoch.key_of(name), signed, unbase64(each["signature"])):
            signers.add(epoch.names.index(name))
    epoch.check_weight(sorted(signers))
    if epoch.table["weighted_voting"]:
        must(len(signers) >= len(epoch.names) - epoch.table["f"], "fewer than n - f members have acknowledged")


class KeepAlives:
    """Sends keep-alives. `key` must have signed the envelopes that created the leases."""

    def __init__(self, members: Members, proofs: Proofs, confirmer: EpochConfirmer, turns: Turns, key: Key) -> None:
        self._members = members
        self._proofs = proofs
        self._confirmer = confirmer
        self._turns = turns
        self._key = key
        self._counters = itertools.count(1)
        # The latest deadline that members accepted, minus the monotonic time of its signing. If the wall clock is set
        # back, deadlines continue from it.
        self._accepted_offset = -math.inf

    def renew(self, leases: list[int], lifetime: float, timeout: float, order: Callable[[float], Json]) -> Json:
        """Returns the result of a renewal. Calls `order` with the remaining time if no quorum acknowledges it soon."""
        expires_at = time.time() + lifetime
        start = time.monotonic()
        deadline = start + timeout
        offset = max(expires_at - start, self._accepted_offset)
        keep_alive, digest = self._signed(leases, start + offset)
        attempts: Attempts[Json] = Attempts()
        asked: list[str] = []

        def ask(server: str, seconds: float) -> Json:
            asked.append(server)
            response = self._members.call_at(server, "keep_alive", keep_alive, seconds)
            newest = self._proofs.epochs.newest
            self._confirmer.verify(
                lambda: check_acknowledged(newest(response["epoch"]), digest, response["acknowledgements"]), deadline
            )
            self._accepted_offset = offset
            return {"ended": []}

        # An attempt continues beside the later ones, because its member may only be far away.
        for _ in range(2):
            attempts.start(lambda: self._turns.take(ask, deadline - time.monotonic(), timeout))
            if attempts.wait(timeout * HEDGE_SHARE):
                break
            if asked:
                self._members.avoid(asked[0])
        if not attempts.has_succeeded:
            attempts.start(lambda: order(deadline - time.monotonic()))
        return attempts.result()

    def _signed(self, leases: list[int], expires_at: float) -> tuple[Json, bytes]:
        content = {
            "key": base64url(self._key.public),
            "leases": leases,
            "counter": next(self._counters),
            "expires_at": int(expires_at * 1000),
        }
        digest = H("keep-alive", canonical(content))
        signature = self._key.sign(b"concordat/1 keep-alive\n" + self._proofs.epochs.known.swarm_id + digest)
        return {**content, "signature": base64url(signature)}, digest
