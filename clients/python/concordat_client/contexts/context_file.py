"""Reads and validates a context file."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, NamedTuple, TypeVar

from ..access import MemberAddress, checked_members
from ..addresses import address
from ..epochs import EpochPin, parse_pin
from ..errors import SwarmError, VerificationError, well_formed
from ..files import object_once
from ..git_ignore import keep_out_of_git
from ..key_permissions import MOUNT_ADVICE
from ..user_folders import expand_home

T = TypeVar("T")

FORMAT = "concordat.context.v1"
_CLIENT_SECRETS = ("key.json", "token", "nats.nk")
_OTHER_CLIENT_NAMES = r"(context|genesis)\.json|ca\.pem|member-.+\.pem|members|[0-9a-f]{16}\..+|\.lock"
CONTEXT_BYTES_MAX = 1024 * 1024
PATHS = ("genesis", "ca", "token_file", "key", "access_key", "operator_key", "nkey", "nats_ca", "nats_cert", "nats_key")
FIELDS = ("swarm_id", "servers", "members", "orchestrator", "memory_logger", "nats", "pin_epoch", *PATHS)


class Context(NamedTuple):
    """`paths` has the absolute path for each field that names a file. For a local swarm, `file` is its directory."""

    file: Path
    swarm_id: str
    paths: dict[str, Path]
    servers: Sequence[str]
    members: Sequence[MemberAddress] = ()
    pin: EpochPin | None = None
    is_local: bool = False

    @property
    def addresses(self) -> list[str]:
        return [*self.servers, *(each["url"] for each in self.members)]


def context_error(message: str, code: str = "INVALID_CONTEXT") -> SwarmError:
    return SwarmError(400, code, message)


def read_parsed(file: Path, what: str, parse: Callable[[Path], T]) -> T:
    """Calls `parse`, and converts its failure into a SwarmError that names the file."""
    try:
        with well_formed("its content"):
            return parse(file)
    except OSError as failed:
        advice = f". {MOUNT_ADVICE}" if isinstance(failed, PermissionError) else ""
        raise context_error(f"the {what} {file} cannot be read: {failed.strerror}{advice}") from None
    except VerificationError as failed:
        reason = failed.__cause__ if isinstance(failed.__cause__, ValueError) else failed
        raise context_error(f"the {what} {file} is invalid: {reason}") from None


def absolute_path(path: str, folder: Path) -> Path:
    """Also expands a leading `~`, because no shell does that in a JSON file or a systemd unit."""
    expanded = expand_home(path)
    if expanded is None:
        raise context_error(f"HOME is not set, so {path} cannot be found: use a full path")
    return Path(os.path.abspath(folder / expanded))


def _is_text(value: object) -> bool:
    return isinstance(value, str) and value != ""


def _check_fields(fields: Any, text: str) -> None:
    if not isinstance(fields, dict) or fields.get("format") != FORMAT:
        raise ValueError(f'"format" must be "{FORMAT}"')
    for name in (*fields, "swarm_id", "genesis"):
        # If it ignored a misspelt "ca" or "pin_epoch", the client would trust more than the user intends.
        if name not in ("format", *FIELDS):
            before = re.split(re.escape(json.dumps(name, ensure_ascii=False)) + r"\s*:", text)[0]
            line = before.count("\n") + 1
            raise ValueError(f"{json.dumps(name)} is not one of the fields {', '.join(FIELDS)} (line {line})")
        if name in ("servers", "members"):
            if not isinstance(fields[name], list):
                raise ValueError(f'"{name}" must be a list')
        elif not _is_text(fields.get(name)):
            raise ValueError(f'"{name}" must be a non-empty string')


def _address_in(field: str, text: object) -> str:
    try:
        return address(text if isinstance(text, str) else "")
    except ValueError:
        raise ValueError(f'it has an invalid address in "{field}": write one such as https://node-0:8002') from None


def _without_volume_version(folder: Path) -> Path:
    """The files of a Kubernetes volume are links through `..data` into a directory such as `..2027_01_01`.

    Each update deletes that directory, so a path that is read later must use the links.
    """
    for version in (folder, *folder.parents):
        if version.name.startswith("..") and (version.parent / "..data").exists():
            return version.parent / folder.relative_to(version)
    return folder


def _parse(file: Path) -> Context:
    with file.open("rb") as opened:
        data = opened.read(CONTEXT_BYTES_MAX + 1)
    if len(data) > CONTEXT_BYTES_MAX:
        raise ValueError(f"it exceeds the limit of {CONTEXT_BYTES_MAX} bytes")
    text = data.decode(json.detect_encoding(data))
    fields = json.loads(text, object_pairs_hook=object_once)
    _check_fields(fields, text)
    folder = _without_volume_version(file.resolve().parent)
    members = checked_members(fields.get("members", []))
    for member in (each for each in members if "ca" in each):
        if not _is_text(member["ca"]):
            raise ValueError('"ca" in "members" must be a non-empty string')
        member["ca"] = absolute_path(str(member["ca"]), folder)
    pin = parse_pin(fields.get("pin_epoch", ""))
    if pin is None and "pin_epoch" in fields:
        raise ValueError('"pin_epoch" must be EPOCH or EPOCH:TABLE_HASH')
    paths = {name: absolute_path(fields[name], folder) for name in PATHS if name in fields}
    # The directory may have been copied without its .gitignore, or be older than that file.
    if secrets := [name for name in _CLIENT_SECRETS if folder / name in paths.values()]:
        keep_out_of_git(folder, secrets, _OTHER_CLIENT_NAMES)
    servers = list(dict.fromkeys(_address_in("servers", each) for each in fields.get("servers", [])))
    return Context(file, fields["swarm_id"], paths, servers, members, pin)


def read_context_file(file: Path) -> Context:
    return read_parsed(file, "context", _parse)
