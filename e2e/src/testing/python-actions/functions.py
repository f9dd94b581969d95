"""Tests what is specific to Python's `require_approval`. e2e/src/actions has the scenarios of all entry points."""

import asyncio
import threading
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from types import SimpleNamespace

from concordat_client import Key, require_approval
from scene import AGENT, APPROVER, OPERATOR, Scene, client

NOON = datetime(2026, 1, 2, 12, tzinfo=timezone.utc)
NOON_IN_TOKYO = NOON.astimezone(timezone(timedelta(hours=9)))


@dataclass
class Archive:
    customer: int


class Erase(Archive):
    pass


class Functions(Scene):
    def protect(self, **options):
        return require_approval(lambda value: self.ran.append(value) or value, **{**self.options, **options})

    def test_equal_values_are_one_action_but_another_time_zone_needs_its_own_approval(self):
        book = self.protect()
        first = Decimal("1.0"), NOON
        second = Decimal("1.00"), NOON_IN_TOKYO
        for value, shown in (first, "12:00:00+00:00"), (second, "21:00:00+09:00"):
            self.assert_fails("STILL_WAITING", book, value)
            self.assertEqual(self.approve(), {"value": ["1", f"2026-01-02T{shown}"]})
        self.assertEqual(repr([book(second), book(first), *self.ran]), repr([second] * 3))
        self.assert_states("revoked", "done")

    def test_an_approval_does_not_cover_another_class_with_the_same_fields(self):
        self.assert_fails("STILL_WAITING", self.protect(), Archive(7))
        self.approve()
        self.assert_fails("STILL_WAITING", self.protect(), Erase(7))
        self.assertEqual(self.protect()(Archive(7)), Archive(7))

    def test_a_context_stays_out_of_the_ticket_and_its_users_get_their_own_results(self):
        self.policy(rule=0)
        export = require_approval(lambda ctx, year: ctx.user, **self.options, omit="ctx")
        contexts = [SimpleNamespace(user=user, lock=threading.Lock()) for user in ("ann", "bob", "ann")]
        self.assertRaisesRegex(TypeError, "name the user", export, contexts[0], 2026)
        export = export.with_options(resource=lambda ctx, year: ctx.user)
        self.assertEqual([export(each, 2026) for each in contexts], ["ann", "bob", "ann"])
        self.assertEqual([each["arguments"] for each in self.tickets()], ['{"year":2026}'] * 2)

    def test_an_approval_does_not_cover_the_same_code_with_another_fixed_purpose(self):
        def handler(purpose):
            def act():
                return purpose

            act.__name__ = self.kind
            return require_approval(act, **{**self.options, "kind": None}, purpose=purpose)

        self.assert_fails("STILL_WAITING", handler("archive"))
        self.approve()
        self.assert_fails("KEY_REUSED", handler("erase"))
        self.assertEqual(handler("archive").with_options(purpose="second attempt")(), "archive")

    def test_a_function_that_calls_itself_with_an_additional_field_does_not_wait_for_its_own_ticket(self):
        @require_approval(**self.options)
        def deploy(**target):
            return target.get("region") or deploy(**target, region="eu")

        @require_approval(**self.options)
        async def async_deploy(**target):
            return target.get("region") or await async_deploy(**target, region="us")

        self.policy(rule=0)
        self.assertEqual([deploy(service="a"), asyncio.run(async_deploy(service="b"))], ["eu", "us"])

    def test_a_higher_cost_needs_a_new_approval(self):
        self.assert_fails("STILL_WAITING", self.protect(cost=1), 1)
        self.approve()
        self.assert_fails("STILL_WAITING", self.protect(cost=2), 1)
        self.assert_states("revoked", "asked")

    def test_a_deliberate_repeat_withdraws_its_ticket_when_it_times_out_or_is_cancelled(self):
        async def restart():
            self.fail("the function ran without approval")

        self.assert_fails("STILL_WAITING.*withdrawn", self.protect(repeat=True), 1)
        options = {**self.options, "repeat": True, "wait": 60, "on_waiting": lambda _: asyncio.current_task().cancel()}
        self.assertRaises(asyncio.CancelledError, asyncio.run, require_approval(restart, **options)())
        OPERATOR.wait(self.tickets()[-1], wait=60)
        self.assert_states("revoked", "revoked")

    def test_await_approval_keeps_votes_until_the_remaining_approvers_cannot_grant_the_ticket(self):
        others = [client(Key()).tickets.id for _ in range(3)]
        for ids, states in (others[:2], ["asked"]), (others[1:], ["asked"]), (others[2:], ["revoked", "asked"]):
            self.policy(rule="majority", approvers=[{"id": each} for each in (APPROVER.id, *ids)])
            self.assert_fails("STILL_WAITING", lambda: AGENT.tickets.await_approval(self.kind, "a", 1, wait=0))
            self.approve()
            self.assert_states(*states)
