"""The threads in which awaited calls send their requests.

They are daemon threads, unlike those of ThreadPoolExecutor, so a request in flight does not delay the process's exit.
"""

from __future__ import annotations

import heapq
import itertools
import math
import os
import threading
from collections.abc import Callable

IDLE_SECONDS = 1.0
# Concurrent proposals share an envelope, so many threads cause few requests.
DECISION_THREADS_MAX = 128
THREADS_MAX = 16


class Pool:
    """Runs jobs in at most `threads_max` threads, which exit when they are idle."""

    def __init__(self, threads_max: float = THREADS_MAX) -> None:
        self._threads_max = threads_max
        self.reset()

    def reset(self) -> None:
        """Forgets all jobs and threads. A forked process has none of its parent's threads."""
        self._changed = threading.Condition()
        self._jobs: list[tuple[float, int, Callable[[], None]]] = []
        self._numbers = itertools.count()
        self._threads = 0
        self._idle = 0

    def submit(self, job: Callable[[], None], called_at: float) -> None:
        """Queues a job, which must not raise. The jobs of older calls run first, so that started work ends soon."""
        with self._changed:
            if len(self._jobs) >= self._idle and self._threads < self._threads_max:
                threading.Thread(target=self._work, name="concordat-worker", daemon=True).start()
                self._threads += 1
                self._idle += 1
            heapq.heappush(self._jobs, (called_at, next(self._numbers), job))
            self._changed.notify()

    def _work(self) -> None:
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._jobs, IDLE_SECONDS)
                self._idle -= 1
                if not self._jobs:
                    self._threads -= 1
                    return
                *_, job = heapq.heappop(self._jobs)
            job()
            with self._changed:
                self._idle += 1


class Pools:
    """The pools of one client. Each kind of work has its own, so a burst of one kind does not delay the others."""

    def __init__(self) -> None:
        self.decisions = Pool(DECISION_THREADS_MAX)
        self.requests = Pool()
        self.locks = Pool()
        self.releases = Pool()
        self.approvals = Pool()
        self._stores: dict[str, Pool] = {}

    def of_store(self, store_id: str) -> Pool:
        """Returns the pool that starts and finishes the tickets of one store."""
        return self._stores.setdefault(store_id, Pool())


# For work that can block for long: a long poll, or a store that is open while an effect runs.
UNLIMITED = Pool(math.inf)
# For opening a client or a store.
SETUP = Pool(4)
# For undoing the work of cancelled calls.
CLEANUP = Pool()

if hasattr(os, "register_at_fork"):
    for _pool in UNLIMITED, SETUP, CLEANUP:
        os.register_at_fork(after_in_child=_pool.reset)
