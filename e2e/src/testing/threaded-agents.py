"""Threads share a client, and some send invalid proposals. Usage: threaded-agents.py GENESIS SERVER..."""
import json, sys
from concurrent.futures import ThreadPoolExecutor

from concordat_client import Swarm, SwarmError, read

swarm = Swarm(*sys.argv[2:], genesis=read(sys.argv[1]))
FAULTS = {20: {"metadata": "no object"}, 40: {"timeout": -1}, 60: {"timeout": 10**6}}
refused, envelopes = {}, set()


def decide(number):
    try:
        decided = swarm.decide(number, **FAULTS.get(number, {}))
    except SwarmError as failed:
        refused[number] = failed.code
        return
    told = swarm.decision(decided["proposal_id"])
    assert decided["decided_value"] == number and decided.keys() == told.keys()
    assert list(decided["certificate"]) == list(told["certificate"])
    envelopes.add(decided["certificate"]["envelope"])


def total_decisions():
    one = Swarm(sys.argv[2], genesis=swarm.genesis)
    one.decide("count")  # After this, the member has executed all earlier proposals.
    return one.call("get_history")["total_decisions"]


before = total_decisions()
with ThreadPoolExecutor(32) as pool:
    list(pool.map(decide, range(200)))
total = total_decisions() - before
print(json.dumps({"refused": refused, "total": total, "shared": len(envelopes) < 200 - len(refused)}))
