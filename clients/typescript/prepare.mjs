// Installs the dependencies and the compiler, because `npm install DIRECTORY` only links this directory.

import { execSync } from "node:child_process";
import { existsSync } from "node:fs";

if (!["@noble/hashes", "@types/node", "typescript"].every((name) => existsSync(`node_modules/${name}`))) {
  // The flags override those of the outer npm, which arrive in the environment.
  execSync("npm install --prefix . --global=false --include=dev --ignore-scripts --no-save --no-audit");
}
