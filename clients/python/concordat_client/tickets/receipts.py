"""Verifies a ticket's receipt offline, and whether it permits an action (specification 15.8)."""

from __future__ import annotations

import time

from ..answers import Json
from ..epochs import EpochPin, Epochs
from ..errors import VerificationError, must, well_formed
from ..state.attestation import check_attested_in
from ..state.errors import StateError, UnprovenError
from ..state.requests import check_integer, check_seconds
from .answers import Ticket
from .arguments import action_digest

RECEIPT_FORMAT = "concordat.ticket-receipt.v1"
FIELDS = {"format", "swarm_id", "epoch", "table_hash", "ticket", "attestations"}
# The default for how far the clock of the machine that checks a receipt may be behind the true time.
CLOCK_ERROR_SECONDS = 0.25


def proven_ticket(epochs: Epochs, receipt: Json) -> Ticket:
    """Verifies a receipt and returns its ticket, or raises VerificationError.

    The ticket's fields need no validation, because at least one honest member has signed them.
    """
    with well_formed("the receipt"):
        must(receipt["format"] == RECEIPT_FORMAT, "not a ticket receipt")
        must(set(receipt) <= FIELDS, "the receipt has an unknown field")
        must(receipt["swarm_id"] == epochs.swarm_id.hex(), "the receipt belongs to another swarm")
        must(type(receipt["epoch"]) is int, "the epoch is not an integer")
        epoch = epochs.numbered(receipt["epoch"])
        must(receipt["table_hash"] == epoch.hash.hex(), "table_hash does not match the member table of the epoch")
        ticket: Ticket = receipt["ticket"]
        check_attested_in(epoch, receipt, {"ticket": ticket["id"], "revision": ticket["revision"]}, ticket)
        return ticket


def newest_ticket(epochs: Epochs, receipt: Json) -> Ticket:
    """Verifies a receipt and returns its ticket. The receipt must be from the newest known epoch.

    Older receipts are rejected because the signing keys of an older epoch may have been stolen.
    """
    ticket = proven_ticket(epochs, receipt)
    must(receipt["epoch"] == epochs.newest(0).number, f"the receipt is from epoch {receipt['epoch']}, which has ended")
    return ticket


def grant_error(
    ticket: Ticket, *, executor: str, kind: str, resource: str, digest: str, cost: int, latest: float
) -> str | None:
    """Returns the reason why a ticket does not permit this action, or None if it does.

    `latest` is the upper bound of the current time, in seconds since 1970.
    """
    if ticket["state"] != "started":
        return f"the ticket is {ticket['state']}, not started"
    if ticket["executor"] != executor:
        return "another executor has started the ticket"
    if (ticket["kind"], ticket["resource"], ticket["digest"]) != (kind, resource, digest):
        return "the ticket is for another kind, resource or arguments"
    if cost > ticket["cost_max"]:
        return f"the ticket may cost {ticket['cost_max']}, not {cost}"
    return None if latest * 1000 < (ticket["use_by"] or 0) else "the receipt has expired, by the clock of this machine"


def verify_receipt(genesis: Json, receipt: Json, chain: Json | None = None, *, pin: EpochPin | None = None) -> Ticket:
    """Verifies a receipt offline, and returns the ticket as members signed it. The ticket may have changed since.

    `chain` is the epoch chain, required after epoch 0. With `pin`, signatures of earlier epochs are rejected. Raises
    UnprovenError if the receipt is invalid.

    Example:
        ticket = verify_receipt(read("genesis.json"), read("receipt.json"))
    """
    try:
        return proven_ticket(Epochs(genesis, chain, pin=pin), receipt)
    except VerificationError as refused:
        raise UnprovenError(str(refused)) from None


def verify_grant(
    genesis: Json,
    receipt: Json,
    chain: Json | None = None,
    *,
    executor: str,
    kind: str,
    arguments: object,
    resource: str = "",
    salt: str | None = None,
    cost: int = 0,
    now: float | None = None,
    clock_error: float = CLOCK_ERROR_SECONDS,
    pin: EpochPin | None = None,
) -> Ticket:
    """Verifies offline that a receipt permits `executor` to run this action now, and returns the ticket.

    A resource calls this before it acts. The ticket must be started by `executor` (a client id), match the action,
    allow `cost`, and not be expired. Otherwise this raises UnprovenError. The resource must also apply each ticket
    only once and in fence order, as a TicketStore does.

    `now` is in seconds since 1970, and `clock_error` is the seconds by which the clock may be behind. `chain` is the
    epoch chain, required after epoch 0; the receipt must be from its last epoch.

    Example:
        ticket = verify_grant(genesis, receipt, executor=payer_id, kind="pay", arguments={"cents": 1999}, cost=1999)
    """
    check_seconds("clock_error", clock_error)
    try:
        # The action is untrusted input from the resource's caller, so an invalid one also raises UnprovenError.
        digest = action_digest(kind, resource, arguments, salt)
        check_integer("cost", cost)
        ticket = newest_ticket(Epochs(genesis, chain, pin=pin), receipt)
    except (VerificationError, StateError) as refused:
        raise UnprovenError(str(refused)) from None
    latest = (time.time() if now is None else now) + clock_error
    error = grant_error(
        ticket, executor=executor, kind=kind, resource=resource, digest=digest, cost=cost, latest=latest
    )
    if error is not None:
        raise UnprovenError(error)
    return ticket
