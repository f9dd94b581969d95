from __future__ import annotations

import subprocess
import unittest
from pathlib import Path

from concordat_client import file_store
from concordat_client.approvals.local_swarm import ensure_key
from concordat_client.git_ignore import keep_out_of_git

from .ticket_fakes import folder_of


def git(root: Path, *arguments: str) -> list[str]:
    command = ["git", "-c", "core.excludesFile=", *arguments]
    return subprocess.run(command, cwd=root, check=True, capture_output=True, text=True).stdout.split()


class PrivateFiles(unittest.TestCase):
    def setUp(self) -> None:
        self.root = folder_of(self)
        git(self.root, "init")
        (self.root / "app.py").touch()

    def test_default_keys_and_stores_are_ignored_also_if_they_exist(self) -> None:
        for _ in range(2):
            ensure_key(self.root / "approvals" / "key.json")
            file_store(self.root / "tickets")
            self.assertEqual(git(self.root, "ls-files", "-o", "--exclude-standard"), ["app.py"])
            for name in ("approvals", "tickets"):
                (self.root / name / ".gitignore").unlink()

    def test_a_directory_of_the_user_gets_one_line_for_each_secret(self) -> None:
        (self.root / ".gitignore").write_bytes(b"dist\r\n*.log")
        (self.root / "key.json").touch()
        for _ in range(2):
            keep_out_of_git(self.root, ["key.json"], "genesis.json")
        self.assertEqual((self.root / ".gitignore").read_bytes(), b"dist\r\n*.log\r\n/key.json\r\n")
        self.assertEqual(git(self.root, "ls-files", "-o", "--exclude-standard"), [".gitignore", "app.py"])
