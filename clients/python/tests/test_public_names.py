"""Tests that the public API is documented."""

from __future__ import annotations

import ast
import inspect
import unittest
from collections.abc import Iterator

import concordat_client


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


class Names(unittest.TestCase):
    def test_refused_is_another_name_of_verification_error(self) -> None:
        self.assertIs(concordat_client.Refused, concordat_client.VerificationError)
