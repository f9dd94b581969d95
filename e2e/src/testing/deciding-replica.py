"""Decides the values NAME/FIRST to NAME/END - 1 with the context in CONCORDAT_CONTEXT, and prints the last certificate.

Usage: python3 deciding-replica.py NAME FIRST END
"""

import json
import sys

from concordat_client import Swarm

name, first, end = sys.argv[1:]
with Swarm() as swarm:
    for index in range(int(first), int(end)):
        last = swarm.decide(f"{name}/{index}", metadata={"replica": name})
print(json.dumps(last["certificate"]))
