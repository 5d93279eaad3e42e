/**
 * `deno task soak:ingresses [FROM [TO]] [--record FILE | --replay FILE]`: generated sets of Ingresses behind
 * ingress-nginx and behind the add-on. FROM and TO number configurations of 20 sets.
 */
import { requires } from "../../platform/deno/test_tools.ts";
import { CommandLine, refuse } from "../kit/task.ts";
import { startUpstream } from "../long/upstream.ts";
import { checksumOf, formatAnswer, readRecording, recordedAnswers, type Recording } from "./answers.ts";
import { Comparison } from "./compare.ts";
import { generateConfiguration } from "./generate.ts";
import { plannedAnswers } from "./planned.ts";

const commandLine = new CommandLine(
  "INGRESS_NGINX=PROGRAM deno task soak:ingresses [FROM [TO]] [--record FILE | --replay FILE]",
);
const { positionals, values } = commandLine.flagsAndWords({
  record: { type: "string" },
  replay: { type: "string" },
  isolated: { type: "boolean" },
});
const numbers = commandLine.seeds(positionals, { lastByDefault: 25 });
const comparison = new Comparison();

async function replay(path: string): Promise<void> {
  const recording = await readRecording(path);
  for (const number of numbers) {
    const sets = generateConfiguration(number);
    const theirs = recordedAnswers(recording[number] ?? refuse(`${path} lacks configuration ${number}`), sets);
    for (const line of comparison.add(sets, theirs, plannedAnswers(sets))) console.log(line);
  }
}

/** Runs this task again in a network namespace of its own, because nginx listens on every address. */
async function isolate(): Promise<never> {
  const { backendAddress } = await import("./traffic.ts");
  const script = `ip link set lo up && ip address add ${backendAddress}/32 dev lo && exec "$@"`;
  const flags = ["--allow-all", "--quiet", "--no-check", "--v8-flags=--enable-experimental-regexp-engine"];
  const task = [Deno.execPath(), "run", ...flags, import.meta.url, ...Deno.args, "--isolated"];
  const child = new Deno.Command("unshare", { args: ["--net", "sh", "-c", script, "sh", ...task] }).spawn();
  Deno.exit((await child.status).code);
}

async function runLive(): Promise<void> {
  const nginx = Deno.env.get("INGRESS_NGINX") ?? commandLine.refuse("INGRESS_NGINX is not set");
  const obstacle = Deno.uid() === 0 ? requires(nginx, "kube-apiserver", "etcd", "ip") : "This task needs root";
  if (obstacle !== null) refuse(obstacle);
  if (!values.isolated) await isolate();
  const { askBoth, prepare } = await import("./live.ts");
  await using upstream = await startUpstream();
  await prepare(upstream);
  const recording: Recording = {};
  for (const number of numbers) {
    const sets = generateConfiguration(number);
    const { theirs, ours } = await askBoth(upstream, nginx, sets);
    recording[number] = { checksum: checksumOf(sets), lines: theirs.map(formatAnswer) };
    if (values.record !== undefined) await Deno.writeTextFile(values.record, `${JSON.stringify(recording, null, 2)}\n`);
    for (const line of comparison.add(sets, theirs, ours)) console.log(line);
    console.log(`configuration ${number} is done`);
  }
}

await (values.replay === undefined ? runLive() : replay(values.replay));
console.log(comparison.summary());
// The backends would keep the process alive.
Deno.exit(comparison.differingSets > 0 ? 1 : 0);
