// Tests many concurrent calls, which share requests.

import assert from "node:assert/strict";
import { test } from "node:test";

import type { Client, Refused } from "../src/index.js";
import { GROUP, Response, SHORT, error, startGroup } from "./fakes.js";

const IDS = Array.from({ length: 300 }, (_, at) => `id-${at}`);
const LIMITED = error(429, "rate_limited");

interface RpcCall {
  id: number;
  params: { id: string };
}

function replies(reply: (id: string) => object): Response {
  return new Response((calls: RpcCall[]) => calls.map(({ id, params }) => ({ id, ...reply(params.id) })).reverse());
}

async function outcomes(client: Client): Promise<string[]> {
  const pay = (id: string) => client.pay({ id, recipient: GROUP.address, amountSompi: 1n });
  return Promise.all(IDS.map((id) => pay(id).then(() => "accepted", (it: Refused) => `${it.name} ${it.code}`)));
}

test("concurrent payments share requests, and each gets its own outcome", async (t) => {
  const { members, client, everywhere } = await startGroup(t);
  const denied = { error: { message: "no", data: { status: 422, code: "amount_above_max" } } };
  everywhere("/v1/events", { event: "e" });
  everywhere("/rpc", replies((id) => (id.endsWith("99") || id.endsWith("98") ? denied : { result: { event: "e" } })));
  members[1]?.on("/v1/events", error(422, "amount_above_max"));

  const seen = await outcomes(client());

  const expected = IDS.map((id) => (/9[89]$/.test(id) ? "Refused amount_above_max" : "accepted"));
  assert.deepEqual(seen, expected);
  assert.ok(members.flatMap((member) => member.requests).length < 25);
});

test("a payment that a batch may have delivered is never reported as not sent", async (t) => {
  const { alpha, urls, down, client } = await startGroup(t);
  alpha.on("/v1/events", error(503, "late"));
  for (const fault of [error(503, "late"), replies(() => ({})), new Response("<html>")]) {
    alpha.on("/rpc", fault);
    alpha.requests.length = 0;

    const seen = await outcomes(client([urls[0] as string, down], { timeoutMs: SHORT }));

    const batched = alpha.got("/rpc").flatMap((calls) => (calls as unknown as RpcCall[]).map(({ params }) => params.id));
    assert.ok(batched.length > 0);
    assert.deepEqual(new Set(batched.map((id) => seen[IDS.indexOf(id)]?.split(" ")[0])), new Set(["OutcomeUnknown"]));
  }
});

test("concurrent waits share lookups under a rate limit, and still need agreement", async (t) => {
  const { alpha, beta, gamma, client } = await startGroup(t);
  const waiter = client();
  const paid = (event: string) => ({ event, state: "paid", transaction: "t" });
  const lookups = (omitted: string) =>
    new Response(({ events }: { events: string[] }) => ({ events: events.filter((it) => it !== omitted).map(paid) }));
  for (const member of [alpha, beta, gamma]) {
    member.on("/v1/lookup", lookups(member === alpha ? "" : waiter.eventKey("id-7")));
    IDS.forEach((id) => member.on(`/v1/events/${waiter.eventKey(id)}`, LIMITED));
  }

  const seen = await Promise.allSettled(IDS.map((id) => waiter.waitUntilSettled(id, { timeoutMs: 2 * SHORT })));

  assert.deepEqual(IDS.filter((_, at) => seen[at]?.status === "rejected"), ["id-7"]);
  assert.ok(beta.requests.length < 40, String(beta.requests.length));
});

test("an abort ends the calls that wait for a batch", async (t) => {
  const { hanging, down, client } = await startGroup(t);
  const [payer, signal] = [client([hanging, down]), AbortSignal.timeout(300)];
  const pay = (id: string) => payer.pay({ id, recipient: GROUP.address, amountSompi: 1n }, { signal });

  const seen = await Promise.all(IDS.slice(0, 8).map((id) => pay(id).catch((it: Error) => it.name)));

  assert.deepEqual(new Set(seen), new Set(["TimeoutError"]));
});

test("calls that wait behind a hanging member move on within their own timeout", async (t) => {
  const { beta, urls, hanging, client } = await startGroup(t);
  beta.on("/v1/events", { event: "e" });
  beta.on("/rpc", replies(() => ({ result: { event: "e" } })));

  const seen = await outcomes(client([hanging, urls[1] as string], { requestTimeoutMs: SHORT }));

  assert.deepEqual(new Set(seen), new Set(["accepted"]));
});
