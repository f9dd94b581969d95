"""Detects a waiting ticket on which the current approvers cannot vote."""

from __future__ import annotations

from typing import TYPE_CHECKING

from ..ballot_rules import counted
from ..state.errors import StateError
from ..tickets.answers import Policy, Ticket

if TYPE_CHECKING:
    from ..tickets.client import Tickets

PARTS_PER_VOTE = 1000


def suffice(policy: Policy, ids: set[str], cost: int) -> bool:
    """Returns whether the votes of these approvers satisfy the policy's rule for this cost."""
    approvers = policy["approvers"]
    rule = next((tier["rule"] for tier in policy.get("tiers", []) if cost <= tier["up_to"]), policy["rule"])
    if rule == "unanimous":
        return all(each["id"] in ids for each in approvers)
    weights = counted({"voters": approvers, "caps": policy["caps"]})
    own = sum(weight for weight, each in zip(weights, approvers) if each["id"] in ids)
    if isinstance(rule, int):
        return own >= rule * PARTS_PER_VOTE
    return own > 0 and (2 * own > sum(weights) if rule == "majority" else 3 * own >= 2 * sum(weights))


def current_policy(tickets: Tickets, ticket: Ticket, timeout: float) -> Policy | None:
    try:
        policy = tickets.policy(ticket["policy"], timeout=timeout)
        if ticket["kind"] in policy["kinds"]:
            return policy
    except StateError as refused:
        # A restricted client cannot see a policy that no longer lists it.
        if refused.code != "NO_POLICY":
            raise
    return next((each for each in tickets.policies(timeout=timeout) if ticket["kind"] in each["kinds"]), None)


def has_replaced_approvers(tickets: Tickets, ticket: Ticket, timeout: float) -> bool:
    """Returns whether a waiting ticket of this client should be requested again under the current policy.

    Members accept a vote only from an approver of both the ticket's and the current policy. A ticket that has votes is
    kept as long as the remaining approvers can grant it.
    """
    current = current_policy(tickets, ticket, timeout) if ticket["requester"] == tickets.id else None
    if current is None or (current["name"] == ticket["policy"] and current["version"] <= ticket["policy_version"]):
        return False
    # An approver cannot vote after receiving a key that has requested the ticket or voted on it.
    used = {ticket["requester"], *(each for vote in ticket["votes"] for each in (vote["voter"], vote.get("key")))}
    voters = {each["id"] for each in current["approvers"] if used.isdisjoint([each["id"], *each.get("keys", [])])}
    remaining = voters.intersection(ticket["waiting_for"])
    if len(remaining) == len(ticket["waiting_for"]):
        return False
    if not ticket["votes"] and voters > remaining:
        return True
    original = tickets.policy(ticket["policy"], version=ticket["policy_version"], timeout=timeout)
    approving = {vote["voter"] for vote in ticket["votes"] if vote["approve"]}
    return not suffice(original, remaining | approving, ticket["cost_max"])
