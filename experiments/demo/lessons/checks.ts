/** Judges a task by what the cluster does. Each function returns what is still missing, or null. */
import type { Statement } from "../../../addons/dashboard/core/account.ts";
import type { Deployment, Pod } from "../../../api/gen/types.ts";
import { isPodReady, isPodTerminal } from "../../../api/pods.ts";
import type { ObjectName } from "../../engine/experiment_file/types.ts";
import type { ClusterView } from "../../engine/observers/cluster_view.ts";
import type { Model } from "../images/types.ts";
import type { AnswersCheck, ReadyCheck } from "./types.ts";

export interface CheckDeps {
  readonly view: ClusterView;
  readonly model: Model;
}

/** A container that crashes may be ready for a moment, so the state of a workload must last this long. */
export const taskHoldMs = 3_000;
const requestTimeoutMs = 1_000;

export function missing(sentence: Statement["sentence"], ...values: Statement["values"]): Statement {
  return { sentence, values, tone: "warn" };
}

function nameOf({ resource, name }: ObjectName): string {
  return `${resource.slice(0, -1)}/${name}`;
}

function livePodsOf(workload: ObjectName, view: ClusterView): Readonly<Pod>[] {
  return view.podsOf(workload).filter((pod) => !isPodTerminal(pod) && !pod.metadata?.deletionTimestamp);
}

function hasUnmodelledPod(workload: ObjectName, { view, model }: CheckDeps): boolean {
  return livePodsOf(workload, view).some((pod) => model.notModelled(pod).length > 0);
}

/** Returns the check of a tour's `wait`. It accepts a workload that was not modelled before the reader changed it. */
export function checkOfWait(check: ReadyCheck, deps: CheckDeps): () => Statement | null {
  const first = deps.view.get(check.ready)?.metadata;
  let needsModel = true;
  return () => {
    const { uid, generation } = deps.view.get(check.ready)?.metadata ?? {};
    if (uid === first?.uid && generation === first?.generation && hasUnmodelledPod(check.ready, deps)) {
      needsModel = false;
    }
    return checkReady(check, deps, { needsModel });
  };
}

export function checkReady(
  { ready: workload, replicas = 1, all = true, probed = false, zones = 1 }: ReadyCheck,
  { view, model }: CheckDeps,
  { needsModel = true } = {},
): Statement | null {
  const name = nameOf(workload);
  // The cast is safe, because other kinds have these fields with the same meaning, or lack them.
  const object = view.get(workload) as Deployment | undefined;
  if (object === undefined) return missing("needsObject", name);
  const pods = livePodsOf(workload, view);
  if (needsModel && hasUnmodelledPod(workload, { view, model })) return missing("needsModel", name);
  const readyPods = pods.filter((pod) => isPodReady(pod) && !view.isStopped(pod.spec?.nodeName ?? ""));
  const ready = readyPods.length;
  const needed = Math.max(1, replicas, all ? view.replicasOf(workload) : 0);
  if (ready < needed) return missing("needsPods", name, ready, needed);
  const occupied = new Set(readyPods.map(({ spec }) => view.zoneOf(spec?.nodeName ?? ""))).size;
  if (occupied < zones) return missing("needsZones", name, occupied, zones);
  const hasProbe = ({ spec }: Readonly<Pod>) => spec?.containers.some(({ readinessProbe }) => readinessProbe);
  if (probed && !readyPods.every(hasProbe)) return missing("needsProbe", name);
  if (!all) return null;
  const isOutdated = workload.resource === "deployments" &&
    (object.status?.observedGeneration !== object.metadata?.generation || object.status?.updatedReplicas !== ready);
  return ready < pods.length || isOutdated ? missing("needsRollout", name) : null;
}

export async function checkAnswers(check: AnswersCheck, deps: CheckDeps): Promise<Statement | null> {
  const { answers: workload, service, port, path = "/", contains = "" } = check;
  const { view, model } = deps;
  const unready = checkReady({ ready: workload }, deps);
  if (unready !== null) return unready;
  const pods = livePodsOf(workload, view);
  let hosts = pods.map(({ status }) => status?.podIP ?? "");
  if (service !== undefined) {
    const key = `${workload.namespace}/${service}`;
    const { spec } = view.services.get(key) ?? {};
    if (spec === undefined) return missing("needsObject", `service/${service}`);
    const listed = view.endpointsOf(key).filter(({ conditions }) => conditions?.ready !== false)
      .flatMap(({ addresses }) => addresses);
    if (listed.length === 0) return missing("needsEndpoints", service);
    if (!listed.every((ip) => hosts.includes(ip))) return missing("needsOwnPods", service, nameOf(workload));
    hosts = listed.map((ip) => spec.clusterIP === "None" ? ip : spec.clusterIP ?? "");
  }
  const target = `${service ?? workload.name}:${port}`;
  for (const host of hosts) {
    const result = await model.request(host, port, { path, timeoutMs: requestTimeoutMs });
    if ("failure" in result) {
      return result.failure === "notModelled" ? missing("needsModel", target) : missing("needsResponse", target);
    }
    if (result.status >= 400) return missing("needsSuccess", target, result.status);
    if (!result.body.includes(contains)) return missing("needsContent", target, contains);
  }
  return null;
}
