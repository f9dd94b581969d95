"""The types of admitted clients and quotas (specification 17)."""

from __future__ import annotations

from typing import Literal, TypedDict


class _PasskeyField(TypedDict, total=False):
    # The `origin` and `algorithm` of a client that is a passkey.
    passkey: dict[str, str]


class AdmittedClient(_PasskeyField):
    """A client that a party has admitted. Its full name is `party/name`, and `expires_at` is in ms since 1970."""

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


class Quotas(TypedDict):
    """Quotas, with the operators' rules. A `closed` swarm refuses keys that no party admitted."""

    closed: bool
    default_shares: Literal["off", "on", "after_first_client"]
    quotas: list[QuotaReport]
