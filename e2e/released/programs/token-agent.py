"""A program written for 0.3.0. It runs in the directory of a grant, and prints a line per round until its input ends."""

import json
import select
import sys
from pathlib import Path

from concordat_client import StateError, Swarm, read

TIMEOUT = 55

with Swarm(*read("context.json")["servers"], genesis=read("genesis.json"), token=Path("token").read_text()) as swarm:
    while True:
        with swarm.state.lock("python", ttl=30, timeout=TIMEOUT):
            entry = swarm.state.get("python", timeout=TIMEOUT)["entry"]
            count = int(entry["value"]) + 1
            swarm.state.update("python", str(count), entry["revision"], timeout=TIMEOUT)
        failure = {}
        try:
            swarm.state.update("absent", "", 1, timeout=TIMEOUT)
        except StateError as error:
            failure = {"code": error.code, "message": error.message}
        print(json.dumps({"count": swarm.decide(count, timeout=TIMEOUT)["decided_value"], **failure}), flush=True)
        if select.select([sys.stdin], [], [], 0)[0]:
            break
