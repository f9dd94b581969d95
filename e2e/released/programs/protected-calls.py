"""Makes calls that the releases' own tests do not cover, and prints the result of each as JSON.

Usage, beside a local swarm: python3 protected-calls.py CHECKOUT KIND
"""

import json
import sys
from dataclasses import dataclass

root, kind = sys.argv[1:]
sys.path.insert(0, f"{root}/clients/python")

from concordat_client import StateError, Swarm, read_key, require_approval

CONTEXT = ".concordat/local"
operator = Swarm(context=CONTEXT, key=read_key(f"{CONTEXT}/operator.json"))
swarm = Swarm(context=CONTEXT)
roles = {"requesters": [swarm.tickets.id], "executors": [swarm.tickets.id], "approvers": [{"id": operator.tickets.id}]}
operator.tickets.set_policy({"name": kind, "kinds": [kind], "rule": 1, **roles})


@dataclass
class Customer:
    session_id: str = ""
    passport: str = ""

    def describe(self):
        return self.passport


@dataclass
class Client:
    fetch: object


def approve(ticket):
    operator.tickets.vote(ticket, True)


def protect(effect, key, **options):
    return require_approval(**{"swarm": swarm, "kind": kind, "key": key, "store": kind, "on_waiting": approve, **options})(effect)


def stored(key, value):
    """Returns what a repeated call receives from the store."""
    call = protect(lambda: value, key)
    call()
    return call()


def renewed_token(key):
    def job(token, **options):
        return protect(lambda: f"paid with {token}", key, **options)()

    try:
        job("first", wait=0, on_waiting=lambda ticket: None)
    except StateError as error:
        approve(error.ticket)
    return [job("second"), job("third")]


def two_tenants(key):
    def job(tenant):
        return protect(lambda: f"paid for {tenant}", key)()

    return [job("a"), job("b")]


CALLS = {
    "a retry with a renewed token": renewed_token,
    "two tenants with one key": two_tenants,
    "a nested record with a session_id": lambda key: stored(key, {"by": Customer("s1", "X1")}),
    "plain data with a token and headers": lambda key: stored(key, {"token": "t", "status": 200, "headers": {"page": "2"}}),
    "a record with a function in a field": lambda key: stored(key, {"by": Client(approve)}),
    "an error": lambda key: stored(key, {"cause": ValueError("late")}),
}

results = {}
for name, call in CALLS.items():
    try:
        results[name] = repr(call(name.replace(" ", "-")))
    except Exception as error:
        results[name] = f"throws {getattr(error, 'code', type(error).__name__)}"
print(json.dumps(results))
