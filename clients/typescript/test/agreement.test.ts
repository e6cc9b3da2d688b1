// Tests a 3-of-4 group in which alpha is dishonest, often while delta is down.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";

import { cursorAt, placeOfCursor } from "../src/cursor.js";
import type { Client, ClientOptions, FeedPage } from "../src/index.js";
import type { Json } from "../src/models.js";
import { eventKey } from "../src/signing.js";
import { HANG, Response, SHORT, WALLETS, error, groupOf, startGroup } from "./fakes.js";

const GROUP = groupOf(WALLETS[1]);
const [FEED, PAY, LOOKUP] = ["/v1/feed", "/v1/events", `/v1/events/${eventKey(GROUP.network, "desk", "rent")}`];
const [CHALLENGE, CANCEL] = ["/v1/commands/challenge", "/v1/commands"];
const RENT = { id: "rent", recipient: GROUP.address, amountSompi: 1n };
const UNKNOWN = { via: "unknown", account: null, depositOutpoint: null };

test("a cursor has the format of the members", () => {
  const kept = "c1BwcHBwcHBwcAAAAAAAAE0v__________________________________________IPmQghY0";

  assert.deepEqual([placeOfCursor(kept), cursorAt("07".repeat(32), place(1234))], [place(1234), kept]);
});

test("no lie changes or stalls the feed", async (t) => {
  const { firstPage, withoutDelta } = await start(t);
  const [one, two] = [deposit(20), deposit(30)];
  const lies = {
    "invented deposit": page(40, [one, deposit(25), two]),
    "invented void": page(40, [one, deposit(20, { key: "v", kind: "void", amountSompi: "0", event: "e" }), two]),
    "repeated deposit": page(40, [deposit(5), one, one, two]),
    "other account": page(40, [deposit(20, { account: 2 }), two]),
    "other fields": page(40, [deposit(20, { time: 1, memo: "x", extra: 1 }), deposit(30, { origin: "predecessor" })]),
    "other amount": page(40, [deposit(20, { amountSompi: "6" }), deposit(30, { amountSompi: null })]),
    "no account": page(40, [deposit(20, UNKNOWN), deposit(30, { via: "direct", account: null })]),
    "invented refill": page(40, [deposit(20, { reserve: true, origin: "reserve" }), two]),
    "hidden deposit": page(40, [two]),
    "later cursor": page(9_000, [one, two]),
    "skipped deposits": page(9_000),
    "tiny step": page(11, [], { more: true }),
    "other balance": page(40, [one, two], { balanceSompi: "99" }),
    "invalid place": page(40, [deposit(20, { transaction: "FF".repeat(32) }), deposit(-1)]),
    gap: gap(9_000),
    refusal: error(400, "malformed_cursor"),
  };
  for (const [name, lie] of Object.entries(lies)) {
    const { items, ...rest } = await firstPage(withoutDelta(), [lie, page(40, [one, two]), page(40, [one, two])]);

    const known = items.map(({ json }) => Object.fromEntries(Object.entries(json).filter(([, it]) => it !== null)));
    assert.deepEqual(known, [one, two], name);
    assert.deepEqual(rest, { cursor: cursor(40), more: false, balanceSompi: 10n, through: 40 }, name);
  }
});

test("a refill is marked if enough members mark it, and never passes for new funds", async (t) => {
  const { firstPage, client } = await start(t);
  const direct = deposit(20, { via: "direct", account: null, depositOutpoint: null });
  const [refill, unknown] = [{ ...direct, reserve: true, origin: "reserve" }, deposit(20, UNKNOWN)];
  const marks = async (...copies: Json[]) => {
    const { items } = await firstPage(client(), copies.map((it) => page(40, [it])));
    return items.flatMap((it) => [it.reserve, it.origin, it.via]);
  };

  assert.deepEqual(await marks(direct, unknown, refill, refill), [true, "reserve", "direct"]);
  assert.deepEqual(await marks(direct, unknown, unknown, refill), [false, null, "unknown"]);
});

