"""Queries all of a client's addresses for the current epoch (specification 14.9). No address is trusted."""

from __future__ import annotations

import os
import queue
import threading
from collections.abc import Callable
from typing import Any

from ..answers import Json
from ..causes import Causes
from ..decisions import proven_value
from ..ed25519 import signed_by
from ..encoding import base64url, unbase64
from ..epochs import Epoch
from ..errors import VerificationError, must, well_formed
from ..members import Members
from ..outcomes import is_denial
from ..proofs import Proofs

# HEDGE_SECONDS is how long to wait for one address before also querying the next. ANSWER_SECONDS is the timeout for
# each address.
HEDGE_SECONDS = 0.25
ANSWER_SECONDS = 3.0


def confirmation_bytes(epoch: Epoch, nonce: bytes) -> bytes:
    """Returns the bytes that a member signs to confirm that the epoch had not ended when it received the nonce."""
    return b"concordat/1 epoch confirmation\n" + epoch.swarm_id + epoch.hash + nonce


def _check_confirmation(epoch: Epoch, nonce: bytes, signatures: list[Json]) -> None:
    """Verifies that a quorum signed the nonce.

    f + 1 signatures would not be enough, because Byzantine members and stolen keys of former members could supply
    them.
    """
    must(len(signatures) <= len(epoch.names), "more signatures than members")
    signed_bytes = confirmation_bytes(epoch, nonce)
    signers = {
        one["node_id"]
        for one in signatures
        if signed_by(epoch.key_of(one["node_id"]), signed_bytes, unbase64(one["signature"]))
    }
    epoch.check_weight([epoch.names.index(name) for name in signers])


class _Requests:
    """Runs one request per address, each in a separate thread."""

    def __init__(self, ask: Callable[[str], None]) -> None:
        self._ask = ask
        self._outcomes: queue.SimpleQueue[Exception | None] = queue.SimpleQueue()
        self.running = 0
        self.failures: dict[str, Exception] = {}

    def start(self, server: str) -> None:
        threading.Thread(target=self._run, args=(server,), daemon=True).start()
        self.running += 1

    def next_failure(self, timeout: float | None = None) -> Exception | None:
        """Waits for the next request to end, and returns its failure or None. Raises queue.Empty after the timeout."""
        failure = self._outcomes.get(timeout=timeout)
        self.running -= 1
        return failure

    def _run(self, server: str) -> None:
        try:
            with well_formed("the response"):
                self._ask(server)
        except Exception as failed:  # noqa: BLE001 - the waiting thread needs an outcome, whatever a member sends.
            self.failures[server] = failed
            self._outcomes.put(failed)
        else:
            self._outcomes.put(None)


def _first_success(servers: list[str], ask: Callable[[str], None]) -> Exception | None:
    """Calls `ask` for one server after another. Returns None at the first success, or else the last failure.

    The next server is tried as soon as the previous request fails or is slow.
    """
    requests, waiting = _Requests(ask), list(servers)
    failure: Exception | None = VerificationError("the client has no member address")
    while failure and (waiting or requests.running):
        if waiting:
            requests.start(waiting.pop(0))
        try:
            failure = requests.next_failure(HEDGE_SECONDS if waiting else None)
        except queue.Empty:
            continue
    return failure


class EpochSurvey:
    """Fetches epoch chains and confirmations. `has_answer` is True once any address has returned a valid chain."""

    def __init__(self, members: Members, proofs: Proofs) -> None:
        self._members, self._proofs = members, proofs
        self.has_answer = False

    def confirm_by_nonce(self) -> Exception | None:
        """Asks a quorum of the newest known epoch to sign a new nonce. Returns the failure, or None on success.

        Concurrently, it asks every address for newer epochs. It waits for those responses only if no quorum signs
        the nonce.
        """
        nonce = os.urandom(32)
        servers = self._members.in_turn
        learning = _Requests(self._learn_from)
        for server in servers:
            learning.start(server)
        failure = _first_success(servers, lambda server: self._ask_to_confirm(server, nonce))
        if failure is None:
            return None
        while learning.running:
            learning.next_failure()
        causes = Causes(self._members.access, servers)
        for server, failed in learning.failures.items():
            causes.note(server, failed)
        # One member's denial is not the cause unless the other members agree.
        return causes.cause() if learning.failures or is_denial(failure) else failure

    def confirm_by_certificate(self, proposal_id: str, envelope: bytes) -> Exception | None:
        """Fetches a certificate of this client's envelope from the newest known epoch. Returns the failure, or None."""
        servers = self._members.in_turn
        return _first_success(servers, lambda server: self._ask_for_certificate(server, proposal_id, envelope))

    def _call(self, server: str, name: str, **fields: object) -> Any:
        return self._members.call_at(server, name, fields, ANSWER_SECONDS)

    def _learn_from(self, server: str) -> None:
        def on_chain() -> None:
            self.has_answer = True

        self._proofs.epochs.learn_from(lambda after: self._call(server, "list_epochs", after=after), on_chain)

    def _ask_to_confirm(self, server: str, nonce: bytes) -> None:
        response, epochs = self._call(server, "confirm_epoch", nonce=nonce.hex()), self._proofs.epochs
        if response["epoch"] > epochs.known.number:
            self._learn_from(server)
        epoch = epochs.known
        _check_confirmation(epoch, nonce, response["signatures"])
        must(epoch is epochs.known, f"epoch {epoch.number} has ended")

    def _ask_for_certificate(self, server: str, proposal_id: str, envelope: bytes) -> None:
        certificate, epochs = (
            self._call(server, "get_proposal", proposal_id=proposal_id)["certificate"],
            self._proofs.epochs,
        )
        # Compare the whole envelope, not only the proposal id. This client signed the envelope recently, so a
        # certificate that contains it must also be recent.
        must(certificate["envelope"] == base64url(envelope), "the certificate belongs to another envelope")
        if certificate["epoch"] > epochs.known.number:
            self._learn_from(server)
        proven_value(epochs, certificate)
        must(certificate["epoch"] == epochs.known.number, f"epoch {certificate['epoch']} has ended")
