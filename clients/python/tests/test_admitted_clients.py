from __future__ import annotations

from typing import Any
from urllib.parse import parse_qsl, urlsplit

from concordat_client import StateError, UnprovenError

from .fakes import Call, three_rounds
from .party_fakes import AGENT_ID, Parties
from .state_fakes import attested, executing

CHANGED = {"revision": 1, "changes": [{"key": "a"}]}


class AdmittedClients(Parties):
    def serve_watch(self, **signed: str) -> None:
        question = {"of": "keys", "prefix": "", "after": 0, "through": 1, **signed}
        self.own.answer = lambda _: {**CHANGED, **attested(question, CHANGED)}

    def test_a_read_names_its_reader(self) -> None:
        self.connect().state.get("a")
        reads: list[Call] = [call for call in self.own.received if "/state/read/" in call.path]
        self.assertEqual([call.body["reader"] for call in reads], [AGENT_ID])

    def test_a_client_that_expires_soon_is_warned_once_and_ignores_an_invalid_time(self) -> None:
        with self.assertLogs("concordat_client") as logs:
            for expiry in "soon", "9" * 20, "1800000000000", "1800000000000":
                self.own.sent_headers = {"Concordat-Access-Expires": expiry}
                self.connect().state.get("a")
        (warning,) = logs.output
        self.assertIn(f"the client {AGENT_ID} expires at 2027-01-15T08:00:00.000Z", warning)

    def test_a_watch_names_its_reader(self) -> None:
        self.serve_watch(reader=AGENT_ID)
        self.assertEqual(next(self.connect().state.watch(after=0))["key"], "a")
        self.assertIn(("reader", AGENT_ID), parse_qsl(urlsplit(self.own.calls[0].path).query))

    def test_changes_that_were_filtered_for_another_reader_are_rejected(self) -> None:
        self.serve_watch(reader="x" * 43)
        with three_rounds():
            self.assertRaises(UnprovenError, next, self.connect().state.watch(after=0))

    def test_long_lookups_are_split_and_lists_include_all_pages(self) -> None:
        def result_of(request: Any) -> Any:
            if request["op"] == "list_clients":
                return {"clients": [request.get("after")], "next": None if "after" in request else "cursor"}
            return {"clients": request.get("clients", [])[:256]}

        self.own.answer = executing(result_of)
        clients = self.connect().clients
        names = [f"alpha/a{number}" for number in range(257)]
        self.assertEqual(clients.get_many(names), names)
        self.assertEqual(clients.list(), [None, "cursor"])
        self.assertRaisesRegex(StateError, "id or party/name", clients.get, "agent")
