"""Tests signing with `cryptography` and PyNaCl. These tests need both packages."""

from __future__ import annotations

import pickle
import sys
import unittest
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
        plain = self.signed_without("cryptography", "nacl")
        with mock.patch.object(ed25519, "_base", side_effect=AssertionError("it computes in plain Python")):
            self.assertEqual(self.signed_without("nacl"), plain)
            self.assertEqual(self.signed_without("cryptography"), plain)
