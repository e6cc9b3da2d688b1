#!/bin/sh
# Checks the types of the Python and TypeScript code, lints the code for Node.js, and runs the unit tests.
#
#     check.sh TOOLS
#
# TOOLS is the directory into which `cargo xtask setup` installs the packages of this directory.
set -eu
root=$(realpath "$(dirname "$0")/../..") tools=$(realpath "$1")
scenarios=testing/devnet/tests/scenarios/packages bench=testing/devnet/src/bench/features
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Node.js looks for packages in the directories above a file, so the checks run on a copy.
tar --create --directory "$root" --exclude node_modules --exclude dist --exclude build \
    clients docs/examples releases/formats/0.2/deposit-addresses-1.json releases/0.3/connections testing/scripts $scenarios $bench |
    tar --extract --directory "$work"
cd "$work"
ln -s "$tools/node_modules" .
mkdir testing/node_modules
ln -s "$work/clients/typescript" testing/node_modules/igra-client
export PATH="$work/node_modules/.bin:$PATH" PYTHONPATH="$tools/python:$work/clients/python/src"

set -x
python3 -m mypy --strict --python-version 3.15 clients/python docs/examples $scenarios
python3 -m mypy --strict --python-version 3.15 $bench
python3 -m unittest discover --start-directory clients/python/tests
python3 -m unittest discover --start-directory docs/examples/exchange
eslint --max-warnings 0 --config testing/scripts/eslint.config.mjs clients docs testing/scripts $scenarios $bench
tsc --project clients/typescript
tsc --strict --noEmit --erasableSyntaxOnly --module nodenext --types node --skipLibCheck docs/examples/clients/*.mts $scenarios/*.mts $bench/*.mts
npm test --offline --prefix clients/typescript
sh "$root/clients/test-install.sh" "$tools"
