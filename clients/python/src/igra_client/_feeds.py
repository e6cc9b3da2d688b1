"""Follows a feed. `Feed` believes one member for each page, and turns to others for what that member lacks."""

import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Protocol

from ._errors import FeedGap, IgraError, Refused, Unavailable
from ._http import Call, Failure, Query
from ._members import Members
from ._models import Item, Json, read_item
from ._retries import Deadline, survey

# A member waits this many seconds for news, so a member that lags delays news by no more than that.
_WAIT = 3
_PAGE = 1_000
# A member with too many waiting clients responds at once.
_IDLE_PAUSE = 0.2


class _Page(Protocol):
    @property
    def items(self) -> list[Item]: ...
    @property
    def cursor(self) -> str: ...
    @property
    def more(self) -> bool: ...


def pages[P: _Page](read_page: Callable[[Query, int], P], after: str | None, since: int | None = None) -> Iterator[P]:
    # A member would skip everything between a saved cursor and `since`, so it gets both only to skip a gap.
    more, start = True, since if after is None else None
    while True:
        query = {"after": after, "since": start, "limit": _PAGE}
        try:
            page = read_page(query, 0 if more else _WAIT)
        except IgraError as error:
            if not _is_gap(error) or since is None or since > error.details["to"] + 1:
                raise
            page = read_page({**query, "since": since}, 0)
        after, more = page.cursor, page.more
        yield page


@dataclass(frozen=True)
class Feed[P: _Page]:
    members: Members
    timeout: float
    path: str
    read: Callable[[Json], P]
    is_final: bool

    def page(self, query: Query, wait: int) -> P:
        page = self._page(query, wait)
        self._attribute_deposits(page.items, query)
        if not page.items and not page.more:
            if self.is_final:
                self.members.rotate()
            time.sleep(_IDLE_PAUSE)
        return page

    def _page(self, query: Query, wait: int) -> P:
        try:
            return self.members.any(Call(self.path, self.read, {**query, "wait": wait}), Deadline(self.timeout))
        except Refused as refusal:
            if not _is_gap(refusal):
                raise
            gap = refusal
        return self._page_across(gap, Call(self.path, self.read, query))

    def _page_across(self, gap: Refused, call: Call[P]) -> P:
        """Finds a member that does not have the gap."""
        deadline = Deadline(self.timeout)

        def ask(member: str) -> P | Refused:
            try:
                page = self.members.one(member, call, deadline)
            except Refused as refusal:
                if not _is_gap(refusal):
                    raise
                return refusal
            if page.cursor == call.query["after"]:
                raise Failure("this member has not reached that period yet")
            return page

        names = self.members.roster(deadline).names
        try:
            for result in survey(names, ask, len(names), deadline):
                if not isinstance(result, Refused):
                    return result
                gap = min(gap, result, key=lambda refusal: int(refusal.details["to"]))
        except Unavailable as error:
            raise Unavailable(f"{gap}. To rule out other members, {error}", gap.code, gap.details) from None
        raise FeedGap(f"every member has a gap here. One of them reports: {gap}", gap.code, gap.details)

    def _attribute_deposits(self, items: list[Item], query: Query) -> None:
        """Replaces each `via` that is unknown, if another member knows how the deposit arrived."""
        unknown = {item.key: at for at, item in enumerate(items) if item.via == "unknown"}
        if not unknown:
            return
        deadline = Deadline(self.timeout)
        call = Call(self.path, self.read, {**query, "gaps": "true"} if self.is_final else query)

        def ask(member: str) -> None:
            page = self.members.one(member, call, deadline)
            for other in page.items:
                if other.key in unknown and other.via != "unknown":
                    at = unknown.pop(other.key)
                    names = ("via", "account", "depositOutpoint", *(("origin", "reserve") if other.reserve else ()))
                    arrival = {name: other.json.get(name) for name in names}
                    items[at] = read_item({**items[at].json, **arrival})
            if not page.more and unknown.keys() - {other.key for other in page.items}:
                raise Failure("this member has not reached the deposit yet")

        names = self.members.roster(deadline).names
        # A final item comes only once, so it is worth waiting for a member that is down or behind.
        with suppress(Refused, Unavailable):
            for _ in survey(names, ask, len(names) if self.is_final else 0, deadline):
                if not unknown:
                    return


def _is_gap(error: IgraError) -> bool:
    return error.code == "history_missing" and isinstance(error.details.get("to"), int)
