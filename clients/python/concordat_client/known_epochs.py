"""The epochs of a connected client, which skips those that an earlier client has verified (specification 14.9)."""

from __future__ import annotations

import math
import re
import threading
from collections.abc import Callable

from .answers import Json
from .encoding import H, unhex
from .epoch_store import read_record, write_record
from .epochs import Epoch, EpochPin, Epochs
from .errors import VerificationError, must, well_formed
from .user_folders import setting

# A record also covers the epoch before the newest, whose members sign key proofs until the newest has a checkpoint.
_RECORDED_EPOCHS = 2

Fetch = Callable[[int], Json]


class KnownEpochs(Epochs):
    """Fetches the epochs that a response needs. `fetch(n)` returns the chain after epoch n.

    The newest verified epoch is recorded as its number and a digest. A record has an effect only if a member returns
    the tables that match the digest, so a damaged or outdated record is harmless.
    """

    def __init__(self, genesis: Json, fetch: Fetch, pin: EpochPin | None = None) -> None:
        super().__init__(genesis, pin=pin)
        self._genesis = genesis
        self._fetch = fetch
        self._lock = threading.RLock()
        # The oldest epoch that was not skipped.
        self._first = 0
        self._is_cached = not setting("CONCORDAT_NO_EPOCH_CACHE")
        # A chain that was verified without this pin may bypass the pinned table.
        self._name = H("python epoch cache", self.swarm_id + f"{self.pin.epoch} {self.pin.table_hash}".encode())
        self._found = self._stored = read_record(self._name.hex()) if self._is_cached else ""
        number = re.match("[0-9]{1,15}(?= )", self._found)
        # The epoch to which this client may still skip, or 0.
        self._recorded = int(number[0]) if number and int(number[0]) >= _RECORDED_EPOCHS else 0

    def learn_from(self, fetch: Fetch, on_chain: Callable[[], None] = lambda: None, up_to: float = math.inf) -> None:
        """Fetches and verifies the newer epochs of one member, and calls `on_chain` after each valid response."""
        recorded = self._recorded
        if self.known.number < recorded:
            chain = fetch(recorded - _RECORDED_EPOCHS)
            if self._skip_with(chain):
                self.extend(recorded - _RECORDED_EPOCHS, chain)
                on_chain()
                if len(chain["changes"]) == _RECORDED_EPOCHS:
                    return
        after = -1
        while after < self.known.number < up_to:
            after = self.known.number
            self.extend(after, fetch(after))
            on_chain()
        # After a restore from backups, the record belongs to an abandoned chain. A Byzantine member must not be able
        # to move the client from the current chain to that one.
        if self.known.number > 0:
            self._recorded = 0

    def extend(self, after: int, chain: Json) -> None:
        with self._lock:
            super().extend(after, chain)
            number = self.known.number
            contradicts_pin = number >= self.pin.epoch and self.pin_error is not None
            if not self._is_cached or number < _RECORDED_EPOCHS or contradicts_pin:
                return
            record = self._record_of(self._proven[number - 1], self.known)
            if record != self._stored:
                self._stored = record
                write_record(self._name.hex(), record)

    def numbered(self, number: int) -> Epoch:
        if number > self.known.number:
            self.learn_from(self._fetch, up_to=number)
        with self._lock:
            if not self.pin.epoch <= number < self._first:
                return super().numbered(number)
        self._restore_skipped()
        return super().numbered(number)

    def newest(self, at_least: int) -> Epoch:
        if at_least > self.known.number:
            self.learn_from(self._fetch, up_to=at_least)
        # Without the lock, another thread could skip the epoch that this thread has just found to be the newest.
        with self._lock:
            return super().numbered(max(at_least, self.known.number))

    def _record_of(self, previous: Epoch, newest: Epoch) -> str:
        covered = self._name + previous.hash + newest.hash + (newest.first_state_digest or b"")
        return f"{newest.number} {H('python epoch cache', covered).hex()}"

    def _skip_with(self, chain: Json) -> bool:
        """Returns whether the chain begins with the recorded epochs, and these are now known."""
        try:
            with well_formed("the epoch chain"):
                previous, newest = (Epoch(each["table"], self.swarm_id) for each in chain["changes"][:_RECORDED_EPOCHS])
                newest.first_state_digest = unhex(chain["changes"][1]["checkpoint"]["state_digest"])
                must(self._record_of(previous, newest) == self._found, "not the recorded epochs")
        except VerificationError:
            return False
        with self._lock:
            if self.known.number < self._recorded:
                self._proven = {previous.number: previous, newest.number: newest}
                self._first = previous.number
                self.known = newest
            return bool(self.known.number >= newest.number)

    def _restore_skipped(self) -> None:
        with self._lock:
            first = self._proven[self._first]
        earlier = Epochs(self._genesis)
        after = -1
        while after < earlier.known.number < first.number:
            after = earlier.known.number
            earlier.extend(after, self._fetch(after))
        problem = f"the epoch chain does not lead to the verified epoch {first.number}"
        must(earlier.numbered(first.number).hash == first.hash, problem)
        with self._lock:
            self._proven = {**{number: earlier.numbered(number) for number in range(first.number)}, **self._proven}
            self._first = 0
