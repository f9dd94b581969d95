"""Verifies members' signatures on results (specification 14.7)."""

from __future__ import annotations

from collections.abc import Iterable

from ..answers import Json
from ..ed25519 import signed_by
from ..encoding import H, unbase64
from ..epochs import Epoch, Epochs
from ..errors import must
from .canonical import canonical


def attested_bytes(swarm_id: bytes, question: Json, answer: object) -> bytes:
    content = canonical({"answer": answer, "question": question})
    return b"concordat/1 state answer\n" + swarm_id + H("state-answer", content)


def check_attested(epochs: Epochs, response: Json, question: Json, answer: object) -> None:
    """Verifies that f + 1 members, and so at least one honest member, have signed the result.

    Raises VerificationError.
    """
    # Use the newest known epoch, even if the response names an older one: former members' keys may have been stolen.
    check_attested_in(epochs.newest(response["epoch"]), response, question, answer)


def attesters_of(epoch: Epoch, attestations: Iterable[Json], question: Json, answer: object) -> set[str]:
    """Returns the voting members whose signatures on the answer are valid."""
    signed_bytes = attested_bytes(epoch.swarm_id, question, answer)
    voters = [member["node_id"] for member in epoch.table["members"] if not member.get("isolated")]
    return {
        one["node_id"]
        for one in attestations
        if one["node_id"] in voters
        and signed_by(epoch.key_of(one["node_id"]), signed_bytes, unbase64(one["signature"]))
    }


def check_attested_in(epoch: Epoch, response: Json, question: Json, answer: object) -> None:
    must(len(response["attestations"]) <= len(epoch.names), "more attestations than members")
    signers, needed = attesters_of(epoch, response["attestations"], question, answer), epoch.table["f"] + 1
    must(
        len(signers) >= needed,
        "the signatures do not match the content, or some are missing: "
        f"only {len(signers)} of the required {needed} are valid",
    )
