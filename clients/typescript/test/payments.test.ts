// Tests paying, looking up, waiting and cancelling while members fail.

import assert from "node:assert/strict";
import { test } from "node:test";

import { OutcomeUnknown, Unavailable, Voided, replacementId } from "../src/index.js";
import { type Challenge, eventKey } from "../src/signing.js";
import { APPROVER, GROUP, Member, Response, SHORT, error, startGroup } from "./fakes.js";

const [PAY, CANCEL] = ["/v1/events", "/v1/commands"];
const EVENT = eventKey(GROUP.network, "desk", "rent");
const LOOKUP = `/v1/events/${EVENT}`;
const UNKNOWN = error(404, "unknown_event");
const ONLY_CANCELLED = { event: "e", state: "denied", firstSeen: 1, denial: { code: "cancelled" } };
const ONLY_VOID = { event: "e", state: "void", kind: "void", transaction: "t", amountSompi: null, stops: [] };
const VETO = { kind: "veto", by: "cy", reason: "forged invoice" };
const RENT = { id: "rent", recipient: GROUP.address, amountSompi: 2n ** 64n - 1n };

function view(state: string, kind = "payment") {
  return { event: "e", state, kind, amountSompi: String(RENT.amountSompi), stops: [] };
}

test("the same request goes to the next member after any fault", async (t) => {
  const { alpha, beta, urls, down, client } = await startGroup(t);
  beta.on(PAY, view("verified"));
  for (const fault of [error(503, "late"), error(401, "unauthorized"), new Response("proxy", 400), new Response("<html>")]) {
    alpha.on(PAY, fault);

    const receipt = await client([down, ...urls.slice(0, 2)]).pay(RENT);

    assert.deepEqual([receipt.event, alpha.got(PAY)], [EVENT, beta.got(PAY)]);
  }
  assert.equal(beta.got(PAY)[0]?.amountSompi, "18446744073709551615");
});

test("a replacement has the id that igra pay gives it", () => {
  assert.equal(replacementId("x".repeat(119)), `${"x".repeat(119)}-replaced`);
  assert.equal(replacementId("x".repeat(120)), "9d79fe227e5da02ec3e3c1b14c8e1e4875431059973f01238e6ad214c0505d2e-replaced");
});

test("a request is replaced only once enough members show it as void", async (t) => {
  const { members, alpha, urls, down, client, everywhere } = await startGroup(t);
  everywhere(PAY, view("verified"));
  for (const [others, code] of [[UNKNOWN, "not_void"], [view("expired"), "not_void"], [view("paid"), "already_paid"]] as const) {
    everywhere(LOOKUP, others);
    alpha.on(LOOKUP, view("void", "void"));
    await assert.rejects(client().replace(RENT), { name: "Refused", code });
  }
  everywhere(LOOKUP, ONLY_VOID);

  await assert.rejects(client(urls.with(2, down)).replace(RENT), { name: "Refused", code: "not_known" });
  await client(urls.with(2, down)).replace(RENT, { allowUnknown: true });
  everywhere(LOOKUP, view("void", "void"));
  await client(urls.with(2, down)).replace(RENT);

  const ids = members.flatMap((member) => member.got(PAY)).map((it) => it.id);
  assert.deepEqual(ids, ["rent-replaced", "rent-replaced"]);
});

test("a void replacement is not replaced while its original is open", async (t) => {
  const { client, everywhere } = await startGroup(t);
  const event = client().eventKey("rent-replaced");
  everywhere(LOOKUP, view("held"));
  everywhere(`${PAY}/${event}`, { ...view("void", "void"), event });

  await assert.rejects(client().replace({ ...RENT, id: "rent-replaced" }), { message: /^rent may still be paid/ });
});

test("a veto that one member reports needs its exact reason", async (t) => {
  const { members, gamma, urls, client, everywhere } = await startGroup(t);
  everywhere(PAY, view("verified"));
  everywhere(LOOKUP, { ...view("void", "void"), stops: [] });
  gamma.on(LOOKUP, { ...view("void", "void"), stops: [VETO] });

  for (const one of [client(), client(urls, { trustOneMember: true })]) {
    await assert.rejects(one.replace(RENT, { allowUnknown: true, confirmReasons: ["forged"] }), {
      message: /vetoed by cy ."forged invoice"/,
      code: "stop_unconfirmed",
      details: { event: "e", stops: [VETO] },
    });
  }
  await assert.rejects(client().replace(RENT, { confirmReasons: "forged invoice" as never }), TypeError);
  await client().replace(RENT, { confirmReasons: ["forged invoice"] });

  assert.deepEqual(members.flatMap((member) => member.got(PAY)).map((it) => it.id), ["rent-replaced"]);
});

