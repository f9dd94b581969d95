from __future__ import annotations

import unittest
from typing import Any
from unittest import mock

from concordat_client import StateError
from concordat_client.apps.client import Apps
from concordat_client.tickets.client import Tickets

TERMS: Any = {"name": "pay", "kinds": ["pay"], "approvers": [{"id": "alice"}], "rule": 1}
STORED: Any = {**TERMS, "life_ms": 3_600_000, "settle_ms": 600_000, "receipt_ms": 60_000, "keep_ms": 2_592_000_000}


def requests_of(stored: Any, terms: Any, **options: Any) -> list[str]:
    """Calls `set_policy` while the swarm has the policy `stored`, and returns the operations that it sends."""
    with mock.patch.object(Tickets, "_run", return_value={"policy": stored}) as run:
        Tickets(mock.Mock()).set_policy(terms, **options)
    return [call.args[0] for call in run.call_args_list]


class OmittedTerms(unittest.TestCase):
    def test_weaken_a_policy_only_with_replace(self) -> None:
        stricter: Any = {
            "budget": "daily",
            "exclusive": True,
            "halt_after": 3,
            "cost_from": "/cents",
            "life_ms": 60_000,
            "remember_ms": 10**11,
            "approvers": [{"id": "alice", "weight": 2}],
        }
        for name, value in stricter.items():
            stored = {**STORED, name: value}
            with self.subTest(name):
                with self.assertRaisesRegex(StateError, f"settings: ({name}|weight of alice).*replace=True"):
                    requests_of(stored, TERMS)
                self.assertEqual(requests_of(stored, TERMS, replace=True), ["set_policy"])

    def test_may_return_to_a_stricter_default(self) -> None:
        stored = {**STORED, "life_ms": 86_400_000, "budget": "daily"}
        self.assertEqual(requests_of(stored, {**TERMS, "budget": None}), ["get_policy", "set_policy"])

    def test_do_not_weaken_an_application(self) -> None:
        with (
            mock.patch.object(Apps, "get", return_value={"quota_bytes": 1000, "lone_pause": True}),
            self.assertRaisesRegex(StateError, "omitted terms: quota_bytes=1000, lone_pause=True"),
        ):
            Apps(mock.Mock()).deploy("echo", "", callers="anybody")
