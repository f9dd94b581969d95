"""The client that all protected functions of this process share for one context."""

from __future__ import annotations

from pathlib import Path

from ..contexts.context_file import Context
from ..contexts.settings import Settings, context_settings, genesis_of
from ..swarm import Swarm
from ..user_folders import MOVE_STATE, state_folder
from .local_swarm import ensure_key

ORIGIN_DIGITS = 16

_opened: dict[Path, tuple[object, Swarm]] = {}


def _own_key_file(context: Context) -> Path:
    """The user's default key is never used, because it may be an approver's. A successor swarm gets the same file."""
    predecessor = genesis_of(context).get("predecessor")
    origin: str = predecessor["origin_id"] if predecessor else context.swarm_id
    return state_folder() / origin[:ORIGIN_DIGITS] / "approvals" / "functions" / "key.json"


def context_swarm(context: Context) -> tuple[Swarm, Path]:
    """Returns the client and its key file. The client is replaced if the context or one of its files has changed."""
    key_file = context.paths.get("key") or _own_key_file(context)
    key = None if "key" in context.paths else ensure_key(key_file, f"name a key in the context, or {MOVE_STATE}")
    settings = context_settings(context, Settings(key=key))
    keys = [each.public for each in (settings.key, settings.access_key) if each]
    content = settings._replace(key=None, access_key=None), keys
    opened = _opened.get(context.file)
    if opened is None or opened[0] != content:
        options = settings._asdict()
        opened = _opened[context.file] = content, Swarm(*options.pop("servers"), **options)
    return opened[1], key_file
