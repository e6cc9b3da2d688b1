"""Finds out what so many members report that at least one of them is honest."""

from collections.abc import Iterable
from dataclasses import dataclass, field, replace

from ._amounts import check_integer
from ._group import Group
from ._http import Failure
from ._models import Payment
from ._stops import reported_stops


@dataclass(frozen=True)
class Poll[T]:
    """The responses to one request at each URL. A vote is the name that a URL has given itself, and a value."""

    needed: int
    results: list[tuple[str, T]] = field(default_factory=list)
    failures: dict[str, Failure] = field(default_factory=dict)

    def refusals(self, code: str) -> list[tuple[str, Failure]]:
        return [(it.member, it) for it in self.failures.values() if it.member and it.code == code]

    def is_enough(self, votes: Iterable[tuple[str, object]]) -> bool:
        return len(dict(votes)) >= self.needed

    def agreed[V](self, votes: list[tuple[str, V]]) -> list[V]:
        """The values other than None for which enough members vote."""
        values = (value for _, value in votes if value is not None)
        return [value for value in values if self.is_enough(vote for vote in votes if vote[1] == value)]

    def one[V](self, votes: list[tuple[str, V]]) -> V | None:
        return next(iter(self.agreed(votes)), None)

    def reached(self, votes: list[tuple[str, int]]) -> int:
        """The highest number that enough members reach, or 0."""
        return max((number for _, number in votes if self.is_enough(it for it in votes if it[1] >= number)), default=0)


def checked_quorum(group: Group, quorum: int | None) -> int:
    size = len(group.public_keys)
    least = max(group.threshold, size // 2 + 1)
    return least if quorum is None else check_integer("quorum", quorum, least, size)


def members_needed(group: Group, quorum: int) -> int:
    """One more than the dishonest members that the group tolerates (docs/internals/protocol.md#parameters), and at least two."""
    size = len(group.public_keys)
    tolerated = min(group.threshold - 1, 2 * quorum - size - 1)
    return min(max(tolerated + 1, 2), size)


def agreed_payment(poll: Poll[Payment]) -> Payment | None:
    payment = _agreed_state(poll)
    if payment is None:
        return None
    # A member that knows the transaction can confirm its details, even if it has not seen it settle yet.
    same = [(name, it) for name, it in poll.results if it.transaction and it.transaction == payment.transaction]
    return replace(
        payment,
        is_known=poll.is_enough(vote for vote in poll.results if vote[1].is_known),
        stops=reported_stops(it for _, it in poll.results),
        fee_sompi=poll.one([(name, it.fee_sompi) for name, it in same]),
        fee_shared_by=poll.one([(name, it.fee_shared_by) for name, it in same]),
        output_index=poll.one([(name, it.output_index) for name, it in same]),
    )


def _agreed_state(poll: Poll[Payment]) -> Payment | None:
    """A payment is settled, paid or void only if enough members report that, with the same transaction."""
    for state in ("paid", "void", "settled"):
        # A paid request is settled too.
        views = [(name, it) for name, it in poll.results if (it.is_paid if state == "settled" else it.state == state)]
        outcome = poll.one([(name, (it.event, it.transaction, it.is_paid)) for name, it in views])
        same = [(name, it) for name, it in views if (it.event, it.transaction, it.is_paid) == outcome]
        for _, payment in same:
            if payment.state == state:
                return replace(
                    payment,
                    amount_sompi=poll.one([(name, it.amount_sompi) for name, it in same]),
                    recipient=poll.one([(name, it.recipient) for name, it in same]),
                    memo=poll.one([(name, it.memo) for name, it in same]),
                )
    # A member that was down may have missed a cancel, so the state that most members report wins.
    if earlier := [it for _, it in poll.results if it.state not in ("settled", "paid", "void")]:
        return max(earlier, key=lambda one: len({name for name, it in poll.results if it.state == one.state}))
    if not poll.results:
        return None
    payment = poll.results[0][1]
    why = f"fewer than {poll.needed} members agree that it is {payment.state}"
    return replace(payment, state="unconfirmed", is_paid=False, is_final=False, reason="unconfirmed", explanation=why)
