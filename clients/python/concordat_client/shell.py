"""Quotes the words of the commands that messages suggest."""

from __future__ import annotations

import re
import shlex

# No shell interprets these characters between double quotes.
WINDOWS_PATH = re.compile(r"[A-Za-z]:(\\[\w .,'()&@+=~#-]+)+")


def shell_word(text: str) -> str:
    """Quotes a text for a POSIX shell. A Windows path gets double quotes, because cmd.exe knows no others."""
    return f'"{text}"' if WINDOWS_PATH.fullmatch(text) else shlex.quote(text)
