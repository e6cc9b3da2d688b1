"""Runs built programs, and freezes what they write. `../README.md` describes the files."""

import argparse
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True

import cluster
import names
import owners
import store
from group import Group

REPOSITORY = Path(__file__).resolve().parents[2]
COPIED = {
    "manifests/samples": "resources",
    "charts/igra-operator/values.yaml": "chart",
    "charts/igra-operator/profiles": "chart",
}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="the folder with igra-signer, igra-devnet and the others")
    parser.add_argument("out", type=Path, help="a new folder, for example releases/formats/0.1-third/records-11")
    parser.add_argument("--release", metavar="COMMIT", help="freeze all of this release, and not only a store")
    args = parser.parse_args()
    if args.out.exists():
        sys.exit(f"{args.out} exists, and frozen files never change: name a new folder")
    programs = args.programs.resolve()
    with tempfile.TemporaryDirectory(prefix="igra-") as scratch:
        scratch = Path(scratch)
        out = scratch / "out"
        out.mkdir()
        with Group(programs, scratch) as group:
            store.end_events(group)
            with_igra = args.release and (programs / "igra").exists()
            if with_igra:
                cluster.freeze(group, out)
            store.leave_events_open(group)
            if with_igra:
                cluster.freeze_database(group, out)
            store.freeze(group, out)
            if args.release:
                source = checkout(args.release, scratch / "source")
                copy_samples(source, out)
                names.freeze(group, source, out / "names")
                owners.freeze(programs, out)
        shutil.copytree(out, args.out)
    print(f"wrote {args.out}", file=sys.stderr)


def checkout(commit, folder):
    folder.mkdir()
    archive = subprocess.check_output(["git", "-C", REPOSITORY, "archive", commit])
    subprocess.run(["tar", "-x", "-C", folder], input=archive, check=True)
    return folder


def copy_samples(source, out):
    for path, to in COPIED.items():
        if (source / path).is_dir():
            shutil.copytree(source / path, out / to, dirs_exist_ok=True)
        elif (source / path).exists():
            (out / to).mkdir(exist_ok=True)
            shutil.copy(source / path, out / to)


main()
