"""A client for Concordat swarms: proposes, watches, and verifies what was decided."""

from .answers import Batch, Certificate, Decision, Outcome, Status, Why
from .ballots import BallotProof, verify_ballot
from .decisions import verify_decision
from .ed25519 import Key
from .envelope import CATEGORIES, PRIORITIES
from .errors import Refused, SwarmError
from .files import read
from .operations import OPERATIONS
from .swarm import Swarm
from .values import JsonText

__all__ = [
    "CATEGORIES",
    "OPERATIONS",
    "PRIORITIES",
    "BallotProof",
    "Batch",
    "Certificate",
    "Decision",
    "JsonText",
    "Key",
    "Outcome",
    "Refused",
    "Status",
    "Swarm",
    "SwarmError",
    "Why",
    "read",
    "verify_ballot",
    "verify_decision",
]
