"""Runs a ticket scenario and prints the results. Arguments: SCENE JSON signed|unsigned FOLDER SERVER..."""

import json
import sys
from types import SimpleNamespace

from concordat_client import (
    StateError,
    Swarm,
    UnprovenError,
    file_store,
    with_ticket,
    read,
    read_key,
    sqlite_store,
    verify_grant,
    verify_receipt,
)
from concordat_client.tickets.arguments import arguments_text, action_digest

scene, given, manner, folder, *servers = sys.argv[1:]
genesis = read(f"{folder}/genesis.json")
agent = Swarm(*servers, genesis=genesis) if manner == "signed" else Swarm(*servers, unverified=True)


def party(name):
    return Swarm(*servers, genesis=genesis, key=read_key(f"{folder}/{name}.json"))


def refusal(call, *arguments, **options):
    try:
        call(*arguments, **options)
    except StateError as error:
        return [error.code, error.ticket and error.ticket["state"]]
    raise AssertionError("it was not refused")


def digests(salt):
    def of(text):
        try:
            return [arguments_text(json.loads(text)), action_digest("pay", "\u00e9\U0001f600", json.loads(text), salt)]
        except StateError as error:
            return error.code

    return [of(text) for text in read(f"{folder}/texts.json")["texts"]]


def ask(kind, text, **options):
    return agent.tickets.wait(agent.tickets.request(kind, "from-python", json.loads(text), **options))


def large(kind):
    """Requests a ticket with arguments of exactly 1 MiB, and reads them."""
    tickets = agent.tickets
    content = "".join(f'{line:05}"\\\U0001f600\u20ac\x01.' for line in range(45_590)) + "last"
    ticket = tickets.request(kind, "large", content)
    seen = {"bytes": ticket["arguments_bytes"], "repeated": tickets.request(kind, "large", content) == ticket}
    try:
        tickets.arguments_of({**ticket, "arguments": "{}"})
    except UnprovenError:
        seen["verified"] = True
    seen["read"] = json.loads(tickets.arguments_of(ticket["id"])) == content
    return {**seen, "larger": refusal(tickets.request, kind, "larger", content + ".")[0]}


def equal(kind):
    """Returns the keys that each search finds. The first ticket is started, and the second one waits."""
    tickets = agent.tickets
    payment = {"invoice": 17, "note": "first"}
    first, _ = (tickets.request(kind, key, payment) for key in ("started", "granted"))
    party("payer").tickets.start(first, kind, payment, store="disk")
    changed = {"kind": kind, "arguments": {**payment, "note": "second"}}
    searches = tickets.equal(first), tickets.equal(changed), tickets.equal(changed, ignore=["/note"])
    return [[ticket["key"] for ticket in each["tickets"]] for each in searches]


def rejections(kind):
    """Returns what a ticket shows after the approver has rejected the withdrawn ticket before it."""
    tickets = agent.tickets
    first = tickets.request(kind, "invoice", {"cents": 900_000})
    party("approver").tickets.vote(first, False, reason="fraud")
    tickets.revoke(first)
    found = tickets.rejections(tickets.request(kind, "invoice", {"cents": 900_000}, again=first))
    return [found["complete"], [[vote["state"], vote["action"], vote["reason"]] for vote in found["votes"]]]


def verify(kind, text, receipt):
    grant = {"executor": party("payer").tickets.id, "kind": kind, "arguments": json.loads(text)}
    return [verify_receipt(genesis, receipt), verify_grant(genesis, receipt, **grant)]


def execute(kind, ticket, text, store, halt_at=None, salt=None, resource=""):
    """Executes a ticket. At the point `halt_at`, prints "halted" and waits to be killed."""

    def reach(point):
        if point == halt_at:
            print("halted", flush=True)
            sys.stdin.read()
            sys.exit("it was not killed")

    kept = sqlite_store(store) if store.endswith(".db") else file_store(store)

    def once(grant, work):
        reach("after the start")
        ended = kept.once(grant, work)
        # The marker of the ticket's key passes through here before the effect does.
        if not grant.ticket.startswith("key-"):
            reach("before the finish")
        return ended

    watched = SimpleNamespace(id=kept.id, rolls_back=kept.rolls_back, once=once)

    @with_ticket(party("payer"), kind=kind, resource=resource, store=watched)
    def pay(payment, context):
        reach("before the effect")
        if context.transaction:
            context.transaction.execute("CREATE TABLE IF NOT EXISTS paid (ticket)")
            context.transaction.execute("INSERT INTO paid VALUES (?)", [ticket])
        else:
            with open(f"{store}.paid", "a") as paid:
                paid.write(f"{ticket}\n")
        reach("after the effect")
        return payment

    reach("before the start")
    try:
        return pay(ticket, json.loads(text), salt=salt)
    except StateError as error:
        return {"code": error.code}


