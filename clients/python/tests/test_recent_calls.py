"""Tests that closures, partials and bound methods with the same kind and key are one action."""

from __future__ import annotations

import contextlib
import functools
import gc
import unittest
import uuid
import weakref
from collections.abc import Callable
from typing import Any
from unittest import mock

from concordat_client import Swarm, require_approval
from concordat_client.actions.action_call import ActionCall
from concordat_client.approvals.approval_swarm import ApprovalSwarm

from .fakes import GENESIS, Member
from .ticket_fakes import PAYER

Pay = Callable[[], object]


class Bank:
    def __init__(self, tenant: str) -> None:
        self.tenant = tenant

    def pay(self) -> str:
        return self.tenant


class SlottedBank:
    __slots__ = ("tenant",)

    def __init__(self, tenant: str) -> None:
        self.tenant = tenant

    def __call__(self) -> str:
        return self.tenant


def with_token(access_token: object) -> Pay:
    return lambda: access_token


class EqualKeys(unittest.TestCase):
    def setUp(self) -> None:
        self.swarm = Swarm(Member(self).url, genesis=GENESIS, key=PAYER)
        self.kind = uuid.uuid4().hex
        self.results: dict[tuple[str, str], object] = {}
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        stack.enter_context(mock.patch.object(ApprovalSwarm, "run", self.run_once))

    def run_once(self, call: ActionCall, effect: Pay, _: object) -> Any:
        yield from ()
        action = call.kind, call.key
        is_repeated = action in self.results
        if not is_repeated:
            self.results[action] = effect()
        return {"result": self.results[action], "ticket": {"id": 1}, "repeated": is_repeated}

    def call(self, function: Pay, **options: Any) -> object:
        return require_approval(function, kind=self.kind, swarm=self.swarm, **{"key": "invoice-17", **options})()

    def test_other_functions_get_the_stored_result(self) -> None:
        factories: list[Callable[[str], Pay]] = [
            with_token,
            lambda token: functools.partial(Bank.pay, Bank(token)),
            lambda token: Bank(token).pay,
            SlottedBank,
        ]
        for factory in factories:
            self.kind += "x"
            functions = [factory(f"secret-{each}") for each in "abc"]
            for key in "invoice-17", "invoice-18":
                self.assertEqual([self.call(each, key=key) for each in functions], ["secret-a"] * 3)

    def test_closures_are_one_action_with_the_default_key_or_a_resource(self) -> None:
        for options in {"key": None, "repeat": False}, {"resource": "account"}:
            self.assertEqual([self.call(with_token(each), **options) for each in "ab"], ["a", "a"])

    def test_functions_and_instances_are_not_kept_in_memory(self) -> None:
        pay = with_token("ada")
        bank = Bank("bob")
        self.call(pay)
        self.call(bank.pay, key=None, repeat=False)
        references = weakref.ref(pay), weakref.ref(bank)
        del pay, bank
        gc.collect()
        self.assertEqual([each() for each in references], [None, None])
