"""Ed25519 (RFC 8032) with the package `cryptography`, and the stricter acceptance rule of specification 0.4.

The curve arithmetic here does not run in constant time. Use it only for public values.
"""

from __future__ import annotations

import functools
import os
import re

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

Point = tuple[int, int, int, int]

SEED_BYTES = 32
P = 2**255 - 19
L = 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, -1, P) % P
NEUTRAL = (0, 1, 1, 0)


def add(a: Point, b: Point) -> Point:
    """Adds two points in extended coordinates (RFC 8032, 5.1.4)."""
    m, n = (a[1] - a[0]) * (b[1] - b[0]) % P, (a[1] + a[0]) * (b[1] + b[0]) % P
    c, d = 2 * D * a[3] * b[3] % P, 2 * a[2] * b[2] % P
    e, f, g, h = n - m, d - c, d + c, n + m
    return e * f % P, g * h % P, f * g % P, e * h % P


def times(scalar: int, point: Point) -> Point:
    product = NEUTRAL
    for bit in bin(scalar)[2:]:
        product = add(product, product)
        if bit == "1":
            product = add(product, point)
    return product


def encode(point: Point) -> bytes:
    inverse = pow(point[2], -1, P)
    x, y = point[0] * inverse % P, point[1] * inverse % P
    return (y | (x & 1) << 255).to_bytes(32, "little")


def decode(data: bytes) -> Point | None:
    """Returns the point that 32 bytes encode, or None unless they are the canonical encoding of a point."""
    number = int.from_bytes(data, "little")
    y, sign = number & (1 << 255) - 1, number >> 255
    square = (y * y - 1) * pow(D * y * y + 1, -1, P) % P
    x = pow(square, (P + 3) // 8, P)
    if x * x % P != square:
        x = x * pow(2, (P - 1) // 4, P) % P
    if y >= P or x * x % P != square or (x == 0 and sign):
        return None
    x = x if x & 1 == sign else P - x
    return x, y, 1, x * y % P


# Cached, because the multiplication is much slower than a verification.
@functools.lru_cache(maxsize=1024)
def _has_order_l(key: bytes) -> bool:
    point = decode(key)
    return point is not None and key != encode(NEUTRAL) and encode(times(L, point)) == encode(NEUTRAL)


# Cached, because all certificates of one batch contain the same signatures.
@functools.lru_cache(maxsize=1024)
def _equation_holds(key: bytes, message: bytes, signature: bytes) -> bool:
    try:
        Ed25519PublicKey.from_public_bytes(key).verify(signature, message)
    except InvalidSignature:
        return False
    return True


def signed_by(key: bytes, message: bytes, signature: bytes) -> bool:
    if len(key) != 32 or len(signature) != 64:
        return False
    # OpenSSL compares R with a computed point as encoded bytes. For a key of order L, that point is canonically encoded
    # and lies in the prime-order subgroup, so the neutral element is the only forbidden R that can pass.
    is_strict = int.from_bytes(signature[32:], "little") < L and signature[:32] != encode(NEUTRAL)
    return is_strict and _equation_holds(bytes(key), bytes(message), bytes(signature)) and _has_order_l(bytes(key))


class Key:
    """An Ed25519 private key (RFC 8032) that identifies a client and signs its requests.

    `Key()` generates a random key, and `Key(seed)` derives one from 32 bytes. `public` is the public key.

    A key that has replaced a client's first key needs that client's id as `client_id`. `read_key` sets it.
    """

    def __init__(self, seed: bytes | None = None, client_id: str | None = None) -> None:
        if client_id is not None and not (isinstance(client_id, str) and re.fullmatch("[A-Za-z0-9_-]{43}", client_id)):
            raise ValueError("client_id must be a client id, which has 43 characters")
        if seed is not None and not (isinstance(seed, (bytes, bytearray, memoryview)) and len(seed) == SEED_BYTES):
            raise ValueError(f"seed must be {SEED_BYTES} bytes; to read a key file, call `read_key`")
        self.client_id = client_id
        self._seed = os.urandom(SEED_BYTES) if seed is None else bytes(seed)
        self._private = Ed25519PrivateKey.from_private_bytes(self._seed)
        self.public = self._private.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)

    def __reduce__(self) -> tuple[type[Key], tuple[bytes, str | None]]:
        """Pickles only the arguments, because the key objects of `cryptography` cannot be pickled."""
        return type(self), (self._seed, self.client_id)

    def sign(self, message: bytes) -> bytes:
        """Returns the 64-byte signature of the message."""
        return self._private.sign(bytes(message))
