"""Tests that numbers and errors pass between Python and an application without a loss."""

from __future__ import annotations

import unittest
from decimal import Decimal

from concordat_client import JsonText, StateError
from concordat_client.apps.requests import input_text
from concordat_client.state.failures import state_error_of


class Values(unittest.TestCase):
    def test_refuses_an_input_that_would_be_rounded(self) -> None:
        numbers = ["1234567890123456789", "1e400", "1e-400", "1.000000000000000001", "0.1234567890123456789", "9" * 999]
        for value in [2**53 + 1, Decimal("0.1"), *(JsonText(f"[{number}]") for number in numbers)]:
            with self.subTest(value), self.assertRaisesRegex(StateError, "^INVALID_FIELD: input: .{1,150}$"):
                input_text(value)

    def test_accepts_the_texts_of_doubles(self) -> None:
        text = '["1234567890123456789", 1.10, 0.10000000000000001, -0.0e5, 1e21]'
        self.assertEqual(input_text(JsonText(text)), text)

    def test_an_error_has_the_thrown_code_and_its_position(self) -> None:
        found = {"app_code": "LOW", "line": 3, "column": 11, "stack": "at bid (app.mjs:3:11)"}
        error = state_error_of({"error": "APP_ERROR", "reason": "app_threw", "params": {"message": "no"}, **found})
        self.assertEqual({name: getattr(error, name) for name in found}, found)
