import type { Pod } from "../gen/types.ts";
import { asRecord, getPath, items, type Json, numberOrZero, text } from "../json_value.ts";
import type { KubeObject } from "../meta.ts";
import { pods } from "../resources.ts";
import { podRules } from "../rules/pod.ts";
import { type Cell, columns, type Printer, type RowCondition } from "../table/columns.ts";
import { formatAge, humanDuration } from "../table/duration.ts";
import { template } from "./examples.ts";
import { podWarnings } from "../warnings/pod.ts";
import { podStatusWarnings } from "../warnings/status.ts";
import { defineKind } from "./kind.ts";

/** The Pod kind. Its defaulting and validation start in `api/rules/pod.ts`. */
export const pod = defineKind<Pod>(pods, {
  example: { spec: template.spec },
  warnings: podWarnings,
  statusWarnings: podStatusWarnings,
  rules: podRules,
  printer: podPrinter(true),
  printerOf: (features) => podPrinter(features.has("podTablePrefersFailure")),
  fields: podFields,
  returnsDeleted: true,
});

function podPrinter(prefersFailure: boolean): Printer {
  return {
    columns: columns(
      "Name",
      "Ready",
      "Status",
      "Restarts",
      "Age",
      "IP*",
      "Node*",
      "Nominated Node*",
      "Readiness Gates*",
    ),
    cells: (pod, now) => cells(pod, podSummary(pod, prefersFailure), now),
    conditions,
  };
}

function podFields(pod: KubeObject): Record<string, string> {
  const spec = asRecord(getPath(pod, "spec"));
  const status = asRecord(getPath(pod, "status"));
  return {
    "spec.nodeName": text(spec["nodeName"]),
    "spec.restartPolicy": text(spec["restartPolicy"]),
    "spec.schedulerName": text(spec["schedulerName"]),
    "spec.serviceAccountName": text(spec["serviceAccountName"]),
    "spec.hostNetwork": String(spec["hostNetwork"] === true),
    "status.phase": text(status["phase"]),
    "status.podIP": text(status["podIP"]) || text(asRecord(items(status["podIPs"])[0])["ip"]),
    "status.nominatedNodeName": text(status["nominatedNodeName"]),
  };
}

function cells(pod: Json, summary: PodSummary, now: number): Cell[] {
  const spec = asRecord(pod["spec"]);
  const metadata = asRecord(pod["metadata"]);
  const restartable = items(spec["initContainers"]).filter((it) => asRecord(it)["restartPolicy"] === "Always").length;
  const total = items(spec["containers"]).length + restartable;
  const restarts = summary.restarts > 0 && summary.lastRestart > 0
    ? `${summary.restarts} (${humanDuration(now - summary.lastRestart)} ago)`
    : String(summary.restarts);
  return [
    text(metadata["name"]),
    `${summary.ready}/${total}`,
    summary.reason,
    restarts,
    formatAge(metadata["creationTimestamp"], now),
    text(getPath(pod, "status", "podIP")) || "<none>",
    text(spec["nodeName"]) || "<none>",
    text(getPath(pod, "status", "nominatedNodeName")) || "<none>",
    readinessGates(pod),
  ];
}

interface PodSummary {
  ready: number;
  restarts: number;
  lastRestart: number;
  reason: string;
}

/**
 * Computes the STATUS, READY and RESTARTS columns, using upstream's order of precedence.
 * @param prefersFailure whether a failed container's reason replaces an earlier container's Completed
 */
export function podSummary(pod: Json, prefersFailure = true): PodSummary {
  const status = asRecord(pod["status"]);
  const phase = text(status["phase"]);
  const tally: PodSummary = { ready: 0, restarts: 0, lastRestart: 0, reason: text(status["reason"]) || phase };
  for (const condition of items(status["conditions"]).map(asRecord)) {
    if (condition["type"] === "PodScheduled" && condition["reason"] === "SchedulingGated") {
      tally.reason = "SchedulingGated";
    }
  }
  const initializing = initState(pod, tally);
  if (!initializing || hasCondition(status, "Initialized")) containerState(pod, tally, prefersFailure);
  const deleting = getPath(pod, "metadata", "deletionTimestamp") !== undefined;
  if (deleting && status["reason"] === "NodeLost") tally.reason = "Unknown";
  else if (deleting && phase !== "Succeeded" && phase !== "Failed") tally.reason = "Terminating";
  return tally;
}

