"""Tests pydantic models as arguments and as stored results."""

from datetime import date
from decimal import Decimal
from typing import Generic, TypeVar
from uuid import UUID

from concordat_client import require_approval
from pydantic import BaseModel, Field, HttpUrl, RootModel, SecretStr, dataclasses, field_validator, v1
from scene import Scene

T = TypeVar("T")


class Payment(BaseModel, extra="allow", frozen=True):
    amount: Decimal = Field(alias="sum")
    account: str
    due: date | None = None

    @field_validator("amount")
    @classmethod
    def add_fee(cls, amount):
        return amount + 1


class Page(BaseModel, Generic[T]):
    items: list[T]


class Old(v1.BaseModel):
    id: UUID
    note: str = ""


@dataclasses.dataclass(slots=True)
class Link:
    url: HttpUrl


class Private(BaseModel):
    _token: str = "tok_1"


class Excluded(BaseModel):
    token: str = Field("tok_1", exclude=True)


class Unprinted(BaseModel):
    token: str = Field("tok_1", repr=False)


class OldPrivate(v1.BaseModel):
    _token: str = v1.PrivateAttr("tok_1")


class OldExcluded(v1.BaseModel):
    token: str = v1.Field("tok_1", exclude=True)


@dataclasses.dataclass
class ExcludedData:
    token: str = Field("tok_1", exclude=True)


HIDING = Private, Excluded, Unprinted, OldPrivate, OldExcluded, ExcludedData
PAYMENT = Payment(sum="1.50", account="bob", memo="rent")


class Models(Scene):
    def setUp(self):
        super().setUp()
        self.echo = require_approval(lambda value: self.ran.append(value) or value, **self.options)

    def test_approvers_see_aliased_and_extra_fields(self):
        self.assert_fails("STILL_WAITING", self.echo, PAYMENT)
        fields = {"amount": "2.5", "account": "bob", "due": None, "memo": "rent"}
        self.assertEqual(self.approve(), {"value": {"$type": "Payment", "$unset": ["due"], **fields}})

    def test_an_explicit_default_is_the_same_action_but_needs_its_own_approval(self):
        explicit = PAYMENT.model_copy(update={"due": None})
        for value in PAYMENT, explicit:
            self.assert_fails("STILL_WAITING", self.echo, value)
            self.approve()
        self.assertEqual(self.echo(explicit), self.echo(PAYMENT))
        self.assert_states("revoked", "done")

    def test_a_stored_result_equals_the_first_and_is_not_validated_again(self):
        self.policy(rule=0)
        page = Page[Payment](items=[PAYMENT])
        values = [page, RootModel[list[date]](["2026-01-02"]), Old(id=UUID(int=1)), Link("https://example.com")]
        self.echo(values)
        again = self.echo(values)
        self.assertEqual((again, repr(again), self.ran), (values, repr(values), [values]))
        self.assertEqual(again[0].model_dump_json(exclude_unset=True), page.model_dump_json(exclude_unset=True))

    def test_a_secret_and_an_extra_field_that_hides_another_are_refused(self):
        self.assert_fails(r"INVALID_FIELD.*items\[0\]: is a secret", self.echo, Page(items=[SecretStr("a")]))
        self.assert_fails("INVALID_FIELD.*extra field", self.echo, Payment(sum=9000, amount=1, account="bob"))
        self.assert_states()

    def test_a_private_or_excluded_field_is_refused(self):
        for cls in HIDING:
            self.assert_fails("INVALID_FIELD.*private or excluded field _?token", self.echo, [cls()])
        self.assert_states()

    def test_a_stored_result_keeps_its_private_and_excluded_fields(self):
        self.policy(rule=0)
        create = require_approval(lambda: [cls() for cls in HIDING], **self.options)
        self.assertEqual(create(), create())
