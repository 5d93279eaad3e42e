import { parseAllDocuments } from "yaml";
import { must } from "../../../base/assert.ts";
import { experimentFormat } from "../../../experiments/engine/experiment_file/fields.ts";
import { defaultCluster, readExperiment } from "../../../experiments/engine/experiment_file/read.ts";
import { prepareCluster } from "../../../experiments/engine/plan/prepare.ts";
import { readObjects } from "../../../experiments/input/mod.ts";
import { plainCluster } from "../../../experiments/survey/of_files.ts";
import { programFile } from "../../../platform/program/mod.ts";
import type { Job } from "./job.ts";
import type { Scenario } from "./scenario.ts";

const application = programFile("examples/demo/app.yaml");
const web = { service: "web", rate: "20rps" };
const ready = [{ wait: "deployment/api" }, { wait: "deployment/web" }];

/** The traffic and the steps of each scenario, as an experiment file has them. */
const experiments = {
  /** It reaches most parts of the cluster in little time. */
  faults: {
    traffic: [web, { api: "5rps" }],
    steps: [
      ...ready,
      { restart: "deployment/web" },
      { wait: "deployment/web" },
      { kill: "leader", for: "10s" },
      { drain: "worker-2" },
      { partition: "zone-of/deployment/web", for: "60s" },
      { sleep: "10s" },
    ],
  },
  "lost-node": { traffic: [web], steps: [...ready, { kill: "worker-1" }, { sleep: "6m" }] },
  hour: { traffic: [web], steps: [...ready, ...Array.from({ length: 4 }, () => ({ sleep: "15m" }))] },
};

export const jobNames = ["faults", "survey", "lost-node", "hour"] as const;

export async function readJob(name: typeof jobNames[number], size: { seed: number; workers: number }): Promise<Job> {
  if (name !== "survey") return await readScenario(name, size);
  const cluster = await plainCluster({ controlPlanes: 3, workers: size.workers, zones: 3, timers: "upstream" });
  // With one replica, the survey has findings and remedies to try.
  const documents = parseAllDocuments(await Deno.readTextFile(application));
  documents.find((each) => each.hasIn(["spec", "replicas"]))?.setIn(["spec", "replicas"], 1);
  const manifests = documents.join("");
  return JSON.parse(JSON.stringify({ seed: size.seed, manifests, cluster }));
}

/** Returns the demo's application on three control planes in three zones, with Kubernetes's own timers. */
export async function readScenario(name: keyof typeof experiments, { seed = 1, workers = 3 } = {}): Promise<Scenario> {
  const file = await readExperiment(JSON.stringify({ ...experimentFormat, ...experiments[name] }), name);
  const { traffic, steps, containers } = must(file.variants[0], "a file has a variant");
  const cluster = await defaultCluster();
  const { request, objects } = prepareCluster({
    ...cluster,
    ...await readObjects([{ path: application }]),
    request: { ...cluster.request, controlPlanes: 3, workers, zones: 3, timers: "upstream" },
  }, { isVirtual: true });
  return JSON.parse(JSON.stringify({ seed, request, objects, traffic, steps, containers }));
}