def walk(kind):
    tickets, operator, approver, payer = (
        agent.tickets,
        *(party(each).tickets for each in ("operator", "approver", "payer")),
    )
    payment = {"invoice": 17, "amount": 90}
    changes = tickets.watch()
    operator.set_budget(kind, 1000, window=3600)
    terms = {"name": kind, "kinds": [kind], "requesters": "anybody", "budget": kind, "rule": 1}
    policy = operator.set_policy({**terms, "approvers": [{"id": approver.id}], "executors": [payer.id]})
    asked = tickets.request(kind, "17", payment, resource="bank", purpose="rent", cost_max=100, life=60)
    seen = {"life_ms": asked["expires_at"] - asked["asked_at"], "unheard": tickets.wait(asked, wait=0.05)["state"]}
    seen["waiting"] = tickets.list(state="asked", kind=kind, party=approver.id)["tickets"] == [asked]
    refused = [refusal(tickets.request, kind, "17", {}), refusal(tickets.vote, asked, True)[0]]
    refused += [refusal(tickets.request, "other", "17", {}), refusal(tickets.get, 999_999), refusal(tickets.halt, "all")]
    approver.vote(asked, True, reason="it is due")
    operator.halt("kind", kind, reason="an audit")
    seen["halts"] = [[each["name"], each["reason"]] for each in tickets.halts()]
    refused.append(refusal(payer.start, asked, kind, payment, resource="bank", store="s"))
    seen["resumed"] = [operator.resume("kind", kind), operator.resume("kind", kind)]
    payer.start(asked, kind, payment, resource="bank", store="s", cost=90)
    payer.finish(asked, "done", cost=90, result="1")
    seen["waits"] = [tickets.wait(asked)["state"], tickets.wait(asked["id"], until=["unsure"])["state"]]
    seen["receipt"] = verify_receipt(genesis, tickets.receipt(asked["id"])) == tickets.find(kind, "17")
    revoked = tickets.revoke(tickets.request(kind, "18", None, cost_max=0), reason="a mistake")
    seen["again"] = [tickets.request(kind, "18", None, cost_max=0, again=again)["state"] for again in (None, revoked)]
    seen["absent"] = tickets.find(kind, "19")
    seen["policy"] = policy == operator.set_policy(policy) == tickets.policy(kind, version=1) in tickets.policies()
    seen["budget"] = [[each["spent"], each["window_ms"]] for each in tickets.budgets() if each["name"] == kind]
    told = [next(changes) for _ in range(8)]
    return {**seen, "refused": refused, "changes": [each.get("name") or each["ticket"]["state"] for each in told]}


def adapters():
    """Returns the tool's responses: before the vote, after it, on a repeated call, and for another amount."""

    def tool(name):
        return lambda function: SimpleNamespace(name=name, func=function, cache_function=lambda *_: True)

    sys.modules["crewai.tools"] = SimpleNamespace(tool=tool)
    sys.modules["langgraph.prebuilt"] = SimpleNamespace(ToolNode=lambda tools: {each.__name__: each for each in tools})
    from ticket_tools import crewai_tool, langgraph_node, pay_with_ticket

    paid, told = [], []
    executor = with_ticket(party("payer"), kind="pay", store=file_store(f"{folder}/adapters"))(
        lambda payment, _: paid.append(payment) or "transfer"
    )
    pay = pay_with_ticket(agent, lambda ticket, payment: executor(ticket, payment)["result"], wait=0.05)
    crew = crewai_tool(pay)
    for invoice, call in (17, crew.func), (18, langgraph_node(pay)["pay"]):
        early = call(invoice=invoice, amount=90)
        party("approver").tickets.vote(agent.tickets.find("pay", f"invoice-{invoice}"), True)
        told.append([early, *(call(invoice=invoice, amount=amount) for amount in (90, 90, 9000))])
    return {"paid": paid, "told": told, "cached": crew.cache_function({}, told[0][0])}


SCENES = {each.__name__: each for each in (digests, ask, large, equal, rejections, verify, execute, walk, adapters)}
print(json.dumps(SCENES[scene](**json.loads(given))))
