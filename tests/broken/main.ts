/** `deno task soak:broken`: holds lasting faults side by side, each in a process and a network namespace of its own. */
import { tryRead } from "../../cluster/system/files.ts";
import { onSignals, signalProcess } from "../../cluster/system/processes.ts";
import { unshareArgs } from "../../containers/testing/own_network.ts";
import { findTool } from "../../platform/deno/test_tools.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { CommandLine } from "../kit/task.ts";
import { faults } from "./faults.ts";
import { failuresOf, type FaultResult, reportOf } from "./report.ts";

const commandLine = new CommandLine(`deno task soak:broken [--minutes 20] [--only ${Object.keys(faults)}] [--keep]`);
const { minutes, only, keep } = commandLine.flags({
  minutes: { type: "string", default: "20" },
  only: { type: "string" },
  keep: { type: "boolean" },
});
const names = [...new Set(only?.split(",") ?? Object.keys(faults))];
for (const name of names) if (!Object.hasOwn(faults, name)) commandLine.refuse(`There is no fault "${name}".`);
if (!(Number(minutes) >= 1 && Number(minutes) < Infinity)) {
  commandLine.refuse("--minutes must be a number, and at least 1.");
}
if (Deno.uid() !== 0) commandLine.refuse("soak:broken needs root, for its network namespaces and containers.");
const missing = ["unshare", "nsenter", "ip", "nft", "curl", "busybox"].filter((tool) => findTool(tool) === null);
if (missing.length > 0) commandLine.refuse(`soak:broken needs ${missing.join(", ")}.`);

const directory = await Deno.makeTempDir({ prefix: "sauropod-broken-" });
const children = new Set<number>();
let isInterrupted = false;
onSignals(() => {
  isInterrupted = true;
  for (const pid of children) signalProcess(pid, "SIGTERM");
});

const running: Promise<FaultResult | string>[] = [];
for (const [index, name] of names.entries()) {
  if (isInterrupted) break;
  const own = `${directory}/${name}`;
  await Deno.mkdir(own);
  // Cluster names must differ between faults and between runs, because all share the kernel's cgroups.
  const prefix = `s${Deno.pid.toString(36)}${index}`;
  const program = new URL("hold_main.ts", import.meta.url).pathname;
  const args = unshareArgs(Deno.execPath(), "run", "-qA", "--no-check", program, name, minutes, own, prefix);
  const child = new Deno.Command("unshare", { args, env: { SOAK_LIVE_MEMORY: "1" } }).spawn();
  children.add(child.pid);
  running.push(child.status.then(({ code }) => {
    children.delete(child.pid);
    const outcome = tryRead(`${own}/outcome.json`);
    return code === 0 && outcome !== null ? JSON.parse(outcome) : `${name}: it ended with exit code ${code}`;
  }));
  // Clusters that start at the same time would starve each other.
  await until(() => !children.has(child.pid) || tryRead(`${own}/samples.jsonl`) !== null, {
    timeoutMs: Infinity,
    intervalMs: 250,
  });
}

const results = await Promise.all(running);
const outcomes = results.filter((each) => typeof each !== "string");
const failures = [...results.filter((each) => typeof each === "string"), ...failuresOf(outcomes)];
if (!isInterrupted) console.log(`\n${reportOf(outcomes)}\n\n${failures.join("\n") || "Every limit is kept."}`);
if (keep) console.log(`The samples and logs are in ${directory}.`);
else await Deno.remove(directory, { recursive: true });
Deno.exit(isInterrupted ? 130 : failures.length === 0 ? 0 : 1);