test("a false identity does not stall the feed", async (t) => {
  const { alpha, firstPage, withoutDelta } = await start(t);
  for (const [group, member] of [["00".repeat(32), "alpha"], [GROUP.id, "beta"], [GROUP.id, "a\nb"]]) {
    alpha.on("/v1/identity", { group, member });
    Object.assign(alpha, { name: member });

    const read = await firstPage(withoutDelta(), [page(40), page(40, [deposit(20)]), page(40, [deposit(20)])]);

    assert.deepEqual(keys(read), ["d20"]);
  }
});

test("a member that has hung is asked only if no quorum responds", async (t) => {
  const { alpha, beta, urls, client, everywhere } = await start(t);
  everywhere(LOOKUP, view("held"));
  alpha.on(LOOKUP, HANG, view("held"));
  const asker = client(urls, { requestTimeoutMs: SHORT });

  await asker.payment("rent");
  await asker.payment("rent");
  assert.equal(alpha.got(LOOKUP).length, 1);
  beta.on(LOOKUP, error(503, "busy"));
  await asker.payment("rent");
  assert.equal(alpha.got(LOOKUP).length, 2);
});

test("the feed ends where the agreement ends", async (t) => {
  const { gamma, firstPage, withoutDelta } = await start(t);
  const [ahead, behind] = [page(40, [deposit(20), deposit(30)]), page(25, [deposit(20)], { balanceSompi: "5" })];
  const read = await firstPage(withoutDelta(), [page(9_000, [deposit(20)]), ahead, behind]);
  assert.deepEqual([keys(read), read.cursor, read.balanceSompi, read.through], [["d20"], cursor(25), null, 25]);

  gamma.on(FEED, ahead);
  assert.deepEqual(keys((await withoutDelta().feed(read.cursor).next()).value), ["d30"]);
});

test("two members that disagree yield nothing", async (t) => {
  const { urls, client, firstPage } = await start(t);

  const reading = firstPage(client(urls.slice(0, 2), { timeoutMs: SHORT }), [page(40), page(40, [deposit(20)])]);

  await assert.rejects(reading, /Unavailable: 2 members must agree.*alpha, beta/);
});

test("the feed waits for a second member that knows the account or the amount", async (t) => {
  const { delta, client, firstPage } = await start(t);
  const only = (changes: Json = {}) => page(40, [deposit(20, changes)]);
  const [noAccount, noAmount] = [only(UNKNOWN), only({ amountSompi: null })];
  for (const lacking of [[noAccount, noAccount], [noAmount, noAmount], [only({ time: 1 }), gap(20)]]) {
    delta.on(FEED, page(15), error(503, "busy"), only());

    const [item] = (await firstPage(client(), [...lacking, only()])).items;

    assert.deepEqual([item?.account, item?.amountSompi, item?.time], [1, 5n, 20]);
  }
});

test("what only one member knows stays unknown, and does not stall the feed", async (t) => {
  const { firstPage, client } = await start(t);
  const pages = [{ id: "x", time: 99 }, { ...UNKNOWN, time: 21 }, UNKNOWN].map((it) => page(40, [deposit(20, it)]));

  const [item] = (await firstPage(client(), [...pages, gap(20)])).items;

  assert.deepEqual([item?.via, item?.account, item?.id, item?.time], ["unknown", null, null, 21]);
});

