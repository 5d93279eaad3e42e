#!/usr/bin/env node
import process from "node:process";

/** `sauropod-kind` of the npm package: `sauropod kind` as one word, for tools that take the path of kind. */
process.argv.splice(2, 0, "kind", "--");
await import("./launcher.ts");
