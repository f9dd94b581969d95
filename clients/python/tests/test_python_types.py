"""Tests the types of the standard library as arguments and as stored results."""

from __future__ import annotations

import decimal
import enum
import functools
import json
import sys
import unittest
from dataclasses import InitVar, dataclass, field, make_dataclass
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from pathlib import PurePosixPath
from typing import Any, NamedTuple
from unittest import mock
from uuid import UUID, uuid4
from zoneinfo import ZoneInfo

from concordat_client import StateError, StoredOutcome, with_ticket
from concordat_client.state.canonical import canonical
from concordat_client.tickets.arguments import action_digest, arguments_text
from concordat_client.tickets.outcomes import done, read_result

from .test_ticket_executors import Executor
from .ticket_fakes import started


class Currency(enum.Enum):
    EURO = "EUR"


class Access(enum.Flag):
    WRITE = enum.auto()
    READ = enum.auto()


Speed = enum.Enum("Speed", "SLOW FAST")
Level = enum.IntEnum("Level", "LOW HIGH")


class Region(str, enum.Enum):
    EUROPE = "eu"


class Line(NamedTuple):
    item: str
    price: object


@dataclass(frozen=True)
class Money:
    amount: Decimal
    currency: Currency = Currency.EURO


@dataclass
class Transfer:
    cents: int
    to: InitVar[str]

    def __post_init__(self, to: str) -> None:
        self.cents += 30
        self.payee = to

    @functools.cached_property
    def euros(self) -> float:
        return self.cents / 100


SHOWN: list[tuple[object, object]] = [
    (Decimal("19.90"), "19.9"),
    (Decimal("1E+2"), "100"),
    (Decimal("-0.00"), "0"),
    (Decimal("10E+999999"), "1e+1000000"),
    (date(2026, 1, 2), "2026-01-02"),
    (datetime(2026, 1, 2, 3), "2026-01-02T03:00:00"),
    (datetime(2026, 10, 25, 2, 30, tzinfo=ZoneInfo("Europe/Berlin"), fold=1), "2026-10-25T02:30:00+01:00"),
    (time(3, 4, tzinfo=timezone.utc), "03:04:00+00:00"),
    (timedelta(0), "PT0S"),
    (-timedelta(days=1, hours=10, seconds=0.5), "-P1DT10H0.5S"),
    (UUID(int=1), "00000000-0000-0000-0000-000000000001"),
    (PurePosixPath("/a"), "/a"),
    (Speed.FAST, "FAST"),
    (Access.WRITE | Access.READ, "READ|WRITE"),
    ({8, 1}, [1, 8]),
    ({Region.EUROPE: Level.HIGH, date(2026, 1, 2): (), 3: None}, {"eu": 2, "2026-01-02": [], "3": None}),
    (Line("tea", Money(Decimal(2))), ["tea", {"$type": "Money", "amount": "2", "currency": "EUR"}]),
    (Transfer(100, "bob"), {"$type": "Transfer", "cents": 130, "payee": "bob"}),
]


class Arguments(unittest.TestCase):
    def test_approvers_see_each_type_as_json(self) -> None:
        for value, shown in SHOWN:
            self.assertEqual(json.loads(arguments_text([value])), [shown])

    def test_subclasses_of_json_types_keep_their_released_text(self) -> None:
        value = {Region.EUROPE: [Level.HIGH, Region.EUROPE, Line("2026-01-02T03:00:00+01:00", 1.0)]}
        for is_for_key in False, True:
            self.assertEqual(arguments_text(value, is_for_key), canonical(value, floats=True).decode())

    def test_a_decimal_is_not_rounded_to_the_precision_of_the_context(self) -> None:
        with decimal.localcontext(decimal.Context(prec=2)):
            self.assertEqual(arguments_text(Decimal("1234.5")), '"1234.5"')

    def test_reading_a_cached_property_does_not_change_the_action(self) -> None:
        used = Transfer(70, "bob")
        self.assertEqual((used.euros, arguments_text(used)), (1, arguments_text(Transfer(70, "bob"))))

    def test_the_error_names_an_unsupported_value(self) -> None:
        cycle: Any = Transfer(1, "bob")
        cycle.next = cycle
        cases = [
            (Money(Decimal("NaN")), "arguments.amount: must be a finite"),
            ([Money], r"arguments\[0\]: cannot be of type type"),
            ({1: "a", "1": "b"}, "two keys"),
            (cycle, "nested too deeply"),
        ]
        for value, message in cases:
            self.assertRaisesRegex(StateError, message, arguments_text, value)


def stored(value: object) -> Any:
    return json.loads(json.dumps(done(value, 0, started())))


class Results(unittest.TestCase):
    def test_a_stored_result_has_the_values_and_types_of_the_original(self) -> None:
        @dataclass
        class Local:
            data: bytes

        for value in *(each for each, _ in SHOWN), Local(b"\xff"), float("inf"), {(1, 2): frozenset([3])}:
            result, warning, is_faithful = read_result(stored([value]))
            self.assertEqual((result, repr(result), warning, is_faithful), ([value], repr([value]), "", True))

    def test_other_clients_read_plain_json(self) -> None:
        self.assertEqual(stored(Money(Decimal("0.30")))["result"], '{"amount":"0.30","currency":"EUR"}')
        self.assertEqual(stored({"a": [1]}), {"outcome": "done", "cost": 0, "result": '{"a":[1]}'})

    def test_a_new_field_gets_a_constant_default_but_no_generated_value(self) -> None:
        record = stored(Money(Decimal(1)))
        with mock.patch.dict(globals(), Money=make_dataclass("Money", ["amount", ("fee", int, field(default=3))])):
            self.assertEqual(read_result(record)[0].fee, 3)
        with mock.patch.dict(globals(), Money=make_dataclass("Money", [("id", UUID, field(default_factory=uuid4))])):
            result, warning, is_faithful = read_result(record)
        self.assertEqual((result, is_faithful), ({"amount": 1, "currency": Currency.EURO}, False))
        self.assertIn("have changed: Money", warning)

    def test_a_stored_record_cannot_import_a_module_or_call_a_function(self) -> None:
        for kind in "record", "enum", "text", "namedtuple", "unknown":
            for module, name in ("this", "Missing"), ("builtins", "len"), ("builtins", "int"):
                shape = json.dumps({"type": kind, "module": module, "class": name})
                result, warning, _ = read_result(
                    StoredOutcome(outcome="done", cost=0, result='"7"', python_types=shape)
                )
                self.assertEqual((result, name in warning, "this" in sys.modules), ("7", True, False))

    def test_types_above_the_size_limit_leave_plain_json_and_a_warning(self) -> None:
        with mock.patch("concordat_client.tickets.outcomes.RESULT_BYTES_MAX", 10):
            result, warning, is_faithful = read_result(stored(Decimal(1)))
        self.assertEqual((result, "more than 10 bytes" in warning, is_faithful), ("1", True, False))


class TypedEffects(Executor):
    def test_an_effect_receives_its_types_and_a_repeated_call_returns_them(self) -> None:
        money = Money(Decimal("1.50"))
        self.ticket["digest"] = action_digest("pay", "", money, None)
        pay = with_ticket(self.swarm, kind="pay", store=self.store)(lambda given, _: given)
        for repeated in False, True:
            self.assertEqual(pay(5, money), {"result": money, "ticket": self.ticket, "repeated": repeated})
