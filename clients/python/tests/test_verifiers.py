import hashlib
import pickle
import unittest
from collections.abc import Iterator
from typing import Any, cast
from unittest import mock

from concordat_client import Key, VerificationError, verify_ballot, verify_decision
from concordat_client.decisions import proven_value
from concordat_client.ed25519 import NEUTRAL, L, P, Point, add, decode, encode, signed_by, times
from concordat_client.known_epochs import KnownEpochs

from .fakes import golden


def changed(value: Any) -> Iterator[Any]:
    """Yields copies of the value that each differ in one field. In a list, only the first entry is changed."""
    if isinstance(value, dict):
        yield from ({**value, key: each} for key in value if key != "decided_value" for each in changed(value[key]))
    elif isinstance(value, list):
        yield from ([each, *value[1:]] for first in value[:1] for each in changed(first))
    elif isinstance(value, str):
        yield ("b" if value[0] == "a" else "a") + value[1:]
    else:
        yield value + 1


class Signatures(unittest.TestCase):
    def test_signing_matches_the_first_test_vector_of_rfc_8032(self) -> None:
        key = Key(bytes.fromhex("9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60"))
        self.assertEqual(key.sign(b"")[32:].hex(), "5fb8821590a33bacc61e39701cf9b46bd25bf5f0595bbe24655141438e7a100b")

    def test_a_seed_has_32_bytes_and_a_pickled_key_signs_alike(self) -> None:
        for seed in b"", b"short", bytes(64), "0" * 32:
            self.assertRaisesRegex(ValueError, "seed must be 32 bytes", Key, seed)
        key = Key()
        self.assertEqual(pickle.loads(pickle.dumps(key)).sign(b"a"), key.sign(b"a"))

    def test_a_changed_message_and_an_unreduced_scalar_are_rejected(self) -> None:
        key = Key()
        signature = key.sign(b"a")
        unreduced = signature[:32] + (int.from_bytes(signature[32:], "little") + L).to_bytes(32, "little")
        self.assertTrue(signed_by(key.public, b"a", signature))
        self.assertFalse(signed_by(key.public, b"b", signature))
        self.assertFalse(signed_by(key.public, b"a", unreduced))

    def test_keys_and_nonces_that_openssl_accepts_but_the_specification_forbids_are_rejected(self) -> None:
        base = cast(Point, decode((4 * pow(5, -1, P) % P).to_bytes(32, "little")))

        def is_accepted(scalar: int, torsion: Point, nonce: int) -> bool:
            key, r = encode(add(times(scalar, base), torsion)), encode(times(nonce, base))
            hashes = ((each, hashlib.sha512(r + key + each).digest()) for each in map(bytes, range(64)))
            # An even hash cancels a component of order two, so that the equation holds.
            message, k = next((each, k) for each, h in hashes if (k := int.from_bytes(h, "little") % L) % 2 == 0)
            return signed_by(key, message, r + ((nonce + k * scalar) % L).to_bytes(32, "little"))

        self.assertTrue(is_accepted(5, NEUTRAL, 7))
        self.assertFalse(is_accepted(5, (0, P - 1, 1, 0), 7))
        self.assertFalse(is_accepted(0, NEUTRAL, 7))
        self.assertFalse(is_accepted(5, NEUTRAL, 0))


class GoldenFiles(unittest.TestCase):
    def test_a_decision_is_valid_and_is_rejected_with_any_field_changed(self) -> None:
        for engine in "", "-hotstuff":
            genesis, certificate = golden(f"genesis{engine}"), golden(f"decision{engine}")
            self.assertEqual(verify_decision(genesis, certificate), b'"c"')
            for forged in [*changed(certificate), {}, None]:
                self.assertRaises(VerificationError, verify_decision, genesis, forged)

    def test_the_fast_path_needs_the_votes_of_all_members_that_are_not_isolated(self) -> None:
        genesis, certificate, chain = golden("genesis"), golden("decision-fast"), golden("epochs-fast")
        self.assertEqual(verify_decision(genesis, certificate, chain), b'"c"')
        quorum = {**certificate, "prepares": certificate["prepares"][1:]}
        self.assertRaisesRegex(VerificationError, "n0 has not signed", verify_decision, genesis, quorum, chain)
        for forged in [*changed(certificate), {**certificate, "commits": certificate["prepares"]}]:
            self.assertRaises(VerificationError, verify_decision, genesis, forged, chain)
        older = {key.replace("commits", "prepares"): value for key, value in golden("decision").items()}
        self.assertRaisesRegex(VerificationError, "no fast path", verify_decision, genesis, older)

    def test_the_epoch_chain_authenticates_the_operator_threshold_operator_names_and_guards(self) -> None:
        genesis, certificate = golden("genesis"), golden("decision-operators")
        self.assertEqual(verify_decision(genesis, certificate, golden("epochs-operators")), b'"c"')
        for field, forged in ("operator_threshold", 1), ("operator_names", ["a", "b", "c"]), ("guards", []):
            chain = golden("epochs-operators")
            chain["changes"][-1]["table"][field] = forged
            with self.assertRaisesRegex(VerificationError, "a different member table"):
                verify_decision(genesis, certificate, chain)

    def test_a_ballot_is_valid_and_is_rejected_with_any_field_changed(self) -> None:
        for name, status in ("ballot", "chosen"), ("ballot-open", "approved"):
            self.assertEqual(verify_ballot(golden("genesis"), golden(name))["outcome"]["status"], status)
            for forged in changed(golden(name)):
                self.assertRaises(VerificationError, verify_ballot, golden("genesis"), forged)

    def test_the_epoch_chain_is_fetched_until_it_verifies_and_is_then_cached(self) -> None:
        chain, forged, certificate = golden("epochs"), golden("epochs"), golden("decision-epoch-1")
        del forged["changes"][0]["checkpoint"]["signatures"][1:]
        fetch = mock.Mock(side_effect=[{**chain, "changes": []}, forged, chain])
        epochs = KnownEpochs(golden("genesis"), fetch=fetch)
        self.assertRaisesRegex(VerificationError, "no epoch chain", proven_value, epochs, certificate)
        self.assertRaisesRegex(VerificationError, "less than a quorum", proven_value, epochs, certificate)
        self.assertEqual([proven_value(epochs, certificate) for _ in range(2)], [b'"c"'] * 2)
        self.assertEqual(fetch.call_count, 3)
