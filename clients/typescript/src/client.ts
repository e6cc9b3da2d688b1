// The calls that an application makes to a group.

import { agreedPage } from "./agreed-feed.js";
import { agreedPayment, checkedQuorum, membersNeeded } from "./agreement.js";
import { checkAccount, checkAmount, checkTime } from "./amounts.js";
import { agreedBalance } from "./balance.js";
import { LOOKUPS, SUBMISSIONS } from "./batches.js";
import { sendCancel } from "./cancel.js";
import { readConnection } from "./connection.js";
import { OutcomeUnknown, Refused, Unavailable, Voided } from "./errors.js";
import { pages, trustedPage } from "./feeds.js";
import type { Group } from "./group.js";
import { type Call, Endpoint } from "./http.js";
import { Members, OWN_URLS, SAME_ID } from "./members.js";
import type { Balance, Cancellation, FeedPage, Json, Payment, PendingDeposit, ProvisionalPage, Receipt } from "./models.js";
import { readDeposits, readFeedPage, readPayment, text } from "./models.js";
import { MOST_HELD, follow, readListing, readState } from "./provisional.js";
import { Deadline, checkTimeout, survey, unavailable } from "./retries.js";
import { type Approver, type Cancel, eventKey, hex, replacedIds, replacementId, requestHash } from "./signing.js";
import { ASK_FIRST, checkStops, describe, objections, reportedStops } from "./stops.js";

const POLL_INTERVAL_MS = 1_000;

export interface ClientOptions {
  token?: string;
  /** The source in the policy. It is needed only for payments, like `approvers`. */
  source?: string;
  approvers?: readonly Approver[];
  /** The content of a PEM file. TLS then trusts only the CAs in it. */
  ca?: string | Uint8Array;
  /** Pass it if the group sets `quorum`. */
  quorum?: number;
  /** Any one member can then invent deposits and outcomes, and a load balancer's URL is enough. */
  trustOneMember?: boolean;
  /** How long a call keeps trying the members. The default is 60 000. */
  timeoutMs?: number;
  /** How long each request may take. The default is 10 000. */
  requestTimeoutMs?: number;
}

export interface CallOptions {
  /** Ends the call with the signal's reason. A payment or a cancel may take effect anyway. */
  signal?: AbortSignal;
}

export interface WaitOptions extends CallOptions {
  timeoutMs?: number;
}

export interface ReplaceOptions extends CallOptions {
  allowUnknown?: boolean;
  confirmReasons?: readonly string[];
}

export interface FeedOptions extends CallOptions {
  since?: number;
  acceptUnknownUntil?: number;
}

/** Save all fields before you send the request, because a repetition must have the same ones. */
export interface PaymentRequest {
  id: string;
  recipient: string;
  amountSompi: bigint;
  memo?: string;
  /** A Unix time in seconds. */
  deadline?: number | null;
}

/**
 * A client of one group. Every method is safe to repeat.
 *
 * The final feed and the outcome of a payment need the agreement of more members than may be dishonest, and of at least
 * two.
 */
export class Client {
  readonly #members: Members;
  readonly #source?: string;
  readonly #approvers: readonly Approver[];
  readonly #timeoutMs: number;

  /** @param urls One URL for each member, which must lead to no other member. */
  constructor(
    readonly group: Group,
    urls: readonly string[],
    options: ClientOptions = {},
  ) {
    const { token, source, approvers = [], ca, timeoutMs = 60_000, requestTimeoutMs = 10_000 } = options;
    if (typeof urls === "string" || urls.length === 0) throw new RangeError("urls must be an array of at least one URL");
    const endpoints = Array.from(new Set(urls), (url) => new Endpoint(url, token?.trim(), ca));
    const [size, quorum] = [group.publicKeys.length, checkedQuorum(group, options.quorum)];
    const needed = options.trustOneMember === true ? 1 : membersNeeded(group, quorum);
    const distinct = new Set(endpoints.map((endpoint) => endpoint.url)).size;
    if (needed > 1 && (distinct < needed || distinct > size)) {
      throw new RangeError(`${needed} of the ${size} members must agree, and each needs a URL of its own: ${OWN_URLS}`);
    }
    this.#members = new Members(group, endpoints, checkTimeout(requestTimeoutMs), quorum, needed);
    this.#source = source;
    this.#approvers = [...approvers];
    this.#timeoutMs = checkTimeout(timeoutMs);
  }

