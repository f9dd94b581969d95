"""Tests which closures, partials and bound methods of one function may share a ticket."""

from __future__ import annotations

import contextlib
import functools
import io
import unittest
import uuid
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any
from unittest import mock

from concordat_client import Swarm, require_approval
from concordat_client.approvals.approval_swarm import ApprovalSwarm

from .fakes import GENESIS, Member
from .ticket_fakes import PAYER

Pay = Callable[[], object]


class Bank:
    def __init__(self, tenant: str) -> None:
        self.tenant = tenant

    def pay(self) -> str:
        return self.tenant

    __call__ = pay


def by_name(tenant: object) -> Pay:
    return lambda: tenant


def wrapped_for(tenant: str) -> Pay:
    return functools.wraps(lambda: None)(lambda: tenant)


def retrying(pay: Pay) -> Pay:
    def attempt() -> object:
        return pay() or attempt()

    return attempt


class Closures(unittest.TestCase):
    def setUp(self) -> None:
        self.swarm = Swarm(Member(self).url, genesis=GENESIS, key=PAYER)
        self.kind = uuid.uuid4().hex
        self.outcome = {"result": "paid", "ticket": {"id": 1}, "repeated": False}
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        stack.enter_context(mock.patch.object(ApprovalSwarm, "run", self.steps))
        self.printed = stack.enter_context(contextlib.redirect_stderr(io.StringIO()))

    def steps(self, *_: object) -> Any:
        yield from ()
        return self.outcome

    def call(self, function: Pay, **options: Any) -> object:
        return require_approval(function, kind=self.kind, swarm=self.swarm, **{"key": "invoice-17", **options})()

    def test_another_tenant_gets_neither_the_approval_nor_the_result(self) -> None:
        factories: list[tuple[str, Callable[[str], Pay]]] = [
            ("tenant", by_name),
            ("tenant", wrapped_for),
            ("pay.tenant", lambda tenant: retrying(by_name(tenant))),
            ("tenant.id", lambda tenant: by_name({"id": tenant})),
            ("tenant.tenant", lambda tenant: by_name(SimpleNamespace(tenant=tenant))),
            ("self.tenant", lambda tenant: Bank(tenant).pay),
            ("self.tenant", Bank),
            ("bound argument 0", lambda tenant: functools.partial(by_name, tenant)),
        ]
        for name, pay_for in factories:
            self.kind += "x"
            for _ in range(2):
                self.call(pay_for("ada"))
            with self.assertRaisesRegex(TypeError, f"another value of `{name}`", msg=name):
                self.call(pay_for("bob"))
            self.call(pay_for("bob"), key="bob/invoice-17")

    def test_a_resource_is_shared_by_users_but_not_by_tenants(self) -> None:
        for user in "ada", "bob":
            self.call(by_name({"user": user, "org": 1}), resource="invoices/17")
        self.assertRaisesRegex(TypeError, "org`", self.call, by_name({"org": 2}), resource="invoices/17")

    def test_a_number_counts_only_as_an_id(self) -> None:
        def handler(shop_id: int, tries: int) -> Pay:
            return lambda: (shop_id, tries)

        for tries in 1, 2:
            self.call(handler(7, tries))
        self.assertRaisesRegex(TypeError, "`shop_id`", self.call, handler(8, 1))

    def test_the_default_key_is_checked_too(self) -> None:
        self.call(by_name("ada"), key=None)
        self.assertRaisesRegex(TypeError, "name the tenant", self.call, by_name("bob"), key=None)

    def test_a_function_that_is_created_again_is_the_same(self) -> None:
        for _ in range(2):
            self.call(by_name("ada"))
        self.assertEqual(self.printed.getvalue(), "")

    def test_the_id_of_a_request_and_own_state_do_not_count(self) -> None:
        def handler(request_id: str, runs: int) -> Pay:
            def pay() -> str:
                nonlocal runs
                runs += 1
                return request_id

            return pay

        self.assertEqual([self.call(handler("first", 1)), self.call(handler("second", 0))], ["paid", "paid"])

    def test_only_the_owner_in_a_captured_job_counts(self) -> None:
        for step in "start", "resume":
            self.call(by_name({"step": step, "user_id": 1}))
        self.assertRaisesRegex(TypeError, "user_id`", self.call, by_name({"step": "resume", "user_id": 2}))

    def test_an_undecidable_difference_causes_a_warning(self) -> None:
        for _ in range(2):
            self.call(retrying(by_name(object())))
        self.assertIn("share its approval and its result", self.printed.getvalue())

    def test_a_stored_result_names_the_variable_that_its_ticket_does_not_cover(self) -> None:
        self.outcome["repeated"] = True
        self.call(by_name("ada"), key="ada/17")
        self.assertEqual(self.printed.getvalue(), "")
        self.call(by_name("ada"))
        self.assertIn("does not cover `tenant`", self.printed.getvalue())
