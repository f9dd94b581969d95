"""A replica for approval-replicas.spec.ts. Each input line is one call, and the output line `paid` is its effect."""

import json
import os
import sys
import threading
import time
import uuid

import psycopg_pool
from concordat_client import StateError, Swarm, postgres_store, read, read_key, require_approval

plan = json.loads(sys.argv[1])
folder = plan["folder"]
store = postgres_store(psycopg_pool.ConnectionPool(plan["place"], min_size=2, open=True))
swarm = Swarm(*plan["servers"], genesis=read(f"{folder}/genesis.json"), key=read_key(f"{folder}/payer.json"))


def say(**event):
    os.write(1, f"{json.dumps(event)}\n".encode())


def pay_out(customer, invoice):
    payment = {"action": f"{customer}/{invoice}", "receipt": str(uuid.uuid4())}
    say(event="began", **payment)
    time.sleep(0.04)
    say(event="paid", **payment)
    time.sleep(0.04)
    say(event="ended", **payment)
    return payment["receipt"]


def call(action, args, options):
    try:
        pay = require_approval(**options, swarm=swarm, store=store, wait=1)(pay_out)
        say(event="returned", action=action, receipt=pay(**args))
    except StateError as error:
        say(event="threw", action=action, code=error.code, ticket=error.ticket and error.ticket["id"])
    except Exception as error:
        say(event="threw", action=action, code=repr(error))


for line in sys.stdin:
    threading.Thread(target=call, kwargs=json.loads(line), daemon=True).start()
os._exit(0)
