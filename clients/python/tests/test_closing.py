"""Tests `close` while blocks and effects are running."""

from __future__ import annotations

import asyncio
import itertools
import unittest
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any
from unittest import mock

from concordat_client import AsyncSwarm, StateError, with_ticket
from concordat_client.state.locks import Held

from .async_fakes import Gate, eventually, run
from .fakes import GENESIS, WAIT_SECONDS, Call, Member, until
from .state_fakes import results
from .test_ticket_executors import Executor
from .ticket_fakes import PAYER, PAYMENT

WAIT = "concordat_client.state.leases.RUNNING_WAIT_SECONDS"


class ClosingWithLocks(unittest.TestCase):
    def setUp(self) -> None:
        self.member = Member(self)
        self.member.answer = self.answer
        self.numbers = itertools.count(1)
        self.client = AsyncSwarm(self.member.url, genesis=GENESIS)
        self.swarm = self.client.blocking
        # Renews each lease every 0.1 s, whatever its ttl.
        self.swarm._session.leases._request_lifetime = 0.3
        self.threads = ThreadPoolExecutor(3)
        self.addCleanup(self.threads.shutdown)
        self.gate = Gate()
        self.addCleanup(self.gate.opened.set)

    def answer(self, call: Call) -> Any:
        lease = next(self.numbers) if call.values[0]["op"] in ("grant", "lock") else 0
        return results(call, {"revision": 5, "lease": lease, "fence": 5, "ended": []})

    def sent(self, op: str) -> list[Any]:
        return [call.values[0] for call in self.member.calls if call.envelope and call.values[0]["op"] == op]

    def revoked(self) -> set[int]:
        return {request["lease"] for request in self.sent("revoke")}

    def await_renewals(self) -> None:
        before = len(self.sent("renew"))
        until(lambda: len(self.sent("renew")) >= before + 2)

    def block_in_thread(self, held: Held) -> Future[None]:
        def block() -> None:
            with held:
                self.gate()

        running = self.threads.submit(block)
        until(self.gate.reached.is_set)
        return running

    def test_all_locks_are_renewed_until_the_block_of_another_thread_has_ended(self) -> None:
        held = self.swarm.state.semaphore("a", 2, ttl=600)
        elected = self.swarm.state.elect("b", "me", ttl=600)
        self.block_in_thread(held)
        closings = [self.threads.submit(self.swarm.close) for _ in range(2)]
        until(lambda: held.lost.is_set() and elected.lost.is_set())
        self.await_renewals()
        self.assertEqual((self.revoked(), [each.done() for each in closings]), (set(), [False, False]))
        self.gate.opened.set()
        elected.release()
        for closing in closings:
            closing.result(WAIT_SECONDS)
        self.assertEqual(self.revoked(), {held.lease, elected.lease})

    def test_the_lock_of_a_block_that_outlasts_the_wait_is_neither_renewed_nor_revoked(self) -> None:
        held = self.swarm.state.lock("a", ttl=600)
        block = self.block_in_thread(held)
        with mock.patch(WAIT, 0.01):
            self.swarm.close()
        until(lambda: not self.swarm._session.leases._renewing)
        later = self.swarm.state.lease(600)
        self.swarm.close()
        self.assertEqual(self.revoked(), {later.id})
        self.gate.opened.set()
        block.result(WAIT_SECONDS)
        self.assertEqual(self.revoked(), {later.id, held.lease})

    def test_a_block_that_closes_the_client_keeps_its_lock_and_does_not_wait_for_itself(self) -> None:
        lease = self.swarm.state.lease(600)
        with self.swarm.state.lock("a", ttl=600) as held:
            self.swarm.close()
            self.await_renewals()
            self.assertEqual((held.lost.is_set(), self.revoked()), (True, set()))
        until(lambda: self.revoked() == {lease.id, held.lease})

    def test_a_lock_outside_a_block_is_renewed_until_its_release(self) -> None:
        lease = self.swarm.state.lease(600)
        held = self.swarm.state.lock("a", ttl=600)
        closing = self.threads.submit(self.swarm.close)
        until(held.lost.is_set)
        self.await_renewals()
        self.assertEqual((self.revoked(), closing.done()), (set(), False))
        held.release()
        closing.result(WAIT_SECONDS)
        self.assertEqual(self.revoked(), {lease.id, held.lease})

    def test_a_task_that_closes_the_client_waits_for_the_release_of_its_own_lock(self) -> None:
        async def main() -> None:
            held = await self.client.state.elect("a", "me", ttl=600)

            async def work() -> set[int]:
                await held.lost.wait()
                await asyncio.to_thread(self.await_renewals)
                revoked = self.revoked()
                await held.release()
                return revoked

            working = asyncio.ensure_future(work())
            await self.client.close()
            self.assertEqual((self.revoked(), await working), ({held.lease}, set()))

        run(main())

    def test_close_does_not_wait_for_a_lost_lock(self) -> None:
        self.swarm.state.lock("a", ttl=600).lost.set()
        until(lambda: not self.swarm._session.running.now())

    def test_a_lock_that_is_not_released_in_time_expires_and_begins_no_block(self) -> None:
        held = self.swarm.state.lock("a", ttl=600)
        with mock.patch(WAIT, 0.01):
            self.swarm.close()
        until(lambda: not self.swarm._session.leases._renewing)
        self.assertEqual(self.revoked(), set())
        self.assertRaisesRegex(StateError, "^LEASE_ENDED", held.__enter__)

    def test_a_task_waits_for_the_block_of_another_task_but_not_for_its_own(self) -> None:
        async def main() -> None:
            async with self.client.state.lock("a", ttl=600) as held:
                other = asyncio.ensure_future(self.client.close())
                await eventually(held.lost.is_set)
                await self.client.close()
                await asyncio.to_thread(self.await_renewals)
                self.assertEqual((other.done(), self.revoked()), (False, set()))
            await other
            self.assertEqual(self.revoked(), {held.lease})

        run(main())


class ClosingWithEffects(Executor):
    def test_close_returns_when_a_running_effect_is_reported(self) -> None:
        gate = Gate()
        with ThreadPoolExecutor(2) as threads:
            paying = threads.submit(self.pay, lambda *_: gate())
            until(gate.reached.is_set)
            closing = threads.submit(self.close_and_count_reports)
            until(lambda: self.swarm._session.closings == 1)
            gate.opened.set()
        self.assertEqual((closing.result(), paying.result()["repeated"], self.response()), (1, False, ("done", 90)))

    def test_a_task_that_closes_the_client_waits_for_the_effect_of_another_task(self) -> None:
        client = AsyncSwarm(*self.swarm.servers, genesis=GENESIS, key=PAYER)
        entered: list[bool] = []

        @with_ticket(client, kind="pay", store=self.store)
        async def pay(*_: object) -> None:
            entered.append(True)
            await eventually(lambda: client.blocking._session.closings)

        async def main() -> None:
            paying = asyncio.ensure_future(pay(5, PAYMENT))
            await eventually(lambda: entered)
            await client.close()
            self.assertEqual([each["outcome"] for each in self.finished], ["done"])
            await paying

        run(main())

    def close_and_count_reports(self) -> int:
        self.swarm.close()
        return len(self.finished)
