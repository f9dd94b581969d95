"""Tests AsyncSwarm's calls, locks and watches against fake members."""

from __future__ import annotations

import asyncio
import unittest
from typing import Any
from unittest import mock

from concordat_client import AsyncSwarm, SwarmError
from concordat_client.pools import THREADS_MAX

from .async_fakes import Gate, cancel, eventually, run, workers
from .fakes import GENESIS, Call, Member
from .test_state_waiters import LockMember


class AsyncCalls(unittest.TestCase):
    def test_every_blocking_call_has_an_async_form(self) -> None:
        swarm = AsyncSwarm(Member(self).url, unverified=True)
        pairs = [(getattr(swarm.blocking, name), getattr(swarm, name)) for name in ("state", "tickets", "changes")]
        missing = [
            name for one, other in [*pairs, (swarm.blocking, swarm)] for name in dir(one) if not hasattr(other, name)
        ]
        # These are settings.
        self.assertEqual([name for name in missing if name[0] != "_"], ["genesis", "key", "servers", "token"])

    def test_one_client_serves_several_event_loops(self) -> None:
        swarm = AsyncSwarm(Member(self).url, genesis=GENESIS)
        self.assertEqual([run(swarm.decide(value))["decided_value"] for value in range(3)], [0, 1, 2])

    def test_a_queued_call_that_is_cancelled_or_times_out_is_never_sent(self) -> None:
        member = Member(self)
        gate = Gate()
        self.addCleanup(gate.opened.set)
        swarm = AsyncSwarm(member.url, unverified=True)

        def answer(_: Call) -> Any:
            gate()
            return {}

        async def main() -> None:
            busy = asyncio.gather(*(swarm.ask("busy", timeout=100) for _ in range(THREADS_MAX)))
            cancelled = asyncio.create_task(swarm.state.put("a", "1"))
            await eventually(lambda: len(member.calls) == THREADS_MAX)
            with self.assertRaisesRegex(SwarmError, "was not sent"):
                await swarm.state.put("b", "1", timeout=0.01)
            await cancel(cancelled, gate.opened.set)
            await busy
            await eventually(lambda: not workers())

        member.answer = answer
        run(main())
        self.assertEqual(len(member.calls), THREADS_MAX)


class AsyncLocks(unittest.TestCase):
    def setUp(self) -> None:
        self.member = LockMember(self)
        self.swarm = AsyncSwarm(self.member.url, unverified=True)
        self.addCleanup(self.swarm.blocking.close)

    async def take_turn(self) -> int:
        async with self.swarm.state.lock("a", ttl=600) as held:
            await self.swarm.state.put("owner", "me", lease=held.lease)
            self.assertEqual(self.member.holders(), {held.lease: held.fence})
        await held.lost.wait()
        return held.fence

    def test_waiters_do_not_need_one_thread_each(self) -> None:
        count = 3 * THREADS_MAX

        async def main() -> None:
            async with self.swarm.state.lock("a", ttl=600):
                turns = asyncio.gather(*(self.take_turn() for _ in range(count)))
                await eventually(lambda: len(self.member.queue) == count + 1 and workers() < 2 * THREADS_MAX)
            self.assertEqual(len(set(await turns)), count)

        run(main())

    def test_a_cancellation_at_any_request_leaves_no_lease(self) -> None:
        def answer(call: Call) -> Any:
            if call.path.endswith(step):
                gate()
            return self.member.respond(call)

        self.member.answer = answer
        for step in "acquire", "put", "revoke", "grant", "acquire":
            if step == "grant":
                self.member.fails_first_request = True
            gate = Gate()
            run(gate.cancel_at(self.take_turn()))
            self.assertEqual(self.member.leases, set(), step)

    def test_the_end_of_the_event_loop_removes_the_waiters(self) -> None:
        async def main() -> None:
            turns = [asyncio.create_task(self.take_turn()) for _ in range(3)]
            await eventually(lambda: len(self.member.queue) > len(turns))

        with self.swarm.blocking.state.lock("a", ttl=600) as first:
            run(main())
            self.assertEqual(self.member.leases, {first.lease})

    # Each poll gets a new thread, which knows nothing about the previous poll.
    @mock.patch("concordat_client.pools.IDLE_SECONDS", 0)
    def test_a_waiter_switches_members_if_one_hides_that_the_lock_was_granted(self) -> None:
        def hide(call: Call) -> Any:
            return {"holders": [], "queued": True} if "lease=" in call.path else self.member.respond(call)

        async def main() -> None:
            async with self.swarm.state.lock("a", ttl=600):
                turn = asyncio.create_task(self.take_turn())
                await eventually(lambda: len(self.member.queue) == 2)
            await turn

        liar = Member(self)
        liar.answer = hide
        self.swarm = AsyncSwarm(liar.url, self.member.url, unverified=True)
        run(main())

    def test_a_cancelled_watch_frees_its_thread(self) -> None:
        async def main() -> None:
            fence = await self.take_turn()
            watch = self.swarm.state.watch(of="locks", after=0)
            self.assertEqual((await watch.__anext__())["revision"], fence)
            following = asyncio.ensure_future(watch.__anext__())
            await eventually(lambda: sum("watch" in call.path for call in self.member.calls) > 1)
            await cancel(following)
            await eventually(lambda: not workers())

        run(main())
