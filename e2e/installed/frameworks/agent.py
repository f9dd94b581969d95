"""Usage: `python agent.py sync|async`. Does the same as agent.mjs, with LangGraph for Python."""

import asyncio
import json
import pickle
import sys
from pathlib import Path
from typing import Annotated

from concordat_client import StateError, Swarm, read, read_key
from concordat_client.langgraph import async_wait_for_votes, require_approval, wait_for_votes
from langchain_core.messages import AIMessage, ToolMessage
from langchain_core.tools import tool
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.prebuilt import InjectedState, ToolNode, ToolRuntime, tools_condition
from langgraph.types import Command

IS_ASYNC = sys.argv[1] == "async"
CONFIG = {"configurable": {"thread_id": "thread"}}
INPUTS = {"start": {"messages": [("user", "Pay.")]}, "approve": Command(resume=True)}
reach = read("swarm.json")
swarm = Swarm(*reach["servers"], genesis=reach["genesis"], key=read_key("agent.json"))


def create_tool(step):
    def pay(invoice: int, runtime: ToolRuntime, cents: int = 1999):
        """Pays an invoice."""
        with open(f"{step['kind']}.paid", "a") as paid:
            print(invoice, file=paid)
        if invoice == 500:
            raise OSError("the bank did not respond")
        if invoice == 300:
            return Command(update={"messages": [ToolMessage("paid 300", tool_call_id=runtime.tool_call_id)]})
        return f"paid {invoice}"

    @tool("pay")
    async def async_pay(invoice: int, runtime: ToolRuntime, state: Annotated[dict, InjectedState], cents: int = 1999):
        """Pays an invoice."""
        assert state["messages"]
        return pay(invoice, runtime, cents)

    key = (lambda invoice, cents: f"invoice-{invoice}") if step.get("isKeyed") else None
    select = (lambda output: output.split()[0]) if step.get("storesFirstWord") else None
    protect = require_approval(
        kind=step["kind"], swarm=swarm, store="store", key=key, cost=lambda cents, **_: cents, stored_result=select
    )
    return protect(async_pay if IS_ASYNC else pay)


def create_graph(turns, tools, checkpointer, told):
    def model(state):
        results = [each.content for each in state["messages"] if each.type == "tool"]
        turn = [*turns, []][sum(each.type == "ai" for each in state["messages"])]
        if not turn:
            told.extend(results)
        calls = [{"id": f"call-{at}", "name": "pay", "args": args} for at, args in enumerate(turn, len(results))]
        return {"messages": [AIMessage("", tool_calls=calls)]}

    graph = StateGraph(MessagesState).add_node(model).add_node(ToolNode(tools))
    graph.add_edge(START, "model").add_conditional_edges("model", tools_condition).add_edge("tools", "model")
    return graph.compile(checkpointer)


def run(graph, tools, action, wait):
    result = graph.get_state(CONFIG) if action == "resume" else graph.invoke(INPUTS[action], CONFIG)
    while action == "resume" and wait_for_votes(result, tools, wait=wait):
        result = graph.invoke(None, CONFIG)


async def async_run(graph, tools, action, wait):
    result = await (graph.aget_state(CONFIG) if action == "resume" else graph.ainvoke(INPUTS[action], CONFIG))
    while action == "resume" and await async_wait_for_votes(result, tools, wait=wait):
        result = await graph.ainvoke(None, CONFIG)


def perform(step):
    file = Path(f"{step['kind']}.state")
    saver = InMemorySaver()
    tables = saver.storage, saver.writes, saver.blobs
    for table, saved in zip(tables, pickle.loads(file.read_bytes()) if file.exists() else ()):
        table.update(saved)
    told = []
    tools = [create_tool(step)]
    graph = create_graph(step["turns"], tools, None if step.get("cannotPause") else saver, told)
    wait = step["waitMs"] / 1000 if "waitMs" in step else None
    try:
        if IS_ASYNC:
            asyncio.run(async_run(graph, tools, step["action"], wait))
        else:
            run(graph, tools, step["action"], wait)
    except StateError as error:
        return {"error": error.code}
    file.write_bytes(pickle.dumps([dict(table) for table in tables]))
    return {"told": told} if told else {"isPaused": True}


for line in sys.stdin:
    print(json.dumps(perform(json.loads(line))), flush=True)
