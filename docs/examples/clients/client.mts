// Signs and sends payments, and follows the feed. docs/examples/README.md says how to run it.

import { createPrivateKey, sign as signHash } from "node:crypto";
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

import { blake3 } from "@noble/hashes/blake3.js";

interface Request {
  network: string;
  group: string;
  source: string;
  id: string;
  recipient: string;
  /** A text, because a number of JavaScript cannot hold every amount. */
  amountSompi: string;
  deadline?: number | null;
  memo?: string | null;
  approvals?: { approver: string; signature: string }[];
}

function fail(message: string): never {
  console.error(message);
  process.exit(1);
}

function setting(name: string): string {
  return process.env[name] ?? fail(`${name} is not set`);
}

function text(value: string): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32LE(Buffer.byteLength(value));
  return Buffer.concat([length, Buffer.from(value)]);
}

function u64(value: string | number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt(value));
  return bytes;
}

/** Adds this program's approval. docs/reference/request.md describes the bytes. */
function sign(request: Request): Request {
  const parts = [
    text(request.network),
    Buffer.from(request.group, "hex"),
    text(request.source),
    text(request.id),
    text(request.recipient),
    u64(request.amountSompi),
    ...(request.deadline == null ? [Buffer.of(0)] : [Buffer.of(1), u64(request.deadline)]),
    text(request.memo ?? ""),
  ];
  const hash = blake3(Buffer.concat(parts), { context: Buffer.from("igra.dev 2026 request v1") });
  const signature = signHash(null, hash, createPrivateKey(readFileSync(setting("KEY"))));
  return { ...request, approvals: [{ approver: setting("APPROVER"), signature: signature.toString("hex") }] };
}

// Calls take turns, so that a member that stands still holds nothing up.
let turn = 0;

/** Asks one member after the other until one answers. Every call is safe to repeat. */
async function call<Answer>(path: string, body?: Request): Promise<Answer> {
  const members = setting("API").trim().split(/\s+/);
  const headers = { authorization: `Bearer ${setting("TOKEN")}`, "user-agent": "igra-example/1" };
  const content = body ? { method: "POST", body: JSON.stringify(body) } : {};
  for (;;) {
    const member = members[turn++ % members.length];
    try {
      const answer = await fetch(member + path, { ...content, headers, signal: AbortSignal.timeout(15_000) });
      if (answer.ok) return (await answer.json()) as Answer;
      const refusal = await answer.text();
      // Another member may have a part of the feed that this one lacks.
      const passing = body ? [408, 429] : [404, 408, 409, 429];
      if (answer.status < 500 && !passing.includes(answer.status)) fail(refusal);
      console.error(`${member}: ${refusal}`);
    } catch (error) {
      console.error(`${member}: ${String((error as Error).cause ?? error)}`);
    }
    await sleep(1_000);
  }
}

/** The same arguments are paid once, however often they are sent. */
async function pay(id: string, recipient: string, amountSompi: string, memo: string): Promise<unknown> {
  const { network, group } = await call<{ network: string; group: string }>("/v1/identity");
  const deadline = process.env.DEADLINE ? Number(process.env.DEADLINE) : null;
  return call("/v1/events", sign({ network, group, source: setting("SOURCE"), id, recipient, amountSompi, deadline, memo }));
}

/** Appends each item to the file, and only then saves the cursor. So a crash may repeat a page, but loses none. */
async function follow(file: string, since: number): Promise<never> {
  const cursor = `${file}.cursor`;
  for (;;) {
    const after = existsSync(cursor) ? `&after=${readFileSync(cursor, "utf8")}` : "";
    const page = await call<{ items: unknown[]; next: string; more: boolean }>(`/v1/feed?wait=8&since=${since}${after}`);
    save(file, "a", page.items.map((item) => `${JSON.stringify(item)}\n`).join(""));
    save(`${file}.new`, "w", page.next);
    renameSync(`${file}.new`, cursor);
    if (!page.more) await sleep(200);
  }
}

function save(path: string, mode: string, content: string): void {
  const file = openSync(path, mode);
  writeFileSync(file, content);
  fsyncSync(file);
  closeSync(file);
}

const [command, ...words] = process.argv.slice(2);
if (command === "sign") {
  console.log(JSON.stringify(sign(JSON.parse(readFileSync(0, "utf8")) as Request)));
} else if (command === "pay" && words.length >= 3) {
  console.log(JSON.stringify(await pay(words[0], words[1], words[2], words.slice(3).join(" "))));
} else if (command === "follow" && words.length >= 1) {
  await follow(words[0], Number(words[1] ?? 0));
} else {
  fail("usage: client.mts sign | pay ID ADDRESS SOMPI [MEMO] | follow FILE [SINCE]");
}
