from __future__ import annotations

from collections.abc import Callable
from typing import Any
from unittest import mock

from concordat_client import Key, Swarm, SwarmError
from concordat_client.causes import Causes
from concordat_client.errors import NotSent
from concordat_client.state.locks import _is_transient
from concordat_client.tickets.approval_loop import is_outage

from .fakes import three_rounds
from .party_fakes import Parties

UNKNOWN = SwarmError(401, "UNAUTHENTICATED", "unknown key")
ENDED = SwarmError(403, "ACCESS_ENDED", "alpha/agent was revoked")
PENDING = SwarmError(503, "ACCESS_PENDING", "not ordered yet")
CALLS: dict[str, Callable[[Swarm], Any]] = {
    "status": lambda swarm: swarm.status(),
    "decide": lambda swarm: swarm.decide(1),
    "get": lambda swarm: swarm.state.get("a"),
    "put": lambda swarm: swarm.state.put("a", "1"),
}


class Failover(Parties):
    def deny(self, *denials: SwarmError | None) -> None:
        for member, denial in zip(self.members, denials):
            member.denial = denial

    def assert_calls_fail(self, connect: Callable[[], Swarm], pattern: str) -> None:
        for name, call in CALLS.items():
            with self.subTest(name), three_rounds():
                self.assertRaisesRegex(SwarmError, pattern, call, connect())

    def test_a_call_succeeds_although_one_member_lies_and_two_lag(self) -> None:
        self.deny(ENDED, UNKNOWN, UNKNOWN)
        for name, call in CALLS.items():
            with self.subTest(name):
                self.assertTrue(call(self.by_key()))

    def test_a_revoked_client_gets_the_most_specific_denial(self) -> None:
        self.deny(UNKNOWN, ENDED, ENDED)
        self.members[3].stop()
        self.assert_calls_fail(self.by_key, "^ACCESS_ENDED")
        self.assert_calls_fail(self.with_token, "^ACCESS_ENDED")

    def test_a_running_client_asks_each_member_once_after_its_revocation(self) -> None:
        swarm = self.by_key()
        swarm.state.put("a", "1")
        self.deny(*[ENDED] * 4)
        self.assertRaisesRegex(SwarmError, "^UNKNOWN_OUTCOME.*ACCESS_ENDED", swarm.state.put, "a", "2")
        self.assertEqual([sum(bool(call.envelope) for call in each.received) for each in self.members], [2, 1, 1, 1])
        self.assertRaisesRegex(SwarmError, "^ACCESS_ENDED", next, swarm.state.watch(after=0))

    def test_a_denied_write_has_an_unknown_outcome_if_it_may_have_been_executed(self) -> None:
        interrupted = SwarmError(503, "ACCESS_CHANGED", "")
        for first, swarm in (interrupted, self.by_key()), (ENDED, self.by_key(access_key=Key())):
            self.deny(*[None] * 4)
            swarm.state.put("a", "1")
            self.deny(first, ENDED, ENDED, ENDED)
            self.assertRaisesRegex(SwarmError, "^UNKNOWN_OUTCOME.*was revoked", swarm.state.put, "a", "2")

    def test_locks_and_approvals_do_not_retry_a_write_whose_cause_is_a_revocation(self) -> None:
        swarm = self.by_key()
        swarm.state.put("a", "1")
        for others, is_retried in (PENDING, True), (ENDED, False):
            self.deny(ENDED, others, others, others)
            with three_rounds(), self.assertRaisesRegex(SwarmError, "^UNKNOWN_OUTCOME") as raised:
                swarm.state.put("a", "2")
            failed = raised.exception
            self.assertRegex(str(failed.__cause__), f"^{others.code}")
            self.assertEqual([is_outage(failed), _is_transient(failed, True, True)], [is_retried] * 2)

    def test_locks_and_approvals_retry_a_write_if_only_one_member_reports_a_revocation(self) -> None:
        alone = SwarmError(503, "NO_QUORUM", "")
        for second, swarm in (UNKNOWN, self.by_key()), (alone, self.with_token()):
            with self.subTest(second.code):
                self.deny(*[None] * 4)
                swarm.state.put("a", "1")
                self.deny(ENDED, second, alone, alone)
                with three_rounds(), self.assertRaisesRegex(SwarmError, "^UNKNOWN_OUTCOME") as raised:
                    swarm.state.put("a", "2")
                failed = raised.exception
                self.assertEqual([is_outage(failed), _is_transient(failed, True, True)], [True, True])

    def test_one_denial_during_an_outage_is_temporary(self) -> None:
        self.deny(ENDED)
        for member in self.others:
            member.stop()
        self.assert_calls_fail(self.by_key, "^(REFUSED_CONNECTION|UNKNOWN_OUTCOME).*was revoked.*refused")

    def test_a_pending_admission_is_reported_in_place_of_the_unknown_key(self) -> None:
        self.deny(PENDING, UNKNOWN, UNKNOWN, UNKNOWN)
        self.assert_calls_fail(self.by_key, "ACCESS_PENDING")

    def test_members_that_do_not_know_the_key_get_no_write_of_a_client_with_a_token(self) -> None:
        self.deny(None, UNKNOWN, UNKNOWN, UNKNOWN)
        self.own.stop()
        swarm = self.with_token()
        self.assert_calls_fail(lambda: swarm, f"^REFUSED_CONNECTION: {self.own.url}")
        self.deny(*[None] * 4)
        self.assertEqual(swarm.state.put("a", "1"), 7)

    def test_the_rejection_of_a_token_is_reported_in_place_of_the_unknown_key(self) -> None:
        self.deny(SwarmError(401, "UNAUTHENTICATED", "wrong token"), UNKNOWN, UNKNOWN, UNKNOWN)
        self.assert_calls_fail(self.with_token, "^UNAUTHENTICATED: wrong token")

    def test_a_wrong_ca_is_reported_before_a_refused_connection(self) -> None:
        self.listed[0]["ca"] = self.cas[1]
        for member in self.others:
            member.stop()
        self.assert_calls_fail(self.by_key, f"^UNREACHABLE: {self.own.url}: the TLS certificate is not trusted")

    def test_a_call_is_not_retried_if_no_address_is_trusted(self) -> None:
        with mock.patch.object(self.own, "get_request", wraps=self.own.get_request) as accept:
            self.assertRaisesRegex(
                SwarmError, "check the address and its `ca`", Swarm(self.own.url, unverified=True).state.get, "a"
            )
        self.assertEqual(accept.call_count, 1)

    def test_the_cause_does_not_depend_on_the_order_of_the_failures(self) -> None:
        swarm = self.by_key()
        down = NotSent(0, "REFUSED_CONNECTION", "refused")
        compacted = SwarmError(410, "COMPACTED", "")
        other_party = SwarmError(403, "OTHER_PARTY", "")
        for failures in (
            [compacted, compacted, ENDED, down],
            [SwarmError(503, "NO_QUORUM", ""), SwarmError(0, "UNREACHABLE", "timed out"), down, ENDED],
            [down, other_party, other_party, other_party],
        ):
            for ordered in failures, failures[::-1]:
                causes = Causes(swarm._members.access, swarm.servers)
                for server, failed in zip(swarm.servers, ordered):
                    causes.note(server, failed)
                self.assertRegex(str(causes.cause()), f"^{failures[0].code}")
