/** The rows of `bench virtual`. Each writes its input, and measures one or two commands. */
import { fileURLToPath } from "node:url";
import { prng } from "../../base/prng.ts";
import type { Cost, Measure } from "./command.ts";
import { dumpLines } from "./dump.ts";
import { type ClusterSize, variedDump } from "./varied_dump.ts";

export interface RowContext {
  readonly measure: Measure;
  /** The absolute path of the application that the row `manifests` surveys. */
  readonly manifests: string;
  /** Writes JSON documents to a file beside the command, and returns its name. */
  write(name: string, ...documents: object[]): Promise<string>;
  /** Writes lines to such a file, and returns its name. */
  writeLines(name: string, lines: readonly string[]): Promise<string>;
}

export interface RowResult extends Cost {
  /** Any further figure of the row, in words. */
  readonly note?: string;
}

export interface Row {
  readonly what: string;
  run(context: RowContext): Promise<RowResult>;
}

const examples = fileURLToPath(new URL("../../examples", import.meta.url));
const format = { apiVersion: "sauropod.dev/v1alpha1", kind: "Experiment" };
const mediumCluster = { nodes: 100, pods: 1_400 };
const largeCluster = { nodes: 1_000, pods: 30_000 };

/** Returns a Deployment and its Service. */
export function application(name: string, replicas: number): object[] {
  const labels = { app: name };
  const container = {
    name: "server",
    image: "sauropod.dev/echo:1",
    ports: [{ containerPort: 8080 }],
    resources: { requests: { cpu: "100m", memory: "128Mi" } },
    readinessProbe: { httpGet: { path: "/healthz", port: 8080 } },
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  return [
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name },
      spec: { replicas, selector: { matchLabels: labels }, template },
    },
    { apiVersion: "v1", kind: "Service", metadata: { name }, spec: { selector: labels, ports: [{ port: 8080 }] } },
  ];
}

async function quietRun({ measure, write }: RowContext, sleep: string): Promise<Cost> {
  const file = await write("quiet.yaml", {
    ...format,
    cluster: { controlPlanes: 3, workers: 6, timers: "upstream", manifests: [`${examples}/hello.yaml`] },
    traffic: [{ service: "hello", rate: "1rps" }],
    steps: [{ sleep }],
  });
  return await measure("chaos", "run", file, "--virtual");
}

/** Each node has 20 pods, in Deployments of 100. */
async function zoneLoss({ measure, write }: RowContext, workers: number): Promise<Cost> {
  const objects = Array.from({ length: workers / 5 }, (_, i) => application(`app-${i}`, 100)).flat();
  const file = await write("zone.yaml", {
    ...format,
    cluster: { workers, zones: 3, timers: "upstream", manifests: [await write("applications.yaml", ...objects)] },
    traffic: [{ service: "app-0", rate: "20rps" }],
    steps: [{ kill: "zone=zone-b", for: "7m" }],
  });
  return await measure("chaos", "run", file, "--virtual");
}

/** Jobs arrive about fifteen times as fast as the nodes can run them. */
async function longQueue({ measure, writeLines }: RowContext, jobs: number): Promise<Cost> {
  const random = prng(1);
  const job = (i: number) => `${2 ** random.int(4)},${1_000 + random.int(15_000)}Mi,${i},${600 + random.int(1_200)}`;
  const lines = Array.from({ length: jobs }, (_, i) => job(i));
  const file = await writeLines("queue.csv", ["cpu,memory,arrival,duration", ...lines]);
  return await measure("bench", file, "--virtual", "--nodes", "10", "--node-shape", "cpu=32,memory=128Gi");
}

/** Each node has 15 pods, in Deployments of ten that each keep their pods on different nodes. */
async function antiAffinity({ measure, write }: RowContext, nodes: number): Promise<Cost> {
  const deployments = Array.from({ length: 1.5 * nodes }, (_, i) => {
    const labels = { app: `app-${i}` };
    const term = { labelSelector: { matchLabels: labels }, topologyKey: "kubernetes.io/hostname" };
    const spec = {
      containers: [{
        name: "server",
        image: "sauropod.dev/echo:1",
        resources: { requests: { cpu: `${100 + i % 5 * 25}m` } },
      }],
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
    };
    return {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: labels.app },
      spec: { replicas: 10, selector: term.labelSelector, template: { metadata: { labels }, spec } },
    };
  });
  const file = await write("deployments.yaml", ...deployments);
  return await measure("bench", file, "--virtual", "--pods", `${15 * nodes}`, "--nodes", `${nodes}`, "--zones", "3");
}

