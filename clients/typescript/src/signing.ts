// Approvers' keys, and the hashes that they sign. docs/reference/request.md describes the bytes.

import { type KeyObject, createPrivateKey, createPublicKey, sign } from "node:crypto";

import { blake3 } from "@noble/hashes/blake3.js";

const LONGEST_ID = 128;

/** A key that the policy lists under `approvers`. For a key in an HSM, or a Schnorr key, pass your own `sign`. */
export class Approver {
  /**
   * @param publicKey In hex, as in the policy.
   * @param sign Returns the 64-byte signature of a 32-byte hash.
   */
  constructor(
    readonly name: string,
    readonly publicKey: string,
    readonly sign: (hash: Uint8Array) => Uint8Array | Promise<Uint8Array>,
  ) {}

  /** Reads the content of a file from `openssl genpkey -algorithm ed25519`. */
  static fromPem(name: string, pem: string | Uint8Array, password?: string): Approver {
    const key = readKey(pem, password);
    if (key?.asymmetricKeyType !== "ed25519") {
      const problem = "pass the content of a PEM file with an Ed25519 private key, and its password if it has one";
      throw new RangeError(`could not read the key of ${name}: ${problem}`);
    }
    const publicKey = createPublicKey(key).export({ type: "spki", format: "der" }).subarray(-32);
    return new Approver(name, hex(publicKey), (hash) => sign(null, hash, key));
  }
}

export interface Request {
  network: string;
  group: string;
  source: string;
  id: string;
  recipient: string;
  amountSompi: string;
  deadline: number | null;
  memo: string;
}

export interface Challenge {
  member: string;
  nonce: string;
}

export interface Cancel {
  event: string;
  reason: string;
  request: [source: string, id: string];
}

export function requestHash(request: Request): Uint8Array {
  return taggedHash(
    "request",
    text(request.network),
    Buffer.from(request.group, "hex"),
    ...[request.source, request.id, request.recipient].map(text),
    u64(request.amountSompi),
    ...(request.deadline === null ? [Uint8Array.of(0)] : [Uint8Array.of(1), u64(request.deadline)]),
    text(request.memo),
  );
}

export function cancelHash(group: string, challenge: Challenge, cancel: Cancel): Uint8Array {
  return taggedHash(
    "command",
    Buffer.from(group, "hex"),
    text(challenge.member),
    text(challenge.nonce),
    Uint8Array.of(0),
    Buffer.from(cancel.event, "hex"),
    text(cancel.reason),
    Uint8Array.of(1),
    ...cancel.request.map(text),
  );
}

export function eventKey(network: string, source: string, id: string): string {
  return hex(taggedHash("event key", ...[network, "request", source, id].map(text)));
}

/** The id under which `Client.replace` and `igra pay --replaces` send the replacement of a request. */
export function replacementId(id: string): string {
  const readable = `${id}-replaced`;
  return readable.length <= LONGEST_ID ? readable : `${hex(blake3(Buffer.from(id)))}-replaced`;
}

/** The ids that this one replaces, as far as they are not hashed. They may be open although this one is void. */
export function replacedIds(id: string): string[] {
  const original = id.replace(/-replaced$/, "");
  return ["", id].includes(original) || /^[0-9a-f]{64}$/.test(original) ? [] : [original, ...replacedIds(original)];
}

export function taggedHash(purpose: string, ...parts: Uint8Array[]): Uint8Array {
  return blake3(Buffer.concat(parts), { context: Buffer.from(`igra.dev 2026 ${purpose} v1`) });
}

export function sized(bytes: Uint8Array): Uint8Array {
  return Buffer.concat([u32(bytes.length), bytes]);
}

export function u32(value: number): Uint8Array {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(value);
  return bytes;
}

export function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}

function u64(value: string | number): Uint8Array {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt(value));
  return bytes;
}

function text(value: string): Uint8Array {
  if (typeof value !== "string") {
    throw new TypeError(`an id, address, memo or reason must be a string, not ${typeof value}`);
  }
  return sized(Buffer.from(value));
}

function readKey(pem: string | Uint8Array, passphrase?: string): KeyObject | undefined {
  try {
    return createPrivateKey({ key: Buffer.from(pem), passphrase });
  } catch {
    return undefined;
  }
}
