"""Tests a 3-of-4 group in which alpha is dishonest, often while delta is down."""

from random import Random
from typing import Any

from fakes import HANG, SHORT, WALLETS, GroupTest, Json, Response, error, group_of

from igra_client import Client, FeedGap, FeedPage, IgraError, OutcomeUnknown, Refused, Unavailable
from igra_client._cursor import cursor_at, place_of_cursor
from igra_client._signing import event_key

GROUP = group_of(WALLETS[1])
FEED, PAY, LOOKUP = "/v1/feed", "/v1/events", "/v1/events/" + event_key(GROUP.network, "desk", "rent")
CHALLENGE, CANCEL = "/v1/commands/challenge", "/v1/commands"
UNKNOWN: Json = {"via": "unknown", "account": None, "depositOutpoint": None}


def cursor(daa_score: int) -> str:
    return cursor_at(GROUP.id, f"{daa_score:016x}{'f' * 64}")


def deposit(daa_score: int, **changes: Any) -> Json:
    fields = {"key": f"d{daa_score}", "kind": "deposit", "time": daa_score, "transaction": "a" * 64, "amountSompi": "5"}
    return {**fields, "daaScore": daa_score, "via": "account", "account": 1, "depositOutpoint": "u:0", **changes}


def spending(**amounts: str | None) -> Json:
    """A page with one transaction, which has an item of each of these kinds."""
    place = {"time": 20, "daaScore": 20, "transaction": "a" * 64}
    items = [{**place, "key": kind, "kind": kind, "amountSompi": sompi} for kind, sompi in amounts.items()]
    return page(40, *[{**it, "via": "own_payment"} if it["kind"] == "deposit" else it for it in items])


def page(end: int, *items: Json, **changes: Any) -> Json:
    return {"items": items, "next": cursor(end), "more": False, "through": end, "balanceSompi": "10", **changes}


def gap(end: int) -> Response:
    return error(409, "history_missing", to=end)


def view(state: str, **changes: Any) -> Json:
    return {"event": "e", "state": state, "transaction": "t", "amountSompi": "5", "stops": [], **changes}


def keys(page: FeedPage) -> list[str]:
    return [item.key for item in page.items]


