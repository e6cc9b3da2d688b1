// Makes one kind of call with the TypeScript package: `pay LIST.csv`, `payment ID` or `balance`.

import { readFileSync } from "node:fs";

import { Client, toSompi } from "igra-client";

const timeoutMs = 3_600_000;
const client = Client.fromFile("shop.json", { timeoutMs });

async function pay(line: string): Promise<void> {
  const [id = "", recipient = "", kas = "", memo = ""] = line.split(",");
  await client.pay({ id, recipient, amountSompi: toSompi(kas), memo });
  await client.waitUntilSettled(id, { timeoutMs });
}

const [call, argument = ""] = process.argv.slice(2);
if (call === "pay") {
  await Promise.all(readFileSync(argument, "utf8").trim().split("\n").slice(1).map(pay));
} else if (call === "payment") {
  if ((await client.payment(argument)) === null) throw new Error(`the group does not know ${argument}`);
} else {
  await client.balance();
}