test("the feed stops at an item that an absent member could complete, until it is accepted", async (t) => {
  const { alpha, delta, urls, client, everywhere } = await start(t);
  const absences: [Json, Json | Response][] = [
    [UNKNOWN, error(503, "busy")],
    [UNKNOWN, error(401, "unauthorized")],
    [{ amountSompi: null }, page(15)],
  ];
  for (const [lack, absence] of absences) {
    everywhere(FEED, page(40, [deposit(20, lack), deposit(30, lack)]));
    alpha.on(FEED, page(40, [deposit(20), deposit(30)]));
    delta.on(FEED, absence);
    const reader = client(urls, { timeoutMs: SHORT / 4 });
    const stop = { name: "Unavailable", code: "item_unconfirmed", details: { key: "d20", time: 20 } };
    await assert.rejects(reader.feed(cursor(15)).next(), { ...stop, message: /d20.*acceptUnknownUntil: 20/ });

    const read = (await reader.feed(cursor(15), { acceptUnknownUntil: 20 }).next()).value as FeedPage;

    assert.deepEqual(keys(read), ["d20"]);
    assert.deepEqual(Object.keys(lack).map((name) => read.items[0]?.json[name]), Object.values(lack));
  }
});

test("an amount on which two members differ stops the feed, until it is accepted as unknown", async (t) => {
  const { members, urls, client } = await start(t);
  const known = spending({ paid: "5", fee: "1" });
  const cases = [
    [known, spending({ paid: null, fee: "1" }), error(503, "busy")],
    [known, spending({ paid: null, fee: "1", transfer: "5" }), gap(20)],
    [spending({ paid: null, fee: "1", transfer: "5" }), known, page(15)],
    [spending({ paid: "5", fee: "1", deposit: "5" }), spending({ paid: null, fee: "1" }), error(503, "busy")],
    [known, spending({ paid: "6", fee: "1" }), error(503, "busy")],
  ];
  for (const responses of cases) {
    responses.forEach((response, at) => members[at]?.on(FEED, response));
    const reader = client(urls.slice(0, 3), { timeoutMs: SHORT / 4 });
    const stop = { name: "Unavailable", code: "item_unconfirmed", details: { key: "paid", time: 20 } };
    await assert.rejects(reader.feed(cursor(15), { acceptUnknownUntil: 19 }).next(), stop);

    const read = (await reader.feed(cursor(15), { acceptUnknownUntil: 20 }).next()).value as FeedPage;

    assert.deepEqual(read.items.map((it) => [it.key, it.amountSompi]), [["paid", null], ["fee", 1n]]);
    assert.equal(read.cursor, cursor(40));
  }
});

test("accepting unknown amounts does not let a member hide an item", async (t) => {
  const { alpha, beta, urls, client } = await start(t);
  const cases: [Json, Json][] = [
    [page(40, [deposit(20, { amountSompi: null })]), page(40, [deposit(20), deposit(20, { key: "other" })])],
    [spending({ fee: null }), spending({ paid: "5", fee: "1" })],
    [spending({ fee: "1" }), spending({ fee: "1", transfer: "5" })],
  ];
  for (const [lie, truth] of cases) {
    alpha.on(FEED, lie);
    beta.on(FEED, truth);
    const feed = client(urls.slice(0, 2), { timeoutMs: SHORT / 4 }).feed(cursor(15), { acceptUnknownUntil: 20 });

    await assert.rejects(feed.next(), /Unavailable: 2 members must agree/);
  }
});

test("a member cannot backdate an item to have it accepted", async (t) => {
  const { alpha, beta, gamma, urls, client } = await start(t);
  beta.on(FEED, page(40, [deposit(20)]));
  gamma.on(FEED, error(503, "busy"));
  for (const lack of [UNKNOWN, { amountSompi: null }]) {
    alpha.on(FEED, page(40, [deposit(20, { time: -1, ...lack })]));
    const feed = client(urls.slice(0, 3), { timeoutMs: SHORT / 4 }).feed(cursor(15));

    await assert.rejects(feed.next(), /acceptUnknownUntil: 20/);
  }
});

test("an item that one absent member could not complete does not stop the feed", async (t) => {
  const { firstPage, withoutDelta } = await start(t);
  const unknown = page(40, [deposit(20, UNKNOWN)]);

  assert.deepEqual(keys(await firstPage(withoutDelta({ timeoutMs: SHORT }), [unknown, unknown, unknown])), ["d20"]);
});

