// The values that members return. Amounts are in sompi, and times are Unix times in seconds.
//
// A later version of Igra may add states, kinds and codes, so these are plain strings.

export type Json = Record<string, unknown>;

/** The funds at the group's address now. They include transactions that are not final, and exclude the reserve. */
export interface Balance {
  balanceSompi: bigint;
  /** The part that can be spent now, before fees and spending limits. New deposits, change and rewards must mature. */
  spendableSompi: bigint;
}

/** A member has the payment request. */
export interface Receipt {
  event: string;
}

/** A quorum has accepted the cancel of an id. */
export interface Cancellation {
  event: string;
  /** Whether enough members have had a request with this id. If not, the id may be mistyped: do not refund. */
  isKnown: boolean;
}

/** A person's cancel or veto of a payment request. Show `by` and `reason` as plain text. */
export interface Stop {
  /** `cancel` or `veto`. */
  kind: string;
  by: string | null;
  reason: string;
}

/**
 * A payment request. Enough members confirm the states `settled`, `paid` and `void`, but not the others.
 *
 * The state is `unconfirmed` if members report only those three states, and too few of them agree.
 */
export interface Payment {
  event: string;
  state: string;
  /** Whether the payment is settled or final, so that you can report it as made. */
  isPaid: boolean;
  /** Whether the state is `paid` or `void`, and so can never change. */
  isFinal: boolean;
  /** Whether enough members have had a request with this id. If not, the id may be mistyped: do not refund. */
  isKnown: boolean;
  amountSompi: bigint | null;
  recipient: string | null;
  memo: string | null;
  transaction: string | null;
  /** A stable name for what the payment is waiting for, such as `funds_missing`. */
  reason: string | null;
  /** The same for people. */
  explanation: string | null;
  /** The cancels and vetoes that any responding member reports. Null if no member can tell now. */
  stops?: Stop[] | null;
  /** The fee of the whole transaction, not this payment's share. Null unless enough members report the same. */
  feeSompi?: bigint | null;
  /** The number of requests that share the transaction and its fee. Null unless enough members report the same. */
  feeSharedBy?: number | null;
  /** The transaction's output that pays the recipient, counted from 0. Null unless enough members report the same. */
  outputIndex?: number | null;
}

/** A change to the group's funds. docs/reference/api.md#the-feed explains the fields. */
export interface Item {
  key: string;
  kind: string;
  time: number;
  daaScore: number;
  transaction: string;
  amountSompi: bigint | null;
  event: string | null;
  source: string | null;
  id: string | null;
  recipient: string | null;
  memo: string | null;
  origin: string | null;
  via: string | null;
  account: number | null;
  depositOutpoint: string | null;
  /** Whether the funds came from the group's reserve or went to it. They are neither income nor an expense. */
  reserve: boolean;
  /** The item in the API's form, in which amounts are strings. */
  json: Json;
}

/** Final items. Save `cursor` in the same database transaction as the changes that the items cause. */
export interface FeedPage {
  items: Item[];
  cursor: string;
  /** Whether the next page is already available. */
  more: boolean;
  /** The group's balance after the items, if enough members know it. */
  balanceSompi: bigint | null;
  /** If `more` is false, you have all items from before this time. It may be lower than on an earlier page. */
  through: number;
}

/** One member's news of a payment, void or deposit that is not final. Show it, but book only the final feed. */
export interface Notice {
  type: "settled" | "undone";
  item: Item;
  final: false;
}

/** News that is not final. */
export interface ProvisionalPage {
  notices: Notice[];
  /** Whether the next page is already available. */
  more: boolean;
  /** Save this after handling the notices. It contains every item that can still be undone. */
  readonly state: string;
}

/** A forwarded deposit that is not final. Identify it by `depositOutpoint`. */
export interface PendingDeposit {
  depositOutpoint: string;
  transaction: string;
  amountSompi: bigint;
  time: number;
  confirmations: number;
}

export function readPayment(json: Json): Payment {
  const state = text(json, "state");
  const explanation = isObject(json.explanation) ? json.explanation : {};
  const isPaid = ["settled", "paid"].includes(state) && json.kind !== "void";
  return serializable({
    event: text(json, "event"),
    state,
    isPaid,
    // A cancel alone sets none of these.
    isKnown: isPaid || [json.source, json.amountSompi, json.payloadHash].some(Boolean),
    isFinal: ["paid", "void"].includes(state),
    amountSompi: optional(amount, json, "amountSompi"),
    recipient: optional(text, json, "recipient"),
    memo: optional(text, json, "memo"),
    transaction: optional(text, json, "transaction"),
    reason: optional(text, explanation, "reason"),
    explanation: optional(text, explanation, "text"),
    stops: optional(objects, json, "stops")?.map(readStop) ?? null,
    feeSompi: optional(amount, json, "feeSompi"),
    feeSharedBy: optional(integer, json, "feeSharedBy"),
    outputIndex: optional(integer, json, "outputIndex"),
  });
}

