/** Random experiments: a small application, a cluster, and one to three faults or changes. */
import { type Prng, prng } from "../../../base/prng.ts";
import { experimentFormat } from "../../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../../experiments/engine/experiment_file/read.ts";
import type { Experiment } from "../../../experiments/engine/experiment_file/types.ts";
import { pick } from "../../kit/random.ts";

interface Workload {
  /** Such as `deployment/app-0`. */
  readonly reference: string;
  readonly name: string;
  readonly objects: readonly object[];
}

function randomWorkload(random: Prng, name: string): Workload {
  const kind = pick(random, ["Deployment", "Deployment", "Deployment", "StatefulSet", "DaemonSet"]);
  const labels = { app: name };
  const selector = { matchLabels: labels };
  const sometimes = (fields: object) => random.int(2) === 0 ? fields : {};
  const container = {
    name: "server",
    image: "sauropod.dev/echo:1",
    ports: [{ containerPort: 8080 }],
    ...sometimes({ resources: { requests: { cpu: `${1 + random.int(3)}`, memory: "1Gi" } } }),
    ...sometimes({ readinessProbe: { httpGet: { path: "/", port: 8080 }, periodSeconds: 1 + random.int(5) } }),
    ...sometimes({ lifecycle: { preStop: { sleep: { seconds: 1 + random.int(6) } } } }),
  };
  const spread = { maxSkew: 1, topologyKey: "topology.kubernetes.io/zone", whenUnsatisfiable: "ScheduleAnyway" };
  const toleration = { key: "node.kubernetes.io/unreachable", operator: "Exists", effect: "NoExecute" };
  const podSpec = {
    containers: [container],
    ...sometimes({ topologySpreadConstraints: [{ ...spread, labelSelector: selector }] }),
    ...sometimes({ tolerations: [{ ...toleration, tolerationSeconds: 5 + random.int(30) }] }),
  };
  const spec = {
    selector,
    template: { metadata: { labels }, spec: podSpec },
    ...kind !== "DaemonSet" && { replicas: 1 + random.int(4) },
    ...kind === "StatefulSet" && { serviceName: name },
  };
  const metadata = { name };
  const service = { selector: labels, ports: [{ port: 8080 }], ...kind === "StatefulSet" && { clusterIP: "None" } };
  const budget = {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata,
    spec: { maxUnavailable: 1, selector },
  };
  return {
    reference: `${kind.toLowerCase()}/${name}`,
    name,
    objects: [
      { apiVersion: "apps/v1", kind, metadata, spec },
      { apiVersion: "v1", kind: "Service", metadata, spec: service },
      ...kind !== "DaemonSet" && random.int(3) === 0 ? [budget] : [],
    ],
  };
}

/** @param unitSeconds about a third of the time in which a lost node is noticed */
function randomSteps(
  random: Prng,
  { workloads, workers, controlPlanes }: { workloads: readonly Workload[]; workers: number; controlPlanes: number },
  unitSeconds: number,
): (object | string)[] {
  const { reference } = pick(random, workloads);
  const node = pick(random, [`worker-${1 + random.int(workers)}`, `node-of/${reference}`]);
  const lasting = { for: `${unitSeconds * pick(random, [1, 5, 8])}s` };
  const pause = { sleep: `${unitSeconds * (1 + random.int(4))}s` };
  const zone = `zone=zone-${pick(random, ["a", "b", "c"])}`;
  return pick<(object | string)[]>(random, [
    [{ kill: node, ...lasting }, pause],
    [{ kill: node }, { sleep: `${unitSeconds * 8}s` }, "heal", pause],
    [{ partition: node, ...lasting }, pause],
    [{ pause: node, ...lasting }, pause],
    [{ kill: controlPlanes > 1 ? zone : node, ...lasting }, pause],
    [{ kill: controlPlanes > 1 ? `control-plane-${random.int(3)}` : "scheduler", ...lasting }, pause],
    [{ kill: "controller-manager", leader: true }, pause],
    [{ drain: node, timeout: "120s" }, pause, { uncordon: node }],
    [{ restart: reference }, { wait: reference }],
    [...workloads.map((each) => ({ restart: each.reference })), { sleep: "1500ms" }, { kill: node, ...lasting }, pause],
    [{ delete: `pod-of/${reference}` }, pause],
    reference.startsWith("daemonset") ? [pause] : [{ scale: reference, replicas: 1 + random.int(5) }, pause],
  ]);
}

/** Writes the experiment of a seed and its manifests into a directory, and reads it. */
export async function generateExperiment(seed: number, directory: string): Promise<Experiment> {
  const random = prng(seed);
  const workloads = Array.from({ length: 1 + random.int(3) }, (_, i) => randomWorkload(random, `app-${i}`));
  const timers = pick(random, ["upstream", "upstream", "network", "fast"] as const);
  const workers = 3 + random.int(4);
  // With the other timers, the loss of a control plane needs the full simulation.
  const controlPlanes = timers === "upstream" ? pick(random, [1, 3]) : 1;
  const unitSeconds = { upstream: 15, network: 5, fast: 2 }[timers];
  const rounds = Array.from(
    { length: 1 + random.int(2) },
    () => randomSteps(random, { workloads, workers, controlPlanes }, unitSeconds),
  );
  const manifests = workloads.flatMap(({ objects }) => objects).map((each) => JSON.stringify(each)).join("\n---\n");
  const source = JSON.stringify({
    ...experimentFormat,
    seed,
    cluster: { controlPlanes, workers, zones: 3, timers, manifests: [`application-${seed}.yaml`] },
    traffic: workloads.map(({ name }) => ({ service: name, rate: "20rps" })),
    steps: rounds.flat(),
    expect: pick(random, [{ failed: "0%" }, { outage: `${unitSeconds * 6}s` }, { gap: `${unitSeconds * 2}s` }]),
  });
  const file = `${directory}/experiment-${seed}.yaml`;
  await Deno.writeTextFile(`${directory}/application-${seed}.yaml`, manifests);
  await Deno.writeTextFile(file, source);
  return await readExperiment(source, file);
}
