"""`AsyncSwarm`, the entry point for asyncio programs."""

from __future__ import annotations

import os
from collections.abc import Sequence

from ..access import MemberAddress
from ..answers import Json
from ..changes.client import Changes
from ..clients.client import Clients
from ..ed25519 import Key
from ..epochs import EpochPin
from ..pools import UNLIMITED, Pools
from ..swarm import Swarm
from .apps import AsyncApp, AsyncApps
from .call import AsyncCall
from .methods import awaitable, iterable, one_step
from .state import AsyncState
from .tickets import AsyncTickets


class AsyncChanges:
    """The calls of `Changes` for asyncio."""

    def __init__(self, blocking: Changes) -> None:
        self._blocking = blocking

    list = awaitable(Changes.list)
    get = awaitable(Changes.get)
    approve = awaitable(Changes.approve)
    prepare = awaitable(Changes.prepare)
    submit = awaitable(Changes.submit)
    withdraw = awaitable(Changes.withdraw)
    submit_withdrawal = awaitable(Changes.submit_withdrawal)
    watch = iterable(Changes.watch)

    def _pools(self) -> Pools:
        return self._blocking._session().pools


class AsyncClients:
    """The calls of `Clients` for asyncio."""

    def __init__(self, blocking: Clients) -> None:
        self._blocking = blocking

    get = awaitable(Clients.get)
    get_many = awaitable(Clients.get_many)
    list = awaitable(Clients.list)
    quotas = awaitable(Clients.quotas)

    def _pools(self) -> Pools:
        return self._blocking._session().pools


class AsyncSwarm:
    """A client for asyncio, with the options, calls and errors of `Swarm`. Any number of event loops may share it.

    Example:
        async with AsyncSwarm("127.0.0.1:8002", genesis=read("genesis.json")) as swarm:
            async with swarm.state.lock("deploy"):
                await swarm.decide({"replicas": 7})
    """

    def __init__(
        self,
        *servers: str,
        genesis: Json | None = None,
        key: Key | None = None,
        token: str | None = None,
        pin: EpochPin | None = None,
        context: str | os.PathLike[str] | None = None,
        ca: str | os.PathLike[str] | None = None,
        members: Sequence[MemberAddress] | None = None,
        access_key: Key | None = None,
        unverified: bool = False,
    ) -> None:
        self._blocking = Swarm(
            *servers,
            genesis=genesis,
            key=key,
            token=token,
            pin=pin,
            context=context,
            ca=ca,
            members=members,
            access_key=access_key,
            unverified=unverified,
        )
        self.events = self._blocking.events

    @property
    def blocking(self) -> Swarm:
        """The same client with blocking calls. It also has the settings, such as `servers` and `token`."""
        return self._blocking

    @property
    def state(self) -> AsyncState:
        """The replicated keys, leases and locks."""
        return AsyncState(self._blocking.state)

    @property
    def tickets(self) -> AsyncTickets:
        """Single-use approvals for actions."""
        return AsyncTickets(self._blocking.tickets)

    @property
    def changes(self) -> AsyncChanges:
        """The changes that several operators must approve."""
        return AsyncChanges(self._blocking.changes)

    @property
    def clients(self) -> AsyncClients:
        """The clients that parties have admitted, and their quotas."""
        return AsyncClients(self._blocking.clients)

    @property
    def apps(self) -> AsyncApps:
        """Deploys, lists and removes applications."""
        return AsyncApps(self._blocking.apps)

    def app(self, name: str) -> AsyncApp:
        """Returns the calls, queries and watch of an application. It sends no request."""
        return AsyncApp(self._blocking.app(name))

    propose = awaitable(Swarm.propose, "decisions")
    decide = awaitable(Swarm.decide, "decisions")
    decision = awaitable(Swarm.decision)
    watch = iterable(Swarm.watch)
    status = awaitable(Swarm.status)
    get_swarm_security_status = awaitable(Swarm.get_swarm_security_status)
    why = awaitable(Swarm.why)
    call = awaitable(Swarm.call)
    ask = awaitable(Swarm.ask)

    async def close(self) -> None:
        """Closes the client like `Swarm.close`. It waits for the blocks and effects of other tasks too."""
        await AsyncCall(UNLIMITED).run(one_step(self._blocking.close), is_required=True)

    async def __aenter__(self) -> AsyncSwarm:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def _pools(self) -> Pools:
        return self._blocking._session.pools
