"""A ticket executor for ticket-databases.spec.ts. Each input line asks it to execute one ticket."""

import contextlib
import json
import os
import sqlite3
import sys
import threading
import time

from concordat_client import Swarm, file_store, with_ticket, postgres_store, read, read_key, sqlite_store, transaction_store

plan = json.loads(sys.argv[1])
driver, place, folder = plan["driver"], plan["place"], plan["folder"]


class UpsertTable:
    """A user-defined ticket table that opens a connection for each transaction."""

    id = "bank"

    def transaction(self):
        return psycopg.connect(place)

    def get(self, connection, key):
        row = connection.execute("SELECT value FROM own_tickets WHERE key = %s", [key]).fetchone()
        return row and row[0]

    def put(self, connection, key, value):
        upsert = "INSERT INTO own_tickets VALUES (%s, %s) ON CONFLICT (key) DO UPDATE SET value = excluded.value"
        connection.execute(upsert, [key, value])


if driver.startswith("psycopg2"):
    import psycopg2.extras
    import psycopg2.pool
elif driver.startswith("psycopg"):
    import psycopg.rows
    import psycopg_pool

STORES = {
    "files": lambda: file_store(place),
    "sqlite3": lambda: sqlite_store(sqlite3.connect(place, check_same_thread=False)),
    "psycopg pool": lambda: postgres_store(psycopg_pool.ConnectionPool(place, open=True)),
    "psycopg pool of one": lambda: postgres_store(psycopg_pool.ConnectionPool(place, min_size=1, open=True)),
    "psycopg": lambda: postgres_store(psycopg.connect(place, autocommit=True, row_factory=psycopg.rows.dict_row)),
    "psycopg table": lambda: transaction_store(UpsertTable()),
    "psycopg2 pool": lambda: postgres_store(psycopg2.pool.ThreadedConnectionPool(1, 2, place)),
    "psycopg2": lambda: postgres_store(psycopg2.connect(place)),
}


def say(**answer):
    os.write(1, f"{json.dumps(answer)}\n".encode())


def run(connection, statements, via=None):
    if via == "another connection":
        with contextlib.closing(sys.modules[driver.split()[0]].connect(place)) as other:
            other.autocommit = True
            return run(other, statements)
    if via == "savepoint":
        try:
            return run(connection, ["SAVEPOINT own", *statements])
        except Exception as error:
            run(connection, ["ROLLBACK TO own"])
            raise RuntimeError("wrapped") from error
    for sql in statements:
        # The store must not depend on the factories that an effect sets.
        if driver.startswith("psycopg2"):
            connection.cursor_factory = psycopg2.extras.RealDictCursor
        elif driver.startswith("psycopg pool"):
            connection.row_factory = lambda _: lambda _: None
        with contextlib.closing(connection.cursor()) as cursor:
            cursor.execute(sql)


def execute(ticket, invoice, statements, hangs=False, hangsUntil="", via=None, withoutTransaction=False, waitMs=30_000):
    @with_ticket(swarm, kind="transfer", store=store.without_transaction if withoutTransaction else store)
    def pay(_, context):
        run(context.transaction, statements, via)
        if hangs:
            say(ticket=ticket, hanging=True)
        while hangs and not os.path.exists(hangsUntil):
            time.sleep(0.05)
        return invoice

    try:
        answer = pay(ticket, {"invoice": invoice}, wait=waitMs / 1000)
        say(ticket=ticket, result=answer["result"], repeated=answer["repeated"])
    except Exception as error:
        say(ticket=ticket, code=getattr(error, "code", repr(error)))


swarm = Swarm(*plan["servers"], genesis=read(f"{folder}/genesis.json"), key=read_key(f"{folder}/payer.json"))
store = STORES[driver]()
say(ready=True)
for line in sys.stdin:
    threading.Thread(target=execute, kwargs=json.loads(line), daemon=True).start()
os._exit(0)
