"""Reads the final feed from all members, and returns the part on which enough of them agree.

A page claims that its items are all there are up to its cursor. Each member's page ends at a different place, so the
claims are compared one transaction at a time.
"""

import time
from dataclasses import dataclass

from ._agreement import Poll
from ._cursor import cursor_at, place_of_cursor, place_of_item
from ._errors import FeedGap, Unavailable
from ._http import Call, Query
from ._members import Members
from ._models import FeedPage, Item, Json, read_feed_page, read_item
from ._retries import Deadline, unavailable

_POLL_INTERVAL = 1.0
_GAP = "history_missing"


@dataclass(frozen=True)
class _Claim:
    page: FeedPage
    end: str
    items: dict[str, list[Item]]
    """By place."""


@dataclass(frozen=True)
class AgreedFeed:
    members: Members
    timeout: float
    group_id: str
    accept_unknown_until: int

    def page(self, query: Query, wait: int) -> FeedPage:
        # One member's news is of no use until others have it too, so this polls instead of waiting at a member.
        time.sleep(min(wait, _POLL_INTERVAL))
        deadline = Deadline(self.timeout)
        for _ in deadline.rounds():
            poll = self.members.each(Call("/v1/feed", _read_claim, query), deadline, _GAP)
            if page := self._agreed_page(poll, query, is_patient=True):
                return page
            if isinstance(_error(poll), FeedGap):
                break
        page = self._agreed_page(poll, query, is_patient=False)
        if not page:
            raise _error(poll)
        return page

    def _agreed_page(self, poll: Poll[_Claim], query: Query, is_patient: bool) -> FeedPage | None:
        """None if it is worth asking again. A patient caller waits for members that may know more about an item."""
        if not poll.is_enough(poll.results):
            return None
        start = end = last = place_of_cursor(str(query["after"])) if query["after"] else ""
        items, is_blocked = list[Item](), bool(_gap_end(poll))
        without_gap = len(poll.results) + len(poll.failures) - len(poll.refusals(_GAP))
        for place in sorted({at for _, it in poll.results for at in (it.end, *it.items) if at > start}):
            versions = [(name, it.items.get(place, [])) for name, it in poll.results if it.end >= place]
            if not poll.is_enough(versions):
                break
            transaction = _agreed_transaction(poll, versions)
            if transaction:
                found, is_complete = transaction
                # A final item comes only once, so it is worth waiting for a member that is down or behind.
                absent = without_gap - len(versions)
                is_awaited = absent > 0 and not is_complete
                unconfirmed = [it for it in found if absent and _may_be_completed(it, versions, poll.needed - absent)]
            else:
                found, is_awaited = _shared_items(poll, versions), True
                unconfirmed = [it for it in found if it.amount_sompi is None]
                # Without an unknown amount, nothing would tell the caller that an item may be missing.
                if not unconfirmed:
                    is_blocked = True
                    break
            if is_awaited:
                times = ((it.key, _time_to_accept(poll, it, versions)) for it in unconfirmed)
                unaccepted = next(((key, at) for key, at in times if at > self.accept_unknown_until), None)
                if items and (is_patient or unaccepted):
                    break
                if is_patient:
                    return None
                if unaccepted:
                    raise _unconfirmed(*unaccepted, poll)
            items += found
            end, last = place, place if found else last
        if end == start and is_blocked:
            return None
        # Only a page that ends where the agreed items end says anything about the balance after them.
        level = [(name, it) for name, it in poll.results if it.end >= last and max(it.items, default="") <= end]
        through = poll.reached([(name, it.page.through) for name, it in level if not it.page.more])
        return FeedPage(
            items=items,
            cursor=cursor_at(self.group_id, end),
            more=poll.is_enough(
                (name, it) for name, it in poll.results if it.page.more or max(it.items, default="") > end
            ),
            balance_sompi=poll.one([(name, it.page.balance_sompi) for name, it in level]),
            through=max(through, items[-1].time if items else 0),
        )


def _agreed_transaction(poll: Poll[_Claim], versions: list[tuple[str, list[Item]]]) -> tuple[list[Item], bool] | None:
    """The items at one place, and whether they are complete. Their amounts add up only if they are taken together."""
    amounts = [(name, [(_identity(it), it.amount_sompi) for it in of]) for name, of in versions]
    agreed = poll.agreed(amounts)
    if not agreed:
        return None
    best = min(agreed, key=lambda rows: sum(sompi is None for _, sompi in rows))
    same = [version for version, (_, rows) in zip(versions, amounts, strict=True) if rows == best]
    merged = [_agreed_item(poll, [(name, items[at]) for name, items in same]) for at in range(len(best))]
    return [item for item, _ in merged], all(is_complete for _, is_complete in merged)


