"""The values that members return. Amounts are in sompi, and times are Unix times in seconds.

A later version of Igra may add states, kinds and codes, so these are plain strings.
"""

import re
from dataclasses import dataclass, field
from typing import Any, Literal

Json = dict[str, Any]


@dataclass(frozen=True)
class Balance:
    """The funds at the group's address now. They include transactions that are not final, and exclude the reserve."""

    balance_sompi: int
    spendable_sompi: int
    """The part that can be spent now, before fees and spending limits. New deposits, change and rewards must mature."""


@dataclass(frozen=True)
class Receipt:
    """A member has the payment request."""

    event: str


@dataclass(frozen=True)
class Cancellation:
    """A quorum has accepted the cancel of an id."""

    event: str
    is_known: bool
    """Whether enough members have had a request with this id. If not, the id may be mistyped: do not refund."""


@dataclass(frozen=True)
class Stop:
    """A person's cancel or veto of a payment request. Show `by` and `reason` as plain text."""

    kind: str
    """`cancel` or `veto`."""
    by: str | None
    reason: str


@dataclass(frozen=True)
class Payment:
    """A payment request. Enough members confirm the states `settled`, `paid` and `void`, but not the others.

    The state is `unconfirmed` if members report only those three states, and too few of them agree.
    """

    event: str
    state: str
    is_paid: bool
    """Whether the payment is settled or final, so that you can report it as made."""
    is_final: bool
    """Whether the state is `paid` or `void`, and so can never change."""
    amount_sompi: int | None
    recipient: str | None
    memo: str | None
    transaction: str | None
    reason: str | None
    """A stable name for what the payment is waiting for, such as `funds_missing`."""
    explanation: str | None
    """The same for people."""
    is_known: bool = False
    """Whether enough members have had a request with this id. If not, the id may be mistyped: do not refund."""
    stops: tuple[Stop, ...] | None = ()
    """The cancels and vetoes that any responding member reports. None if no member can tell now."""
    fee_sompi: int | None = None
    """The fee of the whole transaction, not this payment's share. None unless enough members report the same."""
    fee_shared_by: int | None = None
    """The number of requests that share the transaction and its fee. None unless enough members report the same."""
    output_index: int | None = None
    """The transaction's output that pays the recipient, counted from 0. None unless enough members report the same."""


@dataclass(frozen=True)
class Item:
    """A change to the group's funds. docs/reference/api.md#the-feed explains the fields."""

    key: str
    kind: str
    time: int
    daa_score: int
    transaction: str
    amount_sompi: int | None
    event: str | None
    source: str | None
    id: str | None
    recipient: str | None
    memo: str | None
    origin: str | None
    via: str | None
    account: int | None
    deposit_outpoint: str | None
    json: Json = field(repr=False, compare=False)
    """The item in the API's form, in which amounts are strings."""

    @property
    def reserve(self) -> bool:
        """Whether the funds came from the group's reserve or went to it. They are neither income nor an expense."""
        return self.json.get("reserve") is True


@dataclass(frozen=True)
class FeedPage:
    """Final items. Save `cursor` in the same database transaction as the changes that the items cause."""

    items: list[Item]
    cursor: str
    more: bool
    """Whether the next page is already available."""
    balance_sompi: int | None
    """The group's balance after the items, if enough members know it."""
    through: int
    """If `more` is false, you have all items from before this time. It may be lower than on an earlier page."""


@dataclass(frozen=True)
class Notice:
    """One member's news of a payment, void or deposit that is not final. Show it, but book only the final feed."""

    type: Literal["settled", "undone"]
    item: Item
    final: Literal[False] = False


@dataclass(frozen=True)
class PendingDeposit:
    """A forwarded deposit that is not final. Identify it by `deposit_outpoint`."""

    deposit_outpoint: str
    transaction: str
    amount_sompi: int
    time: int
    confirmations: int


