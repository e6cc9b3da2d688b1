// Tests which servers the client trusts, and how it names itself.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

import { Client } from "../src/index.js";
import { GROUP, SHORT, read } from "./fakes.js";

test("requests name the package, and reach only servers that the private CA has certified", async (t) => {
  const [cwd, agents] = [mkdtempSync(`${tmpdir()}/igra-`), [] as unknown[]];
  t.after(() => rmSync(cwd, { recursive: true }));
  execFileSync("sh", [fileURLToPath(new URL("../../../test-certificates.sh", import.meta.url))], { cwd, stdio: "pipe" });
  const pay = async (name: string, ca: string) => {
    const pem = readFileSync(`${cwd}/${name}.pem`);
    const server = createServer({ key: pem, cert: pem }, (request, response) => {
      agents.push(request.headers["user-agent"]);
      response.end('{"event": "e"}');
    });
    t.after(() => server.close().closeAllConnections());
    await once(server.listen(0, "127.0.0.1"), "listening");
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const options = { source: "desk", trustOneMember: true, timeoutMs: SHORT, ca: readFileSync(`${cwd}/${ca}.crt`) };
    await new Client(GROUP, [url], options).pay({ id: "rent", recipient: GROUP.address, amountSompi: 1n });
  };

  await pay("leaf", "root");
  await pay("leaf", "middle");
  const untrusted = [pay("leaf", "other"), pay("misnamed", "root"), pay("forged", "root")];
  await Promise.all(untrusted.map((call) => assert.rejects(call, /could not connect/)));

  const agent = `igra-client-typescript/${read<{ version: string }>("clients/typescript/package.json").version}`;
  assert.deepEqual(agents, [agent, agent]);
});
