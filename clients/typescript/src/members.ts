// Reaches any member of a group, a particular one, or each of them.

import { Poll, type Vote } from "./agreement.js";
import { Batcher, COPIES } from "./batches.js";
import { OutcomeUnknown, Refused } from "./errors.js";
import type { Group } from "./group.js";
import { type Call, type Endpoint, Failure } from "./http.js";
import { type Json, integer, objects, text, word } from "./models.js";
import { type Deadline, unavailable } from "./retries.js";

export const SAME_ID = "The request may still be paid, so repeat it only with the same id";
export const OWN_URLS = "pass one URL for each member, or accept the word of any one member with trustOneMember: true";
// A URL that has failed is tried last for this long.
const AVOIDED_MS = 30_000;
// A load balancer that chooses at random misses a member in about one of 3 000 searches, or fewer.
const TRIES_PER_MEMBER = 8;
// Another member may have newer tokens, or know more about a payment.
const REFUSALS_OF_ONE = ["forbidden", "payment_unknown", "unauthorized"];

/** The members by name, or by URL if no single member is trusted. */
export interface Roster {
  names: string[];
  quorum: number;
}

/** A URL, and what is known about it. */
class Route {
  readonly members = new Set<string | null>();
  /** The name that the URL gave when its group was verified. */
  name: string | null = null;
  isShared = false;
  failedAt = -Infinity;
  hungAt = -AVOIDED_MS;
  /** For a member, or for whichever responds: the end of its Retry-After, and the response that asked for it. */
  readonly resting = new Map<string | null, { until: number; failure: Failure }>();
  readonly batcher: Batcher;

  constructor(readonly endpoint: Endpoint) {
    this.batcher = new Batcher(endpoint);
  }

  leadsOnlyTo(member: string): boolean {
    return this.members.size === 1 && this.members.has(member);
  }
}

export class Members {
  readonly #group: Group;
  readonly #requestTimeoutMs: number;
  readonly #size: number;
  readonly #mayShareUrls: boolean;
  #routes: Route[];

  constructor(
    group: Group,
    endpoints: Endpoint[],
    requestTimeoutMs: number,
    readonly quorum: number,
    readonly needed: number,
  ) {
    this.#group = group;
    this.#routes = endpoints.map((endpoint) => new Route(endpoint));
    this.#requestTimeoutMs = requestTimeoutMs;
    this.#size = group.publicKeys.length;
    this.#mayShareUrls = endpoints.length < this.#size;
  }

  /**
   * Returns the first member's result. Throws Refused, Unavailable, or for a POST request OutcomeUnknown.
   *
   * A refusal counts only if the needed number of URLs return its code.
   */
  async any<T>(call: Call<T>, deadline: Deadline): Promise<T> {
    const failures = new Map<string, Failure>();
    const history: Failure[] = [];
    const refusals = () => {
      const all = [...failures.values()].filter((failure) => failure.isRefusal);
      return all.filter((one) => all.filter((other) => other.code === one.code).length >= this.needed);
    };
    for await (const _ of deadline.rounds()) {
      for (const route of this.#inOrder(null)) {
        try {
          return await this.#at(route, call, null, this.#mayShareUrls ? this.#size : 1, deadline, history);
        } catch (failure) {
          if (!(failure instanceof Failure)) throw failure;
          failures.set(route.endpoint.url, failure);
          if (refusals().some(isConclusive) || deadline.remainingMs <= 0) break;
        }
      }
      if (refusals().length > 0) break;
    }
    const error = unavailable("no member could serve the call", failures);
    if (call.body && history.some((failure) => failure.mayHaveActed)) {
      throw new OutcomeUnknown(`${error.message}. ${SAME_ID}`, error.code, error.details);
    }
    const refusal = refusals().find(isConclusive) ?? refusals()[0];
    throw refusal ? refused(refusal) : error;
  }

