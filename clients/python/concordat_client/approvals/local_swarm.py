"""Creates a key and policies for the swarm that `concordat up` runs.

The TypeScript client uses the same files.
"""

from __future__ import annotations

import json
import os
import sys
import threading
from pathlib import Path

from ..actions.advice import LIFE_DAYS
from ..answers import Json
from ..contexts.local_folder import no_swarm, read_swarm
from ..ed25519 import SEED_BYTES, Key
from ..encoding import base64url
from ..envelope import client_id_of
from ..errors import SwarmError
from ..files import read_key
from ..git_ignore import ANY_NAME, keep_out_of_git
from ..swarm import Swarm
from ..tickets.durable_files import create_file, make_folder
from ..user_folders import MOVE_CONFIG, config_folder, keeping


def notify(message: str) -> None:
    """Prints a message on standard error, because standard output belongs to the program."""
    print(f"concordat: {message}\n", end="", file=sys.stderr, flush=True)


def ensure_key(file: Path, remedy: str = "run this program as the user who runs `concordat up`") -> Key:
    """Reads a key file, and creates it if necessary. Processes that start together get the same key."""
    if not os.path.exists(file):
        seed = os.urandom(SEED_BYTES)
        pair = {"public_key": base64url(Key(seed).public), "private_key": base64url(seed)}
        with keeping("a key", file.parent, remedy):
            make_folder(file.parent)
            create_file(file, json.dumps({"format": "concordat.key.v1", "scheme": "ed25519", **pair}, indent=2) + "\n")
    keep_out_of_git(file.parent, [file.name], ANY_NAME)
    return read_key(file)


class LocalSwarm:
    """A local swarm, with the client that all protected functions of this process share."""

    def __init__(self, folder: Path, genesis: Json, servers: list[str]) -> None:
        own = folder / "approvals" / "functions"
        self.folder = folder
        self.servers = servers
        self._genesis = genesis
        self.store_folder = own / "store"
        self.key_file = own / "key.json"
        self.client = Swarm(*servers, genesis=genesis, key=ensure_key(self.key_file))
        self._lock = threading.Lock()

    def check_present(self) -> None:
        """Raises NO_SWARM if the swarm was replaced or has moved, because a call would then wait for ever."""
        try:
            genesis, servers = read_swarm(self.folder)
        except SwarmError:  # The swarm is stopped, and may be started again.
            return
        if genesis != self._genesis or set(servers).isdisjoint(self.servers):
            problem = f"the swarm in {self.folder} was replaced or has moved to other ports during this call"
            raise no_swarm(f"{problem}: a new call will use it")

    def ensure_policy(self, kind: str, timeout: float) -> None:
        """Creates a policy in which this client requests and executes, and the user's default key approves.

        Changes nothing if a policy has this kind or name, or if the operator's key is missing.
        """
        tickets = self.client.tickets
        operator_file = self.folder / "operator.json"
        if not operator_file.exists():
            return
        with self._lock:
            if any(kind in (policy["name"], *policy["kinds"]) for policy in tickets.policies(timeout=timeout)):
                return
            approver_file = config_folder() / "client-ed25519.json"
            terms = {
                "name": kind,
                "kinds": [kind],
                "requesters": [tickets.id],
                "executors": [tickets.id],
                "approvers": [{"id": client_id_of(ensure_key(approver_file, MOVE_CONFIG)), "name": "user"}],
                "rule": 1,
                "life_ms": LIFE_DAYS * 86_400_000,
                "shrink_early": True,
            }
            with Swarm(*self.servers, genesis=self.client.genesis, key=read_key(operator_file)) as operator:
                operator.tickets.set_policy(terms, timeout=timeout)
        where = f"on the local swarm in {self.folder}"
        notify(f"created the policy {kind} {where}: your key {approver_file} approves its tickets")


_opened: dict[str, LocalSwarm] = {}

if hasattr(os, "register_at_fork"):
    # A lock may have been copied in a locked state.
    os.register_at_fork(after_in_child=_opened.clear)


def local_swarm(folder: Path) -> LocalSwarm:
    genesis, servers = read_swarm(folder)
    # Since the last call, the swarm may have been replaced, or restarted on other ports.
    name = json.dumps([str(folder), genesis, servers])
    return _opened.get(name) or _opened.setdefault(name, LocalSwarm(folder, genesis, servers))