function readStop(json: Json): Stop {
  return { kind: text(json, "kind"), by: optional(text, json, "by"), reason: text(json, "reason") };
}

export function readItem(given: Json): Item {
  // A deposit lacks `via` if too few members agree on how it arrived.
  const json = given.kind === "deposit" ? { ...given, via: given.via ?? "unknown" } : given;
  return serializable({
    key: text(json, "key"),
    kind: text(json, "kind"),
    time: integer(json, "time"),
    daaScore: integer(json, "daaScore"),
    transaction: text(json, "transaction"),
    amountSompi: optional(amount, json, "amountSompi"),
    event: optional(text, json, "event"),
    source: optional(text, json, "source"),
    id: optional(text, json, "id"),
    recipient: optional(text, json, "recipient"),
    memo: optional(text, json, "memo"),
    origin: optional(text, json, "origin"),
    via: optional(text, json, "via"),
    account: optional(integer, json, "account"),
    depositOutpoint: optional(text, json, "depositOutpoint"),
    reserve: json.reserve === true,
    json,
  });
}

export function readFeedPage(json: Json): FeedPage {
  return serializable({
    items: objects(json, "items").map(readItem),
    cursor: text(json, "next"),
    more: flag(json, "more"),
    balanceSompi: optional(amount, json, "balanceSompi"),
    through: integer(json, "through"),
  });
}

export function readDeposits(json: Json): { deposits: PendingDeposit[]; next: string | null } {
  const deposits = objects(json, "deposits").map((deposit) => ({
    depositOutpoint: word(deposit, "depositOutpoint"),
    transaction: word(deposit, "transaction"),
    amountSompi: amount(deposit, "amountSompi"),
    time: integer(deposit, "time"),
    confirmations: integer(deposit, "confirmations"),
  }));
  return { deposits: deposits.map(serializable), next: optional(text, json, "next") };
}

/** Lets JSON.stringify write amounts as strings, like the API. The method is hidden from comparisons and copies. */
export function serializable<T extends object>(result: T): T {
  return Object.defineProperty(result, "toJSON", { value: toJSON, writable: true, configurable: true });
}

function toJSON(this: Json): Json {
  return Object.fromEntries(Object.entries(this).map(([name, it]) => [name, typeof it === "bigint" ? String(it) : it]));
}

/** Anything but a JSON object has no fields. */
export function parse(content: string): Json {
  try {
    const value: unknown = JSON.parse(content, (name, field: unknown) => {
      // JSON can escape half of a surrogate pair, which nobody could sign, store or print.
      return [name, field].some((it) => typeof it === "string" && /\p{Surrogate}/u.test(it)) ? wrong(name) : field;
    });
    // Only the response to a batch of JSON-RPC calls is an array.
    return isObject(value) ? value : { batch: value };
  } catch {
    return {};
  }
}

export function isObject(value: unknown): value is Json {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function text(json: Json, name: string): string {
  const value = json[name];
  return typeof value === "string" ? value : wrong(name);
}

/** A name, key, nonce or cursor. */
export function word(json: Json, name: string): string {
  const value = text(json, name);
  if (!/^[!-~]{1,256}$/.test(value)) throw new TypeError(`the field ${name} is too long, or has invalid characters`);
  return value;
}

export function integer(json: Json, name: string): number {
  const value = json[name];
  return typeof value === "number" && Number.isSafeInteger(value) ? value : wrong(name);
}

export function flag(json: Json, name: string): boolean {
  const value = json[name];
  return typeof value === "boolean" ? value : wrong(name);
}

export function objects(json: Json, name: string): Json[] {
  const value = json[name];
  return Array.isArray(value) && value.every(isObject) ? value : wrong(name);
}

export function amount(json: Json, name: string): bigint {
  const digits = text(json, name);
  return /^[0-9]{1,20}$/.test(digits) ? BigInt(digits) : wrong(name);
}

function optional<T>(read: (json: Json, name: string) => T, json: Json, name: string): T | null {
  return (json[name] ?? null) === null ? null : read(json, name);
}

function wrong(name: string): never {
  throw new TypeError(`the field ${name} is missing or has the wrong type`);
}
