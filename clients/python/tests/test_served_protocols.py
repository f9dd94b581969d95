"""A swarm whose genesis has a protocol that the client does not serve."""

from __future__ import annotations

import os
import unittest
from collections.abc import Callable
from typing import Any
from unittest import mock

from concordat_client import Key, Swarm, SwarmError
from concordat_client.epochs import Epoch, Epochs
from concordat_client.protocol_version import OLDEST_SERVED_PROTOCOL

from .fakes import GENESIS, WAIT_SECONDS, Call, Member, confirmation, three_rounds
from .state_fakes import checkpoint, results
from .ticket_fakes import folder_of

RESULT = {"revision": 7, "entry": None}
MIGRATING = SwarmError(503, "NO_QUORUM", "the members are migrating the swarm")
CALLS: dict[str, Callable[[Swarm], object]] = {
    "a write": lambda swarm: swarm.state.put("a", "1"),
    "a read": lambda swarm: swarm.state.get("a"),
    "a watch": lambda swarm: next(swarm.state.watch(after=0)),
    "a proposal": lambda swarm: swarm.propose(1),
}


def members_of(protocol: int) -> list[Any]:
    return [{**member, "protocol": protocol} for member in GENESIS["members"]]


OLD_GENESIS = {**GENESIS, "members": members_of(1)}
FIRST = Epochs(OLD_GENESIS).known


class ServedProtocols(unittest.TestCase):
    def setUp(self) -> None:
        self.epoch = FIRST
        self.member = Member(self)
        self.member.confirm = lambda nonce: confirmation(nonce, self.epoch)
        self.member.answer = self.answer
        for module in "fakes", "state_fakes":
            patch = mock.patch(f"tests.{module}.EPOCH", FIRST)
            patch.start()
            self.addCleanup(patch.stop)

    def answer(self, call: Call) -> Any:
        return results(call, RESULT, epoch=self.epoch.number) if "/state/" in call.path else self.member.honestly(call)

    def upgrade(self, protocol: int) -> None:
        number = self.epoch.number + 1
        table = {**OLD_GENESIS, "epoch": number, "base_sequence": 8 * number, "members": members_of(protocol)}
        after = Epoch(table, FIRST.swarm_id)
        self.member.changes.append({"table": table, "checkpoint": checkpoint(after.base, bytes(32), after, self.epoch)})
        self.epoch = after

    def swarm(self, **options: Any) -> Swarm:
        swarm = Swarm(self.member.url, genesis=OLD_GENESIS, **options)
        self.addCleanup(swarm.close)
        return swarm

    def assert_only_the_epoch_was_read(self) -> None:
        self.assertEqual({call.values[0]["key"] for call in self.member.calls}, {"~epoch"})

    def test_every_call_fails_before_it_is_sent_if_the_current_protocol_is_too_old(self) -> None:
        self.upgrade(OLDEST_SERVED_PROTOCOL - 1)
        message = f"^NOT_SUPPORTED: this swarm uses protocol {OLDEST_SERVED_PROTOCOL - 1}, .*: upgrade the members"
        for name, call in CALLS.items():
            with self.subTest(name):
                self.assertRaisesRegex(SwarmError, message, call, self.swarm())
        self.assert_only_the_epoch_was_read()

    def test_the_error_is_the_same_if_members_of_protocol_1_reject_every_read(self) -> None:
        self.member.answer = mock.Mock(side_effect=SwarmError(400, "NOT_SUPPORTED", "it takes protocol 2"))
        self.assertRaisesRegex(SwarmError, "uses protocol 1, ", self.swarm().state.put, "a", "1")
        self.assert_only_the_epoch_was_read()

    def test_an_old_epoch_that_no_quorum_confirms_is_not_reported_as_current(self) -> None:
        self.member.answer = mock.Mock(side_effect=SwarmError(400, "NOT_SUPPORTED", "it takes protocol 2"))
        self.member.confirm = lambda nonce: confirmation(nonce, FIRST, [Key()])
        self.assertRaisesRegex(SwarmError, "^UNREACHABLE", self.swarm().state.put, "a", "1", timeout=0.5)

    def test_a_migrated_swarm_works_with_its_old_genesis(self) -> None:
        self.upgrade(OLDEST_SERVED_PROTOCOL)
        self.assertEqual(self.swarm().state.put("a", "1"), 7)
        self.assertRegex(self.swarm(key=Key()).propose(1), r":\d+$")

    def test_a_migrated_swarm_works_with_a_cached_old_epoch(self) -> None:
        home = str(folder_of(self))
        with mock.patch.dict(os.environ, {"HOME": home, "TMPDIR": home}, clear=True):
            self.upgrade(2)
            self.upgrade(3)
            self.assertRaisesRegex(SwarmError, "uses protocol 3, ", self.swarm().state.get, "a")
            self.assertEqual(len(os.listdir(f"{home}/.cache/concordat/epochs")), 1)
            self.upgrade(OLDEST_SERVED_PROTOCOL)
            self.assertEqual(self.swarm().state.put("a", "1"), 7)

    def test_a_refused_client_works_after_the_upgrade(self) -> None:
        state = self.swarm().state
        self.assertRaisesRegex(SwarmError, "uses protocol 1, ", state.put, "a", "1")
        self.upgrade(OLDEST_SERVED_PROTOCOL)
        self.assertEqual(state.put("a", "1"), 7)

    def test_a_call_waits_for_a_migration(self) -> None:
        def finish_migration(_: Call) -> Any:
            self.upgrade(OLDEST_SERVED_PROTOCOL)
            self.member.answer = self.answer
            raise MIGRATING

        self.member.answer = finish_migration
        self.assertEqual(self.swarm().state.put("a", "1"), 7)

    def test_a_write_that_times_out_during_a_migration_can_be_retried(self) -> None:
        self.member.answer = mock.Mock(side_effect=MIGRATING)
        with three_rounds(), self.assertRaisesRegex(SwarmError, "migrating") as raised:
            self.swarm().state.put("a", "1", timeout=WAIT_SECONDS)
        self.assertTrue(raised.exception.is_retryable)
        self.assert_only_the_epoch_was_read()
