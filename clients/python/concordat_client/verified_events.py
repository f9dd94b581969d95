"""Replaces the `decided` events of a member's socket with those of a verified watch."""

from __future__ import annotations

import asyncio
import contextlib
import threading
from collections.abc import AsyncGenerator, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from .scope import until_closed
from .state.session import Session

Frame = dict[str, Any]


def _is_about_decisions(frame: Frame) -> bool:
    is_cursor_error = frame.get("code") in ("DECISIONS_GONE", "FUTURE_CURSOR")
    return frame.get("type") == "decided" or "decisions" in frame or is_cursor_error


async def verified_events(
    session: Session, reported: AsyncGenerator[Frame, None], wants_decisions: bool, after: int | None
) -> AsyncGenerator[Frame, None]:
    """Yields the events of both sources as they arrive, until one of them ends."""

    def decided() -> Iterator[Frame]:
        cursor = session.log.bounds().executed if after is None else after
        yield {}
        for batch in session.log.follow(cursor):
            yield {"type": "decided", **batch}

    sources = [reported]
    if wants_decisions:
        sources.append(_in_thread(session.until_closed(decided())))
        # The position is known before the first event, so a caller that proposes after that event gets the decision.
        if await _next(sources[1]) is None:
            return
    waiting = {asyncio.ensure_future(_next(source)): source for source in sources}
    try:
        while True:
            done, _ = await asyncio.wait(waiting, return_when=asyncio.FIRST_COMPLETED)
            for task in done:
                source, frame = waiting.pop(task), task.result()
                if frame is None:
                    return
                if source is not reported or not _is_about_decisions(frame):
                    yield frame
                waiting[asyncio.ensure_future(_next(source))] = source
    finally:
        for task in waiting:
            task.cancel()
        await asyncio.gather(*waiting, return_exceptions=True)
        for source in sources:
            await source.aclose()


async def _in_thread(frames: Iterator[Frame]) -> AsyncGenerator[Frame, None]:
    """Runs a blocking watch in one thread, because a thread remembers which member it uses."""
    stop, thread = threading.Event(), ThreadPoolExecutor(1, "concordat-events")
    watch = until_closed(stop, frames)
    try:
        while (frame := await asyncio.wrap_future(thread.submit(lambda: next(watch, None)))) is not None:
            yield frame
    finally:
        stop.set()
        thread.shutdown(wait=False)


async def _next(source: AsyncGenerator[Frame, None]) -> Frame | None:
    with contextlib.suppress(StopAsyncIteration):
        return await source.__anext__()
    return None
