"""Tests signing with `cryptography` and PyNaCl. These tests need both packages."""

from __future__ import annotations

import pickle
import subprocess
import sys
import unittest
from pathlib import Path
from unittest import mock

from concordat_client import Key, ed25519, native

SEED = bytes(range(32))
MESSAGES = [b"", b"a", bytes(1000)]


class Signing(unittest.TestCase):
    def key_without(self, *packages: str) -> Key:
        hidden = {name: None for name in [*sys.modules, *packages] if name.split(".")[0] in packages}
        self.addCleanup(native._installed.cache_clear)
        native._installed.cache_clear()
        for name in hidden:
            self.addCleanup(sys.modules.update, {name: sys.modules[name]} if name in sys.modules else {})
            self.addCleanup(sys.modules.pop, name, None)
        sys.modules.update(hidden)  # type: ignore[arg-type]
        return Key(SEED)

    def signed_without(self, *packages: str) -> list[bytes]:
        key = self.key_without(*packages)
        signed = [key.public, *map(key.sign, MESSAGES), pickle.loads(pickle.dumps(key)).sign(b"copy")]
        self.doCleanups()
        return signed

    def test_each_native_library_replaces_pure_python_and_produces_the_same_signatures(self) -> None:
        with mock.patch.object(ed25519, "warn_of_variable_time"):
            plain = self.signed_without("cryptography", "nacl")
        with mock.patch.object(ed25519, "_base", side_effect=AssertionError("it computes in plain Python")):
            self.assertEqual(self.signed_without("nacl"), plain)
            self.assertEqual(self.signed_without("cryptography"), plain)


class TimingWarning(unittest.TestCase):
    def warnings_of(self, statement: str, *options: str) -> list[str]:
        """The option -S hides all installed packages."""
        program = f"from concordat_client import Key; {statement}; {statement}"
        command = [sys.executable, "-BE", "-W", "error", *options, "-c", program]
        ended = subprocess.run(command, cwd=Path(__file__).parents[1], capture_output=True, text=True, check=True)
        self.assertEqual(ended.stdout, "")
        return ended.stderr.splitlines()

    def test_stored_keys_log_one_warning_and_still_sign_when_warnings_are_errors(self) -> None:
        (warning,) = self.warnings_of("Key(bytes(32)).sign(b'a')", "-S")
        self.assertIn("pip install cryptography", warning)

    def test_a_temporary_key_and_a_key_that_does_not_sign_log_nothing(self) -> None:
        self.assertEqual(self.warnings_of("Key().sign(b'a'); Key(bytes(32))", "-S"), [])

    def test_a_stored_key_logs_nothing_with_a_native_library(self) -> None:
        self.assertEqual(self.warnings_of("Key(bytes(32)).sign(b'a')"), [])
