"""Verifies the epoch chain, starting from a trusted genesis (specification 9.8, steps 1 and 2)."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import NamedTuple

from .answers import Json
from .ed25519 import signed_by
from .encoding import H, short, text, u8, u16, u32, u64, unbase64, unhex
from .errors import must, well_formed
from .protocol_version import PROTOCOL_VERSION, had_feature

# The largest `after` of `list_epochs`. Its response contains no epoch.
AFTER_ALL_EPOCHS = 2**53 - 1
KINDS = {"prePrepare": 1, "prepare": 2, "commit": 3, "checkpoint": 4, "vote": 16}
CHOICES = {
    "engine": ["pbft", "hotstuff"],
    "signature_scheme": ["ed25519", "rsa-pss-2048"],
    "certificate_form": ["signature-list", "bls-aggregate"],
    "leader_election": ["round-robin", "reputation"],
}
NUMBERS = {
    "f": u16,
    "checkpoint_interval": u32,
    "window_size": u32,
    "batch_requests_max": u32,
    "batch_bytes_max": u32,
    "log_time_bound_ms": u64,
    "request_lifetime_max_ms": u64,
    "nonce_window": u32,
    "clients_max": u32,
}
GUARD_ROLES = ["security-monitor", "memory-logger", "orchestrator"]


def _operator_fields(table: Json) -> bytes:
    """Returns the bytes of the fields that protocol 3 adds. There are none if all these fields have their defaults."""
    threshold = table.get("operator_threshold", 1)
    names, guards = table.get("operator_names", []), table.get("guards", [])
    if (threshold, names, guards) == (1, [], []):
        return b""
    data = u16(threshold) + u16(len(names)) + b"".join(map(text, names)) + u16(len(guards))
    for guard in guards:
        data += text(guard["node_id"]) + u8(GUARD_ROLES.index(guard["role"]) + 1)
        data += short(unbase64(guard["public_key"])) + u64(guard["until"])
    return data


def table_bytes(table: Json) -> bytes:
    """Returns the canonical bytes of a member table (specification 2.4). The genesis is the member table of epoch 0."""
    data = u64(table.get("epoch", 0)) + u64(table.get("base_sequence", 0))
    data += b"".join(u8(names.index(table[key]) + 1) for key, names in CHOICES.items())
    operator_fields = _operator_fields(table)
    data += u8(table["weighted_voting"] + 2 * table.get("threshold_key", False) + 4 * bool(operator_fields))
    data += b"".join(size(table[key]) for key, size in NUMBERS.items()) + u16(len(table["members"]))
    has_bls_keys = table["certificate_form"] == "bls-aggregate" or table.get("threshold_key", False)
    for member in table["members"]:
        data += text(member["node_id"]) + short(unbase64(member["public_key"])) + u32(member["weight"])
        data += u32(round(member["reputation"] * 1_000_000))
        data += u8(member.get("isolated", False) + 2 * (member.get("protocol", 1) - 1))
        data += u8(len(member["capabilities"])) + b"".join(map(text, member["capabilities"]))
        if has_bls_keys:
            key, possession = unbase64(member["bls_key"]), unbase64(member["bls_possession"])
            must((len(key), len(possession)) == (48, 96), "a BLS key or proof of possession has the wrong length")
            data += key + possession
    data += u16(len(table["operators"])) + b"".join(short(unbase64(key)) for key in table["operators"])
    return data + operator_fields


class Epoch:
    def __init__(self, table: Json, swarm_id: bytes) -> None:
        self.table, self.swarm_id, self.hash = table, swarm_id, H("epoch-table", table_bytes(table))
        self.number, self.base = table.get("epoch", 0), table.get("base_sequence", 0)
        # The digest of the state at the start of this epoch, as certified by the previous epoch.
        self.first_state_digest: bytes | None = None
        self.names = [member["node_id"] for member in table["members"]]
        self.protocol = min(member.get("protocol", 1) for member in table["members"])
        unknown = (
            f"epoch {self.number} uses protocol {self.protocol}, which this verifier does not know: upgrade the client"
        )
        must(0 < self.protocol <= PROTOCOL_VERSION, unknown)

    def key_of(self, name: str) -> bytes:
        must(name in self.names, f"{name} is not a member")
        return unbase64(self.table["members"][self.names.index(name)]["public_key"])

    def is_reserved(self, public_key: bytes) -> bool:
        """Returns whether a key always has room in the client table (specification 9.5)."""
        keys = [*self.table["operators"], *(member["public_key"] for member in self.table["members"])]
        return public_key in map(unbase64, keys)

    def check_quorum(self, kind: str, view: int, sequence: int, digest: bytes, signatures: list[Json]) -> None:
        """Verifies that a quorum has signed this statement (specification 0.5)."""
        self.check_signers(signatures, lambda index: self.statement(kind, index, view, sequence, digest))

    def check_checkpoint(self, proof: Json) -> None:
        """Verifies that a quorum has signed this checkpoint."""
        content = unhex(proof["state_digest"]) + u64(proof["boundary"]) + unhex(proof["next_table_hash"])
        digest = H("checkpoint", u64(proof["sequence"]) + content)
        self.check_quorum("checkpoint", 0, proof["sequence"], digest, proof["signatures"])

    def check_all(self, view: int, sequence: int, digest: bytes, signatures: list[Json]) -> None:
        """Verifies a decision that PBFT reached in one round of votes, its fast path (specification 3.7).

        Every member that is not isolated must have signed. The leader signs a PRE-PREPARE, and each other member
        signs a PREPARE.
        """
        has_fast_path = had_feature(self.protocol, "fast_path") and self.table["certificate_form"] == "signature-list"
        must(has_fast_path, "the epoch has no fast path")
        leader = self.leader_of(view)
        self.check_signers(
            signatures,
            lambda index: self.statement("prePrepare" if index == leader else "prepare", index, view, sequence, digest),
        )
        signers = {one["node_id"] for one in signatures}
        for member in self.table["members"]:
            must(member.get("isolated") or member["node_id"] in signers, f"{member['node_id']} has not signed")

    def leader_of(self, view: int) -> int:
        """Returns the index of the member that leads a PBFT view (specification 5)."""
        by_reputation = self.table["leader_election"] == "reputation"
        turns = {
            index: 1 + by_reputation * (round(member["reputation"] * 1_000_000) * 3 // 1_000_000)
            for index, member in enumerate(self.table["members"])
            if not member.get("isolated")
        }
        total, credits = sum(turns.values()), dict.fromkeys(turns, 0)
        for _ in range(view % total + 1):
            credits = {index: credit + turns[index] for index, credit in credits.items()}
            leader = max(credits, key=credits.__getitem__)
            credits[leader] -= total
        return leader

    def statement(self, kind: str, index: int, view: int, sequence: int, digest: bytes) -> bytes:
        """Returns the bytes that the member with this index signs (specification 0.5)."""
        head = b"concordat/1 statement\n" + self.swarm_id + self.hash + u8(KINDS[kind]) + u16(index)
        return head + u64(self.number) + u64(view) + u64(sequence) + digest

    def check_signers(self, signatures: list[Json], signed_bytes: Callable[[int], bytes]) -> None:
        """Verifies that a quorum of distinct members has signed (specification 2.2).

        `signed_bytes` returns the bytes that the member with a given index must have signed.
        """
        must(
            isinstance(signatures, list),
            "the signatures are a BLS aggregate, which this verifier does not support: use `concordat verify`",
        )
        indexes = [self.names.index(one["node_id"]) if one["node_id"] in self.names else -1 for one in signatures]
        must(
            indexes == sorted(set(indexes)) and -1 not in indexes,
            "a signer is not a member, appears twice, or is out of order",
        )
        self.check_weight(indexes)
        for index, one in zip(indexes, signatures):
            is_valid = signed_by(self.key_of(one["node_id"]), signed_bytes(index), unbase64(one["signature"]))
            must(is_valid, f"the signature of {one['node_id']} is invalid")

    def check_weight(self, indexes: list[int]) -> None:
        """Verifies that the members with these distinct indexes form a quorum: their weight exceeds (W + F) / 2.

        W is the total weight, and F is the weight of the f heaviest members.
        """
        weights = [member["weight"] for member in self.table["members"]]
        heaviest = sum(sorted(weights, reverse=True)[: self.table["f"]])
        weight = sum(weights[index] for index in indexes if not self.table["members"][index].get("isolated"))
        must(2 * weight > sum(weights) + heaviest, f"the signers' weight {weight} is less than a quorum")


def follow(epoch: Epoch, change: Json) -> Epoch:
    """Verifies that a quorum of `epoch` certified the change, and returns the next epoch (specification 7.7)."""
    table, proof = change["table"], change["checkpoint"]
    after = Epoch(table, epoch.swarm_id)
    same = ["signature_scheme", "engine", "certificate_form", "threshold_key"]
    must(
        after.number == epoch.number + 1 and all(table.get(key) == epoch.table.get(key) for key in same),
        "the member table is not a valid successor of the previous epoch's",
    )
    must(proof["sequence"] == proof["boundary"] == after.base, "the checkpoint is not at the end of the epoch")
    must(unhex(proof["next_table_hash"]) == after.hash, "the checkpoint certifies a different member table")
    epoch.check_checkpoint(proof)
    after.first_state_digest = unhex(proof["state_digest"])
    return after


def swarm_id_of(genesis: Json) -> bytes:
    """Returns the swarm id, which every signature in the swarm covers (specification 2.5)."""
    end = b"\x01" if genesis.get("local", False) else b""
    if "predecessor" in genesis:
        old = genesis["predecessor"]
        end += b"\x02" + unhex(old["swarm_id"]) + unhex(old["origin_id"])
        end += u64(old["sequence"]) + u64(old["stopped_at"]) + unhex(old["initial_state"])
    return H("genesis", text(genesis["swarm"]) + unhex(genesis["random"]) + table_bytes(genesis) + end)


class EpochPin(NamedTuple):
    """The oldest epoch whose signatures are accepted.

    If members' signing keys were stolen, pin the first epoch that no longer uses those keys. Also set `table_hash`,
    as printed by `concordat audit epochs`, so that an attacker with the old keys cannot substitute another member table
    for that epoch.
    """

    epoch: int
    table_hash: str | None = None


def parse_pin(text: str) -> EpochPin | None:
    """Parses EPOCH or EPOCH:TABLE_HASH. Returns None for any other text."""
    found = re.fullmatch("([0-9]+)(?::([0-9a-f]{64}))?", text)
    return EpochPin(int(found[1]), found[2]) if found else None


def checked_pin(pin: EpochPin | None) -> EpochPin:
    """Validates a pin, and returns a pin of epoch 0 for None. Raises a ValueError that names the invalid field."""
    if pin is None:
        return EpochPin(0)
    if not isinstance(pin, EpochPin) or type(pin.epoch) is not int or pin.epoch < 0:
        raise ValueError("pin: must be an EpochPin with a non-negative integer, such as EpochPin(3)")
    if pin.table_hash is not None and not re.fullmatch("[0-9a-f]{64}", str(pin.table_hash)):
        raise ValueError("pin.table_hash: must be 64 lowercase hexadecimal digits")
    return pin


class Epochs:
    """The epochs that are verified so far. `known` is the latest one."""

    def __init__(self, genesis: Json, chain: Json | None = None, pin: EpochPin | None = None) -> None:
        self.pin = checked_pin(pin)
        with well_formed("the genesis"):
            must(genesis["signature_scheme"] == "ed25519", "this verifier supports Ed25519 only")
            self.swarm_id = swarm_id_of(genesis)
            self.known = Epoch(genesis, self.swarm_id)
        self._proven = {0: self.known}
        if chain:
            self.extend(0, chain)

    @property
    def pin_error(self) -> str | None:
        """The reason why the verified epochs do not satisfy the pin, or None if they do."""
        number, table_hash = self.pin
        if number > self.known.number:
            return f"the pinned epoch {number} cannot be verified: the epoch chain ends with epoch {self.known.number}"
        # The pinned epoch is absent if it was skipped, because an earlier client has verified it with the same pin.
        pinned = self._proven.get(number)
        if pinned is None or table_hash in (None, pinned.hash.hex()):
            return None
        return f"the table of epoch {number} has the hash {pinned.hash.hex()}, not the pinned {table_hash}"

    def extend(self, after: int, chain: Json) -> None:
        """Verifies and adds the unknown epochs of a chain that follows epoch `after`. Raises VerificationError."""
        with well_formed("the epoch chain"):
            is_own = (chain["format"], chain["swarm_id"]) == ("concordat.epochs.v1", self.swarm_id.hex())
            must(is_own, "not an epoch chain of this swarm")
            for number, change in enumerate(chain["changes"], after):
                if number >= self.known.number:
                    self._proven[number + 1] = self.known = follow(self.known, change)

    def numbered(self, number: int) -> Epoch:
        must(0 <= number <= self.known.number, f"no epoch chain leads to epoch {number}")
        must(number >= self.pin.epoch, f"epoch {number} is before the pinned epoch {self.pin.epoch}")
        error = self.pin_error
        must(error is None, error or "")
        return self._proven[number]

    def newest(self, at_least: int) -> Epoch:
        """Returns the latest verified epoch, after verifying the chain up to epoch `at_least`."""
        return self.numbered(max(at_least, self.known.number))

    def ordering(self, number: int, sequence: int) -> Epoch:
        """Returns the epoch with this number. Raises VerificationError unless the sequence belongs to that epoch."""
        epoch, after = self.numbered(number), self._proven.get(number + 1)
        ends = after.base if after else sequence
        must(epoch.base < sequence <= ends, f"sequence {sequence} does not belong to epoch {number}")
        return epoch
