"""Requests, and the signed envelopes that carry them (specification 9.2)."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from .answers import Json
from .ed25519 import Key
from .encoding import H, base64url, long, short, text, u8, u16, u64
from .errors import SwarmError, must
from .values import written

CATEGORIES = ["general", "model_update", "strategy_change", "resource_allocation", "safety_critical", "configuration"]
PRIORITIES = ["low", "normal", "high", "critical"]
VALUE_BYTES_MAX, METADATA_BYTES_MAX = 65536, 8192
# Requests to the shared state have their own category, which proposals cannot use, and a higher size limit
# (specification 14.3).
STATE_CATEGORY, STATE_REQUEST_BYTES_MAX = 11, 192 * 1024
# With the protocol feature `large_code`, a request with an application's code may be larger.
DEPLOY_REQUEST_BYTES_MAX = 320 * 1024


class Request(NamedTuple):
    """One encoded request. `content` is the bytes that follow the deadline on the wire."""

    expires_at_ms: int
    value: bytes
    content: bytes
    metadata: bytes = b""


def _choice(field: str, value: str, names: list[str]) -> bytes:
    if value not in names:
        raise ValueError(f"{field} must be one of {', '.join(names)}, not {value!r}")
    return u8(names.index(value))


def create_request(value: object, expires_at_ms: int, fields: Json) -> Request:
    """Encodes a proposal. Raises for invalid input here, before the request shares an envelope with other requests."""
    data = written(value).encode()
    metadata = b"" if fields.get("metadata") is None else written(fields["metadata"], path="metadata").encode()
    for name, size, limit in ("value", len(data), VALUE_BYTES_MAX), ("metadata", len(metadata), METADATA_BYTES_MAX):
        if size > limit:
            raise SwarmError(413, "PAYLOAD_TOO_LARGE", f"{name} has {size} bytes, but the limit is {limit}")
    if metadata and not metadata.startswith(b"{"):
        raise SwarmError(400, "MALFORMED_ENVELOPE", "metadata must be a JSON object")
    if not 0 <= expires_at_ms < 2**53:
        raise ValueError("timeout is out of range: it must be a number of seconds")
    content = _choice("category", fields.get("category", "general"), CATEGORIES)
    content += _choice("priority", fields.get("priority", "normal"), PRIORITIES)
    return Request(expires_at_ms, data, content + text("") + long(data) + short(metadata), metadata)


def create_state_request(data: bytes, expires_at_ms: int, priority: str, metadata: bytes = b"") -> Request:
    content = u8(STATE_CATEGORY) + _choice("priority", priority, PRIORITIES)
    return Request(expires_at_ms, data, content + text("") + long(data) + short(metadata), metadata)


def client_id_of(key: Key) -> str:
    """Returns the id of the client for which a key acts."""
    return key.client_id or client_name(key.public)


def client_name(public_key: bytes) -> str:
    """Returns the client id of a public key: the part of a proposal id before the nonce (specification 9.1)."""
    return base64url(H("client", public_key))


def signing_bytes(swarm_id: bytes, body: bytes) -> bytes:
    return b"concordat/1 request\n" + swarm_id + H("envelope-body", body)


def sign_envelope(key: Key, swarm_id: bytes, first_nonce: int, requests: Sequence[Request]) -> bytes:
    body = u8(1) + u8(1) + short(key.public) + u64(first_nonce) + u16(len(requests))
    body += b"".join(u64(request.expires_at_ms) + request.content for request in requests)
    return body + short(key.sign(signing_bytes(swarm_id, body)))


def read_envelope(data: bytes) -> tuple[int, tuple[Any, int | None], int, list[bytes], bytes, bytes]:
    """Parses an envelope into signer kind, signer, first nonce, values, signed body and signature
    (specification 9.2).
    """
    at = 0

    def take(count: int) -> bytes:
        nonlocal at
        must(at + count <= len(data), "the envelope is too short")
        at += count
        return data[at - count : at]

    def number(size: int) -> int:
        return int.from_bytes(take(size), "big")

    must(number(1) == 1, "the envelope has an unknown layout version")
    kind = number(1)
    must(kind in (1, 2), "the envelope's signer is neither a client nor a gateway")
    signer = (take(number(2)), None) if kind == 1 else (take(number(1)).decode("ascii"), number(8))
    nonce, values = number(8), []
    for _ in range(number(2)):
        take(10)  # Skip the deadline, category and priority.
        take(number(1))  # Skip the proposer.
        values.append(take(number(4)))
        take(number(2))  # Skip the metadata.
    body = data[:at]
    signature = take(number(2))
    must(at == len(data), "unexpected bytes after the envelope")
    return kind, signer, nonce, values, body, signature
