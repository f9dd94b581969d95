"""A client for Concordat swarms: proposes, watches, and verifies what was decided."""

from .answers import Batch, Certificate, Decision, Outcome, Status, Why
from .ballots import BallotProof, verify_ballot
from .decisions import verify_decision
from .ed25519 import Key
from .envelope import CATEGORIES, PRIORITIES
from .errors import Refused, SwarmError
from .files import read
from .operations import OPERATIONS
from .state.answers import Change, Claim, Deleted, Entry, Found, Listed, LockState, Transacted
from .state.client import State
from .state.errors import StateError, UnprovenError
from .state.key_proof import verify_key
from .state.leases import Lease
from .state.locks import Held
from .swarm import Swarm
from .values import JsonText

__all__ = [
    "CATEGORIES",
    "OPERATIONS",
    "PRIORITIES",
    "BallotProof",
    "Batch",
    "Certificate",
    "Change",
    "Claim",
    "Decision",
    "Deleted",
    "Entry",
    "Found",
    "Held",
    "JsonText",
    "Key",
    "Lease",
    "Listed",
    "LockState",
    "Outcome",
    "Refused",
    "State",
    "StateError",
    "Status",
    "Swarm",
    "SwarmError",
    "Transacted",
    "UnprovenError",
    "Why",
    "read",
    "verify_ballot",
    "verify_decision",
    "verify_key",
]
