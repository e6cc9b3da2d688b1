"""Runs a Kaspa node and a 2-of-3 group on loopback. It uses only commands and routes that every release has."""

import json
import re
import socket
import subprocess
import sys
import threading
import time
import urllib.error
import urllib.request

MEMBERS = ["alpha", "beta", "gamma"]
RECIPIENT = "kaspasim:qznfp9k9c7t6kfj09uwl5zjyrlfradjy5x7ytqgfurtntkjlygp97za27qtcg"
TOKEN = "a-token-that-guards-nothing"
KAS = 100_000_000
WITHOUT_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Group:
    """Ends its processes when its `with` block ends."""

    def __init__(self, programs, folder):
        self.programs, self.folder = programs, folder
        self.processes, self.events = {}, {}
        # The answers and the texts of /metrics that the signers gave.
        self.answers, self.scrapes = [], []
        self.mining = threading.Event()

    def __enter__(self):
        try:
            self.start_node()
            self.prepare()
            for name in MEMBERS:
                self.start(name)
            for name in MEMBERS:
                self.await_ready(name)
            self.identity = self.ask("GET /v1/identity")
            for _ in range(8):
                http("POST", f"{self.node['control']}/fund", {"address": self.identity["address"], "amountKas": "100"})
            until("coins", lambda: self.ask("GET /v1/group")["coins"] == 8)
        except BaseException as error:
            self.__exit__(error)
            raise
        return self

    def __exit__(self, error, *_):
        self.mining.clear()
        for name, process in self.processes.items():
            process.kill()
            process.wait()
            if error:
                print(name, *(self.folder / f"{name}.log").read_text().splitlines()[-3:], sep="\n  ", file=sys.stderr)

    def start_node(self):
        options = ["--rpc-listen", "127.0.0.1:0", "--control", "127.0.0.1:0", "--block-interval-ms", "0"]
        node = self.spawn("node", "igra-devnet", "node", *options, "--data", self.folder / "node")
        self.node = json.loads(node.stdout.readline())
        self.mining.set()
        threading.Thread(target=self.mine, daemon=True).start()

    def mine(self):
        while self.mining.wait():
            http("POST", f"{self.node['control']}/mine", {"blocks": 1})
            time.sleep(0.5)

    def prepare(self):
        self.anna = self.keygen("anna")
        self.entries = [{**self.keygen(name), "addresses": [free_address()]} for name in MEMBERS]
        self.configs = {}
        for entry in self.entries:
            name = entry["name"]
            self.configs[name] = {
                "network": "simnet",
                "threshold": 2,
                "depths": {"coin": 2, "deposit": 4, "settled": 4, "final": 30},
                "members": self.entries,
                "member": name,
                "dataDir": "data",
                "volumeId": "the-first-volume",
                "keys": {"signingKeyFile": "signing.key", "transportKeyFile": "transport.key"},
                "kaspaNode": {"endpoints": [self.node["rpc"]]},
                "gossip": {"listen": entry["addresses"][0]},
                "api": {"listen": free_address(), "auth": "tokens", "tokensFile": "tokens.yaml", "rateLimitPerSecond": 500},
                "admin": {"listen": free_address()},
                "policyFile": "policy.yaml",
                **({"audit": {"dir": "audit"}} if self.has("audit") else {}),
            }
            self.write(name, "config.yaml", self.configs[name])
            # Only alpha allows more than 50 KAS, so such a payment gets no second approval.
            self.write(name, "policy.yaml", self.policy(3_000 if name == "alpha" else 50))
            if self.has("token"):
                options = ["--name", "anna", "--role", "admin", "--member", name, "--existing"]
                self.signer("token", *options, "--add-to", self.folder / name / "tokens.yaml", input=TOKEN)
            else:
                self.write(name, "tokens.yaml", {"tokens": [{"name": "anna", "token": TOKEN, "roles": ["admin"]}]})

    def policy(self, max_kas):
        return {
            "amount": {"minSompi": KAS, "maxSompi": max_kas * KAS},
            "volumes": [{"name": "day", "window": {"seconds": 86_400}, "limitSompi": 2_000 * KAS, "scope": "group"}],
            "destinations": {"allow": [RECIPIENT]},
            "approvers": [{"name": "anna", "scheme": "schnorr", "publicKey": self.anna["publicKey"]}],
            "sources": [{"name": "desk", "deadlineSeconds": 86_400, "api": {"approvers": ["anna"], "approvals": 1}}],
            "fee": {"maxSompiPerGram": 1_000, "maxSompi": KAS, "replaceAfterMs": 600_000},
        }

    def keygen(self, name, *options):
        network = ["--network", "simnet"] if "--network" in self.signer("keygen", "--help") else []
        out = ["--out", self.folder / name, "--output", "json"]
        return json.loads(self.signer("keygen", "--member", name, *network, *out, *options))

    def has(self, command):
        return re.search(rf"^  {command} ", self.signer("--help"), re.MULTILINE) is not None

    def write(self, member, file, value):
        (self.folder / member / file).write_text(json.dumps(value, indent=2) + "\n")

    def signer(self, *arguments, **options):
        return run(self.programs / "igra-signer", *arguments, **options)

    def beside(self, *arguments):
        """Runs a command beside alpha."""
        return self.signer(*arguments, "--config", self.folder / "alpha/config.yaml")

    def spawn(self, name, program, *arguments, **options):
        with open(self.folder / f"{name}.log", "a") as log:
            out = subprocess.PIPE if name == "node" else log
            command = [self.programs / program, *arguments]
            self.processes[name] = subprocess.Popen(command, stdout=out, stderr=log, **options)
        return self.processes[name]

    def start(self, name):
        self.spawn(name, "igra-signer", "run", "--config", self.folder / name / "config.yaml")

    def stop(self, name):
        self.processes[name].terminate()
        self.processes[name].wait()

    def await_ready(self, name):
        until(f"{name} to be ready", lambda: self.admin("/health/ready", name)[0] == 200)

    def admin(self, path, member="alpha"):
        return http("GET", f"http://{self.configs[member]['admin']['listen']}{path}")

    def ask(self, route, body=None, key=""):
        """Asks alpha's API, and keeps the answer."""
        method, path = route.replace("{key}", key).split()
        status, text = http(method, f"http://{self.configs['alpha']['api']['listen']}{path}", body)
        self.answers.append((route, body, status, json.loads(text)))
        return json.loads(text)

    def submit(self, id, kas, **more):
        request = {"network": "simnet", "group": self.identity["group"], "source": "desk", "id": id}
        self.write("anna", "request.json", {**request, "recipient": RECIPIENT, "amountSompi": str(kas * KAS), **more})
        anna = self.folder / "anna"
        signed = json.loads(self.signer("approve", "--key", anna / "signing.key", "--approver", "anna", anna / "request.json"))
        answer = self.ask("POST /v1/events", signed)
        if "event" in answer:
            self.events[id] = {"key": answer["event"], "request": signed}
        return answer

    def event(self, id):
        return self.ask("GET /v1/events/{key}", key=self.events[id]["key"])

    def await_state(self, id, *states):
        until(f"{id} to be {' or '.join(states)}", lambda: self.event(id)["state"] in states)

    def cancel(self, id):
        self.ask("POST /v1/events/{key}/cancel", {"reason": "sent by mistake"}, self.events[id]["key"])


def run(*command, **options):
    done = subprocess.run(command, check=False, capture_output=True, text=True, **options)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(map(str, command))} failed: {done.stderr}")
    return done.stdout


def http(method, url, body=None):
    """The status and the text of the answer. The status is 0 if nobody answers."""
    headers = {"authorization": f"Bearer {TOKEN}", "content-type": "application/json"}
    request = urllib.request.Request(url, body and json.dumps(body).encode(), headers, method=method)
    try:
        with WITHOUT_PROXY.open(request, timeout=60) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as refusal:
        return refusal.code, refusal.read().decode()
    except OSError:
        return 0, ""


def until(what, holds):
    print(f"waiting for {what}", file=sys.stderr)
    end = time.monotonic() + 120
    while not holds():
        if time.monotonic() > end:
            raise TimeoutError(f"waited two minutes for {what}")
        time.sleep(0.5)


def free_address():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{probe.getsockname()[1]}"
