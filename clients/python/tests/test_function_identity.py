"""Tests which functions count as the same if their kind is only a default."""

from __future__ import annotations

import runpy
import unittest
from collections.abc import Callable
from typing import Any

from concordat_client.approvals.function_identity import function_caller

from .ticket_fakes import folder_of

SOURCE = "def handler(customer):\n    if customer:\n        check(customer)\n        archive(customer)\n"
# Waiting tickets contain such ids, so neither a release nor a version of Python may change them.
ID = "8cf7561875f2810b"


class FunctionIdentity(unittest.TestCase):
    def id_of(self, source: str, name: str = "job.py") -> str:
        file = folder_of(self) / name
        file.write_bytes(source.encode())
        return function_caller("", runpy.run_path(str(file))["handler"]).id

    def test_the_directory_decorators_comment_lines_and_line_endings_do_not_count(self) -> None:
        decorated = f"import functools\n@functools.lru_cache(\n    1\n)\n{SOURCE}"
        for source in SOURCE, decorated, SOURCE.replace("\n", "\r\n\r\n    # A comment.\r\n"):
            self.assertEqual(self.id_of(source), ID)

    def test_the_file_name_the_code_and_its_indentation_count(self) -> None:
        self.assertNotEqual(self.id_of(SOURCE, "other.py"), ID)
        for source in SOURCE.replace("archive", "erase"), SOURCE.replace("    archive", "archive"):
            self.assertNotEqual(self.id_of(source), ID)

    def test_functions_without_a_source_file_differ_by_their_bytecode(self) -> None:
        ids = [function_caller("", eval(f"lambda: {name}()")).id for name in ("archive", "archive", "erase")]
        self.assertEqual([each == ids[0] for each in ids], [True, True, False])

    def test_closures_over_different_functions_differ(self) -> None:
        def id_of(action: Callable[..., Any]) -> str:
            return function_caller("", lambda: action()).id

        self.assertEqual([id_of(each) == id_of(min) for each in (min, max)], [True, False])
