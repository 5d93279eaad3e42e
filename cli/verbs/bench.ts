import { omitUndefined } from "../../base/objects.ts";
import { kebabCase, parseDurationMs, parseIntegerBetween } from "../../base/values/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { parseColumnMapping } from "../../experiments/bench/input/columns.ts";
import {
  ascending,
  parseAmounts,
  parseFactor,
  parseLifetime,
  parseLoadFactors,
  parseRate,
  parseRates,
} from "../../experiments/bench/input/flag_values.ts";
import { formatNames } from "../../experiments/bench/input/formats/mod.ts";
import * as limits from "../../experiments/bench/limits.ts";
import { maxNodes } from "../../experiments/input/limits.ts";
import { parsePolicy, policyChoices, queueNames } from "../../experiments/bench/policy_names.ts";
import { acceptFlag } from "../accept_flag.ts";
import {
  duration,
  names,
  outputFlag,
  parseObjectName,
  parseWholeNumber,
  path,
  positiveIntegerParser,
} from "../flags.ts";
import { manifestFlagNames, manifestFlags, releaseFlags } from "../manifest_flags.ts";
import { cleanUpFlag, subjectFlag } from "../subject_flag.ts";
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
const objectNameList = repeatable((text: string) => [parseObjectName(text)]);
const nodeCountList = (text: string, before: readonly number[] = []): readonly number[] =>
  ascending([...before, ...text.split(",").map((each) => positiveIntegerParser(maxNodes)(each.trim()))]);
const recordFlags = ["kubeconfig", "context", "for", "out"];

