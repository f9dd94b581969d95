"""Deprecated: use `tickets.ticket_states`."""

from ..tickets.ticket_states import *  # noqa: F403
