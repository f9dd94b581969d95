"""Linearizable reads that a quorum signs, and that are not ordered (specification 14.10)."""

from __future__ import annotations

import math
import secrets
import time
from typing import Any

from ..answers import Json
from ..ed25519 import signed_by
from ..encoding import H, unbase64
from ..epochs import Epoch
from ..errors import NotSent, SwarmError, VerificationError, must, well_formed
from ..members import Members
from ..proofs import Proofs
from ..scope import no_later_than
from .canonical import canonical
from .epoch_confirmer import EpochConfirmer
from .requests import READS

# The excluded results depend on log time.
UNORDERED_READS = frozenset(READS) - {"list_budgets", "get_change", "list_changes"}
# How long the client orders all reads after it has met a member of a release without unordered reads.
UNSUPPORTED_SECONDS = 10.0
NONCE_BYTES = 32


def answer_digest(question: Json, results: object) -> str:
    return H("read-answer", canonical({**question, "results": results})).hex()


def statement_bytes(epoch: Epoch, statement: Json) -> bytes:
    content = canonical({"answers": statement["answers"], "revision": statement["revision"]})
    return b"concordat/1 unordered read\n" + epoch.swarm_id + epoch.hash + H("read-statement", content)


def check_read(epoch: Epoch, question: Json, response: Json) -> None:
    """Verifies the results and the revision of a response. Raises VerificationError.

    A quorum must have given the results at the revision or earlier, so they are not stale. f + 1 members must state
    that the results held at the revision, so the revision is true.
    """
    revision, statements = response["revision"], response["statements"]
    must(type(revision) is int, "the revision is not an integer")
    must(len(statements) <= 2 * len(epoch.names), "more than two statements per member")
    digest = answer_digest(question, response["results"])
    voters = [member["node_id"] for member in epoch.table["members"] if not member.get("isolated")]
    not_later: set[str] = set()
    witnesses: set[str] = set()
    for statement in statements:
        name = statement["node_id"]
        since = next((answer["since"] for answer in statement["answers"] if answer["digest"] == digest), None)
        if since is None or name not in voters:
            continue
        if not signed_by(epoch.key_of(name), statement_bytes(epoch, statement), unbase64(statement["signature"])):
            continue
        if statement["revision"] <= revision:
            not_later.add(name)
        if since <= revision <= statement["revision"]:
            witnesses.add(name)
    epoch.check_weight([epoch.names.index(name) for name in not_later])
    must(len(witnesses) > epoch.table["f"], f"too few members state that the results held at revision {revision}")


class QuorumReads:
    """Asks one member for a result that a quorum has signed, and verifies it."""

    def __init__(self, members: Members, proofs: Proofs, confirmer: EpochConfirmer) -> None:
        self._members, self._proofs, self._confirmer = members, proofs, confirmer
        self._paused_until = -math.inf

    def read(self, request: Json, timeout: float) -> Any:
        """Returns the result, or None after any failure.

        The caller then orders the read, which retries at other members and reports the cause if that fails too.
        """
        deadline = time.monotonic() + timeout
        for server in self._members.in_turn:
            if not self._paused_until <= time.monotonic() < deadline:
                break
            try:
                with well_formed("the response"), no_later_than(deadline):
                    return self._ask(server, request, deadline)
            except (SwarmError, VerificationError) as failed:
                status = failed.status if isinstance(failed, SwarmError) else 0
                if status in (400, 404):
                    self._paused_until = time.monotonic() + UNSUPPORTED_SECONDS
                elif status != 409:
                    self._members.avoid(server)
                if not isinstance(failed, NotSent):
                    break
        return None

    def _ask(self, server: str, request: Json, deadline: float) -> Any:
        question = {"nonce": secrets.token_hex(NONCE_BYTES), "reads": [request]}
        response = self._members.call_at(server, "read_state", question, max(0.001, deadline - time.monotonic()))
        epochs = self._proofs.epochs
        self._confirmer.verify(lambda: check_read(epochs.newest(response["epoch"]), question, response), deadline)
        (result,) = response["results"]
        return None if result.get("error") == "ENVELOPE_FULL" else {"revision": response["revision"], **result}
