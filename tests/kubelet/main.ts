/**
 * `deno task soak:kubelet [FROM [TO]] [--answers FILE]`: generated pods under Kubernetes's kubelet and under ours. The
 * file keeps Kubernetes's answers, and only the seeds that it lacks run there.
 */
import { existsSync } from "node:fs";
import { containerdObstacle } from "../../kubelet/runtime/cri/testing.ts";
import { requires } from "../../platform/deno/test_tools.ts";
import { batchesOf } from "../kit/seeds.ts";
import { CommandLine, refuse } from "../kit/task.ts";
import { differencesOf, readAnswers } from "./answers.ts";
import { runBatch } from "./batch.ts";
import { imagePrograms } from "./image.ts";
import { kubernetesNodePrograms } from "./kubernetes_node.ts";

/** A larger batch is no cheaper on two cores: its steps last longer, and its probes and crash loops go on meanwhile. */
const batchSize = 40;

function demand(programs: readonly string[]): void {
  const obstacle = containerdObstacle() ?? requires(...programs);
  if (obstacle !== null) refuse(obstacle);
}

const commandLine = new CommandLine("deno task soak:kubelet [FROM [TO]] [--answers FILE]");
const { positionals, values } = commandLine.flagsAndWords({ answers: { type: "string" } });
const batches = batchesOf(commandLine.seeds(positionals, { lastByDefault: 1_000 }), batchSize);
demand(imagePrograms);
const theirs = values.answers !== undefined && existsSync(values.answers) ? await readAnswers(values.answers) : {};

async function record(seeds: readonly number[]): Promise<void> {
  const unanswered = seeds.filter((seed) => theirs[seed] === undefined);
  if (unanswered.length === 0) return;
  demand(kubernetesNodePrograms);
  Object.assign(theirs, await runBatch("kubernetes", unanswered));
  if (values.answers !== undefined) await Deno.writeTextFile(values.answers, `${JSON.stringify(theirs, null, 2)}\n`);
}

let differing = 0;
let compared = 0;
for (const seeds of batches) {
  // Each side mostly waits, so both run at once. If one fails, the other must still end and clean up.
  const [recorded, ours] = await Promise.allSettled([record(seeds), runBatch("sauropod", seeds)]);
  if (recorded.status === "rejected") throw recorded.reason;
  if (ours.status === "rejected") throw ours.reason;
  const differences = differencesOf(seeds, theirs, ours.value);
  differing += differences.length;
  compared += seeds.length;
  console.log([...differences, `${differing} of ${compared} pods differ`].join("\n"));
}
if (differing > 0) Deno.exitCode = 1;
