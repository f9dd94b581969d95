"""Chooses the key that signs a proposal (specification 9.14).

Processes that share a key would use each other's nonces, so each client signs with its own session key.

The choice is final. A rejection is not signed, and a Byzantine member can keep an envelope that it claims to have
rejected. If the client then signed the value with another key or nonce, that member could have it decided twice.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Callable
from typing import TypeVar

from .answers import Decision, Json
from .delegation import DelegatedKey
from .ed25519 import Key
from .envelope import Request, create_request
from .epochs import swarm_id_of
from .members import Members
from .proofs import Proofs
from .proposer import Proposer

T = TypeVar("T")


class SignedProposals:
    """Submits proposals with `own`, which signs with the client's key, or with a session key.

    `shared_key` is the client's key if other processes may have it too. `require_served` checks the swarm's
    protocol within a timeout, and returns the rest of that timeout.
    """

    def __init__(
        self,
        members: Members,
        proofs: Proofs,
        genesis: Json,
        own: Proposer,
        shared_key: Key | None,
        require_served: Callable[[float], float],
    ) -> None:
        self._members, self._proofs, self._genesis = members, proofs, genesis
        self._own, self._shared_key, self._require_served = own, shared_key, require_served
        self._lock = threading.Lock()
        self._session: tuple[DelegatedKey, Proposer] | None = None

    def propose(self, value: object, timeout: float, fields: Json) -> str:
        return self._submit(Proposer.propose, value, timeout, fields)

    def decide(self, value: object, timeout: float, fields: Json) -> Decision:
        return self._submit(Proposer.decide, value, timeout, fields)

    def _submit(self, send: Callable[[Proposer, Request, float], T], value: object, timeout: float, fields: Json) -> T:
        timeout = self._require_served(timeout)
        request = create_request(value, int((time.time() + timeout) * 1000), fields)
        if self._shared_key is None:
            return send(self._own, request, timeout)
        key, proposer = self._open_session(self._shared_key)
        return send(proposer if key.has_room_in(request) else self._own, request, timeout)

    def _open_session(self, shared_key: Key) -> tuple[DelegatedKey, Proposer]:
        with self._lock:
            if self._session is None:
                key = DelegatedKey(shared_key, swarm_id_of(self._genesis))
                self._session = key, Proposer(self._members, self._proofs, self._genesis, key)
            return self._session
