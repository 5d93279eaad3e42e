/** Writes the experiment that repeats a finding. */
import { stringify } from "yaml";
import { claimRejections, rejections } from "../../scheduler/core/reasons.ts";
import { experimentFormat } from "../engine/experiment_file/fields.ts";
import { isCommonPath } from "../input/placeholders.ts";
import { withoutNames } from "../model/message_kinds.ts";
import { nameOf } from "../objects/objects.ts";
import { type Case, trafficOf } from "./findings.ts";
import type { Fields, Workload } from "./input/application.ts";
import type { SurveyInput } from "./input/input.ts";
import { isBarePod } from "./input/workloads.ts";
import { followsRecovery, installation, isOutage, lossSteps, nodeTarget, targetOf } from "./losses.ts";
import { movingSteps } from "./runs/installation.ts";

export interface ExperimentFile {
  readonly name: string;
  readonly text: string;
  /** Whether it needs `--virtual`, because it begins with a dump or has modelled clients. */
  readonly isVirtual: boolean;
  /** It is present if the experiment is known to pass in spite of the finding. */
  readonly whyNotShown?: string;
}

/** The messages of the obstacles that a cluster loses when an experiment restores it from a dump. */
const unrestoredObstacles = [
  ['serviceaccount "" not found', "a run creates the missing ServiceAccount"],
  [claimRejections.missing(""), "a run creates the deleted claim again"],
  [claimRejections.deleted(""), "a run creates the deleted claim again"],
  [rejections.volumeCount, "the nodes of a run take any number of volumes"],
] as const;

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
  const { weakness: { blamed, cause, damage, workload }, loss } = found;
  // A run has no controller for the pods of an operator or a Job, and so cannot follow them.
  const workloads = workload?.object.spec === undefined ? [] : [workload];
  // A run needs something to measure, also for a finding that concerns no workload.
  const anyWorkload = input.isRunning ? undefined : input.application.workloads.find(({ replicas }) => replicas !== 0);
  const { traffic, expect } = measurementOf(found, input, workloads[0] ?? anyWorkload);
  const scalings = workloads.filter(({ object }) => input.rescaled.has(nameOf(object)))
    .flatMap(({ object, replicas }) => [{ scale: nameOf(object), replicas }, { wait: nameOf(object) }]);
  const isBare = workload !== undefined && isBarePod(workload) && damage?.evidence !== undefined;
  const steps = isBare
    ? [{ drain: `node-of/${workload.name}`, timeout: "2m" }]
    : damage?.kind === "not started" && damage.workload.disks.length > 0
    ? [...movingSteps(workloads), { wait: nameOf(damage.workload.object), timeout: "1m" }]
    : lossSteps(
      workloads.length === 0 && loss.kind === "scale" ? installation : loss,
      followingTarget(found, input),
      workloads,
    );
  const place = workloads.length === 0 ? undefined : placeOf(found, input);
  const placed = workloads.flatMap((each) => [each, ...each.standbys]).filter(({ object }) =>
    object.spec !== undefined
  );
  const fields = {
    ...experimentFormat,
    cluster: {
      ...input.clusterFields,
      ...place !== undefined && { place: Object.fromEntries(placed.map(({ object }) => [nameOf(object), place])) },
    },
    traffic: isBare ? [] : traffic,
    steps: [...scalings, ...steps],
    seed,
    ...expect !== undefined && !isBare && { expect },
  };
  const fails = expect !== undefined || isBare || damage?.kind === "stuck" || damage?.kind === "not evicted";
  const whyNotShown = fails || loss.kind === "webhook" ? whyUnrestored(found, input) : "no figure of a run measures it";
  const outcome = whyNotShown !== undefined
    ? `This file cannot show this finding, because ${whyNotShown}.`
    : loss.kind === "webhook"
    ? "With real containers, this file fails until that is mended."
    : input.isRunning
    ? "This file may end differently, because it makes pods from templates, counts budgets anew and runs no operator."
    : place !== undefined && loss.kind !== "upgrade"
    ? "This file cordons the other nodes while the pods start, so it fails unless a required rule keeps them apart."
    : "This file fails until that and every other finding of the same loss are mended.";
  return {
    text: `# ${blamed.name}: ${cause}. ${outcome}`.replaceAll("\n", " ") + "\n" + stringify(fields),
    isVirtual: input.hasRealNodes || traffic.some((each) => "via" in each),
    ...whyNotShown !== undefined && { whyNotShown },
  };
}

