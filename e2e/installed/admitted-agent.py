"""The steps of python-parties.spec.ts. Each runs in a party's directory, and prints its result as JSON."""

import asyncio
import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from concordat_client import AsyncSwarm, Swarm, SwarmError, read_key, require_approval

TTL_SECONDS = 15


def until(condition):
    deadline = time.monotonic() + 120
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError("the condition never held")
        time.sleep(0.1)


def failure(call, *args, **options):
    try:
        call(*args, **options)
    except SwarmError as failed:
        return failed


def operate():
    """Approves the policy and the namespaces as this party's operator."""
    swarm = Swarm(key=read_key("operator.json"))
    agent, reviewer = (each["id"] for each in swarm.clients.get_many(["alpha/agent", "beta/reviewer"]))
    roles = {"requesters": [agent], "executors": [agent], "approvers": [{"id": reviewer}]}
    failures = [
        failure(swarm.tickets.set_policy, {"name": "pay", "kinds": ["pay", "refund", "mail"], "rule": 1, **roles}),
        failure(swarm.state.set_namespace, "news/", [reviewer], readers=[agent]),
        failure(swarm.state.set_namespace, "jobs/", [agent, reviewer]),
    ]
    return [each and each.code for each in failures]


def reviewer():
    return Swarm(context="../beta/reviewer")


def approvals():
    from concordat_client import langgraph

    ran = []

    def pay(invoice: int):
        """Pays an invoice."""
        ran.append(invoice)
        return f"paid {invoice}"

    async def refund(invoice):
        return pay(-invoice)

    def vote(tickets):
        for kind in "pay", "refund", "mail":
            until(lambda: tickets.list(kind=kind)["tickets"])
            tickets.vote(tickets.list(kind=kind)["tickets"][0], True)

    with ThreadPoolExecutor() as pool:
        pool.submit(vote, reviewer().tickets)
        results = [require_approval(pay, wait=120, repeat=False)(17) for _ in range(2)]
        results.append(asyncio.run(require_approval(refund, wait=120, repeat=False)(17)))
        results.append(langgraph.require_approval(pay, kind="mail", wait=120, repeat=False).invoke({"invoice": 18}))
    return {"results": results, "ran": ran}


async def keys():
    swarm = AsyncSwarm()
    own = f"~{swarm.state.id}/"
    other = reviewer().state
    start = other.put("private", "secret")
    other.put("news/today", "shared")
    await swarm.state.put(f"{own}a", "own")
    watch = swarm.state.watch(after=start - 1)
    full = failure(swarm.blocking.state.put, f"{own}b", "too many")
    (quota,) = (await swarm.clients.quotas(client=swarm.state.id))["quotas"]
    return {
        "watched": [(await watch.__anext__())["value"] for _ in range(2)],
        "listed": [each["value"] for each in (await swarm.state.list())["entries"]],
        "private": failure(swarm.blocking.state.get, "private").code,
        "proposal": failure(swarm.blocking.decide, 1).code,
        "full": [full.code, full.holder, full.limit],
        "quota": [quota["used"]["keys"], quota["max"]["keys"]],
        "roles": {each["name"]: each["role"] for each in reviewer().clients.list(party="alpha")},
    }


def hold():
    """Waits for a lock, and holds it for more than its ttl after the test has created the file `killed`."""
    other = reviewer().state
    with ThreadPoolExecutor() as pool, Swarm() as swarm:
        with other.lock("jobs/deploy", ttl=TTL_SECONDS):
            waiting = pool.submit(swarm.state.lock, "jobs/deploy", ttl=TTL_SECONDS, wait=120)
            until(lambda: waiting.done() or other.holders("jobs/deploy")["waiters"])
        lock = waiting.result()
        Path("held").touch()
        until(Path("killed").exists)
        is_lost = lock.lost.wait(1.5 * TTL_SECONDS)
        (holder,) = swarm.state.holders("jobs/deploy")["holders"]
        return {"lost": is_lost, "same_fence": holder["fence"] == lock.fence}


def revoked():
    """Waits for a vote without a time limit. No call may need its timeout to notice the revocation."""
    state = Swarm().state
    state.get("news/today")
    pay = require_approval(lambda: 1, kind="pay", key="late", on_waiting=lambda _: Path("waiting").touch())
    failures = [
        failure(pay),
        failure(state.put, "jobs/a", "1", timeout=3600),
        failure(state.lock, "jobs/a", timeout=3600),
        failure(Swarm().state.get, "news/today", timeout=3600),
    ]
    return [str(each) for each in failures]


result = globals()[sys.argv[1]]()
print(json.dumps(asyncio.run(result) if asyncio.iscoroutine(result) else result))
