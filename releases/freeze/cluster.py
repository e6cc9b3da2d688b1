"""Freezes the files that people keep: key backups, encrypted keys, a list with its results, connection files, and a
saved database.

The command `igra` needs an API server that forwards ports to pods and runs commands in them. A small stand-in leads both to
the real signers.
"""

import base64
import hashlib
import json
import os
import secrets
import shlex
import shutil
import socket
import struct
import subprocess
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlsplit

from group import MEMBERS, RECIPIENT, TOKEN, run

PASSWORD = "a password that guards nothing"


@contextmanager
def igra_for(group):
    """Yields a function that runs `igra` against the stand-in."""
    server = ThreadingHTTPServer(("127.0.0.1", 0), ApiServer)
    server.group, server.token = group, secrets.token_hex()
    threading.Thread(target=server.serve_forever, daemon=True).start()
    home = group.folder / "home"
    access = home / f"treasury-{group.identity['group'][:8]}"
    access.mkdir(parents=True, exist_ok=True)
    (access / "api.token").write_text(TOKEN)
    shutil.copy(group.folder / "anna/signing.key", access / "approver.key")
    (home / "kubeconfig").write_text(json.dumps(kubeconfig(f"http://127.0.0.1:{server.server_port}", token=server.token)))
    environment = {"PATH": os.environ["PATH"], "IGRA_HOME": home, "KUBECONFIG": home / "kubeconfig"}
    try:
        yield lambda *arguments: run(group.programs / "igra", *arguments, env=environment)
    finally:
        server.shutdown()


def freeze(group, out):
    with igra_for(group) as igra:
        freeze_keys(igra, group, out)
        freeze_list(igra, out)
        freeze_connections(igra, group, out)


def freeze_database(group, out):
    with igra_for(group) as igra:
        igra("database", "save", "--member", "alpha", "--to", out / "saved")


def freeze_keys(igra, group, out):
    keys = out / "keys"
    keys.mkdir()
    (keys / "password").write_text(PASSWORD + "\n")
    for name, options in [("plain", ["--no-passphrase"]), ("locked", ["--passphrase-file", keys / "password"])]:
        entry = igra("keys", "join", "treasury", "--member", name, "--network", "simnet", "--backup", keys, *options)
        (keys / f"entry-{name}.yaml").write_text(entry)
    entry = group.keygen("encrypted", "--encrypt-with", keys / "password")
    (keys / "entry-encrypted.json").write_text(json.dumps(entry) + "\n")
    shutil.copy(group.folder / "encrypted/signing.key", keys / "encrypted.key")


def freeze_list(igra, out):
    lines = ["id,address,amount,memo", f"001,{RECIPIENT},1.5,salary", f'may-bo,{RECIPIENT},2,"rent, ""May"""']
    (out / "payouts.csv").write_text("\n".join(lines) + "\n")
    igra("pay", "--file", out / "payouts.csv", "--yes")


def freeze_connections(igra, group, out):
    """One file has every optional field, and the other has none."""
    folder, ca = out / "connections", group.folder / "ca.crt"
    folder.mkdir()
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", group.folder / "ca.key"]
    run("openssl", "req", "-x509", *key, "-subj", "/CN=treasury", "-days", "36500", "-out", ca)
    urls = [f"--url={name}=https://{name}.example:8080" for name in MEMBERS]
    igra("access", "create", "shop", "--role", "submit,read", "--out", folder / "shop.json", "--ca", ca, *urls)
    igra("access", "create", "reader", "--role", "read", "--out", folder / "reader.json")


def kubeconfig(url, **user):
    return {
        "clusters": [{"name": "here", "cluster": {"server": url}}],
        "users": [{"name": "here", "user": user}],
        "contexts": [{"name": "here", "context": {"cluster": "here", "user": "here", "namespace": "treasury"}}],
        "current-context": "here",
    }


