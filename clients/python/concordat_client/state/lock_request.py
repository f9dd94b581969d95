"""The `lock` request, which creates a lease and acquires a lock with it (specification 14.5)."""

from __future__ import annotations

import contextlib
import os
from typing import Any

from ..answers import Json
from ..encoding import base64url
from ..errors import SwarmError, VerificationError
from .leases import Lease
from .session import Session

CALL_ID_BYTES = 16
# How long a failed call tries to cancel its request. The lease expires anyway.
CANCEL_SECONDS = 2.0


class LockRequest:
    """The first request of one lock call.

    Without a response, the client does not know the lease and cannot revoke it. The client then cancels the request
    by its call id.
    """

    def __init__(self, session: Session, acquire: Json) -> None:
        self._session = session
        self._acquire = acquire
        self._call_id = base64url(os.urandom(CALL_ID_BYTES))
        # True while the request may have created, or may still create, a lease that this client does not renew.
        self._is_in_doubt = False
        self.is_cancelled = False

    def send(self, ttl: float, timeout: float) -> tuple[Lease | None, Any]:
        """Returns the lease, if one was created, and the result."""
        leases = self._session.leases
        try:
            result, lost = leases.request({**self._acquire, "op": "lock", "call_id": self._call_id}, ttl, timeout)
        except (SwarmError, VerificationError) as failed:
            if isinstance(failed, SwarmError) and failed.code == "UNKNOWN_OUTCOME":
                self._abandon()
            raise
        except BaseException:
            self._abandon()
            raise
        try:
            return None if result["lease"] is None else leases.adopt(result, ttl, lost), result
        except BaseException:
            self._abandon()
            raise

    def cancel(self, timeout: float) -> None:
        """Returns once a failed request has no lease, and can no longer create one."""
        if not self._is_in_doubt:
            return
        self._session.run({"op": "cancel_lock", "name": self._acquire["name"], "call_id": self._call_id}, timeout)
        self._is_in_doubt = False
        self.is_cancelled = True

    def _abandon(self) -> None:
        self._is_in_doubt = True
        with contextlib.suppress(SwarmError, VerificationError):
            self.cancel(CANCEL_SECONDS)
