"""Sends one request to one URL, and tells a refusal from a failure that another attempt may avoid."""

import json
import os
import re
import socket
import ssl
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import dataclass, field
from http.client import HTTPConnection, HTTPException, HTTPResponse, HTTPSConnection
from threading import Timer
from typing import Any
from urllib.parse import urlencode, urlsplit

from ._models import Json

Query = Mapping[str, str | int | None]

_USER_AGENT = "igra-client-python/0.5.0"
_TLS_ADVICE = ". The certificate must be valid for this host, and a private CA must be in ca_file"
_MAX_BODY_BYTES = 64 * 1024 * 1024
_LONGEST_RETRY_AFTER = 300
# These have a status from 400 to 499, but say nothing about the call.
_TRANSIENT = {"audit_unreadable", "challenge_invalid", "misdirected", "not_found", "rate_limited", "timeout"}
# These have the status 503, and prove that the member has not accepted the request.
_TURNED_AWAY = {"busy", "disk_nearly_full", "stopped", "tokens_unreadable", "too_many_waiting"}


@dataclass(frozen=True)
class Call[T]:
    """A GET request, or a POST request if it has a body. `read` raises TypeError for a response that it cannot use."""

    path: str
    read: Callable[[Json], T]
    query: Query = field(default_factory=dict)
    body: Json | list[Json] | None = None
    batching: Batching | None = None
    """Lets the call share a request with concurrent ones."""


@dataclass(frozen=True)
class Batching:
    """How calls of one kind share a request, whose result has the JSON or the Failure of each call, in their order."""

    most: int
    merge: Callable[[Sequence[Call[Any]]], Call[list[Json | Failure]]]


@dataclass(eq=False)
class Failure(Exception):
    """The outcome of one unsuccessful attempt."""

    message: str
    status: int | None = None
    code: str | None = None
    details: Json = field(default_factory=dict)
    retry_after: int = 0
    member: str | None = None
    """The member that has confirmed that the response is its own."""
    was_sent: bool = True
    timed_out: bool = False

    @property
    def is_refusal(self) -> bool:
        return self.code is not None and self.code not in _TRANSIENT and 400 <= (self.status or 0) < 500

    @property
    def may_have_acted(self) -> bool:
        was_rejected = self.status != 408 and 300 <= (self.status or 0) < 500
        return self.was_sent and not was_rejected and self.code not in _TURNED_AWAY


class Endpoint:
    """The URL of a member, or of a load balancer.

    Each request has its own connection, so that a load balancer can choose another member. Redirects are not followed
    and proxies are not used, so the token goes nowhere else.
    """

    def __init__(self, url: str, token: str | None, tls: ssl.SSLContext) -> None:
        if not re.fullmatch(r"https?://[\w.:\[\]-]+(/[\w.~%/-]*)?", url, re.ASCII) or not urlsplit(url).hostname:
            # The URL is not shown, because it may contain a password.
            raise ValueError("each URL must be http://HOST:PORT or https://HOST:PORT, optionally followed by a path")
        if token is not None and not re.fullmatch("[!-~]+", token):
            raise ValueError("the token must consist of visible ASCII characters, without spaces")
        self.url = url.rstrip("/")
        parts = urlsplit(self.url)
        self._tls = tls if parts.scheme == "https" else None
        self._address = (parts.hostname or "", parts.port or (443 if self._tls else 80))
        self._prefix = parts.path
        self._token = token

    def send[T](self, call: Call[T], member: str | None, timeout: float) -> tuple[T, str | None]:
        """With `member`, any other member declines the request. Returns the result, and who has confirmed it."""
        response, body = self._exchange(call, member, timeout)
        try:
            content = json.loads(body)
            # JSON can escape half of a surrogate pair, which nobody could sign, store or print.
            json.dumps(content, ensure_ascii=False).encode()
        except (ValueError, RecursionError):
            content = None
        responder = response.getheader("Igra-Member")
        if response.status >= 300:
            error = content if isinstance(content, dict) else {}
            raise failure_of(response.status, error, response.getheader("Retry-After", ""), responder)
        return read_result(call, content), responder

    def _exchange[T](self, call: Call[T], member: str | None, timeout: float) -> tuple[HTTPResponse, bytes]:
        query = urlencode({name: value for name, value in call.query.items() if value is not None})
        target = self._prefix + call.path + (query and f"?{query}")
        body = None if call.body is None else json.dumps(call.body).encode()
        headers = {"User-Agent": _USER_AGENT}
        if body:
            headers["Content-Type"] = "application/json"
        if self._token:
            headers["Authorization"] = f"Bearer {self._token}"
        if member:
            headers["Igra-Member"] = member
        with closing(self._connect(timeout)) as connection:
            # The socket's own timeout starts again with every byte that arrives.
            limit, end = Timer(timeout, _interrupt, [connection.sock]), time.monotonic() + timeout
            limit.start()
            try:
                connection.request("POST" if body else "GET", target, body, headers)
                with connection.getresponse() as response:
                    return response, response.read(_MAX_BODY_BYTES)
            except (OSError, HTTPException, ValueError) as error:
                if isinstance(error, TimeoutError) or time.monotonic() >= end:
                    raise Failure(f"no response within {timeout:.1f} s", timed_out=True) from None
                raise Failure(f"the connection broke ({type(error).__name__})") from None
            finally:
                limit.cancel()

    def _connect(self, timeout: float) -> HTTPConnection:
        if self._tls:
            connection: HTTPConnection = HTTPSConnection(*self._address, timeout=timeout, context=self._tls)
        else:
            connection = HTTPConnection(*self._address, timeout=timeout)
        try:
            connection.connect()
        except OSError as error:
            connection.close()
            advice = _TLS_ADVICE if isinstance(error, ssl.SSLCertVerificationError) else ""
            timed_out = isinstance(error, TimeoutError)
            raise Failure(f"could not connect: {error}{advice}", was_sent=False, timed_out=timed_out) from None
        return connection


def tls_context(ca_file: str | os.PathLike[str] | None, ca: str | None) -> ssl.SSLContext:
    """Trusts the same CAs in every version of Python: also an intermediate CA, and one without a keyUsage.

    Signatures, host names, dates and the constraints of each CA are verified without the strict mode too.
    """
    tls = ssl.create_default_context(cafile=ca_file, cadata=ca)
    tls.verify_flags &= ~ssl.VERIFY_X509_STRICT
    tls.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    return tls


def _interrupt(connection: socket.socket) -> None:
    with suppress(OSError):
        # The method of a TLS socket would discard state that the reading thread uses.
        socket.socket.shutdown(connection, socket.SHUT_RDWR)


def read_result[T](call: Call[T], content: Any) -> T:
    try:
        return call.read(content)
    except TypeError as error:
        raise Failure(f"the response is incomplete, or not from a member: {error}") from None


def failure_of(status: int, content: Json, retry_after: str = "", member: str | None = None) -> Failure:
    code, message, details = content.get("code"), content.get("message"), content.get("details")
    if not isinstance(code, str) or not isinstance(message, str):
        advice = "redirects are not followed, so use the final URL" if status < 400 else "not from a member"
        code, message = None, f"HTTP status {status}: {advice}"
    return Failure(
        f"{message} ({code})" if code else message,
        status,
        code,
        details if isinstance(details, dict) else {},
        min(int(retry_after), _LONGEST_RETRY_AFTER) if re.fullmatch("[0-9]{1,9}", retry_after) else 0,
        member,
    )
