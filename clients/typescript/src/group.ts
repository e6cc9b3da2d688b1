// Derives a group's id and addresses from its public keys, without a connection.

import { ECDH } from "node:crypto";

import { checkAddress, scriptAddress, scriptHash } from "./address.js";
import { checkAccount, checkInteger } from "./amounts.js";
import { hex, sized, taggedHash, u32 } from "./signing.js";

// The group id contains a network's position in this table.
const PREFIXES = new Map([
  ["mainnet", "kaspa"],
  ["testnet-10", "kaspatest"],
  ["devnet", "kaspadev"],
  ["simnet", "kaspasim"],
]);
const SMALLEST_FORWARD_SOMPI = 19_000_000n;

/** Take these from your own copy of the SignerGroup, never from a member's response. */
export interface GroupOptions {
  network: string;
  threshold: number;
  /** In any order, unless the group has a `scriptOrder`. */
  publicKeys: readonly string[];
  /** The group's known address, which the other options must produce. */
  address: string;
  /** Pass it if the group sets `dustSompi`. */
  dustSompi?: bigint;
}

/** A multisig wallet. */
export class Group {
  readonly id: string;
  readonly network: string;
  readonly threshold: number;
  readonly publicKeys: readonly string[];
  readonly address: string;
  readonly #prefix: string;
  readonly #multisig: string;
  readonly #dustSompi: bigint;

  constructor({ network, threshold, publicKeys, address, dustSompi = 2_000_000n }: GroupOptions) {
    const [prefix, networks] = [PREFIXES.get(network), [...PREFIXES.keys()]];
    if (!prefix) throw new RangeError(`"${network}" is not a network: use one of ${networks.join(", ")}`);
    const keys = Array.from(publicKeys, checkKey);
    if (keys.length < 1 || keys.length > 15 || new Set(keys).size < keys.length) {
      throw new RangeError("publicKeys must have from 1 to 15 keys, each of them once");
    }
    checkInteger(`threshold on ${network}`, threshold, network === "mainnet" ? 2 : 1, keys.length);
    if (scriptAddress(prefix, multisig(threshold, keys)) !== address) keys.sort();
    this.#multisig = multisig(threshold, keys);
    if (scriptAddress(prefix, this.#multisig) !== address) {
      throw new RangeError(
        `these keys do not give the address ${address}: check the network, the threshold and the public keys. ` +
          "If the group has a scriptOrder, list the keys in that order",
      );
    }
    const terms = [Uint8Array.of(networks.indexOf(network), 0, threshold), u32(keys.length)];
    this.id = hex(taggedHash("group id", ...terms, ...keys.map((key) => sized(Buffer.from(key, "hex")))));
    this.network = network;
    this.threshold = threshold;
    this.publicKeys = keys;
    this.address = address;
    this.#prefix = prefix;
    this.#dustSompi = dustSompi;
  }

  /** Returns the address if it is valid on the group's network. Otherwise a RangeError says what is wrong. */
  checkAddress(address: string): string {
    return checkAddress(this.network, this.#prefix, address);
  }

  /** The address at which the customer with this number deposits. Never reuse a number. */
  depositAddress(account: number): string {
    if (this.#dustSompi > SMALLEST_FORWARD_SOMPI) {
      throw new RangeError(
        `the group never spends a UTXO below ${this.#dustSompi} sompi (dustSompi), but a forwarded deposit can be ` +
          `as small as ${SMALLEST_FORWARD_SOMPI} sompi: use a group with a lower dust limit`,
      );
    }
    // docs/reference/deposits.md#the-script explains each line.
    const script = `
      04 ${hex(u32(checkAccount(account)))} 75
      63
      b9 00 9d
      00 be 04 00 2d 31 01 a2 69
      b4 51 9d
      00 c3 25 00 00 aa 20 ${scriptHash(this.#multisig)} 87 88
      00 d5 20 ${"00".repeat(32)} 88
      00 c2 03 40 42 0f 93 00 be 9c
      67 ${this.#multisig} 68
    `;
    return scriptAddress(this.#prefix, script.replace(/\s/g, ""));
  }
}

function checkKey(key: string): string {
  if (/^0[23][0-9a-f]{64}$/.test(key)) {
    throw new RangeError("the members cannot sign for a group with the signature scheme ecdsa: use a schnorr group");
  }
  if (!/^[0-9a-f]{64}$/.test(key)) {
    throw new RangeError("publicKeys must be an array of keys, each of 64 digits of lower-case hex");
  }
  try {
    ECDH.convertKey(`02${key}`, "secp256k1", "hex");
  } catch {
    throw new RangeError("a public key is not a point of the curve: copy each member's publicKey again");
  }
  return key;
}

function multisig(threshold: number, keys: string[]): string {
  const push = (number: number) => (0x50 + number).toString(16);
  return `${push(threshold)}${keys.map((key) => `20${key}`).join("")}${push(keys.length)}ae`;
}
