import { omitUndefined } from "../../base/objects.ts";
import { kebabCase, parseIntegerBetween } from "../../base/values/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { parseColumnMapping } from "../../experiments/bench/input/columns.ts";
import { parseAmounts, parseFactor, parseLifetime, parseRate } from "../../experiments/bench/input/flag_values.ts";
import { formatNames } from "../../experiments/bench/input/formats/mod.ts";
import * as limits from "../../experiments/bench/limits.ts";
import { parsePolicy, policyChoices } from "../../experiments/bench/policy_names.ts";
import {
  duration,
  names,
  outputFlag,
  parseObjectName,
  parseWholeNumber,
  path,
  positiveIntegerParser,
} from "../flags.ts";
import { defineVerb } from "../verb.ts";

/** Returns the parser of a flag that may be repeated. */
function repeatable<T>(parse: (text: string) => readonly T[]): (text: string) => readonly T[] {
  return (text: string, before: readonly T[] = []) => [...before, ...parse(text)];
}

/** Checks a policy's name and keeps its spelling, which the report shows. */
function policyWord(text: string): string {
  parsePolicy(text);
  return text.trim();
}

const policyList = repeatable((text: string) => text.split(",").map(policyWord));
const pathList = repeatable((text: string) => [path(text)]);
const textList = repeatable((text: string) => [text]);
const recordFlags = ["kubeconfig", "context", "for", "out"];

