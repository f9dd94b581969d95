"""Four fake members that each have their own certificate authority."""

from __future__ import annotations

import datetime
import ipaddress
import ssl
import unittest
from pathlib import Path
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from concordat_client import Key, MemberAddress, Swarm, SwarmError
from concordat_client.envelope import client_name

from .fakes import EPOCH, GENESIS, Call, Member
from .state_fakes import results
from .ticket_fakes import folder_of

AGENT = Key()
AGENT_ID = client_name(AGENT.public)


def self_signed(file: Path) -> ssl.SSLContext:
    """Writes a certificate for 127.0.0.1, and returns the settings of a server that presents it."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name.from_rfc4514_string(f"CN={file.stem}")
    period = datetime.datetime(2000, 1, 1), datetime.datetime(2200, 1, 1)
    hosts = x509.SubjectAlternativeName([x509.IPAddress(ipaddress.ip_address("127.0.0.1"))])
    builder = x509.CertificateBuilder(name, name, key.public_key(), 1, *period).add_extension(hosts, False)
    file.write_bytes(builder.sign(key, hashes.SHA256()).public_bytes(Encoding.PEM))
    file.with_suffix(".key").write_bytes(key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(file, file.with_suffix(".key"))
    return tls


class Parties(unittest.TestCase):
    def setUp(self) -> None:
        folder = folder_of(self)
        self.cas = [folder / f"{name}.pem" for name in EPOCH.names]
        self.members = [self._member(ca) for ca in self.cas]
        self.own, *self.others = self.members
        self.listed = [
            MemberAddress(node_id=ca.stem, url=member.url, ca=ca) for ca, member in zip(self.cas, self.members)
        ]

    def _member(self, ca: Path) -> Member:
        def answer(call: Call) -> Any:
            if "/consensus/" in call.path:
                raise SwarmError(403, "FORBIDDEN", "a restricted client cannot read decisions")
            return results(call, {"revision": 7}) if "/state/" in call.path else member.honestly(call)

        member = Member(self, self_signed(ca))
        member.answer = answer
        return member

    def by_key(self, *servers: str, **options: Any) -> Swarm:
        swarm = Swarm(*servers, **{"members": self.listed, "genesis": GENESIS, "key": AGENT, **options})
        self.addCleanup(swarm.close)
        return swarm

    def with_token(self) -> Swarm:
        return self.by_key(self.own.url, token="secret", ca=self.cas[0])

    def connect(self) -> Swarm:
        return self.by_key(members=self.listed[:1])
