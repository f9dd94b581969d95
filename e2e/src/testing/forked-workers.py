"""Forks after creating the client, as preforking servers do. Usage: forked-workers.py SERVER GENESIS"""
import json, os, sys

from concordat_client import Swarm

swarm = Swarm(sys.argv[1], genesis=json.load(open(sys.argv[2])))
decided = [swarm.decide("first")["decided_value"]]
workers = []
for worker in range(3):
    process = os.fork()
    if process == 0:
        try:
            for number in range(3):
                swarm.decide([worker, number])
            os._exit(0)
        finally:
            os._exit(1)
    workers.append(process)
decided.append(swarm.decide("last")["decided_value"])
print(json.dumps({"ended": [os.waitpid(process, 0)[1] for process in workers], "decided": decided}))
