"""Finds the keys of a policy's approvers that cannot vote."""

from __future__ import annotations

import time
from typing import NamedTuple

from ..clients.answers import AdmittedClient
from ..clients.client import Clients
from ..errors import SwarmError, VerificationError
from ..state.session import Session
from .answers import Policy
from .ticket_wait import CHECK_SECONDS


class ApproverKeys(NamedTuple):
    """`watched` is empty if no party has admitted any of the keys, so that none can be revoked or expire."""

    watched: tuple[str, ...] = ()
    unusable: frozenset[str] = frozenset()


def can_vote(session: Session, client: AdmittedClient) -> bool:
    is_expired = client["expires_at"] is not None and client["expires_at"] <= time.time() * 1000
    is_active = client["state"] == "admitted" and not is_expired and session.has_party(client["party"])
    return is_active and client["role"] != "reader"


def _look_up(session: Session, keys: tuple[str, ...], timeout: float) -> ApproverKeys:
    """A failed lookup must not end a wait, so it counts all keys as usable until the next one."""
    try:
        records = [each for each in Clients(lambda: session).get_many(keys, timeout=timeout) if each]
    except (SwarmError, VerificationError):
        return ApproverKeys(keys)
    unusable = frozenset(each["id"] for each in records if not can_vote(session, each))
    return ApproverKeys(keys if records else (), unusable)


def keys_of(session: Session, policy: Policy, timeout: float) -> ApproverKeys:
    keys = tuple(key for each in policy["approvers"] for key in each.get("keys", [each["id"]]))
    return _look_up(session, keys, timeout)


def have_changed(session: Session, known: ApproverKeys, timeout: float) -> bool:
    """Returns whether other keys are unusable now. All waiting calls of a client share a recent lookup."""
    now = time.monotonic()
    until, lookups = session.unusable_keys
    if now >= until:
        lookups = {}
        session.unusable_keys = (now + CHECK_SECONDS, lookups)
    if known.watched not in lookups:
        lookups[known.watched] = _look_up(session, known.watched, timeout).unusable
    return lookups[known.watched] != known.unusable
