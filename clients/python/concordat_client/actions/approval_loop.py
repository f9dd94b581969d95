"""Deprecated: use `tickets.approval_loop`."""

from ..tickets.approval_loop import *  # noqa: F403
