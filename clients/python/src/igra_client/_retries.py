"""Paces the attempts of one call, and turns their failures into an error."""

import random
import time
from collections.abc import Callable, Iterator, Mapping, Sequence

from ._errors import Refused, Unavailable
from ._http import Failure

_FIRST_PAUSE = 0.1
_LONGEST_PAUSE = 3.0


class Deadline:
    """The time after which a call starts no further attempt."""

    def __init__(self, seconds: float) -> None:
        if not seconds > 0:
            raise ValueError("a timeout must be a positive number of seconds")
        self._end = time.monotonic() + seconds

    @property
    def remaining(self) -> float:
        return self._end - time.monotonic()

    def rounds(self, longest_pause: float = _LONGEST_PAUSE) -> Iterator[None]:
        """Yields at once, and then after growing pauses. They are random, so that clients do not retry in step."""
        pause = _FIRST_PAUSE
        while True:
            yield
            time.sleep(max(0, min(pause * random.uniform(0.5, 1), self.remaining)))
            if self.remaining <= 0:
                return
            pause = min(pause * 2, longest_pause)


def survey[T](names: Sequence[str], ask: Callable[[str], T], needed: int, deadline: Deadline) -> Iterator[T]:
    """Yields one result for each member that has one. It asks all of them, and repeats until `needed` have one."""
    pending, refusals = list(names), list[Refused]()
    failures: dict[str, Failure] = {}
    for _ in deadline.rounds():
        for name in list(pending):
            try:
                result = ask(name)
            except Failure as failure:
                failures[name] = failure
                continue
            except Refused as refusal:
                refusals.append(refusal)
            else:
                yield result
            pending.remove(name)
        if len(names) - len(refusals) < needed:
            raise refusals[0]
        if len(names) - len(refusals) - len(pending) >= needed:
            return
    raise unavailable(f"{needed} members must respond", {name: failures[name] for name in pending})


def unavailable(summary: str, failures: Mapping[str, Failure]) -> Unavailable:
    """The error names each failure, and has the code of the first one that is a member's response."""
    causes = "; ".join(f"{where}: {failure.message}" for where, failure in failures.items())
    coded = next((failure for failure in failures.values() if failure.code), Failure(""))
    return Unavailable(f"{summary}. {causes}" if causes else summary, coded.code, coded.details)
