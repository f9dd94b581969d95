"""Tests what is stored of the real results of HTTP libraries and of LangChain tools."""

import asyncio
from dataclasses import dataclass
from pathlib import Path

import httpx
import requests
from concordat_client import langgraph, read, require_approval
from langchain_core.tools import tool
from scene import LOCAL, Scene

TOKEN = "hunter2"


@dataclass
class Exchange:
    status: int
    headers: object


STORED = [None, Exchange(200, None), {"headers": None}]


def returning(value):
    return lambda: value


class Results(Scene):
    def setUp(self):
        super().setUp()
        self.policy(rule=0)
        self.options["cost"] = 0

    def tearDown(self):
        self.assertNotIn(TOKEN, "".join(each.read_text() for each in Path("store").rglob("*") if each.is_file()))

    def test_no_headers_of_requests_or_httpx_are_stored(self):
        url = read(LOCAL / "addresses.json")["nodes"][0]["url"]

        @require_approval(**self.options)
        def fetch(library):
            response = {"requests": requests, "httpx": httpx}[library].get(url, headers={"x-any-name": TOKEN})
            return [response, Exchange(200, response.request.headers), {"headers": response.headers}]

        for library in "requests", "httpx":
            self.assertEqual(fetch(library)[1].headers["x-any-name"], TOKEN)
            self.assertEqual(self.assert_fails("RESULT_UNAVAILABLE", fetch, library).result, STORED)

    def test_an_async_function_stores_the_selected_part(self):
        @require_approval(**self.options, key="17", stored_result=lambda transfer: transfer["id"])
        async def pay():
            return {"id": "tr_1", "token": TOKEN}

        self.assertEqual([asyncio.run(pay()), asyncio.run(pay())], [{"id": "tr_1", "token": TOKEN}, "tr_1"])

    def test_a_tool_stores_the_part_that_is_selected_from_the_value_of_its_function(self):
        transfer = {"id": "tr_1", "token": TOKEN}
        cases = [
            ("content", transfer, lambda value: value["id"], None),
            ("content_and_artifact", (TOKEN, transfer), lambda value: (value[1]["id"], 17), 17),
        ]
        for form, value, select, artifact in cases:
            original = tool("pay", description="Pays.", response_format=form)(returning(value))
            pay = langgraph.require_approval(original, **self.options, key=form, stored_result=select)
            call = {"type": "tool_call", "id": "call_0", "name": "pay", "args": {}}
            self.assertIn(TOKEN, pay.invoke(call).content)
            repeated = asyncio.run(pay.ainvoke(call))
            self.assertEqual((repeated.content[-6:], repeated.artifact), (": tr_1", artifact))