  /** Searches once for a member of the roster, and returns its result. Throws Refused or Failure. */
  async one<T>(member: string, call: Call<T>, deadline: Deadline): Promise<T> {
    if (this.needed > 1) {
      try {
        return (await this.#vote(this.#routes.find((it) => it.endpoint.url === member) as Route, call, deadline)).value;
      } catch (failure) {
        throw failure instanceof Failure && failure.isRefusal ? refused(failure) : failure;
      }
    }
    let found = new Failure("none of the URLs leads to this member", { wasSent: false });
    const tries = this.#mayShareUrls ? this.#size * TRIES_PER_MEMBER : 1;
    for (const route of this.#inOrder(member)) {
      try {
        return await this.#at(route, call, member, tries, deadline, []);
      } catch (failure) {
        if (!(failure instanceof Failure)) throw failure;
        if (failure.isRefusal && (failure.member === member || route.leadsOnlyTo(member))) throw refused(failure);
        if (failure.code !== "misdirected") found = failure;
        if (failure.member === member || deadline.remainingMs <= 0) break;
      }
    }
    throw found;
  }

  /** Asks once at each URL. Throws Refused if refusals other than the `expected` code rule out an agreement. */
  async each<T>(call: Call<T>, deadline: Deadline, expected = ""): Promise<Poll<T>> {
    const [poll, candidates] = [new Poll<T>(this.needed), new Set<string>()];
    let refusal: Refused | undefined;
    for (const route of this.#routes.toSorted((one, other) => one.hungAt - other.hungAt)) {
      const { url } = route.endpoint;
      try {
        const responses = poll.results.length + poll.refusals(expected).length;
        if (responses >= this.quorum && performance.now() < route.hungAt + AVOIDED_MS) {
          throw new Failure("it has not responded to a recent request");
        }
        poll.results.push(await this.#vote(route, call, deadline));
      } catch (failure) {
        if (!(failure instanceof Failure)) throw failure;
        poll.failures.set(url, Object.assign(failure, { member: route.name }));
        if (failure.timedOut) route.hungAt = performance.now();
        if (failure.isRefusal && failure.code !== expected) {
          refusal ??= refused(failure);
          continue;
        }
      }
      candidates.add(route.name ?? url);
    }
    if (candidates.size >= this.needed) return poll;
    throw refusal ?? new Refused(`several URLs lead to the same member: ${OWN_URLS}`, "shared_url");
  }

  async roster(deadline: Deadline): Promise<Roster> {
    // A dishonest member could list names to which only it responds.
    if (this.needed > 1) return { names: [...new Set(this.#routes.map((it) => it.endpoint.url))], quorum: this.quorum };
    return this.any({ path: "/v1/group", read: (json) => this.#readRoster(json) }, deadline);
  }

  /** Sends the next call to another URL, so that a member that lags cannot hold up a caller that polls. */
  rotate(): void {
    const [first] = this.#inOrder(null);
    this.#routes.sort((one, other) => Number(one === first) - Number(other === first));
  }

  /** The same members, in an order that other callers do not rotate. */
  fork(): Members {
    const endpoints = this.#routes.map((route) => route.endpoint);
    const fork = new Members(this.#group, endpoints, this.#requestTimeoutMs, this.quorum, this.needed);
    fork.#routes = [...this.#routes];
    return fork;
  }

  /** The same members in a random order. A URL that has failed stays last. */
  shuffled(): Members {
    const [fork, ranked] = [this.fork(), this.#routes.map((route) => ({ route, rank: Math.random() }))];
    fork.#routes = ranked.sort((one, other) => one.rank - other.rank).map(({ route }) => route);
    return fork;
  }

  /**
   * A URL has one vote, because a dishonest member can claim any name.
   *
   * Behind a load balancer, it could vote at several URLs. Honest members there decline requests for another name.
   */
  async #vote<T>(route: Route, call: Call<T>, deadline: Deadline): Promise<Vote<T>> {
    try {
      const member = route.name ?? (await this.#verify(route, this.#timeoutMs(deadline), deadline.signal));
      if (!route.isShared) return { member, value: await this.#at(route, call, member, 1, deadline, []) };
    } catch (error) {
      if (!(error instanceof Failure && error.code === "misdirected")) throw error;
      route.isShared = true;
    }
    throw new Failure(`${route.endpoint.url} leads to several members: ${OWN_URLS}`, { status: 400, code: "shared_url" });
  }

  #inOrder(member: string | null): Route[] {
    const recently = performance.now() - AVOIDED_MS;
    return this.#routes.toSorted(
      (one, other) =>
        Number(other.members.has(member)) - Number(one.members.has(member)) ||
        Math.max(one.failedAt, recently) - Math.max(other.failedAt, recently),
    );
  }

  /** Repeats a request at one URL while a load balancer may choose a better member. Adds to `history`. */
  async #at<T>(
    route: Route,
    call: Call<T>,
    member: string | null,
    tries: number,
    deadline: Deadline,
    history: Failure[],
  ): Promise<T> {
    const rest = route.resting.get(member);
    if (rest && performance.now() < rest.until) throw rest.failure;
    for (let left = tries - 1; ; left--) {
      try {
        return await this.#send(route, call, member, deadline);
      } catch (failure) {
        if (!(failure instanceof Failure)) throw failure;
        history.push(failure);
        const isFinal = failure.member || failure.timedOut || failure.status === 429 || isConclusive(failure);
        if (left > 0 && !isFinal && deadline.remainingMs > 0) continue;
        if (!failure.isRefusal && failure.code !== "misdirected") {
          route.failedAt = performance.now();
          route.resting.set(member, { until: route.failedAt + failure.retryAfterMs, failure });
        }
        throw failure;
      }
    }
  }

  async #send<T>(route: Route, call: Call<T>, member: string | null, deadline: Deadline): Promise<T> {
    const timeoutMs = this.#timeoutMs(deadline);
    // A member checks the group of a signed request by itself, so a token for payments needs no role `read`.
    if (!route.name && call.path !== "/v1/events") await this.#verify(route, timeoutMs, deadline.signal);
    const waitMs = Number(call.query?.wait ?? 0) * 1_000;
    const { result, responder } = await route.batcher.send(call, member, timeoutMs + waitMs, deadline.signal);
    if (member && responder === member) route.members.add(member);
    // A proxy can strip the header, and any member then serves the request.
    if (member && responder !== member && !route.leadsOnlyTo(member)) {
      throw new Failure("another member has responded", { code: "misdirected" });
    }
    return result;
  }

  #timeoutMs(deadline: Deadline): number {
    return Math.min(this.#requestTimeoutMs, Math.max(deadline.remainingMs, 1_000));
  }

  /** Another group's feed would credit deposits that this group never received. */
  async #verify(route: Route, timeoutMs: number, signal?: AbortSignal): Promise<string> {
    const read = (json: Json) => ({ group: text(json, "group"), member: word(json, "member") });
    const { result } = await route.batcher.send({ path: "/v1/identity", read, batching: COPIES }, null, timeoutMs, signal);
    if (result.group !== this.#group.id) {
      const problem = `${route.endpoint.url} does not belong to the group ${this.#group.address}`;
      throw new Failure(`${problem}: correct the URL, or the group's keys`, { status: 400, code: "wrong_group" });
    }
    route.members.add(result.member);
    route.name = result.member;
    return route.name;
  }

  #readRoster(json: Json): Roster {
    const names = objects(json, "members").map((member) => word(member, "name"));
    const quorum = Math.max(integer(json, "quorum"), this.quorum);
    if (new Set(names).size !== this.#size || quorum > this.#size) {
      throw new TypeError("its members do not fit the group's public keys");
    }
    return { names, quorum };
  }
}

/** Offering a rejected payment to the other members could leave them with different requests under one id. */
function isConclusive(failure: Failure): boolean {
  return failure.isRefusal && !REFUSALS_OF_ONE.includes(failure.code ?? "");
}

function refused(failure: Failure): Refused {
  return new Refused(failure.message, failure.code, failure.details);
}
