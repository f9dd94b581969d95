"""Uploads and reads ticket arguments that are too large for the ticket itself (specification 15.9)."""

from __future__ import annotations

import hashlib
import time
from collections.abc import Callable
from typing import Any, cast

from ..encoding import base64url
from ..state.errors import StateError, UnprovenError, refusal
from ..state.requests import check_seconds, request_of
from ..state.session import Session
from .answers import Ticket
from .arguments import digest_of_text

INLINE_BYTES_MAX = 16 * 1024
ARGUMENT_BYTES_MAX = 1024 * 1024
PART_BYTES = 64 * 1024
SMALL_PART_BYTES = 8 * 1024
PARTS_MAX = 128
# One round is not always enough, because the parts of an earlier attempt can expire during this one.
UPLOAD_ROUNDS_MAX = 3


def ask_with_arguments(session: Session, fields: dict[str, object], text: str, digest: str, timeout: float) -> Ticket:
    """Requests a ticket whose arguments are the canonical JSON `text`.

    Large arguments are sent only when the members report them as missing, so a repeated request uploads nothing.
    """
    run = _runner(session, timeout)

    def ask(**bound: object) -> Ticket:
        return cast(Ticket, run("ask", **fields, **bound)["ticket"])

    data = text.encode()
    if len(data) <= INLINE_BYTES_MAX:
        return ask(arguments=text)
    if len(data) > ARGUMENT_BYTES_MAX:
        problem = f"arguments: have {len(data)} bytes as JSON, but the limit is {ARGUMENT_BYTES_MAX} bytes (1 MiB)"
        details = {"limit": "arguments_bytes", "max": ARGUMENT_BYTES_MAX}
        raise refusal("INVALID_FIELD", f"{problem}: split the action into smaller ones", details)
    size = PART_BYTES if session.batch_bytes_max >= 2 * PART_BYTES else SMALL_PART_BYTES
    parts = [data[start : start + size] for start in range(0, len(data), size)]
    hashes = [hashlib.sha256(part).hexdigest() for part in parts]
    for _ in range(UPLOAD_ROUNDS_MAX):
        try:
            return ask(digest=digest, parts=hashes)
        except StateError as error:
            if error.code != "PARTS_MISSING":
                raise
            missing = error.details["missing"]
        if not session.id:
            # A member uploads the parts for a caller without a key.
            return ask(arguments=text)
        with session.upload_lock:
            for index in missing:
                run("upload_arguments", kind=fields["kind"], key=fields["key"], data=base64url(parts[index]))
    return ask(digest=digest, parts=hashes)


def read_arguments(session: Session, ticket: Ticket, timeout: float) -> str | None:
    """Returns a ticket's arguments after verifying them against its digest, or None if they are private."""
    text = ticket["arguments"]
    if text is None and "arguments_bytes" in ticket:
        run = _runner(session, timeout)
        text = ""
        for part in range(PARTS_MAX):
            answer = run("get_arguments", ticket=ticket["id"], part=part)
            text += answer["text"] or ""
            if not answer["more"]:
                break
    if text is None or digest_of_text(ticket["kind"], ticket["resource"], text, "") == ticket["digest"]:
        return text
    raise UnprovenError(f"the arguments of ticket {ticket['id']} do not match its digest: do not approve the ticket")


def _runner(session: Session, timeout: float) -> Callable[..., Any]:
    """Returns a function that executes requests, all within one timeout."""
    check_seconds("timeout", timeout)
    deadline = time.monotonic() + timeout
    return lambda op, **fields: session.run(request_of(op, **fields), max(0, deadline - time.monotonic()))
