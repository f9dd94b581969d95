"""Finds a slow member by sending copies of a few calls to another member, and leaves it (Spec §20.11).

A duration alone cannot distinguish a slow member from a slow swarm or an expensive call, but the same call at two
members can. The first attempt runs in the caller's thread, so a call without a copy needs no other thread.
"""

from __future__ import annotations

import contextlib
import contextvars
import math
import secrets
import threading
import time
from collections.abc import Callable
from typing import Any, Literal, NamedTuple

from .copy_budget import STEP_SECONDS, CopyBudget
from .errors import SwarmError, VerificationError, well_formed
from .queueing import Queueing
from .scope import while_waiting

# A call without a response is late after this time.
LATE_SECONDS = 1.0
# A long poll is checked at another member at this interval, which is once during a poll that ends in time.
POLL_CHECK_SECONDS = 1.25
# Smaller differences between members are noise.
NOISE_SECONDS = 0.025
# A member loses a comparison if it takes this many times as long as the other member.
SLOWER = 1.4
PROBE_SECONDS = 2.0

Ask = Callable[[str, float], Any]


class Rule(NamedTuple):
    """When a call is copied to another member. The call must take effect only once, even if several members get it.

    An `unverified` call is copied only when it is late, so that a member cannot get a false response accepted by being
    fast. A `verified` call is sometimes copied early, to compare members. The copy of a `poll` must not wait.
    """

    kind: Literal["verified", "unverified", "poll"]
    # Sends a copy, in another thread. Returns None if the response must not end the call.
    copy: Ask
    # Called in the caller's thread before each copy.
    on_copy: Callable[[], None] | None = None


class _Win(NamedTuple):
    server: str
    result: Any
    is_late: bool
    # The first attempt has lost if it still waits at this time.
    clear_at: float


class _Overtaken(Exception):
    """Ends the first attempt after a copy has won."""


def _in_background(work: Callable[[], object]) -> None:
    def run() -> None:
        # Only the first attempt can fail the call, because the member of a copy may be Byzantine.
        with contextlib.suppress(SwarmError, VerificationError), well_formed("the response"):
            work()

    # The process may have reached its limit of threads. The first attempt then continues alone.
    with contextlib.suppress(RuntimeError):
        threading.Thread(target=contextvars.Context().run, args=(run,), name="concordat-copy", daemon=True).start()


class Races:
    """The races of one client. `move(slow, fast)` sends further calls to another member."""

    def __init__(self, servers: Callable[[], list[str]], move: Callable[[str, str], None], health: Ask) -> None:
        self.servers = servers
        self.budget = CopyBudget()
        self.queueing = Queueing()
        # The member that the client left last, the member to which it moved, and the time.
        self.last_move = "", "", -math.inf
        self._move, self._health = move, health

    def run(self, server: str, seconds: float, ask: Ask, rule: Rule | None, wait: float = 0) -> tuple[str, Any]:
        """Calls `ask(server, seconds)`, and returns the member that responded, with its result.

        A call without a rule is never copied. `wait` is the time for which the call asks the member to wait.
        """
        if len(set(self.servers())) < 2:
            return server, ask(server, seconds)
        self.budget.on_call()
        race = _Race(self, server, seconds, rule, wait)
        try:
            with while_waiting(race.on_wait):
                result = ask(server, seconds)
        except (_Overtaken, SwarmError, VerificationError):
            if not race.wins:
                raise
            return race.wins[0].server, race.wins[0].result
        finally:
            self._judge(server, race)
        if race.kind in ("verified", "unverified"):
            self.queueing.on_result(server, race.elapsed)
        return server, result

    def probe(self, server: str) -> None:
        """Compares a health request, whose response needs no verification because it is not used."""
        if self.budget.take_probe():
            _in_background(lambda: self.run(server, PROBE_SECONDS, self._health, Rule("verified", self._health)))

    def _judge(self, server: str, race: _Race) -> None:
        if not race.has_lost:
            if race.asked and race.kind != "poll":
                self.budget.on_tie()
        elif not race.is_left_behind and self.budget.on_loss(race.wins[0].is_late, self.last_move[0] == server):
            self.last_move = server, race.wins[0].server, time.monotonic()
            self._move(server, race.wins[0].server)


class _Race:
    """One call and its copies."""

    def __init__(self, races: Races, server: str, seconds: float, rule: Rule | None, wait: float) -> None:
        self.kind = rule.kind if rule else None
        self.asked: set[str] = set()
        self.wins: list[_Win] = []
        self.has_lost = False
        self._races, self._server, self._rule = races, server, rule
        self._start = time.monotonic()
        self._deadline = self._start + seconds
        self._late_at = self._start + (POLL_CHECK_SECONDS if self.kind == "poll" else wait + LATE_SECONDS)
        compares = not wait and self.kind != "poll" and races.budget.may_compare
        self._due_at = self._start + NOISE_SECONDS if compares else self._late_at

    @property
    def elapsed(self) -> float:
        return time.monotonic() - self._start

    @property
    def is_left_behind(self) -> bool:
        left, _, moved_at = self._races.last_move
        return left == self._server and moved_at >= self._start

    def on_wait(self) -> float:
        """Runs while the first attempt waits for its response. Returns the seconds until it must run again."""
        now = time.monotonic()
        if self.wins:
            self.has_lost = now >= self.wins[0].clear_at
            if self.has_lost:
                raise _Overtaken
            return self.wins[0].clear_at - now
        if now >= self._due_at:
            is_late = now >= self._late_at
            self._due_at = max(self._late_at, now + (POLL_CHECK_SECONDS if self.kind == "poll" else STEP_SECONDS))
            if self._rule is None or (self.kind == "unverified" and not is_late):
                self._races.probe(self._server)
            elif other := self._take_server(is_late):
                self._send_copy(self._rule, other, is_late)
        return NOISE_SECONDS if self.asked else self._due_at - now

    def _take_server(self, is_late: bool) -> str | None:
        budget = self._races.budget
        if is_late and self.kind != "poll" and self._races.queueing.explains(self._server, self.elapsed):
            return None
        _, moved_to, _ = self._races.last_move
        # The calls that wait at a member follow the client when it leaves that member.
        if self.is_left_behind and moved_to not in self.asked:
            return moved_to
        others = sorted(set(self._races.servers()) - {self._server})
        if self.kind == "poll" and others:
            return secrets.choice(others)
        unasked = [each for each in others if each not in self.asked]
        return unasked[budget.turn % len(unasked)] if unasked and budget.take(is_late) else None

    def _send_copy(self, rule: Rule, server: str, is_late: bool) -> None:
        def send() -> None:
            sent_at = time.monotonic()
            result = rule.copy(server, max(0.001, self._deadline - sent_at))
            now = time.monotonic()
            # The first attempt continues briefly, because both end together if they waited for the same decision.
            clear_at = max(now + (STEP_SECONDS if is_late else NOISE_SECONDS), self._start + SLOWER * (now - sent_at))
            if result is not None:
                self.wins.append(_Win(server, result, is_late, clear_at))

        self.asked.add(server)
        if rule.on_copy:
            rule.on_copy()
        _in_background(send)
