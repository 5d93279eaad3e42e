/** The rows of `bench virtual`. Each writes its input, and measures one or two commands. */
import { fileURLToPath } from "node:url";
import type { Cost, Measure } from "./command.ts";

export interface RowContext {
  readonly measure: Measure;
  /** Writes JSON documents to a file beside the command, and returns its name. */
  write(name: string, ...documents: object[]): Promise<string>;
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

export const rows = {
  survey: {
    what: "survey of examples/experiments/shop.yaml",
    run: ({ measure }) => measure("chaos", "survey", "-f", `${examples}/experiments/shop.yaml`),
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
    async run(context) {
      const whole = await zoneLoss(context, 500);
      const tenth = await zoneLoss(context, 50);
      return { ...whole, note: `${(whole.cpuSeconds / tenth.cpuSeconds).toFixed(1)} times a tenth of it` };
    },
  },
} as const satisfies Record<string, Row>;

export type RowName = keyof typeof rows;
