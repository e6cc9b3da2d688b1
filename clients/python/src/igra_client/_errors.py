"""The errors of calls to a group. Invalid arguments raise ValueError or TypeError instead, before anything is sent."""

import re
from collections.abc import Mapping
from typing import Any


class IgraError(Exception):
    """The base class. `code` and `details` are those of the API's error, if a member has returned one."""

    def __init__(self, message: str, code: str | None = None, details: Mapping[str, Any] | None = None) -> None:
        # A member's words must not forge lines in a log, or control a terminal.
        super().__init__(re.sub(r"[\x00-\x1f\x7f-\x9f]", " ", message))
        self.code = code
        self.details = details or {}


class Refused(IgraError):
    """Members have rejected the call, and repeating it will not help until the cause is fixed.

    An earlier request with the same id may still be paid. Only the state `void` rules that out.
    """


class Unavailable(IgraError):
    """Too few members could serve the call in time, and the call has changed nothing. Repeat it later."""


class OutcomeUnknown(IgraError):
    """The payment or the cancel may still take effect. Repeat the call with the same arguments, never with a new id."""


class Voided(IgraError):
    """The request is void, so it can never be paid. `details["stops"]` says who has stopped it, and why."""


class FeedGap(IgraError):
    """Too few members can account for the next period of the feed. A person must decide whether to skip the period."""

    @property
    def since(self) -> int:
        """The value of `since` with which the final feed skips this gap."""
        return int(self.details["to"]) + 1
