"""Lets a temporary session key sign on behalf of a client's key (specification 9.14 and 14.3)."""

from __future__ import annotations

from collections.abc import Sequence

from .ed25519 import Key
from .encoding import base64url, long, short, text
from .envelope import METADATA_BYTES_MAX, Request, client_name

# The category and the priority precede a request's proposer.
_CODES_BYTES = 2


def delegation(key: Key, swarm_id: bytes, session: Key) -> dict[str, str]:
    """Returns the signed permission for `session` to act for `key`. State requests carry it as their field `as`."""
    signed_bytes = b"concordat/1 delegate\n" + swarm_id + client_name(session.public).encode()
    return {"key": base64url(key.public), "signature": base64url(key.sign(signed_bytes))}


class DelegatedKey:
    """A new session key that signs proposals for `key`."""

    def __init__(self, key: Key, swarm_id: bytes) -> None:
        self.session_key = Key()
        signed = delegation(key, swarm_id, self.session_key)
        self._proposer = client_name(key.public)
        self._field = f'{{"$as":"{signed["key"]}.{signed["signature"]}"'.encode()
        # The most bytes that the delegation adds to a request's metadata.
        self.field_bytes = len(self._field) + 1

    def has_room_in(self, request: Request) -> bool:
        return len(request.metadata) + self.field_bytes <= METADATA_BYTES_MAX

    def named(self, request: Request) -> Request:
        """Returns the request with the client as its proposer. Every request of a delegated envelope names it."""
        return self._encoded(request, request.metadata)

    def with_delegation(self, requests: Sequence[Request]) -> list[Request]:
        """Inserts the delegation as the first field of the first request's metadata, and keeps the rest of its text."""
        own = requests[0].metadata
        rest = (b"," if b'"' in own else b" ") + own[1:] if own else b"}"
        return [self._encoded(requests[0], self._field + rest), *requests[1:]]

    def _encoded(self, request: Request, metadata: bytes) -> Request:
        content = request.content[:_CODES_BYTES] + text(self._proposer) + long(request.value) + short(metadata)
        return request._replace(content=content)
