"""Parses member addresses and bearer tokens."""

from __future__ import annotations

import re
import urllib.parse

from .encoding import base64url


def address(text: str, scheme: str = "http") -> str:
    """Returns a member's base URL. The scheme and a trailing slash are optional.

    Raises ValueError for an invalid address.
    """
    trimmed = text.strip()
    url = urllib.parse.urlsplit(trimmed if "://" in trimmed else f"{scheme}://{trimmed}")
    if url.scheme not in ("http", "https") or not url.hostname or re.search(r"[\s@]", url.netloc) or url.port == 0:
        raise ValueError(
            "a server is an address such as http://127.0.0.1:8002; pass a token as `token`, not in the address"
        )
    host = url.netloc.lower().removesuffix(":443" if url.scheme == "https" else ":80")
    return f"{url.scheme}://{host}{url.path.rstrip('/')}"


def is_local(server: str) -> bool:
    """Returns whether the server is on this machine. Requests to such a server must bypass any proxy."""
    return (
        re.fullmatch(r"(.+\.)?localhost|127\.\d+\.\d+\.\d+|::1", urllib.parse.urlsplit(server).hostname or "")
        is not None
    )


def bare_token(text: str | None) -> str:
    """Returns the token without surrounding white space, such as a file's final line break.

    Raises ValueError for an invalid token. The error message does not contain the token, because it is a secret.
    """
    token = (text or "").strip()
    if re.search(r"\s", token):
        raise ValueError("a token must not contain white space")
    return token


def bearer_protocol(token: str) -> str:
    """Returns the WebSocket subprotocol that carries a token (specification 13.3).

    A token with characters that a subprotocol name cannot contain is encoded in base64url.
    """
    if re.fullmatch(r"[\w!#$%&'*+.^`|~-]+", token, re.ASCII):
        return f"concordat.bearer.{token}"
    return "concordat.bearer64." + base64url(token.encode())
