"""The `lock` request of protocol 3, which creates a lease and acquires a lock with it (specification 14.5)."""

from __future__ import annotations

import contextlib
import os
import time
from typing import Any

from ..answers import Json
from ..encoding import base64url
from ..errors import SwarmError, VerificationError
from .leases import Lease
from .session import Session

CALL_ID_BYTES = 16
# The codes with which members reject the request in protocol 2. Version 0.2.0 reports the new fields as invalid.
UNSUPPORTED = ("NOT_SUPPORTED", "INVALID_FIELD")
# How long a client without a genesis sends no `lock` request after such a rejection.
UNSUPPORTED_SECONDS = 60.0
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
        """Returns the lease, if one was created, and the result. The result is None if the request is unsupported."""
        session = self._session
        leases = session.leases
        if session.lacks("lock_request") or time.monotonic() < session.lock_unsupported_until:
            return None, None
        try:
            result, lost = leases.request({**self._acquire, "op": "lock", "call_id": self._call_id}, ttl, timeout)
        except (SwarmError, VerificationError) as failed:
            code = failed.code if isinstance(failed, SwarmError) else None
            if session.protocol is None and code in UNSUPPORTED:
                session.lock_unsupported_until = time.monotonic() + UNSUPPORTED_SECONDS
                return None, None
            if code == "UNKNOWN_OUTCOME":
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
        try:
            self._session.run({"op": "cancel_lock", "name": self._acquire["name"], "call_id": self._call_id}, timeout)
        except SwarmError as failed:
            if failed.code not in UNSUPPORTED:
                raise
        self._is_in_doubt = False
        self.is_cancelled = True

    def _abandon(self) -> None:
        self._is_in_doubt = True
        with contextlib.suppress(SwarmError, VerificationError):
            self.cancel(CANCEL_SECONDS)
