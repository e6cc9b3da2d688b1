"""Freezes the files that people keep: key backups, encrypted keys, and a list with its results.

The command `igra` needs an API server that forwards ports to pods. A small stand-in forwards them to the real signers.
"""

import base64
import hashlib
import json
import os
import shutil
import socket
import struct
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from group import MEMBERS, RECIPIENT, TOKEN, run

PASSWORD = "a password that guards nothing"


def freeze(group, out):
    server = ThreadingHTTPServer(("127.0.0.1", 0), ApiServer)
    server.group = group
    threading.Thread(target=server.serve_forever, daemon=True).start()
    home = group.folder / "home"
    access = home / f"treasury-{group.identity['group'][:8]}"
    access.mkdir(parents=True)
    (access / "api.token").write_text(TOKEN)
    shutil.copy(group.folder / "anna/signing.key", access / "approver.key")
    (home / "kubeconfig").write_text(json.dumps(kubeconfig(f"http://127.0.0.1:{server.server_port}")))
    environment = {"PATH": os.environ["PATH"], "IGRA_HOME": home, "KUBECONFIG": home / "kubeconfig"}

    def igra(*arguments):
        return run(group.programs / "igra", *arguments, env=environment)

    keys = out / "keys"
    keys.mkdir()
    (keys / "password").write_text(PASSWORD + "\n")
    for name, options in [("plain", ["--no-passphrase"]), ("locked", ["--passphrase-file", keys / "password"])]:
        entry = igra("join", "treasury", "--member", name, "--network", "simnet", "--backup", keys, *options)
        (keys / f"entry-{name}.yaml").write_text(entry)
    entry = group.keygen("encrypted", "--encrypt-with", keys / "password")
    (keys / "entry-encrypted.json").write_text(json.dumps(entry) + "\n")
    shutil.copy(group.folder / "encrypted/signing.key", keys / "encrypted.key")

    lines = ["id,address,amount,memo", f"001,{RECIPIENT},1.5,salary", f'may-bo,{RECIPIENT},2,"rent, ""May"""']
    (out / "payouts.csv").write_text("\n".join(lines) + "\n")
    igra("pay", "--file", out / "payouts.csv", "--yes")
    server.shutdown()


def kubeconfig(url):
    return {
        "clusters": [{"name": "here", "cluster": {"server": url}}],
        "users": [{"name": "here", "user": {}}],
        "contexts": [{"name": "here", "context": {"cluster": "here", "user": "here", "namespace": "treasury"}}],
        "current-context": "here",
    }


class ApiServer(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        path = self.path.split("?")[0].split("/")
        if path[-1] == "portforward":
            self.forward(path[-2].split("-")[1])
        elif path[-1] == "signergroups":
            self.answer(200, {"metadata": {}, "items": [self.signer_group()]})
        elif path[-2] == "grouppolicies":
            self.answer(200, self.policy())
        else:
            self.answer(404, {"kind": "Status", "status": "Failure", "reason": "NotFound", "message": "", "code": 404})

    def do_POST(self):
        self.answer(201, json.loads(self.rfile.read(int(self.headers["content-length"]))))

    def log_message(self, *_):
        pass

    def answer(self, status, body):
        text = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("content-length", len(text))
        self.end_headers()
        self.wfile.write(text)

    def signer_group(self):
        group = self.server.group
        members = [
            {key: entry[key] for key in ["name", "publicKey", "transportId"]} | {"local": {"keySecretRef": {"name": "keys"}}}
            for entry in group.entries
        ]
        spec = {"network": "simnet", "threshold": 2, "members": members, "policyRef": {"name": "treasury"}, "api": {}}
        status = {"groupId": group.identity["group"], "address": group.identity["address"]}
        status["members"] = [{"name": name, "ready": True} for name in MEMBERS]
        return resource("SignerGroup", spec) | {"status": status}

    def policy(self):
        approvers = [{"name": "anna", "scheme": "schnorr", "publicKey": self.server.group.anna["publicKey"]}]
        sources = [{"name": "desk", "api": {"approvers": ["anna"], "approvals": 1}}]
        return resource("GroupPolicy", {"destinations": {"allow": [RECIPIENT]}, "approvers": approvers, "sources": sources})

    def forward(self, member):
        """A WebSocket. Each frame begins with its channel, and each channel begins with the port."""
        key = self.headers["sec-websocket-key"] + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
        self.send_response(101)
        self.send_header("upgrade", "websocket")
        self.send_header("connection", "Upgrade")
        self.send_header("sec-websocket-accept", base64.b64encode(hashlib.sha1(key.encode()).digest()).decode())
        self.send_header("sec-websocket-protocol", "v4.channel.k8s.io")
        self.end_headers()
        self.close_connection = True
        for channel in [0, 1]:
            self.send_frame(struct.pack("<BH", channel, 8080))
        host, port = self.server.group.configs[member]["api"]["listen"].split(":")
        with socket.create_connection((host, int(port))) as signer:
            threading.Thread(target=self.send_answers, args=[signer], daemon=True).start()
            while frame := self.read_frame():
                signer.sendall(frame[1:])

    def send_answers(self, signer):
        try:
            while data := signer.recv(100):
                self.send_frame(b"\0" + data)
        except (OSError, ValueError):
            pass

    def send_frame(self, payload):
        self.wfile.write(bytes([0x82, len(payload)]) + payload)

    def read_frame(self):
        head = self.rfile.read(2)
        if len(head) < 2 or head[0] != 0x82:
            return None
        length = head[1] & 0x7F
        if length >= 126:
            length = int.from_bytes(self.rfile.read(2 if length == 126 else 8), "big")
        mask = self.rfile.read(4)
        return bytes(byte ^ mask[at % 4] for at, byte in enumerate(self.rfile.read(length)))


def resource(kind, spec):
    metadata = {"name": "treasury", "namespace": "treasury"}
    return {"apiVersion": "igra.dev/v1alpha1", "kind": kind, "metadata": metadata, "spec": spec}
