// Members that give scripted responses over HTTP, for faults that a real group does not show on demand.

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type RequestListener, createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { text } from "node:stream/consumers";
import type { TestContext } from "node:test";

import { Approver, Client, type ClientOptions, Group, type GroupOptions } from "../src/index.js";
import type { Json } from "../src/models.js";
import type { Request } from "../src/signing.js";

interface Wallet extends GroupOptions {
  scheme: string;
  groupAddress: string;
  accounts: { account: number; address: string }[];
}

interface Vectors {
  privateKey: string;
  publicKey: string;
  vectors: { request: Request; hash: string; signature: string }[];
}

export const WALLETS = read<{ wallets: [Wallet, Wallet, ...Wallet[]] }>(
  "releases/formats/0.2/deposit-addresses-1.json",
).wallets;
export const VECTORS = read<Vectors>("docs/examples/clients/vectors.json");
export const APPROVER = Approver.fromPem("shop", VECTORS.privateKey);
export const GROUP = groupOf(WALLETS[0]);
export const TOKEN = "secret-token";
/** The timeout of a call that is expected to run into it, in milliseconds. */
export const SHORT = 2_000;
const NAMES = ["alpha", "beta", "gamma", "delta"];

export function groupOf(wallet: Wallet, changes: Partial<GroupOptions> = {}): Group {
  return new Group({ ...wallet, address: wallet.groupAddress, ...changes });
}

export class Response {
  constructor(
    readonly body: unknown,
    readonly status = 200,
    readonly headers: Record<string, string> = {},
  ) {}
}

/** The member waits until the client gives up. */
export const HANG = new Response(null);

export function error(status: number, code: string, details: Json = {}, retryAfter = 0): Response {
  return new Response({ code, message: "no", details }, status, { "retry-after": String(retryAfter) });
}

export class Member {
  readonly requests: { path: string; content: Json }[] = [];
  readonly #scripts = new Map<string, Response[]>();

  constructor(
    readonly name: string,
    group = GROUP,
  ) {
    this.on("/v1/identity", { group: group.id, member: name });
    this.on("/v1/group", { members: NAMES.slice(0, group.publicKeys.length).map((name) => ({ name })), quorum: 2 });
    this.on("/v1/commands/challenge", { member: name, nonce: "1" });
  }

  /** The last response repeats. */
  on(path: string, ...responses: (Json | Response)[]): void {
    const script = responses.map((it) => (it instanceof Response ? it : new Response(it)));
    this.#scripts.set(path, script);
  }

  /** The body or the query of each request to this path. */
  got(path: string): Json[] {
    return this.requests.filter((request) => request.path === path).map((request) => request.content);
  }

  respond(path: string, content: Json, wanted?: string): Response {
    if (wanted && wanted !== this.name) return error(421, "misdirected", { member: this.name });
    this.requests.push({ path, content });
    const script = this.#scripts.get(path) ?? [];
    const { body, status, headers } = (script.length > 1 ? script.shift() : script[0]) ?? error(404, "not_found");
    return new Response(typeof body === "function" ? body(content) : body, status, { ...headers, ...(wanted && { "igra-member": wanted }) });
  }
}

/** The members, which stop with the test. `down` is a URL that refuses connections, and `hanging` never responds. */
export async function startGroup(test: TestContext, group = GROUP) {
  // With equal random numbers, a payment request goes to the URLs in their order.
  const chance = test.mock.method(Math, "random", () => 0.5).mock;
  const listen = async (listener: RequestListener) => {
    const server = createServer(listener).listen(0, "127.0.0.1");
    test.after(() => server.close().closeAllConnections());
    await once(server, "listening");
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  };
  /** With several members, this is a load balancer. */
  const serve = (...members: Member[]) => {
    let turn = 0;
    return listen(async (request, response) => {
      const [url, sent] = [new URL(request.url ?? "", "http://127.0.0.1"), await text(request)];
      const content = sent ? (JSON.parse(sent) as Json) : Object.fromEntries(url.searchParams);
      const member = members[turn++ % members.length] as Member;
      const { body, status, headers } = member.respond(url.pathname, content, request.headers["igra-member"]?.toString());
      if (body !== null) response.writeHead(status, headers).end(JSON.stringify(body));
    });
  };
  const members = NAMES.slice(0, group.publicKeys.length).map((name) => new Member(name, group));
  const [alpha, beta, gamma, delta] = members as [Member, Member, Member, Member];
  const urls = await Promise.all(members.map((member) => serve(member)));
  const client = (at = urls, options: ClientOptions = {}) =>
    new Client(group, at, { token: TOKEN, source: "desk", approvers: [APPROVER], ...options });
  const trusting: typeof client = (at, options) => client(at, { trustOneMember: true, ...options });
  const everywhere: Member["on"] = (...script) => members.forEach((member) => member.on(...script));
  const hanging = await listen(() => {});
  // The port at the near end of a connection is taken, but nothing listens on it.
  const holder = connect(Number(new URL(hanging).port), "127.0.0.1").on("error", () => {});
  await once(holder, "connect");
  const down = `http://127.0.0.1:${holder.localPort}`;
  return { members, alpha, beta, gamma, delta, urls, down, hanging, serve, client, trusting, everywhere, chance };
}

export function read<T>(file: string): T {
  return JSON.parse(readFileSync(new URL(`../../../../${file}`, import.meta.url), "utf8")) as T;
}
