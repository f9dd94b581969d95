"""Chooses the credential and the certificate authority for each address (specification 17.6)."""

from __future__ import annotations

import os
import re
import ssl
import time
from collections.abc import Mapping, Sequence
from typing import NamedTuple, TypedDict

from .addresses import address, bare_token, is_local
from .answers import Json
from .authorities import read_authorities, tls_trusting
from .ed25519 import Key
from .encoding import base64url
from .envelope import client_id_of, client_name
from .epochs import swarm_id_of

PROOF_SECONDS = 300
# A proof is replaced long before it expires, because the member's clock may be ahead.
PROOF_RENEW_SECONDS = 60
ID_PATTERN = "[A-Za-z0-9_-]{1,63}"


class _RequiredFields(TypedDict):
    node_id: str
    url: str


class MemberAddress(_RequiredFields, total=False):
    """A member to which the client proves its key: `node_id`, `url`, and its party's `ca` as a file or PEM text."""

    ca: str | os.PathLike[str] | None


class _Member(NamedTuple):
    node_id: str
    ca: str | None


def checked_members(members: Sequence[MemberAddress]) -> list[MemberAddress]:
    """Returns the members with normalized URLs. Raises ValueError if the list is invalid."""
    checked: list[MemberAddress] = []
    for each in members:
        # With a misspelt `ca`, the client would trust the system's CAs.
        is_complete = isinstance(each, Mapping) and each.keys() - {"ca"} == {"node_id", "url"}
        if not is_complete or not isinstance(each["node_id"], str) or not isinstance(each["url"], str):
            raise ValueError('"members" must be a list of objects with "node_id", "url" and optionally "ca"')
        if not re.fullmatch(ID_PATTERN, each["node_id"]):
            raise ValueError(f'"members" has the invalid node id {each["node_id"]!r}')
        url = address(each["url"], "https" if each.get("ca") else "http")
        if any(other["url"] == url or other["node_id"] == each["node_id"] for other in checked):
            raise ValueError(f'"members" lists {each["node_id"]} or its address {url} twice')
        checked.append({**each, "url": url})
    return checked


class KeyProver:
    """Signs proofs of a key. A proof names one member, so that member cannot use it at another."""

    def __init__(self, key: Key, swarm_id: bytes) -> None:
        self.id = client_id_of(key)
        self._key_id = client_name(key.public)
        self._key = key
        self._swarm_id = swarm_id
        self._proofs: dict[str, tuple[float, str]] = {}

    def proof_for(self, node_id: str) -> str:
        signed_at, proof = self._proofs.get(node_id, (0.0, ""))
        moment = time.time()
        if not proof or not 0 <= moment - signed_at < PROOF_RENEW_SECONDS:
            claim = f"{self._key_id}.{node_id}.{int((moment + PROOF_SECONDS) * 1000)}"
            signature = self._key.sign(b"concordat/1 access\n" + self._swarm_id + claim.encode())
            proof = f"ck1.{claim}.{base64url(signature)}"
            self._proofs[node_id] = moment, proof
        return proof


class Access:
    """A client's credentials. `servers` receive the token, and `members` a proof of the key."""

    def __init__(
        self,
        servers: Sequence[str],
        token: str | None,
        ca: str | os.PathLike[str] | None,
        members: Sequence[MemberAddress] | None,
    ) -> None:
        self.token = bare_token(token)
        self.faulty_max = 0
        self._ca = None if ca is None else read_authorities(ca)
        self._members: dict[str, _Member] = {}
        for each in checked_members(members or ()):
            own_ca = each.get("ca")
            self._members[each["url"]] = _Member(each["node_id"], None if own_ca is None else read_authorities(own_ca))
        own = self.normalized(servers)
        self._others = [url for url in self._members if url not in own]
        self.addresses = own + self._others
        self._proxies_plain_http = members is None
        self._prover: KeyProver | None = None

    def normalized(self, servers: Sequence[str]) -> list[str]:
        return [address(server, "https" if self._ca else "http") for server in servers]

    def identify(self, genesis: Json | None, key: Key | None) -> None:
        """Sets the swarm, and the key that `members` have admitted."""
        self.faulty_max = genesis["f"] if genesis else 0
        self._prover = KeyProver(key, swarm_id_of(genesis)) if self._members and genesis and key else None

    def proven_id(self, server: str) -> str | None:
        """Returns the client id that requests to this address prove, or None if they carry no proof."""
        is_proven = server in self._others or (server in self._members and not self.token)
        return self._prover.id if self._prover and is_proven else None

    def reader_field(self, server: str) -> dict[str, str]:
        """Names the client in an unordered read or a watch, so that all members filter alike (specification 17.7)."""
        reader = self.proven_id(server)
        return {} if reader is None else {"reader": reader}

    def is_optional(self, server: str) -> bool:
        """Returns whether this address may not know the key, although the client's token is valid elsewhere."""
        return bool(self.token) and server in self._others and len(self._others) < len(self.addresses)

    def bearer_for(self, server: str) -> str:
        if self._prover and self.proven_id(server):
            return self._prover.proof_for(self._members[server].node_id)
        return "" if server in self._others else self.token

    def tls_for(self, server: str) -> ssl.SSLContext | None:
        """Returns None for the system's CAs. One party's CA is never trusted for another party's member."""
        member = self._members.get(server)
        pem = member.ca if member and (member.ca or server in self._others) else self._ca
        return tls_trusting(pem) if pem and server.startswith("https:") else None

    def may_use_proxy(self, server: str) -> bool:
        """A proxy can read credentials in plain HTTP. A client with `members` or a context therefore bypasses it."""
        return not is_local(server) and (server.startswith("https:") or self._proxies_plain_http)
