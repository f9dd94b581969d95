from __future__ import annotations

import asyncio
import os
import pickle
from typing import Any
from unittest import mock

from websockets.asyncio.server import ServerConnection, serve

from concordat_client import AsyncSwarm, Key, Swarm, SwarmError
from concordat_client.access import KeyProver
from concordat_client.ed25519 import signed_by
from concordat_client.encoding import unbase64

from .fakes import EPOCH, GENESIS, Call, Member
from .party_fakes import AGENT, AGENT_ID, Parties, self_signed


class Credentials(Parties):
    def assert_proves(self, bearer: str, node_id: str) -> None:
        self.assertRegex(bearer, rf"^ck1\.{AGENT_ID}\.{node_id}\.\d+\.")
        claim, _, signature = bearer.removeprefix("ck1.").rpartition(".")
        signed = b"concordat/1 access\n" + EPOCH.swarm_id + claim.encode()
        self.assertTrue(signed_by(AGENT.public, signed, unbase64(signature)))

    def test_only_servers_get_the_token_and_each_member_gets_its_own_proof(self) -> None:
        swarm = pickle.loads(pickle.dumps(self.with_token()))
        for member in self.members:
            swarm.servers = [member.url]
            swarm.status()
        self.assertEqual([call.bearer for call in self.own.received], ["secret"])
        for member, name in zip(self.others, EPOCH.names[1:]):
            (bearer,) = {call.bearer for call in member.received}
            self.assert_proves(bearer, name)

    def test_the_access_key_is_proven_although_another_key_signs(self) -> None:
        swarm = AsyncSwarm(members=self.listed, genesis=GENESIS, key=Key(), access_key=AGENT)
        self.own.stop()
        self.assertNotIn(AGENT_ID, asyncio.run(swarm.decide(1))["proposal_id"])
        self.assert_proves(self.others[0].calls[-1].bearer, EPOCH.names[1])

    def test_a_proof_is_renewed_after_a_minute_and_after_the_clock_is_set_back(self) -> None:
        prover = KeyProver(AGENT, EPOCH.swarm_id)
        with mock.patch("concordat_client.access.time") as clock:
            clock.time.side_effect = [5000, 5059, 5060, 1000]
            expiries = [prover.proof_for("alpha").split(".")[3] for _ in range(4)]
        self.assertEqual(expiries, ["5300000", "5300000", "5360000", "1300000"])

    def test_ca_is_a_file_or_text_and_makes_https_the_default_scheme(self) -> None:
        cas: list[Any] = [self.cas[0], f"# f\u00fcr alpha\n{self.cas[0].read_text()}"]
        for ca in cas:
            Swarm(self.own.url.removeprefix("https://"), ca=ca, unverified=True).status()
        self.assertEqual(len(self.own.calls), 2)

    def test_a_member_is_not_trusted_with_the_ca_of_another_party(self) -> None:
        tls = self_signed(self.cas[0])
        for ca in self.cas[1], None:
            impostor = Member(self, tls)
            self.listed[1].update({"url": impostor.url, "ca": ca})
            swarm = self.with_token()
            swarm.servers = [impostor.url]
            self.assertRaisesRegex(SwarmError, "certificate is not trusted", swarm.status)
            self.assertEqual(impostor.received, [])

    def test_a_certificate_for_another_host_is_rejected(self) -> None:
        swarm = Swarm(self.own.url.replace("127.0.0.1", "localhost"), ca=self.cas[0], unverified=True)
        self.assertRaisesRegex(SwarmError, "Hostname mismatch", swarm.status)

    def test_a_redirect_is_not_followed(self) -> None:
        def redirect(call: Call) -> None:
            call.connection.sendall(
                f"HTTP/1.1 307 Moved\r\nlocation: {target.url}\r\ncontent-length: 0\r\n\r\n".encode()
            )
            raise ConnectionError

        target = Member(self)
        self.own.answer = redirect
        self.by_key().status()
        self.assertEqual([len(each.received) for each in (self.own, self.others[0], target)], [1, 1, 0])

    def test_a_proxy_sees_no_proof(self) -> None:
        proxy = Member(self)
        proxy.denial = SwarmError(502, "NO_TUNNEL", "")
        plain = Member(self)
        self.listed[1]["url"] = plain.url
        proxies = mock.patch.dict(os.environ, http_proxy=proxy.url, https_proxy=proxy.url, clear=True)
        with proxies, mock.patch("concordat_client.access.is_local", return_value=False):
            self.by_key().status()
        self.assertEqual([(f"https://{call.path}", call.bearer) for call in proxy.received], [(self.own.url, "")])
        self.assert_proves(plain.calls[0].bearer, EPOCH.names[1])

    def test_events_use_the_next_member_with_its_ca_and_a_proof(self) -> None:
        async def echo(connection: ServerConnection) -> None:
            offered = connection.request and connection.request.headers["sec-websocket-protocol"]
            await connection.send(f'{{"offered": "{offered}"}}')

        async def frames() -> list[Any]:
            async with serve(echo, "127.0.0.1", 0, ssl=self_signed(self.cas[1])) as server:
                self.listed[1]["url"] = f"https://127.0.0.1:{next(iter(server.sockets)).getsockname()[1]}"
                return [frame async for frame in self.with_token().events("agent", ["threat"])]

        self.own.stop()
        (frame,) = asyncio.run(frames())
        self.assert_proves(frame["offered"].removeprefix("concordat.v1, concordat.bearer."), EPOCH.names[1])

    def test_unusable_options_are_rejected(self) -> None:
        cases: list[tuple[str, Any]] = [
            ("requires `genesis`", {"genesis": None}),
            ("`key` or `access_key`", {"key": None}),
            ("requires an address", {"members": []}),
            ("cannot be combined", {"context": "prod"}),
            ("cannot be read", {"ca": ""}),
            ("contains no certificate", {"ca": self.cas[0].with_suffix(".key")}),
            ("invalid node id", {"members": [{**self.listed[0], "node_id": "a.b"}]}),
        ]
        for message, options in cases:
            self.assertRaisesRegex((TypeError, ValueError), message, self.by_key, **options)