test("only the cancel of another person needs a confirmation", async (t) => {
  const { client, everywhere } = await startGroup(t);
  everywhere(PAY, view("verified"));
  for (const [kind, by, reason, isAllowed] of [
    ["cancel", APPROVER.name, "mistake", true],
    ["cancel", "bo", "replaced by rent-replaced", true],
    ["cancel", "bo", "mistake", false],
    ["cancel", null, "mistake", false],
    ["veto", APPROVER.name, "replaced by rent-replaced", false],
    ["later", APPROVER.name, "mistake", false],
  ] as const) {
    everywhere(LOOKUP, { ...view("void", "void"), stops: [{ kind, by, reason }] });
    if (isAllowed) await client().replace(RENT);
    else await assert.rejects(client().replace(RENT), { code: "stop_unconfirmed" });
  }
});

test("the veto of an original counts for its replacement too", async (t) => {
  const { client, everywhere } = await startGroup(t);
  const event = client().eventKey("rent-replaced");
  everywhere(LOOKUP, { ...view("void", "void"), stops: [VETO] });
  everywhere(`${PAY}/${event}`, { ...view("void", "void"), event });

  await assert.rejects(client().replace({ ...RENT, id: "rent-replaced" }), { message: /^rent was vetoed/ });
});

test("nothing is replaced while no member can tell who stopped it", async (t) => {
  const { client, everywhere } = await startGroup(t);
  everywhere(LOOKUP, { ...view("void", "void"), stops: null });

  await assert.rejects(client().replace(RENT), { name: "Unavailable", code: "stops_unknown" });
});

test("a void names its stop in place of the advice", async (t) => {
  const { client, everywhere } = await startGroup(t);
  everywhere(LOOKUP, { ...view("void", "void"), stops: [{ ...VETO, reason: "a\nb" }] });

  await assert.rejects(client().waitUntilSettled("rent"), { name: "Voided", message: /^(?!.*replace).*vetoed by cy ."a b"/ });
});

test("a member that hangs is left for the next", async (t) => {
  const { beta, urls, hanging, client } = await startGroup(t);
  beta.on(PAY, view("verified"));

  assert.equal((await client(urls.with(0, hanging), { requestTimeoutMs: SHORT }).pay(RENT)).event, EVENT);
});

test("a request that a trusted member rejects is offered to no other", async (t) => {
  const { alpha, beta, gamma, trusting } = await startGroup(t);
  alpha.on(PAY, error(409, "event_replayed"));

  await assert.rejects(trusting().pay(RENT), { name: "Refused", code: "event_replayed" });
  assert.deepEqual([...beta.requests, ...gamma.requests], []);
});

test("a token that no member knows is a refusal", async (t) => {
  const { client, everywhere } = await startGroup(t);
  everywhere(PAY, error(401, "unauthorized"));

  await assert.rejects(client().pay(RENT), { name: "Refused", code: "unauthorized" });
});

test("a refusal proves nothing if another member may have accepted", async (t) => {
  const { alpha, client, everywhere } = await startGroup(t);
  everywhere(PAY, error(422, "amount_above_max"));
  alpha.on(PAY, error(503, "late"));

  await assert.rejects(client().pay(RENT), OutcomeUnknown);
});

test("a request without a response has an unknown outcome", async (t) => {
  const { hanging, trusting } = await startGroup(t);

  await assert.rejects(trusting([hanging], { timeoutMs: SHORT }).pay(RENT), OutcomeUnknown);
});

test("a signal ends a request and a pause with its own reason", async (t) => {
  const { hanging, down, urls, client } = await startGroup(t);

  for (const url of [hanging, down]) {
    const waiting = client(urls.with(0, url)).waitUntilFinal("rent", { signal: AbortSignal.timeout(50) });
    await assert.rejects(waiting, { name: "TimeoutError" });
  }
});

