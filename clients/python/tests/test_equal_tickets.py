"""What a call asks the members about equal actions, and what it makes of their answer."""

from __future__ import annotations

import datetime
import unittest
from dataclasses import dataclass
from typing import Any
from unittest import mock

from concordat_client.actions.action_call import ActionCall
from concordat_client.actions.equal_tickets import equal_tickets
from concordat_client.approvals.invocation import Invocation
from concordat_client.tickets.arguments import arguments_text


@dataclass
class Slot:
    at: datetime.datetime


def book(room: str, slots: list[Slot]) -> None:
    """Stands for a protected function."""


def call_at(hour: int, zone: int = 0, count: int = 1) -> ActionCall:
    at = datetime.datetime(2030, 1, 1, hour, tzinfo=datetime.timezone(datetime.timedelta(hours=zone)))
    return Invocation(book, "book", {}, ("blue", [Slot(at)] * count), {}).action


def ticket_of(number: int, call: ActionCall, state: str = "unsure") -> Any:
    action = {"resource": "", "digest": call.digest, "arguments": arguments_text(call.arguments)}
    return {"id": number, "state": state, "key": call.key, **action}


class EqualTicketsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.tickets = mock.Mock()
        self.tickets.list.return_value = {"tickets": [ticket_of(1, call_at(9), "done")], "next": None}

    def found(self, call: ActionCall, *tickets: Any, indexed: bool = True) -> list[int]:
        self.tickets.equal.return_value = {"tickets": list(tickets), "indexed": indexed}
        return [each["id"] for each in equal_tickets(self.tickets, call, 1, None)]

    def test_members_ignore_times_which_the_client_then_compares_unless_the_ticket_is_hidden(self) -> None:
        hidden = {"id": 4, "state": "unsure", "partial": "hidden"}
        self.assertEqual(
            self.found(call_at(9), ticket_of(2, call_at(10, 1)), ticket_of(3, call_at(10)), hidden), [4, 2]
        )
        ignored = self.tickets.equal.call_args.kwargs["ignore"]
        self.assertEqual(ignored, ["/slots/0/$type", "/slots/0/$unset", "/slots/0/at"])

    def test_too_many_ignored_values_are_replaced_by_their_list(self) -> None:
        self.found(call_at(9, count=257))
        self.assertEqual(self.tickets.equal.call_args.kwargs["ignore"], ["/slots"])

    def test_the_latest_tickets_are_listed_only_until_members_have_indexed_them(self) -> None:
        self.assertEqual([self.found(call_at(9)), self.found(call_at(9), indexed=False)], [[], [1]])
