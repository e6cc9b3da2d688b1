"""Tests feeds that believe one member, with members that lag, lie, have gaps, or do not know how a deposit arrived."""

from itertools import islice
from typing import Any
from unittest.mock import patch

from fakes import SHORT, GroupTest, Json, Response, error

from igra_client import FeedGap, ProvisionalPage, Unavailable, _provisional

FEED, PROVISIONAL, DEPOSITS = "/v1/feed", "/v1/feed/provisional", "/v1/deposits"
FAR = 10**15
OF_CUSTOMER: Json = {"via": "account", "account": 7, "depositOutpoint": "u:0"}


def deposit(key: str, position: int = 0, **more: Any) -> Json:
    fields = {"kind": "deposit", "time": 1, "daaScore": 1, "transaction": "t", "amountSompi": "5", "via": "direct"}
    return {**fields, "key": key, "position": position, **more}


def page(cursor: str, *items: Json) -> Json:
    return {"items": items, "next": cursor, "more": False, "through": 1}


def listing(start: int, end: int, *items: Json, final_through: int = 0) -> Json:
    return {**page(f"p{end}", *items), "from": start, "to": end, "finalThrough": final_through}


def gap(end: int) -> Response:
    return error(409, "history_missing", to=end)


def told(page: ProvisionalPage) -> list[str]:
    return [f"{notice.type} {notice.item.key}" for notice in page.notices]


