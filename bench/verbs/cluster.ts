import { path } from "../../cli/flags.ts";
import { defineVerb } from "../../cli/verb.ts";
import { exitCode } from "../../cluster/system/errors.ts";
import type { Machine } from "../machine.ts";
import { clusterSteps } from "../step_names.ts";
import { controlPlanesFlag, count, emitResult, log, outputFlags, profileFlag, subsetParser } from "./emit.ts";

const steps = subsetParser(clusterSteps);

export const cluster = defineVerb({
  name: "cluster",
  summary: "start, rest, creates, watches and 5,000 nodes, beside Kubernetes or another commit",
  flags: {
    only: { value: "<steps>", help: `some of ${clusterSteps.join(",")}`, parse: steps },
    against: {
      value: "<peers>",
      help: "by commas: kubernetes (from the PATH), directories of other checkouts or of installed packages",
      parse: (text: string) => text.split(",").map((peer) => peer === "kubernetes" ? peer : path(peer)),
    },
    kubeconfig: { value: "<file>", help: "create and fanout on that cluster too, in a new namespace", parse: path },
    runs: { value: "<n>", help: "of each step and subject", parse: count(1, 100), default: 2 },
    percent: { value: "<n>", help: "of the usual counts and times", parse: count(1, 100), default: 100 },
    controlPlanes: controlPlanesFlag,
    ...outputFlags,
  },
  async run({ output, out, ...given }) {
    const { benchCluster, tableOf } = await import("../cluster/run.ts");
    const result = await benchCluster(given, log);
    await emitResult({ output, out }, result, () => withMachineInfo(tableOf(result), result.machine));
  },
});

export const scale = defineVerb({
  name: "scale",
  summary: "latency and memory of a large cluster, beside those of a tenth of it",
  flags: {
    nodes: { value: "<n>", help: "without kubelets", parse: count(200, 20_000), default: 10_000 },
    pods: { value: "<n>", help: "bound to them, 20 a node at most", parse: count(100, 200_000), default: 100_000 },
    controlPlanes: controlPlanesFlag,
    ...outputFlags,
  },
  async run({ output, out, ...given }) {
    const { benchScale, tableOf } = await import("../cluster/scale.ts");
    const result = await benchScale({ ...given, pods: Math.min(given.pods, 20 * given.nodes) }, log);
    await emitResult({ output, out }, result, () => withMachineInfo(tableOf(result.sizes), result.machine));
  },
});

export const endurance = defineVerb({
  name: "endurance",
  summary: "an hour under full load, with a verdict on elections, memory and latency",
  flags: {
    seconds: { value: "<n>", help: "how long", parse: count(3, 7 * 86_400), default: 3_600 },
    nodes: { value: "<n>", help: "simulated ones", parse: count(1, 5_000), default: 100 },
    concurrency: { value: "<n>", help: "pods on their way at once", parse: count(1, 1_024), default: 128 },
    controlPlanes: controlPlanesFlag,
    profile: profileFlag,
    ...outputFlags,
  },
  async run({ output, out, ...given }) {
    const { benchEndurance } = await import("../cluster/endurance.ts");
    const result = await benchEndurance(given, log);
    const verdict = `${result.pods} pods in ${given.seconds} s: ${result.violations.join("; ") || "ok"}`;
    await emitResult({ output, out }, result, () => withMachineInfo(verdict, result.machine));
    return result.violations.length === 0 ? exitCode.ok : exitCode.violated;
  },
});

function withMachineInfo(text: string, { loadAverage, commit }: Machine): string {
  return `${text}\nload average before: ${loadAverage.join(" ")}, commit ${commit}`;
}
