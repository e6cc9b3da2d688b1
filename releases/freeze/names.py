"""Asks the programs of a release for their commands, flags, routes, fields and metrics, and writes them as lists."""

import json
import re
from collections import defaultdict

import yaml
from cluster import kubeconfig
from group import free_address, http, run, until

PROGRAMS = ["igra", "igra-signer", "igra-operator", "igra-devnet", "igra-sim"]
ORDERS = ["/v1/events/{key}/lost", "/v1/halt/clear", "/v1/quarantine/release", "/v1/predecessor/release"]
# Commands whose JSON does not depend on the time.
PRINTING = [
    "config validate",
    "config show",
    "halt status",
    "quarantine status",
    "predecessor status",
    "successor status",
    "audit --verify",
    "debug verify-database",
    "debug inspect-request --source desk --id paid",
    "debug list-signatures",
]


def freeze(group, source, out):
    """Alpha runs, without node and peers."""
    out.mkdir()
    at_rest = metrics(group.admin("/metrics")[1])
    at_work = set().union(*map(metrics, group.scrapes)) - at_rest
    write(out / "commands.txt", commands(group.programs))
    write(out / "printed.txt", printed(group))
    write(out / "admin.txt", {f"GET {path}": fields(group.admin(path)[1]) for path in ["/health", "/health/live", "/health/ready"]})
    write(out / "api.txt", api(group))
    write(out / "metrics.txt", {"GET /metrics": at_rest})
    write(out / "metrics-at-work.txt", {"GET /metrics": at_work})
    write(out / "operator.txt", operator(group))
    write(out / "resources.txt", resources(group.programs))
    write(out / "objects.txt", {"plan": objects(group.programs, source / "manifests/samples")})
    write(out / "chart.txt", {"values": of_schema(json.loads((source / "charts/igra-operator/values.schema.json").read_text()))})


def write(file, places):
    """Places with the same names share one block."""
    blocks = defaultdict(list)
    for place, names in sorted(places.items()):
        blocks[tuple(sorted(names))].append(place)
    lines = ["\n".join([*places, *(f"  {name}" for name in names)]) for names, places in blocks.items()]
    file.write_text("\n\n".join(lines) + "\n")


def commands(programs):
    places, todo = {}, [[name] for name in PROGRAMS if (programs / name).exists()]
    for words in todo:
        text = run(programs / words[0], *words[1:], "--help")
        names = places[" ".join(words)] = set()
        # igra lists its commands under several headings.
        listed = text.partition("COMMAND")[2].partition("\nOptions:")[0]
        todo += [[*words, name] for name in re.findall(r"^  ([a-z][\w-]*)  ", listed, re.MULTILINE) if name != "help"]
        for flag, about in re.findall(r"^  (?:-\w,|   ) (--[\w-]+)(.*\n(?:(?: {10}.*)?\n)*)", text, re.MULTILINE):
            inline = re.search(r"\[possible values: (.*?)\]", about)
            values = inline[1].split(", ") if inline else re.findall(r"^ {10}- ([\w-]+)", about, re.MULTILINE)
            names |= {flag, *(f"{flag}={value}" for value in values)}
        names |= set(re.findall(r"^  (-\w), ", text, re.MULTILINE))
        names |= {f"needs {flag}" for flag in re.findall(r" (--[\w-]+)", re.search(r"^Usage: .*", text, re.MULTILINE)[0])}
        names -= {"--help", "-h"}
    return places


def printed(group):
    known = [command for command in PRINTING if group.has(command.split()[0])]
    return {command: fields(group.beside(*command.split(), "--output", "json")) for command in known}


def api(group):
    places = defaultdict(set)
    if group.has("openapi"):
        document = json.loads(group.signer("openapi"))
        for path, methods in document["paths"].items():
            for method, operation in methods.items():
                route = f"{method.upper()} {path}"
                parts = [("body", operation.get("requestBody", {}))]
                parts += [("answer" if status.startswith("2") else "refusal", part) for status, part in operation["responses"].items()]
                for name, part in parts:
                    for content in resolved(part, document).get("content", {}).values():
                        places[f"{route} {name}"] |= of_schema(content.get("schema", {}), document)
                for parameter in operation.get("parameters", []):
                    places[f"{route} parameters"].add(resolved(parameter, document)["name"])
        return places
    for path in ORDERS:
        group.ask(f"POST {path}", {"reason": "to see the route"}, group.events["paid"]["key"])
    for route, body, status, answer in group.answers:
        places[f"{route} {'answer' if status < 300 else 'refusal'}"] |= of_value(answer)
        if body:
            places[f"{route} body"] |= of_value(body)
    return places


