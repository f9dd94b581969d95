"""Builds the errors for the failures that members sign (Spec 14.3)."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from typing import Any

from .errors import StateError, refusal
from .failure_catalogue import FAILURE_MESSAGES


def failure_message(failure: Mapping[str, Any]) -> str:
    """Returns the message of a failure. It depends only on the fields that members sign."""
    if "reason" not in failure:
        return str(failure["message"])
    params = failure["params"]
    template = FAILURE_MESSAGES.get(failure["error"], {}).get(failure["reason"])
    if template is None:
        return f"{failure['reason']} {json.dumps(params)}"
    return re.sub(r"\{([a-z_]+)\}", lambda name: _displayed(name[1], params.get(name[1], name[0])), template)


def state_error_of(failure: Mapping[str, Any]) -> StateError:
    """Converts a verified failure to the error that the caller receives."""
    message = failure_message(failure)
    return refusal(failure["error"], message, {"message": message, **failure})


def without_unsigned_message(result: Any) -> Any:
    """Returns the part of a received result that members sign. The failure of a change is in the field `result`."""
    if isinstance(result, dict) and "result" in result:
        return {**result, "result": _signed_part(result["result"])}
    return _signed_part(result)


def _signed_part(result: Any) -> Any:
    if isinstance(result, dict) and "error" in result and "reason" in result:
        return {name: value for name, value in result.items() if name != "message"}
    return result


def _displayed(name: str, value: object) -> str:
    if isinstance(value, list):
        return (" " if name == "words" else ", ").join(value)
    if name == "caller" and value == "":
        return "a caller without a key"
    return f": {value}" if name == "note" and value != "" else str(value)
