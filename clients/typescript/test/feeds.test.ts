// Tests feeds that believe one member, with members that lag, lie, have gaps, or do not know how a deposit arrived.

import assert from "node:assert/strict";
import { test } from "node:test";

import type { ProvisionalPage } from "../src/index.js";
import type { Json } from "../src/models.js";
import { MOST_HELD } from "../src/provisional.js";
import { SHORT, error, startGroup } from "./fakes.js";

const [FEED, PROVISIONAL, DEPOSITS] = ["/v1/feed", "/v1/feed/provisional", "/v1/deposits"];
const FAR = 10 ** 15;
const OF_CUSTOMER = { via: "account", account: 7, depositOutpoint: "u:0" };

test("the feed continues at another member if one has no news", async (t) => {
  const { alpha, beta, trusting } = await startGroup(t);
  alpha.on(FEED, page("c1", deposit("a")), page("c1"));
  beta.on(FEED, page("c2", deposit("b")));
  const feed = trusting().feed("c0");

  const pages = [await next(feed), await next(feed), await next(feed)];

  const keys = pages.map((page) => page.items.map((item) => item.key));
  const cursors = [...alpha.got(FEED), ...beta.got(FEED)].map((query) => query.after);
  assert.deepEqual(keys, [["a"], [], ["b"]]);
  assert.deepEqual(cursors, ["c0", "c1", "c1"]);
});

test("an amount that is not exact is not handed over", async (t) => {
  const { alpha, beta, trusting } = await startGroup(t);
  alpha.on(FEED, page("c1", deposit("a", { amountSompi: 5.5 })));
  beta.on(FEED, page("c1", deposit("a")));

  assert.equal((await next(trusting().feed())).items[0]?.amountSompi, 5n);
});

test("a gap is read from a member that has the period", async (t) => {
  const { alpha, beta, gamma, trusting } = await startGroup(t);
  alpha.on(FEED, gap(20));
  beta.on(FEED, page("c0"));
  gamma.on(FEED, page("c1", deposit("a")));

  assert.equal((await next(trusting().feed("c0"))).cursor, "c1");
});

test("only a gap of every member may be skipped", async (t) => {
  const { beta, members, urls, serve, down, trusting, everywhere } = await startGroup(t);
  everywhere(FEED, gap(20));
  beta.on(FEED, gap(10));

  await assert.rejects(next(trusting([await serve(...members)]).feed("c0")), { name: "FeedGap", since: 11 });
  const withoutGamma = trusting(urls.with(2, down), { timeoutMs: SHORT });
  await assert.rejects(next(withoutGamma.feed("c0")), /Unavailable.*history_missing.*gamma/);
});

test("beside a cursor, since skips only its gap", async (t) => {
  const { alpha, trusting, everywhere } = await startGroup(t);
  everywhere(FEED, gap(10));
  await assert.rejects(next(trusting().feed("c0", { since: 12 })), { name: "FeedGap" });
  alpha.on(FEED, gap(10), gap(10), page("c1", deposit("a")));
  const feed = trusting().feed("c0", { since: 11 });

  await next(feed);
  await next(feed);

  const sent = alpha.got(FEED).flatMap((query) => (query.since ? [query.after, query.since] : []));
  assert.deepEqual(sent, ["c0", "11"]);
});

test("an account is taken from the only member that knows it, even if that one lags", async (t) => {
  const { alpha, beta, gamma, urls, serve, trusting } = await startGroup(t);
  alpha.on(FEED, page("c1", deposit("a", { via: "unknown" }), deposit("b", { via: "unknown" })));
  beta.on(FEED, page("c1", deposit("a", { via: "unknown" }), deposit("b", { via: "mining" })));
  for (const at of [urls, [await serve(gamma, alpha, beta)]]) {
    gamma.on(FEED, page("c0"), error(503, "busy"), page("c1", deposit("a", OF_CUSTOMER)));

    const { items } = await next(trusting(at).feed("c0"));

    const ways = items.map((item) => `${item.via} ${item.account} ${item.depositOutpoint}`);
    assert.deepEqual(ways, ["account 7 u:0", "mining null null"]);
  }
});

