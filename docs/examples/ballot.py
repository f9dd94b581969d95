"""Recounts ballots for verify_golden.py, with the Python client.

These functions do not verify signatures. Use `concordat_client.verify_ballot` for that.
"""
import pathlib, sys

# Use the client of this repository, unless the package concordat-client is installed.
sys.path.append(str((pathlib.Path(__file__).parent / "../../clients/python").resolve()))

from concordat_client.ballots import Record


def check_open_record(f, table_hash, swarm_id):
    """Recounts a public (non-secret) ballot. Returns the bytes that each signature in its record covers, in order."""
    record = Record(f, swarm_id)
    record.check_open_sums()
    return record.cast_bytes() + [record.record_bytes(table_hash)] * len(f["signatures"])


def check_record(f, table, table_hash, swarm_id):
    """Recounts a secret ballot whose record was signed in the epoch that generated its encryption key. Returns the
    bytes that each signature in the record covers, in order.
    """
    assert f["epoch"] == f["signed_epoch"]
    record = Record(f, swarm_id, table_hash)
    record.check_secret_sums(table)
    claims = [record.claim_bytes()] * len(f["key"]["claims"])
    return claims + record.cast_bytes() + [record.record_bytes(table_hash)] * len(f["signatures"])
