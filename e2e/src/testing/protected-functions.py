"""Runs a scenario with `require_approval` on the local swarm of the working directory, and prints the results."""

import asyncio
import json
import signal
import sys
from pathlib import Path

from concordat_client import AsyncSwarm, StateError, read, read_key, require_approval
from concordat_client.pools import THREADS_MAX

# A process that a shell started in the background inherits an ignored SIGINT.
signal.signal(signal.SIGINT, signal.default_int_handler)
LOCAL = Path(".concordat/local")


def client(key_file):
    servers = [node["url"] for node in read(LOCAL / "addresses.json")["nodes"]]
    return AsyncSwarm(*servers, genesis=read(LOCAL / "genesis.json"), key=read_key(key_file))


@require_approval(repeat=False)
async def refund(order, hangs=False):
    with open(f"refunds-{order}", "a") as refunds:
        refunds.write("x")
    if hangs:
        print("in the effect", file=sys.stderr, flush=True)
        await asyncio.Future()
    return f"refunded {order}"


def review(ticket):
    is_small = ticket["cost_max"] < 5000
    client("config/concordat/client-ed25519.json").blocking.tickets.vote(ticket, is_small, reason="limit: 50.00")


class Shop:
    currency = "EUR"

    @require_approval(key="order-1", cost=lambda self, cents: cents, on_waiting=review)
    def charge(self, cents):
        return f"{cents} {self.currency}"


def outcome(function, *arguments):
    try:
        return function(*arguments)
    except StateError as error:
        return str(error)


def corrected():
    return [outcome(Shop().charge, cents) for cents in (9000, 9000, 19.99, 1999, 1999, 2000)]


def unlisted():
    stranger = client(LOCAL / "operator.json")
    options = {"kind": "taken"}, {"kind": "absent", "swarm": stranger, "store": "store"}
    return [outcome(asyncio.run, refund.with_options(wait=0, **each)(9)) for each in options]


async def nested():
    """More effects than a pool has threads run at once. Each takes a lock, and calls another protected function."""
    count = THREADS_MAX + 1
    running = []
    all_running = asyncio.Event()
    async with client(LOCAL / "operator.json") as swarm:
        terms = {"requesters": "anybody", "rule": 0, "executors": [swarm.tickets.id]}
        await swarm.tickets.set_policy({"name": "nested", "kinds": ["outer", "inner"], **terms})

        @require_approval(swarm=swarm, store="store", repeat=False)
        async def inner(number):
            return (await swarm.decide(number))["decided_value"]

        @require_approval(swarm=swarm, store="store", repeat=False)
        async def outer(number):
            running.append(number)
            if len(running) == count:
                all_running.set()
            await all_running.wait()
            async with swarm.state.semaphore("nested", 8, ttl=60):
                return await inner(number)

        return await asyncio.gather(*map(outer, range(count))) == list(range(count))


async def busy():
    """A second call for an exclusive resource fails with `wait=0`, and otherwise runs after the first."""
    swarm = client(LOCAL / "operator.json")
    terms = {"requesters": "anybody", "rule": 0, "executors": [swarm.tickets.id], "exclusive": True}
    await swarm.tickets.set_policy({"name": "deploy", "kinds": ["deploy"], **terms})
    later = []

    @require_approval(swarm=swarm, store="store", repeat=False, resource="production")
    async def deploy(version):
        if version > 1:
            return version
        later.append(asyncio.create_task(deploy(2)))
        await deploy.request(2)
        try:
            await deploy.with_options(wait=0)(2)
        except StateError as error:
            return error.code

    return [await deploy(1), await later[0]]


async def awaited(scene):
    # With any handler, every signal wakes the loop. Otherwise, asyncio misses a SIGINT that arrives just before it sleeps.
    asyncio.get_running_loop().add_signal_handler(signal.SIGUSR1, lambda: None)
    return await scene


result = globals()[sys.argv[1]](*map(json.loads, sys.argv[2:]))
print(json.dumps(outcome(asyncio.run, awaited(result)) if asyncio.iscoroutine(result) else result))
