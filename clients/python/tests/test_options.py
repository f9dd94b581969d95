"""Tests that the client ignores no option silently."""

from __future__ import annotations

import contextlib
import unittest
import warnings

from concordat_client import AsyncSwarm, StateError, SwarmError

from .async_fakes import run
from .fakes import GENESIS, Member
from .state_fakes import executing


class Options(unittest.TestCase):
    def setUp(self) -> None:
        self.member = Member(self)
        self.client = AsyncSwarm(self.member.url, genesis=GENESIS)
        self.swarm = self.client.blocking
        self.addCleanup(self.swarm.close)

    def test_put_sends_its_revision_and_raises_a_conflict(self) -> None:
        self.member.answer = executing(lambda _: {"error": "CONFLICT", "message": "the revision differs"})
        self.assertRaisesRegex(StateError, "^CONFLICT", self.swarm.state.put, "k", "v", if_revision=0)
        self.assertRaisesRegex(StateError, "^CONFLICT", run, self.client.state.put("k", "v", if_revision=7, lease=3))
        sent = [call.values[0] for call in self.member.calls if call.envelope]
        self.assertEqual([(each["if_revision"], each.get("lease")) for each in sent], [(0, None), (7, 3)])

    def test_a_signed_proposal_warns_once_about_an_unknown_option_without_its_value(self) -> None:
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always")
            for call in self.swarm.decide, self.swarm.decide, self.swarm.propose:
                # Metadata that is not an object ends the call before it sends a request.
                with contextlib.suppress(SwarmError):
                    call(1, metadata=[], priorty="secret", absent=None)
        options = "its options are timeout, category, priority, metadata"
        self.assertEqual(
            [(str(each.message), each.filename) for each in caught if each.category is UserWarning],
            [(f"{call} ignores the unknown option 'priorty'; {options}", __file__) for call in ("decide", "propose")],
        )
