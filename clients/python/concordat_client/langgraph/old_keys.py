"""Finds the tickets that version 0.3.0 requested for a tool call (specification 20).

Those tickets have other keys, and name no caller. A key is a hash of the call's input, so members cannot migrate it. If
a replayed call missed its old ticket, its action would run twice. These rules must therefore never change.
"""

from __future__ import annotations

import json

from ..actions.action_call import ActionCall
from ..actions.equal_tickets import LATEST_MAX, is_same_json
from ..approvals.approval_swarm import ApprovalSwarm
from ..protocol_version import had_feature
from ..tickets.arguments import action_digest
from ..tickets.ticket_states import has_run, is_unfinished, is_unused
from .conversation import is_random_id
from .gate import ToolGate
from .generated_values import Path, without
from .tool_call import ToolCall


def resumes_old_pause(call: ToolCall) -> bool:
    """Returns whether version 0.3.0 paused the node first. Later versions write the field `owns_unmarked`."""
    return bool(call.paused) and all(each.get("owns_unmarked", True) for each in call.paused)


def owns_unmarked(call: ToolCall) -> bool:
    """Returns whether a ticket that has the call's key and names no caller cannot be another conversation's."""
    return not call.conversation or is_random_id(call.id) or resumes_old_pause(call)


def old_arguments(call: ToolCall) -> object:
    """Returns the arguments of an old ticket. They include generated values, and omit excluded fields."""
    return call.input.dumped


class OldKeys:
    """`defaults` are the paths of the values that the tool's schema generates when the model omits them."""

    def __init__(self, swarm: ApprovalSwarm, gate: ToolGate, call: ToolCall, defaults: list[Path]) -> None:
        self._tickets = swarm.tickets
        self._timeout = swarm.timeout
        self._gate = gate
        self._call = call
        self._defaults = defaults

    def key_to_use(self, action: ActionCall, key: str) -> str:
        """Returns the key of the call's old ticket, or else the current `key`."""
        old_key = self._key_of(action_digest(action.kind, action.resource, old_arguments(self._call), None))
        if key == old_key:
            return key
        for each in old_key, key:
            if self._tickets.find(action.kind, each, timeout=self._timeout):
                return each
        return (self._search(action.kind) if self._defaults and owns_unmarked(self._call) else None) or key

    def _search(self, kind: str) -> str | None:
        """An old key that depends on a random default cannot be derived again, so this compares the arguments."""
        if had_feature(self._tickets._session().first_protocol, "stable_tool_keys"):
            return None
        own = without(old_arguments(self._call), self._defaults)
        same = [
            ticket
            for ticket in self._tickets.list(kind=kind, limit=LATEST_MAX, timeout=self._timeout)["tickets"]
            if ticket["key"] == self._key_of(ticket["digest"])
            and not is_unused(ticket)
            and is_same_json(without(json.loads(ticket["arguments"] or "null"), self._defaults), own)
        ]
        same.sort(key=lambda each: (has_run(each) or is_unfinished(each), each["state"] == "granted", each["id"]))
        return same[-1]["key"] if same else None

    def _key_of(self, digest: str) -> str:
        return self._gate.call_key(self._call.id, digest)
