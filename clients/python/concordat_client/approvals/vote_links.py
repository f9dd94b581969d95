"""Finds the pages on which the approvers of a ticket can vote."""

from __future__ import annotations

from ..errors import SwarmError, VerificationError
from ..swarm import Swarm
from ..tickets.answers import Ticket
from ..tickets.approver_keys import can_vote
from ..tickets.replaced_approvers import current_policy

# A message is useful without its best link, so it does not wait long for a read.
LOOKUP_SECONDS = 3.0


def _audiences(swarm: Swarm, ticket: Ticket, live_link: str) -> dict[str, list[str]]:
    policy = current_policy(swarm.tickets, ticket, LOOKUP_SECONDS)
    approvers = policy["approvers"] if policy else []
    key_lists = [each.get("keys", [each["id"]]) for each in approvers if each["id"] in ticket["waiting_for"]]
    audiences: dict[str, list[str]] = {}
    passkeys: set[str] = set()
    active: set[str] = set()
    for client in swarm.clients.get_many([key for keys in key_lists for key in keys], timeout=LOOKUP_SECONDS):
        if client is None or "passkey" not in client:
            continue
        passkeys.add(client["id"])
        if can_vote(swarm._session, client):
            link = f"{client['passkey']['origin']}/approve#ticket={ticket['id']}"
            audiences.setdefault(link, []).append(f"{client['party']}/{client['name']}")
            active.add(client["id"])
    if live_link and any(active.isdisjoint(keys) and not passkeys.issuperset(keys) for keys in key_lists):
        audiences[live_link] = ["other approvers"]
    return audiences


def vote_links_text(swarm: Swarm, ticket: Ticket, live_link: str) -> str:
    """Returns a link for each origin of the awaited approvers' passkeys, and `live_link` for the other approvers.

    Returns no link if a lookup fails, because the live page is for operators and accepts no passkey.
    """
    try:
        audiences = _audiences(swarm, ticket, live_link)
    except (SwarmError, VerificationError):
        return ""
    if len(audiences) > 1:
        return " or ".join(f"{link} (for {', '.join(names)})" for link, names in audiences.items())
    return next(iter(audiences), "")
