"""Reaches any member of a group, a particular one, or each of them."""

import math
import time
from copy import copy
from dataclasses import dataclass, field
from random import SystemRandom

from ._agreement import Poll
from ._batches import COPIES, Batcher
from ._errors import OutcomeUnknown, Refused
from ._group import Group
from ._http import Call, Endpoint, Failure
from ._models import Json, required, word
from ._retries import Deadline, unavailable

SAME_ID = "The request may still be paid, so repeat it only with the same id"
OWN_URLS = "pass one URL for each member, or accept the word of any one member with trust_one_member=True"
# A URL that has failed is tried last for this many seconds.
_AVOIDED = 30
# A load balancer that chooses at random misses a member in about one of 3 000 searches, or fewer.
_TRIES_PER_MEMBER = 8
# Another member may have newer tokens, or know more about a payment.
_REFUSALS_OF_ONE = {"forbidden", "payment_unknown", "unauthorized"}


@dataclass(frozen=True)
class Roster:
    """The members by name, or by URL if no single member is trusted."""

    names: list[str]
    quorum: int


@dataclass
class _Route:
    """A URL, and what is known about it."""

    endpoint: Endpoint
    batcher: Batcher
    members: set[str] = field(default_factory=set)
    name: str | None = None
    """The name that the URL gave when its group was verified."""
    is_shared: bool = False
    failed_at: float = -math.inf
    hung_at: float = -math.inf
    resting: dict[str | None, tuple[float, Failure]] = field(default_factory=dict)
    """For a member, or for whichever responds: the end of its Retry-After, and the response that asked for it."""


