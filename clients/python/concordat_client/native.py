"""Constant-time Ed25519 signing with `cryptography` or PyNaCl.

The signatures are identical to those of the pure Python module `ed25519`.
"""

from __future__ import annotations

import contextlib
import functools
import importlib
import logging
import threading
from collections.abc import Callable
from typing import NamedTuple

SEED_BYTES = 32

# The first warning acquires this lock, and nothing releases it.
_warned = threading.Lock()


class Signer(NamedTuple):
    public: bytes
    sign: Callable[[bytes], bytes]


def by_cryptography(seed: bytes) -> Signer:
    keys = importlib.import_module("cryptography.hazmat.primitives.asymmetric.ed25519")
    forms = importlib.import_module("cryptography.hazmat.primitives.serialization")
    key = keys.Ed25519PrivateKey.from_private_bytes(seed)
    return Signer(key.public_key().public_bytes(forms.Encoding.Raw, forms.PublicFormat.Raw), key.sign)


def by_pynacl(seed: bytes) -> Signer:
    key = importlib.import_module("nacl.signing").SigningKey(seed)
    return Signer(bytes(key.verify_key), lambda message: bytes(key.sign(message).signature))


@functools.cache
def _installed() -> Callable[[bytes], Signer] | None:
    for library in by_cryptography, by_pynacl:
        # Catch more than ImportError: OpenSSL in FIPS mode may lack Ed25519.
        with contextlib.suppress(Exception):
            library(bytes(SEED_BYTES))
            return library
    return None


def signer_of(seed: bytes) -> Signer | None:
    """Returns a native signer, or None if neither library works or the seed is not 32 bytes long."""
    library = _installed() if len(seed) == SEED_BYTES else None
    return library(bytes(seed)) if library else None


def warn_of_variable_time() -> None:
    """Logs one warning per process. The module `warnings` would raise an exception under `-W error`."""
    if _installed() is None and _warned.acquire(blocking=False):
        logging.getLogger("concordat_client").warning(
            "a stored key signs in pure Python, whose timing can reveal the key: run `pip install cryptography`"
        )
