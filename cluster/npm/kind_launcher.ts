#!/usr/bin/env node
import process from "node:process";

/** The npm package's `sauropod-kind` executable, which runs `sauropod kind` for tools that need a path to kind. */
process.argv.splice(2, 0, "kind", "--");
await import("./launcher.ts");
