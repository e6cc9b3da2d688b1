// Reads the final feed from all members, and returns the part on which enough of them agree.
//
// A page claims that its items are all there are up to its cursor. Each member's page ends at a different place, so the
// claims are compared one transaction at a time.

import type { Poll, Vote } from "./agreement.js";
import { cursorAt, placeOfCursor, placeOfItem } from "./cursor.js";
import { FeedGap, Unavailable } from "./errors.js";
import type { Query } from "./http.js";
import type { Members } from "./members.js";
import { type FeedPage, type Item, type Json, readFeedPage, readItem, serializable } from "./models.js";
import { Deadline, sleep, unavailable } from "./retries.js";

const POLL_INTERVAL_MS = 1_000;
const GAP = "history_missing";

export interface AgreedFeed {
  members: Members;
  timeoutMs: number;
  signal?: AbortSignal;
  groupId: string;
  acceptUnknownUntil: number;
}

interface Claim {
  page: FeedPage;
  end: string;
  /** By place. */
  items: Map<string, Item[]>;
}

export async function agreedPage(feed: AgreedFeed, query: Query, wait: number): Promise<FeedPage> {
  // One member's news is of no use until others have it too, so this polls instead of waiting at a member.
  await sleep(wait ? POLL_INTERVAL_MS : 0, feed.signal);
  const deadline = new Deadline(feed.timeoutMs, feed.signal);
  let poll!: Poll<Claim>;
  for await (const _ of deadline.rounds()) {
    poll = await feed.members.each({ path: "/v1/feed", read: readClaim, query }, deadline, GAP);
    const page = agreedPart(poll, feed, query, true);
    if (page) return page;
    if (errorOf(poll) instanceof FeedGap) break;
  }
  const page = agreedPart(poll, feed, query, false);
  if (!page) throw errorOf(poll);
  return page;
}

/** Null if it is worth asking again. A patient caller waits for members that may know more about an item. */
function agreedPart(poll: Poll<Claim>, feed: AgreedFeed, query: Query, isPatient: boolean): FeedPage | null {
  if (!poll.isEnough(poll.results)) return null;
  const start = query.after ? placeOfCursor(String(query.after)) : "";
  const places = new Set(poll.results.flatMap(({ value }) => [value.end, ...value.items.keys()]));
  const withoutGap = poll.results.length + poll.failures.size - poll.refusals(GAP).length;
  const items: Item[] = [];
  let [end, last, isBlocked] = [start, start, gapEnd(poll) > 0];
  for (const place of [...places].filter((place) => place > start).sort()) {
    const witnesses = poll.results.filter(({ value }) => value.end >= place);
    if (!poll.isEnough(witnesses)) break;
    const versions = select(witnesses, (it) => it.items.get(place) ?? []);
    const agreed = agreedTransaction(poll, versions);
    const found = agreed ?? sharedItems(poll, versions);
    const absent = withoutGap - witnesses.length;
    const lacking = found.filter(({ item }) =>
      agreed ? mayBeCompleted(item, versions, poll.needed - absent) : item.amountSompi === null,
    );
    // Without an unknown amount, nothing would tell the caller that an item may be missing.
    if (!agreed && lacking.length === 0) {
      isBlocked = true;
      break;
    }
    // A final item comes only once, so it is worth waiting for a member that is down or behind.
    if (!agreed || (absent > 0 && found.some((it) => !it.isComplete))) {
      const times = lacking.map(({ item }) => ({ key: item.key, time: timeToAccept(poll, item, versions) }));
      const unaccepted = times.find(({ time }) => time > feed.acceptUnknownUntil);
      if (items.length > 0 && (isPatient || unaccepted)) break;
      if (isPatient) return null;
      if (unaccepted) throw unconfirmed(unaccepted.key, unaccepted.time, poll);
    }
    items.push(...found.map((it) => it.item));
    [end, last] = [place, found.length > 0 ? place : last];
  }
  if (end === start && isBlocked) return null;
  const isAhead = (claim: Claim) => [...claim.items.keys()].some((place) => place > end);
  // Only a page that ends where the agreed items end says anything about the balance after them.
  const level = poll.results.filter(({ value }) => value.end >= last && !isAhead(value));
  const through = poll.reached(level, ({ page }) => (page.more ? 0 : page.through));
  return serializable({
    items,
    cursor: cursorAt(feed.groupId, end),
    more: poll.isEnough(poll.results.filter(({ value }) => value.page.more || isAhead(value))),
    balanceSompi: poll.one(level, (it) => it.page.balanceSompi),
    through: Math.max(through, items.at(-1)?.time ?? 0),
  });
}

/** The items at one place. Their amounts add up only if they are taken together. */
function agreedTransaction(poll: Poll<Claim>, versions: Vote<Item[]>[]) {
  const unknown = ([vote]: Vote<Item[]>[]) => vote?.value.filter((item) => item.amountSompi === null).length ?? 0;
  const sets = poll.agreeing(versions, (of) => of.map((it) => [identityOf(it), it.amountSompi]));
  const [same = []] = sets.sort((one, other) => unknown(one) - unknown(other));
  return same[0]?.value.map((first, at) => agreedItem(poll, first, select(same, (items) => items[at] as Item)));
}