class FeedTest(GroupTest):
    def test_the_feed_continues_at_another_member_if_one_has_no_news(self) -> None:
        self.alpha.on(FEED, page("c1", deposit("a")), page("c1"))
        self.beta.on(FEED, page("c2", deposit("b")))

        pages = list(islice(self.trusting().feed("c0"), 3))

        self.assertEqual([[item.key for item in page.items] for page in pages], [["a"], [], ["b"]])
        self.assertEqual([it["after"] for it in self.alpha.got(FEED) + self.beta.got(FEED)], ["c0", "c1", "c1"])

    def test_an_amount_that_is_not_exact_is_not_handed_over(self) -> None:
        self.alpha.on(FEED, page("c1", deposit("a", amountSompi=5.5)))
        self.beta.on(FEED, page("c1", deposit("a")))

        self.assertEqual(next(self.trusting().feed()).items[0].amount_sompi, 5)

    def test_a_gap_is_read_from_a_member_that_has_the_period(self) -> None:
        self.alpha.on(FEED, gap(20))
        self.beta.on(FEED, page("c0"))
        self.gamma.on(FEED, page("c1", deposit("a")))

        self.assertEqual(next(self.trusting().feed("c0")).cursor, "c1")

    def test_only_a_gap_of_every_member_may_be_skipped(self) -> None:
        self.everywhere(FEED, gap(20))
        self.beta.on(FEED, gap(10))

        with self.assertRaises(FeedGap) as raised:
            next(self.trusting([self.serve(*self.members)]).feed("c0"))
        self.assertEqual(raised.exception.since, 11)
        with self.assertRaisesRegex(Unavailable, "history_missing.*gamma"):
            next(self.trusting([*self.urls[:2], self.down], timeout=SHORT).feed("c0"))

    def test_beside_a_cursor_since_skips_only_its_gap(self) -> None:
        self.everywhere(FEED, gap(10))
        self.assertRaises(FeedGap, next, self.trusting().feed("c0", since=12))
        self.alpha.on(FEED, gap(10), gap(10), page("c1", deposit("a")))

        list(islice(self.trusting().feed("c0", since=11), 2))

        sent = [(query["after"], query["since"]) for query in self.alpha.got(FEED) if "since" in query]
        self.assertEqual(sent, [("c0", "11")])

    def test_an_account_is_taken_from_the_only_member_that_knows_it_even_if_that_one_lags(self) -> None:
        self.alpha.on(FEED, page("c1", deposit("a", via="unknown"), deposit("b", via="unknown")))
        self.beta.on(FEED, page("c1", deposit("a", via="unknown"), deposit("b", via="mining")))
        for urls in (self.urls, [self.serve(self.gamma, self.alpha, self.beta)]):
            self.gamma.on(FEED, page("c0"), error(503, "busy"), page("c1", deposit("a", **OF_CUSTOMER)))

            items = next(self.trusting(urls).feed("c0")).items

            ways = [(item.via, item.account, item.deposit_outpoint) for item in items]
            self.assertEqual(ways, [("account", 7, "u:0"), ("mining", None, None)])

    def test_a_deposit_that_nobody_knows_does_not_stop_the_feed(self) -> None:
        self.everywhere(FEED, page("c1", deposit("a", via="unknown")))
        for client in (self.trusting(), self.trusting([*self.urls[:2], self.down], timeout=SHORT)):
            self.assertEqual([item.via for item in next(client.feed()).items], ["unknown"])

    def test_each_item_is_announced_once_and_withdrawn_after_a_restart_if_it_is_undone(self) -> None:
        first = listing(0, 30, deposit("kept", 10), deposit("lost", 20), deposit("moved", 25), deposit("later", 30))
        self.alpha.on(PROVISIONAL, first, listing(10, 29, deposit("moved", 26), deposit("new", 27)))
        before = next(self.client().provisional_feed())

        after = next(self.client().provisional_feed(before.state))

        self.assertEqual(told(before), ["settled kept", "settled lost", "settled moved", "settled later"])
        self.assertEqual(told(after), ["undone lost", "settled new"])
        self.assertEqual((after.notices[0].item.amount_sompi, after.notices[0].final), (5, False))
        self.assertEqual(self.alpha.got(PROVISIONAL)[1]["after"], "p30")

    def test_the_state_drops_final_items(self) -> None:
        self.alpha.on(PROVISIONAL, listing(0, 30, deposit("old", 10), deposit("young", 11), final_through=10))

        state = next(self.client().provisional_feed()).state

        self.assertEqual(("old" in state, "young" in state), (False, True))

    def test_notices_come_from_members_that_have_the_route_and_know_the_account(self) -> None:
        self.beta.on(PROVISIONAL, listing(0, 9, deposit("a", 9, via="unknown")))
        self.gamma.on(PROVISIONAL, listing(0, 9, deposit("a", 9, **OF_CUSTOMER)))

        self.assertEqual(next(self.client().provisional_feed()).notices[0].item.account, 7)

    def test_each_provisional_page_comes_from_the_next_member(self) -> None:
        self.everywhere(PROVISIONAL, {**listing(0, 9, deposit("a", 9)), "more": True})
        self.everywhere(DEPOSITS, {"deposits": []})
        client = self.client()

        for _ in islice(client.provisional_feed(), 6):
            # Other calls do not change whose turn it is.
            for _ in range(2):
                client.pending_deposits(0)

        self.assertEqual([len(member.got(PROVISIONAL)) for member in self.members], [2, 2, 2])

    def test_an_impossible_provisional_page_is_taken_from_another_member(self) -> None:
        changes: list[Json] = [{"memo": "\ud800"}, {"x": "x" * 5_000}, {"account": 2**64}, {"amountSompi": str(2**63)}]
        items = [deposit("x", FAR), deposit("x", 0), deposit("x\n", 5), *(deposit("x", 5, **it) for it in changes)]
        lies: list[Json | Response] = [listing(0, 9, item) for item in items]
        self.beta.on(PROVISIONAL, listing(0, 9, deposit("a", 9)))
        for lie in (*lies, {**listing(0, 9), "next": "p" * 20_000}, error(400, "no")):
            self.alpha.on(PROVISIONAL, lie)

            self.assertEqual(told(next(self.client().provisional_feed())), ["settled a"])

        self.alpha.on("/v1/identity", {"group": "00" * 32, "member": "alpha"})
        self.assertEqual(told(next(self.client().provisional_feed())), ["settled a"])

    def test_the_provisional_feed_recovers_from_a_saved_cursor_far_ahead(self) -> None:
        self.alpha.on(PROVISIONAL, listing(0, FAR, deposit("a", 5), deposit("false", FAR)))
        state = next(self.client().provisional_feed()).state
        self.alpha.on(PROVISIONAL, listing(FAR, FAR + 1))
        self.beta.on(PROVISIONAL, listing(FAR + 1, FAR + 1))
        self.gamma.on(PROVISIONAL, listing(FAR + 1, FAR + 1), listing(0, 9, deposit("a", 5), deposit("b", 9)))

        pages = list(islice(self.client().provisional_feed(state), 3))

        self.assertEqual(list(map(told, pages)), [[], [], ["undone false", "settled b"]])
        self.assertEqual([query.get("after") for query in self.gamma.got(PROVISIONAL)], [f"p{FAR + 1}", None])

    def test_the_provisional_feed_recovers_from_a_cursor_that_members_refuse(self) -> None:
        self.everywhere(PROVISIONAL, error(400, "malformed_cursor"), listing(0, 9, deposit("a", 9)))
        self.alpha.on(PROVISIONAL, listing(0, 5))

        pages = list(islice(self.client().provisional_feed(), 2))

        self.assertEqual((told(pages[1]), "after" in self.beta.got(PROVISIONAL)[1]), (["settled a"], False))

    def test_one_member_that_lags_does_not_restart_the_provisional_feed(self) -> None:
        self.everywhere(PROVISIONAL, listing(0, 9))
        self.beta.on(PROVISIONAL, listing(9, 9))

        list(islice(self.client().provisional_feed(), 6))

        self.assertEqual([query.get("after") for query in self.beta.got(PROVISIONAL)], ["p9", "p9"])

    def test_the_earliest_items_are_forgotten_if_too_many_are_held(self) -> None:
        self.alpha.on(PROVISIONAL, listing(0, 9, deposit("first", 9), deposit("second", 9)))
        self.beta.on(PROVISIONAL, listing(0, 5, deposit("third", 5)))

        with patch.object(_provisional, "MOST_HELD", 2):
            _, last = islice(self.client().provisional_feed(), 2)

        self.assertEqual([key in last.state for key in ("first", "second", "third")], [False, True, True])

    def test_endless_pending_deposits_end_at_the_timeout_and_the_next_call_goes_elsewhere(self) -> None:
        self.everywhere(DEPOSITS, {"deposits": []})
        self.alpha.on(DEPOSITS, {"deposits": [], "next": "d1"})
        client = self.client(timeout=SHORT)

        self.assertRaisesRegex(Unavailable, "does not end", client.pending_deposits, 0)
        self.assertEqual(client.pending_deposits(0), [])

    def test_pending_deposits_come_from_all_pages(self) -> None:
        fields = {"transaction": "t", "amountSompi": "5", "time": 1, "confirmations": 2}
        first, second = ({"deposits": [{**fields, "depositOutpoint": name}]} for name in ("u:0", "u:1"))
        self.alpha.on(DEPOSITS, {**first, "next": "d1"}, second)

        deposits = self.client().pending_deposits(0)

        self.assertEqual([deposit.deposit_outpoint for deposit in deposits], ["u:0", "u:1"])
        self.assertEqual(self.alpha.got(DEPOSITS)[1], {"account": "0", "after": "d1", "limit": "2000"})
