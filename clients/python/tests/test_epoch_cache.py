from __future__ import annotations

import copy
import os
import tempfile
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

from concordat_client import EpochPin, Swarm, SwarmError, VerificationError
from concordat_client.epoch_store import RECORDS_MAX, read_record, write_record
from concordat_client.epochs import Epoch, follow
from concordat_client.known_epochs import KnownEpochs

from .fakes import EPOCH, GENESIS, KEYS, Member, confirmation
from .state_fakes import checkpoint, results

NEWEST = 5
RESULT = {"revision": 7, "entry": None}


def changes_of(count: int, length: int) -> list[Any]:
    tables = [{**GENESIS, "epoch": number, "base_sequence": number * length} for number in range(count + 1)]
    epochs = [Epoch(table, EPOCH.swarm_id) for table in tables]
    return [
        {"table": after.table, "checkpoint": checkpoint(after.base, bytes(32), after, ended)}
        for ended, after in zip(epochs, epochs[1:])
    ]


CHANGES = changes_of(NEWEST, 8)
FORK = changes_of(NEWEST - 1, 16)


class EpochCache(unittest.TestCase):
    def setUp(self) -> None:
        home = tempfile.TemporaryDirectory()
        self.addCleanup(home.cleanup)
        self.folder = Path(home.name, ".cache/concordat/epochs")
        self.verified = mock.Mock(wraps=follow)
        self.addCleanup(mock.patch.stopall)
        mock.patch.dict(os.environ, {"HOME": home.name, "TMPDIR": home.name}, clear=True).start()
        mock.patch("concordat_client.epochs.follow", self.verified).start()
        self.changes = CHANGES
        self.start()
        (self.file,) = self.folder.iterdir()

    def fetch(self, after: int) -> Any:
        return {"format": "concordat.epochs.v1", "swarm_id": EPOCH.swarm_id.hex(), "changes": self.changes[after:]}

    def start(self, pin: EpochPin | None = None) -> KnownEpochs:
        self.verified.reset_mock()
        epochs = KnownEpochs(GENESIS, self.fetch, pin)
        epochs.learn_from(self.fetch)
        return epochs

    def verified_at_start(self, pin: EpochPin | None = None) -> int:
        self.assertEqual(self.start(pin).newest(0).table, self.changes[-1]["table"])
        return self.verified.call_count

    def test_a_second_client_downloads_two_epochs_verifies_none_and_needs_a_confirmation(self) -> None:
        newest = self.start().known
        member = Member(self)
        member.changes = CHANGES
        member.answer = lambda call: results(call, RESULT, epoch=NEWEST)
        member.confirm = lambda nonce: confirmation(nonce, newest)
        with Swarm(member.url, genesis=GENESIS) as swarm:
            self.assertEqual(swarm.state.get("a"), RESULT)
        afters = [int(call.path.split("after=")[1]) for call in member.received if "after=" in call.path]
        self.assertEqual((min(afters), self.verified.call_count), (NEWEST - 2, 0))
        member.confirm = lambda nonce: confirmation(nonce, newest, KEYS[:2])
        with Swarm(member.url, genesis=GENESIS) as swarm:
            self.assertRaises(SwarmError, swarm.state.get, "a", timeout=0.3)

    def test_only_newer_epochs_are_verified(self) -> None:
        self.changes = changes_of(NEWEST + 1, 8)
        self.assertEqual([self.verified_at_start(), self.verified_at_start()], [1, 0])

    def test_a_forged_table_or_first_state_is_rejected(self) -> None:
        forgeries = [(-1, "table", "f", 0), (-2, "table", "f", 0), (-1, "checkpoint", "state_digest", "66" * 32)]
        for index, part, field, value in forgeries:
            self.changes = copy.deepcopy(CHANGES)
            self.changes[index][part][field] = value
            self.assertRaises(VerificationError, self.start)

    def test_a_record_that_was_copied_from_another_swarm_is_ignored(self) -> None:
        with mock.patch("concordat_client.known_epochs.read_record", return_value=self.file.read_text()):
            epochs = KnownEpochs({**GENESIS, "random": "77" * 32}, self.fetch)
        self.assertRaises(VerificationError, epochs.numbered, NEWEST)
        self.assertEqual(epochs.known.number, 0)

    def test_a_restored_swarm_is_followed_and_the_abandoned_chain_is_then_rejected(self) -> None:
        self.changes = FORK
        epochs = self.start()
        self.assertEqual(self.verified_at_start(), 0)
        self.changes = CHANGES
        self.assertRaises(VerificationError, epochs.numbered, NEWEST)

    def test_a_table_that_contradicts_the_pin_is_never_skipped(self) -> None:
        pin = EpochPin(1, self.start().numbered(1).hash.hex())
        self.assertEqual([self.verified_at_start(pin), self.verified_at_start(pin)], [NEWEST, 0])
        self.assertRaisesRegex(VerificationError, "before the pinned", self.start(pin).numbered, 0)
        for _ in range(2):
            self.assertRaisesRegex(VerificationError, "not the pinned", self.start(EpochPin(1, "f" * 64)).newest, 0)

    def test_skipped_epochs_are_fetched_when_needed_and_must_lead_to_the_recorded_one(self) -> None:
        epochs = self.start()
        self.changes = FORK
        self.assertRaisesRegex(VerificationError, "does not lead to", epochs.numbered, 1)
        self.changes = CHANGES
        self.assertEqual(epochs.ordering(1, 9).base, 8)
        self.assertRaisesRegex(VerificationError, "does not belong", epochs.ordering, 0, 9)

    def test_a_damaged_record_is_replaced(self) -> None:
        for content in (b"", b"\xff\0", b"1 a", b"999999999999999 a", self.file.read_bytes()[:-1]):
            self.file.write_bytes(content)
            self.assertEqual([self.verified_at_start(), self.verified_at_start()], [NEWEST, 0])

    def test_a_record_that_others_can_change_is_ignored(self) -> None:
        for path in (self.file, self.folder, self.folder.parent, self.folder.parent.parent):
            self.assertNotEqual(read_record(self.file.name), "")
            path.chmod(0o777)
            self.assertEqual(read_record(self.file.name), "")
            path.chmod(0o700)
        with mock.patch("os.getuid", return_value=os.getuid() + 1):
            self.assertEqual(read_record(self.file.name), "")

    def test_an_unusable_directory_only_costs_time(self) -> None:
        os.environ["HOME"] = str(self.file)
        self.assertEqual([self.verified_at_start(), self.verified_at_start()], [NEWEST, 0])
        os.environ["TMPDIR"] = str(self.file)
        self.assertEqual([self.verified_at_start(), self.verified_at_start()], [NEWEST, NEWEST])

    def test_the_oldest_record_is_deleted_at_the_limit(self) -> None:
        for count in range(1, RECORDS_MAX):
            (self.folder / str(count)).touch()
        os.utime(self.file, (1, 1))
        write_record("new", "2 a")
        self.assertEqual((len(list(self.folder.iterdir())), self.file.exists()), (RECORDS_MAX, False))

    def test_a_variable_turns_the_cache_off(self) -> None:
        os.environ["CONCORDAT_NO_EPOCH_CACHE"] = "1"
        self.assertEqual(self.verified_at_start(), NEWEST)
        self.file.unlink()
        self.start()
        self.assertFalse(self.file.exists())
