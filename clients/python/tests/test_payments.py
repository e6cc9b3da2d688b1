"""Tests paying, looking up, waiting and cancelling while members fail."""

from fakes import APPROVER, GROUP, SHORT, GroupTest, Json, Member, Response, error

from igra_client import Client, IgraError, OutcomeUnknown, Refused, Unavailable, Voided, replacement_id
from igra_client._signing import event_key

PAY, CANCEL = "/v1/events", "/v1/commands"
EVENT = event_key(GROUP.network, "desk", "rent")
LOOKUP = f"/v1/events/{EVENT}"
UNKNOWN = error(404, "unknown_event")
ONLY_CANCELLED: Json = {"event": "e", "state": "denied", "firstSeen": 1, "denial": {"code": "cancelled"}}
ONLY_VOID: Json = {"event": "e", "state": "void", "kind": "void", "transaction": "t", "amountSompi": None, "stops": []}
VETO: Json = {"kind": "veto", "by": "cy", "reason": "forged invoice"}


def view(state: str, kind: str = "payment") -> Json:
    return {"event": "e", "state": state, "kind": kind, "amountSompi": str(2**64 - 1), "stops": []}


class PaymentTest(GroupTest):
    def failure(self, client: Client) -> tuple[type[IgraError], str | None]:
        with self.assertRaises(IgraError) as raised:
            client.pay("rent", GROUP.address, 1)
        return type(raised.exception), raised.exception.code

    def test_the_same_request_goes_to_the_next_member_after_any_fault(self) -> None:
        self.beta.on(PAY, view("verified"))
        garbage = Response("proxy", 400), Response("<html>"), Response(-5, 200, {"Transfer-Encoding": "chunked"})
        for fault in (error(503, "late"), error(401, "unauthorized"), *garbage):
            self.alpha.on(PAY, fault)

            receipt = self.client([self.down, *self.urls[:2]]).pay("rent", GROUP.address, 2**64 - 1)

            self.assertEqual((receipt.event, self.alpha.got(PAY)), (EVENT, self.beta.got(PAY)))
        self.assertEqual(self.beta.got(PAY)[0]["amountSompi"], "18446744073709551615")

    def test_a_replacement_has_the_id_that_igra_pay_gives_it(self) -> None:
        self.assertEqual(replacement_id("x" * 119), "x" * 119 + "-replaced")
        hashed = "9d79fe227e5da02ec3e3c1b14c8e1e4875431059973f01238e6ad214c0505d2e-replaced"
        self.assertEqual(replacement_id("x" * 120), hashed)

    def test_a_request_is_replaced_only_once_enough_members_show_it_as_void(self) -> None:
        self.everywhere(PAY, view("verified"))
        for others, code in ((UNKNOWN, "not_void"), (view("expired"), "not_void"), (view("paid"), "already_paid")):
            self.everywhere(LOOKUP, others)
            self.alpha.on(LOOKUP, view("void", "void"))
            with self.assertRaises(Refused) as raised:
                self.client().replace("rent", GROUP.address, 1)
            self.assertEqual(raised.exception.code, code)
        self.everywhere(LOOKUP, ONLY_VOID)
        client = self.client([*self.urls[:2], self.down])

        with self.assertRaisesRegex(Refused, "too few members have had a request rent"):
            client.replace("rent", GROUP.address, 1)
        client.replace("rent", GROUP.address, 1, allow_unknown=True)
        self.everywhere(LOOKUP, view("void", "void"))
        client.replace("rent", GROUP.address, 1)

        self.assertEqual([it["id"] for member in self.members for it in member.got(PAY)], ["rent-replaced"] * 2)

    def test_a_void_replacement_is_not_replaced_while_its_original_is_open(self) -> None:
        event = self.client().event_key("rent-replaced")
        self.everywhere(LOOKUP, view("held"))
        self.everywhere(f"{PAY}/{event}", {**view("void", "void"), "event": event})

        with self.assertRaisesRegex(Refused, "^rent may still be paid"):
            self.client().replace("rent-replaced", GROUP.address, 1)

    def test_a_veto_that_one_member_reports_needs_its_exact_reason(self) -> None:
        self.everywhere(PAY, view("verified"))
        self.everywhere(LOOKUP, {**view("void", "void"), "stops": []})
        self.gamma.on(LOOKUP, {**view("void", "void"), "stops": [VETO]})

        for client in (self.client(), self.trusting()):
            with self.assertRaisesRegex(Refused, 'vetoed by cy ."forged invoice"') as raised:
                client.replace("rent", GROUP.address, 1, allow_unknown=True, confirm_reasons=["forged"])
            self.assertEqual((raised.exception.code, raised.exception.details["stops"]), ("stop_unconfirmed", [VETO]))
        self.assertRaises(TypeError, self.client().replace, "rent", GROUP.address, 1, confirm_reasons="forged invoice")
        self.client().replace("rent", GROUP.address, 1, confirm_reasons=["forged invoice"])

        self.assertEqual([it["id"] for member in self.members for it in member.got(PAY)], ["rent-replaced"])

    def test_only_the_cancel_of_another_person_needs_a_confirmation(self) -> None:
        self.everywhere(PAY, view("verified"))
        for kind, by, reason, is_allowed in (
            ("cancel", APPROVER.name, "mistake", True),
            ("cancel", "bo", "replaced by rent-replaced", True),
            ("cancel", "bo", "mistake", False),
            ("cancel", None, "mistake", False),
            ("veto", APPROVER.name, "replaced by rent-replaced", False),
            ("later", APPROVER.name, "mistake", False),
        ):
            self.everywhere(LOOKUP, {**view("void", "void"), "stops": [{"kind": kind, "by": by, "reason": reason}]})
            if is_allowed:
                self.client().replace("rent", GROUP.address, 1)
            else:
                self.assertRaisesRegex(Refused, "whoever stopped it", self.client().replace, "rent", GROUP.address, 1)

    def test_the_veto_of_an_original_counts_for_its_replacement_too(self) -> None:
        event = self.client().event_key("rent-replaced")
        self.everywhere(LOOKUP, {**view("void", "void"), "stops": [VETO]})
        self.everywhere(f"{PAY}/{event}", {**view("void", "void"), "event": event})

        self.assertRaisesRegex(Refused, "^rent was vetoed", self.client().replace, "rent-replaced", GROUP.address, 1)

    def test_nothing_is_replaced_while_no_member_can_tell_who_stopped_it(self) -> None:
        self.everywhere(LOOKUP, {**view("void", "void"), "stops": None})

        self.assertRaisesRegex(Unavailable, "no member can say", self.client().replace, "rent", GROUP.address, 1)

    def test_a_void_names_its_stop_in_place_of_the_advice(self) -> None:
        self.everywhere(LOOKUP, {**view("void", "void"), "stops": [{**VETO, "reason": "a\nb"}]})

        with self.assertRaisesRegex(Voided, 'vetoed by cy ."a b"') as raised:
            self.client().wait_until_settled("rent")

        self.assertNotIn("replace", str(raised.exception))

    def test_a_member_that_hangs_is_left_for_the_next(self) -> None:
        self.beta.on(PAY, view("verified"))
        client = self.client([self.hanging, self.urls[1]], request_timeout=SHORT)

        self.assertEqual(client.pay("rent", GROUP.address, 1).event, EVENT)

    def test_a_request_that_a_trusted_member_rejects_is_offered_to_no_other(self) -> None:
        self.alpha.on(PAY, error(409, "event_replayed"))

        self.assertEqual(self.failure(self.trusting()), (Refused, "event_replayed"))
        self.assertEqual(self.beta.requests + self.gamma.requests, [])

    def test_a_token_that_no_member_knows_is_a_refusal(self) -> None:
        self.everywhere(PAY, error(401, "unauthorized"))

        self.assertEqual(self.failure(self.client()), (Refused, "unauthorized"))

    def test_a_refusal_proves_nothing_if_another_member_may_have_accepted(self) -> None:
        self.everywhere(PAY, error(422, "amount_above_max"))
        self.alpha.on(PAY, error(503, "late"))

        self.assertEqual(self.failure(self.client())[0], OutcomeUnknown)

    def test_a_request_without_a_response_has_an_unknown_outcome(self) -> None:
        self.assertEqual(self.failure(self.trusting([self.hanging], timeout=SHORT)), (OutcomeUnknown, None))

    def test_no_member_gets_a_request_before_its_retry_after(self) -> None:
        self.alpha.on(PAY, error(503, "stopped", retry_after=300))
        self.beta.on(PAY, error(429, "rate_limited", retry_after=300))

        self.assertEqual(
            self.failure(self.client([*self.urls[:2], self.down], timeout=SHORT)), (Unavailable, "stopped")
        )
        self.assertEqual((len(self.alpha.requests), len(self.beta.requests)), (1, 1))

    def test_one_members_retry_after_does_not_block_its_load_balancer(self) -> None:
        self.alpha.on(PAY, error(503, "stopped", retry_after=300))
        self.beta.on(PAY, view("verified"))

        self.assertEqual(self.trusting([self.serve(*self.members)]).pay("rent", GROUP.address, 1).event, EVENT)

    def test_a_redirect_is_not_followed(self) -> None:
        elsewhere = Member("alpha")
        self.alpha.on(PAY, Response({}, 307, {"Location": self.serve(elsewhere) + PAY}))
        self.beta.on(PAY, view("verified"))

        self.client().pay("rent", GROUP.address, 1)

        self.assertEqual(elsewhere.requests, [])

    def test_a_member_of_another_group_is_not_believed(self) -> None:
        self.alpha.on("/v1/identity", {"group": "00" * 32, "member": "alpha"})
        self.alpha.on(LOOKUP, view("paid"))

        self.assertRaisesRegex(Refused, "does not belong to the group", self.trusting().payment, "rent")
        self.assertRaisesRegex(Refused, "does not belong to the group", self.client(self.urls[:2]).payment, "rent")

    def test_a_payment_that_only_one_member_has_is_found(self) -> None:
        self.everywhere(LOOKUP, UNKNOWN)
        self.gamma.on(LOOKUP, view("held"))
        balancer = self.serve(self.alpha, self.alpha, self.beta, self.alpha, self.gamma)
        for client in (self.client(), self.trusting([balancer])):
            payment = client.payment("rent")

            self.assertEqual(payment and (payment.state, payment.amount_sompi), ("held", 2**64 - 1))

    def test_only_a_majority_can_say_that_there_is_no_payment(self) -> None:
        self.everywhere(LOOKUP, UNKNOWN)

        self.assertIsNone(self.client([self.down, *self.urls[1:]]).payment("rent"))
        for connect in (self.client, self.trusting):
            self.assertRaises(Unavailable, connect([self.down, self.urls[0]], timeout=SHORT).payment, "rent")

    def test_waiting_outlasts_members_that_lag_or_deny(self) -> None:
        self.alpha.on(LOOKUP, UNKNOWN)
        self.beta.on(LOOKUP, view("denied"))
        self.gamma.on(LOOKUP, view("accepted"), view("settled"), view("paid"))
        client = self.trusting()

        self.assertEqual(client.wait_until_settled("rent").state, "settled")
        self.assertEqual(client.wait_until_final("rent").state, "paid")

    def test_a_void_is_no_payment(self) -> None:
        self.everywhere(LOOKUP, view("settled", "void"), view("void", "void"))

        self.assertRaises(Voided, self.client().wait_until_settled, "rent")
        self.assertEqual(self.client().wait_until_final("rent").state, "void")

    def test_a_wait_that_times_out_says_why(self) -> None:
        self.everywhere(LOOKUP, {**view("verified"), "explanation": {"reason": "funds_missing", "text": "no funds"}})

        with self.assertRaisesRegex(OutcomeUnknown, "no funds.*same id"):
            self.client().wait_until_settled("rent", timeout=SHORT)

    def test_a_cancel_reaches_each_member_behind_a_load_balancer(self) -> None:
        self.everywhere(LOOKUP, view("held"))
        self.alpha.on(CANCEL, error(409, "challenge_invalid"), {"by": "shop"})
        self.beta.on(CANCEL, error(409, "nothing_to_do"))
        self.gamma.on(CANCEL, error(403, "forbidden"))

        self.trusting([self.serve(*self.members)]).cancel("rent", "mistake")

        challenges = [[it["challenge"]["member"] for it in member.got(CANCEL)] for member in self.members]
        self.assertEqual(challenges, [["alpha", "alpha"], ["beta"], ["gamma"]])

    def test_a_cancel_fails_unless_a_quorum_accepts_it_in_time(self) -> None:
        self.everywhere(LOOKUP, view("held"))
        self.everywhere(CANCEL, {"by": "shop"})
        self.assertRaises(OutcomeUnknown, self.trusting(self.urls[:1], timeout=SHORT).cancel, "rent", "mistake")

        self.gamma.on(CANCEL, error(410, "group_moved"))
        self.assertRaisesRegex(Refused, "group_moved", self.client().cancel, "rent", "mistake")

        self.everywhere(CANCEL, error(403, "forbidden"))
        self.assertRaisesRegex(Refused, "forbidden", self.client().cancel, "rent", "mistake")

        self.everywhere(LOOKUP, view("settled"))
        self.assertRaisesRegex(Refused, "too late", self.client().cancel, "rent", "mistake")

    def test_a_mistyped_id_stays_unknown_from_its_first_cancel_to_its_void(self) -> None:
        self.everywhere(CANCEL, {"by": "shop"}, error(409, "nothing_to_do"))
        for client in (self.client(), self.trusting(), self.client([self.down, *self.urls[1:]])):
            for response in (UNKNOWN, ONLY_CANCELLED, ONLY_VOID):
                self.everywhere(LOOKUP, response)
                self.assertFalse(client.cancel("rent", "mistake").is_known)
            self.assertFalse(client.wait_until_final("rent").is_known)
            self.assertRaisesRegex(Voided, "check the id", client.wait_until_settled, "rent")

    def test_an_id_is_known_only_if_enough_members_have_had_its_request(self) -> None:
        self.everywhere(CANCEL, {"by": "shop"})
        for bare in (ONLY_CANCELLED, ONLY_VOID):
            for trace in ("amountSompi", "payloadHash", "source"):
                self.everywhere(LOOKUP, bare)
                self.gamma.on(LOOKUP, {**bare, trace: "1"})
                self.assertFalse(self.client(self.urls[::-1]).cancel("rent", "mistake").is_known)
                self.beta.on(LOOKUP, {**bare, trace: "1"})
                for urls in (self.urls, [self.down, *self.urls[1:]]):
                    self.assertTrue(self.client(urls).cancel("rent", "mistake").is_known)
        self.assertTrue(self.client().wait_until_final("rent").is_known)
