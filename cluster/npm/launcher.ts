#!/usr/bin/env node
import { spawn } from "node:child_process";
import { dirname } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { engineFlags } from "../model/mod.ts";
import { findDeno } from "./find_deno.ts";
import { invocationCommand } from "./started_as.ts";

/** The npm package's `sauropod` executable, which runs the CLI on the Deno that npm installed. */

function denoOrExit(): string {
  try {
    return findDeno();
  } catch (error) {
    console.error(` ✖ ${error instanceof Error ? error.message : error}`);
    process.exit(1);
  }
}

const file = (name: string) => fileURLToPath(new URL(`../../${name}`, import.meta.url));
const flags = ["run", "--allow-all", "--no-prompt", "--quiet", "--no-check", `--config=${file("deno.json")}`];
const child = spawn(denoOrExit(), [...flags, engineFlags, file("cluster/main.js"), ...process.argv.slice(2)], {
  stdio: "inherit",
  env: {
    DENO_NO_UPDATE_CHECK: "1",
    ...process.env,
    SAUROPOD_COMMAND: invocationCommand(dirname(file("deno.json")), process.env),
  },
});
// The terminal sends Ctrl-C to the child too, which picks the exit code. Other signals must be forwarded.
process.on("SIGINT", () => {});
for (const signal of ["SIGTERM", "SIGHUP"] as const) process.on(signal, () => void child.kill(signal));
child.on("error", (error) => {
  console.error(` ✖ Cannot run Deno: ${error.message}`);
  process.exit(1);
});
child.on("exit", (code) => process.exit(code ?? 1));
