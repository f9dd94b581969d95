"""Chooses the key that signs a proposal (specification 9.14).

Processes that share a key would use each other's nonces, so each client signs with its own session key if the swarm's
protocol allows that.

The choice is final. A rejection is not signed, and a Byzantine member can keep an envelope that it claims to have
rejected. If the client then signed the value with another key or nonce, that member could have it decided twice.
"""

from __future__ import annotations

import contextlib
import threading
import time
from collections.abc import Callable
from typing import TypeVar

from .answers import Decision, Json
from .delegation import DelegatedKey
from .ed25519 import Key
from .envelope import Request, create_request
from .epochs import swarm_id_of
from .errors import SwarmError, VerificationError
from .members import Members
from .proofs import Proofs
from .proposer import Proposer
from .protocol_version import supports
from .scope import no_later_than

T = TypeVar("T")


class SignedProposals:
    """Submits proposals with `own`, which signs with the client's key, or with a session key.

    `shared_key` is the client's key if other processes may have it too. `first_contact` fetches newer epochs once.
    """

    def __init__(
        self,
        members: Members,
        proofs: Proofs,
        genesis: Json,
        own: Proposer,
        shared_key: Key | None,
        first_contact: Callable[[float], None],
    ) -> None:
        self._members, self._proofs, self._genesis = members, proofs, genesis
        self._own, self._shared_key, self._first_contact = own, shared_key, first_contact
        self._first_protocol = min(member.get("protocol", 1) for member in genesis["members"])
        self._lock = threading.Lock()
        self._session: tuple[DelegatedKey, Proposer] | None = None
        self._was_rejected = False

    def propose(self, value: object, timeout: float, fields: Json) -> str:
        return self._submit(Proposer.propose, value, timeout, fields)

    def decide(self, value: object, timeout: float, fields: Json) -> Decision:
        return self._submit(Proposer.decide, value, timeout, fields)

    def _submit(self, send: Callable[[Proposer, Request, float], T], value: object, timeout: float, fields: Json) -> T:
        request = create_request(value, int((time.time() + timeout) * 1000), fields)
        if self._shared_key and self._has_delegations(timeout):
            key, proposer = self._open_session(self._shared_key)
            return send(proposer if key.has_room_in(request) else self._own, request, timeout)
        try:
            return send(self._own, request, timeout)
        except SwarmError:
            self._was_rejected = True
            raise

    def _has_delegations(self, timeout: float) -> bool:
        if supports(self._first_protocol, "delegated_proposals"):
            return True
        try:
            epochs = self._proofs.epochs
        except VerificationError:
            # This client cannot verify the epochs of this swarm, but it can still submit proposals.
            return False
        self._first_contact(timeout)
        if self._was_rejected:
            # A client whose nonces are rejected gets no certificate, from which it would learn of an upgrade.
            self._was_rejected = False
            with contextlib.suppress(SwarmError, VerificationError), no_later_than(time.monotonic() + timeout / 3):
                epochs.learn_from(lambda after: self._members.call("list_epochs", {"after": after}))
        return supports(epochs.known.protocol, "delegated_proposals")

    def _open_session(self, shared_key: Key) -> tuple[DelegatedKey, Proposer]:
        with self._lock:
            if self._session is None:
                key = DelegatedKey(shared_key, swarm_id_of(self._genesis))
                self._session = key, Proposer(self._members, self._proofs, self._genesis, key)
            return self._session
