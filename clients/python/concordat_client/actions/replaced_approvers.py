"""Deprecated: use `tickets.replaced_approvers`."""

from ..tickets.replaced_approvers import *  # noqa: F403