/** The items that enough members have in common, if they differ only in amounts and in the remainder. */
function sharedItems(poll: Poll<Claim>, versions: Vote<Item[]>[]) {
  const [same = []] = poll.agreeing(versions, (of) => of.filter((it) => !isRemainder(it)).map(identityOf));
  const indexed = select(same, (of) => new Map(of.map((it) => [identityOf(it), it])));
  const shared = [...(indexed[0]?.value ?? [])].filter(([identity]) => indexed.every((it) => it.value.has(identity)));
  return shared.map(([identity, first]) => agreedItem(poll, first, select(indexed, (of) => of.get(identity) as Item)));
}

function identityOf(item: Item): string {
  return JSON.stringify([item.key, item.kind, item.event, fixedOrigin(item)]);
}

/** An honest member may not know that a deposit came from the reserve. */
function fixedOrigin({ origin }: Item): string | null {
  return origin === "reserve" ? null : origin;
}

/** A member derives this item from the other amounts, so a member that lacks one of them may add or omit it. */
function isRemainder({ kind, via }: Item): boolean {
  return kind === "transfer" || (kind === "deposit" && via === "own_payment");
}

/** An honest member may lack these fields, or have another time. A field without agreement is left unknown. */
function agreedItem(poll: Poll<Claim>, first: Item, copies: Vote<Item>[]): { item: Item; isComplete: boolean } {
  const { key, kind, daaScore, transaction, event } = first;
  const reserve = poll.one(copies, (it) => it.reserve || null);
  const origin = reserve && kind === "deposit" ? "reserve" : fixedOrigin(first);
  const json: Json = { key, kind, daaScore, transaction, event, origin, reserve };
  const isKnown = first.amountSompi !== null && copies.every(({ value }) => value.amountSompi === first.amountSompi);
  json.amountSompi = isKnown ? String(first.amountSompi) : null;
  for (const field of ["source", "id", "recipient", "memo"] as const) json[field] = poll.one(copies, (it) => it[field]);
  const alike = copies.filter(({ value }) => value.reserve === Boolean(reserve));
  const arrival = poll.one(alike, (it) => (it.via === "unknown" ? null : [it.via, it.account, it.depositOutpoint]));
  [json.via, json.account, json.depositOutpoint] = arrival ?? [null, null, null];
  json.time = poll.reached(copies, (it) => it.time);
  const item = readItem(json);
  const same = alike.filter(({ value }) => value.time === item.time && value.recipient === item.recipient);
  return { item, isComplete: poll.isEnough(same) && item.via !== "unknown" && item.amountSompi !== null };
}

/** Whether the item lacks its account or its amount, and `needed` members report that field. */
function mayBeCompleted(item: Item, versions: Vote<Item[]>[], needed: number): boolean {
  const copies = versions.flatMap(({ value }) => value.filter((it) => it.key === item.key));
  const isReported = (field: keyof Item) => copies.filter((it) => it[field] !== null).length >= needed;
  return (item.via === "unknown" && isReported("account")) || (item.amountSompi === null && isReported("amountSompi"));
}

/** The agreed time, or else the latest, so that one member cannot backdate an item into the accepted period. */
function timeToAccept(poll: Poll<Claim>, item: Item, versions: Vote<Item[]>[]): number {
  const times = select(versions, (of) => of.find((it) => it.key === item.key)?.time ?? null);
  return poll.one(times, (time) => time) ?? Math.max(...times.flatMap(({ value }) => value ?? []));
}

function unconfirmed(key: string, time: number, poll: Poll<Claim>): Unavailable {
  const summary =
    `too few members confirm the account or the amount of ${key}: bring back any member that is down or behind, ` +
    `or accept the item without that field by passing acceptUnknownUntil: ${time}`;
  return new Unavailable(unavailable(summary, poll.failures).message, "item_unconfirmed", { key, time });
}

/** A time up to which enough members have a gap, or 0. It skips no period that enough of them have. */
function gapEnd(poll: Poll<Claim>): number {
  const ends = select(poll.refusals(GAP), (it) => it.details.to).filter(({ value }) => Number.isInteger(value));
  return Math.max(0, Math.min(poll.reached(ends, Number), -poll.reached(ends, (end) => -Number(end))));
}

function errorOf(poll: Poll<Claim>): FeedGap | Unavailable {
  const responded = poll.results.map((vote) => vote.member).join(", ") || "none";
  const summary = `${poll.needed} members must agree on the next items of the feed (pages came from: ${responded})`;
  const [{ message, code }, to] = [unavailable(summary, poll.failures), gapEnd(poll)];
  // One member's details could make the caller skip a gap.
  if (!to) return new Unavailable(message, code);
  if (poll.results.length + poll.failures.size - poll.refusals(GAP).length >= poll.needed) {
    return new Unavailable(message, GAP, { to });
  }
  return new FeedGap(`${summary}, but too many have a gap here. To skip it, pass since=${to + 1}`, GAP, { to });
}

function readClaim(json: Json): Claim {
  const [page, items] = [readFeedPage(json), new Map<string, Item[]>()];
  for (const item of page.items) {
    const place = placeOfItem(item);
    if (!items.has(place)) items.set(place, []);
    items.get(place)?.push(item);
  }
  return { page, end: placeOfCursor(page.cursor), items };
}

function select<V, P>(votes: Vote<V>[], part: (value: V) => P): Vote<P>[] {
  return votes.map(({ member, value }) => ({ member, value: part(value) }));
}
