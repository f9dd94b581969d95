"""Warns while members report that a client expires soon (specification 17.6)."""

from __future__ import annotations

import datetime
import logging
import math
import re
import time

EXPIRY_HEADER = "Concordat-Access-Expires"
REPEAT_SECONDS = 24 * 60 * 60
EPOCH = datetime.datetime(1970, 1, 1)

# The time of this process's last warning about each client.
_warned_at: dict[str, float] = {}


def warn_of_expiry(client: str, header: str) -> None:
    """Logs a warning once a day. The header is not signed, so nothing but a warning depends on it."""
    if not re.fullmatch("[0-9]{1,14}", header) or time.monotonic() - _warned_at.get(client, -math.inf) < REPEAT_SECONDS:
        return
    _warned_at[client] = time.monotonic()
    expiry = (EPOCH + datetime.timedelta(milliseconds=int(header))).isoformat(timespec="milliseconds")
    advice = "ask its party to extend it with `concordat client update --expires`"
    logging.getLogger("concordat_client").warning("the client %s expires at %sZ: %s", client, expiry, advice)
