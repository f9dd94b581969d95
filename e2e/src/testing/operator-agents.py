"""Operators that use the Python client: operator-agents.py SCENE FOLDER SERVER. Prints its observations as JSON."""

import json
import sys

from concordat_client import StateError, Swarm, read, read_key, sign_approval

scene, folder, server = sys.argv[1:]
genesis = read(f"{folder}/genesis.json")
keys = [read_key(f"{folder}/operator{suffix}.json") for suffix in ("", "-2", "-3")]
first, second = (Swarm(server, genesis=genesis, key=key) for key in keys[:2])
stranger = Swarm(server, genesis=genesis)


def failure(call, *args, **options):
    try:
        call(*args, **options)
    except StateError as error:
        return {"code": error.code, "message": error.message, "progress": error.progress}
    return None


def put(key, value):
    return {"kind": "state", "request": {"op": "put", "key": key, "value": value}}


def same_call():
    applied = stranger.changes.watch()
    return {
        "first": failure(first.tickets.set_budget, "daily", 10),
        "again": failure(first.tickets.set_budget, "daily", 10),
        "stranger": failure(stranger.tickets.set_budget, "daily", 10),
        "before": stranger.tickets.budgets(),
        "unsigned": Swarm(server, unverified=True).changes.list(),
        "second": second.tickets.set_budget("daily", 10),
        "watched": next(applied),
    }


def after_typescript():
    terms = {"name": "payments", "kinds": ["pay"], "requesters": "anybody", "executors": [first.tickets.id]}
    policy = second.tickets.set_policy({**terms, "approvers": [{"id": first.tickets.id, "name": "Zoë"}], "rule": 1})
    return [policy, second.tickets.set_budget("hourly", 5, window=3600)]


def offline():
    change = put("motto", "\U0001f600")
    approval = sign_approval(genesis, stranger.changes.prepare(change, life=30 * 86400), keys[2])
    change_id = first.changes.approve(change)["id"]
    return {
        "withdrawn": [first.changes.withdraw(change_id) for _ in range(2)],
        "submitted": stranger.changes.submit(approval),
        "second": second.changes.approve(change),
        "found": stranger.changes.get(change_id),
        "replayed": failure(stranger.changes.submit, approval),
        "value": stranger.state.get("motto")["entry"]["value"],
    }


def refused():
    return [
        failure(first.changes.approve, {"kind": "operators", "threshold": 4})["code"],
        failure(stranger.changes.approve, put("a", "b"))["code"],
        failure(first.changes.approve, {"kind": "unknown"}, timeout=10)["code"],
        failure(first.changes.approve, put("a", "b"), life=30 * 86400 + 1)["code"],
        failure(first.changes.get, "abc")["code"],
    ]


def many():
    for index in range(12):
        first.changes.approve(put(f"large/{index}", "x" * 30_000))
    return {"paged": first.call("list_changes")["more"], "count": len(first.changes.list()["changes"])}


print(json.dumps(globals()[scene]()))
