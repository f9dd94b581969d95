"""`swarm.apps`: deploys, lists and removes applications."""

from __future__ import annotations

import builtins
from collections.abc import Callable, Sequence
from typing import Literal, cast

from ..state.errors import StateError, refusal
from ..state.requests import TIMEOUT_SECONDS
from ..state.session import Session
from .answers import AppDetails, AppSummary
from .requests import checked_name, run

DEFAULT_QUOTA_BYTES = 16 * 1024 * 1024


class Apps:
    """The deployed applications. The writes need `genesis` and an operator's `key`.

    With an operator threshold, a write raises StateError APPROVALS_PENDING until enough operators have made it.
    """

    def __init__(self, session: Callable[[], Session]) -> None:
        self._session = session

    def deploy(
        self,
        name: str,
        code: str,
        *,
        callers: Literal["anybody"] | Sequence[str],
        readers: Literal["anybody"] | Sequence[str] | None = None,
        quota_bytes: int | None = None,
        sandbox: Literal[1, 2] | None = None,
        lone_pause: bool | None = None,
        timeout: float = TIMEOUT_SECONDS,
    ) -> AppSummary:
        """Deploys the text of one ES module, or replaces an application's code and all its terms. Its data stays.

        `callers` are the ids of the clients that may run calls. `readers` are the restricted clients that may read
        the data, by default none. `quota_bytes` limits the data, by default to 16 MiB. `sandbox` is the version of
        the sandbox. By default it stays, and a new application gets version 2.
        `lone_pause` lets one operator pause the application alone. Raises StateError
        CHANGE_REFUSED if omitting `quota_bytes` would raise the quota, or omitting `lone_pause` would end that right.
        """
        terms = {"callers": callers, "readers": readers, "quota_bytes": quota_bytes, "sandbox": sandbox}
        if quota_bytes is None or lone_pause is None:
            self._refuse_weakening(name, quota_bytes, lone_pause, timeout)
        pause_right = None if lone_pause is False else lone_pause
        return self._run("deploy_app", name, timeout, code=code, lone_pause=pause_right, **terms)

    def rollback(self, name: str, *, timeout: float = TIMEOUT_SECONDS) -> AppSummary:
        """Deploys the previous code again, in its version of the sandbox. The terms and the data stay.

        Raises StateError CONFLICT if there is no previous code, as after a rollback.
        """
        previous = self._run("get_app", name, timeout, previous=True)
        return self._run("rollback_app", name, timeout, version=previous["version"], sha256=previous["sha256"])

    def pause(self, name: str, *, timeout: float = TIMEOUT_SECONDS) -> AppSummary:
        """Makes calls fail with HALTED. One operator suffices if the terms have `lone_pause`."""
        return self._run("pause_app", name, timeout)

    def resume(self, name: str, *, timeout: float = TIMEOUT_SECONDS) -> AppSummary:
        """Ends a pause."""
        return self._run("resume_app", name, timeout)

    def remove(self, name: str, *, timeout: float = TIMEOUT_SECONDS) -> None:
        """Removes an application, and deletes its data in steps of 1000 keys. `timeout` applies to each step.

        If a later step fails, the application stays removed, and the swarm's next writes delete the rest.
        """
        more = run(self._session(), "remove_app", timeout, app=checked_name("app", name))["more"]
        while more:
            # Every write continues the deletion, and this write has no other effect.
            run(self._session(), "renew", timeout, leases=[])
            more = any(app["name"] == name and app["status"] == "removed" for app in self.list(timeout=timeout))

    def list(self, *, timeout: float = TIMEOUT_SECONDS) -> builtins.list[AppSummary]:
        """Returns the applications, sorted by name."""
        return cast("builtins.list[AppSummary]", run(self._session(), "list_apps", timeout)["apps"])

    def get(self, name: str, *, timeout: float = TIMEOUT_SECONDS) -> AppDetails:
        """Returns an application with its code and permissions. Raises StateError UNKNOWN_APP."""
        return cast(AppDetails, run(self._session(), "get_app", timeout, app=checked_name("app", name))["app"])

    def _refuse_weakening(self, name: str, quota_bytes: int | None, lone_pause: bool | None, timeout: float) -> None:
        try:
            before = self.get(name, timeout=timeout)
        except StateError as error:
            if error.code == "UNKNOWN_APP":
                return
            raise
        omitted = []
        if quota_bytes is None and before["quota_bytes"] < DEFAULT_QUOTA_BYTES:
            omitted.append(f"quota_bytes={before['quota_bytes']}")
        if lone_pause is None and before.get("lone_pause"):
            omitted.append("lone_pause=True")
        if omitted:
            problem = f"nothing was deployed, because {name} would lose these omitted terms: {', '.join(omitted)}"
            raise refusal("CHANGE_REFUSED", f"{problem}. Pass them, or their new values")

    def _run(self, op: str, name: str, timeout: float, /, **fields: object) -> AppSummary:
        return cast(AppSummary, run(self._session(), op, timeout, app=checked_name("app", name), **fields)["app"])