function whyUnrestored({ weakness: { damage } }: Case, { hasRealNodes }: SurveyInput): string | undefined {
  const isAwaited = damage?.kind === "not evicted" && damage.refusal.reason === "awaits replacement";
  const obstacle = damage?.kind === "short" ? damage.obstacle : isAwaited ? damage.evidence.obstacle : null;
  const text = withoutNames(obstacle?.text ?? "");
  return hasRealNodes ? unrestoredObstacles.find(([phrase]) => text.includes(phrase))?.[1] : undefined;
}

/** A live cluster places its pods anew, so the target follows the workload. */
function followingTarget({ weakness: { workload, damage }, loss }: Case, { isRunning }: SurveyInput): string {
  const followed = damage?.evidence?.preemptedBy ?? workload;
  const follows = followed?.object.spec !== undefined && !isRunning && !loss.isWorstPlacement &&
    loss.kind !== "control-plane";
  return follows ? `${loss.kind === "zone" ? "zone" : "node"}-of/${nameOf(followed.object)}` : targetOf(loss);
}

/** Returns where the workload must start, if the finding depends on that. */
function placeOf({ weakness, loss }: Case, { isRunning }: SurveyInput): string | undefined {
  if (loss.isWorstPlacement) return targetOf(loss);
  if (isRunning) return undefined;
  if (loss.kind === "upgrade") return loss.waves?.[0]?.map(nodeTarget).join(",");
  const { damage, workload } = weakness;
  const hasSeveral = (workload?.replicas ?? 0) + (workload?.standbys.length ?? 0) > 1;
  const isTogether = damage?.kind === "down" && hasSeveral && damage.evidence.spared === 0 && followsRecovery(loss);
  return isTogether ? targetOf(loss) : undefined;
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
  const { damage, blamed } = weakness;
  const name = trafficOf(weakness) || blamed.name;
  const service = (weakness.workload?.services ?? application.services).find((each) => each.name === name);
  const requests = service === undefined ? [] : [{ ...withoutPrivatePath(service.traffic), rate: "100rps" }];
  const noFailure = { failed: "0%" };
  const samples = (expect?: Fields, ready?: number) =>
    workload === undefined
      ? { traffic: requests }
      : { traffic: [{ workload: nameOf(workload.object), ...ready && { ready } }], ...expect && { expect } };
  if (
    damage?.kind === "no local endpoints" ||
    damage?.kind === "failed requests" && damage.failure === "no local endpoints"
  ) {
    const { internalTrafficPolicy, type } = service?.object.spec ?? {};
    const via = internalTrafficPolicy === "Local" ? "nodes" : type === "LoadBalancer" ? "load-balancer" : undefined;
    return via === undefined
      ? { traffic: requests }
      : { traffic: requests.map((each) => ({ ...each, via })), expect: noFailure };
  }
  switch (damage?.kind) {
    case "no endpoints":
    case "no ready endpoints":
    case "no port":
    case "endpoints lost":
      return {
        traffic: [{ service: blamed.object.metadata?.name, namespace: blamed.namespace, protocol: "tcp" }],
        expect: noFailure,
      };
    case "failed requests":
      // A sound Service drops a lost pod when its node is NotReady, which takes Kubernetes about a minute.
      return { traffic: requests, expect: isOutage(loss) ? { outage: "2m" } : noFailure };
    case "down":
      return (outage?.gapMs ?? 0) > 1_500 && service?.port.protocol !== "UDP"
        ? { traffic: requests, expect: { gap: "1500ms" } }
        : samples(noFailure, 1);
    case "too few":
      return samples(noFailure, damage.needs);
    case "several evicted":
    case "fills zone":
      return samples(noFailure, damage.evidence.lowest + 1);
    case "short":
      // Any workload is below its size until a lost node's pods are evicted, which takes about six minutes.
      return samples({ outage: "10m" }, damage.evidence.before);
    case "not started":
    case "displaced":
      return samples(noFailure);
    case "not evicted":
      return damage.evidence.before === workload?.replicas ? samples() : { traffic: [] };
    default:
      return samples();
  }
}
