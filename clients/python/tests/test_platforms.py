from __future__ import annotations

import io
import ntpath
import unittest
from pathlib import Path
from unittest import mock

from concordat_client import SwarmError, file_store, read
from concordat_client.approvals.local_swarm import ensure_key
from concordat_client.contexts.context_file import absolute_path
from concordat_client.shell import shell_word
from concordat_client.user_folders import config_folder, saved_context_file, state_folder

from .test_contexts import inside, write
from .ticket_fakes import folder_of


@mock.patch("sys.platform", "win32")
@mock.patch("os.path.expanduser", ntpath.expanduser)
class Windows(unittest.TestCase):
    def test_the_home_directory_is_that_of_the_command_and_stores_stay_in_the_profile(self) -> None:
        root = folder_of(self)
        for variable, home in (("", "profile"), ("ROOT/home", "home")):
            with self.subTest(home), inside(root, {"HOME": variable, "USERPROFILE": "ROOT/profile"}):
                self.assertEqual(config_folder(), root / home / ".config/concordat")
                self.assertEqual(absolute_path("~\\key.json", root), root / home / "key.json")
                self.assertEqual(state_folder(), root / "profile/.local/state/concordat")

    def test_a_context_in_the_profile_is_found_if_home_has_none(self) -> None:
        with inside(folder_of(self), {"USERPROFILE": "ROOT/profile"}):
            write("profile/.config/concordat/contexts/prod.json", {})
            self.assertTrue(saved_context_file("prod").exists())

    def test_a_store_opens_although_a_reader_prevents_the_deletion_of_a_temporary_file(self) -> None:
        with mock.patch.object(Path, "unlink", side_effect=PermissionError):
            self.assertTrue(file_store(folder_of(self)).id)

    def test_a_file_is_read_once_its_creator_has_released_it(self) -> None:
        with mock.patch("builtins.open", side_effect=[PermissionError, io.BytesIO(b"{}")]):
            self.assertEqual(read("key.json"), {})

    def test_a_path_gets_the_quotes_that_cmd_knows_unless_a_shell_would_change_it(self) -> None:
        self.assertEqual([shell_word("C:\\a b"), shell_word("C:\\$a")], ['"C:\\a b"', "'C:\\$a'"])


class UnusableHome(unittest.TestCase):
    def test_the_error_for_a_missing_home_names_the_remedy(self) -> None:
        with mock.patch.dict("os.environ", clear=True), mock.patch("pwd.getpwuid", side_effect=KeyError):
            self.assertRaisesRegex(SwarmError, "no home directory.*XDG_STATE_HOME", state_folder)
            self.assertRaisesRegex(SwarmError, "no home directory.*XDG_CONFIG_HOME", saved_context_file, "prod")

    def test_the_error_for_a_key_that_cannot_be_stored_names_the_remedy(self) -> None:
        with self.assertRaisesRegex(OSError, "not writable.*: the remedy"):
            ensure_key(Path(__file__) / "home/key.json", "the remedy")