test("a deposit that nobody knows does not stop the feed", async (t) => {
  const { urls, down, trusting, everywhere } = await startGroup(t);
  everywhere(FEED, page("c1", deposit("a", { via: "unknown" })));
  for (const follower of [trusting(), trusting(urls.with(2, down), { timeoutMs: SHORT })]) {
    assert.equal((await next(follower.feed())).items[0]?.via, "unknown");
  }
});

test("each item is announced once, and withdrawn after a restart if it is undone", async (t) => {
  const { alpha, client } = await startGroup(t);
  const first = listing(0, 30, ...at({ kept: 10, lost: 20, moved: 25, later: 30 }));
  alpha.on(PROVISIONAL, first, listing(10, 29, ...at({ moved: 26, new: 27 })));
  const before = await next(client().provisionalFeed());

  const after = await next(client().provisionalFeed(before.state));

  assert.deepEqual(told(before), ["settled kept", "settled lost", "settled moved", "settled later"]);
  assert.deepEqual(told(after), ["undone lost", "settled new"]);
  assert.deepEqual([after.notices[0]?.item.amountSompi, after.notices[0]?.final], [5n, false]);
  assert.equal(alpha.got(PROVISIONAL)[1]?.after, "p30");
});

test("the state drops final items", async (t) => {
  const { alpha, client } = await startGroup(t);
  alpha.on(PROVISIONAL, { ...listing(0, 30, ...at({ old: 10, young: 11 })), finalThrough: 10 });

  const { state } = await next(client().provisionalFeed());

  assert.deepEqual([state.includes("old"), state.includes("young")], [false, true]);
});

test("notices come from members that have the route and know the account", async (t) => {
  const { beta, gamma, client } = await startGroup(t);
  beta.on(PROVISIONAL, listing(0, 9, deposit("a", { position: 9, via: "unknown" })));
  gamma.on(PROVISIONAL, listing(0, 9, deposit("a", { position: 9, ...OF_CUSTOMER })));

  assert.equal((await next(client().provisionalFeed())).notices[0]?.item.account, 7);
});

test("each provisional page comes from the next member", async (t) => {
  const { members, client, everywhere } = await startGroup(t);
  everywhere(PROVISIONAL, { ...listing(0, 9, ...at({ a: 9 })), more: true });
  everywhere(DEPOSITS, { deposits: [] });
  const follower = client();
  const feed = follower.provisionalFeed();

  for (let count = 0; count < 6; count++) {
    await next(feed);
    // Other calls do not change whose turn it is.
    await follower.pendingDeposits(0);
    await follower.pendingDeposits(0);
  }

  assert.deepEqual(members.map((member) => member.got(PROVISIONAL).length), [2, 2, 2]);
});

test("an impossible provisional page is taken from another member", async (t) => {
  const { alpha, beta, client } = await startGroup(t);
  const changes = [{ memo: "\ud800" }, { x: "x".repeat(5_000) }, { account: 2 ** 64 }, { amountSompi: `${2n ** 63n}` }];
  const items = [...at({ x: FAR, y: 0, "x\n": 5 }), ...changes.map((it) => deposit("x", { position: 5, ...it }))];
  const lies = items.map((item) => listing(0, 9, item));
  beta.on(PROVISIONAL, listing(0, 9, ...at({ a: 9 })));
  for (const lie of [...lies, { ...listing(0, 9), next: "p".repeat(20_000) }, error(400, "no")]) {
    alpha.on(PROVISIONAL, lie);

    assert.deepEqual(told(await next(client().provisionalFeed())), ["settled a"]);
  }

  alpha.on("/v1/identity", { group: "00".repeat(32), member: "alpha" });
  assert.deepEqual(told(await next(client().provisionalFeed())), ["settled a"]);
});

test("the provisional feed recovers from a saved cursor far ahead", async (t) => {
  const { alpha, beta, gamma, client } = await startGroup(t);
  alpha.on(PROVISIONAL, listing(0, FAR, ...at({ a: 5, false: FAR })));
  const { state } = await next(client().provisionalFeed());
  alpha.on(PROVISIONAL, listing(FAR, FAR + 1));
  beta.on(PROVISIONAL, listing(FAR + 1, FAR + 1));
  gamma.on(PROVISIONAL, listing(FAR + 1, FAR + 1), listing(0, 9, ...at({ a: 5, b: 9 })));
  const feed = client().provisionalFeed(state);

  const pages = [await next(feed), await next(feed), await next(feed)];

  assert.deepEqual(pages.map(told), [[], [], ["undone false", "settled b"]]);
  assert.deepEqual(gamma.got(PROVISIONAL).map((query) => query.after), [`p${FAR + 1}`, undefined]);
});

