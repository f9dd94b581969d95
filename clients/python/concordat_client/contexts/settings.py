"""Completes a client's options from the files of a context."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from ..access import MemberAddress
from ..addresses import bare_token
from ..answers import Json
from ..authorities import read_authorities
from ..ed25519 import Key
from ..epochs import EpochPin, swarm_id_of
from ..files import read, read_key
from .context_file import Context, context_error, read_parsed
from .resolver import resolve_context

_PASS_GENESIS = 'pass genesis=concordat_client.read("genesis.json"), or a `context` in place of the addresses'


class Settings(NamedTuple):
    """The options of `Swarm`."""

    servers: Sequence[str] = ()
    members: Sequence[MemberAddress] | None = None
    genesis: Json | None = None
    ca: str | os.PathLike[str] | None = None
    key: Key | None = None
    access_key: Key | None = None
    token: str | None = None
    pin: EpochPin | None = None


def genesis_of(context: Context) -> Json:
    file = context.paths["genesis"]
    genesis: Json = read_parsed(file, "genesis", read)
    if read_parsed(file, "genesis", lambda _: swarm_id_of(genesis).hex()) != context.swarm_id:
        problem = f"{file} now defines another swarm than that of the context {context.file} ({context.swarm_id})"
        advice = "restore the genesis, or move to its successor with `concordat context follow`"
        raise context_error(f"{problem}: {advice}", "OTHER_SWARM")
    return genesis


def _read_token(file: Path) -> str:
    data = file.read_bytes()
    token = bare_token(data.decode(json.detect_encoding(data)))
    if not token:
        raise ValueError("it is empty: write your API token to it")
    return token


def _completed(context: Context, own: Settings) -> Settings:
    paths = context.paths
    genesis = genesis_of(context)
    key = own.key or (read_key(paths["key"]) if "key" in paths else None)
    access_file = paths.get("access_key", paths.get("key"))
    access_key = own.access_key or (None if access_file else key)
    if access_file and context.members and not access_key:
        is_offline = context.servers and access_file == paths.get("operator_key") and not access_file.exists()
        access_key = None if is_offline else read_key(access_file)
    if not access_key and not context.servers:
        raise ValueError('it has no "key" to prove to its members: add one, or pass the option `key`')
    members: list[MemberAddress] = [
        {**each, "ca": read_authorities(file)} if (file := each.get("ca")) else each
        for each in (context.members if access_key else ())
    ]
    token = own.token
    if token is None and "token_file" in paths:
        token = read_parsed(paths["token_file"], "token file", _read_token)
    ca = read_authorities(paths["ca"]) if "ca" in paths else None
    return Settings(context.servers, members, genesis, ca, key, access_key, token, own.pin or context.pin)


def context_settings(context: Context, own: Settings) -> Settings:
    """Reads a context's files. The keys, token and pin in `own` replace those of the context. Raises SwarmError."""
    if not context.addresses:
        problem = f"the context {context.file} has no member address, and the Python client cannot use NATS"
        raise context_error(f"{problem}: add one with `concordat context add`")
    try:
        return _completed(context, own)
    except (OSError, ValueError) as failed:
        raise context_error(f"the context {context.file} cannot be used: {failed}") from None


def check_trust(own: Settings, unverified: bool) -> None:
    """Raises TypeError unless the caller has chosen either a genesis or `unverified`."""
    if own.genesis is not None:
        if not isinstance(own.genesis, Mapping) or not own.genesis:
            raise TypeError(f"genesis: must be the content of the file; {_PASS_GENESIS}")
        if unverified:
            raise TypeError("unverified: cannot be combined with `genesis`; remove one of them")
        return
    for name in "pin", "key", "access_key":
        if getattr(own, name) is not None:
            raise TypeError(f"{name}: requires the genesis; {_PASS_GENESIS}")
    if not unverified:
        problem = "genesis: is missing, so the client cannot verify responses"
        raise TypeError(f"{problem}; {_PASS_GENESIS}. To trust whichever member responds, pass `unverified=True`")


def resolve_settings(selector: str | os.PathLike[str] | None, own: Settings, unverified: bool) -> Settings:
    """Completes the options from the selected context, unless they have their own addresses."""
    if not isinstance(unverified, bool):
        raise TypeError("unverified: must be True or False")
    if selector is None and (own.servers or own.members):
        if own.members and not (own.genesis and (own.access_key or own.key)):
            raise TypeError("members: requires `genesis`, and the `key` or `access_key` that a party has admitted")
        check_trust(own, unverified)
        return own
    if unverified:
        raise TypeError("unverified: requires an address, and no `context`, which always supplies a genesis")
    named = {"servers": own.servers or None, "members": own.members, "genesis": own.genesis, "ca": own.ca}
    given = [name for name, value in named.items() if value is not None]
    if not given:
        return context_settings(resolve_context(selector), own)
    if selector is None:
        raise TypeError(f"{given[0]}: requires an address; omit it to use a context")
    raise TypeError(f"{given[0]}: cannot be combined with `context`, which supplies it")