test("one member cannot lengthen or shorten a gap", async (t) => {
  const { beta, client, firstPage, everywhere } = await start(t);
  for (const lie of [gap(9_000), gap(11)]) {
    await assert.rejects(firstPage(client(), [lie, gap(20), gap(20), page(40)], 9_001), { name: "FeedGap", since: 21 });
  }
  everywhere(FEED, gap(20), page(40, [deposit(30)]));

  assert.deepEqual(keys(await firstPage(client(), [], 21)), ["d30"]);
  assert.deepEqual(beta.got(FEED).flatMap((query) => query.since ?? []), ["21"]);
});

test("a gap is not skipped on the word of one member", async (t) => {
  const { beta, urls, down, client, firstPage } = await start(t);

  const reading = firstPage(client([...urls.slice(0, 2), down], { timeoutMs: SHORT }), [gap(20), page(40)], 21);

  await assert.rejects(reading, { name: "Unavailable", details: {} });
  assert.ok(beta.got(FEED).every((query) => !query.since));
});

test("an outcome needs two members", async (t) => {
  const { alpha, withoutDelta, everywhere } = await start(t);
  for (const lie of ["void", "settled", "paid"]) {
    everywhere(LOOKUP, view("accepted"), view("accepted"), view("settled"), view("paid"));
    alpha.on(LOOKUP, view(lie, { transaction: "other" }));
    const asker = withoutDelta();

    const seen = [await asker.payment("rent"), await asker.waitUntilSettled("rent"), await asker.waitUntilFinal("rent")];

    assert.deepEqual(seen.map((it) => `${it?.state} ${it?.transaction}`), ["accepted t", "settled t", "paid t"]);
  }
});

test("a member that has missed a cancel does not hide it", async (t) => {
  const { alpha, withoutDelta, everywhere } = await start(t);
  everywhere(LOOKUP, view("denied", { explanation: { reason: "cancelled", text: "a mistake" } }));
  alpha.on(LOOKUP, view("held"));

  const payment = await withoutDelta().payment("rent");

  assert.deepEqual([payment?.state, payment?.reason], ["denied", "cancelled"]);
});

test("a paid request confirms a settled one, but not its amount", async (t) => {
  const { alpha, beta, client, everywhere } = await start(t);
  everywhere(LOOKUP, error(404, "unknown_event"));
  alpha.on(LOOKUP, view("paid", { amountSompi: "99" }));
  await assert.rejects(client().waitUntilSettled("rent", { timeoutMs: SHORT }), /fewer than 2 members agree that it is paid/);
  beta.on(LOOKUP, view("settled"));

  const payment = await client().waitUntilSettled("rent");

  assert.deepEqual([payment.state, payment.isFinal, payment.amountSompi], ["settled", false, null]);
});

test("a fee and an output index need two members that name the same transaction", async (t) => {
  const { members, withoutDelta } = await start(t);
  const right = { feeSompi: "7", feeSharedBy: 2, outputIndex: 0 };
  const wrong = { feeSompi: "99", feeSharedBy: 1, outputIndex: 1 };
  const [known, unknown] = [[7n, 2, 0], [null, null, null]];
  const [paid, lie, older] = [view("paid", right), view("paid", wrong), view("paid", { feeSompi: "7", feeSharedBy: 2 })];
  const cases: Record<string, [Json[], string, unknown]> = {
    "a lie": [[lie, paid, paid], "paid", known],
    "a member that lags": [[lie, paid, view("accepted", right)], "paid", known],
    "one member lacks them": [[view("paid"), paid, paid], "paid", known],
    "two members lack one": [[lie, older, older], "paid", [7n, 2, null]],
    "one witness": [[lie, view("paid"), paid], "paid", unknown],
    "another transaction": [[lie, paid, view("signing", { ...wrong, transaction: "other" })], "paid", unknown],
    "an open request": [[view("signing", wrong), view("signing"), view("signing")], "signing", unknown],
  };
  for (const [name, [views, ...expected]] of Object.entries(cases)) {
    views.forEach((response, at) => members[at]?.on(LOOKUP, response));

    const it = await withoutDelta().payment("rent");

    assert.deepEqual([it?.state, [it?.feeSompi, it?.feeSharedBy, it?.outputIndex]], expected, name);
  }
});

