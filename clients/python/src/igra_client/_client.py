"""The calls that an application makes to a group."""

import dataclasses
import os
import time
from collections.abc import Callable, Collection, Iterator, Sequence
from threading import get_ident
from typing import Any

from . import _provisional, _signing
from ._agreed_feed import AgreedFeed
from ._agreement import agreed_payment, checked_quorum, members_needed
from ._amounts import check_account, check_integer, check_time
from ._balance import agreed_balance
from ._batches import LOOKUPS, SUBMISSIONS
from ._cancel import send_cancel
from ._connection import read_connection
from ._errors import OutcomeUnknown, Refused, Unavailable, Voided
from ._feeds import Feed, pages
from ._group import Group
from ._http import Call, Endpoint, tls_context
from ._members import OWN_URLS, SAME_ID, Members
from ._models import (
    Balance,
    Cancellation,
    FeedPage,
    Json,
    Payment,
    PendingDeposit,
    Receipt,
    read_deposits,
    read_feed_page,
    read_payment,
    required,
)
from ._provisional import ProvisionalPage
from ._retries import Deadline, survey, unavailable
from ._signing import Approver
from ._stops import ASK_FIRST, check_stops, describe, objections, reported_stops

_POLL_INTERVAL = 1.0
# Each waiting thread lengthens the pause of all by this many seconds. Thousands would otherwise starve each other.
_PAUSE_PER_WAITER = 0.002


