"""Reads keys, genesis files, certificates and epoch chains."""

from __future__ import annotations

import decimal
import json
import os
import sys
import time
from typing import Any

from .ed25519 import Key
from .encoding import unbase64
from .errors import VerificationError, must
from .key_permissions import exposure_of

BUSY_RETRIES = 40
BUSY_PAUSE_SECONDS = 0.05


def object_once(members: list[tuple[str, Any]]) -> dict[str, Any]:
    """Builds a JSON object and rejects duplicate keys, which different parsers would resolve differently."""
    read = dict(members)
    must(len(read) == len(members), "a JSON object has a duplicate key")
    return read


def number(digits: str) -> float:
    """Parses a JSON number. Returns an int if the text is exactly an integer, such as 12.0 or 1.2e1."""
    value = float(digits)
    return int(value) if value.is_integer() and decimal.Decimal(value) == decimal.Decimal(digits) else value


def read_bytes(path: str | os.PathLike[str], retries: int = BUSY_RETRIES) -> bytes:
    """Reads a file. Retries on Windows, which refuses while the file's creator is deleting its temporary name."""
    try:
        with open(path, "rb") as file:
            return file.read()
    except PermissionError:
        if retries == 0 or sys.platform != "win32":
            raise
    time.sleep(BUSY_PAUSE_SECONDS)
    return read_bytes(path, retries - 1)


def read(path: str | os.PathLike[str]) -> Any:
    """Reads a JSON file in UTF-8 or UTF-16, such as a genesis, a certificate or an epoch chain.

    If the file has a top-level field named `fields`, as the project's test vectors do, returns only that field.
    Raises OSError if the file cannot be read, ValueError if it is not JSON, and VerificationError if an object has a
    duplicate key.
    """
    value = json.loads(read_bytes(path), object_pairs_hook=object_once, parse_float=number)
    return value.get("fields", value)


def read_key(path: str | os.PathLike[str]) -> Key:
    """Reads the Ed25519 key from a file that `concordat setup key` created.

    Raises ValueError if the file is invalid or other users can access it. The message never quotes the file's
    content.
    """
    exposure = exposure_of(path)
    if exposure is not None:
        raise ValueError(f"key file {path}: {exposure}")
    try:
        fields = read(path)
        must((fields["format"], fields["scheme"]) == ("concordat.key.v1", "ed25519"), "wrong format")
        key = Key(unbase64(fields["private_key"]), fields.get("client_id"))
        must(key.public == unbase64(fields["public_key"]), "the public key does not match")
    except (VerificationError, LookupError, TypeError, ValueError, AttributeError):
        raise ValueError(
            f"key file {path}: does not contain an Ed25519 key pair in the format concordat.key.v1"
        ) from None
    return key
