from __future__ import annotations

import contextlib
import os
import unittest
from pathlib import Path
from unittest import mock

from concordat_client import read_key
from concordat_client.approvals.local_swarm import ensure_key
from concordat_client.files import read

from .ticket_fakes import folder_of

SHARED = Path(__file__).resolve().parents[3] / "libs/platform/crypto/src/key-permission-cases.json"


class SharedCases(unittest.TestCase):
    def test_the_check_of_permissions_passes_the_cases_of_the_typescript_client(self) -> None:
        file = folder_of(self) / "key.json"
        key = ensure_key(file)
        for title, case in read(SHARED).items():
            # Only root could create these files.
            results = {
                "os.stat": mock.Mock(st_uid=case["owner"], st_mode=int(case["mode"], 8)),
                "os.statvfs": mock.Mock(f_flag=os.ST_RDONLY if case.get("read_only") else 0),
                "os.geteuid": case["user"],
            }
            with self.subTest(title), contextlib.ExitStack() as stack:
                for name, result in results.items():
                    stack.enter_context(mock.patch(name, return_value=result))
                if "error" in case:
                    self.assertRaisesRegex(ValueError, case["error"], read_key, file)
                else:
                    self.assertEqual(read_key(file).public, key.public)
