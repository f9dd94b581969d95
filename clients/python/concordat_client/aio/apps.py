"""`app` and `apps` of an `AsyncSwarm`."""

from __future__ import annotations

from ..apps.app import App, Functions
from ..apps.client import Apps
from ..pools import Pools
from .methods import awaitable, iterable


class AsyncApp:
    """The calls of `App` for asyncio."""

    def __init__(self, blocking: App) -> None:
        self._blocking = blocking
        self.name = blocking.name
        self.calls = Functions(self.call)
        self.queries = Functions(self.query)

    call = awaitable(App.call)
    query = awaitable(App.query)
    watch = iterable(App.watch)

    def _pools(self) -> Pools:
        return self._blocking._session().pools


class AsyncApps:
    """The calls of `Apps` for asyncio."""

    def __init__(self, blocking: Apps) -> None:
        self._blocking = blocking

    deploy = awaitable(Apps.deploy)
    rollback = awaitable(Apps.rollback)
    pause = awaitable(Apps.pause)
    resume = awaitable(Apps.resume)
    remove = awaitable(Apps.remove)
    list = awaitable(Apps.list)
    get = awaitable(Apps.get)

    def _pools(self) -> Pools:
        return self._blocking._session().pools