test("no member gets a request before its Retry-After", async (t) => {
  const { alpha, beta, urls, down, client } = await startGroup(t);
  alpha.on(PAY, error(503, "stopped", {}, 300));
  beta.on(PAY, error(429, "rate_limited", {}, 300));

  await assert.rejects(client(urls.with(2, down), { timeoutMs: SHORT }).pay(RENT), { name: "Unavailable", code: "stopped" });
  assert.deepEqual([alpha.requests.length, beta.requests.length], [1, 1]);
});

test("one member's Retry-After does not block its load balancer", async (t) => {
  const { alpha, beta, members, serve, trusting } = await startGroup(t);
  alpha.on(PAY, error(503, "stopped", {}, 300));
  beta.on(PAY, view("verified"));

  assert.equal((await trusting([await serve(...members)]).pay(RENT)).event, EVENT);
});

test("a redirect is not followed", async (t) => {
  const { alpha, beta, serve, client } = await startGroup(t);
  const elsewhere = new Member("alpha");
  alpha.on(PAY, new Response({}, 307, { location: (await serve(elsewhere)) + PAY }));
  beta.on(PAY, view("verified"));

  await client().pay(RENT);

  assert.deepEqual(elsewhere.requests, []);
});

test("a member of another group is not believed", async (t) => {
  const { alpha, urls, client, trusting } = await startGroup(t);
  alpha.on("/v1/identity", { group: "00".repeat(32), member: "alpha" });
  alpha.on(LOOKUP, view("paid"));

  for (const asker of [trusting(), client(urls.slice(0, 2))]) {
    await assert.rejects(asker.payment("rent"), { name: "Refused", code: "wrong_group" });
  }
});

test("a payment that only one member has is found", async (t) => {
  const { alpha, beta, gamma, serve, client, trusting, everywhere } = await startGroup(t);
  everywhere(LOOKUP, UNKNOWN);
  gamma.on(LOOKUP, view("held"));
  for (const asker of [client(), trusting([await serve(alpha, alpha, beta, alpha, gamma)])]) {
    const payment = await asker.payment("rent");

    assert.deepEqual([payment?.state, payment?.amountSompi], ["held", RENT.amountSompi]);
  }
});

test("only a majority can say that there is no payment", async (t) => {
  const { urls, down, client, trusting, everywhere } = await startGroup(t);
  everywhere(LOOKUP, UNKNOWN);

  assert.equal(await client(urls.with(0, down)).payment("rent"), null);
  for (const connect of [client, trusting]) {
    await assert.rejects(connect([down, ...urls.slice(0, 1)], { timeoutMs: SHORT }).payment("rent"), Unavailable);
  }
});

test("waiting outlasts members that lag or deny", async (t) => {
  const { alpha, beta, gamma, trusting } = await startGroup(t);
  alpha.on(LOOKUP, UNKNOWN);
  beta.on(LOOKUP, view("denied"));
  gamma.on(LOOKUP, view("accepted"), view("settled"), view("paid"));

  assert.equal((await trusting().waitUntilSettled("rent")).state, "settled");
  assert.equal((await trusting().waitUntilFinal("rent")).state, "paid");
});

test("a void is no payment", async (t) => {
  const { client, everywhere } = await startGroup(t);
  everywhere(LOOKUP, view("settled", "void"), view("void", "void"));

  await assert.rejects(client().waitUntilSettled("rent"), Voided);
  assert.equal((await client().waitUntilFinal("rent")).state, "void");
});

test("a wait that times out says why", async (t) => {
  const { client, everywhere } = await startGroup(t);
  everywhere(LOOKUP, { ...view("verified"), explanation: { reason: "funds_missing", text: "no funds" } });

  await assert.rejects(client().waitUntilSettled("rent", { timeoutMs: SHORT }), /OutcomeUnknown.*no funds.*same id/);
});

