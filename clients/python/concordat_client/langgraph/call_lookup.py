"""Finds the key, the caller and the approved input of a tool call. It only reads; the approval loop enforces them."""

from __future__ import annotations

import hashlib
import json
from dataclasses import replace
from typing import NamedTuple

from ..actions.action_call import CONVERSATION_DIGITS, ActionCall, Caller
from ..actions.equal_tickets import LATEST_MAX, is_same_json, parsed_arguments
from ..actions.ticket_choice import find_ticket
from ..approvals.approval_swarm import ApprovalSwarm
from ..encoding import sha256
from ..protocol_version import supports
from ..tickets.arguments import action_digest
from ..tickets.ticket_states import has_run, is_unfinished, is_unused
from .conversation import is_random_id
from .gate import ToolGate
from .generated_values import without
from .pauses import WaitingCall
from .tool_input import ToolInput

DIGEST_ROUNDS = 50_000


class ToolCall(NamedTuple):
    """One call of a tool. Its `id` stays the same when LangGraph replays the call."""

    id: str
    input: ToolInput
    conversation: str
    # The calls for which this node has paused before.
    paused: list[WaitingCall]

    @property
    def resumes_released_pause(self) -> bool:
        return bool(self.paused) and all(each.get("owns_unmarked", True) for each in self.paused)


class CallLookup:
    def __init__(self, swarm: ApprovalSwarm, gate: ToolGate, call: ToolCall) -> None:
        self._tickets = swarm.tickets
        self._timeout = swarm.timeout
        self._gate = gate
        self._call = call
        self._input = call.input
        self._defaults = [path for path, is_default in call.input.generated.items() if is_default]
        self._owns_unmarked = not call.conversation or is_random_id(call.id) or call.resumes_released_pause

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
        forms = [without(each, paths) for each in (given.shown, given.released)]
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
        """Looks up the key of version 0.3.0 first, which depends on generated values and omits excluded fields."""
        given = self._input
        key = self._key_of(action.digest)
        if given.generated:
            key = self._key_of(sha256(json.dumps([lasting_resource, given.sent], sort_keys=True).encode()).hex())
        released = self._key_of(action_digest(action.kind, action.resource, given.released, None))
        if key == released:
            return key
        for each in released, key:
            if self._tickets.find(action.kind, each, timeout=self._timeout):
                return each
        return (self._search_released(action.kind) if self._defaults and self._owns_unmarked else None) or key

    def _search_released(self, kind: str) -> str | None:
        if supports(self._tickets._session().first_protocol, "stable_tool_keys"):
            return None
        own = without(self._input.released, self._defaults)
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
            owns_unmarked=self._owns_unmarked,
        )

    def _conversation_digest(self, key: str) -> str:
        """Every reader of the swarm sees the digest. The salt and the rounds make guesses of the context costly."""
        salt = f"{key}/{self._call.id}".encode()
        digest = hashlib.pbkdf2_hmac("sha256", self._call.conversation.encode(), salt, DIGEST_ROUNDS)
        return digest.hex()[:CONVERSATION_DIGITS]
