"""Receives events over a WebSocket, using the optional package `websockets`."""

from __future__ import annotations

import asyncio
import importlib
from collections.abc import AsyncGenerator
from typing import Any, NoReturn

from .addresses import bearer_protocol
from .connections import REDIRECTS, parse_answer
from .errors import SwarmError
from .members import Members
from .scope import CLOSED_POLL_SECONDS
from .sockets import ANSWER_BYTES_MAX


def _refuse_redirect(*_: object) -> NoReturn:
    """Rejects a redirect, because following it would send the token to another server."""
    raise SwarmError(0, "UNREACHABLE", REDIRECTS)


def _process_redirect(_: object, failed: Exception) -> Exception:
    if 300 <= getattr(getattr(failed, "response", None), "status_code", 0) < 400:
        _refuse_redirect()
    return failed


async def _open(websockets: Any, members: Members, path: str) -> tuple[str, Any]:
    """Returns the first member that accepts a connection, and that connection."""
    # Override both redirect hooks: `websockets` calls `handle_redirect` before version 14, and `process_redirect` from
    # version 14 on.
    hooks = {"handle_redirect": _refuse_redirect, "process_redirect": _process_redirect}
    connect = type("Connect", (websockets.connect,), hooks)
    access = members.access
    failures: dict[str, Exception] = {}
    for server in members.in_turn:
        bearer = access.bearer_for(server)
        protocols = ["concordat.v1", *([bearer_protocol(bearer)] if bearer else [])]
        options: dict[str, object] = {"max_size": ANSWER_BYTES_MAX, "max_queue": 4, "close_timeout": 1}
        if tls := access.tls_for(server):
            options["ssl"] = tls
        # From version 15 on, `websockets` uses the environment's proxy by default, even for a local server.
        if not access.may_use_proxy(server) and int(websockets.__version__.split(".")[0]) >= 15:
            options["proxy"] = None
        try:
            return server, await connect(server.replace("http", "ws", 1) + path, subprotocols=protocols, **options)
        except (OSError, asyncio.TimeoutError, websockets.InvalidHandshake, SwarmError) as failed:
            failures[server] = failed
    raise failures[
        min(failures, key=lambda each: (access.is_optional(each), isinstance(failures[each], ConnectionError)))
    ]


async def frames_of(members: Members, path: str) -> AsyncGenerator[dict[str, Any], None]:
    """Yields the frames of one connection, until the connection ends or the client is closed."""
    try:
        websockets = importlib.import_module("websockets")
    except ModuleNotFoundError as missing:
        raise ModuleNotFoundError("events() needs a package: pip install websockets", name=missing.name) from None

    closed = members.closed
    server, socket = await _open(websockets, members, path)
    try:
        while not closed.is_set():
            frame = asyncio.ensure_future(socket.recv())
            try:
                while not frame.done() and not closed.is_set():
                    await asyncio.wait([frame], timeout=CLOSED_POLL_SECONDS)
            finally:
                is_waiting = frame.cancel()
            if is_waiting or isinstance(frame.exception(), websockets.ConnectionClosedOK):
                return
            yield parse_answer(server, frame.result())
    finally:
        await socket.close()
