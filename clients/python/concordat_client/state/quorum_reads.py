"""Linearizable reads that a quorum signs, and that are not ordered (specification 14.10)."""

from __future__ import annotations

import secrets
import time
from typing import Any

from ..answers import Json
from ..ed25519 import signed_by
from ..encoding import H, unbase64
from ..epochs import Epoch
from ..errors import SwarmError, VerificationError, must, well_formed
from ..members import Members
from ..outcomes import is_denial
from ..proofs import Proofs
from ..races import Rule
from .canonical import canonical
from .epoch_confirmer import EpochConfirmer
from .failures import without_unsigned_message
from .turns import Turns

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
    digest = answer_digest(question, [without_unsigned_message(each) for each in response["results"]])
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

    def __init__(self, members: Members, proofs: Proofs, confirmer: EpochConfirmer, turns: Turns, client: str) -> None:
        self._members, self._proofs, self._confirmer = members, proofs, confirmer
        self._turns = turns
        self._client = client

    def read(self, request: Json, timeout: float, member_timeout: float) -> Any:
        """Returns the result, or None if the read must be ordered.

        Failures that load can cause are retried at other members instead, because an ordered read costs more. Raises
        SwarmError if they last until the timeout.
        """

        def ask(server: str, seconds: float) -> Any:
            try:
                with well_formed("the response"):
                    return self._ask(server, request, time.monotonic() + seconds)
            except SwarmError as failed:
                if failed.is_retryable or is_denial(failed):
                    raise
                if failed.code != "NO_READ_QUORUM":
                    self._members.avoid(server)
            except VerificationError:
                self._members.avoid(server)
            return None

        rule = Rule("verified", lambda server, seconds: self._ask(server, request, time.monotonic() + seconds))
        return self._turns.take(ask, timeout, member_timeout, rule)

    def _ask(self, server: str, request: Json, deadline: float) -> Any:
        reader = self._members.access.reader_field(server)
        # A query gets the reader as its `caller`, which must be the same as if the query were ordered.
        if request["op"] == "query_app":
            reader = {"reader": self._client}
        question = {"nonce": secrets.token_hex(NONCE_BYTES), "reads": [request], **reader}
        response = self._members.call_at(server, "read_state", question, max(0.001, deadline - time.monotonic()))
        epochs = self._proofs.epochs
        self._confirmer.verify(lambda: check_read(epochs.newest(response["epoch"]), question, response), deadline)
        (result,) = map(without_unsigned_message, response["results"])
        return {"revision": response["revision"], **result}
