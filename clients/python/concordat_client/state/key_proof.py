"""Verifies a proof of a key's value, or of its absence, at a stable checkpoint (specification 14.8)."""

from __future__ import annotations

from ..answers import Json
from ..encoding import H, u64, unbase64, unhex
from ..epochs import EpochPin, Epochs
from ..errors import VerificationError, must, well_formed
from .answers import Entry, Found
from .errors import UnprovenError

PAGES_MAX = 64
LEAF, DIGEST_BYTES, ENTRY_HEAD_BYTES = 0, 32, 32
# The prefix of the storage keys that contain users' keys. The same Merkle tree also stores leases, lock queues and
# history, under other prefixes (specification 14.2).
KEY_SPACE = b"k"
# From protocol 4 on, this byte and the account whose quota the key uses may follow a value. UTF-8 never contains it.
ACCOUNT_MARK = b"\xff"


def _number(data: bytes, at: int, size: int) -> int:
    return int.from_bytes(data[at : at + size], "big")


def _child_in(branch: bytes, storage_key: bytes) -> bytes:
    """Returns the digest of the child page that covers a storage key.

    A branch page consists of a type byte, the first child's digest, and a separator key and digest for each further
    child. A child covers the storage keys from its separator up to the next separator.
    """
    at = 1 + DIGEST_BYTES
    while at < len(branch):
        end = at + 2 + _number(branch, at, 2)
        if branch[at + 2 : end] > storage_key:
            break
        at = end + DIGEST_BYTES
    return branch[at - DIGEST_BYTES : at]


def _value_in(leaf: bytes, storage_key: bytes) -> bytes | None:
    """Returns the value of a storage key in a leaf page, or None.

    A leaf page contains its kind, then for each entry: key length, value length, key, value.
    """
    at = 1
    while at < len(leaf):
        key_end = at + 6 + _number(leaf, at, 2)
        end = key_end + _number(leaf, at + 2, 4)
        if leaf[at + 6 : key_end] == storage_key:
            return leaf[key_end:end]
        at = end
    return None


def _stored_at(root: bytes, storage_key: bytes, pages: list[str]) -> bytes | None:
    """Follows the pages from the root to a storage key's value. Each page's digest is verified before it is parsed."""
    must(len(pages) <= PAGES_MAX, f"more than {PAGES_MAX} pages")
    wanted = root
    for depth, page in enumerate(map(unbase64, pages)):
        must(H("state-page", page) == wanted, f"page {depth} is not on the path to the key")
        if page[0] == LEAF:
            must(depth == len(pages) - 1, "the proof has pages after the leaf")
            return _value_in(page, storage_key)
        wanted = _child_in(page, storage_key)
    raise VerificationError("the proof ends before the leaf")


def _entry_of(key: str, stored: bytes) -> Entry:
    revision, created, version, lease = (_number(stored, at, 8) for at in range(0, ENTRY_HEAD_BYTES, 8))
    value = stored[ENTRY_HEAD_BYTES:].partition(ACCOUNT_MARK)[0].decode()
    return Entry(key=key, value=value, revision=revision, created=created, version=version, lease=lease or None)


def _certified_tree(epochs: Epochs, proof: Json) -> tuple[bytes | None, int]:
    """Returns the root digest and revision of the certified state. The root is None before the state's first change."""
    must(proof["format"] == "concordat.key-proof.v1", "not a key proof")
    must(proof["swarm_id"] == epochs.swarm_id.hex(), "the proof belongs to another swarm")
    checkpoint, state = proof["checkpoint"], proof["state"]
    epoch = epochs.ordering(proof["epoch"], checkpoint["sequence"])
    must(proof["table_hash"] == epoch.hash.hex(), "table_hash does not match the member table of the epoch")
    must(
        checkpoint["sequence"] % epoch.table["checkpoint_interval"] == 0,
        "the sequence is not a multiple of the checkpoint interval",
    )
    epoch.check_checkpoint(checkpoint)
    has_tree = "pages_root" in state or "revision" in state
    root, revision = (unhex(state["pages_root"]), state["revision"]) if has_tree else (None, 0)
    digest = H("state", u64(state["bytes"]) + unhex(state["root"]) + (root + u64(revision) if root else b""))
    must(digest == unhex(checkpoint["state_digest"]), "the state is not the one that the checkpoint certifies")
    return root, int(revision)


def proven_key(epochs: Epochs, proof: Json, key: str) -> Found:
    with well_formed("the proof"):
        # A Byzantine member could return a valid proof of another key.
        must(proof["key"] == key, "the proof is about another key")
        root, revision = _certified_tree(epochs, proof)
        stored = None if root is None else _stored_at(root, KEY_SPACE + key.encode(), proof["pages"])
        return Found(revision=revision, entry=None if stored is None else _entry_of(key, stored), proof=dict(proof))


def check_newest(epochs: Epochs, proof: Json) -> None:
    """Raises VerificationError unless the proof shows a state from the newest known epoch.

    The state at the start of that epoch also counts, although the previous epoch's members signed it.
    """
    newest, checkpoint = epochs.known, proof["checkpoint"]
    is_first_state = (checkpoint["sequence"], unhex(checkpoint["state_digest"])) == (
        newest.base,
        newest.first_state_digest,
    )
    must(
        proof["epoch"] == newest.number or is_first_state, f"the proof is from epoch {proof['epoch']}, which has ended"
    )


def verify_key(
    genesis: Json, proof: Json, key: str, chain: Json | None = None, *, pin: EpochPin | None = None
) -> Found:
    """Verifies the `proof` of a proven read offline, and returns the key's entry at the proof's checkpoint.

    `chain` is the epoch chain, required after epoch 0. With `pin`, signatures of earlier epochs are rejected. Raises
    UnprovenError if the proof is invalid.
    """
    try:
        return proven_key(Epochs(genesis, chain, pin=pin), proof, key)
    except VerificationError as refused:
        raise UnprovenError(str(refused)) from None
