"""Tests which tool calls of LangGraph are the same action."""

import asyncio
import uuid
from datetime import datetime
from decimal import Decimal
from typing import Annotated

from concordat_client import EffectError
from concordat_client.langgraph import require_approval, wait_for_votes
from langchain_core.messages import AIMessage
from langchain_core.runnables import RunnableConfig
from langchain_core.tools import InjectedToolArg, tool
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.prebuilt import ToolNode
from pydantic import BaseModel, Field
from scene import Scene

RANDOM_ID = "call_9fKq2LmX7tRb41Zc"


class Order(BaseModel):
    amount: Decimal
    account: str
    token: str = Field("hunter2", exclude=True)
    id: uuid.UUID = Field(default_factory=uuid.uuid4, alias="orderId")


class OrderInput(BaseModel):
    order: Order
    at: datetime = Field(default_factory=datetime.now)


def thread(name, **fields):
    return {"configurable": {"thread_id": name, **fields}}


def graph_of(node, saver=None):
    return StateGraph(MessagesState).add_node("node", node).add_edge(START, "node").compile(saver)


def reply(result):
    return result["messages"][-1].content


class Tools(Scene):
    def protect(self, function, schema=None, **options):
        original = tool(self.kind, description="Acts.", args_schema=schema)(function)
        return require_approval(original, **{**self.options, **options})

    def export(self):
        def export(config: RunnableConfig):
            self.ran.append(config["configurable"].get("user_id"))
            return f"data of {self.ran[-1]}"

        return self.protect(export)

    def call(self, call_id="call_0", **arguments):
        return {"type": "tool_call", "id": call_id, "name": self.kind, "args": arguments}

    def test_a_generator_that_a_tool_returns_runs_under_its_ticket(self):
        def steps():
            self.ran.append(self.tickets()[-1]["state"])
            yield "paid"

        async def later():
            return steps()

        self.policy(rule=0)
        self.assertEqual(self.protect(lambda: steps()).invoke(self.call("call_1")).content, ["paid"])
        self.assertEqual(asyncio.run(self.protect(later).ainvoke(self.call("call_2"))).content, ["paid"])
        self.assertEqual(self.ran, ["started", "started"])

    def turn(self, call_id="call_0", **arguments):
        return {"messages": [AIMessage("", tool_calls=[self.call(call_id, **arguments)])]}

    def test_another_thread_with_the_same_call_id_gets_neither_the_approval_nor_the_result(self):
        graph = graph_of(ToolNode([self.export()]), InMemorySaver())
        configs = {user: thread(user, user_id=user) for user in ("ann", "bob")}
        for call_id in "call_0", RANDOM_ID:
            for config in configs.values():
                self.assertIn("__interrupt__", graph.invoke(self.turn(call_id), config))
                self.approve()
            for user, config in configs.items():
                self.assertEqual(reply(graph.invoke(None, config)), f"data of {user}")

    def test_the_option_conversation_replaces_the_rules_for_the_context(self):
        self.policy(rule=0)
        pay = self.protect(lambda: self.ran.append(1), conversation=lambda config: config["configurable"].get("shop"))
        for call_id in "call_0", RANDOM_ID:
            for nonce, shop in enumerate(["ann", "bob", "ann"]):
                pay.invoke(self.call(call_id), {"configurable": {"shop": shop, "nonce": nonce}})
        self.assertRaisesRegex(TypeError, "conversation: must be or return a string", pay.invoke, self.call())
        self.assertRaisesRegex(TypeError, "conversation: a `key`", self.protect, lambda: 1, conversation="a", key="b")
        self.assertEqual(len(self.ran), 4)

    def test_a_graph_pauses_and_resumes_with_the_option_conversation(self):
        tools = [self.protect(lambda: "paid", conversation="chat-1")]
        graph = graph_of(ToolNode(tools), InMemorySaver())
        paused = graph.invoke(self.turn(), thread("a"))
        self.approve()
        self.assertTrue(wait_for_votes(paused, tools))
        self.assertEqual(reply(graph.invoke(None, thread("a"))), "paid")
        self.assertIn("has already run", reply(graph.invoke(self.turn(), thread("b"))))

    def test_a_missing_private_member_of_langgraph_causes_one_warning(self):
        def node(_, config):
            del config["configurable"]["__pregel_scratchpad"]
            self.export().invoke(self.call(), config)

        self.policy(rule=0)
        graph_of(ToolNode([self.export()])).invoke(self.turn())
        self.assertNotIn("tested version", self.printed.getvalue())
        for _ in range(2):
            graph_of(node).invoke(self.turn())
        (warning,) = [line for line in self.printed.getvalue().splitlines() if "tested version" in line]
        self.assertRegex(warning, r"lacks `__pregel_scratchpad`.*langgraph \d")

    def test_another_tool_with_the_same_key_gets_the_stored_result(self):
        def protect_for(token):
            return self.protect(lambda: token, key="invoice-17")

        self.policy(rule=0)
        self.assertEqual([protect_for(token).invoke({}) for token in ("old", "new", "newer")], ["old"] * 3)

    def test_a_later_turn_with_the_same_call_id_runs_but_a_fork_does_not(self):
        self.policy(rule=0)
        graph = graph_of(ToolNode([self.export()]), InMemorySaver())
        for _ in range(2):
            graph.invoke(self.turn(), thread("a"))
        before = next(each for each in graph.get_state_history(thread("a")) if each.next == ("node",))
        fork = graph.update_state(before.config, {"messages": []}, as_node=START)
        self.assertIn("has already run", reply(graph.invoke(None, fork)))
        self.assert_states("done", "done")

    def test_outside_a_graph_the_config_and_injected_arguments_tell_users_apart(self):
        def balance(year: int, user: Annotated[str, InjectedToolArg]):
            self.ran.append(user)

        self.policy(rule=0)
        for number, user in enumerate(["ann", "bob", "ann"]):
            self.export().invoke(self.call(), {"configurable": {"user_id": user, "request_id": number}})
            self.protect(balance).invoke(self.call(year=2026, user=user))
        self.assertEqual(self.ran, ["ann", "ann", "bob", "bob"])

    def test_a_resumed_tool_runs_with_the_generated_values_that_the_approver_saw(self):
        for key in None, "order-1", lambda order, at: order["orderId"]:
            tools = [self.protect(lambda order, at: self.ran.append((order, at)), OrderInput, key=key)]
            graph = graph_of(ToolNode(tools), InMemorySaver())
            paused = graph.invoke(self.turn(order={"amount": "1.50", "account": "bob"}), thread("a"))
            seen = self.approve()
            self.assertTrue(wait_for_votes(paused, tools))
            asyncio.run(graph.ainvoke(None, thread("a")))
            self.assertEqual(self.ran.pop(), (Order(**seen["order"]), datetime.fromisoformat(seen["at"])))
        self.assert_states("done", "done", "done")

    def test_an_input_that_sets_an_excluded_field_is_refused(self):
        call = self.call(order={"amount": "1.50", "account": "bob", "token": "other"})
        pay = self.protect(lambda order, at: None, OrderInput)
        self.assert_fails("INVALID_FIELD.*excluded field token", pay.invoke, call)
        self.assert_states()

    def test_a_call_without_an_id_needs_key_or_repeat_also_in_a_node(self):
        switch = self.protect(lambda value: value, repeat=None)
        for call in switch.invoke, lambda given: graph_of(lambda _: switch.invoke(given)).invoke({"messages": []}):
            self.assertRaisesRegex(TypeError, "needs the option `key` or `repeat`", call, {"value": "on"})

    def test_another_tool_with_the_same_name_does_not_use_the_approval(self):
        archive = self.protect(lambda: "archived", kind=None)
        erase = self.protect(lambda: "erased", kind=None)
        for call in self.call(), self.call(RANDOM_ID):
            self.assertRegex(archive.invoke(call).content, "^STILL_WAITING")
            self.approve()
            self.assertRegex(erase.invoke(call).content, "^KEY_REUSED")
            self.assertEqual(archive.invoke(call).content, "archived")

    def test_a_paused_subgraph_keeps_its_ticket_after_its_tool_and_context_have_changed(self):
        saver = InMemorySaver()
        old = graph_of(graph_of(ToolNode([self.protect(lambda: "old", kind=None)])), saver)
        new = graph_of(graph_of(ToolNode([self.protect(lambda: "new", kind=None)])), saver)
        for name, resume in ("a", new.invoke), ("b", lambda *given: asyncio.run(new.ainvoke(*given))):
            old.invoke(self.turn(RANDOM_ID), thread(name, user_id="ann"))
            self.approve()
            self.assertEqual(reply(resume(None, thread(name))), "new")

    def test_a_node_that_resumes_without_its_context_does_not_repeat_a_finished_call(self):
        pay = self.protect(lambda invoice: self.ran.append(invoice))

        def node(_):
            for invoice in 1, 2:
                pay.invoke(self.call(RANDOM_ID, invoice=invoice))

        graph = graph_of(node, InMemorySaver())
        graph.invoke({"messages": []}, thread("a", user_id="ann"))
        for _ in range(2):
            self.approve()
            graph.invoke(None, thread("a"))
        self.assert_states("done", "done")

    def test_customers_and_logins_with_the_same_cached_call_id_get_their_own_tickets(self):
        self.policy(rule=0)
        for name in "ann", "bob", "ann":
            for fields in {"customer_id": name}, {"session": {"user": {"id": name}}}:
                self.export().invoke(self.call(RANDOM_ID), {"configurable": fields})
        self.assertEqual(len(self.ran), 4)

    def test_a_replayed_node_requests_no_new_ticket_for_a_call_that_had_no_effect(self):
        def closed(invoice: int):
            raise EffectError("no_effect", "the bank is closed")

        def node(_):
            return {"messages": [self.protect(closed).invoke(self.call(invoice=each)) for each in range(3)]}

        graph = graph_of(node, InMemorySaver())
        graph.invoke({"messages": []}, thread("a"))
        for _ in range(3):
            self.approve()
            result = graph.invoke(None, thread("a"))
        self.assertEqual([each.content.count("NO_EFFECT") for each in result["messages"]], [1, 1, 1])
        self.assert_states("no_effect", "no_effect", "no_effect")

    def test_deliberate_repeats_in_a_node_run_once_each_although_the_node_is_replayed(self):
        switch = self.protect(lambda value: self.ran.append(value), repeat=True)

        def node(_):
            for value in "on", "off", "on":
                switch.invoke({"value": value})

        graph = graph_of(node, InMemorySaver())
        graph.invoke({"messages": []}, thread("a"))
        for _ in range(3):
            self.approve()
            graph.invoke(None, thread("a"))
        self.assertEqual(self.ran, ["on", "off", "on"])
