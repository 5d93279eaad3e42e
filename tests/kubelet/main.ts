/**
 * `deno task soak:kubelet [FROM [TO]] [--answers FILE]`: generated pods under Kubernetes's kubelet and under ours. The
 * file keeps Kubernetes's answers, and only the seeds that it lacks run there.
 */
import { parseArgs } from "node:util";
import { existsSync } from "node:fs";
import { containerdObstacle } from "../../kubelet/runtime/cri/testing.ts";
import { requires } from "../../platform/deno/test_tools.ts";
import { differencesOf, readAnswers } from "./answers.ts";
import { runBatch } from "./batch.ts";
import { imagePrograms } from "./image.ts";
import { kubernetesNodePrograms } from "./kubernetes_node.ts";

/** A larger batch would starve its pods on two cores. */
const batchSize = 40;

function refuse(reason: string): never {
  console.error(reason);
  Deno.exit(2);
}

function demand(programs: readonly string[]): void {
  const obstacle = containerdObstacle() ?? requires(...programs);
  if (obstacle !== null) refuse(obstacle);
}

const { positionals, values } = parseArgs({ options: { answers: { type: "string" } }, allowPositionals: true });
const from = Number(positionals[0] ?? 1);
const to = Number(positionals[1] ?? positionals[0] ?? 1_000);
if (!Number.isSafeInteger(from) || !Number.isSafeInteger(to) || from < 1 || to < from) {
  refuse("Usage: deno task soak:kubelet [FROM [TO]] [--answers FILE]");
}
demand(imagePrograms);
const theirs = values.answers !== undefined && existsSync(values.answers) ? await readAnswers(values.answers) : {};
let differing = 0;
for (let first = from; first <= to; first += batchSize) {
  const seeds = Array.from({ length: Math.min(batchSize, to - first + 1) }, (_, i) => first + i);
  const unanswered = seeds.filter((seed) => theirs[seed] === undefined);
  if (unanswered.length > 0) {
    demand(kubernetesNodePrograms);
    Object.assign(theirs, await runBatch("kubernetes", unanswered));
    if (values.answers !== undefined) await Deno.writeTextFile(values.answers, `${JSON.stringify(theirs, null, 2)}\n`);
  }
  const differences = differencesOf(seeds, theirs, await runBatch("sauropod", seeds));
  differing += differences.length;
  console.log([...differences, `${differing} of ${first + seeds.length - from} pods differ`].join("\n"));
}
if (differing > 0) Deno.exitCode = 1;
