"""Reads certificate authorities (CAs), and creates TLS settings that trust only them."""

from __future__ import annotations

import functools
import os
import ssl
from pathlib import Path

from .user_folders import expand_home


@functools.lru_cache(maxsize=256)
def tls_trusting(pem: str) -> ssl.SSLContext:
    # From Python 3.13 on, `create_default_context` rejects some CAs that members and commands accept.
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.minimum_version = ssl.TLSVersion.TLSv1_2
    tls.load_verify_locations(cadata=pem)
    return tls


def read_authorities(ca: str | os.PathLike[str]) -> str:
    """Returns the PEM text of a file, or `ca` itself if it is PEM text. Raises ValueError if it has no certificate."""
    given = os.fspath(ca)
    is_text = "-----BEGIN " in given
    source = "the text in `ca`" if is_text else f"the CA file {given}"
    try:
        data = given.encode() if is_text else Path(os.path.expanduser(expand_home(given) or given)).read_bytes()
    except OSError as failed:
        raise ValueError(f"{source} cannot be read: {failed.strerror}") from None
    # Comments between certificates may have other characters, which `ssl` rejects.
    pem = data.decode("ascii", "ignore")
    try:
        tls_trusting(pem)
    except (ssl.SSLError, ValueError):
        raise ValueError(f"{source} contains no certificate in PEM format") from None
    return pem