/** True while an init container has yet to finish. Counts the restarts of all init containers. */
function initState(pod: Json, tally: PodSummary): boolean {
  const containers = items(getPath(pod, "spec", "initContainers")).map(asRecord);
  const statuses = items(getPath(pod, "status", "initContainerStatuses")).map(asRecord);
  const sidecars = new Set(containers.filter((it) => it["restartPolicy"] === "Always").map((it) => it["name"]));
  for (const [index, status] of statuses.entries()) {
    countRestarts(status, tally);
    const terminated = getPath(status, "state", "terminated");
    if (terminated !== undefined && numberOrZero(getPath(terminated, "exitCode")) === 0) continue;
    if (sidecars.has(status["name"]) && status["started"] === true) {
      if (status["ready"] === true) tally.ready++;
      continue;
    }
    const waiting = text(getPath(status, "state", "waiting", "reason"));
    if (terminated !== undefined) tally.reason = `Init:${terminationReason(terminated)}`;
    else if (waiting !== "" && waiting !== "PodInitializing") tally.reason = `Init:${waiting}`;
    else tally.reason = `Init:${index}/${containers.length}`;
    return true;
  }
  return false;
}

function containerState(pod: Json, tally: PodSummary, prefersFailure: boolean): void {
  const sidecars = new Set(
    items(getPath(pod, "spec", "initContainers")).map(asRecord).filter((it) => it["restartPolicy"] === "Always")
      .map((it) => it["name"]),
  );
  // Once the pod is initialized, only sidecars and regular containers count toward restarts.
  tally.restarts = 0;
  tally.lastRestart = 0;
  for (const status of items(getPath(pod, "status", "initContainerStatuses")).map(asRecord)) {
    if (sidecars.has(status["name"])) countRestarts(status, tally);
  }
  let running = false;
  let failure = "";
  for (const status of items(getPath(pod, "status", "containerStatuses")).map(asRecord).toReversed()) {
    countRestarts(status, tally);
    const waiting = text(getPath(status, "state", "waiting", "reason"));
    const terminated = getPath(status, "state", "terminated");
    if (waiting !== "") tally.reason = waiting;
    else if (terminated !== undefined) {
      tally.reason = terminationReason(terminated);
      if (numberOrZero(getPath(terminated, "exitCode")) !== 0) failure = tally.reason;
    } else if (status["ready"] === true && getPath(status, "state", "running") !== undefined) {
      running = true;
      tally.ready++;
    }
  }
  if (tally.reason !== "Completed") return;
  if (running && hasCondition(asRecord(pod["status"]), "Ready")) tally.reason = "Running";
  else if (prefersFailure && failure !== "") tally.reason = failure;
  else if (running) tally.reason = "NotReady";
}

function countRestarts(status: Json, tally: PodSummary): void {
  tally.restarts += numberOrZero(status["restartCount"]);
  const finished = Date.parse(text(getPath(status, "lastState", "terminated", "finishedAt")));
  if (finished > tally.lastRestart) tally.lastRestart = finished;
}

function terminationReason(terminated: unknown): string {
  const reason = text(getPath(terminated, "reason"));
  if (reason !== "") return reason;
  const signal = numberOrZero(getPath(terminated, "signal"));
  return signal !== 0 ? `Signal:${signal}` : `ExitCode:${numberOrZero(getPath(terminated, "exitCode"))}`;
}

function hasCondition(status: Json, type: string): boolean {
  return items(status["conditions"]).map(asRecord).some((it) => it["type"] === type && it["status"] === "True");
}

function readinessGates(pod: Json): string {
  const gates = items(getPath(pod, "spec", "readinessGates")).map((gate) => text(asRecord(gate)["conditionType"]));
  if (gates.length === 0) return "<none>";
  const satisfiedGates = gates.filter((gate) => hasCondition(asRecord(pod["status"]), gate)).length;
  return `${satisfiedGates}/${gates.length}`;
}

function conditions(pod: Json): RowCondition[] {
  const phase = getPath(pod, "status", "phase");
  if (phase === "Succeeded") {
    return [{ type: "Completed", status: "True", reason: "Succeeded", message: "The pod has completed successfully." }];
  }
  if (phase === "Failed") return [{ type: "Completed", status: "True", reason: "Failed", message: "The pod failed." }];
  return [];
}
