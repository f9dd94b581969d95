"""Tests that the public API is documented, and that its deprecated names still work."""

from __future__ import annotations

import ast
import importlib
import inspect
import unittest
from collections.abc import Iterator
from typing import Any

import concordat_client
from concordat_client import StateError, StoredGrant, StoredOutcome, SwarmError, Tickets, file_store, sqlite_store

from .ticket_fakes import folder_of

# Module, deprecated name, current name.
ALIASES = [
    ("", "Guarded", "TicketedCall"),
    ("", "GuardedResult", "TicketedResult"),
    ("", "Refused", "VerificationError"),
    ("", "guarded", "with_ticket"),
    ("", "verify_leave", "verify_grant"),
    (".errors", "Refused", "VerificationError"),
    (".tickets.arguments", "deed_digest", "action_digest"),
    (".tickets.executor", "Guarded", "TicketedCall"),
    (".tickets.executor", "GuardedResult", "TicketedResult"),
    (".tickets.executor", "guarded", "with_ticket"),
    (".tickets.receipts", "verify_leave", "verify_grant"),
    (".tickets.stores", "Ended", "StoredOutcome"),
    (".tickets.stores", "StoredLeave", "StoredGrant"),
    (".tickets.stores", "stored_leave", "stored_grant"),
]


def undocumented(source: str) -> Iterator[str]:
    """Yields the names that lack a docstring. Reads the source, because at run time a class may inherit a docstring."""
    (definition,) = ast.parse(source).body
    assert isinstance(definition, (ast.FunctionDef, ast.ClassDef))  # noqa: S101
    if not ast.get_docstring(definition):
        yield definition.name
    for method in definition.body if isinstance(definition, ast.ClassDef) else []:
        if isinstance(method, (ast.FunctionDef, ast.AsyncFunctionDef)) and not method.name.startswith("_"):
            is_setter = any(ast.unparse(each).endswith(".setter") for each in method.decorator_list)
            if not is_setter and not ast.get_docstring(method):
                yield f"{definition.name}.{method.name}"


class Docstrings(unittest.TestCase):
    def test_every_public_function_class_and_method_has_a_docstring(self) -> None:
        exported = [getattr(concordat_client, name) for name in concordat_client.__all__]
        sources = [inspect.getsource(each) for each in exported if callable(each)]
        self.assertGreater(len(sources), 40)
        self.assertEqual([name for source in sources for name in undocumented(source)], [])

    def test_the_check_detects_a_missing_docstring(self) -> None:
        source = "class A:\n def b(self): ...\n def _c(self): ...\n def d(self): 'Text.'"
        self.assertEqual(list(undocumented(source)), ["A", "A.b"])


class DeprecatedNames(unittest.TestCase):
    def test_each_deprecated_name_is_an_alias_of_the_current_name(self) -> None:
        for path, old, new in ALIASES:
            module = importlib.import_module(f"concordat_client{path}")
            with self.subTest(f"{path}.{old}"):
                self.assertIs(getattr(module, old), getattr(module, new))
                self.assertTrue(path or old in concordat_client.__all__)
        self.assertIs(Tickets.ask, Tickets.request)

    def test_the_error_attribute_named_passes_equals_is_retryable(self) -> None:
        errors = SwarmError(503, "BEHIND", ""), SwarmError(400, "INVALID_FIELD", ""), StateError(503, "BEHIND", "")
        self.assertEqual([each.passes for each in errors], [True, False, False])
        self.assertEqual([each.is_retryable for each in errors], [True, False, False])

    def test_stores_accept_the_keyword_leave_as_an_alias_of_grant(self) -> None:
        done = StoredOutcome(outcome="done", cost=1)
        stores: list[Any] = [file_store(folder_of(self)), sqlite_store(folder_of(self) / "bank.db")]
        for store in stores:
            self.assertEqual(store.once(leave=StoredGrant("t"), work=lambda _: done), done)
            self.assertEqual(store.once(grant=StoredGrant("t"), work=self.fail), done)
