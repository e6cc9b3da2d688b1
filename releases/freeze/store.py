"""Brings one event into each state, and freezes the files of the member alpha."""

import json
import shutil
import tarfile
import time

from group import MEMBERS, until


def end_events(group):
    """Each id says what becomes of its event."""
    group.submit("voided", 901, deadline=int(time.time()) + 15)
    # Only a note stays of a request that is forbidden after its refusal.
    key = group.submit("cancelled-and-closed", 4_001)["details"]["event"]
    group.events["cancelled-and-closed"] = {"key": key, "request": None}
    group.ask("POST /v1/events/{key}/forbid", {"reason": "sent by mistake"}, key)
    assert group.submit("refused", 4_000)["code"] == "amount_above_max"
    group.submit("paid", 5, memo="rent, October")
    group.await_state("paid", "paid")
    group.await_state("voided", "void")
    # A start moves RocksDB's log into tables, so the store has both.
    group.scrapes.append(group.admin("/metrics")[1])
    group.stop("alpha")
    group.start("alpha")
    group.await_ready("alpha")


def leave_events_open(group):
    group.submit("settled", 7)
    group.await_state("settled", "settled")
    group.mining.clear()
    time.sleep(2)
    group.submit("submitted", 11)
    group.await_state("submitted", "submitted")
    group.submit("approved", 60)
    until("alpha's approval", lambda: group.event("approved")["approvals"])
    group.submit("waiting", 903)
    group.submit("cancelled", 904)
    group.cancel("cancelled")
    group.submit("held", 1_999)
    group.await_state("held", "held")
    group.ask("GET /v1/events")
    group.ask("GET /v1/group")
    group.scrapes.append(group.admin("/metrics")[1])


def freeze(group, out):
    alpha, member = group.folder / "alpha", out / "member"
    member.mkdir()
    if group.has("successor"):
        (out / "history.jsonl").write_text(group.beside("successor", "history"))
    for name in [*MEMBERS, "node"]:
        group.stop(name)
    with tarfile.open(member / "data.tar.gz", "w:gz") as archive:
        archive.add(alpha / "data", "data", filter=without_traces)
    for file in ["signing.key", "transport.key", "policy.yaml", "tokens.yaml"]:
        shutil.copy(alpha / file, member)
    (member / "config.yaml").write_text(group.beside("config", "show").replace(f"{alpha}/", ""))
    if group.has("audit"):
        shutil.copytree(alpha / "audit", member / "audit")

    # Without node and peers, alpha can only tell what it reads from the store.
    group.start("alpha")
    until("alpha to answer", lambda: group.admin("/health/live")[0] == 200)
    events = {id: {"request": event["request"], "answer": group.event(id)} for id, event in group.events.items()}
    answers = {"utc": int(time.time()), "identity": group.identity, "group": group.ask("GET /v1/group"), "events": events}
    (out / "answers.json").write_text(json.dumps(answers, indent=1) + "\n")


def without_traces(entry):
    """Leaves out RocksDB's diary, which names the machine, and the owner of each file."""
    entry.uid, entry.gid, entry.uname, entry.gname = 0, 0, "", ""
    return None if entry.name.rsplit("/")[-1].startswith("LOG") else entry
