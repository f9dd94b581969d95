from __future__ import annotations

import json
import unittest
from typing import Any
from unittest import mock

from concordat_client import Key, Swarm, SwarmError
from concordat_client.delegation import DelegatedKey
from concordat_client.envelope import METADATA_BYTES_MAX, client_name, create_request

from .fakes import EPOCH, GENESIS, Member


class DelegatedProposals(unittest.TestCase):
    def setUp(self) -> None:
        self.member, self.key = Member(self), Key()

    def signer_of(self, **fields: Any) -> str:
        decision = Swarm(self.member.url, genesis=GENESIS, key=self.key).decide(1, 30, **fields)
        return decision["proposal_id"].split(":")[0]

    def test_clients_that_share_a_key_sign_with_separate_session_keys(self) -> None:
        self.assertEqual(len({client_name(self.key.public), self.signer_of(), self.signer_of()}), 3)

    def test_the_shared_key_signs_if_the_metadata_leaves_no_room(self) -> None:
        self.assertEqual(self.signer_of(metadata={"a": "a" * (METADATA_BYTES_MAX - 10)}), client_name(self.key.public))

    def test_a_value_is_not_signed_again_after_a_rejection(self) -> None:
        self.member.answer = mock.Mock(side_effect=SwarmError(409, "NONCE_USED", "its nonces are used"))
        self.assertRaisesRegex(SwarmError, "NONCE_USED", self.signer_of)
        self.assertEqual(len({call.envelope for call in self.member.calls}), 1)

    def test_only_the_first_request_carries_the_delegation_and_keeps_its_metadata(self) -> None:
        key = DelegatedKey(self.key, EPOCH.swarm_id)
        for metadata in None, {}, {"a": 1}:
            request = key.named(create_request(1, 1, {"metadata": metadata}))
            first, second = key.with_delegation([request, request])
            carried = json.loads(first.content[first.content.index(b'{"$as":"') :])
            self.assertEqual(carried, {"$as": carried["$as"], **(metadata or {})})
            self.assertEqual(second, request)
            self.assertLessEqual(len(first.content) - len(request.content), key.field_bytes)
        self.assertEqual(key.field_bytes, 140)