export const bench = defineVerb({
  name: "bench",
  summary:
    "measure a scheduler's latency and placements on your own workload, or ask what fits in your cluster; `bench record` writes a cluster's trace and dump",
  takes: {
    input: {
      help: "a cluster's dump, manifests with pods, a trace, a scheduler_perf file, or the word record",
      optional: true,
      parse: path,
      suggests: ["record"],
    },
  },
  flags: {
    subject: subjectFlag,
    cleanUp: cleanUpFlag,
    virtual: { help: "simulate the scheduler on a virtual clock, instead of starting a cluster" },
    add: {
      value: "<path>",
      help: "ask whether these manifests or this chart fit into the cluster, and which pods they preempt; repeatable",
      parse: pathList,
    },
    ...manifestFlags,
    namespace: {
      ...manifestFlags.namespace,
      help:
        "the namespace of generated pods and a trace's pods, of a chart's release, and of the objects that name none",
      defaultText: "default; for generated pods and traces, bench",
    },
    setString: { ...manifestFlags.set, help: "a value for the chart that stays a string, as for helm; repeatable" },
    ...releaseFlags,
    withoutNodes: {
      value: "<selector>",
      help:
        "ask what no longer fits without the nodes that have these labels (zone=zone-c, pool=spot) or names; repeatable",
      parse: textList,
    },
    fewestNodes: { help: "ask how many nodes of each pool the pods need, if all of them are placed anew" },
    policy: {
      value: "<name>",
      help: `where pods go: ${policyChoices}. When jobs start: ${
        queueNames.join(", ")
      }, or a .ts file of your own. Give several to compare them`,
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
    schedulerFile: {
      value: "<file>",
      help:
        "a file that installs and starts a scheduler, such as kube-scheduler, Volcano or Kueue; its commands run as you; repeatable",
      parse: pathList,
    },
    schedulerName: {
      value: "<name>",
      help:
        "the schedulerName that the pods get, for a command or a configuration's profile; give one for all, or one for each",
      parse: objectNameList,
    },
    repeat: {
      value: "<n>",
      help: "how many runs each scheduler gets; each run has the next seed",
      parse: positiveIntegerParser(limits.maxRuns),
      defaultText: "1",
    },
    seed: {
      value: "<n>",
      help: "the seed that decides arrivals, lifetimes and the choice among equal nodes",
      parse: (text: string) => parseIntegerBetween(text, 0, 2 ** 32),
      defaultText: "1",
    },
    pods: {
      value: "<n>",
      help: "how many pods to generate, or how many jobs to take from the start of a trace",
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
      help: "how many pods arrive each second, or max; it replaces the arrival times of a trace",
      parse: parseRate,
      defaultText: "100",
    },
    rates: {
      value: "<list>",
      help: "measure the latency at each of these rates, such as 50,100,200",
      parse: parseRates,
    },
    nodeCounts: {
      value: "<list>",
      help: "measure the latency on each of these numbers of nodes, such as 100,1000",
      parse: nodeCountList,
    },
    slo: {
      value: "<duration>",
      help: "search for the highest rate at which the p99 of the latency stays within this time, such as 100ms",
      parse: (text: string) => parseDurationMs(text, "ms"),
    },
    against: {
      value: "<peer>",
      help: "also run the pods on etcd, kube-apiserver and kube-scheduler from the PATH",
      choices: ["kubernetes"],
    },
    arrivals: {
      value: "<kind>",
      help: "whether the pods of --rate arrive evenly or at random times",
      choices: ["steady", "poisson"],
    },
    lifetime: {
      value: "<duration>",
      help: "how long each pod runs, such as 30s, the range 10s-5m, or exp:30s for an exponential distribution",
      parse: parseLifetime,
      defaultText: "for ever",
    },
    nodes: {
      value: "<n>",
      help: "how many nodes to generate, or to take from a file",
      parse: positiveIntegerParser(maxNodes),
      defaultText: "100",
    },
    nodeShape: {
      value: "<resources>",
      help:
        "resources of a generated node, or of each worker with --fewest-nodes, such as cpu=64,memory=256Gi,gpu=8,pods=250",
      parse: (text: string) => parseAmounts(text, "node"),
      defaultText: "cpu=4,memory=32Gi",
    },
    zones: {
      value: "<n>",
      help: "over how many zones the generated nodes are spread",
      parse: positiveIntegerParser(26),
    },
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
    speed: {
      value: "<factor>",
      help: "divide all times of a trace by this factor, its durations too, which leaves its load the same",
      parse: parseFactor,
    },
    loadFactor: {
      value: "<factor>",
      help:
        "multiply the load of a trace by this factor: its jobs arrive faster, and run as long as before; several, such as 0.5,1,1.5, give a curve",
      parse: parseLoadFactors,
    },
    splitJobs: { help: "make a gang of each job of your own table that is larger than any node" },
    inflate: {
      value: "<factor>",
      help: "shuffle and copy the pods until they request this many times the cluster's GPUs; no pod ends",
      parse: parseFactor,
    },
    only: { value: "<names>", help: "run only these test cases or workloads of a scheduler_perf file", parse: names },
    labels: {
      value: "<names>",
      help: "run only the scheduler_perf workloads that have these labels; -NAME excludes a label",
      parse: names,
    },
    warmUp: {
      value: "<n>",
      help: "how many pods to schedule before the measurement begins",
      parse: parseWholeNumber,
      max: limits.maxLivePods,
      defaultText: "until the CPU time for a pod stops falling",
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
      defaultText: "bench record uses kubectl's",
    },
    context: { value: "<name>", help: "the context to read, from --kubeconfig or else from kubectl's files" },
    for: {
      value: "<duration>",
      help: "how long to watch the cluster, after listing the pods that exist",
      parse: duration,
    },
    out: {
      value: "<directory>",
      help: "write the report as HTML, JSON, JUnit and CSV, or the recorded trace",
      parse: path,
    },
    accept: acceptFlag,
    output: outputFlag,
  },
  reports: { except: "record" },
  flagGroups: {
    "Common": ["subject", "virtual", "policy", "nodes", "nodeShape", "repeat", "seed", "accept", "out", "output"],
    "Latency": ["rates", "nodeCounts", "slo", "against"],
    "Questions about your cluster": ["add", "withoutNodes", "fewestNodes", "kubeconfig", "context"],
    "Charts and manifests": [...manifestFlagNames, "setString", "releaseName", "resetValues"],
    "Generated pods": ["pods", "requests", "rate", "arrivals", "lifetime"],
    "A trace or another file as input": [
      "nodesFile",
      "format",
      "columns",
      "header",
      "skipBadRows",
      "splitJobs",
      "loadFactor",
      "speed",
      "inflate",
      "only",
      "labels",
    ],
    "Your own scheduler": ["schedulerConfig", "schedulerCommand", "schedulerFile", "schedulerName"],
    "The cluster": ["cleanUp", "zones", "kubernetesVersion", "controlPlanes", "allInOne", "warmUp"],
    "bench record": ["for"],
  },
  examples: [
    "deno task cluster bench",
    "deno task cluster bench --rates 50,100,200,400 --against kubernetes --out report",
    "deno task cluster bench --policy default --scheduler-file examples/schedulers/kube-scheduler.yaml --slo 100ms",
    "deno task cluster bench pods.csv --nodes-file nodes.csv --virtual --policy default,best-fit --repeat 5 --out report",
    "deno task cluster bench sacct.txt --nodes 8 --node-shape cpu=32,memory=128Gi --virtual --policy fcfs,easy",
    "deno task cluster bench --policy default --scheduler-command 'kube-scheduler --kubeconfig $KUBECONFIG --secure-port 0 --kube-api-qps 5000 --kube-api-burst 5000'",
    "deno task cluster bench cluster.yaml --add app.yaml",
    "deno task cluster bench --kubeconfig prod.yaml --without-nodes zone=zone-c --out report",
    "deno task cluster bench cluster.yaml --fewest-nodes --node-shape cpu=16,memory=64Gi",
    "deno task cluster bench record --for 1h --out trace",
  ],
  notes:
    "Exit code 4: a run measured nothing, a scheduler failed, generated pods never got a node, no rate met --slo, a doubt was not accepted, or the answer to a question is not that all fits.",
  async run({ output, kubeconfig, context, for: forMs = 0, subject, cleanUp, ...given }, sources) {
    const isRecord = given.input === "record";
    const stray = [...sources.keys()].find((name) => isRecord ? !recordFlags.includes(name) : name === "for");
    if (stray !== undefined) throw usageError(`--${kebabCase(stray)} is ${isRecord ? "not" : "only"} for bench record`);
    if (!isRecord) {
      return (await import("../bench.ts")).bench(
        omitUndefined({
          ...given,
          kubeconfig,
          context,
          cleanUp,
          subject: sources.has("subject") ? subject : undefined,
        }),
        output,
      );
    }
    return (await import("../bench_record.ts")).benchRecord({ kubeconfig, context, forMs, out: given.out ?? "trace" });
  },
});
