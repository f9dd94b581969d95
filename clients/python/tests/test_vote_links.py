"""Tests the links in the message of a waiting protected function."""

from __future__ import annotations

import unittest
from typing import Any
from unittest import mock

from concordat_client.approvals.vote_links import vote_links_text
from concordat_client.state.errors import UnprovenError, refusal

TICKET: Any = {"id": 7, "kind": "pay", "policy": "pay", "waiting_for": ["alice", "bob"]}
POLICY = {"kinds": ["pay"], "approvers": [{"id": "alice", "keys": ["phone"]}, {"id": "bob"}]}
PHONE = {"id": "phone", "party": "acme", "name": "alice", "role": "restricted", "state": "admitted", "expires_at": None}
LINK = "https://a.test/approve#ticket=7"


def swarm_with(changes: Any) -> Any:
    records = {"phone": {**PHONE, "passkey": {"origin": "https://a.test"}, **changes}}
    swarm = mock.Mock()
    swarm.tickets.policy.return_value = POLICY
    swarm.clients.get_many.side_effect = lambda keys, **_: [records.get(key) for key in keys]
    swarm._session.has_party = lambda party: party == "acme"
    return swarm


class VoteLinks(unittest.TestCase):
    def test_gives_each_approver_a_link(self) -> None:
        text = vote_links_text(swarm_with({}), TICKET, "live")
        self.assertEqual(text, f"{LINK} (for acme/alice) or live (for other approvers)")

    def test_ignores_an_inactive_passkey(self) -> None:
        for changes in ({"state": "revoked"}, {"expires_at": 1}, {"party": "departed"}):
            self.assertEqual(vote_links_text(swarm_with(changes), TICKET, "live"), "live")

    def test_gives_no_link_to_an_approver_with_only_a_revoked_passkey(self) -> None:
        ticket: Any = {**TICKET, "waiting_for": ["alice"]}
        self.assertEqual(vote_links_text(swarm_with({"state": "revoked"}), ticket, "live"), "")

    def test_gives_no_link_if_a_lookup_fails(self) -> None:
        swarm = swarm_with({})
        for failure in (refusal("NOT_ADMITTED", "revoked"), UnprovenError("unsigned")):
            swarm.clients.get_many.side_effect = failure
            self.assertEqual(vote_links_text(swarm, TICKET, "live"), "")