/** About 10,000 pods run at a time, and none has to wait. */
async function randomTrace({ measure, writeLines }: RowContext, pods: number): Promise<Cost> {
  const random = prng(1);
  const gpus = [0, 0, 0, 1, 1, 2, 4, 8];
  const pod = (i: number) =>
    `${1 + random.int(16)},${1 + random.int(64)}Gi,${gpus[random.int(gpus.length)]},${i},${60 + random.int(20_000)}`;
  const lines = Array.from({ length: pods }, (_, i) => pod(i));
  const file = await writeLines("trace.csv", ["cpu,memory,gpu,arrival,duration", ...lines]);
  return await measure("bench", file, "--virtual", "--nodes", "5000", "--node-shape", "cpu=96,memory=384Gi,gpu=8");
}

/** Each node has 30 pods, and the application has one for every two nodes. */
async function addToDump({ measure, write, writeLines }: RowContext, nodes: number): Promise<Cost> {
  const dump = await writeLines("cluster.yaml", dumpLines(nodes));
  return await measure("bench", dump, "--add", await write("app.yaml", ...application("new", nodes / 2)));
}

async function writeVariedDump({ writeLines }: RowContext, size: ClusterSize): Promise<string> {
  return await writeLines("cluster.json", [
    JSON.stringify({ apiVersion: "v1", kind: "List", items: variedDump(size) }),
  ]);
}

function nodeLoss({ measure }: RowContext, dump: string): Promise<Cost> {
  return measure("bench", dump, "--without-nodes", "node-1");
}

/** Surveys a whole cluster, and notes the cost as a multiple of one capacity question about it. */
async function clusterSurvey(context: RowContext, size: ClusterSize): Promise<RowResult> {
  const dump = await writeVariedDump(context, size);
  const one = await nodeLoss(context, dump);
  const whole = await context.measure("chaos", "survey", "--cluster", dump);
  return { ...whole, note: `${(whole.cpuSeconds / one.cpuSeconds).toFixed(1)} times one --without-nodes` };
}

/** Runs at a size and at a tenth of it, and notes the ratio of their costs. */
async function withTenth(run: (size: number) => Promise<Cost>, size: number): Promise<RowResult> {
  const whole = await run(size);
  const tenth = await run(size / 10);
  return { ...whole, note: `${(whole.cpuSeconds / tenth.cpuSeconds).toFixed(1)} times a tenth of it` };
}

export const rows = {
  survey: {
    what: "survey of examples/experiments/shop.yaml",
    run: ({ measure }) => measure("chaos", "survey", "-f", `${examples}/experiments/shop.yaml`),
  },
  deployments: {
    what: "survey of 120 Deployments",
    async run({ measure, write }) {
      const objects = Array.from({ length: 120 }, (_, i) => application(`app-${i}`, 2)).flat();
      return await measure("chaos", "survey", "-f", await write("deployments.yaml", ...objects));
    },
  },
  manifests: {
    what: "survey of --manifests",
    run: ({ measure, manifests }) => measure("chaos", "survey", "-f", manifests),
  },
  "loss-100": {
    what: "--without-nodes on a dump of 100 nodes and 1,400 pods",
    run: async (context) => nodeLoss(context, await writeVariedDump(context, mediumCluster)),
  },
  "survey-100": {
    what: "survey of a dump of 100 nodes and 1,400 pods",
    run: (context) => clusterSurvey(context, mediumCluster),
  },
  "loss-1000": {
    what: "--without-nodes on a dump of 1,000 nodes and 30,000 pods",
    run: async (context) => nodeLoss(context, await writeVariedDump(context, largeCluster)),
  },
  "survey-1000": {
    what: "survey of a dump of 1,000 nodes and 30,000 pods",
    run: (context) => clusterSurvey(context, largeCluster),
  },
  start: {
    what: "a run of 1 s, 3 control planes and 6 workers",
    run: (context) => quietRun(context, "1s"),
  },
  quiet: {
    what: "each further 20 quiet minutes of it",
    async run(context) {
      const short = await quietRun(context, "1s");
      const long = await quietRun(context, "3601s");
      return { cpuSeconds: (long.cpuSeconds - short.cpuSeconds) / 3, peakMb: long.peakMb };
    },
  },
  zone: {
    what: "a zone lost for 7 minutes, 500 nodes and 10,000 pods",
    run: (context) => withTenth((workers) => zoneLoss(context, workers), 500),
  },
  queue: {
    what: "a queue of 100,000 varied jobs on ten nodes",
    run: (context) => withTenth((jobs) => longQueue(context, jobs), 100_000),
  },
  "anti-affinity": {
    what: "15,000 pods with anti-affinity on 1,000 nodes",
    run: (context) => withTenth((nodes) => antiAffinity(context, nodes), 1_000),
  },
  dump: {
    what: "--add to a dump of 1,000 nodes and 30,000 pods",
    run: (context) => withTenth((nodes) => addToDump(context, nodes), 1_000),
  },
  million: {
    what: "a million pods on 5,000 nodes",
    run: (context) => randomTrace(context, 1_000_000),
  },
} as const satisfies Record<string, Row>;

export type RowName = keyof typeof rows;
