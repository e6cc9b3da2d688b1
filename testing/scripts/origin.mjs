// Plays the origin of a bridge for the tests: Hyperlane's contracts on anvil, and validators that sign what they see.
// It reads one command from each line of its input, as JSON, and answers with one line.

import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

import * as core from "@hyperlane-xyz/core";
import { ethers } from "ethers";

const { arrayify, hexConcat, hexValue, hexZeroPad, solidityKeccak256, splitSignature } = ethers.utils;

/**
 * @type {{ url: string, domain: number, destination: number, recipient: string, folders: string[] }}
 */
const { url, domain, destination, recipient, folders } = JSON.parse(process.argv[2]);
const chain = new ethers.providers.StaticJsonRpcProvider(url);
chain.pollingInterval = 20;
const [owner, stranger] = [chain.getSigner(0), chain.getSigner(1)];
const validators = folders.map(() => ethers.Wallet.createRandom());
const addresses = validators.map((validator) => validator.address);

const mailbox = await new core.Mailbox__factory(owner).deploy(domain);
const hook = await new core.MerkleTreeHook__factory(owner).deploy(mailbox.address);
const noHook = await new core.PausableHook__factory(owner).deploy();
const noCheck = await new core.PausableIsm__factory(owner).deploy(await owner.getAddress());
await (await mailbox.initialize(await owner.getAddress(), noCheck.address, noHook.address, hook.address)).wait();
const treeHook = hexZeroPad(hook.address, 32);

/**
 * Writes each validator's checkpoint as Hyperlane's agent does. The first one writes the older form of the signature.
 * @param {string} id
 */
async function sign(id) {
  const [root, index] = await hook.latestCheckpoint();
  const domainHash = solidityKeccak256(["uint32", "bytes32", "string"], [domain, treeHook, "HYPERLANE"]);
  const hash = solidityKeccak256(["bytes32", "bytes32", "uint32", "bytes32"], [domainHash, root, index, id]);
  const value = { checkpoint: { merkle_tree_hook_address: treeHook, mailbox_domain: domain, root, index }, message_id: id };
  for (const [place, validator] of validators.entries()) {
    const { r, s, v } = splitSignature(await validator.signMessage(arrayify(hash)));
    const whole = place === 0 ? {} : { serialized_signature: hexConcat([r, s, [v]]) };
    const file = `${folders[place]}/${index}_with_id.json`;
    mkdirSync(folders[place], { recursive: true });
    writeFileSync(`${file}.new`, JSON.stringify({ value, signature: { r: hexValue(r), s: hexValue(s), v }, ...whole }));
    renameSync(`${file}.new`, file);
  }
}

/**
 * Sends a message in a block of its own. The validators sign at once, long before it is final.
 * @param {{ body: string, isForeign?: boolean }} message
 * @returns {Promise<string>} its id
 */
async function dispatch({ body, isForeign }) {
  const sender = mailbox.connect(isForeign ? stranger : owner);
  const sent = await sender["dispatch(uint32,bytes32,bytes)"](destination, recipient, body, { gasLimit: 1_000_000 });
  // `wait` looks again only at a block that is higher than any before, and none comes after a reorganisation.
  while (!(await chain.send("eth_getTransactionReceipt", [sent.hash]))) await sleep(5);
  const id = (await sent.wait()).events.find((event) => event.event === "DispatchId").args.messageId;
  await sign(id);
  return id;
}

console.log(JSON.stringify({ mailbox: mailbox.address, hook: hook.address, sender: await owner.getAddress(), validators: addresses }));
for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line);
  console.log(JSON.stringify(command.body ? await dispatch(command) : await chain.send(command.method, command.params)));
}
