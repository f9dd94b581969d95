"""Responses about the shared state, signed with the keys of the swarm in `fakes`."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from concordat_client import Key
from concordat_client.encoding import H, base64url, short, u16, u32, u64
from concordat_client.epochs import Epoch
from concordat_client.state.attestation import attested_bytes

from .fakes import EPOCH, KEYS, Call

SIGNERS = list(zip(EPOCH.names, KEYS))
Signers = Sequence[tuple[str, Key]]


def attested(question: Any, answer: Any, signers: Signers = SIGNERS[:2], epoch: int = 0) -> dict[str, Any]:
    signed_bytes = attested_bytes(EPOCH.swarm_id, question, answer)
    signed = [{"node_id": name, "signature": base64url(key.sign(signed_bytes))} for name, key in signers]
    return {"epoch": epoch, "attestations": signed}


def results(call: Call, result: Any, signers: Signers = SIGNERS[:2], epoch: int = 0) -> dict[str, Any]:
    question = {"envelope": H("envelope", call.envelope).hex()}
    return {"results": [result], **attested(question, [result], signers, epoch)}


def executing(result_of: Callable[[Any], Any]) -> Callable[[Call], Any]:
    return lambda call: results(call, result_of(call.values[0]))


def checkpoint(sequence: int, state_digest: bytes, after: Epoch | None = None, epoch: Epoch = EPOCH) -> dict[str, Any]:
    boundary, table_hash = (sequence, after.hash) if after else (0, bytes(32))
    digest = H("checkpoint", u64(sequence) + state_digest + u64(boundary) + table_hash)
    signatures = [
        {"node_id": name, "signature": base64url(key.sign(epoch.statement("checkpoint", place, 0, sequence, digest)))}
        for place, (name, key) in enumerate(SIGNERS[:3])
    ]
    content = {"state_digest": state_digest.hex(), "boundary": boundary, "next_table_hash": table_hash.hex()}
    return {"sequence": sequence, **content, "signatures": signatures}


def leaf(suffix: bytes = b"", /, **values: str) -> bytes:
    head = u64(5) + u64(3) + u64(2) + u64(0)
    stored = {b"k" + key.encode(): head + value.encode() + suffix for key, value in values.items()}
    return b"\0" + b"".join(u16(len(key)) + u32(len(value)) + key + value for key, value in sorted(stored.items()))


LEFT, RIGHT = leaf(a="1", b="2"), leaf(m="3", x="4")
ROOT = b"\1" + H("state-page", LEFT) + short(b"km") + H("state-page", RIGHT)


def proof_of(key: str, *pages: bytes, root: bytes | None = ROOT) -> Any:
    """Returns a key proof for the state at revision 9, or for the empty state if `root` is None."""
    beside = {"pages_root": H("state-page", root).hex(), "revision": 9} if root else {}
    digest = H("state", u64(100) + bytes(32) + (H("state-page", root) + u64(9) if root else b""))
    return {
        "format": "concordat.key-proof.v1",
        "swarm_id": EPOCH.swarm_id.hex(),
        "epoch": 0,
        "table_hash": EPOCH.hash.hex(),
        "checkpoint": checkpoint(8, digest),
        "state": {"bytes": 100, "root": bytes(32).hex(), **beside},
        "key": key,
        "pages": [base64url(page) for page in pages],
    }
