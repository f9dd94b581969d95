"""Usage: `python caller.py sync|async|langgraph`. Does the same as caller.mjs."""

import asyncio
import json
import pickle
import sys
import time
from pathlib import Path
from urllib.request import Request, urlopen

from concordat_client import StateError, Swarm, read, read_key, require_approval
from concordat_client.approvals.options import ApprovalOptions

MODE = sys.argv[1]
AHEAD_SECONDS = int(Path("clock").read_text()) / 1000
time.time = lambda real=time.time: real() + AHEAD_SECONDS


def report(**fields):
    print(json.dumps(fields), flush=True)


def effect_of(call):
    """Returns the function that calls the bank. Its name is the default kind."""

    def post(value):
        with urlopen(Request(call["bankUrl"], value.encode(), {"authorization": f"Bearer {call['token']}"})) as response:
            return response.read().decode()

    def original(value: str):
        return post(value)

    def changed(value: str):
        return post(value.strip())

    async def async_original(value: str):
        return await asyncio.to_thread(post, value)

    async def async_changed(value: str):
        return await asyncio.to_thread(post, value.strip())

    def priced(value: str, cents: int):
        return post(value)

    async def async_priced(value: str, cents: int):
        return await asyncio.to_thread(post, value)

    versions = (async_original, async_changed) if MODE == "async" else (original, changed)
    effect = versions[call["code"] == "changed"]
    if "cents" in call:
        effect = async_priced if MODE == "async" else priced
    effect.__name__ = effect.__qualname__ = call["kind"]
    effect.__doc__ = "Calls the bank."
    return effect


def call_function(call, options):
    # Version 0.3.0 has no such option.
    if "repeat" in ApprovalOptions.__annotations__:
        options["repeat"] = bool(call.get("repeats"))
    arguments = [call[name] for name in ("value", "cents") if name in call]
    result = require_approval(**options)(effect_of(call))(*arguments)
    report(text=str(asyncio.run(result) if MODE == "async" else result))


def run_agent(call, options):
    # The other modes also run on a Python without LangGraph.
    from concordat_client import langgraph as adapter
    from langchain_core.messages import AIMessage
    from langgraph.checkpoint.memory import InMemorySaver
    from langgraph.graph import START, MessagesState, StateGraph
    from langgraph.prebuilt import ToolNode

    tools = [adapter.require_approval(effect_of(call), **{**options, "kind": call["kind"]})]
    saver = InMemorySaver()
    tables = saver.storage, saver.writes, saver.blobs
    graph = StateGraph(MessagesState).add_node(ToolNode(tools)).add_edge(START, "tools").compile(saver)
    config = {"configurable": {"thread_id": call["session"]}}
    if "saved" in call:
        for table, saved in zip(tables, pickle.loads(bytes.fromhex(call["saved"]))):
            table.update(saved)
        result = graph.get_state(config)
    else:
        tool_call = {"id": call["callId"], "name": call["kind"], "args": {"value": call["value"]}}
        result = graph.invoke({"messages": [("user", call["session"]), AIMessage("", tool_calls=[tool_call])]}, config)
        if "__interrupt__" in result:
            report(saved=pickle.dumps([dict(table) for table in tables]).hex())
    while adapter.wait_for_votes(result, tools):
        result = graph.invoke(None, config)
    report(text=result["messages"][-1].content, isForModel=True)


def perform(call):
    access = call["swarm"]
    options = {"store": call["store"], "cost": call.get("cost"), "wait": call["waitMs"] / 1000}
    if "key" in call:
        options.update(key=call["key"], kind=call["kind"])
    if "context" in access:
        swarm = Swarm(context=access["context"])
    else:
        swarm = Swarm(access["server"], genesis=read(access["genesisFile"]), key=read_key(access["keyFile"]))
    with swarm as client:
        options["swarm"] = access["folder"] if call.get("isLocal") else client
        try:
            (run_agent if MODE == "langgraph" else call_function)(call, options)
        except StateError as error:
            report(code=error.code, text=str(error))


for line in sys.stdin:
    perform(json.loads(line))