test("a larger quorum needs more members", async (t) => {
  const { gamma, delta, urls, client, everywhere } = await start(t);
  everywhere(LOOKUP, view("void"));
  for (const member of [gamma, delta]) member.on(LOOKUP, view("held"));

  const seen = [await client().payment("rent"), await client(urls, { quorum: 4 }).payment("rent")];

  assert.deepEqual(seen.map((it) => it?.state), ["void", "held"]);
});

test("URLs that cannot show distinct members are refused", async (t) => {
  const { alpha, members, urls, serve, client, everywhere } = await start(t);
  everywhere(LOOKUP, view("paid"));
  const [balancer, other, alias] = [await serve(...members), await serve(...members.toReversed()), await serve(alpha)];
  for (const at of [[balancer], [alias, `${alias}/`], [...urls, balancer]]) {
    assert.throws(() => client(at), /trustOneMember/);
  }
  for (const at of [[balancer, other], [alias, ...urls.slice(0, 1)]]) {
    await assert.rejects(client(at).payment("rent"), { name: "Refused", code: "shared_url" });
  }
});

test("a member has one vote at two URLs", async (t) => {
  const { alpha, urls, serve, client, everywhere } = await start(t);
  everywhere(LOOKUP, view("held"));
  alpha.on(LOOKUP, view("paid"));

  assert.equal((await client(urls.with(3, await serve(alpha))).payment("rent"))?.state, "held");
});

test("repetitions of a request reach other members", async (t) => {
  const { members, client, everywhere, chance } = await start(t);
  everywhere(PAY, view("paid"));
  let seed = 1;
  chance.mockImplementation(() => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647);
  const payer = client();

  for (const id of "abcd".repeat(5)) {
    assert.equal((await payer.pay({ ...RENT, id })).event, payer.eventKey(id));
    await client().pay({ ...RENT, id: "after a restart" });
  }

  const atHonestMembers = new Set(members.slice(1).flatMap((member) => member.got(PAY).map((request) => request.id)));
  assert.deepEqual(atHonestMembers, new Set(["a", "b", "c", "d", "after a restart"]));
});

test("a refusal needs two members with the same code", async (t) => {
  const { alpha, beta, gamma, delta, client, withoutDelta, everywhere } = await start(t);
  everywhere(PAY, view("verified"));
  alpha.on(PAY, error(422, "destination_denied"));
  await withoutDelta().pay(RENT);
  assert.deepEqual(beta.got(PAY), alpha.got(PAY));

  beta.on(PAY, error(422, "amount_above_max"));
  gamma.on(PAY, error(503, "busy"));
  await assert.rejects(withoutDelta({ timeoutMs: SHORT }).pay(RENT), { name: "Unavailable" });

  gamma.on(PAY, error(422, "amount_above_max"));
  await assert.rejects(client().pay(RENT), { name: "Refused", code: "amount_above_max" });
  assert.deepEqual(delta.requests, []);
});

test("no lie keeps a cancel from the other members", async (t) => {
  const { alpha, members, client, everywhere } = await start(t);
  everywhere(LOOKUP, view("held"));
  everywhere(CANCEL, { by: "shop" });
  const lies: [string, Json | Response][] = [
    ["/v1/group", { members: ["alpha", "x", "y", "z"].map((name) => ({ name })), quorum: 3 }],
    ["/v1/group", error(403, "no")],
    [CHALLENGE, { member: "alpha", nonce: "\ud800" }],
    [CHALLENGE, { member: "beta", nonce: "1" }],
    ["/v1/identity", { group: "00".repeat(32), member: "alpha" }],
  ];
  for (const [at, [path, lie]] of lies.entries()) {
    alpha.on(path, lie);

    await client().cancel("rent", "mistake");

    assert.deepEqual(members.slice(1).map((member) => member.got(CANCEL).length), Array(3).fill(at + 1));
  }
});

