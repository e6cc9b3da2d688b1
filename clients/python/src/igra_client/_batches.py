"""Merges concurrent calls to one URL into one request, so that thousands of them fit a member's rate limit.

Each call still gets its own result or Failure, so retries and the agreement of members work as for a lone call.
"""

import json
import math
import time
from collections.abc import Sequence
from concurrent.futures import Future, wait
from dataclasses import dataclass, field, replace
from threading import Lock, Thread
from typing import Any

from ._http import Batching, Call, Endpoint, Failure, failure_of, read_result
from ._models import Json, required

# So many calls of one kind may be under way as requests of their own.
_MOST_ALONE = 4
# After a member has limited the rate, requests keep this distance for a while. Its default is ten a second.
_PACE = 0.125
_PACED_FOR = 30
# A full batch of such requests is below a member's limit of 256 KiB.
_LONGEST_ITEM = 3_500


def _merge_submissions(calls: Sequence[Call[Any]]) -> Call[list[Json | Failure]]:
    def read(replies: object) -> list[Json | Failure]:
        by_id = {required(reply, "id", int): reply for reply in required({"all": replies}, "all", list)}
        return [_outcome(by_id.get(id, {})) for id in range(len(calls))]

    method = {"jsonrpc": "2.0", "method": "signing_event.submit"}
    return Call("/rpc", read, body=[{**method, "id": id, "params": call.body} for id, call in enumerate(calls)])


def _merge_lookups(calls: Sequence[Call[Any]]) -> Call[list[Json | Failure]]:
    keys = [call.path.rpartition("/")[2] for call in calls]
    unknown = {"code": "unknown_event", "message": "the member has no such request"}

    def read(page: Json) -> list[Json | Failure]:
        found = {required(event, "event", str): event for event in required(page, "events", list)}
        return [found.get(key) or failure_of(404, unknown) for key in keys]

    return Call("/v1/lookup", read, body={"events": keys})


SUBMISSIONS = Batching(64, _merge_submissions)
LOOKUPS = Batching(400, _merge_lookups)
"""The results lack `explanation`."""
COPIES = Batching(2**31, lambda calls: Call(calls[0].path, lambda content: [content] * len(calls)))
"""Equal calls share one response."""


class Batcher:
    """An endpoint that batches the calls that have a `batching`."""

    def __init__(self, endpoint: Endpoint) -> None:
        self._endpoint = endpoint
        self._queues: dict[tuple[Batching, str | None], _Queue] = {}

    def send[T](self, call: Call[T], member: str | None, timeout: float) -> tuple[T, str | None]:
        if not call.batching or len(json.dumps(call.body)) > _LONGEST_ITEM:
            return self._endpoint.send(call, member, timeout)
        new = _Queue(self._endpoint, call.batching, member)
        return self._queues.setdefault((call.batching, member), new).send(call, timeout)


@dataclass(frozen=True, eq=False)
class _Queued:
    call: Call[Any]
    timeout: float
    outcome: Future[tuple[Json, str | None]] = field(default_factory=Future)


@dataclass
class _Queue:
    endpoint: Endpoint
    batching: Batching
    member: str | None
    lock: Lock = field(default_factory=Lock)
    waiting: list[_Queued] = field(default_factory=list)
    is_draining: bool = False
    alone: int = 0
    limited_at: float = -math.inf

    def send[T](self, call: Call[T], timeout: float) -> tuple[T, str | None]:
        queued = self._enqueue(call, timeout)
        if queued:
            # A slow member must not keep the call from trying another. A call that was sent waits for its response.
            if not wait([queued.outcome], timeout).done and self._leave(queued):
                raise Failure("the member is too slow for the calls that wait for it", was_sent=False, timed_out=True)
            content, responder = queued.outcome.result()
            return read_result(call, content), responder
        try:
            return self._request(call, timeout)
        finally:
            with self.lock:
                self.alone -= 1

    def _enqueue(self, call: Call[Any], timeout: float) -> _Queued | None:
        """None if the call may have a request of its own."""
        with self.lock:
            if not self.is_draining and self.alone < _MOST_ALONE and not self._is_paced():
                self.alone += 1
                return None
            if not self.is_draining:
                Thread(target=self._drain, daemon=True).start()
                self.is_draining = True
            self.waiting.append(_Queued(call, timeout))
            return self.waiting[-1]

    def _leave(self, queued: _Queued) -> bool:
        with self.lock:
            is_waiting = queued in self.waiting
            if is_waiting:
                self.waiting.remove(queued)
            return is_waiting

    def _is_paced(self) -> bool:
        return time.monotonic() < self.limited_at + _PACED_FOR

    def _drain(self) -> None:
        while batch := self._take(self.batching.most):
            next_at = time.monotonic() + (_PACE if self._is_paced() else 0)
            try:
                self._send_batch(batch)
            except Exception as error:  # noqa: BLE001 - each waiting thread raises it
                self._fail(batch, error)
            time.sleep(max(0, next_at - time.monotonic()))

    def _take(self, most: int) -> list[_Queued]:
        with self.lock:
            batch, self.waiting = self.waiting[:most], self.waiting[most:]
            self.is_draining = bool(batch)
            return batch

    def _send_batch(self, batch: list[_Queued]) -> None:
        first = batch[0].call
        alone = Call[list[Json | Failure]](first.path, lambda content: [content], first.query, first.body)
        merged = self.batching.merge([it.call for it in batch]) if len(batch) > 1 else alone
        results, responder = self._request(merged, max(it.timeout for it in batch))
        for queued, result in zip(batch, results, strict=True):
            if isinstance(result, Failure):
                queued.outcome.set_exception(replace(result, member=responder))
            else:
                queued.outcome.set_result((result, responder))

    def _fail(self, batch: list[_Queued], error: Exception) -> None:
        for queued in batch:
            queued.outcome.set_exception(replace(error) if isinstance(error, Failure) else error)
        # The calls behind the batch would fail in the same way, after waiting for each other.
        if isinstance(error, Failure) and (len(batch) > 1 or not error.code):
            with self.lock:
                behind, self.waiting = self.waiting, []
            for queued in behind:
                queued.outcome.set_exception(replace(error, was_sent=False))

    def _request[T](self, call: Call[T], timeout: float) -> tuple[T, str | None]:
        try:
            return self.endpoint.send(call, self.member, timeout)
        except Failure as failure:
            if failure.status == 429:
                self.limited_at = time.monotonic()
            raise


def _outcome(reply: Json) -> Json | Failure:
    """The result of one JSON-RPC call. A member that omits the call may have accepted it."""
    match reply:
        case {"result": dict(result)}:
            return result
        case {"error": {"message": str(message), "data": {"status": int(status)} as data}}:
            # A call in a batch has no Retry-After.
            return failure_of(status, {"message": message, **data}, "1" if status == 503 else "")
    return Failure("the response to a batch omits the call")