class Members:
    def __init__(
        self, group: Group, endpoints: list[Endpoint], request_timeout: float, quorum: int, needed: int
    ) -> None:
        self.needed = needed
        self._quorum = quorum
        self._group = group
        self._routes = [_Route(endpoint, Batcher(endpoint)) for endpoint in endpoints]
        self._request_timeout = request_timeout
        self._size = len(group.public_keys)
        self._may_share_urls = len(endpoints) < self._size

    def any[T](self, call: Call[T], deadline: Deadline) -> T:
        """Returns the first member's result. Raises Refused, Unavailable, or for a POST request OutcomeUnknown.

        A refusal counts only if the needed number of URLs return its code.
        """
        failures: dict[str, Failure] = {}
        history: list[Failure] = []
        tries = self._size if self._may_share_urls else 1
        for _ in deadline.rounds():
            for route in self._in_order(None):
                try:
                    return self._at(route, call, None, tries, deadline, history)
                except Failure as failure:
                    failures[route.endpoint.url] = failure
                    if any(map(_is_conclusive, self._agreed_refusals(failures))) or deadline.remaining <= 0:
                        break
            if self._agreed_refusals(failures):
                break
        error = unavailable("no member could serve the call", failures)
        if call.body is not None and any(failure.may_have_acted for failure in history):
            raise OutcomeUnknown(f"{error}. {SAME_ID}", error.code, error.details)
        refusals = self._agreed_refusals(failures)
        raise _refused(max(refusals, key=_is_conclusive)) if refusals else error

    def one[T](self, member: str, call: Call[T], deadline: Deadline) -> T:
        """Searches once for a member of the roster, and returns its result. Raises Refused or Failure."""
        if self.needed > 1:
            try:
                return self._vote(next(it for it in self._routes if it.endpoint.url == member), call, deadline)[1]
            except Failure as failure:
                raise _refused(failure) if failure.is_refusal else failure from None
        found = Failure("none of the URLs leads to this member", was_sent=False)
        tries = self._size * _TRIES_PER_MEMBER if self._may_share_urls else 1
        for route in self._in_order(member):
            try:
                return self._at(route, call, member, tries, deadline, [])
            except Failure as failure:
                if failure.is_refusal and (failure.member == member or route.members == {member}):
                    raise _refused(failure) from None
                if failure.code != "misdirected":
                    found = failure
                if failure.member == member or deadline.remaining <= 0:
                    break
        raise found

    def each[T](self, call: Call[T], deadline: Deadline, expected: str = "") -> Poll[T]:
        """Asks once at each URL. Raises Refused if refusals other than the `expected` code rule out an agreement."""
        poll, candidates, refusal = Poll[T](self.needed), set[str](), None
        for route in sorted(self._routes, key=lambda route: route.hung_at):
            url = route.endpoint.url
            try:
                responses = len(poll.results) + len(poll.refusals(expected))
                if responses >= self._quorum and time.monotonic() < route.hung_at + _AVOIDED:
                    raise Failure("it has not responded to a recent request")
                poll.results.append(self._vote(route, call, deadline))
            except Failure as failure:
                poll.failures[url], failure.member = failure, route.name
                if failure.timed_out:
                    route.hung_at = time.monotonic()
                if failure.is_refusal and failure.code != expected:
                    refusal = refusal or _refused(failure)
                    continue
            candidates.add(route.name or url)
        if len(candidates) < self.needed:
            raise refusal or Refused(f"several URLs lead to the same member: {OWN_URLS}", "shared_url")
        return poll

    def roster(self, deadline: Deadline) -> Roster:
        if self.needed > 1:
            # A dishonest member could list names to which only it responds.
            return Roster(list(dict.fromkeys(route.endpoint.url for route in self._routes)), self._quorum)
        return self.any(Call("/v1/group", self._read_roster), deadline)

    def rotate(self) -> None:
        """Sends the next call to another URL, so that a member that lags cannot hold up a caller that polls."""
        first = self._in_order(None)[0]
        self._routes = sorted(self._routes, key=lambda route: route is first)

    def fork(self) -> Members:
        """The same members, in an order that other callers do not rotate."""
        return copy(self)

    def shuffled(self) -> Members:
        """The same members in a random order, whatever seed the application sets. A URL that has failed stays last."""
        fork, chance = self.fork(), SystemRandom()
        fork._routes = sorted(self._routes, key=lambda _: chance.random())
        return fork

    def _agreed_refusals(self, failures: dict[str, Failure]) -> list[Failure]:
        refusals = [failure for failure in failures.values() if failure.is_refusal]
        return [one for one in refusals if sum(other.code == one.code for other in refusals) >= self.needed]

    def _vote[T](self, route: _Route, call: Call[T], deadline: Deadline) -> tuple[str, T]:
        """A URL has one vote, because a dishonest member can claim any name.

        Behind a load balancer, it could vote at several URLs. Honest members there decline requests for another name.
        """
        try:
            name = route.name or self._verify(route, self._timeout(deadline))
            if not route.is_shared:
                return name, self._at(route, call, name, 1, deadline, [])
        except Failure as failure:
            if failure.code != "misdirected":
                raise
            route.is_shared = True
        raise Failure(f"{route.endpoint.url} leads to several members: {OWN_URLS}", 400, "shared_url")

    def _in_order(self, member: str | None) -> list[_Route]:
        recently = time.monotonic() - _AVOIDED
        return sorted(self._routes, key=lambda route: (member not in route.members, max(route.failed_at, recently)))

    def _at[T](
        self, route: _Route, call: Call[T], member: str | None, tries: int, deadline: Deadline, history: list[Failure]
    ) -> T:
        """Repeats a request at one URL while a load balancer may choose a better member. Adds to `history`."""
        rest = route.resting.get(member)
        if rest and time.monotonic() < rest[0]:
            raise rest[1].with_traceback(None)
        while True:
            try:
                return self._send(route, call, member, deadline)
            except Failure as failure:
                history.append(failure)
                tries -= 1
                is_final = failure.member or failure.timed_out or failure.status == 429 or _is_conclusive(failure)
                if tries and not is_final and deadline.remaining > 0:
                    continue
                if not failure.is_refusal and failure.code != "misdirected":
                    route.failed_at = time.monotonic()
                    route.resting[member] = (route.failed_at + failure.retry_after, failure)
                raise

    def _send[T](self, route: _Route, call: Call[T], member: str | None, deadline: Deadline) -> T:
        timeout = self._timeout(deadline)
        # A member checks the group of a signed request by itself, so a token for payments needs no role `read`.
        if not route.name and call.path != "/v1/events":
            self._verify(route, timeout)
        result, responder = route.batcher.send(call, member, timeout + int(call.query.get("wait") or 0))
        if member and responder == member:
            route.members.add(member)
        # A proxy can strip the header, and any member then serves the request.
        if member and responder != member and route.members != {member}:
            raise Failure("another member has responded", code="misdirected")
        return result

    def _timeout(self, deadline: Deadline) -> float:
        return min(self._request_timeout, max(deadline.remaining, 1))

    def _verify(self, route: _Route, timeout: float) -> str:
        """Another group's feed would credit deposits that this group never received."""
        identity = Call(
            "/v1/identity", lambda json: (required(json, "group", str), word(json, "member")), batching=COPIES
        )
        (group, member), _ = route.batcher.send(identity, None, timeout)
        if group != self._group.id:
            problem = f"{route.endpoint.url} does not belong to the group {self._group.address}"
            raise Failure(f"{problem}: correct the URL, or the group's keys", 400, "wrong_group")
        route.members.add(member)
        route.name = member
        return member

    def _read_roster(self, json: Json) -> Roster:
        names = [word(member, "name") for member in required(json, "members", list)]
        quorum = max(required(json, "quorum", int), self._quorum)
        if len(set(names)) != self._size or quorum > self._size:
            raise TypeError("its members do not fit the group's public keys")
        return Roster(names, quorum)


def _is_conclusive(failure: Failure) -> bool:
    """Offering a rejected payment to the other members could leave them with different requests under one id."""
    return failure.is_refusal and failure.code not in _REFUSALS_OF_ONE


def _refused(failure: Failure) -> Refused:
    return Refused(failure.message, failure.code, failure.details)
