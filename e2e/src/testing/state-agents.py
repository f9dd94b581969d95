"""Runs a shared state scenario and prints the results. Arguments: SCENE signed|unsigned FOLDER SERVER..."""

import base64
import json
import multiprocessing
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from concordat_client import Key, StateError, Swarm, read, verify_key

scene, manner, folder, *servers = sys.argv[1:]
genesis = read(f"{folder}/genesis.json")
swarm = Swarm(*servers, genesis=genesis) if manner == "signed" else Swarm(*servers, unverified=True)
state, home = swarm.state, f"{scene}/{manner}/"
TEXT = '\0\b\t\n\x1f"\\/\x7f\x80\u00e9\u2028\u2029\ufeff\U0001f600'


def refusal(call, *given, **options):
    try:
        call(*given, **options)
    except StateError as error:
        return error
    raise AssertionError("it was not refused")


def keys():
    key, large = home + "\u00e9\u2028\U0001f600 +&", '"' * 65536
    created = state.create(key, TEXT)
    conflict = refusal(state.create, key, "again")
    updated = state.update(key, "second", created)
    state.put(home + "large", large)
    page = state.list(home, limit=1, keys_only=True)
    put, get = {"op": "put", "key": home + "t", "value": "1"}, {"op": "get", "key": home + "t"}
    txns = [state.txn([{"key": home + "t", "version": 0}], [put], [get]) for _ in range(2)]
    return {
        "conflict": [conflict.code, conflict.entry["value"] == TEXT, conflict.entry["revision"] == created],
        "stale": refusal(state.update, key, "third", created).code,
        "wrong": refusal(state.put, key, 7).code,
        "values": [state.get(key)["entry"]["value"], state.get(key, at_least=updated)["entry"]["value"]],
        "large": state.get(home + "large")["entry"]["value"] == large,
        "pages": [page["more"], len(state.list(home, after=page["entries"][0]["key"])["entries"])],
        "txns": [txns[0]["succeeded"], txns[1]["succeeded"], txns[1]["results"][0]["entry"]["value"]],
        "deleted": [state.delete(key, if_revision=updated)["deleted"], state.delete_prefix(home)["deleted"]],
        "absent": state.get(key)["entry"],
    }


def watch():
    state.put(home + "before", "")
    changes = state.watch(home)
    state.put(home + "a", TEXT)
    state.put("elsewhere", "")
    with state.lease(10) as lease:
        state.put(home + "b", "leased", lease=lease)
    told = [next(changes) for _ in range(3)]
    return {
        "changes": [f"{each['kind']} {each['key'][len(home) :]}" for each in told],
        "same": told[0]["value"] == TEXT,
    }


def locks():
    """Two threads increment a counter. Only the lock protects the counter: the writes are unconditional."""
    name, fences = home + "lock", []
    state.put(name, "0")

    def count(_):
        for _ in range(3):
            with state.lock(name) as held:
                fences.append(held.fence)
                value = str(int(state.get(name)["entry"]["value"]) + 1)
                state.txn([{"lock": name, "fence": held.fence}], [{"op": "put", "key": name, "value": value}])

    with ThreadPoolExecutor(2) as threads:
        list(threads.map(count, range(2)))
    with state.elect(name, "me") as held:
        refused = [refusal(state.lock, name, wait=wait).code for wait in (0, 0.3)]
        lock = state.holders(name)
        leader = lock["holders"] == [{"lease": held.lease, "owner": state.id, "value": "me", "fence": held.fence}]
    with state.semaphore(name, 2), state.semaphore(name, 2):
        refused.append(refusal(state.semaphore, name, 2, wait=0).code)
    total, rising = state.get(name)["entry"]["value"], fences == sorted(set(fences))
    return {"count": total, "rising": rising, "refused": refused, "leader": leader, "waiting": lock["waiting"]}


def proven():
    """Tests proven reads, with enough values for a tree of several pages."""
    revision = state.txn(then=[{"op": "put", "key": f"{home}{at}", "value": TEXT * 60} for at in range(16)])["revision"]
    found = [state.get(f"{home}{at}", read="proven", at_least=revision) for at in range(17)]
    return {
        "values": [each["entry"] for each in found[:16]] == [state.get(f"{home}{at}")["entry"] for at in range(16)],
        "absent": found[16]["entry"],
        "branches": len(found[0]["proof"]["pages"]) > 1,
        "offline": verify_key(genesis, found[0]["proof"], home + "0")["entry"]["value"] == TEXT * 60,
    }


def shared():
    """Two forked processes share one client key, and write under that client's private prefix."""
    own = Swarm(*servers, genesis=genesis, key=Key()).state
    own.put(f"~{own.id}/parent", "")

    def write(name):
        for at in range(5):
            own.create(f"~{own.id}/{name}{at}", "")

    children = [multiprocessing.get_context("fork").Process(target=write, args=name) for name in "ab"]
    for child in children:
        child.start()
    for child in children:
        child.join()
    return {
        "exits": [child.exitcode for child in children],
        "keys": len(own.list(f"~{own.id}/")["entries"]),
        "stranger": refusal(state.put, f"~{own.id}/parent", "").code,
    }


def operator():
    seed = base64.urlsafe_b64decode(read(f"{folder}/operator.json")["private_key"] + "==")
    own = Swarm(*servers, genesis=genesis, key=Key(seed)).state
    own.set_namespace(home, [own.id])
    refused = [refusal(state.put, home + "a", "").code, refusal(state.set_limits, keys=1).code]
    own.set_namespace(home, None)
    own.set_limits(value_bytes=3)
    full = refusal(state.put, home + "a", "four")
    return {
        "refused": refused,
        "full": [full.code, full.limit, full.max],
        "limit": own.set_limits(value_bytes=65536)["value_bytes"],
    }


def leases():
    """A killed holder's lock is released, while a live holder keeps its lock beyond the TTL."""
    context = multiprocessing.get_context("fork")
    reader, writer = context.Pipe(False)

    def hold():
        writer.send(state.lock(home + "killed", ttl=8).fence)
        threading.Event().wait()

    with state.lock(home + "kept", ttl=8) as kept:
        since = time.monotonic()
        child = context.Process(target=hold, daemon=True)
        child.start()
        writer.close()
        fence = reader.recv()
        child.kill()
        with state.lock(home + "killed", wait=60) as held:
            lost = kept.lost.wait(since + 9 - time.monotonic())
            return {"higher": held.fence > fence, "lost": lost, "held": state.holders(kept.name)["held"]}


SCENES = {each.__name__: each for each in (keys, watch, locks, proven, shared, operator, leases)}
print(json.dumps(SCENES[scene]()))
