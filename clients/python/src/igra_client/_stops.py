"""Decides which cancels and vetoes stand against the replacement of a request."""

from collections.abc import Collection, Iterable
from dataclasses import asdict

from ._errors import Refused, Unavailable
from ._models import Payment, Stop
from ._signing import replacement_id

ASK_FIRST = "do not request the payment again unless whoever stopped it agrees"


def reported_stops(views: Iterable[Payment]) -> tuple[Stop, ...] | None:
    """One member is enough, because the others may have lost their disks."""
    lists = [view.stops for view in views if view.stops is not None]
    return tuple(dict.fromkeys(stop for stops in lists for stop in stops)) if lists else None


def objections(id: str, stops: Iterable[Stop], names: Collection[str]) -> list[Stop]:
    """Leaves out the cancels of the approvers in `names`, and the one with which `igra pay --replaces` starts."""
    makes_way = f"replaced by {replacement_id(id)}"
    return [it for it in stops if it.kind != "cancel" or not (it.by in names or it.reason == makes_way)]


def describe(id: str, stops: Iterable[Stop]) -> str:
    verbs = {"cancel": "cancelled", "veto": "vetoed"}
    each = (f'{verbs.get(it.kind, "stopped")}{f" by {it.by}" if it.by else ""} ("{it.reason}")' for it in stops)
    return f"{id} was {' and '.join(each)}"


def check_stops(id: str, payment: Payment, names: Collection[str], reasons: Collection[str]) -> None:
    if payment.stops is None:
        raise Unavailable(f"no member can say yet whether somebody has stopped {id}", "stops_unknown")
    if stops := [it for it in objections(id, payment.stops, names) if it.reason not in reasons]:
        message = f"{describe(id, stops)}: {ASK_FIRST}. If they do, pass each reason in confirm_reasons"
        raise Refused(message, "stop_unconfirmed", {"event": payment.event, "stops": list(map(asdict, stops))})
