"""The base of tests that run on the local swarm of the working directory. Each test has its own kind and policy."""

import contextlib
import io
import json
import unittest
import uuid
from pathlib import Path

from concordat_client import Key, StateError, Swarm, read, read_key

LOCAL = Path(".concordat/local")


def client(key):
    servers = [node["url"] for node in read(LOCAL / "addresses.json")["nodes"]]
    return Swarm(*servers, genesis=read(LOCAL / "genesis.json"), key=key)


OPERATOR = client(read_key(LOCAL / "operator.json")).tickets
APPROVER = client(Key()).tickets
AGENT = client(Key())


class Scene(unittest.TestCase):
    def setUp(self):
        self.kind = f"kind_{uuid.uuid4().hex}"
        self.options = {"kind": self.kind, "swarm": AGENT, "store": "store", "wait": 0, "repeat": False}
        self.ran = []
        self.policy()
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.printed = stack.enter_context(contextlib.redirect_stderr(io.StringIO()))

    def policy(self, **terms):
        parties = {"requesters": "anybody", "executors": [AGENT.tickets.id], "approvers": [{"id": APPROVER.id}]}
        OPERATOR.set_policy({"name": self.kind, "kinds": [self.kind], "rule": 1, **parties, **terms})

    def tickets(self):
        return OPERATOR.list(kind=self.kind)["tickets"][::-1]

    def assert_states(self, *states):
        self.assertEqual(tuple(each["state"] for each in self.tickets()), states)

    def assert_fails(self, code, function, *arguments):
        with self.assertRaisesRegex(StateError, f"^{code}") as raised:
            function(*arguments)
        return raised.exception

    def approve(self):
        """Approves the newest ticket, and returns the arguments that the approver saw."""
        return json.loads(APPROVER.vote(self.tickets()[-1], True)["arguments"])