export const bench = defineVerb({
  name: "bench",
  summary:
    "benchmark a scheduler on your own workload, or ask what fits in your cluster; `bench record` writes a cluster's trace and dump",
  takes: {
    input: {
      help: "a cluster's dump, manifests with pods, a trace, a scheduler_perf file, or the word record",
      optional: true,
      parse: path,
      suggests: ["record"],
    },
  },
  flags: {
    virtual: { help: "run only the scheduler's core, on a virtual clock" },
    add: {
      value: "<path>",
      help: "manifests or a chart: does it fit, and whom does it preempt? repeatable",
      parse: pathList,
    },
    withoutNodes: {
      value: "<selector>",
      help: "labels such as zone=zone-c or pool=spot, or names: what does not fit without these nodes? repeatable",
      parse: textList,
    },
    fewestNodes: { help: "how many nodes of each pool do the pods need, if all are placed anew?" },
    policy: {
      value: "<name>",
      help: `${policyChoices}; several are compared`,
      parse: policyList,
    },
    schedulerConfig: {
      value: "<file>",
      help: "a KubeSchedulerConfiguration; repeat it to compare",
      parse: pathList,
    },
    schedulerCommand: {
      value: "<command>",
      help: "a shell command that starts your scheduler on the cluster of $KUBECONFIG; repeatable",
      parse: textList,
    },
    schedulerName: { value: "<name>", help: "the schedulerName that this command answers to", parse: parseObjectName },
    repeat: {
      value: "<n>",
      help: "runs of each scheduler, each with the next seed",
      parse: positiveIntegerParser(limits.maxRuns),
      defaultText: "1",
    },
    seed: {
      value: "<n>",
      help: "seed of arrivals, lifetimes and ties",
      parse: (text: string) => parseIntegerBetween(text, 0, 2 ** 32),
      defaultText: "1",
    },
    pods: {
      value: "<n>",
      help: "pods to generate, or the first of a trace",
      parse: positiveIntegerParser(limits.maxVirtualPods),
      defaultText: "1500",
    },
    requests: {
      value: "<resources>",
      help: "requests of a generated pod, such as cpu=2,memory=4Gi,gpu=0.5",
      parse: (text: string) => parseAmounts(text, "pod"),
      defaultText: "cpu=100m,memory=500Mi",
    },
    rate: {
      value: "<n>",
      help: "pods a second, or max; replaces a trace's times",
      parse: parseRate,
      defaultText: "100",
    },
    arrivals: { value: "<kind>", help: "how the pods of a rate are spaced", choices: ["steady", "poisson"] },
    lifetime: {
      value: "<duration>",
      help: "how long each pod runs, such as 30s or 10s-5m",
      parse: parseLifetime,
      defaultText: "for ever",
    },
    nodes: {
      value: "<n>",
      help: "nodes to generate, or to take from a file",
      parse: positiveIntegerParser(limits.maxNodes),
      defaultText: "100",
    },
    nodeShape: {
      value: "<resources>",
      help:
        "resources of a generated node, or of each worker with --fewest-nodes, such as cpu=64,memory=256Gi,gpu=8,pods=250",
      parse: (text: string) => parseAmounts(text, "node"),
      defaultText: "cpu=4,memory=32Gi",
    },
    zones: { value: "<n>", help: "zones of the generated nodes", parse: positiveIntegerParser(26) },
    nodesFile: { value: "<file>", help: "nodes as CSV or as manifests", parse: path },
    columns: {
      value: "<map>",
      help: "a trace's own columns, such as cpu=plan_cpu:percent,memory=4:GiB; group= ignores one",
      parse: parseColumnMapping,
    },
    format: { value: "<name>", help: "a trace's format, if it is not recognised", choices: formatNames },
    header: {
      value: "<titles>",
      help: "the titles of a trace without a header, such as name,cpu,,duration",
      parse: (text: string) => text.split(/[,|]/),
    },
    skipBadRows: { help: "leave out the rows of a table that cannot be read, and count them" },
    speed: { value: "<factor>", help: "play a trace this much faster", parse: parseFactor },
    inflate: {
      value: "<factor>",
      help: "shuffle and copy pods until they ask for this many times the GPUs; none ends",
      parse: parseFactor,
    },
    only: { value: "<names>", help: "cases or workloads of a scheduler_perf file", parse: names },
    labels: { value: "<names>", help: "labels that those must have, or with a leading - must not have", parse: names },
    warmUp: {
      value: "<n>",
      help: "pods to warm up with",
      parse: parseWholeNumber,
      max: limits.maxLivePods,
      defaultText: "until a pod's cost is level",
    },
    controlPlanes: {
      value: "<n>",
      help: "control planes of the live cluster",
      parse: positiveIntegerParser(7),
      defaultText: "1",
    },
    allInOne: { help: "run the live cluster in one process" },
    kubernetesVersion: { value: "<version>", help: "the Kubernetes version to behave as" },
    kubeconfig: {
      value: "<file>",
      help: "a cluster to read as the input, or to record; it is only listed and watched",
      parse: path,
      defaultText: "for record, as kubectl",
    },
    context: { value: "<name>", help: "the context in it" },
    for: { value: "<duration>", help: "record: watch for this long, besides listing what exists", parse: duration },
    out: {
      value: "<directory>",
      help: "write the report as HTML, JSON, JUnit and CSV, or the recorded trace",
      parse: path,
    },
    output: outputFlag,
  },
  flagGroups: {
    "Common": ["virtual", "policy", "nodes", "nodeShape", "repeat", "seed", "out", "output"],
    "Questions about your cluster": ["add", "withoutNodes", "fewestNodes", "kubeconfig", "context"],
    "Generated pods": ["pods", "requests", "rate", "arrivals", "lifetime"],
    "A trace or another file as input": [
      "nodesFile",
      "format",
      "columns",
      "header",
      "skipBadRows",
      "speed",
      "inflate",
      "only",
      "labels",
    ],
    "Your own scheduler": ["schedulerConfig", "schedulerCommand", "schedulerName"],
    "The cluster": ["zones", "kubernetesVersion", "controlPlanes", "allInOne", "warmUp"],
    "bench record": ["for"],
  },
  examples: [
    "deno task cluster bench",
    "deno task cluster bench pods.csv --nodes-file nodes.csv --virtual --policy default,best-fit --repeat 5 --out report",
    "deno task cluster bench --policy default --scheduler-command 'kube-scheduler --kubeconfig $KUBECONFIG --secure-port 0'",
    "deno task cluster bench cluster.yaml --add app.yaml",
    "deno task cluster bench --kubeconfig prod.yaml --without-nodes zone=zone-c --out report",
    "deno task cluster bench cluster.yaml --fewest-nodes --node-shape cpu=16,memory=64Gi",
    "deno task cluster bench record --for 1h --out trace",
  ],
  notes:
    "Exit code 4: a run measured nothing, a scheduler failed, generated pods never got a node, or the answer to a question is not that all fits.",
  async run({ output, kubeconfig, context, for: forMs = 0, ...given }, sources) {
    const isRecord = given.input === "record";
    const stray = [...sources.keys()].find((name) => isRecord ? !recordFlags.includes(name) : name === "for");
    if (stray !== undefined) throw usageError(`--${kebabCase(stray)} is ${isRecord ? "not" : "only"} for bench record`);
    if (!isRecord) return (await import("../bench.ts")).bench(omitUndefined({ ...given, kubeconfig, context }), output);
    return (await import("../bench_record.ts")).benchRecord({ kubeconfig, context, forMs, out: given.out ?? "trace" });
  },
});
