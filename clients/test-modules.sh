#!/bin/sh
# Compiles and runs a program with each module system. The current directory is a project that has installed igra-client.
#
#     test-modules.sh TOOLS
set -eu
tools=$(realpath "$1")

cat > program.ts <<'END'
import { strict as assert } from "node:assert";

import { type Balance, type Client, IgraError, Refused, toSompi } from "igra-client";

export const balanceOf = (client: Client): Promise<Balance> => client.balance();
// @ts-expect-error The compiler must have found the package's types.
assert.throws(() => toSompi(1), TypeError);
assert.equal(toSompi("1.5"), 150_000_000n);
assert.ok(new Refused("no") instanceof IgraError);
END

# Each line has the project's type, and the compiler's options module, moduleResolution and skipLibCheck.
while read -r type module resolution skips; do
    mkdir "$type-$module"
    cp program.ts "$type-$module"
    echo "{\"type\": \"$type\"}" > "$type-$module/package.json"
    "$tools/node_modules/.bin/tsc" --strict --target es2020 --lib es2020 --skipLibCheck "$skips" --module "$module" \
        --moduleResolution "$resolution" --typeRoots "$tools/node_modules/@types" --types node "$type-$module/program.ts"
    node "$type-$module/program.js"
done <<'END'
commonjs commonjs bundler false
commonjs node16 node16 true
commonjs nodenext nodenext true
module nodenext nodenext true
module esnext bundler true
END

# Bundlers use this condition.
node --conditions=module module-esnext/program.js

node --input-type=commonjs <<'END'
const assert = require("node:assert/strict");
const required = require("igra-client");

import("igra-client").then((imported) => {
  for (const name of Object.keys(required)) assert.equal(imported[name], required[name], name);
});
END