def metrics(text):
    """Each metric with its type, and with each of its labels."""
    types = dict(re.findall(r"^# TYPE (\S+) (\S+)", text, re.MULTILINE))
    names = {f"{name}:{type}" for name, type in types.items()}
    for name, labels in re.findall(r"^(\w+)\{(.*)\}", text, re.MULTILINE):
        names |= {f"{name}.{label}" for label in re.findall(r'(\w+)="', labels)}
    return names


def operator(group):
    admin, file = free_address(), group.folder / "nowhere.json"
    file.write_text(json.dumps(kubeconfig(f"http://{free_address()}")))
    group.spawn("operator", "igra-operator", "run", "--signer-image", "signer", "--admin", admin, env={"KUBECONFIG": file})
    until("the operator to answer", lambda: http("GET", f"http://{admin}/metrics")[0] == 200)
    answers = {path: http("GET", f"http://{admin}{path}") for path in ["/livez", "/readyz", "/metrics"]}
    return {f"GET {path}": metrics(text) for path, (status, text) in answers.items() if status != 404}


def resources(programs):
    places = {}
    for definition in filter(None, yaml.safe_load_all(run(programs / "igra-operator", "crds"))):
        for version in definition["spec"]["versions"]:
            names = of_schema(version["schema"]["openAPIV3Schema"])
            # The fields below these are Kubernetes' own.
            names = {name for name in names if not re.search(r"\.(affinity|tolerations|topologySpreadConstraints)[.\[]", name)}
            places[f"{definition['metadata']['name']} {version['name']}"] = names
    return places


def objects(programs, samples):
    """The wallet and the objects that the operator makes of the samples. The name of a ConfigMap may follow its content."""
    both = (samples / "group.yaml").read_text() + "---\n" + (samples / "policy.yaml").read_text()
    plan = run(programs / "igra-operator", "plan", "/dev/stdin", input=both)
    made = [made for made in yaml.safe_load_all(plan) if made and made["kind"] != "ConfigMap"]
    return {f"{one['kind']} {one['metadata']['name']}" for one in made} | set(re.findall(r"^# (address .*)", plan, re.MULTILINE))


def fields(text):
    return of_value(json.loads(text)) if text.startswith(("{", "[")) else set()


def of_value(value, path=""):
    if isinstance(value, dict):
        return {path}.union(*(of_value(inner, f"{path}.{key}") for key, inner in value.items())) - {""}
    if isinstance(value, list):
        return {path}.union(*(of_value(inner, f"{path}[]") for inner in value)) - {""}
    type = {bool: "boolean", int: "integer", float: "number", str: "string"}.get(value.__class__)
    return {f"{path}:{type}" if type else path}


def of_schema(schema, root=None, path=""):
    root = root or schema
    if not isinstance(schema, dict):
        return {path} - {""}
    types = schema.get("type", [])
    types = set([types] if isinstance(types, str) else types) - {"null", "object", "array"}
    names = {f"{path}:{type}" for type in types}
    values = [*schema.get("enum", []), schema.get("const")]
    names |= {f"{path}={value}" for value in values if isinstance(value, str)}
    for key, inner in schema.get("properties", {}).items():
        names |= of_schema(inner, root, f"{path}.{key}")
    if "items" in schema:
        names |= of_schema(schema["items"], root, f"{path}[]")
    others = [*schema.get("oneOf", []), *schema.get("anyOf", []), *schema.get("allOf", [])]
    for other in others + ([resolved(schema, root)] if "$ref" in schema else []):
        names |= of_schema(other, root, path)
    return names or {path} - {""}


def resolved(part, root):
    if "$ref" not in part:
        return part
    for key in part["$ref"].split("/")[1:]:
        root = root[key]
    return root
