// Encodes Kaspa's P2SH addresses, and checks any address.

import { blake2b } from "@noble/hashes/blake2.js";

const ALPHABET = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
const GENERATOR = [0x98f2bc8e61n, 0x79b76d99e2n, 0xf33e5fb3c4n, 0xae2eabe2a8n, 0x1e4f43e470n];
const VERSION_SCRIPT_HASH = "08";
// The version and the key or hash, whose padding must be zero: Schnorr or P2SH, then ECDSA. The checksum follows.
const SHAPE = "([qp][qpzr].{50}[qzyxg2vwsj5kc6u7]|q[y9x8].{52}[qgsc]).{8}";
const BLANKS = /[\s\xad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f]/g;

/** The script and its hash are in hex. */
export function scriptHash(script: string): string {
  return Buffer.from(blake2b(Buffer.from(script, "hex"), { dkLen: 32 })).toString("hex");
}

export function scriptAddress(prefix: string, script: string): string {
  // One bit of padding turns the 33 bytes into 53 digits of five bits.
  const payload = digits(BigInt(`0x${VERSION_SCRIPT_HASH}${scriptHash(script)}`) << 1n, 53);
  const sum = checksum(prefix, [...payload, ...digits(0n, 8)]);
  return `${prefix}:${[...payload, ...digits(sum, 8)].map((digit) => ALPHABET[digit]).join("")}`;
}

/** Accepts what signer/events/src/request/address.rs lets the API accept, and has the same messages. */
export function checkAddress(network: string, prefix: string, text: string): string {
  if (validPrefix(text) === prefix) return text;
  const plain = text.replace(BLANKS, "").toLowerCase();
  if (!plain) throw new RangeError("the address is missing");
  throw new RangeError(`${JSON.stringify(text.slice(0, 100))} ${problem(network, prefix, plain)}`);
}

function problem(network: string, prefix: string, plain: string): string {
  const expected = `an address on ${network} begins with "${prefix}:"`;
  const isBefore = (mark: string) => validPrefix(plain.split(mark)[0] ?? "") === prefix;
  if (validPrefix(plain) === prefix) return `has capitals or blanks: write "${plain}"`;
  if (validPrefix(plain)) return `is on another network; ${expected}`;
  if (isBefore("?")) return 'is a payment link: remove the "?" and everything after it, such as ?amount=';
  if (isBefore(".")) return "ends with the name of a mining worker: remove the dot and everything after it";
  if (validPrefix(`${prefix}:${plain}`)) return `lacks its prefix: write "${prefix}:" before it`;
  if (!plain.startsWith(`${prefix}:`)) return `is not a kaspa address; ${expected}`;
  if (!/^[a-z]+:[a-z0-9]*$/.test(plain)) return "has characters that are not allowed in an address";
  return "has a wrong checksum, so a character is wrong or missing: copy the address again";
}

/** The prefix, if the text is an address of any network. */
function validPrefix(text: string): string | null {
  const [, prefix, , rest = ""] = new RegExp(`^(kaspa[a-z]*):(?=${SHAPE}$)([${ALPHABET}]+)$`).exec(text) ?? [];
  return prefix && checksum(prefix, Array.from(rest, (letter) => ALPHABET.indexOf(letter))) === 0n ? prefix : null;
}

function digits(number: bigint, count: number): number[] {
  return Array.from({ length: count }, (_, at) => Number((number >> BigInt(5 * (count - 1 - at))) & 31n));
}

function checksum(prefix: string, input: number[]): bigint {
  let state = 1n;
  for (const digit of [...Buffer.from(prefix).map((letter) => letter & 31), 0, ...input]) {
    const top = Number(state >> 35n);
    state = (BigInt.asUintN(35, state) << 5n) ^ BigInt(digit);
    for (const [bit, value] of GENERATOR.entries()) {
      if ((top >> bit) & 1) state ^= value;
    }
  }
  return state ^ 1n;
}
