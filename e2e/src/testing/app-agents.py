"""Uses an application from Python: app-agents.py SCENE MANNER FOLDER SERVER. Prints its observations as JSON."""

import asyncio
import json
import sys

from concordat_client import AsyncSwarm, StateError, Swarm, read, read_key

scene, manner, folder, server = sys.argv[1:]
genesis = read(f"{folder}/genesis.json") if manner == "signed" else None
VALUES = [None, False, 0, "", "1", 1.5, {"b": ["\U0001f600\0"], "a": {"error": "CONFLICT"}}]


def failure(call, *args, **options):
    try:
        call(*args, **options)
    except StateError as error:
        return error.code
    return None


def blocking():
    with Swarm(server, genesis=genesis, unverified=genesis is None) as swarm:
        app = swarm.app("counter")
        before = app.queries.total()
        changes = app.watch()
        count = app.calls.add({"by": 2})
        change = next(changes)
        return {
            "added": [each - before for each in (count, change["value"], app.query("total"))],
            "key": change["key"],
            "is_caller": app.calls.who() == app.queries.who() == (swarm.state.id or None),
            "echoed": [
                json.dumps([*map(each.echo, VALUES)]) == json.dumps(VALUES) for each in (app.calls, app.queries)
            ],
            "failures": [failure(each) for each in (app.calls.refuse, app.queries.loop, app.queries.absent)],
            "names": [swarm.apps.list()[0]["name"], swarm.apps.get("counter")["name"]],
        }


async def concurrent():
    async with AsyncSwarm(server, genesis=genesis, unverified=genesis is None) as swarm:
        app = swarm.app((await swarm.apps.get("counter"))["name"])
        before = await app.queries.total()
        revision = (await swarm.state.get("a"))["revision"]
        counts = await asyncio.gather(*(app.calls.add({"by": 1}) for _ in range(3)))
        async for change in app.watch(after=revision):
            return [each - before for each in (*sorted(counts), change["value"])]


def operators():
    keys = [read_key(f"{folder}/operator{suffix}.json") for suffix in ("", "-2")]
    first, second = (Swarm(server, genesis=genesis, key=key) for key in keys)
    code = first.apps.get("counter")["code"]
    deployed = second.apps.deploy("shared", code, callers=[first.state.id], quota_bytes=1_000_000)
    for prefix in "abcde":
        first.app("shared").calls.fill(prefix)
    for each in (first, second):
        failure(lambda swarm: swarm.apps.deploy("shared", f"{code} ", callers=[], quota_bytes=1_000_000, lone_pause=True), each)
    return {
        "version": deployed["version"],
        "paused": first.apps.pause("shared")["status"],
        "rollbacks": [failure(each.apps.rollback, "shared") for each in (first, second, first)],
        "resumed": [failure(first.apps.resume, "shared"), second.apps.resume("shared")["status"]],
        "stranger": failure(second.app("shared").calls.who),
        "removals": [failure(each.apps.remove, "shared") for each in (first, second)],
        "left": [app["name"] for app in first.apps.list()],
    }


print(json.dumps({"blocking": blocking, "async": lambda: asyncio.run(concurrent()), "operators": operators}[scene]()))
