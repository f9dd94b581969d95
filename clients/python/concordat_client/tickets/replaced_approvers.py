"""Detects a waiting ticket on which the current approvers cannot vote."""

from __future__ import annotations

from typing import Literal

from ..ballot_rules import counted
from ..state.errors import StateError
from .answers import Policy, Ticket
from .approver_keys import ApproverKeys, keys_of
from .loop_client import LoopClient

PARTS_PER_VOTE = 1000

# A ticket is "replaced" if this client should request it again under the current policy, and "stranded" if it cannot
# get enough votes until the operators or a party act.
Outlook = Literal["open", "replaced", "stranded"]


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


def current_policy(tickets: LoopClient, ticket: Ticket, timeout: float) -> Policy | None:
    try:
        policy = tickets.policy(ticket["policy"], timeout=timeout)
        if ticket["kind"] in policy["kinds"]:
            return policy
    except StateError as refused:
        # A restricted client cannot see a policy that no longer lists it.
        if refused.code != "NO_POLICY":
            raise
    return next((each for each in tickets.policies(timeout=timeout) if ticket["kind"] in each["kinds"]), None)


def _possible_voters(policy: Policy, unusable: frozenset[str], used: set[str | None]) -> set[str]:
    """Returns the approvers who have a usable key, and none of the keys that have acted on the ticket."""
    keys = {each["id"]: each.get("keys", [each["id"]]) for each in policy["approvers"]}
    return {voter for voter, own in keys.items() if used.isdisjoint([voter, *own]) and not unusable.issuperset(own)}


def _outlook_with(
    tickets: LoopClient, ticket: Ticket, current: Policy, unusable: frozenset[str], timeout: float
) -> Outlook:
    """Members accept a vote only from an approver of both the ticket's and the current policy.

    A ticket that has votes is kept as long as the remaining approvers can grant it.
    """
    is_changed = current["name"] != ticket["policy"] or current["version"] > ticket["policy_version"]
    may_replace = is_changed and ticket["requester"] == tickets.id
    used = {ticket["requester"], *(each for vote in ticket["votes"] for each in (vote["voter"], vote.get("key")))}
    voters = _possible_voters(current, frozenset(), used)
    remaining = voters.intersection(ticket["waiting_for"])
    is_complete = len(remaining) == len(ticket["waiting_for"])
    if is_complete and not unusable:
        return "open"
    if may_replace and not is_complete and not ticket["votes"] and voters > remaining:
        return "replaced"
    original = current
    if is_changed:
        original = tickets.policy(ticket["policy"], version=ticket["policy_version"], timeout=timeout)
    approving = {vote["voter"] for vote in ticket["votes"] if vote["approve"]}
    cost = ticket["cost_max"]
    if suffice(original, (remaining & _possible_voters(current, unusable, used)) | approving, cost):
        return "open"
    if not may_replace:
        return "stranded"
    is_new_better = suffice(current, _possible_voters(current, unusable, {ticket["requester"]}), cost)
    return "replaced" if is_new_better or not suffice(original, remaining | approving, cost) else "stranded"


def outlook_of(tickets: LoopClient, ticket: Ticket, timeout: float) -> tuple[Outlook, ApproverKeys]:
    """Returns what can become of a waiting ticket, and the keys on which that depends."""
    current = current_policy(tickets, ticket, timeout)
    if current is None:
        return "open", ApproverKeys()
    keys = keys_of(tickets._session(), current, timeout)
    outlook = _outlook_with(tickets, ticket, current, keys.unusable, timeout)
    # An approver may have voted just before her key was revoked.
    if outlook == "stranded" and tickets.get(ticket["id"], timeout=timeout)["revision"] > ticket["revision"]:
        return "open", keys
    return outlook, keys
