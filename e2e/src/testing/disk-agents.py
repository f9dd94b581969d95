"""Prints the outcome of each kind of write, with and without a key. Arguments: GENESIS_JSON SERVER..."""

from __future__ import annotations

import json
import sys
from collections.abc import Callable

from concordat_client import Swarm, SwarmError


def lock(swarm: Swarm) -> None:
    with swarm.state.lock("python"):
        pass


WRITES: list[Callable[[Swarm], object]] = [lambda swarm: swarm.decide(1), lambda swarm: swarm.state.put("p", "1"), lock]

for genesis in json.loads(sys.argv[1]), None:
    for write in WRITES:
        with Swarm(*sys.argv[2:], genesis=genesis, unverified=genesis is None) as client:
            try:
                write(client)
                print("done")
            except SwarmError as failed:
                print(failed)
