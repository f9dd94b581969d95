"""The types of admitted clients and quotas (specification 17)."""

from __future__ import annotations

from typing import Literal, TypedDict


class _OptionalFields(TypedDict, total=False):
    key_id: str
    replaced_at: int
    person: str
    passkey: dict[Literal["origin", "algorithm"], str]


class AdmittedClient(_OptionalFields):
    """A client that a party has admitted. Its full name is `party/name`, and `expires_at` is in ms since 1970.

    `passkey` is present if the key is a WebAuthn credential, which only votes on tickets. If the operators
    have replaced the first key, `key_id` is the hash of `key`, and `replaced_at` the revision of that change.
    `person` is the name under which a passkey's owner was invited.
    """

    id: str
    party: str
    name: str
    key: str
    role: Literal["restricted", "reader", "proposer"]
    quota: dict[str, int]
    expires_at: int | None
    state: Literal["admitted", "revoked", "freed"]
    revision: int


class QuotaReport(TypedDict):
    """The limits and holdings of a client, a party, or "~pool", which is for keys that no party admitted."""

    holder: str
    max: dict[str, int]
    used: dict[str, int]


class _Ownership(TypedDict, total=False):
    owners_by_party: bool


class Quotas(_Ownership):
    """Quotas, with the operators' rules. A `closed` swarm refuses keys that no party admitted."""

    closed: bool
    default_shares: Literal["off", "on", "after_first_client"]
    quotas: list[QuotaReport]
