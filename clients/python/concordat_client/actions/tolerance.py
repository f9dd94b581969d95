"""Names the values in which the arguments of equal actions may differ, for the members' search."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Union

Path = tuple[Union[str, int], ...]

POINTERS_MAX = 256
POINTER_BYTES_MAX = 512
DEPTH_MAX = 32
_CONTROL = re.compile(r"[\x00-\x1f\x7f-\x9f]")


def _pointer_of(path: Path) -> str:
    return "".join("/" + str(name).replace("~", "~0").replace("/", "~1") for name in path)


def accepted_pointers(paths: Sequence[Path], depth: int = DEPTH_MAX) -> list[str]:
    """Returns pointers within the members' limits. Beyond those, it names the containers of the values."""
    pointers = dict.fromkeys(_pointer_of(path[:depth]) for path in paths)
    accepted = [each for each in pointers if len(each.encode()) <= POINTER_BYTES_MAX and not _CONTROL.search(each)]
    del accepted[POINTERS_MAX:]
    return accepted if len(accepted) == len(pointers) or depth == 1 else accepted_pointers(paths, depth - 1)