class AgreementTest(GroupTest):
    group = GROUP

    def without_delta(self, **options: Any) -> Client:
        return self.client([*self.urls[:3], self.down], **options)

    def first_page(self, client: Client, *responses: Json | Response, since: int | None = None) -> FeedPage:
        for member, response in zip(self.members, responses):
            member.on(FEED, response)
        return next(client.feed(cursor(10), since=since))

    def test_a_cursor_has_the_format_of_the_members(self) -> None:
        kept = "c1BwcHBwcHBwcAAAAAAAAE0v__________________________________________IPmQghY0"
        place = f"{1234:016x}{'f' * 64}"

        self.assertEqual((place_of_cursor(kept), cursor_at("07" * 32, place)), (place, kept))

    def test_no_lie_changes_or_stalls_the_feed(self) -> None:
        one, two = deposit(20), deposit(30)
        lies: dict[str, Json | Response] = {
            "invented deposit": page(40, one, deposit(25), two),
            "invented void": page(40, one, deposit(20, key="v", kind="void", amountSompi="0", event="e"), two),
            "repeated deposit": page(40, deposit(5), one, one, two),
            "other account": page(40, deposit(20, account=2), deposit(30, account=True)),
            "other fields": page(40, deposit(20, time=1, memo="x", extra=1), deposit(30, origin="predecessor")),
            "other amount": page(40, deposit(20, amountSompi="6"), deposit(30, amountSompi=None)),
            "no account": page(40, deposit(20, **UNKNOWN), deposit(30, via="direct", account=None)),
            "invented refill": page(40, deposit(20, reserve=True, origin="reserve"), two),
            "hidden deposit": page(40, two),
            "later cursor": page(9_000, one, two),
            "skipped deposits": page(9_000),
            "tiny step": page(11, more=True),
            "other balance": page(40, one, two, balanceSompi="99"),
            "invalid place": page(40, deposit(20, transaction="FF" * 32), deposit(-1)),
            "gap": gap(9_000),
            "refusal": error(400, "malformed_cursor"),
        }
        for name, lie in lies.items():
            with self.subTest(name):
                read = self.first_page(self.without_delta(), lie, page(40, one, two), page(40, one, two))

                known = [{name: it for name, it in item.json.items() if it is not None} for item in read.items]
                self.assertEqual(known, [one, two])
                self.assertEqual(
                    (read.cursor, read.more, read.balance_sompi, read.through), (cursor(40), False, 10, 40)
                )

    def test_a_refill_is_marked_if_enough_members_mark_it_and_never_passes_for_new_funds(self) -> None:
        direct = deposit(20, via="direct", account=None, depositOutpoint=None)
        refill, unknown = {**direct, "reserve": True, "origin": "reserve"}, deposit(20, **UNKNOWN)
        for copies, expected in [
            ((direct, unknown, refill, refill), (True, "reserve", "direct")),
            ((direct, unknown, unknown, refill), (False, None, "unknown")),
        ]:
            (item,) = self.first_page(self.client(), *(page(40, it) for it in copies)).items

            self.assertEqual((item.reserve, item.origin, item.via), expected)

    def test_a_false_identity_does_not_stall_the_feed(self) -> None:
        for group, name in [("00" * 32, "alpha"), (GROUP.id, "beta"), (GROUP.id, "a\nb")]:
            self.alpha.on("/v1/identity", {"group": group, "member": name})
            self.alpha.name = name

            read = self.first_page(self.without_delta(), page(40), page(40, deposit(20)), page(40, deposit(20)))

            self.assertEqual(keys(read), ["d20"])

    def test_a_member_that_has_hung_is_asked_only_if_no_quorum_responds(self) -> None:
        self.everywhere(LOOKUP, view("held"))
        self.alpha.on(LOOKUP, HANG, view("held"))
        client = self.client(request_timeout=SHORT)

        for _ in range(2):
            client.payment("rent")
        self.assertEqual(len(self.alpha.got(LOOKUP)), 1)
        self.beta.on(LOOKUP, error(503, "busy"))
        client.payment("rent")
        self.assertEqual(len(self.alpha.got(LOOKUP)), 2)

    def test_the_feed_ends_where_the_agreement_ends(self) -> None:
        honest = page(40, deposit(20), deposit(30)), page(25, deposit(20), balanceSompi="5")
        read = self.first_page(self.without_delta(), page(9_000, deposit(20)), *honest)
        self.assertEqual((keys(read), read.cursor, read.balance_sompi, read.through), (["d20"], cursor(25), None, 25))

        self.gamma.on(FEED, honest[0])
        self.assertEqual(keys(next(self.without_delta().feed(read.cursor))), ["d30"])

    def test_two_members_that_disagree_yield_nothing(self) -> None:
        with self.assertRaisesRegex(Unavailable, "2 members must agree.*alpha, beta"):
            self.first_page(self.client(self.urls[:2], timeout=SHORT), page(40), page(40, deposit(20)))

    def test_the_feed_waits_for_a_second_member_that_knows_the_account_or_the_amount(self) -> None:
        full = page(40, deposit(20))
        no_account, no_amount = page(40, deposit(20, **UNKNOWN)), page(40, deposit(20, amountSompi=None))
        cases: list[list[Json | Response]] = [
            [no_account] * 2,
            [no_amount] * 2,
            [page(40, deposit(20, time=1)), gap(20)],
        ]
        for lacking in cases:
            self.members[3].on(FEED, page(15), error(503, "busy"), full)

            (item,) = self.first_page(self.client(), *lacking, full).items

            self.assertEqual((item.account, item.amount_sompi, item.time), (1, 5, 20))

    def test_what_only_one_member_knows_stays_unknown_and_does_not_stall_the_feed(self) -> None:
        pages = [page(40, it) for it in (deposit(20, id="x", time=99), deposit(20, **UNKNOWN, time=21))]

        (item,) = self.first_page(self.client(), *pages, page(40, deposit(20, **UNKNOWN)), gap(20)).items

        self.assertEqual((item.via, item.account, item.id, item.time), ("unknown", None, None, 21))

    def test_the_feed_stops_at_an_item_that_an_absent_member_could_complete_until_it_is_accepted(self) -> None:
        absences: list[tuple[Json, Json | Response]] = [
            (UNKNOWN, error(503, "busy")),
            (UNKNOWN, error(401, "unauthorized")),
            ({"amountSompi": None}, page(15)),
        ]
        for lack, absence in absences:
            self.everywhere(FEED, page(40, deposit(20, **lack), deposit(30, **lack)))
            self.alpha.on(FEED, page(40, deposit(20), deposit(30)))
            self.members[3].on(FEED, absence)
            client = self.client(timeout=SHORT / 4)
            with self.assertRaisesRegex(Unavailable, "d20.*accept_unknown_until=20") as raised:
                next(client.feed(cursor(15)))

            read = next(client.feed(cursor(15), accept_unknown_until=raised.exception.details["time"]))

            self.assertEqual((raised.exception.code, keys(read)), ("item_unconfirmed", ["d20"]))
            self.assertEqual({name: read.items[0].json[name] for name in lack}, lack)

    def test_an_amount_on_which_two_members_differ_stops_the_feed_until_it_is_accepted_as_unknown(self) -> None:
        known = spending(paid="5", fee="1")
        cases: list[tuple[Json, Json, Json | Response]] = [
            (known, spending(paid=None, fee="1"), error(503, "busy")),
            (known, spending(paid=None, fee="1", transfer="5"), gap(20)),
            (spending(paid=None, fee="1", transfer="5"), known, page(15)),
            (spending(paid="5", fee="1", deposit="5"), spending(paid=None, fee="1"), error(503, "busy")),
            (known, spending(paid="6", fee="1"), error(503, "busy")),
        ]
        for at, responses in enumerate(cases):
            with self.subTest(at):
                for member, response in zip(self.members, responses):
                    member.on(FEED, response)
                client = self.client(self.urls[:3], timeout=SHORT / 4)
                with self.assertRaises(Unavailable) as raised:
                    next(client.feed(cursor(15), accept_unknown_until=19))
                stop = raised.exception
                self.assertEqual((stop.code, stop.details), ("item_unconfirmed", {"key": "paid", "time": 20}))

                read = next(client.feed(cursor(15), accept_unknown_until=20))

                self.assertEqual([(it.key, it.amount_sompi) for it in read.items], [("paid", None), ("fee", 1)])
                self.assertEqual(read.cursor, cursor(40))

    def test_accepting_unknown_amounts_does_not_let_a_member_hide_an_item(self) -> None:
        for lie, truth in [
            (page(40, deposit(20, amountSompi=None)), page(40, deposit(20), deposit(20, key="other"))),
            (spending(fee=None), spending(paid="5", fee="1")),
            (spending(fee="1"), spending(fee="1", transfer="5")),
        ]:
            self.alpha.on(FEED, lie)
            self.beta.on(FEED, truth)
            feed = self.client(self.urls[:2], timeout=SHORT / 4).feed(cursor(15), accept_unknown_until=20)

            self.assertRaisesRegex(Unavailable, "2 members must agree", next, feed)

    def test_a_member_cannot_backdate_an_item_to_have_it_accepted(self) -> None:
        self.beta.on(FEED, page(40, deposit(20)))
        self.gamma.on(FEED, error(503, "busy"))
        for lack in (UNKNOWN, {"amountSompi": None}):
            self.alpha.on(FEED, page(40, deposit(20, time=-1, **lack)))

            with self.assertRaisesRegex(Unavailable, "accept_unknown_until=20"):
                next(self.client(self.urls[:3], timeout=SHORT / 4).feed(cursor(15)))

    def test_an_item_that_one_absent_member_could_not_complete_does_not_stop_the_feed(self) -> None:
        read = self.first_page(self.without_delta(timeout=SHORT), *[page(40, deposit(20, **UNKNOWN))] * 3)

        self.assertEqual(keys(read), ["d20"])

    def test_one_member_cannot_lengthen_or_shorten_a_gap(self) -> None:
        for lie in (gap(9_000), gap(11)):
            with self.assertRaises(FeedGap) as raised:
                self.first_page(self.client(), lie, gap(20), gap(20), page(40), since=9_001)
            self.assertEqual(raised.exception.since, 21)
        self.everywhere(FEED, gap(20), page(40, deposit(30)))

        self.assertEqual(keys(next(self.client().feed(cursor(10), since=21))), ["d30"])
        self.assertEqual([query["since"] for query in self.beta.got(FEED) if "since" in query], ["21"])

    def test_a_gap_is_not_skipped_on_the_word_of_one_member(self) -> None:
        with self.assertRaises(Unavailable) as raised:
            self.first_page(self.client([*self.urls[:2], self.down], timeout=SHORT), gap(20), page(40), since=21)

        self.assertEqual((raised.exception.details, [it for it in self.beta.got(FEED) if "since" in it]), ({}, []))

    def test_an_outcome_needs_two_members(self) -> None:
        for lie in ("void", "settled", "paid"):
            self.everywhere(LOOKUP, view("accepted"), view("accepted"), view("settled"), view("paid"))
            self.alpha.on(LOOKUP, view(lie, transaction="other"))
            client = self.without_delta()

            seen = [client.payment("rent"), client.wait_until_settled("rent"), client.wait_until_final("rent")]

            states = [it and (it.state, it.transaction) for it in seen]
            self.assertEqual(states, [("accepted", "t"), ("settled", "t"), ("paid", "t")])

    def test_a_member_that_has_missed_a_cancel_does_not_hide_it(self) -> None:
        self.everywhere(LOOKUP, view("denied", explanation={"reason": "cancelled", "text": "a mistake"}))
        self.alpha.on(LOOKUP, view("held"))

        payment = self.without_delta().payment("rent")

        self.assertEqual(payment and (payment.state, payment.reason), ("denied", "cancelled"))

    def test_a_paid_request_confirms_a_settled_one_but_not_its_amount(self) -> None:
        self.everywhere(LOOKUP, error(404, "unknown_event"))
        self.alpha.on(LOOKUP, view("paid", amountSompi="99"))
        with self.assertRaisesRegex(OutcomeUnknown, "fewer than 2 members agree that it is paid"):
            self.client().wait_until_settled("rent", timeout=SHORT)
        self.beta.on(LOOKUP, view("settled"))

        payment = self.client().wait_until_settled("rent")

        self.assertEqual((payment.state, payment.is_final, payment.amount_sompi), ("settled", False, None))

    def test_a_fee_and_an_output_index_need_two_members_that_name_the_same_transaction(self) -> None:
        true: Json = {"feeSompi": "7", "feeSharedBy": 2, "outputIndex": 0}
        false: Json = {"feeSompi": "99", "feeSharedBy": 1, "outputIndex": 1}
        known, unknown = (7, 2, 0), (None, None, None)
        paid, lie, older = view("paid", **true), view("paid", **false), view("paid", feeSompi="7", feeSharedBy=2)
        cases: dict[str, tuple[list[Json], str, object]] = {
            "a lie": ([lie, paid, paid], "paid", known),
            "a member that lags": ([lie, paid, view("accepted", **true)], "paid", known),
            "one member lacks them": ([view("paid"), paid, paid], "paid", known),
            "two members lack one": ([lie, older, older], "paid", (7, 2, None)),
            "one witness": ([lie, view("paid"), paid], "paid", unknown),
            "another transaction": ([lie, paid, view("signing", transaction="other", **false)], "paid", unknown),
            "an open request": ([view("signing", **false), view("signing"), view("signing")], "signing", unknown),
        }
        for name, (views, state, expected) in cases.items():
            with self.subTest(name):
                for member, response in zip(self.members, views):
                    member.on(LOOKUP, response)

                it = self.without_delta().payment("rent")

                found = it and (it.state, (it.fee_sompi, it.fee_shared_by, it.output_index))
                self.assertEqual(found, (state, expected))

    def test_a_larger_quorum_needs_more_members(self) -> None:
        self.everywhere(LOOKUP, view("void"))
        for member in self.members[2:]:
            member.on(LOOKUP, view("held"))

        seen = [self.client(quorum=quorum).payment("rent") for quorum in (None, 4)]

        self.assertEqual([it and it.state for it in seen], ["void", "held"])

    def test_urls_that_cannot_show_distinct_members_are_refused(self) -> None:
        self.everywhere(LOOKUP, view("paid"))
        balancers = [self.serve(*self.members), self.serve(*self.members[::-1])]
        for urls in (balancers[:1], [self.urls[0], f"{self.urls[0]}/"], [*self.urls, balancers[0]]):
            self.assertRaisesRegex(ValueError, "trust_one_member", self.client, urls)
        for urls in (balancers, [self.urls[0], self.serve(self.alpha)]):
            self.assertRaisesRegex(Refused, "one URL for each member", self.client(urls).payment, "rent")

    def test_a_member_has_one_vote_at_two_urls(self) -> None:
        self.everywhere(LOOKUP, view("held"))
        self.alpha.on(LOOKUP, view("paid"))

        payment = self.client([self.serve(self.alpha), *self.urls[:3]]).payment("rent")

        self.assertEqual(payment and payment.state, "held")

    def test_repetitions_of_a_request_reach_other_members(self) -> None:
        self.everywhere(PAY, view("paid"))
        self.chance.side_effect = Random(1).random
        client = self.client()

        for id in ["a", "b", "c", "d"] * 5:
            self.assertEqual(client.pay(id, GROUP.address, 1).event, client.event_key(id))
            self.client().pay("after a restart", GROUP.address, 1)

        at_honest_members = {request["id"] for member in self.members[1:] for request in member.got(PAY)}
        self.assertEqual(at_honest_members, {"a", "b", "c", "d", "after a restart"})

    def test_a_refusal_needs_two_members_with_the_same_code(self) -> None:
        self.everywhere(PAY, view("verified"))
        self.alpha.on(PAY, error(422, "destination_denied"))
        self.without_delta().pay("rent", GROUP.address, 1)
        self.assertEqual(self.beta.got(PAY), self.alpha.got(PAY))

        self.beta.on(PAY, error(422, "amount_above_max"))
        self.gamma.on(PAY, error(503, "busy"))
        self.assertRaises(Unavailable, self.without_delta(timeout=SHORT).pay, "rent", GROUP.address, 1)

        self.gamma.on(PAY, error(422, "amount_above_max"))
        self.assertRaisesRegex(Refused, "amount_above_max", self.client().pay, "rent", GROUP.address, 1)
        self.assertEqual(self.members[3].requests, [])

    def test_no_lie_keeps_a_cancel_from_the_other_members(self) -> None:
        self.everywhere(LOOKUP, view("held"))
        lies: list[tuple[str, Json | Response]] = [
            ("/v1/group", {"members": [{"name": name} for name in ("alpha", "x", "y", "z")], "quorum": 3}),
            ("/v1/group", error(403, "no")),
            (CHALLENGE, {"member": "alpha", "nonce": "\ud800"}),
            (CHALLENGE, {"member": "beta", "nonce": "1"}),
            ("/v1/identity", {"group": "00" * 32, "member": "alpha"}),
        ]
        self.everywhere(CANCEL, {"by": "shop"})
        for count, (path, lie) in enumerate(lies, 1):
            self.alpha.on(path, lie)

            self.client().cancel("rent", "mistake")

            self.assertEqual([len(member.got(CANCEL)) for member in self.members[1:]], [count] * 3)

    def test_a_move_is_reported_after_every_member_has_the_cancel(self) -> None:
        self.everywhere(LOOKUP, view("held"))
        self.everywhere(CANCEL, {"by": "shop"})
        self.alpha.on(CANCEL, error(410, "group_moved"))
        self.beta.on(CANCEL, error(503, "busy"), {"by": "shop"})

        self.assertRaisesRegex(Refused, "group_moved", self.client().cancel, "rent", "mistake")

        self.assertEqual([len(member.got(CANCEL)) for member in self.members], [1, 2, 1, 1])

    def test_a_cancel_needs_a_quorum_of_different_members(self) -> None:
        self.everywhere(LOOKUP, view("held"))
        self.everywhere(CANCEL, {"by": "shop"})

        for urls in (self.urls[:2], [*self.urls[:2], self.down], [*self.urls[:2], self.serve(self.alpha)]):
            self.assertRaises(OutcomeUnknown, self.client(urls, timeout=SHORT).cancel, "rent", "mistake")

    def test_a_members_text_can_be_printed_and_stored(self) -> None:
        self.everywhere(LOOKUP, view("held"))
        self.alpha.on(LOOKUP, view("held", memo="\ud800"))
        payment = self.client().payment("rent")
        self.assertEqual(payment and (payment.state, payment.memo), ("held", None))

        for text in ("\ud800", "a\nb\x1b[2J"):
            self.everywhere(PAY, Response({"code": "stopped", "message": text}, 503))
            with self.assertRaises(IgraError) as raised:
                self.client(timeout=SHORT / 4).pay("rent", GROUP.address, 1)
            self.assertRegex(str(raised.exception), r"\A[ -~]+\Z")
