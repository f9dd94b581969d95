import unittest
from typing import Any
from unittest import mock

from concordat_client.tickets.rejections import PAGES_MAX, earlier_rejections, rejections_among


def ticket(number: int, *voters: str, **fields: Any) -> Any:
    votes = [{"voter": voter, "name": "", "approve": voter == "ben", "reason": "fraud"} for voter in voters]
    action = {"kind": "pay", "key": "invoice", "resource": "", "digest": "a", "arguments": "1"}
    return {"id": number, "state": "lapsed", "asked_at": 5, "votes": votes, **action, **fields}


OWN = ticket(100, "ann", state="asked")


class RejectionsTest(unittest.TestCase):
    def test_compares_the_action_and_the_key(self) -> None:
        cases: list[tuple[dict[str, Any], list[str]]] = [
            ({}, ["same"]),
            ({"key": "other"}, ["same"]),
            ({"digest": "b"}, ["other"]),
            ({"digest": "b", "arguments": None}, ["unknown"]),
            ({"key": "other", "digest": "b"}, []),
            ({"key": "other", "resource": "safe"}, []),
            ({"kind": "wire"}, []),
        ]
        for fields, expected in cases:
            with self.subTest(fields):
                found = rejections_among(OWN, [OWN, ticket(1, "ben", "ann", **fields)], True)
                self.assertEqual([vote["action"] for vote in found["votes"]], expected)

    def test_one_approver_displaces_neither_another_nor_her_own_first_rejection(self) -> None:
        others = [ticket(number, "ann" if number == 13 else "cat") for number in range(25, 0, -1)]
        found = rejections_among(OWN, others, True)
        self.assertEqual([vote["ticket"] for vote in found["votes"]], [1, 13, *range(18, 26)])
        self.assertEqual(found["omitted"], 15)

    def test_searches_lists_until_members_have_an_index_and_says_if_they_were_cut_off(self) -> None:
        for pages, expected in [(PAGES_MAX, ([1], True)), (PAGES_MAX + 1, ([], False))]:
            with self.subTest(pages):
                session = mock.Mock()
                empty = [{"tickets": [], "next": 50}] * (pages - 1)
                session.run.side_effect = [{"tickets": []}, *empty, {"tickets": [ticket(1, "ann")], "next": None}]
                found = earlier_rejections(session, OWN, 1)
                self.assertEqual(([vote["ticket"] for vote in found["votes"]], found["complete"]), expected)