  /** Reads the connection file that `igra access create --out` writes. `options` override those of the file. */
  static fromFile(path: string | URL, options: ClientOptions = {}): Client {
    const connection = readConnection(path);
    return new Client(connection.group, connection.urls, { ...connection.options, ...options });
  }

  /** Signs a payment request, and returns once a member has accepted it. The group pays each id at most once. */
  async pay(payment: PaymentRequest, options: CallOptions = {}): Promise<Receipt> {
    const { id, recipient, amountSompi, memo = "", deadline = null } = payment;
    const request = {
      network: this.group.network,
      group: this.group.id,
      source: this.#requiredSource(),
      id,
      recipient,
      amountSompi: String(checkAmount(amountSompi)),
      deadline: deadline === null ? null : checkTime("deadline", deadline),
      memo,
    };
    const hash = requestHash(request);
    const approve = async (key: Approver) => ({ approver: key.name, signature: hex(await key.sign(hash)) });
    const body = { ...request, approvals: await Promise.all(this.#approvers.map(approve)) };
    const call = { path: "/v1/events", read: (json: Json) => text(json, "event"), body, batching: SUBMISSIONS };
    // A dishonest member may drop every request, and a fixed rotation could bring each repetition back to it.
    await this.#members.shuffled().any(call, this.#deadline(options));
    return { event: this.eventKey(id) };
  }

  /**
   * Looks up a request. Returns null if no member that responds has it, and a majority has responded.
   *
   * Null does not prove that the request will never be paid.
   */
  async payment(id: string, options: CallOptions = {}): Promise<Payment | null> {
    const [call, deadline] = [this.#lookup(id), this.#deadline(options)];
    const first = await this.#current(call, deadline);
    if (first || this.#members.needed > 1) return first;
    for await (const payment of this.#views(call, deadline, { isMajorityNeeded: true })) return payment;
    return null;
  }

  /** Waits until you can report the payment as made. Throws Voided, or OutcomeUnknown after the timeout. */
  async waitUntilSettled(id: string, { timeoutMs = 600_000, signal }: WaitOptions = {}): Promise<Payment> {
    const payment = await this.#wait(id, new Deadline(timeoutMs, signal), (it) => it.isPaid || it.isFinal);
    if (payment.isPaid) return payment;
    const stops = payment.stops ?? [];
    const against = objections(id, stops, []);
    let message = `the request ${id} is void, so it will never be paid: if the payment is still due, call replace`;
    if (!payment.isKnown) {
      message = `${id} is void, but too few members know it: check the id before you refund or call replace`;
    } else if (against.length > 0) {
      message = `${describe(id, against)}, and is void: ${ASK_FIRST}`;
    }
    throw new Voided(message, "void", { event: payment.event, known: payment.isKnown, stops });
  }

  /** Waits until the state is `paid` or `void`. Throws OutcomeUnknown after the timeout. */
  async waitUntilFinal(id: string, { timeoutMs = 7_200_000, signal }: WaitOptions = {}): Promise<Payment> {
    return this.#wait(id, new Deadline(timeoutMs, signal), (payment) => payment.isFinal);
  }

  /**
   * Sends a cancel, signed by the first approver, to every member. Returns if a quorum has accepted it.
   *
   * Any id can be cancelled and becomes void, also a mistyped one, so check `isKnown` of the result.
   * A transaction that members have already signed may still pay the request: `waitUntilFinal` has the outcome.
   * Throws Refused with the code `already_paid` if the payment is settled.
   */
  async cancel(id: string, reason: string, options: CallOptions = {}): Promise<Cancellation> {
    const [approver] = this.#approvers;
    if (!approver) throw new RangeError("a cancel needs a signature: pass an approver who signed the request");
    const cancel: Cancel = { event: this.eventKey(id), reason, request: [this.#requiredSource(), id] };
    const payment = await this.payment(id, options);
    if (payment?.isPaid) {
      const { event, transaction } = payment;
      const message = `it is too late to cancel: the transaction ${transaction} has paid the request ${id}`;
      throw new Refused(message, "already_paid", { event, transaction });
    }
    await sendCancel(this.#members, this.group.id, approver, cancel, this.#deadline(options));
    return { event: cancel.event, isKnown: payment?.isKnown ?? false };
  }

  /**
   * Like `pay`, in place of the void request `payment.id`. It sends `replacementId(payment.id)`, so it pays only once.
   *
   * Throws Refused with the code `already_paid` or `not_void`, unless enough members show the request as void.
   * An id that they never knew may be mistyped, so it gets the code `not_known` unless you pass `allowUnknown`.
   * A request that was vetoed, or cancelled by anyone but this client's approvers, gets `stop_unconfirmed` unless
   * `confirmReasons` has the exact reason of each such stop. Let a person read a reason before you pass it.
   */
  async replace(payment: PaymentRequest, options: ReplaceOptions = {}): Promise<Receipt> {
    const [names, reasons] = [this.#approvers.map((key) => key.name), options.confirmReasons ?? []];
    if (typeof reasons === "string") throw new TypeError("confirmReasons must be an array of reasons");
    for (const id of [payment.id, ...replacedIds(payment.id)]) {
      const [old, event] = [await this.payment(id, options), this.eventKey(id)];
      if (old?.isPaid) {
        const message = `the transaction ${old.transaction} has paid the request ${id}, so it is not replaced`;
        throw new Refused(message, "already_paid", { event, transaction: old.transaction });
      }
      if (old) checkStops(id, await this.#withAllStops(id, old, options), names, reasons);
      if (old ? old.state !== "void" : id === payment.id) {
        throw new Refused(`${id} may still be paid: cancel it, and wait until it is final`, "not_void", { event });
      }
      if (id === payment.id && !old?.isKnown && !options.allowUnknown) {
        const message = `too few members have had a request ${id}: if that is the id you sent, pass allowUnknown`;
        throw new Refused(message, "not_known", { event });
      }
    }
    return this.pay({ ...payment, id: replacementId(payment.id) }, options);
  }

  /**
   * The group's balance now, and the part that can be spent. For a ledger, use the final feed's balance.
   *
   * Each amount is the highest that enough members reach, so a dishonest member cannot inflate it. If no more than
   * the needed members respond, it is the lowest of theirs. A member whose Kaspa node is not synced does not count.
   */
  async balance(options: CallOptions = {}): Promise<Balance> {
    return agreedBalance(this.#members, this.#deadline(options));
  }

  /**
   * Follows the final feed from the cursor `after`, without end. An idle feed yields empty pages.
   *
   * Without a cursor, it starts at the Unix time `since`, or at the group's first transaction. With a cursor, `since`
   * only skips a gap: see FeedGap. After an error, call this again with the cursor that you have saved.
   *
   * Throws Unavailable with the code `item_unconfirmed` at an item whose account or amount needs a member that is down,
   * or on whose amount too few members agree. Items up to the Unix time `acceptUnknownUntil` are returned without those
   * fields instead. A transaction with an unknown amount may lack its `transfer` or `own_payment`.
   */
  feed(after?: string | null, { since, acceptUnknownUntil: until, signal }: FeedOptions = {}): AsyncGenerator<FeedPage> {
    const acceptUnknownUntil = until === undefined ? -1 : checkTime("acceptUnknownUntil", until);
    const feed = { members: this.#members, timeoutMs: this.#timeoutMs, signal, groupId: this.group.id, acceptUnknownUntil };
    const trusted = { ...feed, path: "/v1/feed", read: readFeedPage, isFinal: true };
    return pages(
      (query, wait) => (this.#members.needed > 1 ? agreedPage(feed, query, wait) : trustedPage(trusted, query, wait)),
      after,
      since === undefined ? undefined : checkTime("since", since),
    );
  }

  /**
   * Follows payments and deposits that are not final, without end. An idle feed yields pages without notices.
   *
   * Each page is the word of one member, so use it only for display.
   *
   * `state` is that of the last page that you have handled. Without it, the notices start where the final feed ends.
   */
  provisionalFeed(state?: string | null, { signal }: CallOptions = {}): AsyncGenerator<ProvisionalPage> {
    const feed = { members: this.#members.fork(), timeoutMs: this.#timeoutMs, signal, isFinal: false };
    return follow({ ...feed, path: "/v1/feed/provisional", read: readListing }, readState(state));
  }

  /** An account's forwarded deposits that are not final, the oldest first. One member's word, for display only. */
  async pendingDeposits(account: number, options: CallOptions = {}): Promise<PendingDeposit[]> {
    const [found, deadline] = [new Map<string, PendingDeposit>(), this.#deadline(options)];
    const query = { account: checkAccount(account), after: null as string | null, limit: 2_000 };
    while (deadline.remainingMs > 0 && found.size <= MOST_HELD) {
      const { deposits, next } = await this.#members.any({ path: "/v1/deposits", read: readDeposits, query }, deadline);
      deposits.forEach((deposit) => found.set(deposit.depositOutpoint, deposit));
      if (next === null) return [...found.values()];
      query.after = next;
    }
    this.#members.rotate();
    throw new Unavailable("a member's list of pending deposits does not end: repeat the call, which then asks another");
  }

  /** The `event` by which the feeds identify the request with this id. It needs no connection. */
  eventKey(id: string): string {
    return eventKey(this.group.network, this.#requiredSource(), id);
  }

  async #wait(id: string, deadline: Deadline, isDone: (payment: Payment) => boolean): Promise<Payment> {
    const call = { ...this.#lookup(id), batching: LOOKUPS };
    let [why, code] = ["no member that responded has the request", null as string | null];
    try {
      for await (const _ of deadline.rounds(POLL_INTERVAL_MS)) {
        const payment = await this.#current(call, deadline);
        if (payment && isDone(payment)) return payment;
        if (payment) [why, code] = [payment.explanation ?? `its state is ${payment.state}`, payment.reason];
        this.#members.rotate();
      }
    } catch (error) {
      if (!(error instanceof Unavailable)) throw error;
      [why, code] = [error.message, error.code];
    }
    throw new OutcomeUnknown(`the outcome of ${id} is not known yet: ${why.replace(/\.$/, "")}. ${SAME_ID}`, code);
  }

  async #current(call: Call<Payment>, deadline: Deadline): Promise<Payment | null> {
    if (this.#members.needed === 1) return this.#members.any(call, deadline).catch(nullIfUnknown);
    let error: Unavailable | undefined;
    for await (const _ of deadline.rounds(POLL_INTERVAL_MS)) {
      const poll = await this.#members.each(call, deadline, "unknown_event");
      const needed = poll.results.length > 0 ? poll.needed : Math.floor(this.group.publicKeys.length / 2) + 1;
      if (poll.results.length + poll.refusals("unknown_event").length >= needed) return agreedPayment(poll);
      error = unavailable(`${needed} members must respond`, poll.failures);
    }
    throw error;
  }

  /** A trusted member may have lost its disk, so the others are asked too. */
  async #withAllStops(id: string, payment: Payment, options: CallOptions): Promise<Payment> {
    if (this.#members.needed > 1) return payment;
    const views = [payment];
    for await (const view of this.#views(this.#lookup(id), this.#deadline(options), { isMajorityNeeded: false })) {
      views.push(view);
    }
    return { ...payment, stops: reportedStops(views) };
  }

  async *#views(call: Call<Payment>, deadline: Deadline, options: { isMajorityNeeded: boolean }): AsyncGenerator<Payment> {
    const { names } = await this.#members.roster(deadline);
    const ask = (member: string) => this.#members.one(member, call, deadline).catch(nullIfUnknown);
    const needed = options.isMajorityNeeded ? Math.floor(names.length / 2) + 1 : 1;
    for await (const payment of survey(names, ask, needed, deadline)) {
      if (payment) yield payment;
    }
  }

  #lookup(id: string): Call<Payment> {
    return { path: `/v1/events/${this.eventKey(id)}`, read: readPayment };
  }

  #deadline({ signal }: CallOptions): Deadline {
    return new Deadline(this.#timeoutMs, signal);
  }

  #requiredSource(): string {
    if (this.#source === undefined) throw new RangeError("this call needs a source of the policy: pass source to Client");
    return this.#source;
  }
}

function nullIfUnknown(error: unknown): null {
  if (error instanceof Refused && error.code === "unknown_event") return null;
  throw error;
}
