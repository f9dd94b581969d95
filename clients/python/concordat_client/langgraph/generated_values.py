"""Finds the values that a schema generates anew each time that it parses a call, such as the time or a random id."""

from __future__ import annotations

import copy
import re
from typing import Any

from ..actions.tolerance import Path as Path

# Frozen (specification 20.1): these rules decide the keys of released tickets. After any change, a replay could miss
# its ticket and run again. Users set `key` instead.

# Matches a date, a time of day, or a Unix time. A second parse does not reveal a clock that has not advanced.
TIME = re.compile(
    r"\d{4}-\d\d|\d:\d\d|\d[./]\d\d?[./]\d{4}|\b20\d\d\b|\b20\d{6}\b|(?<!\d)(1[7-9]|2\d)\d{8}(\d{3})?(?!\d)"
)


def _children(value: Any) -> dict[Any, Any]:
    return dict(enumerate(value)) if isinstance(value, list) else value if isinstance(value, dict) else {}


def value_at(value: Any, path: Path) -> Any:
    for name in path:
        value = _children(value).get(name)
    return value


def generated_paths(sent: object, parsed: object, reparsed: object, may_be_sent: bool = False) -> dict[Path, bool]:
    """Returns the paths of generated values, with True for a default and False for a converted value of the model."""
    if not isinstance(parsed, (dict, list)):
        is_generated = parsed != sent and (parsed != reparsed or TIME.search(str(parsed)))
        return {(): sent is None and (parsed != reparsed or not may_be_sent)} if is_generated else {}
    given = _children(sent)
    again = _children(reparsed)
    fields = _children(parsed)
    # The model may have sent a value under an alias, or as a text that the schema splits.
    may_be_sent = may_be_sent or bool(given.keys() - fields.keys()) or (bool(sent) and not given)
    return {
        (name, *path): is_default
        for name, each in fields.items()
        for path, is_default in generated_paths(given.get(name), each, again.get(name), may_be_sent).items()
    }


# End of the frozen rules.


def without(value: object, paths: list[Path]) -> object:
    """Returns a copy of JSON data with None in place of the values at these paths."""
    copied = copy.deepcopy(value)
    for path in paths:
        parent = value_at(copied, path[:-1])
        if path[-1] in _children(parent):
            parent[path[-1]] = None
    return copied
