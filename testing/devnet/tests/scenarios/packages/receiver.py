"""Verifies webhooks with the library of Standard Webhooks, and prints each one as a line of JSON.

It redirects the first webhook, and accepts no payment until the file `open` exists.
"""

import json
import os
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer
from itertools import count

from standardwebhooks import Webhook

WEBHOOK = Webhook(os.environ["WEBHOOK_SECRET"])
ATTEMPTS = count()


class Receiver(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["content-length"]))
        payload = WEBHOOK.verify(body, dict(self.headers))
        assert self.headers["user-agent"].startswith("igra-webhooks/")
        if next(ATTEMPTS) == 0:
            status = 302
        elif payload["type"] == "igra.paid" and not os.path.exists("open"):
            status = 500
        else:
            status = 204
        print(json.dumps({"id": self.headers["webhook-id"], "status": status, **payload}), flush=True)
        self.respond(status)

    def do_GET(self) -> None:
        self.respond(200)

    def respond(self, status: int) -> None:
        self.send_response_only(status)
        self.send_header("location", "/")
        self.end_headers()


HTTPServer(("127.0.0.1", int(sys.argv[1])), Receiver).serve_forever()