def read_payment(json: Json) -> Payment:
    state, explanation = required(json, "state", str), optional(json, "explanation", dict) or {}
    is_paid = state in ("settled", "paid") and json.get("kind") != "void"
    return Payment(
        event=required(json, "event", str),
        state=state,
        is_paid=is_paid,
        is_final=state in ("paid", "void"),
        amount_sompi=_optional_amount(json, "amountSompi"),
        recipient=optional(json, "recipient", str),
        memo=optional(json, "memo", str),
        transaction=optional(json, "transaction", str),
        reason=optional(explanation, "reason", str),
        explanation=optional(explanation, "text", str),
        # A cancel alone sets none of these.
        is_known=is_paid or any(json.get(name) for name in ("source", "amountSompi", "payloadHash")),
        stops=_read_stops(json),
        fee_sompi=_optional_amount(json, "feeSompi"),
        fee_shared_by=optional(json, "feeSharedBy", int),
        output_index=optional(json, "outputIndex", int),
    )


def _read_stops(json: Json) -> tuple[Stop, ...] | None:
    stops = optional(json, "stops", list)
    return None if stops is None else tuple(map(_read_stop, stops))


def _read_stop(json: Json) -> Stop:
    return Stop(required(json, "kind", str), optional(json, "by", str), required(json, "reason", str))


def read_item(json: Json) -> Item:
    if json.get("kind") == "deposit" and json.get("via") is None:
        # Too few members agree on how the deposit arrived.
        json = {**json, "via": "unknown"}
    return Item(
        key=required(json, "key", str),
        kind=required(json, "kind", str),
        time=required(json, "time", int),
        daa_score=required(json, "daaScore", int),
        transaction=required(json, "transaction", str),
        amount_sompi=_optional_amount(json, "amountSompi"),
        event=optional(json, "event", str),
        source=optional(json, "source", str),
        id=optional(json, "id", str),
        recipient=optional(json, "recipient", str),
        memo=optional(json, "memo", str),
        origin=optional(json, "origin", str),
        via=optional(json, "via", str),
        account=optional(json, "account", int),
        deposit_outpoint=optional(json, "depositOutpoint", str),
        json=json,
    )


def read_feed_page(json: Json) -> FeedPage:
    return FeedPage(
        items=[read_item(item) for item in required(json, "items", list)],
        cursor=required(json, "next", str),
        more=required(json, "more", bool),
        balance_sompi=_optional_amount(json, "balanceSompi"),
        through=required(json, "through", int),
    )


def read_deposits(json: Json) -> tuple[list[PendingDeposit], str | None]:
    deposits = [
        PendingDeposit(
            deposit_outpoint=word(deposit, "depositOutpoint"),
            transaction=word(deposit, "transaction"),
            amount_sompi=amount(deposit, "amountSompi"),
            time=required(deposit, "time", int),
            confirmations=required(deposit, "confirmations", int),
        )
        for deposit in required(json, "deposits", list)
    ]
    return deposits, optional(json, "next", str)


def required[T](json: Json, name: str, kind: type[T]) -> T:
    value = json.get(name) if isinstance(json, dict) else None
    # True is an instance of int, and equals 1. No member sends a number that JavaScript or SQLite could not hold.
    if type(value) is not kind or isinstance(value, int) and abs(value) >= 2**53:
        raise TypeError(f"the field {name} is missing or has the wrong type")
    return value


def optional[T](json: Json, name: str, kind: type[T]) -> T | None:
    return None if json.get(name) is None else required(json, name, kind)


def word(json: Json, name: str) -> str:
    """A name, key, nonce or cursor."""
    text = required(json, name, str)
    if not re.fullmatch("[!-~]{1,256}", text):
        raise TypeError(f"the field {name} is too long, or has invalid characters")
    return text


def _optional_amount(json: Json, name: str) -> int | None:
    return None if json.get(name) is None else amount(json, name)


def amount(json: Json, name: str) -> int:
    text = required(json, name, str)
    if not re.fullmatch("[0-9]{1,20}", text):
        raise TypeError(f"the field {name} is not an amount")
    return int(text)