test("a cancel reaches each member behind a load balancer", async (t) => {
  const { alpha, beta, gamma, members, serve, trusting, everywhere } = await startGroup(t);
  everywhere(LOOKUP, view("held"));
  alpha.on(CANCEL, error(409, "challenge_invalid"), { by: "shop" });
  beta.on(CANCEL, error(409, "nothing_to_do"));
  gamma.on(CANCEL, error(403, "forbidden"));

  await trusting([await serve(...members)]).cancel("rent", "mistake");

  const challenges = members.map((member) => member.got(CANCEL).map((it) => (it.challenge as Challenge).member));
  assert.deepEqual(challenges, [["alpha", "alpha"], ["beta"], ["gamma"]]);
});

test("a cancel fails unless a quorum accepts it in time", async (t) => {
  const { gamma, urls, client, trusting, everywhere } = await startGroup(t);
  everywhere(LOOKUP, view("held"));
  everywhere(CANCEL, { by: "shop" });
  await assert.rejects(trusting(urls.slice(0, 1), { timeoutMs: SHORT }).cancel("rent", "mistake"), OutcomeUnknown);

  gamma.on(CANCEL, error(410, "group_moved"));
  await assert.rejects(client().cancel("rent", "mistake"), { name: "Refused", code: "group_moved" });

  everywhere(CANCEL, error(403, "forbidden"));
  await assert.rejects(client().cancel("rent", "mistake"), { name: "Refused", code: "forbidden" });

  everywhere(LOOKUP, view("settled"));
  await assert.rejects(client().cancel("rent", "mistake"), { name: "Refused", code: "already_paid" });
});

test("a mistyped id stays unknown from its first cancel to its void", async (t) => {
  const { urls, down, client, trusting, everywhere } = await startGroup(t);
  everywhere(CANCEL, { by: "shop" }, error(409, "nothing_to_do"));
  for (const caller of [client(), trusting(), client([down, ...urls.slice(1)])]) {
    for (const response of [UNKNOWN, ONLY_CANCELLED, ONLY_VOID]) {
      everywhere(LOOKUP, response);
      assert.deepEqual(await caller.cancel("rent", "mistake"), { event: EVENT, isKnown: false });
    }
    assert.equal((await caller.waitUntilFinal("rent")).isKnown, false);
    await assert.rejects(caller.waitUntilSettled("rent"), /check the id/);
  }
});

test("an id is known only if enough members have had its request", async (t) => {
  const { beta, gamma, urls, down, client, everywhere } = await startGroup(t);
  const isKnown = async (at: string[]) => (await client(at).cancel("rent", "mistake")).isKnown;
  everywhere(CANCEL, { by: "shop" });
  for (const bare of [ONLY_CANCELLED, ONLY_VOID]) {
    for (const trace of ["amountSompi", "payloadHash", "source"]) {
      everywhere(LOOKUP, bare);
      gamma.on(LOOKUP, { ...bare, [trace]: "1" });
      assert.equal(await isKnown(urls.toReversed()), false);
      beta.on(LOOKUP, { ...bare, [trace]: "1" });
      for (const at of [urls, [down, ...urls.slice(1)]]) assert.ok(await isKnown(at));
    }
  }
  assert.ok((await client().waitUntilFinal("rent")).isKnown);
});

test("JSON.stringify writes the amounts of results as strings", async (t) => {
  const { client, trusting, everywhere } = await startGroup(t);
  const common = { transaction: "t", amountSompi: "7", time: 1 };
  const items = [{ ...common, key: "fee:t", kind: "fee", daaScore: 1, position: 1 }];
  const page = { items, next: "n", more: false, balanceSompi: "9", through: 1, from: 0, to: 1, finalThrough: 0 };
  everywhere("/v1/deposits", { deposits: [{ ...common, depositOutpoint: "t:0", confirmations: 1 }] });
  for (const path of ["/v1/feed", "/v1/feed/provisional"]) everywhere(path, page);

  assert.match(JSON.stringify(await client().pendingDeposits(0)), /"amountSompi":"7"/);
  assert.match(JSON.stringify(await client().provisionalFeed().next()), /"amountSompi":"7"/);
  assert.match(JSON.stringify(await trusting().feed().next()), /"balanceSompi":"9"/);
  for (const state of ["held", "paid"]) {
    everywhere(LOOKUP, view(state));
    for (const payment of [await client().payment("rent"), await trusting().payment("rent")]) {
      assert.match(JSON.stringify(payment), /"amountSompi":"18446744073709551615"/);
      assert.deepEqual(structuredClone(payment), payment);
    }
  }
});
