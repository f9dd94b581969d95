"""The Python client of Concordat: decisions, keys, leases, locks and single-use approvals (tickets).

Start with `require_approval`, `Swarm` or `AsyncSwarm`.
The `verify_*` functions verify certificates, proofs and receipts offline.
"""

from .access import MemberAddress
from .aio.apps import AsyncApp, AsyncApps
from .aio.leases import AsyncHeld, AsyncLease
from .aio.state import AsyncState
from .aio.swarm import AsyncChanges, AsyncClients, AsyncSwarm
from .aio.tickets import AsyncTickets
from .answers import Batch, Certificate, Decision, Outcome, Status, Why
from .approvals.decorator import require_approval
from .approvals.options import ApprovalOptions
from .apps.answers import AppChange, AppDetails, AppSummary
from .apps.app import App
from .apps.client import Apps
from .ballots import BallotProof, verify_ballot
from .changes.answers import (
    AppliedChange,
    AppliedOutcome,
    ChangeApproval,
    ChangeDraft,
    ChangeList,
    ChangeProgress,
    FoundChange,
    PendingChange,
    PendingOutcome,
    WatchedChange,
)
from .changes.approvals import sign_approval, sign_withdrawal
from .changes.client import Changes
from .clients.answers import AdmittedClient, QuotaReport, Quotas
from .clients.client import Clients
from .decisions import verify_decision
from .ed25519 import Key
from .envelope import CATEGORIES, PRIORITIES
from .epochs import EpochPin
from .errors import Refused, SwarmError, VerificationError
from .files import read, read_key
from .operations import OPERATIONS
from .state.answers import Change, Claim, Deleted, Entry, Found, Listed, LockState, Transacted
from .state.client import State
from .state.errors import StateError, UnprovenError
from .state.key_proof import verify_key
from .state.leases import Lease
from .state.locks import Held
from .swarm import Swarm
from .tickets.answers import (
    Budget,
    EarlierRejection,
    EarlierRejections,
    EqualTickets,
    Halt,
    Policy,
    Ticket,
    TicketAction,
    TicketChange,
    TicketPage,
    TicketReceipt,
)
from .tickets.arguments import action_digest
from .tickets.client import Tickets
from .tickets.executor import (
    AsyncTicketedCall,
    EffectContext,
    TicketedCall,
    TicketedResult,
    with_ticket,
)
from .tickets.files import file_store
from .tickets.postgres import postgres_store
from .tickets.receipts import verify_grant, verify_receipt
from .tickets.sqlite import sqlite_store
from .tickets.stores import EffectError, StoredGrant, StoredOutcome, TicketStore, TicketTable, transaction_store
from .values import JsonText

__all__ = [
    "CATEGORIES",
    "OPERATIONS",
    "PRIORITIES",
    "AdmittedClient",
    "App",
    "AppChange",
    "AppDetails",
    "AppSummary",
    "AppliedChange",
    "AppliedOutcome",
    "ApprovalOptions",
    "Apps",
    "AsyncApp",
    "AsyncApps",
    "AsyncChanges",
    "AsyncClients",
    "AsyncHeld",
    "AsyncLease",
    "AsyncState",
    "AsyncSwarm",
    "AsyncTicketedCall",
    "AsyncTickets",
    "BallotProof",
    "Batch",
    "Budget",
    "Certificate",
    "Change",
    "ChangeApproval",
    "ChangeDraft",
    "ChangeList",
    "ChangeProgress",
    "Changes",
    "Claim",
    "Clients",
    "Decision",
    "Deleted",
    "EffectContext",
    "EffectError",
    "Entry",
    "EpochPin",
    "EarlierRejection",
    "EarlierRejections",
    "EqualTickets",
    "Found",
    "FoundChange",
    "Halt",
    "Held",
    "JsonText",
    "Key",
    "Lease",
    "Listed",
    "LockState",
    "MemberAddress",
    "Outcome",
    "PendingChange",
    "PendingOutcome",
    "Policy",
    "QuotaReport",
    "Quotas",
    "Refused",
    "State",
    "StateError",
    "Status",
    "StoredGrant",
    "StoredOutcome",
    "Swarm",
    "SwarmError",
    "Ticket",
    "TicketAction",
    "TicketChange",
    "TicketPage",
    "TicketReceipt",
    "TicketStore",
    "TicketTable",
    "TicketedCall",
    "TicketedResult",
    "Tickets",
    "Transacted",
    "UnprovenError",
    "VerificationError",
    "WatchedChange",
    "Why",
    "action_digest",
    "file_store",
    "postgres_store",
    "read",
    "read_key",
    "require_approval",
    "sign_approval",
    "sign_withdrawal",
    "sqlite_store",
    "transaction_store",
    "verify_ballot",
    "verify_decision",
    "verify_grant",
    "verify_key",
    "verify_receipt",
    "with_ticket",
]