test("the provisional feed recovers from a cursor that members refuse", async (t) => {
  const { alpha, beta, client, everywhere } = await startGroup(t);
  everywhere(PROVISIONAL, error(400, "malformed_cursor"), listing(0, 9, ...at({ a: 9 })));
  alpha.on(PROVISIONAL, listing(0, 5));
  const feed = client().provisionalFeed();

  await next(feed);

  assert.deepEqual(told(await next(feed)), ["settled a"]);
  assert.deepEqual(beta.got(PROVISIONAL).map((query) => query.after), ["p5", undefined]);
});

test("one member that lags does not restart the provisional feed", async (t) => {
  const { beta, client, everywhere } = await startGroup(t);
  everywhere(PROVISIONAL, listing(0, 9));
  beta.on(PROVISIONAL, listing(9, 9));
  const feed = client().provisionalFeed();

  for (let count = 0; count < 6; count++) await next(feed);

  assert.deepEqual(beta.got(PROVISIONAL).map((query) => query.after), ["p9", "p9"]);
});

test("the earliest items are forgotten if too many are held", async (t) => {
  const { alpha, client } = await startGroup(t);
  const held = Array.from({ length: MOST_HELD }, (_, number) => deposit(`#${number}#`, { position: 9 }));
  alpha.on(PROVISIONAL, listing(0, 5, ...at({ last: 5 })));

  const { state } = await next(client().provisionalFeed(JSON.stringify({ format: 1, cursor: "p9", held })));

  assert.deepEqual(["#0#", "#1#", "last"].map((key) => state.includes(key)), [false, true, true]);
});

test("endless pending deposits end at the timeout, and the next call goes elsewhere", async (t) => {
  const { alpha, urls, client, everywhere } = await startGroup(t);
  everywhere(DEPOSITS, { deposits: [] });
  alpha.on(DEPOSITS, { deposits: [], next: "d1" });
  const asker = client(urls, { timeoutMs: SHORT });

  await assert.rejects(asker.pendingDeposits(0), /Unavailable.*does not end/);
  assert.deepEqual(await asker.pendingDeposits(0), []);
});

test("pending deposits come from all pages", async (t) => {
  const { alpha, client } = await startGroup(t);
  const fields = { transaction: "t", amountSompi: "5", time: 1, confirmations: 2 };
  const only = (depositOutpoint: string) => ({ deposits: [{ ...fields, depositOutpoint }] });
  alpha.on(DEPOSITS, { ...only("u:0"), next: "d1" }, only("u:1"));

  const outpoints = (await client().pendingDeposits(0)).map((deposit) => deposit.depositOutpoint);

  assert.deepEqual(outpoints, ["u:0", "u:1"]);
  assert.deepEqual(alpha.got(DEPOSITS)[1], { account: "0", after: "d1", limit: "2000" });
});

function at(positions: Record<string, number>): Json[] {
  return Object.entries(positions).map(([key, position]) => deposit(key, { position }));
}

function deposit(key: string, more: Json = {}): Json {
  return { key, kind: "deposit", time: 1, daaScore: 1, transaction: "t", amountSompi: "5", via: "direct", ...more };
}

function listing(from: number, to: number, ...items: Json[]): Json {
  return { ...page(`p${to}`, ...items), from, to, finalThrough: 0 };
}

function page(next: string, ...items: Json[]): Json {
  return { items, next, more: false, through: 1 };
}

function gap(to: number) {
  return error(409, "history_missing", { to });
}

function told(page: ProvisionalPage): string[] {
  return page.notices.map((notice) => `${notice.type} ${notice.item.key}`);
}

async function next<T>(pages: AsyncGenerator<T>): Promise<T> {
  return (await pages.next()).value as T;
}
