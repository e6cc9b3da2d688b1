// Follows a feed. `trustedPage` believes one member, and turns to others for what that member lacks.

import { FeedGap, IgraError, Refused, Unavailable } from "./errors.js";
import { Failure, type Query } from "./http.js";
import type { Members } from "./members.js";
import { type Item, type Json, readItem } from "./models.js";
import { Deadline, sleep, survey } from "./retries.js";

// A member waits this long for news, so a member that lags delays news by no more than that.
const WAIT_SECONDS = 3;
const PAGE = 1_000;
// A member with too many waiting clients responds at once.
const IDLE_PAUSE_MS = 200;

export interface Page {
  items: Item[];
  cursor: string;
  more: boolean;
}

export interface Feed<P extends Page> {
  members: Members;
  timeoutMs: number;
  signal?: AbortSignal;
  path: string;
  read: (json: Json) => P;
  isFinal: boolean;
}

export async function* pages<P extends Page>(
  readPage: (query: Query, wait: number) => Promise<P>,
  after?: string | null,
  since?: number,
): AsyncGenerator<P> {
  // A member would skip everything between a saved cursor and `since`, so it gets both only to skip a gap.
  const start = after ? undefined : since;
  for (let more = true; ; ) {
    const query: Query = { after, since: start, limit: PAGE };
    const page: P = await readPage(query, more ? 0 : WAIT_SECONDS).catch((error: unknown) => {
      if (!isGap(error) || since === undefined || since > Number(error.details.to) + 1) throw error;
      return readPage({ ...query, since }, 0);
    });
    ({ cursor: after, more } = page);
    yield page;
  }
}

export async function trustedPage<P extends Page>(feed: Feed<P>, query: Query, wait: number): Promise<P> {
  const page = await nextPage(feed, query, wait);
  await attributeDeposits(feed, page.items, query);
  if (page.items.length === 0 && !page.more) {
    if (feed.isFinal) feed.members.rotate();
    await sleep(IDLE_PAUSE_MS, feed.signal);
  }
  return page;
}

async function nextPage<P extends Page>(feed: Feed<P>, query: Query, wait: number): Promise<P> {
  const { members, path, read } = feed;
  const call = { path, read, query: { ...query, wait } };
  const result = await members.any(call, new Deadline(feed.timeoutMs, feed.signal)).catch(gapOrThrow);
  return result instanceof Refused ? pageAcross(feed, result, query) : result;
}

/** Finds a member that does not have the gap. */
async function pageAcross<P extends Page>(feed: Feed<P>, gap: Refused, query: Query): Promise<P> {
  const { members, path, read } = feed;
  const deadline = new Deadline(feed.timeoutMs, feed.signal);
  const ask = async (member: string) => {
    const result = await members.one(member, { path, read, query }, deadline).catch(gapOrThrow);
    if (!(result instanceof Refused) && result.cursor === query.after) {
      throw new Failure("this member has not reached that period yet");
    }
    return result;
  };
  const { names } = await members.roster(deadline);
  try {
    for await (const result of survey(names, ask, names.length, deadline)) {
      if (!(result instanceof Refused)) return result;
      if (Number(result.details.to) < Number(gap.details.to)) gap = result;
    }
  } catch (error) {
    if (!(error instanceof Unavailable)) throw error;
    throw new Unavailable(`${gap.message}. To rule out other members, ${error.message}`, gap.code, gap.details);
  }
  throw new FeedGap(`every member has a gap here. One of them reports: ${gap.message}`, gap.code, gap.details);
}

/** Replaces each `via` that is unknown, if another member knows how the deposit arrived. */
async function attributeDeposits(feed: Feed<Page>, items: Item[], query: Query): Promise<void> {
  const unknown = new Map(items.filter((item) => item.via === "unknown").map((item) => [item.key, item]));
  if (unknown.size === 0) return;
  const { members, path, read, isFinal } = feed;
  const deadline = new Deadline(feed.timeoutMs, feed.signal);
  const call = { path, read, query: isFinal ? { ...query, gaps: "true" } : query };
  const ask = async (member: string) => {
    const page = await members.one(member, call, deadline);
    for (const { key, via, account, depositOutpoint, origin, reserve } of page.items) {
      const item = unknown.get(key);
      if (item && via !== "unknown") {
        Object.assign(item, readItem({ ...item.json, via, account, depositOutpoint, ...(reserve && { origin, reserve }) }));
        unknown.delete(key);
      }
    }
    const listed = new Set(page.items.map((item) => item.key));
    if (!page.more && [...unknown.keys()].some((key) => !listed.has(key))) {
      throw new Failure("this member has not reached the deposit yet");
    }
  };
  const { names } = await members.roster(deadline);
  try {
    // A final item comes only once, so it is worth waiting for a member that is down or behind.
    for await (const _ of survey(names, ask, isFinal ? names.length : 0, deadline)) {
      if (unknown.size === 0) return;
    }
  } catch (error) {
    if (!(error instanceof IgraError)) throw error;
  }
}

function gapOrThrow(error: unknown): Refused {
  if (error instanceof Refused && isGap(error)) return error;
  throw error;
}

function isGap(error: unknown): error is IgraError {
  return error instanceof IgraError && error.code === "history_missing" && Number.isInteger(error.details.to);
}
