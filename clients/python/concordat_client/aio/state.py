"""`state` of an `AsyncSwarm`: keys, leases and locks."""

from __future__ import annotations

from ..pools import Pools
from ..state.client import TTL_SECONDS, State
from ..state.leases import Lease
from ..state.locks import Held, acquire
from ..state.requests import TIMEOUT_SECONDS
from .call import AsyncCall
from .leases import Acquiring, AsyncHeld, AsyncLease
from .methods import awaitable, iterable, one_step


class AsyncState:
    """The calls of `State` for asyncio. Await a lease or lock, or use it in `async with`."""

    def __init__(self, blocking: State) -> None:
        self._blocking = blocking

    @property
    def id(self) -> str:
        """This client's id, or "" without a genesis."""
        return self._blocking.id

    get = awaitable(State.get)
    list = awaitable(State.list)
    put = awaitable(State.put)
    create = awaitable(State.create)
    update = awaitable(State.update)
    delete = awaitable(State.delete)
    delete_prefix = awaitable(State.delete_prefix)
    txn = awaitable(State.txn)
    watch = iterable(State.watch)
    holders = awaitable(State.holders)
    set_limits = awaitable(State.set_limits)
    set_namespace = awaitable(State.set_namespace)

    def lease(self, ttl: float, *, timeout: float = TIMEOUT_SECONDS) -> Acquiring[AsyncLease]:
        """Creates a lease, like `State.lease`."""

        async def grant() -> AsyncLease:
            pools = self._pools()
            steps = one_step(lambda: self._blocking.lease(ttl, timeout=timeout))
            return AsyncLease(await AsyncCall(pools.requests).run(steps, undo=Lease.abandon), pools.releases)

        return Acquiring(grant())

    def lock(
        self,
        name: str,
        *,
        ttl: float = TTL_SECONDS,
        wait: float | None = None,
        value: str = "",
        timeout: float = TIMEOUT_SECONDS,
    ) -> Acquiring[AsyncHeld]:
        """Waits for a lock and acquires it, like `State.lock`. A cancelled call leaves the lock's queue.

        Example:
            async with swarm.state.lock("deploy", wait=60) as lock:
                await deploy(fence=lock.fence)
        """
        return self.semaphore(name, 1, ttl=ttl, wait=wait, value=value, timeout=timeout)

    def elect(
        self,
        name: str,
        value: str,
        *,
        ttl: float = TTL_SECONDS,
        wait: float | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> Acquiring[AsyncHeld]:
        """Waits until this client wins an election, like `State.elect`."""
        return self.lock(name, ttl=ttl, wait=wait, value=value, timeout=timeout)

    def semaphore(
        self,
        name: str,
        permits: int,
        *,
        ttl: float = TTL_SECONDS,
        wait: float | None = None,
        value: str = "",
        timeout: float = TIMEOUT_SECONDS,
    ) -> Acquiring[AsyncHeld]:
        """Acquires one permit, like `State.semaphore`."""

        async def take() -> AsyncHeld:
            session = self._blocking._session()
            steps = acquire(session, name, permits, value, ttl, wait, timeout, session.closings)
            held = await AsyncCall(session.pools.locks).run(steps, undo=Held.__exit__)
            return AsyncHeld(held, session.pools.releases)

        return Acquiring(take())

    def _pools(self) -> Pools:
        return self._blocking._session().pools
