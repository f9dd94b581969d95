from __future__ import annotations

import json
import pickle
from typing import Any

from concordat_client import Key, StateError, Swarm, read_key
from concordat_client.encoding import base64url
from concordat_client.envelope import client_name

from .fakes import Call
from .party_fakes import AGENT_ID, Parties
from .state_fakes import executing
from .ticket_fakes import folder_of

SEED = bytes(range(32))
KEY_ID = client_name(Key(SEED).public)
PAYER = {"id": AGENT_ID, "party": "alpha", "name": "payer"}


class ReplacedKeys(Parties):
    def setUp(self) -> None:
        super().setUp()
        self.client: Any = PAYER
        self.executed: list[str] = []
        self.own.answer = executing(self.result_of)

    def result_of(self, request: Any) -> Any:
        self.executed.append(request["op"])
        return {"revision": 7, "clients": [self.client], "ticket": None, "entry": None}

    def with_key(self, client_id: str | None) -> Swarm:
        return self.by_key(members=self.listed[:1], key=Key(SEED, client_id))

    def test_a_key_file_names_its_client_also_after_pickling(self) -> None:
        file = folder_of(self) / "key.json"
        pair = {"public_key": base64url(Key(SEED).public), "private_key": base64url(SEED)}
        fields = {"format": "concordat.key.v1", "scheme": "ed25519", **pair}
        file.touch(0o600)
        file.write_text(json.dumps({**fields, "client_id": AGENT_ID}))
        self.assertEqual(pickle.loads(pickle.dumps(read_key(file))).client_id, AGENT_ID)
        file.write_text(json.dumps({**fields, "client_id": "alpha/payer"}))
        self.assertRaises(ValueError, read_key, file)

    def test_the_client_keeps_its_id_and_proves_the_new_key(self) -> None:
        swarm = self.with_key(AGENT_ID)
        swarm.state.get("a")
        swarm.state.get("b")
        self.assertEqual((swarm.tickets.id, self.executed), (AGENT_ID, ["get_clients", "get", "get"]))
        reads: list[Call] = [call for call in self.own.received if "/state/read/" in call.path]
        self.assertEqual(reads[0].body["reader"], AGENT_ID)
        self.assertIn(f"ck1.{KEY_ID}.", reads[0].bearer)

    def test_no_write_is_sent_before_the_change_is_applied(self) -> None:
        self.client = None
        state = self.with_key(AGENT_ID).state
        self.assertRaisesRegex(StateError, "have not applied that change", state.put, "a", "1")
        self.client = PAYER
        state.get("a")
        self.assertEqual(self.executed, ["get_clients", "get_clients", "get"])

    def test_a_key_without_its_client_id_begins_no_action(self) -> None:
        tickets = self.with_key(None).tickets
        self.assertRaisesRegex(StateError, f'set "client_id": "{AGENT_ID}"', tickets.find, "pay", "invoice-1")
        self.assertEqual(self.executed, ["get_clients"])
