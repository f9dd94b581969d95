"""Tickets whose cost the members took from the arguments."""

import unittest
from typing import Any

from concordat_client.actions.advice import Advice
from concordat_client.state.errors import refusal
from concordat_client.tickets.outcomes import done
from concordat_client.tickets.replaced_approvers import suffice


class DerivedCostTest(unittest.TestCase):
    def test_votes_are_counted_with_the_rule_of_the_tier(self) -> None:
        approvers = [{"id": "ann"}, {"id": "bob"}]
        policy: Any = {"approvers": approvers, "caps": [], "rule": 2, "tiers": [{"up_to": 50, "rule": 1}]}
        self.assertEqual([suffice(policy, {"ann"}, cost) for cost in (50, 51)], [True, False])

    def test_the_store_records_the_full_amount(self) -> None:
        ticket: Any = {"cost_max": 90, "cost_from": "/cents"}
        stored = done(None, 0.5, ticket)
        self.assertEqual((stored["cost"], stored.get("reason")), (90, None))

    def test_the_advice_for_an_unlisted_client_keeps_the_tiers(self) -> None:
        unlisted = refusal("NOT_PERMITTED", "no", {"reason": "not_requester", "params": {"policy": "money"}})
        command = "policy update money --add-requester ID --add-executor ID"
        self.assertIn(command, Advice("ID").about_policy(unlisted, "pay").message)
        self.assertIn("policy set", Advice("ID").about_policy(refusal("NOT_PERMITTED", "no"), "pay").message)

    def test_the_advice_for_a_hidden_policy_is_to_update_it(self) -> None:
        self.assertIn('"policy update"', Advice("ID").about_policy(refusal("NO_POLICY", "no"), "pay").message)
