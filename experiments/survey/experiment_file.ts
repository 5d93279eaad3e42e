/** Writes the experiment that repeats a finding. */
import { stringify } from "yaml";
import { isCommonPath } from "../engine/common/placeholders.ts";
import { experimentFormat } from "../engine/file/fields.ts";
import { type Fields, standbysOf, type Workload } from "./application.ts";
import { movingSteps } from "./diagnose/start.ts";
import { type Case, partialCauses } from "./findings.ts";
import type { SurveyInput } from "./input.ts";
import { lossSteps, nodeTarget, targetOf } from "./losses.ts";

export interface ExperimentFile {
  readonly name: string;
  readonly text: string;
  /** Whether it needs `--virtual`, because it begins with a dump or has modelled clients. */
  readonly isVirtual: boolean;
}

/** Returns the name of a finding's files, and adds it to those that are taken. */
export function newFileName(
  { object, cause }: { readonly object: string; readonly cause: string },
  taken: Set<string>,
): string {
  const stem = `${object.slice(0, 180)} ${cause}`.toLowerCase().replace(/[^a-z\d.]+/g, "-");
  let name = `${stem}.yaml`;
  for (let number = 2; taken.has(name); number++) name = `${stem}-${number}.yaml`;
  taken.add(name);
  return name;
}

export function experimentFileOf(found: Case, input: SurveyInput, seed: number): Omit<ExperimentFile, "name"> {
  const { weakness, loss } = found;
  const workloads = input.application.workloads.filter(({ name }) => name === weakness.workload);
  // A run needs something to measure, also for a finding that concerns no workload.
  const anyWorkload = input.isRunning ? undefined : input.application.workloads.find(({ replicas }) => replicas !== 0);
  const { traffic, expect } = measurementOf(found, input, workloads[0] ?? anyWorkload);
  const scalings = workloads.filter(({ name }) => input.rescaled.has(name))
    .flatMap(({ name, replicas }) => [{ scale: name, replicas }, { wait: name }]);
  const [blocked] = weakness.blockedNodes ?? [];
  const steps = blocked !== undefined
    ? [{ drain: input.isRunning ? nodeTarget(blocked) : `node-of/${weakness.object}`, timeout: "2m" }]
    : loss.kind === "installation" && weakness.cause === "volume blocks"
    ? [...movingSteps(workloads), { wait: weakness.workload, timeout: "1m" }]
    : lossSteps(loss, followingTarget(found, input), workloads);
  const place = placeOf(found, input);
  const placed = workloads.flatMap((each) => [each, ...standbysOf(each, input.application.services)]);
  const fields = {
    ...experimentFormat,
    cluster: {
      ...input.clusterFields,
      ...place !== undefined && { place: Object.fromEntries(placed.map(({ name }) => [name, place])) },
    },
    traffic: blocked === undefined ? traffic : [],
    steps: [...scalings, ...steps],
    seed,
    ...expect !== undefined && { expect },
  };
  const fails = expect !== undefined || blocked !== undefined || weakness.cause === "volume blocks" ||
    loss.kind !== "installation" && weakness.cause !== "grace period too short";
  const outcome = loss.kind === "webhook"
    ? "With real containers, this file fails until that is mended."
    : place !== undefined && loss.kind !== "upgrade"
    ? "This file cordons the other nodes while the pods start, so it fails unless a required rule keeps them apart."
    : fails
    ? "This file fails until that is mended."
    : "This file only installs the application and runs its steps, because no figure of a run shows this finding.";
  return {
    text: `# ${weakness.object}: ${weakness.cause}. ${outcome}`.replaceAll("\n", " ") + "\n" + stringify(fields),
    isVirtual: input.hasRealNodes || traffic.some((each) => "via" in each),
  };
}

/** A live cluster places its pods anew, so the target follows the workload. */
function followingTarget({ weakness: { workload }, loss }: Case, { isRunning }: SurveyInput): string {
  const follows = workload !== "" && !isRunning && !loss.isWorstPlacement && loss.kind !== "control-plane";
  return follows ? `${loss.kind === "zone" ? "zone" : "node"}-of/${workload}` : targetOf(loss);
}

/** Returns where the workload must start, if the finding depends on that. */
function placeOf({ weakness, loss }: Case, { isRunning }: SurveyInput): string | undefined {
  if (loss.isWorstPlacement) return targetOf(loss);
  if (isRunning) return undefined;
  if (loss.kind === "upgrade") return loss.waves?.[0]?.map(nodeTarget).join(",");
  return weakness.cause === "replicas on one node" || weakness.cause === "replicas in one zone"
    ? targetOf(loss)
    : undefined;
}

/** A probe's path may hold a token, and another path may not be served, so such traffic only connects. */
function withoutPrivatePath(traffic: Fields): Fields {
  const { path, ...others } = traffic;
  return typeof path !== "string" || isCommonPath(path) ? traffic : { ...others, protocol: "tcp" };
}

/** Returns the traffic and the expectation that the weakness breaks, and that a sound application meets. */
function measurementOf(
  { weakness, loss, outage }: Case,
  { application }: SurveyInput,
  workload: Workload | undefined,
): { readonly traffic: readonly Fields[]; readonly expect?: Fields } {
  const { cause, needs, object } = weakness;
  const isLoss = loss.kind === "node" || loss.kind === "zone";
  const service = application.services.find(({ name }) => name === (weakness.traffic || object));
  const requests = service === undefined ? [] : [{ ...withoutPrivatePath(service.traffic), rate: "100rps" }];
  const samples = workload === undefined
    ? []
    : [{ workload: workload.name, ...needs !== undefined && { ready: needs } }];
  if (cause === "local traffic policy") {
    const { internalTrafficPolicy, type } = service?.object.spec ?? {};
    const via = internalTrafficPolicy === "Local" ? "nodes" : type === "LoadBalancer" ? "load-balancer" : undefined;
    return via === undefined
      ? { traffic: requests }
      : { traffic: requests.map((each) => ({ ...each, via })), expect: { failed: "0%" } };
  }
  if (cause === "selector matches nothing" || cause === "port matches nothing") {
    const [, ...path] = object.split("/");
    return {
      traffic: [{ service: path.at(-1), namespace: weakness.namespace, protocol: "tcp" }],
      expect: { failed: "0%" },
    };
  }
  // A sound Service drops a lost pod when its node is NotReady, which takes Kubernetes about a minute.
  if (partialCauses.includes(cause) && requests.length > 0) {
    return { traffic: requests, expect: isLoss ? { outage: "2m" } : { failed: "0%" } };
  }
  if (needs === 1 && (outage?.gapMs ?? 0) > 1_500 && service?.port.protocol !== "UDP") {
    return { traffic: requests, expect: { gap: "1500ms" } };
  }
  if (needs === undefined) {
    const failsToStart = weakness.severity === "error" &&
      /^(slow start|probe port matches nothing)$/.test(cause);
    return { traffic: samples, ...failsToStart && { expect: { failed: "0%" } } };
  }
  // Any workload is below its size until a lost node's pods are evicted, which takes about six minutes.
  const isRecovery = /^(spread blocks|no room|never replaced|quota blocks|volume blocks)$/.test(cause);
  return { traffic: samples, expect: isRecovery ? { outage: "10m" } : { failed: "0%" } };
}
