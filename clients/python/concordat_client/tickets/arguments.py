"""Validates ticket fields, and computes the digests of a ticket's action and result (specification 15.2)."""

from __future__ import annotations

import copy
import decimal
import json
import re
from collections.abc import Mapping

from ..encoding import H
from ..state.canonical import INTEGER_MAX, canonical
from ..state.errors import refusal
from ..state.requests import check_integer, check_name, check_seconds
from .answers import Ticket
from .argument_types import to_json

ARGUMENT_DEPTH_MAX = 32
SALT_LENGTH_MIN = 16


def arguments_text(arguments: object, is_for_key: bool = False) -> str:
    """Returns the canonical JSON of the arguments. Raises a StateError that names any unsupported value."""
    try:
        plain = to_json(arguments, "arguments", ARGUMENT_DEPTH_MAX, is_for_key)
        return canonical(plain, "arguments", depth_max=ARGUMENT_DEPTH_MAX, floats=True).decode()
    except ValueError as error:
        raise refusal("INVALID_FIELD", str(error)) from None


def copy_arguments(arguments: object) -> object:
    """Copies the arguments for an effect. JSON gets its canonical form, and other types are kept."""
    try:
        return json.loads(canonical(arguments, depth_max=ARGUMENT_DEPTH_MAX, floats=True))
    except ValueError:
        # Validate before copying, because the error of `deepcopy` would not name the value.
        arguments_text(arguments)
        return copy.deepcopy(arguments)


def action_digest(kind: str, resource: str, arguments: object, salt: str | None) -> str:
    """Returns the digest that binds a ticket to this action, in hexadecimal. Raises StateError for invalid input."""
    check_identifier("kind", kind)
    check_name("resource", resource, may_be_empty=True)
    # Count UTF-16 code units, so that this client accepts the same salts as the TypeScript client.
    if salt is not None and len(_encoded("salt", salt, "utf-16-be")) < 2 * SALT_LENGTH_MIN:
        raise refusal("INVALID_FIELD", f"salt: must be a string of {SALT_LENGTH_MIN} characters or more")
    return digest_of_text(kind, resource, arguments_text(arguments), salt or "")


def digest_of_text(kind: str, resource: str, text: str, salt: str) -> str:
    """Returns the digest of an action whose arguments are the canonical JSON `text`, in hexadecimal."""
    return H("ticket-arguments", canonical([kind, resource, salt, text])).hex()


def result_digest(text: str) -> str:
    """Returns the digest of a result, as a ticket records it, in hexadecimal."""
    return H("ticket-result", _encoded("result", text, "utf-8")).hex()


def check_identifier(field: str, name: object) -> None:
    """Validates a ticket kind, or the name of a policy, budget or store."""
    if not isinstance(name, str) or not re.fullmatch(r"[\w.:-]{1,64}", name, re.ASCII):
        raise refusal("INVALID_FIELD", f"{field}: must be 1 to 64 letters, digits or _ . : -")


def check_client_id(field: str, value: object) -> None:
    if not isinstance(value, str) or not re.fullmatch(r"[\w-]{43}", value, re.ASCII):
        raise refusal("INVALID_FIELD", f"{field}: must be a client id")


def id_of(ticket: Ticket | int | str, *needed: str) -> int:
    """Validates and returns a ticket's id, given the ticket, its id, or its id as decimal text.

    A ticket dictionary must also contain the fields in `needed`.
    """
    if isinstance(ticket, Mapping) and (missing := [field for field in needed if field not in ticket]):
        raise refusal("INVALID_FIELD", f"ticket: lacks {', '.join(missing)}")
    number = ticket.get("id") if isinstance(ticket, Mapping) else ticket
    if isinstance(number, str):
        if not re.fullmatch("[0-9]{1,16}", number.strip()):
            raise refusal("INVALID_FIELD", f"ticket: must be a ticket id such as 17, not {number[:40]!r}")
        number = int(number.strip())
    check_integer("ticket", number, 1)
    return number


def check_cost(field: str, cost: object) -> None:
    check_cents(field, cost)
    check_integer(field, cost)


def check_cents(field: str, cost: object) -> None:
    """Rejects a float or Decimal. Even a whole one, such as 20.00, is probably not an amount in cents."""
    if isinstance(cost, (float, decimal.Decimal)):
        advice = "count money in cents, such as 1999 for 19.99"
        raise refusal("INVALID_FIELD", f"{field}: must be a whole number of type int, not {cost!r}: {advice}")


def milliseconds(field: str, seconds: float | None) -> int | None:
    if seconds is None:
        return None
    check_seconds(field, seconds, 0, INTEGER_MAX // 1000)
    return round(seconds * 1000)


def _encoded(field: str, text: object, encoding: str) -> bytes:
    if not isinstance(text, str) or re.search("[\ud800-\udfff]", text):
        raise refusal("INVALID_FIELD", f"{field}: must be a string without unpaired surrogates")
    return text.encode(encoding)
