"""Tests the database store that runs actions outside transactions."""

from __future__ import annotations

from unittest import mock

from concordat_client.tickets import heartbeats
from concordat_client.tickets.stores import StoredGrant, StoredOutcome

from .test_ticket_executors import DONE, Executor
from .ticket_fakes import TimedRows

GRANT = StoredGrant("t")


class StoreWithoutTransaction(Executor):
    def setUp(self) -> None:
        super().setUp()
        self.table = TimedRows()
        self.shared = heartbeats.HeartbeatStore(self.table)
        self.use(self.shared)

    def wait_for_record(self, record: object) -> None:
        with self.table.committed:
            self.assertTrue(self.table.committed.wait_for(lambda: self.shared.inspect(GRANT) == record, 60))

    def test_the_action_runs_once_if_commits_before_and_after_it_fail_or_lose_their_response(self) -> None:
        def pay(*_: object) -> str:
            self.table.faults = [True, False]
            return "paid"

        self.table.faults = [True, False, True]
        effect = mock.Mock(side_effect=pay)
        self.assertEqual([self.pay(effect)["result"], self.pay(effect)["result"]], ["paid", "paid"])
        self.assertEqual((effect.call_count, self.table.faults), (1, []))

    def test_an_action_that_loses_a_connection_is_not_repeated(self) -> None:
        effect = mock.Mock(side_effect=ConnectionResetError())
        self.assert_ends("UNSURE", effect)
        self.assert_ends("UNSURE", effect)
        effect.assert_called_once()

    def test_a_silent_run_counts_as_interrupted_until_its_next_heartbeat(self) -> None:
        def work(_: None) -> StoredOutcome:
            with self.table.committed:
                self.table.now_ms += heartbeats.SILENCE_MS
                self.assertEqual(self.shared.inspect(GRANT), "begun")
            self.wait_for_record("running")
            return DONE

        with mock.patch.object(heartbeats, "HEARTBEAT_SECONDS", 0.01):
            self.assertEqual(self.shared.once(GRANT, work), DONE)

    def test_an_outcome_is_stored_after_its_call_has_stopped_waiting(self) -> None:
        def work(_: None) -> StoredOutcome:
            self.table.faults = [False] * 1000
            return DONE

        with mock.patch.object(heartbeats, "OUTCOME_SECONDS", 0), self.assertRaisesRegex(TimeoutError, "not commit"):
            self.shared.once(GRANT, work)
        with self.table.committed:
            self.table.faults = []
        self.wait_for_record(DONE)