class Client:
    """A client of one group. Every method is safe to repeat, and threads may share a client.

    `urls` has one URL for each member, which must lead to no other member. The final feed and the outcome of a payment
    need the agreement of more members than may be dishonest, and of at least two. Pass `quorum` if the group sets one.
    With `trust_one_member`, any one member can invent deposits and outcomes, and a load balancer's URL is enough.

    `source` and `approvers` are needed only for payments. With `ca_file`, TLS trusts only the CAs in that PEM file.
    `ca` is the text of such a file.

    A call keeps trying the members for `timeout` seconds, and gives each request `request_timeout` seconds.
    """

    def __init__(
        self,
        group: Group,
        urls: Sequence[str],
        *,
        token: str | None = None,
        source: str | None = None,
        approvers: Sequence[Approver] = (),
        ca_file: str | os.PathLike[str] | None = None,
        ca: str | None = None,
        quorum: int | None = None,
        trust_one_member: bool = False,
        timeout: float = 60,
        request_timeout: float = 10,
    ) -> None:
        if isinstance(urls, str) or not urls:
            raise ValueError("urls must be a list with at least one URL")
        if not (timeout > 0 and request_timeout > 0):
            raise ValueError("a timeout must be a positive number of seconds")
        tls = tls_context(ca_file, ca)
        endpoints = [Endpoint(url, token and token.strip(), tls) for url in dict.fromkeys(urls)]
        size, quorum = len(group.public_keys), checked_quorum(group, quorum)
        needed = 1 if trust_one_member else members_needed(group, quorum)
        if needed > 1 and not needed <= len({endpoint.url for endpoint in endpoints}) <= size:
            raise ValueError(f"{needed} of the {size} members must agree, and each needs a URL of its own: {OWN_URLS}")
        self.group = group
        self._members = Members(group, endpoints, request_timeout, quorum, needed)
        self._source = source
        self._approvers = tuple(approvers)
        self._names = [key.name for key in self._approvers]
        self._timeout = timeout
        self._waiters: set[int] = set()

    @classmethod
    def from_file(cls, path: str | os.PathLike[str], **options: Any) -> Client:
        """Reads the connection file that `igra access create --out` writes. `options` override the file's arguments."""
        return cls(**(read_connection(path) | options))

    @property
    def source(self) -> str | None:
        """The source in the policy under which this client requests payments."""
        return self._source

    def pay(
        self, id: str, recipient: str, amount_sompi: int, *, memo: str = "", deadline: int | None = None
    ) -> Receipt:
        """Signs a payment request, and returns once a member has accepted it. The group pays each id at most once.

        Save all arguments before the call, because a repetition must have the same ones. `deadline` is a Unix time.
        """
        request: Json = {
            "network": self.group.network,
            "group": self.group.id,
            "source": self._required_source(),
            "id": id,
            "recipient": recipient,
            "amountSompi": str(check_integer("amount_sompi", amount_sompi, 1, 2**64 - 1)),
            "deadline": None if deadline is None else check_time("deadline", deadline),
            "memo": memo,
        }
        digest = _signing.request_hash(request)
        request["approvals"] = [{"approver": key.name, "signature": key.sign(digest).hex()} for key in self._approvers]
        call = Call("/v1/events", lambda json: required(json, "event", str), body=request, batching=SUBMISSIONS)
        # A dishonest member may drop every request, and a fixed rotation could bring each repetition back to it.
        self._members.shuffled().any(call, Deadline(self._timeout))
        return Receipt(self.event_key(id))

    def payment(self, id: str) -> Payment | None:
        """Looks up a request. Returns None if no member that responds has it, and a majority has responded.

        None does not prove that the request will never be paid.
        """
        call, deadline = self._lookup(id), Deadline(self._timeout)
        payment = self._current(call, deadline)
        if payment or self._members.needed > 1:
            return payment
        return next(self._views(call, deadline, is_majority_needed=True), None)

    def wait_until_settled(self, id: str, *, timeout: float = 600) -> Payment:
        """Waits until you can report the payment as made. Raises Voided, or OutcomeUnknown after the timeout."""
        payment = self._wait(id, timeout, lambda payment: payment.is_paid or payment.is_final)
        if not payment.is_paid:
            message = f"the request {id} is void, so it will never be paid: if the payment is still due, call replace"
            if not payment.is_known:
                message = f"{id} is void, but too few members know it: check the id before you refund or call replace"
            elif stops := objections(id, payment.stops or (), ()):
                message = f"{describe(id, stops)}, and is void: {ASK_FIRST}"
            reported = list(map(dataclasses.asdict, payment.stops or ()))
            raise Voided(message, "void", {"event": payment.event, "known": payment.is_known, "stops": reported})
        return payment

    def wait_until_final(self, id: str, *, timeout: float = 7_200) -> Payment:
        """Waits until the state is `paid` or `void`. Raises OutcomeUnknown after the timeout."""
        return self._wait(id, timeout, lambda payment: payment.is_final)

    def cancel(self, id: str, reason: str) -> Cancellation:
        """Sends a cancel, signed by the first approver, to every member. Returns if a quorum has accepted it.

        Any id can be cancelled and becomes void, also a mistyped one, so check `is_known` of the result.
        A transaction that members have already signed may still pay the request: `wait_until_final` has the outcome.
        Raises Refused with the code `already_paid` if the payment is settled.
        """
        if not self._approvers:
            raise ValueError("a cancel needs a signature: pass an approver who signed the request in approvers")
        cancel = {"event": self.event_key(id), "reason": reason, "request": [self._required_source(), id]}
        payment = self.payment(id)
        if payment and payment.is_paid:
            message = f"it is too late to cancel: the transaction {payment.transaction} has paid the request {id}"
            raise Refused(message, "already_paid", {"event": payment.event, "transaction": payment.transaction})
        send_cancel(self._members, self.group.id, self._approvers[0], cancel, Deadline(self._timeout))
        return Cancellation(self.event_key(id), bool(payment and payment.is_known))

    def replace(
        self,
        id: str,
        recipient: str,
        amount_sompi: int,
        *,
        memo: str = "",
        deadline: int | None = None,
        allow_unknown: bool = False,
        confirm_reasons: Collection[str] = (),
    ) -> Receipt:
        """Like `pay`, in place of the void request `id`. It sends `replacement_id(id)`, so it pays only once.

        Raises Refused with the code `already_paid` or `not_void`, unless enough members show the request as void.
        An id that they never knew may be mistyped, so it gets the code `not_known` unless you pass `allow_unknown`.
        A request that was vetoed, or cancelled by anyone but this client's approvers, gets `stop_unconfirmed` unless
        `confirm_reasons` has the exact reason of each such stop. Let a person read a reason before you pass it.
        """
        if isinstance(confirm_reasons, str):
            raise TypeError("confirm_reasons must be a list of reasons")
        for replaced in [id, *_signing.replaced_ids(id)]:
            old, details = self.payment(replaced), {"event": self.event_key(replaced)}
            if old and old.is_paid:
                message = f"the transaction {old.transaction} has paid the request {replaced}, so it is not replaced"
                raise Refused(message, "already_paid", {**details, "transaction": old.transaction})
            if old:
                check_stops(replaced, self._with_all_stops(replaced, old), self._names, confirm_reasons)
            if old.state != "void" if old else replaced == id:
                message = f"{replaced} may still be paid: cancel it, and wait until it is final"
                raise Refused(message, "not_void", details)
            if old and replaced == id and not (old.is_known or allow_unknown):
                message = f"too few members have had a request {id}: if that is the id you sent, pass allow_unknown"
                raise Refused(message, "not_known", details)
        return self.pay(_signing.replacement_id(id), recipient, amount_sompi, memo=memo, deadline=deadline)

    def balance(self) -> Balance:
        """The group's balance now, and the part that can be spent. For a ledger, use the final feed's balance.

        Each amount is the highest that enough members reach, so a dishonest member cannot inflate it. If no more than
        the needed members respond, it is the lowest of theirs. A member whose Kaspa node is not synced does not count.
        """
        return agreed_balance(self._members, Deadline(self._timeout))

    def feed(
        self, after: str | None = None, *, since: int | None = None, accept_unknown_until: int | None = None
    ) -> Iterator[FeedPage]:
        """Follows the final feed from the cursor `after`, without end. An idle feed yields empty pages.

        Without a cursor, it starts at the Unix time `since`, or at the group's first transaction. With a cursor,
        `since` only skips a gap: see FeedGap. After an error, call this again with the cursor that you have saved.

        Raises Unavailable with the code `item_unconfirmed` at an item whose account or amount needs a member that is
        down, or on whose amount too few members agree. Items up to the Unix time `accept_unknown_until` are returned
        without those fields instead. A transaction with an unknown amount may lack its `transfer` or `own_payment`.
        """
        until = -1 if accept_unknown_until is None else check_time("accept_unknown_until", accept_unknown_until)
        feed: AgreedFeed | Feed[FeedPage] = AgreedFeed(self._members, self._timeout, self.group.id, until)
        if self._members.needed == 1:
            feed = Feed(self._members, self._timeout, "/v1/feed", read_feed_page, is_final=True)
        return pages(feed.page, after, None if since is None else check_time("since", since))

    def provisional_feed(self, state: str | None = None) -> Iterator[ProvisionalPage]:
        """Follows payments and deposits that are not final, without end. An idle feed yields pages without notices.

        Each page is the word of one member, so use it only for display.

        `state` is that of the last page that you have handled. Without it, the notices start where the final feed ends.
        """
        members = self._members.fork()
        feed = Feed(members, self._timeout, "/v1/feed/provisional", _provisional.read_listing, is_final=False)
        return _provisional.follow(feed, *_provisional.read_state(state))

    def pending_deposits(self, account: int) -> list[PendingDeposit]:
        """An account's forwarded deposits that are not final, the oldest first. One member's word, for display only."""
        deadline, after = Deadline(self._timeout), None
        found: dict[str, PendingDeposit] = {}
        while deadline.remaining > 0 and len(found) <= _provisional.MOST_HELD:
            query = {"account": check_account(account), "after": after, "limit": 2_000}
            deposits, after = self._members.any(Call("/v1/deposits", read_deposits, query), deadline)
            found.update((deposit.deposit_outpoint, deposit) for deposit in deposits)
            if after is None:
                return list(found.values())
        self._members.rotate()
        raise Unavailable("a member's list of pending deposits does not end: repeat the call, which then asks another")

    def event_key(self, id: str) -> str:
        """The `event` by which the feeds identify the request with this id. It needs no connection."""
        return _signing.event_key(self.group.network, self._required_source(), id)

    def _wait(self, id: str, timeout: float, is_done: Callable[[Payment], bool]) -> Payment:
        self._waiters.add(get_ident())
        try:
            return self._poll(id, timeout, is_done)
        finally:
            self._waiters.discard(get_ident())

    def _poll(self, id: str, timeout: float, is_done: Callable[[Payment], bool]) -> Payment:
        call, deadline = dataclasses.replace(self._lookup(id), batching=LOOKUPS), Deadline(timeout)
        why, code = "no member that responded has the request", None
        for _ in deadline.rounds(_POLL_INTERVAL):
            try:
                payment = self._current(call, deadline)
            except Unavailable as error:
                why, code = str(error), error.code
                break
            if payment and is_done(payment):
                return payment
            if payment:
                why, code = payment.explanation or f"its state is {payment.state}", payment.reason
            self._members.rotate()
            time.sleep(max(0, min(len(self._waiters) * _PAUSE_PER_WAITER, deadline.remaining / 2)))
        raise OutcomeUnknown(f"the outcome of {id} is not known yet: {why.rstrip('.')}. {SAME_ID}", code)

    def _current(self, call: Call[Payment], deadline: Deadline) -> Payment | None:
        if self._members.needed == 1:
            return _if_known(lambda: self._members.any(call, deadline))
        for _ in deadline.rounds(_POLL_INTERVAL):
            poll = self._members.each(call, deadline, "unknown_event")
            needed = poll.needed if poll.results else len(self.group.public_keys) // 2 + 1
            if len(poll.results) + len(poll.refusals("unknown_event")) >= needed:
                return agreed_payment(poll)
        raise unavailable(f"{needed} members must respond", poll.failures)

    def _with_all_stops(self, id: str, payment: Payment) -> Payment:
        """A trusted member may have lost its disk, so the others are asked too."""
        if self._members.needed > 1:
            return payment
        views = self._views(self._lookup(id), Deadline(self._timeout), is_majority_needed=False)
        return dataclasses.replace(payment, stops=reported_stops([payment, *views]))

    def _views(self, call: Call[Payment], deadline: Deadline, *, is_majority_needed: bool) -> Iterator[Payment]:
        names = self._members.roster(deadline).names

        def ask(member: str) -> Payment | None:
            return _if_known(lambda: self._members.one(member, call, deadline))

        return filter(None, survey(names, ask, len(names) // 2 + 1 if is_majority_needed else 1, deadline))

    def _lookup(self, id: str) -> Call[Payment]:
        return Call(f"/v1/events/{self.event_key(id)}", read_payment)

    def _required_source(self) -> str:
        if self._source is None:
            raise ValueError("this call needs the name of a source in the policy: pass source to Client")
        return self._source


def _if_known(look_up: Callable[[], Payment]) -> Payment | None:
    try:
        return look_up()
    except Refused as refusal:
        if refusal.code != "unknown_event":
            raise
        return None
