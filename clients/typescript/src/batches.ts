// Merges concurrent calls to one URL into one request, so that thousands of them fit a member's rate limit.
//
// Each call still gets its own result or Failure, so retries and the agreement of members work as for a lone call.

import { type Batching, type Call, type Endpoint, Failure, failureOf, readResult } from "./http.js";
import { type Json, isObject, objects } from "./models.js";
import { sleep } from "./retries.js";

// So many calls of one kind may be under way as requests of their own.
const MOST_ALONE = 4;
// After a member has limited the rate, requests keep this distance for a while. Its default is ten a second.
const PACE_MS = 125;
const PACED_FOR_MS = 30_000;
// A full batch of such requests is below a member's limit of 256 KiB.
const LONGEST_ITEM = 3_500;
const NO_TURN = "the member is too slow for the calls that wait for it";

export const SUBMISSIONS: Batching = {
  most: 64,
  merge: (calls) => ({
    path: "/rpc",
    body: calls.map(({ body }, id) => ({ jsonrpc: "2.0", id, method: "signing_event.submit", params: body })),
    read: (json) => {
      const replies = new Map(objects(json, "batch").map((reply) => [reply.id, reply]));
      return calls.map((_, id) => outcome(replies.get(id) ?? {}));
    },
  }),
};

/** The results lack `explanation`. */
export const LOOKUPS: Batching = {
  most: 400,
  merge: (calls) => {
    const events = calls.map(({ path }) => path.slice(path.lastIndexOf("/") + 1));
    const unknown = () => failureOf(404, { code: "unknown_event", message: "the member has no such request" });
    const read = (json: Json) => {
      const found = new Map(objects(json, "events").map((event) => [event.event, event]));
      return events.map((event) => found.get(event) ?? unknown());
    };
    return { path: "/v1/lookup", body: { events }, read };
  },
};

/** Equal calls share one response. */
export const COPIES: Batching = {
  most: Infinity,
  merge: (calls) => ({ path: calls[0]?.path ?? "", read: (json) => calls.map(() => json) }),
};

interface Sent<T> {
  result: T;
  responder: string | null;
}

interface Queued extends PromiseWithResolvers<Sent<Json>> {
  call: Call<unknown>;
  timeoutMs: number;
}

/** An endpoint that batches the calls that have a `batching`. */
export class Batcher {
  readonly #queues = new Map<Batching, Map<string | null, Queue>>();

  constructor(readonly endpoint: Endpoint) {}

  async send<T>(call: Call<T>, member: string | null, timeoutMs: number, signal?: AbortSignal): Promise<Sent<T>> {
    const { batching } = call;
    if (!batching || Buffer.byteLength(JSON.stringify(call.body ?? null)) > LONGEST_ITEM) {
      return this.endpoint.send(call, member, timeoutMs, signal);
    }
    const queues = this.#queues.get(batching) ?? new Map<string | null, Queue>();
    const queue = queues.get(member) ?? new Queue(this.endpoint, batching, member);
    this.#queues.set(batching, queues.set(member, queue));
    return queue.send(call, timeoutMs, signal);
  }
}

class Queue {
  readonly #waiting = new Set<Queued>();
  #isDraining = false;
  #alone = 0;
  #limitedAt = -Infinity;

  constructor(
    readonly endpoint: Endpoint,
    readonly batching: Batching,
    readonly member: string | null,
  ) {}

  async send<T>(call: Call<T>, timeoutMs: number, signal?: AbortSignal): Promise<Sent<T>> {
    if (!this.#isDraining && this.#alone < MOST_ALONE && !this.#isPaced) {
      this.#alone++;
      return this.#request(call, timeoutMs, signal).finally(() => this.#alone--);
    }
    signal?.throwIfAborted();
    const queued = { ...Promise.withResolvers<Sent<Json>>(), call, timeoutMs };
    const leave = (reason: unknown) => {
      this.#waiting.delete(queued);
      queued.reject(reason);
    };
    // A slow member must not keep the call from trying another. A call that was sent waits for its response.
    const expire = () => this.#waiting.has(queued) && leave(new Failure(NO_TURN, { wasSent: false, timedOut: true }));
    const [timer, abort] = [setTimeout(expire, timeoutMs), () => leave(signal?.reason)];
    // A signal of its own, because Node.js warns of more than ten listeners on one.
    const own = signal && AbortSignal.any([signal]);
    own?.addEventListener("abort", abort);
    this.#waiting.add(queued);
    if (!this.#isDraining) void this.#drain();
    const { result, responder } = await queued.promise.finally(() => {
      clearTimeout(timer);
      own?.removeEventListener("abort", abort);
    });
    return { result: readResult(call, result), responder };
  }

  get #isPaced(): boolean {
    return performance.now() < this.#limitedAt + PACED_FOR_MS;
  }

  async #drain(): Promise<void> {
    this.#isDraining = true;
    // Calls that begin in the same turn of the event loop join the first batch.
    await sleep(0);
    while (this.#waiting.size > 0) {
      await Promise.all([this.#sendBatch(this.#take(this.batching.most)), sleep(this.#isPaced ? PACE_MS : 0)]);
    }
    this.#isDraining = false;
  }

  #take(most: number): Queued[] {
    const taken = this.#waiting.values().take(most).toArray();
    taken.forEach((queued) => this.#waiting.delete(queued));
    return taken;
  }

  async #sendBatch(batch: Queued[]): Promise<void> {
    const [first] = batch;
    if (!first) return;
    const alone = { ...first.call, read: (json: Json) => [json] };
    const merged = batch.length > 1 ? this.batching.merge(batch.map(({ call }) => call)) : alone;
    try {
      const { result, responder } = await this.#request(merged, Math.max(...batch.map((it) => it.timeoutMs)));
      batch.forEach(({ resolve, reject }, at) => {
        const own = result[at] as Json | Failure;
        if (own instanceof Failure) reject(Object.assign(own, { member: responder }));
        else resolve({ result: own, responder });
      });
    } catch (error) {
      const copy = (facts: Partial<Failure>) =>
        error instanceof Failure ? new Failure(error.message, Object.assign({}, error, facts)) : error;
      batch.forEach(({ reject }) => reject(copy({})));
      // The calls behind the batch would fail in the same way, after waiting for each other.
      if (batch.length > 1 || !(error instanceof Failure && error.code)) {
        this.#take(Infinity).forEach(({ reject }) => reject(copy({ wasSent: false })));
      }
    }
  }

  async #request<T>(call: Call<T>, timeoutMs: number, signal?: AbortSignal): Promise<Sent<T>> {
    try {
      return await this.endpoint.send(call, this.member, timeoutMs, signal);
    } catch (error) {
      if (error instanceof Failure && error.status === 429) this.#limitedAt = performance.now();
      throw error;
    }
  }
}

/** The result of one JSON-RPC call. A member that omits the call may have accepted it. */
function outcome({ result, error }: Json): Json | Failure {
  if (isObject(result)) return result;
  const data = isObject(error) && isObject(error.data) ? { message: error.message, ...error.data } : ({} as Json);
  if (typeof data.status !== "number") return new Failure("the response to a batch omits the call");
  // A call in a batch has no Retry-After.
  return failureOf(data.status, data, data.status === 503 ? "1" : "");
}