class ApiServer(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        path = self.path.split("?")[0].split("/")
        if path[-1] == "portforward":
            self.forward(path[-2].split("-")[1])
        elif path[-1] == "exec":
            self.execute(path[-2].split("-")[1])
        elif path[-2:] == ["secrets", "tokens"]:
            tokens = base64.b64encode((self.server.group.folder / "alpha/tokens.yaml").read_bytes()).decode()
            self.answer(200, {"metadata": {"name": "tokens"}, "data": {"tokens.yaml": tokens}})
        elif path[-1] == "signergroups":
            self.answer(200, {"metadata": {}, "items": [self.signer_group()]})
        elif path[-2] == "grouppolicies":
            self.answer(200, self.policy())
        else:
            self.answer(404, {"kind": "Status", "status": "Failure", "reason": "NotFound", "message": "", "code": 404})

    def do_POST(self):
        self.answer(201, json.loads(self.rfile.read(int(self.headers["content-length"]))))

    do_PUT = do_POST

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
        spec = {"network": "simnet", "threshold": 2, "members": members, "policyRef": {"name": "treasury"}}
        spec["api"] = {"tokensSecretRef": {"name": "tokens"}}
        status = {"groupId": group.identity["group"], "address": group.identity["address"]}
        status["members"] = [{"name": name, "ready": True} for name in MEMBERS]
        return resource("SignerGroup", spec) | {"status": status}

    def policy(self):
        approvers = [{"name": "anna", "scheme": "schnorr", "publicKey": self.server.group.anna["publicKey"]}]
        sources = [{"name": "desk", "api": {"approvers": ["anna"], "approvals": 1}}]
        return resource("GroupPolicy", {"destinations": {"allow": [RECIPIENT]}, "approvers": approvers, "sources": sources})

    def forward(self, member):
        """Each channel begins with the port."""
        self.open_websocket()
        for channel in [0, 1]:
            self.send_frame(struct.pack("<BH", channel, 8080))
        host, port = self.server.group.configs[member]["api"]["listen"].split(":")
        with socket.create_connection((host, int(port))) as signer:
            threading.Thread(target=self.send_answers, args=[signer], daemon=True).start()
            while frame := self.read_frame():
                signer.sendall(frame[1:])

    def execute(self, member):
        """Runs a command with the member's data directory in place of the PVC. Only the holder of the kubeconfig may."""
        if self.headers["authorization"] != f"Bearer {self.server.token}":
            self.answer(401, {})
            return
        group, folder = self.server.group, self.server.group.folder / member
        words = parse_qs(urlsplit(self.path).query)["command"]
        command = [word.replace("/var/lib/igra", str(folder / "data")) for word in words]
        # In a pod, the configuration is at its default path.
        signer, config = (shlex.quote(str(file)) for file in [group.programs / "igra-signer", folder / "config.yaml"])
        (folder / "igra-signer").write_text(f'#!/bin/sh\nexec {signer} "$@" --config {config}\n')
        (folder / "igra-signer").chmod(0o755)
        environment = {"PATH": f"{folder}:{os.environ['PATH']}"}
        done = subprocess.run(command, check=False, capture_output=True, env=environment)
        status = json.dumps({"status": "Success" if done.returncode == 0 else "Failure"}).encode()
        self.open_websocket()
        for channel, data in enumerate([done.stdout, done.stderr, status], 1):
            for at in range(0, len(data), 100):
                self.send_frame(bytes([channel]) + data[at : at + 100])

    def open_websocket(self):
        """Each frame begins with its channel."""
        key = self.headers["sec-websocket-key"] + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
        self.send_response(101)
        self.send_header("upgrade", "websocket")
        self.send_header("connection", "Upgrade")
        self.send_header("sec-websocket-accept", base64.b64encode(hashlib.sha1(key.encode()).digest()).decode())
        self.send_header("sec-websocket-protocol", "v4.channel.k8s.io")
        self.end_headers()
        self.close_connection = True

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
