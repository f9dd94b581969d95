"""The commands that errors print. They work when they are pasted."""

from __future__ import annotations

import datetime
from pathlib import Path
from typing import NamedTuple

from ..shell import shell_word
from ..state.errors import StateError
from ..tickets.answers import Ticket

LIFE_DAYS = 7


class Advice(NamedTuple):
    """Without a local swarm, an operator's command selects no swarm, because operators have their own contexts."""

    client: str
    folder: Path | None = None
    key_file: Path | None = None
    context_file: Path | None = None

    def settle(self, ticket: Ticket) -> str:
        """The executor can settle at once, and an operator only after the receipt has expired."""
        executor = ticket["executor"]
        done = self._command(f"settle {ticket['id']} done", executor)
        no_effect = self._command(f"settle {ticket['id']} no_effect", executor)
        text = f"Check what happened. If the action took effect, run {done}. If it did not, run {no_effect}."
        from_ms = None if self._can_sign_as(executor) else ticket["use_by"]
        from_ms = ticket["settle_by"] if ticket["state"] == "started" else from_ms
        if from_ms is None:
            return text
        moment = datetime.datetime(1970, 1, 1) + datetime.timedelta(milliseconds=from_ms)
        return f"{text} These commands work from {moment.isoformat(timespec='milliseconds')}Z."

    def revoke(self, ticket: Ticket) -> str:
        return self._command(f"revoke {ticket['id']}", ticket["requester"])

    def about_policy(self, refused: StateError, kind: str) -> StateError:
        """Returns the error NO_POLICY or NOT_PERMITTED with advice."""
        if refused.code == "NO_POLICY":
            flags = f"--requester {self.client} --executor {self.client} --approver APPROVER_ID --life {LIFE_DAYS}d"
            command = self._line(f"policy set {kind} {flags}")
            advice = (
                f"The swarm's operators must run {command}, with the client id of an approver in place of APPROVER_ID. "
                'If a policy exists that this client cannot see, they must add the client with "policy update" instead'
            )
        else:
            advice = (
                f"The policy must list {self.client} as a requester and an executor, and other clients as approvers: "
                f"the swarm's operators change it with {self._listing_command(refused)}"
            )
        return StateError(refused.status, refused.code, f"{refused.message.rstrip('.')}. {advice}", refused.details)

    def _listing_command(self, refused: StateError) -> str:
        """Prefers `policy update`, because `policy set` would reset the tiers and the budget."""
        if refused.reason not in ("not_requester", "not_executor") or refused.params is None:
            return "`concordat ticket policy set`"
        name = shell_word(str(refused.params.get("policy")))
        return self._line(f"policy update {name} --add-requester {self.client} --add-executor {self.client}")

    def _can_sign_as(self, party: str | None) -> bool:
        return party == self.client and self.key_file is not None

    def _command(self, words: str, party: str | None) -> str:
        signer = f"--key {shell_word(str(self.key_file))}" if self._can_sign_as(party) else "--as-operator"
        if self.context_file and self._can_sign_as(party):
            signer += f" --context {shell_word(str(self.context_file))}"
        return self._line(f"{words} {signer}")

    def _line(self, words: str) -> str:
        selector = f" --swarm {shell_word(str(self.folder))}" if self.folder else ""
        return f"`concordat ticket {words}{selector}`"
