// Plays the origin of a bridge for the tests: Hyperlane's contracts on anvil, and validators that sign what they see.
// It reads one command from each line of its input, as JSON, and answers with one line.

import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

import * as core from "@hyperlane-xyz/core";
import { ethers } from "ethers";

const { arrayify, hexConcat, hexValue, hexZeroPad, keccak256, solidityKeccak256, splitSignature } = ethers.utils;

/**
 * @typedef {{ decimals: number, scale: string, supply: string }} Token
 * @type {{ url: string, domain: number, destination: number, recipient: string, folders: string[], token?: Token }}
 */
const { url, domain, destination, recipient, folders, token } = JSON.parse(process.argv[2]);
const chain = new ethers.providers.StaticJsonRpcProvider(url);
chain.pollingInterval = 20;
const [owner, stranger] = [chain.getSigner(0), chain.getSigner(1)];
const validators = folders.map(() => ethers.Wallet.createRandom());
const account = await owner.getAddress();
const FEE_WEI = 1_000_000;
const SENDING = { gasLimit: 1_000_000, value: FEE_WEI };
const addresses = validators.map((validator) => validator.address);

const admin = await new core.ProxyAdmin__factory(owner).deploy();
const mailbox = core.Mailbox__factory.connect(await proxy(await new core.Mailbox__factory(owner).deploy(domain)), owner);
const hook = await new core.MerkleTreeHook__factory(owner).deploy(mailbox.address);
const routing = await new core.FallbackDomainRoutingHook__factory(owner).deploy(mailbox.address, account, hook.address);
const fee = await new core.ProtocolFee__factory(owner).deploy(FEE_WEI, FEE_WEI, account, account);
const noCheck = await new core.PausableIsm__factory(owner).deploy(account);
await mined(await mailbox.initialize(account, noCheck.address, routing.address, fee.address));
const warpToken = token && (await deployToken(token));
const treeHook = hexZeroPad(hook.address, 32);
/** The bytes of the Mailbox's latest message. */
let latest = "0x";

/**
 * Puts a contract behind a proxy, as Hyperlane's deployments do.
 * @param {ethers.Contract} contract
 * @returns {Promise<string>} the proxy's address
 */
async function proxy(contract) {
  return (await new core.TransparentUpgradeableProxy__factory(owner).deploy(contract.address, admin.address, "0x")).address;
}

/**
 * Deploys Hyperlane's unchanged HypERC20. It knows no other domain yet, and the owner has its whole supply.
 * @param {Token} settings
 */
async function deployToken({ decimals, scale, supply }) {
  const logic = await new core.HypERC20__factory(owner).deploy(decimals, scale, 1, mailbox.address);
  const deployed = core.HypERC20__factory.connect(await proxy(logic), owner);
  const none = ethers.constants.AddressZero;
  await mined(await deployed.initialize(supply, "Wrapped Kaspa", "wKAS", none, none, account));
  return deployed;
}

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
  return signed(await sender["dispatch(uint32,bytes32,bytes)"](destination, recipient, body, SENDING));
}

/**
 * Burns tokens, which sends a message in the same way.
 * @param {{ to: string, units: string }} transfer
 * @returns {Promise<string>} its id
 */
async function transferRemote({ to, units }) {
  if (!warpToken) throw new Error("no token is deployed");
  return signed(await warpToken.transferRemote(destination, to, units, SENDING));
}

/**
 * Signs the message of a transaction, which must be the Mailbox's latest one.
 * @param {{ hash: string }} sent
 * @returns {Promise<string>} its id
 */
async function signed(sent) {
  const topic = mailbox.interface.getEventTopic("Dispatch");
  const [log] = (await mined(sent)).logs.filter(({ topics }) => topics[0] === topic);
  latest = mailbox.interface.parseLog(log).args.message;
  await sign(keccak256(latest));
  return keccak256(latest);
}

/**
 * Adds the latest message to the tree again, which the hook allows anybody to do. The validators sign that leaf too.
 * @returns {Promise<string>} its id
 */
async function repeat() {
  await mined(await hook.connect(stranger).postDispatch("0x", latest, { gasLimit: 1_000_000 }));
  await sign(keccak256(latest));
  return keccak256(latest);
}

/**
 * `wait` looks again only at a block that is higher than any before, and none comes after a reorganisation.
 * @param {{ hash: string }} sent
 */
async function mined({ hash }) {
  while (!(await chain.send("eth_getTransactionReceipt", [hash]))) await sleep(5);
  const receipt = await chain.getTransactionReceipt(hash);
  if (receipt.status !== 1) throw new Error(`the transaction ${hash} has failed`);
  return receipt;
}

const sender = warpToken?.address ?? account;
console.log(JSON.stringify({ mailbox: mailbox.address, hook: hook.address, sender, account, validators: addresses }));
for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line);
  const action = command.repeat ? repeat : command.hash ? signed : command.units ? transferRemote : dispatch;
  console.log(JSON.stringify(await (command.method ? chain.send(command.method, command.params) : action(command))));
}
