"""Tests many concurrent calls, which share requests."""

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from fakes import GROUP, SHORT, GroupTest, Json, Response, error

from igra_client import IgraError

IDS = [f"id-{at}" for at in range(100)]
LIMITED = error(429, "rate_limited")


def replies(reply: Callable[[str], Json]) -> Response:
    return Response(lambda calls: [{"id": call["id"], **reply(call["params"]["id"])} for call in reversed(calls)])


def outcomes(call: Callable[[str], object]) -> dict[str, str]:
    def outcome(id: str) -> str:
        try:
            call(id)
        except IgraError as error:
            return type(error).__name__
        return "done"

    with ThreadPoolExecutor(len(IDS)) as threads:
        return dict(zip(IDS, threads.map(outcome, IDS), strict=True))


class BatchTest(GroupTest):
    def test_concurrent_payments_share_requests_under_a_rate_limit_and_each_gets_its_own_outcome(self) -> None:
        denied = {"error": {"message": "no", "data": {"status": 422, "code": "amount_above_max"}}}
        self.everywhere("/v1/events", LIMITED)
        self.everywhere("/rpc", replies(lambda id: denied if id.endswith("7") else {"result": {"event": "e"}}))
        client = self.client(timeout=2 * SHORT)

        seen = outcomes(lambda id: client.pay(id, GROUP.address, 1))

        self.assertEqual({it for id, it in seen.items() if not id.endswith("7")} - {"Unavailable"}, {"done"})
        self.assertEqual({it for id, it in seen.items() if id.endswith("7")} - {"Unavailable"}, {"Refused"})
        self.assertGreater(list(seen.values()).count("done"), 80)

    def test_a_payment_that_a_batch_may_have_delivered_is_never_reported_as_not_sent(self) -> None:
        self.alpha.on("/v1/events", LIMITED)
        for fault in (error(503, "late"), replies(lambda _: {}), Response("<html>")):
            self.alpha.on("/rpc", fault)
            self.alpha.requests.clear()
            client = self.client([self.urls[0], self.down], timeout=SHORT)

            seen = outcomes(lambda id, client=client: client.pay(id, GROUP.address, 1))  # type: ignore[misc]

            batches: list[list[Json]] = self.alpha.got("/rpc")  # type: ignore[assignment]
            self.assertEqual({seen[call["params"]["id"]] for calls in batches for call in calls}, {"OutcomeUnknown"})

    def test_concurrent_waits_share_lookups_under_a_rate_limit_and_still_need_agreement(self) -> None:
        client = self.client()

        def lookups(omitted: str) -> Response:
            paid = {"state": "paid", "transaction": "t"}
            return Response(lambda body: {"events": [{"event": it, **paid} for it in body["events"] if it != omitted]})

        for member in self.members:
            member.on("/v1/lookup", lookups("" if member is self.alpha else client.event_key("id-7")))
            for id in IDS:
                member.on(f"/v1/events/{client.event_key(id)}", LIMITED)

        seen = outcomes(lambda id: client.wait_until_settled(id, timeout=2 * SHORT))

        self.assertEqual(seen["id-7"], "OutcomeUnknown")
        self.assertGreater(list(seen.values()).count("done"), 90)
