"""Holds a lock until standard input ends, and prints "held" or "lost". Arguments: GENESIS TTL_SECONDS URL..."""

import sys

from concordat_client import Swarm, read

genesis, ttl, *urls = sys.argv[1:]
with Swarm(*urls, genesis=read(genesis)).state.lock(f"python-{ttl}", ttl=float(ttl)) as held:
    sys.stdin.read()
    print("lost" if held.lost.is_set() else "held")
