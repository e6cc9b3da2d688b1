"""Freezes a policy that owners have signed, and the signing key of the frozen member with their pin."""

import json
import re
import shutil
import subprocess
import tempfile
from pathlib import Path


def freeze(programs: Path, out: Path) -> None:
    with tempfile.TemporaryDirectory(prefix="igra-") as scratch:
        member = shutil.copytree(out / "member", Path(scratch) / "member")

        def run(command: str) -> str:
            program, *arguments = command.split()
            return subprocess.check_output([programs / program, *arguments], cwd=member, text=True)

        def owner(name: str) -> dict[str, str]:
            entry = json.loads(run(f"igra-signer keygen --member {name} --network simnet --out {name} --output json"))
            return {"name": name, "scheme": "schnorr", "publicKey": entry["publicKey"]}

        owners = {"threshold": 2, "delay": "24h", "keys": [owner(name) for name in ["bo", "cy", "di"]]}
        (member / "owners.yaml").write_text(json.dumps(owners))
        signed, sign = "signed-policy.yaml", "igra policy sign --yes"
        run(f"{sign} policy.yaml --out {signed} --owners owners.yaml --config config.yaml --key bo/signing.key")
        run(f"{sign} {signed} --key cy/signing.key")
        pin = re.findall(r"owners\W+([0-9a-f]{64})", (member / signed).read_text())[0]
        run(f"igra-signer pin --config config.yaml {pin}")
        (out / "owners").mkdir()
        for name in [signed, "signing.key"]:
            shutil.copy(member / name, out / "owners")
