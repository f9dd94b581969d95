from __future__ import annotations

import contextlib
import io
import json
import os
import unittest
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

from concordat_client import AsyncSwarm, Key, Swarm, SwarmError, read
from concordat_client.approvals.approval_swarm import ApprovalSwarm
from concordat_client.approvals.local_swarm import ensure_key
from concordat_client.commands import main
from concordat_client.contexts.context_file import CONTEXT_BYTES_MAX, FORMAT
from concordat_client.contexts.resolver import resolve_context
from concordat_client.contexts.settings import Settings, _read_token, context_settings
from concordat_client.envelope import client_name

from .fakes import EPOCH, GENESIS, Member, golden
from .ticket_fakes import folder_of

SHARED = Path(__file__).resolve().parents[3] / "libs/sdk/client/src/contexts/resolver-cases.json"


@contextlib.contextmanager
def inside(root: Path, env: dict[str, str]) -> Iterator[None]:
    variables = {name: text.replace("ROOT", str(root)) for name, text in {"HOME": "ROOT/home", **env}.items()}
    with contextlib.ExitStack() as stack, mock.patch.dict(os.environ, variables, clear=True):
        stack.callback(os.chdir, Path.cwd())
        os.chdir(root)
        yield


def write(name: str, content: object) -> None:
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_text(content if isinstance(content, str) else json.dumps(content))


def resolved(selector: str | None) -> dict[str, object]:
    """Returns the resolver's result in the form of the shared cases, which have no key files."""
    context = resolve_context(selector)
    with mock.patch("concordat_client.contexts.settings.read_key", os.path.relpath):
        settings = context_settings(context, Settings())
    files: dict[object, str] = {file.read_text(): str(file) for file in Path().glob("*/*.pem")}
    return {
        **settings._asdict(),
        "ca": files.get(settings.ca),
        "members": [{**each, "ca": files.get(each.get("ca"))} for each in settings.members or ()],
        "local_folder": os.path.relpath(context.file) if context.is_local else None,
        "pin_epoch": settings.pin and settings.pin.epoch,
    }


class SharedCases(unittest.TestCase):
    def test_the_resolver_passes_the_cases_of_the_typescript_resolver(self) -> None:
        shared = read(SHARED)
        for case in shared["cases"]:
            with self.subTest(case["title"]), inside(folder_of(self), case.get("env", {})):
                files = {**shared["files"], **case.get("files", {})}
                fields = {**files["agent/context.json"], **case.get("fields", {})}
                files["agent/context.json"] = {name: each for name, each in fields.items() if each is not None}
                for name, content in files.items():
                    write(name, golden("genesis") if content == "GENESIS" else content)
                for name, target in case.get("links", {}).items():
                    Path(name).symlink_to(Path(target).absolute())
                if "error" in case:
                    with self.assertRaises(SwarmError) as raised:
                        resolved(case.get("context"))
                    self.assertIn(case["error"], raised.exception.message)
                else:
                    result = resolved(case.get("context"))
                    self.assertEqual({name: result[name] for name in case["expect"]}, case["expect"])


