// The errors of calls to a group. Invalid arguments cause a RangeError or TypeError instead, before anything is sent.

/** The base class. `code` and `details` are those of the API's error, if a member has returned one. */
export class IgraError extends Error {
  constructor(
    message: string,
    readonly code: string | null = null,
    readonly details: Record<string, unknown> = {},
  ) {
    // A member's words must not forge lines in a log, or control a terminal.
    super(message.replace(/\p{Control}/gu, " "));
  }
}

/**
 * Members have rejected the call, and repeating it will not help until the cause is fixed.
 *
 * An earlier request with the same id may still be paid. Only the state `void` rules that out.
 */
export class Refused extends IgraError {
  override readonly name = "Refused";
}

/** Too few members could serve the call in time, and the call has changed nothing. Repeat it later. */
export class Unavailable extends IgraError {
  override readonly name = "Unavailable";
}

/** The payment or the cancel may still take effect. Repeat the call with the same arguments, never with a new id. */
export class OutcomeUnknown extends IgraError {
  override readonly name = "OutcomeUnknown";
}

/** The request is void, so it can never be paid. `details.stops` says who has stopped it, and why. */
export class Voided extends IgraError {
  override readonly name = "Voided";
}

/** Too few members can account for the next period of the feed. A person must decide whether to skip the period. */
export class FeedGap extends IgraError {
  override readonly name = "FeedGap";

  /** The value of `since` with which the final feed skips this gap. */
  get since(): number {
    return Number(this.details.to) + 1;
  }
}
