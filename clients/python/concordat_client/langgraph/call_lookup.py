"""Finds the key, the caller and the approved input of a tool call. It only reads; the approval loop enforces them."""

from __future__ import annotations

import hashlib
import json
from dataclasses import replace

from ..actions.action_call import CONVERSATION_DIGITS, ActionCall, Caller
from ..actions.equal_tickets import is_same_json, parsed_arguments
from ..actions.ticket_choice import find_ticket
from ..approvals.approval_swarm import ApprovalSwarm
from ..encoding import sha256
from ..tickets.ticket_states import is_unused
from .conversation import is_random_id
from .gate import ToolGate
from .generated_values import without
from .old_keys import OldKeys, old_arguments, owns_unmarked
from .tool_call import ToolCall

DIGEST_ROUNDS = 50_000


class CallLookup:
    def __init__(self, swarm: ApprovalSwarm, gate: ToolGate, call: ToolCall) -> None:
        self._tickets = swarm.tickets
        self._timeout = swarm.timeout
        self._gate = gate
        self._call = call
        self._input = call.input
        self._defaults = [path for path, is_default in call.input.generated.items() if is_default]
        self._old_keys = OldKeys(swarm, gate, call, self._defaults)

    def action(self) -> ActionCall:
        given = self._input
        action = self._identified()
        # The default key covers all that the model sent, and the user's key does not.
        paths = self._defaults if action.keyed_by == "user" else [*given.generated]
        ticket = find_ticket(self._tickets, action, self._timeout)[1] if paths else None
        if ticket and not is_unused(ticket):
            approved = parsed_arguments(self._tickets, ticket, self._timeout)
            if is_same_json(without(approved, paths), without(given.shown, paths)):
                given.adopt(approved)
                action = replace(
                    self._gate.describe(given.shown), key=action.key, keyed_by=action.keyed_by, caller=action.caller
                )
        forms = [without(each, paths) for each in (given.shown, old_arguments(self._call))]
        return replace(
            action,
            comparable=lambda other: action.comparable(without(other, self._defaults)),
            ignored=(*action.ignored, *self._defaults),
            is_equivalent=lambda other: any(is_same_json(without(other, paths), each) for each in forms),
        )

    def _identified(self) -> ActionCall:
        action = self._gate.describe(self._input.shown)
        again = self._gate.describe(self._input.reparsed) if self._input.generated else action
        # No resumed call could find a key that contains a random default.
        if (action.keyed_by == "user" and action.key == again.key) or (action.keyed_by == "call" and not self._call.id):
            return replace(action, caller=self._tool_caller())
        key = self._default_key(action, action.resource if action.resource == again.resource else "")
        return replace(action, key=key, keyed_by="default", caller=self._conversation_caller(key))

    def _default_key(self, action: ActionCall, lasting_resource: str) -> str:
        digest = action.digest
        if self._input.generated:
            digest = sha256(json.dumps([lasting_resource, self._input.sent], sort_keys=True).encode()).hex()
        return self._old_keys.key_to_use(action, self._gate.call_key(self._call.id, digest))

    def _tool_caller(self) -> Caller | None:
        """A deployment during a pause does not cost the run its ticket."""
        identity = self._gate.identity
        if identity is None or not self._call.paused:
            return identity
        callers = (each.get("caller") for each in self._call.paused if each["tool"] == self._gate.name)
        return identity._replace(
            function=next((each["function"] for each in callers if each), identity.function), is_resumed=True
        )

    def _conversation_caller(self, key: str) -> Caller | None:
        tool = self._tool_caller()
        if not self._call.conversation and is_random_id(self._call.id):
            return tool
        # The program may resume a graph without the context with which it paused.
        paused = (
            each["caller"]["conversation"] for each in self._call.paused if each.get("key") == key and each["caller"]
        )
        return (tool or Caller(""))._replace(
            label=f"{tool.label}, conversation" if tool else "conversation",
            conversation=next(paused, None) or self._conversation_digest(key),
            owns_unmarked=owns_unmarked(self._call),
        )

    def _conversation_digest(self, key: str) -> str:
        """Every reader of the swarm sees the digest. The salt and the rounds make guesses of the context costly."""
        salt = f"{key}/{self._call.id}".encode()
        digest = hashlib.pbkdf2_hmac("sha256", self._call.conversation.encode(), salt, DIGEST_ROUNDS)
        return digest.hex()[:CONVERSATION_DIGITS]
