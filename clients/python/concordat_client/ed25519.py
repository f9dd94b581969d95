"""Ed25519 (RFC 8032) in pure Python. This code does not run in constant time.

Specification 0.4 defines exactly which signatures are accepted as valid.
"""

from __future__ import annotations

import functools
import hashlib
import itertools
import os
import re
from typing import cast

from .native import SEED_BYTES, signer_of, warn_of_variable_time

Point = tuple[int, int, int, int]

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


BASE = cast(Point, decode((4 * pow(5, -1, P) % P).to_bytes(32, "little")))


class Multiples:
    """A table of precomputed multiples of one curve point, which speeds up scalar multiplication.

    The table has one row for every four bits of a scalar. A multiplication then needs 64 additions instead of about
    380.
    """

    def __init__(self, point: Point) -> None:
        self._rows: list[list[Point]] = []
        for _ in range(64):
            row = [NEUTRAL]
            for _ in range(16):
                row.append(add(row[-1], point))
            point = row.pop()
            self._rows.append([(y - x, y + x, 2 * z, 2 * D * t % P) for x, y, z, t in row])

    def times(self, scalar: int) -> Point:
        """Multiplies the point by a scalar below 2^256.

        For speed, the loop is an inlined copy of `add` that takes some intermediate values from the table.
        """
        x, y, z, t = NEUTRAL
        for row in self._rows:
            difference, total, z2, td2 = row[scalar & 15]
            scalar >>= 4
            m, n, c, d = (y - x) * difference % P, (y + x) * total % P, t * td2 % P, z * z2 % P
            e, f, g, h = n - m, d - c, d + c, n + m
            x, y, z, t = e * f % P, g * h % P, f * g % P, e * h % P
        return x, y, z, t


@functools.cache
def _base() -> Multiples:
    return Multiples(BASE)


def _hash(*parts: bytes) -> int:
    return int.from_bytes(hashlib.sha512(b"".join(parts)).digest(), "little") % L


class _PublicKey:
    """A public key that speeds up verification with a precomputed table, once the key is used a fourth time.

    Building the table takes as long as three multiplications and needs 300 kB, so it is not built for rarely used
    keys.
    """

    def __init__(self, point: Point) -> None:
        self._point, self._uses = point, itertools.count(1)
        self._multiples: Multiples | None = None

    def times(self, scalar: int) -> Point:
        if next(self._uses) == 4:
            self._multiples = Multiples(self._point)
        return self._multiples.times(scalar) if self._multiples else times(scalar, self._point)


@functools.lru_cache(maxsize=128)
def _public_key(key: bytes) -> _PublicKey | None:
    point = decode(key)
    if point is None or key == encode(NEUTRAL) or encode(times(L, point)) != encode(NEUTRAL):
        return None
    return _PublicKey(point)


# Cached, because all certificates of one batch contain the same signatures.
@functools.lru_cache(maxsize=1024)
def _equation_holds(key: bytes, r: bytes, s: int, k: int) -> bool:
    a = _public_key(key)
    # Compare the computed point with the signature's R as encoded bytes. The computed point is canonically encoded and
    # lies in the prime-order subgroup, so any R without these properties fails the comparison.
    return a is not None and encode(add(_base().times(s), a.times(L - k))) == r


def signed_by(key: bytes, message: bytes, signature: bytes) -> bool:
    if len(key) != 32 or len(signature) != 64:
        return False
    r, s = bytes(signature[:32]), int.from_bytes(signature[32:], "little")
    return s < L and r != encode(NEUTRAL) and _equation_holds(bytes(key), r, s, _hash(r, key, message))


class Key:
    """An Ed25519 private key (RFC 8032) that identifies a client and signs its requests.

    `Key()` generates a random key, and `Key(seed)` derives one from 32 bytes. `public` is the public key. Signing
    uses `cryptography` or PyNaCl if installed. Otherwise it uses pure Python, which does not run in constant time,
    and a key from a seed or a file then logs one warning.

    A key that has replaced a client's first key needs that client's id as `client_id`. `read_key` sets it.
    """

    def __init__(self, seed: bytes | None = None, client_id: str | None = None) -> None:
        if client_id is not None and not (isinstance(client_id, str) and re.fullmatch("[A-Za-z0-9_-]{43}", client_id)):
            raise ValueError("client_id must be a client id, which has 43 characters")
        self.client_id = client_id
        self._is_stored = bool(seed)
        self._seed = seed or os.urandom(SEED_BYTES)
        self._native = signer_of(self._seed)
        digest = hashlib.sha512(self._seed).digest()
        self.scalar = int.from_bytes(digest[:32], "little") & (1 << 254) - 8 | 1 << 254
        self.prefix = digest[32:]
        self.public = self._native.public if self._native else encode(_base().times(self.scalar))

    def __reduce__(self) -> tuple[type[Key], tuple[bytes, str | None]]:
        """Pickles only the arguments, because the key objects of `cryptography` and PyNaCl cannot be pickled."""
        return type(self), (self._seed, self.client_id)

    def sign(self, message: bytes) -> bytes:
        """Returns the 64-byte signature of the message."""
        if self._native:
            return self._native.sign(bytes(message))
        if self._is_stored:
            warn_of_variable_time()
        nonce = _hash(self.prefix, message)
        point = encode(_base().times(nonce))
        scalar = (nonce + _hash(point, self.public, message) * self.scalar) % L
        return point + scalar.to_bytes(32, "little")