class EntryPoints(unittest.TestCase):
    def setUp(self) -> None:
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        stack.enter_context(inside(folder_of(self), {"CONCORDAT_CONTEXT": "./agent"}))
        self.printed = stack.enter_context(contextlib.redirect_stdout(io.StringIO()))
        self.member = Member(self)
        write("agent/genesis.json", GENESIS)
        self.agent = client_name(ensure_key(Path("agent/key.json").absolute()).public)
        self.save(key="key.json")

    def save(self, **fields: Any) -> None:
        swarm = {"format": FORMAT, "swarm_id": EPOCH.swarm_id.hex(), "genesis": "genesis.json"}
        write("agent/context.json", {**swarm, "members": [{"node_id": "alpha", "url": self.member.url}], **fields})

    def test_the_variable_selects_the_swarm_unless_the_program_names_one(self) -> None:
        for swarm in Swarm(), AsyncSwarm().blocking:
            self.assertEqual((swarm.servers, swarm.state.id), ([self.member.url], self.agent))
        self.assertIsNone(Swarm(self.member.url, unverified=True).key)

    def test_without_the_variable_only_a_running_local_swarm_is_selected(self) -> None:
        del os.environ["CONCORDAT_CONTEXT"]
        self.assertRaisesRegex(SwarmError, "no swarm is running", Swarm)
        write(".concordat/local/genesis.json", GENESIS)
        write(".concordat/local/addresses.json", {"nodes": [{"url": self.member.url}]})
        for swarm in Swarm(), AsyncSwarm().blocking:
            self.assertEqual((swarm.servers, swarm.genesis), ([self.member.url], GENESIS))

    def test_a_client_needs_either_a_genesis_or_unverified(self) -> None:
        url = self.member.url
        cases: list[tuple[list[str], dict[str, Any], str]] = [
            ([url], {}, "genesis: is missing.*`unverified=True`"),
            ([url], {"genesis": None, "unverified": False}, "genesis: is missing"),
            ([url], {"genesis": {}}, "genesis: must be the content"),
            ([url], {"unverified": "false"}, "unverified: must be"),
            ([url], {"genesis": GENESIS, "unverified": True}, "unverified: cannot be combined"),
            ([url], {"key": Key(), "unverified": True}, "key: requires the genesis"),
            ([], {"context": "./agent", "unverified": True}, "unverified: requires an address"),
            ([], {"unverified": True}, "unverified: requires an address"),
            ([], {"genesis": GENESIS}, "genesis: requires an address"),
        ]
        for servers, options, error in cases:
            for client in Swarm, AsyncSwarm:
                with self.subTest(error, client=client):
                    self.assertRaisesRegex(TypeError, error, client, *servers, **options)
        self.assertRaisesRegex(TypeError, "genesis: is missing", setattr, Swarm(url, genesis=GENESIS), "genesis", None)

    def test_the_key_of_the_context_proves_access_for_another_signing_key(self) -> None:
        self.assertNotIn(self.agent, Swarm(context=Path("agent"), key=Key()).decide(1)["proposal_id"])
        self.assertIn(self.agent, self.member.calls[0].bearer)

    def test_a_token_file_may_have_a_byte_order_mark(self) -> None:
        file = folder_of(self) / "token"
        for encoding in "utf-8", "utf-16-le", "utf-16-be":
            with self.subTest(encoding):
                file.write_bytes("\ufeffsecret\r\n".encode(encoding))
                self.assertEqual(_read_token(file), "secret")

    def test_a_context_file_has_a_size_limit(self) -> None:
        text = Path("agent/context.json").read_text()
        write("agent/context.json", text.ljust(CONTEXT_BYTES_MAX + 1))
        self.assertRaisesRegex(SwarmError, "exceeds the limit", Swarm)
        write("agent/context.json", text.ljust(CONTEXT_BYTES_MAX))
        self.assertEqual(Swarm().state.id, self.agent)

    def test_protected_functions_share_a_client_until_the_context_changes(self) -> None:
        first = ApprovalSwarm({})
        self.assertEqual(first.tickets.id, self.agent)
        self.assertIs(ApprovalSwarm({"context": "agent/context.json"}).pool, first.pool)
        self.save()
        generated = ApprovalSwarm({}).tickets.id
        (file,) = Path("home/.local/state/concordat").glob("*/approvals/functions/key.json")
        self.assertEqual(generated, client_name(ensure_key(file).public))

    def test_the_error_for_a_read_only_default_store_names_the_remedy(self) -> None:
        swarm = ApprovalSwarm({"context": "./agent"})
        with mock.patch("os.access", return_value=False), self.assertRaisesRegex(OSError, "not writable.*`store`"):
            swarm.run(mock.Mock(), mock.Mock())

    def test_the_commands_take_a_context_or_a_genesis(self) -> None:
        write("decision.json", Swarm(context="./agent").decide(7)["certificate"])
        for line in (
            "decide 7",
            f"decide {self.member.url} agent/genesis.json 7",
            "verify decision.json",
            "verify decision.json --context ./agent",
            "verify agent/genesis.json --pin-epoch 0 decision.json",
        ):
            main(line.split())
        self.assertEqual(self.printed.getvalue().count(": 7\n"), 5)
        self.save(pin_epoch="1")
        self.assertRaisesRegex(SystemExit, "not valid", main, ["verify", "decision.json"])
        self.assertRaisesRegex(SystemExit, "no context prod", main, ["decide", "7", "--context", "prod"])
