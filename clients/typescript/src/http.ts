// Sends one request to one URL, and tells a refusal from a failure that another attempt may avoid.

import * as http from "node:http";
import * as https from "node:https";

import { type Json, isObject, parse } from "./models.js";

const USER_AGENT = "igra-client-typescript/0.5.0";
const TLS_ADVICE = ". The certificate must be valid for this host, and a private CA must be in the option ca";
const MAX_BODY_BYTES = 64 * 1024 * 1024;
const LONGEST_RETRY_AFTER_SECONDS = 300;
// These have a status from 400 to 499, but say nothing about the call.
const TRANSIENT = ["audit_unreadable", "challenge_invalid", "misdirected", "not_found", "rate_limited", "timeout"];
// These have the status 503, and prove that the member has not accepted the request.
const TURNED_AWAY = ["busy", "disk_nearly_full", "stopped", "tokens_unreadable", "too_many_waiting"];

export type Query = Record<string, string | number | null | undefined>;

/** A GET request, or a POST request if it has a body. `read` throws for a response that it cannot use. */
export interface Call<T> {
  path: string;
  read: (json: Json) => T;
  query?: Query;
  body?: object;
  /** Lets the call share a request with concurrent ones. */
  batching?: Batching;
}

/** How calls of one kind share a request. */
export interface Batching {
  most: number;
  /** Its result has the JSON or the Failure of each call, in their order. */
  merge(calls: Call<unknown>[]): Call<(Json | Failure)[]>;
}

/** The outcome of one unsuccessful attempt. */
export class Failure extends Error {
  status = 0;
  code: string | null = null;
  details: Json = {};
  retryAfterMs = 0;
  /** The member that has confirmed that the response is its own. */
  member: string | null = null;
  wasSent = true;
  timedOut = false;

  constructor(message: string, facts: Partial<Failure> = {}) {
    super(message);
    Object.assign(this, facts);
  }

  get isRefusal(): boolean {
    return this.code !== null && !TRANSIENT.includes(this.code) && this.status >= 400 && this.status < 500;
  }

  get mayHaveActed(): boolean {
    const wasRejected = this.status !== 408 && this.status >= 300 && this.status < 500;
    return this.wasSent && !wasRejected && !TURNED_AWAY.includes(this.code ?? "");
  }
}

/**
 * The URL of a member, or of a load balancer.
 *
 * Each request has its own connection, so that a load balancer can choose another member. Redirects are not followed
 * and proxies are not used, so the token goes nowhere else.
 */
export class Endpoint {
  readonly url: string;
  readonly #token?: string;
  readonly #ca?: Buffer;

  constructor(url: string, token?: string, ca?: string | Uint8Array) {
    if (!/^https?:\/\/[\w.:[\]-]+(\/[\w.~%/-]*)?$/.test(url) || !URL.canParse(url)) {
      // The URL is not shown, because it may contain a password.
      throw new RangeError("each URL must be http://HOST:PORT or https://HOST:PORT, optionally followed by a path");
    }
    if (token !== undefined && !/^[!-~]+$/.test(token)) {
      throw new RangeError("the token must consist of visible ASCII characters, without spaces");
    }
    this.#ca = ca === undefined ? undefined : Buffer.from(ca);
    if (this.#ca?.includes("-----BEGIN CERTIFICATE-----") === false) {
      throw new RangeError("ca must be the content of a PEM file with certificates, not the name of the file");
    }
    this.url = url.replace(/\/+$/, "");
    this.#token = token;
  }

  /** With `member`, any other member declines the request. Returns the result, and who has confirmed it. */
  async send<T>(call: Call<T>, member: string | null, timeoutMs: number, signal?: AbortSignal) {
    const { status, headers, json } = await this.#exchange(call, member, timeoutMs, signal);
    const responder = headers["igra-member"]?.toString() ?? null;
    if (status >= 300) throw failureOf(status, json, headers["retry-after"] ?? "", responder);
    return { result: readResult(call, json), responder };
  }

  async #exchange(call: Call<unknown>, member: string | null, timeoutMs: number, signal?: AbortSignal) {
    const url = new URL(this.url + call.path);
    for (const [name, value] of Object.entries(call.query ?? {})) {
      if (value !== null && value !== undefined) url.searchParams.set(name, String(value));
    }
    const headers = {
      "user-agent": USER_AGENT,
      ...(call.body && { "content-type": "application/json" }),
      ...(this.#token && { authorization: `Bearer ${this.#token}` }),
      ...(member && { "igra-member": member }),
    };
    const hasTls = url.protocol === "https:";
    // The given CA may be an intermediate one.
    const trust = this.#ca && { ca: this.#ca, allowPartialTrustChain: true };
    const options = { method: call.body ? "POST" : "GET", headers, agent: false, ...trust, signal };
    const request = (hasTls ? https : http).request(url, options);
    const facts = { wasSent: false, timedOut: false };
    request.on("socket", (socket) => socket.on(hasTls ? "secureConnect" : "connect", () => (facts.wasSent = true)));
    const limit = setTimeout(() => {
      facts.timedOut = true;
      request.destroy();
    }, timeoutMs);
    try {
      const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
        request.on("response", resolve).on("error", reject).end(call.body && JSON.stringify(call.body));
      });
      return { status: response.statusCode ?? 0, headers: response.headers, json: parse(await content(response)) };
    } catch (error) {
      signal?.throwIfAborted();
      // Only the code is kept, because the error may refer to the request and so to the token.
      const code = (error as NodeJS.ErrnoException).code ?? "unknown error";
      if (facts.timedOut) throw new Failure(`no response within ${Math.round(timeoutMs)} ms`, facts);
      if (facts.wasSent) throw new Failure(`the connection broke (${code})`, facts);
      const advice = /CERT|SIGNATURE/.test(code) ? TLS_ADVICE : "";
      throw new Failure(`could not connect (${code})${advice}`, facts);
    } finally {
      clearTimeout(limit);
      request.destroy();
    }
  }
}

export function readResult<T>(call: Call<T>, json: Json): T {
  try {
    return call.read(json);
  } catch (error) {
    if (error instanceof Failure) throw error;
    throw new Failure(`the response is incomplete, or not from a member: ${(error as Error).message}`);
  }
}

async function content(response: AsyncIterable<Buffer>): Promise<string> {
  const chunks = [];
  let size = 0;
  for await (const chunk of response) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > MAX_BODY_BYTES) return "";
  }
  return Buffer.concat(chunks).toString();
}

export function failureOf(status: number, json: Json, retryAfter = "", member: string | null = null): Failure {
  const { code, message, details } = json;
  const retryAfterMs = /^[0-9]+$/.test(retryAfter) ? Math.min(+retryAfter, LONGEST_RETRY_AFTER_SECONDS) * 1000 : 0;
  if (typeof code !== "string" || typeof message !== "string") {
    const advice = status < 400 ? "redirects are not followed, so use the final URL" : "not from a member";
    return new Failure(`HTTP status ${status}: ${advice}`, { status, retryAfterMs, member });
  }
  const facts = { status, code, details: isObject(details) ? details : {}, retryAfterMs, member };
  return new Failure(`${message} (${code})`, facts);
}
