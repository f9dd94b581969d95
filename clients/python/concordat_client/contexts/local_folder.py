"""Finds the swarm that `concordat up` runs."""

from __future__ import annotations

from pathlib import Path

from ..answers import Json
from ..errors import SwarmError, VerificationError
from ..files import read

# `concordat up` keeps this file in the swarm's directory while it runs.
ADDRESSES = "addresses.json"
SELECT = "select a context or a local swarm's directory with CONCORDAT_CONTEXT or the option `context`"


def no_swarm(message: str) -> SwarmError:
    return SwarmError(400, "NO_SWARM", message)


def default_folder() -> Path:
    swarms = Path.cwd() / ".concordat"
    running = sorted(file.parent.name for file in swarms.glob(f"*/{ADDRESSES}"))
    if not running:
        raise no_swarm(f"no swarm is running in {swarms.parent}: run `concordat up` there, or {SELECT}")
    if len(running) > 1:
        raise no_swarm(f"several swarms are running in {swarms} ({', '.join(running)}): {SELECT}")
    return swarms / running[0]


def read_swarm(folder: Path) -> tuple[Json, list[str]]:
    """Returns the genesis and the members' addresses of a running swarm."""
    if not (folder / ADDRESSES).exists():
        problem = f"{folder} is not the directory of a running swarm, such as .concordat/local"
        raise no_swarm(f"{problem}: run `concordat up`, or {SELECT}")
    try:
        genesis = read(folder / "genesis.json")
        servers = [node["url"] for node in read(folder / ADDRESSES)["nodes"]]
    except (OSError, ValueError, LookupError, TypeError, AttributeError, VerificationError) as failed:
        raise no_swarm(f"cannot read genesis.json and {ADDRESSES} in {folder}: {failed}") from failed
    if not servers:
        raise no_swarm(f"the swarm in {folder} is still starting: try again when it is up")
    return genesis, servers
