/** Reduces the end of a story to lines that do not depend on names, timestamps or the order of controllers. */
import { getPath, text } from "../../../../api/json_value.ts";
import { podCondition } from "../../../../api/pods.ts";
import type { Scope } from "../observer.ts";
import { snapshotOf } from "../snapshot.ts";
import { isSameTime, isTimeLine } from "./timed.ts";

/** Sorted lines, each of which is different. */
export type Outcome = readonly string[];

const replicas = ["spec.replicas", "status.replicas", "status.readyReplicas", "status.updatedReplicas"];
const conditions = "status.conditions:type,status";

/** The compared fields by kind. `path:a,b` stands for these fields of each item of a list. */
const fields: Readonly<Record<string, readonly string[]>> = {
  CronJob: ["status.active:kind"],
  DaemonSet: ["status.desiredNumberScheduled", "status.currentNumberScheduled", "status.numberReady"],
  Deployment: replicas,
  Endpoints: ["subsets:addresses.length,notReadyAddresses.length"],
  EndpointSlice: ["endpoints:nodeName,conditions.ready,conditions.serving,conditions.terminating"],
  Job: ["status.active", "status.succeeded", "status.failed", `${conditions},reason`],
  Node: ["spec.taints:key,effect", conditions],
  PersistentVolume: ["status.phase", "spec.claimRef.name"],
  PersistentVolumeClaim: ["status.phase", "spec.volumeName"],
  Pod: ["spec.nodeName", "spec.containers:image", "status.phase", "status.containerStatuses:ready"],
  PodDisruptionBudget: ["status.disruptionsAllowed"],
  ReplicaSet: replicas,
  ReplicationController: replicas,
  ResourceQuota: ["status.used"],
  StatefulSet: replicas,
};
const commonFields = ["metadata.deletionTimestamp", "metadata.finalizers", "metadata.ownerReferences:kind"];

/** @param notes further lines: the story's requests that did not succeed, its times and its attachments */
export function outcomeOf(scope: Scope, notes: readonly string[]): Outcome {
  const objects = [...snapshotOf(scope, "sauropod").objects].flatMap(([key, alike]) => {
    // Our disks have no such object, so the notes tell where a volume is attached.
    if (key.startsWith("VolumeAttachment/")) return [];
    const compared = [...commonFields, ...fields[key.split("/")[0] ?? ""] ?? []];
    // The name of a CronJob's Job has the time in it.
    const name = key.replace(/-\d{8}\b/, "-MINUTE");
    return alike.map((object) => [name, ...compared.flatMap((field) => describe(object, field))].join(" "));
  });
  const evictions = scope.disrupted.values().map((pod) => {
    const owner = pod.metadata?.generateName === undefined ? pod.metadata?.name : pod.metadata?.labels?.["app"];
    const node = pod.spec?.nodeName?.split("-")[1];
    return `evicted: a pod of ${owner} from ${node} (${podCondition(pod, "DisruptionTarget")?.reason})`;
  });
  const counted = Map.groupBy([...objects, ...evictions, ...notes], (line) => line);
  return [...counted].map(([line, { length }]) => length === 1 ? line : `${line} x${length}`).sort();
}

/** Returns nothing for a field that is absent, zero or empty, since either side may omit it. */
function describe(object: unknown, field: string): string[] {
  const [path = "", itemFields] = field.split(":");
  const value = valueAt(object, path);
  const show = (item: unknown) =>
    itemFields?.split(",").map((each) => valueAt(item, each) ?? "").join("/") ?? text(item);
  const shown = Array.isArray(value)
    ? value.map(show).sort().join()
    : typeof value === "object"
    ? JSON.stringify(value)
    : value;
  return shown ? [`${path.replace(/^metadata\./, "")}=${shown}`] : [];
}

function valueAt(object: unknown, path: string): unknown {
  return path.split(".").reduce(
    (value, name) => name === "length" && Array.isArray(value) ? value.length : getPath(value, name),
    object,
  );
}

export interface Comparison {
  readonly kind: "alike" | "tie" | "different";
  /** The lines that only Kubernetes has, marked `-`, and those that only we have, marked `+`. */
  readonly lines: readonly string[];
}

/** Each of our times must be one that Kubernetes has also taken. @param theirs at least one outcome */
export function judge(ours: Outcome, theirs: readonly Outcome[]): Comparison {
  const ending = judgeEnding(ours, theirs);
  const theirTimes = theirs.flat().filter(isTimeLine);
  const unmatched = ours.filter((line) => isTimeLine(line) && !theirTimes.some((each) => isSameTime(line, each)));
  if (unmatched.length === 0) return ending;
  return {
    kind: "different",
    lines: [...ending.lines, ...theirTimes.map((line) => `- ${line}`), ...unmatched.map((line) => `+ ${line}`)],
  };
}

/** A tie excuses only the lines on which Kubernetes differs from itself. */
function judgeEnding(ourOutcome: Outcome, theirOutcomes: readonly Outcome[]): Comparison {
  const ours = comparedLinesOf(ourOutcome);
  const theirs = theirOutcomes.map(comparedLinesOf);
  if (theirs.some((outcome) => outcome.join("\n") === ours.join("\n"))) return { kind: "alike", lines: [] };
  const ever = new Set(theirs.flat());
  const always = [...ever].filter((line) => theirs.every((outcome) => outcome.includes(line)));
  const missing = always.filter((line) => !ours.includes(line));
  const surplus = ours.filter((line) => !ever.has(line));
  const varied = new Set([...ever].filter((line) => !always.includes(line)).map(subjectOf));
  const isTie = missing.length === 0 && surplus.every((line) => varied.has(subjectOf(line)));
  return {
    kind: isTie ? "tie" : "different",
    lines: [...missing.map((line) => `- ${line}`), ...surplus.map((line) => `+ ${line}`)],
  };
}

function comparedLinesOf(outcome: Outcome): Outcome {
  return withoutKnownDifferences(outcome.filter((line) => !isTimeLine(line)));
}

/** Leaves out the status and the revisions of a terminating StatefulSet (tests/differential/DIFFERENCES.md). */
function withoutKnownDifferences(outcome: Outcome): Outcome {
  const name = outcome.map((line) => /^StatefulSet\/(\S+) deletionTimestamp=/.exec(line)?.[1]).find(Boolean);
  if (name === undefined) return outcome;
  return outcome.filter((line) => !line.startsWith(`ControllerRevision/${name}-`))
    .map((line) => subjectOf(line) === `StatefulSet/${name}` ? line.replace(/ status\.\S+/g, "") : line);
}

function subjectOf(line: string): string {
  return line.split(" ")[0] ?? "";
}
