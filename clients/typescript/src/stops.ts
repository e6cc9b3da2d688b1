// Decides which cancels and vetoes stand against the replacement of a request.

import { Refused, Unavailable } from "./errors.js";
import type { Payment, Stop } from "./models.js";
import { replacementId } from "./signing.js";

export const ASK_FIRST = "do not request the payment again unless whoever stopped it agrees";

/** One member is enough, because the others may have lost their disks. */
export function reportedStops(views: Payment[]): Stop[] | null {
  if (!views.some((view) => view.stops)) return null;
  const stops = views.flatMap((view) => view.stops ?? []);
  return [...new Map(stops.map((stop) => [JSON.stringify(stop), stop])).values()];
}

/** Leaves out the cancels of the approvers in `names`, and the one with which `igra pay --replaces` starts. */
export function objections(id: string, stops: Stop[], names: readonly string[]): Stop[] {
  const makesWay = `replaced by ${replacementId(id)}`;
  return stops.filter((it) => it.kind !== "cancel" || !(names.some((name) => name === it.by) || it.reason === makesWay));
}

export function describe(id: string, stops: Stop[]): string {
  const verb = (kind: string) => (kind === "cancel" ? "cancelled" : kind === "veto" ? "vetoed" : "stopped");
  const each = stops.map((it) => `${verb(it.kind)}${it.by ? ` by ${it.by}` : ""} ("${it.reason}")`);
  return `${id} was ${each.join(" and ")}`;
}

export function checkStops(id: string, payment: Payment, names: readonly string[], reasons: readonly string[]): void {
  if (!payment.stops) throw new Unavailable(`no member can say yet whether somebody has stopped ${id}`, "stops_unknown");
  const stops = objections(id, payment.stops, names).filter((it) => !reasons.includes(it.reason));
  if (stops.length === 0) return;
  const message = `${describe(id, stops)}: ${ASK_FIRST}. If they do, pass each reason in confirmReasons`;
  throw new Refused(message, "stop_unconfirmed", { event: payment.event, stops });
}