def _shared_items(poll: Poll[_Claim], versions: list[tuple[str, list[Item]]]) -> list[Item]:
    """The items that enough members have in common, if they differ only in amounts and in the remainder."""
    outlines = [(name, [_identity(it) for it in of if not _is_remainder(it)]) for name, of in versions]
    agreed = poll.one(outlines)
    if agreed is None:
        return []
    same = [version for version, (_, outline) in zip(versions, outlines, strict=True) if outline == agreed]
    indexed = [(name, {_identity(it): it for it in of}) for name, of in same]
    shared = [identity for identity in indexed[0][1] if all(identity in of for _, of in indexed)]
    return [_agreed_item(poll, [(name, of[identity]) for name, of in indexed])[0] for identity in shared]


def _identity(item: Item) -> tuple[str | None, ...]:
    return item.key, item.kind, item.event, _fixed_origin(item)


def _fixed_origin(item: Item) -> str | None:
    """An honest member may not know that a deposit came from the reserve."""
    return None if item.origin == "reserve" else item.origin


def _is_remainder(item: Item) -> bool:
    """A member derives this item from the other amounts, so a member that lacks one of them may add or omit it."""
    return item.kind == "transfer" or (item.kind == "deposit" and item.via == "own_payment")


def _agreed_item(poll: Poll[_Claim], copies: list[tuple[str, Item]]) -> tuple[Item, bool]:
    """An honest member may lack these fields, or have another time. A field without agreement is left unknown."""
    first = copies[0][1]
    json: Json = {name: first.json.get(name) for name in ("key", "kind", "daaScore", "transaction", "event")}
    json["reserve"] = poll.one([(name, it.reserve or None) for name, it in copies])
    json["origin"] = "reserve" if json["reserve"] and first.kind == "deposit" else _fixed_origin(first)
    is_known = first.amount_sompi is not None and all(it.amount_sompi == first.amount_sompi for _, it in copies)
    json["amountSompi"] = str(first.amount_sompi) if is_known else None
    for field in ("source", "id", "recipient", "memo"):
        json[field] = poll.one([(name, it.json.get(field)) for name, it in copies])
    alike = [(name, it) for name, it in copies if it.reserve == bool(json["reserve"])]
    arrivals = [(name, (it.via, it.account, it.deposit_outpoint)) for name, it in alike if it.via != "unknown"]
    json["via"], json["account"], json["depositOutpoint"] = poll.one(arrivals) or (None, None, None)
    json["time"] = poll.reached([(name, it.time) for name, it in copies])
    item = read_item(json)
    same = [(name, it) for name, it in alike if (it.time, it.recipient) == (item.time, item.recipient)]
    return item, poll.is_enough(same) and item.via != "unknown" and item.amount_sompi is not None


def _may_be_completed(item: Item, versions: list[tuple[str, list[Item]]], needed: int) -> bool:
    """Whether the item lacks its account or its amount, and `needed` members report that field."""
    copies = [it for _, of in versions for it in of if it.key == item.key]
    accounts, amounts = sum(it.account is not None for it in copies), sum(it.amount_sompi is not None for it in copies)
    return (item.via == "unknown" and accounts >= needed) or (item.amount_sompi is None and amounts >= needed)


def _time_to_accept(poll: Poll[_Claim], item: Item, versions: list[tuple[str, list[Item]]]) -> int:
    """The agreed time, or else the latest, so that one member cannot backdate an item into the accepted period."""
    times = [(name, next((it.time for it in of if it.key == item.key), None)) for name, of in versions]
    agreed = poll.one(times)
    return max(at for _, at in times if at is not None) if agreed is None else agreed


def _unconfirmed(key: str, at: int, poll: Poll[_Claim]) -> Unavailable:
    summary = (
        f"too few members confirm the account or the amount of {key}: bring back any member that is down or behind, "
        f"or accept the item without that field by passing accept_unknown_until={at}"
    )
    return Unavailable(str(unavailable(summary, poll.failures)), "item_unconfirmed", {"key": key, "time": at})


def _gap_end(poll: Poll[_Claim]) -> int:
    """A time up to which enough members have a gap, or 0. It skips no period that enough of them have."""
    ends = [(name, it.details["to"]) for name, it in poll.refusals(_GAP) if type(it.details.get("to")) is int]
    return max(0, min(poll.reached(ends), -poll.reached([(name, -end) for name, end in ends])))


def _error(poll: Poll[_Claim]) -> FeedGap | Unavailable:
    responded = ", ".join(name for name, _ in poll.results) or "none"
    summary = f"{poll.needed} members must agree on the next items of the feed (pages came from: {responded})"
    error, end = unavailable(summary, poll.failures), _gap_end(poll)
    if not end:
        # One member's details could make the caller skip a gap.
        return Unavailable(str(error), error.code)
    if len(poll.results) + len(poll.failures) - len(poll.refusals(_GAP)) >= poll.needed:
        return Unavailable(str(error), _GAP, {"to": end})
    return FeedGap(f"{summary}, but too many have a gap here. To skip it, pass since={end + 1}", _GAP, {"to": end})


def _read_claim(json: Json) -> _Claim:
    page, items = read_feed_page(json), dict[str, list[Item]]()
    for item in page.items:
        items.setdefault(place_of_item(item), []).append(item)
    return _Claim(page, place_of_cursor(page.cursor), items)
