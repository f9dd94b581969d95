"""Tests concurrent proposals from the threads of a client that has no signing key."""

from __future__ import annotations

import json
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest import mock

from concordat_client import SwarmError
from concordat_client.unsigned import Unsigned


def burst(failure: SwarmError | None) -> tuple[list[str], list[Any]]:
    """Proposes from three threads in one group. Returns the operations that were called, and each thread's result."""

    def call(name: str, fields: Any, **_: object) -> Any:
        if name == "propose":
            return fields["value"]
        if failure:
            raise failure
        certificates = [{"of": value} for value in json.loads(fields["values"])]
        certificates[0]["envelope"] = "e"
        return {"results": [{"certificate": each} for each in certificates]}

    members = mock.Mock(call=mock.Mock(side_effect=call))
    unsigned = Unsigned(members)
    gathering = mock.patch.multiple(Unsigned.__module__, REQUESTS_MAX=3, GATHER_FROM_REQUESTS=0, GATHER_SECONDS_MAX=60)
    with gathering, ThreadPoolExecutor(3) as pool:
        calls = [pool.submit(unsigned.decide, {"value": n}, 60) for n in range(3)]
    return [each.args[0] for each in members.call.call_args_list], [each.exception() or each.result() for each in calls]


class BatchedUnsignedProposals(unittest.TestCase):
    def test_each_proposal_gets_its_own_complete_certificate(self) -> None:
        expected = [{"certificate": {"of": n, "envelope": "e"}} for n in range(3)]
        self.assertEqual(burst(None), (["propose_many"], expected))

    def test_proposals_are_resent_individually_if_the_batch_request_is_rejected(self) -> None:
        self.assertEqual(burst(SwarmError(404, "NOT_FOUND", "")), (["propose_many"] + ["propose"] * 3, [0, 1, 2]))

    def test_proposals_that_may_have_been_accepted_are_not_resent(self) -> None:
        called, got = burst(SwarmError(0, "UNREACHABLE", ""))
        self.assertEqual((called, [each.code for each in got]), (["propose_many"], ["UNREACHABLE"] * 3))