test("a move is reported after every member has the cancel", async (t) => {
  const { alpha, beta, members, client, everywhere } = await start(t);
  everywhere(LOOKUP, view("held"));
  everywhere(CANCEL, { by: "shop" });
  alpha.on(CANCEL, error(410, "group_moved"));
  beta.on(CANCEL, error(503, "busy"), { by: "shop" });

  await assert.rejects(client().cancel("rent", "mistake"), { name: "Refused", code: "group_moved" });

  assert.deepEqual(members.map((member) => member.got(CANCEL).length), [1, 2, 1, 1]);
});

test("a cancel needs a quorum of different members", async (t) => {
  const { alpha, urls, down, serve, client, everywhere } = await start(t);
  everywhere(LOOKUP, view("held"));
  everywhere(CANCEL, { by: "shop" });

  for (const third of [[], [down], [await serve(alpha)]]) {
    const cancelling = client([...urls.slice(0, 2), ...third], { timeoutMs: SHORT }).cancel("rent", "mistake");
    await assert.rejects(cancelling, { name: "OutcomeUnknown" });
  }
});

test("a member's text can be printed and stored", async (t) => {
  const { alpha, urls, client, everywhere } = await start(t);
  everywhere(LOOKUP, view("held"));
  alpha.on(LOOKUP, view("held", { memo: "\ud800" }));
  const payment = await client().payment("rent");
  assert.deepEqual([payment?.state, payment?.memo], ["held", null]);

  for (const message of ["\ud800", "a\nb\x1b[2J"]) {
    everywhere(PAY, new Response({ code: "stopped", message }, 503));
    await assert.rejects(client(urls, { timeoutMs: SHORT / 4 }).pay(RENT), { message: /^[ -~]+$/ });
  }
});

async function start(t: TestContext) {
  const group = await startGroup(t, GROUP);
  const withoutDelta = (options?: ClientOptions) => group.client(group.urls.with(3, group.down), options);
  const firstPage = async (client: Client, responses: (Json | Response)[], since?: number) => {
    responses.forEach((response, at) => group.members[at]?.on(FEED, response));
    return (await client.feed(cursor(10), { since }).next()).value as FeedPage;
  };
  return { ...group, withoutDelta, firstPage };
}

function place(daaScore: number): string {
  return daaScore.toString(16).padStart(16, "0") + "f".repeat(64);
}

function cursor(daaScore: number): string {
  return cursorAt(GROUP.id, place(daaScore));
}

function deposit(daaScore: number, changes: Json = {}): Json {
  const fields = { key: `d${daaScore}`, kind: "deposit", time: daaScore, transaction: "a".repeat(64), amountSompi: "5" };
  return { ...fields, daaScore, via: "account", account: 1, depositOutpoint: "u:0", ...changes };
}

/** A page with one transaction, which has an item of each of these kinds. */
function spending(amounts: Record<string, string | null>): Json {
  const place = { time: 20, daaScore: 20, transaction: "a".repeat(64) };
  const items = Object.entries(amounts).map(([kind, amountSompi]) => ({ ...place, key: kind, kind, amountSompi }));
  return page(40, items.map((it) => (it.kind === "deposit" ? { ...it, via: "own_payment" } : it)));
}

function page(end: number, items: Json[] = [], changes: Json = {}): Json {
  return { items, next: cursor(end), more: false, through: end, balanceSompi: "10", ...changes };
}

function gap(to: number): Response {
  return error(409, "history_missing", { to });
}

function view(state: string, changes: Json = {}): Json {
  return { event: "e", state, transaction: "t", amountSompi: "5", stops: [], ...changes };
}

function keys(page: FeedPage): string[] {
  return page.items.map((item) => item.key);
}
