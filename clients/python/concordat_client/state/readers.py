"""Names the client in unordered reads and watches, so that all members filter alike (specification 17.7)."""

from __future__ import annotations

from ..access import Access
from ..proofs import Proofs
from ..protocol_version import supports
from .epoch_confirmer import EpochConfirmer


def reader_field(
    access: Access, proofs: Proofs, confirmer: EpochConfirmer, server: str, timeout: float
) -> dict[str, str]:
    """Returns the field `reader` for a question to this member, or no field."""
    reader = access.proven_id(server)
    if reader is None:
        return {}
    if not supports(proofs.epochs.known.protocol, "read_permissions") and not access.is_optional(server):
        # The swarm may have been upgraded since its genesis.
        confirmer.survey(timeout)
    return {"reader": reader} if supports(proofs.epochs.known.protocol, "read_permissions") else {}
