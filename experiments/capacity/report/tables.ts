/** The tables and sentences that the text and the page of an answer share. */
import type { BenchReport } from "../../bench/mod.ts";
import type { Assumption } from "../../input/mod.ts";
import type {
  CapacityAnswer,
  LowerBound,
  NodeResult,
  PodOutcome,
  ResourceAmounts,
  WorkloadResult,
} from "../../model/answer_types.ts";
import { messageKindsOf } from "../../model/message_kinds.ts";
import { ownerText } from "../../objects/owners.ts";
import { acceptanceHint } from "../../report/doubts.ts";
import { counted, type Table } from "../../report/text.ts";

const outcomeTitles: Readonly<Partial<Record<PodOutcome, string>>> = {
  placed: "placed",
  moved: "moved",
  unfit: "do not fit",
  lost: "lost",
  unchecked: "not checked",
  pending: "still pending",
  gone: "ended",
};

export function scopeNote({ options }: BenchReport): string {
  const limit = options.add ? " Not every loss of data is noticed." : "";
  return `Requests are counted, not use. No autoscaler, webhook or operator runs.${limit}`;
}

export function verdictWord({ verdict }: CapacityAnswer): string {
  return verdict === "fits" ? "Fits." : verdict === "unknown" ? "Unknown." : "Does not fit.";
}

export function verdictText(answer: CapacityAnswer): string {
  return `${verdictWord(answer)} ${answer.summary}`;
}

/** Returns the share of a resource that is requested, or null if there is none of it. */
export function shareOf(
  { allocatable }: { allocatable: ResourceAmounts },
  requested: ResourceAmounts,
  name: string,
): number | null {
  const whole = allocatable[name] ?? 0;
  return whole === 0 ? null : (requested[name] ?? 0) / whole;
}

export function percentText(share: number | null): string {
  return share === null ? "-" : `${Math.round(100 * share)} %`;
}

export function resourceTitle(name: string): string {
  return name === "cpu" ? "CPU" : name === "nvidia.com/gpu" ? "GPUs" : name;
}

/** Returns CPU, memory and pods, and the other resources that some pod on these nodes requests. */
export function resourcesIn(nodes: readonly NodeResult[]): string[] {
  const requested = nodes.flatMap(({ requested }) => Object.keys(requested).filter((name) => requested[name]));
  return [...new Set(["cpu", "memory", "pods", ...requested])];
}

function hasProblem({ pods }: WorkloadResult): boolean {
  return pods.unfit + pods.lost + pods.unchecked > 0;
}

/** Returns the workloads that have a pod without a node, with the reason. The first are those that decide the verdict. */
export function problemTable({ workloads }: CapacityAnswer): Table | null {
  const own = workloads.filter(({ reason }) => reason !== null).sort((a, b) =>
    Number(hasProblem(b)) - Number(hasProblem(a))
  );
  const rows = own.map((workload) => {
    const { unfit, lost, unchecked, pending } = workload.pods;
    const without = unfit + lost + unchecked + pending;
    // The part on preemption repeats the count of nodes, and says only that it would not help.
    const reason = workload.reason?.replace(/ preemption: .*$/, "") ?? "";
    const note = hasProblem(workload) ? "" : "pending before: ";
    return [ownerText(workload), `${without} of ${without + workload.after}`, `${note}${reason}`];
  });
  return rows.length === 0 ? null : [["workload", "without a node", "why"], ...rows];
}

/** Returns a row for each workload, of which those that have changed come first. */
export function workloadTable({ workloads, pods }: CapacityAnswer, onlyChanged: boolean): Table | null {
  const columns = Object.entries(outcomeTitles).flatMap(([outcome, title]) =>
    // The cast is safe, because the keys are outcomes.
    pods[outcome as PodOutcome] > 0 ? { outcome: outcome as PodOutcome, title } : []
  );
  const rank = (each: WorkloadResult) =>
    hasProblem(each) ? 0 : columns.some(({ outcome }) => each.pods[outcome] > 0) ? 1 : 2;
  const rows = workloads.filter((each) => !onlyChanged || rank(each) < 2).sort((a, b) => rank(a) - rank(b)).map((
    each,
  ) => [
    ownerText(each) + (each.managedBy === "kubelet" ? " (static)" : ""),
    `${each.before}`,
    `${each.after}`,
    ...columns.map(({ outcome }) => `${each.pods[outcome] || "-"}`),
  ]);
  return rows.length === 0
    ? null
    : [["workload", "pods before", "after", ...columns.map(({ title }) => title)], ...rows];
}

export function preemptionTable({ preemptions }: CapacityAnswer): Table | null {
  const rows = preemptions.map(({ pod, node, by, outcome }) => [
    pod,
    node,
    by,
    outcome === "moved" || outcome === "placed"
      ? "is replaced on another node"
      : outcome === "lost"
      ? "is lost"
      : "has no node",
  ]);
  return rows.length === 0 ? null : [["preempted pod", "node", "by", "afterwards"], ...rows];
}

export function budgetTable({ budgets, removedNodes }: CapacityAnswer): Table | null {
  const rows = budgets.map(({ namespace, name, disrupted, allowed, desired, after, drain }) => {
    const effects = [
      disrupted > allowed ? `broken ${after < desired ? "for good" : "until the pods are back"}` : "kept",
      ...removedNodes.length > 0 && drain !== "at once"
        ? [`a drain ${drain === "blocked" ? "is blocked" : "goes in steps"}`]
        : [],
    ];
    return [`${namespace}/${name}`, `${disrupted}`, `${allowed}`, `${after}, of ${desired} wanted`, effects.join("; ")];
  });
  return rows.length === 0 ? null : [["disruption budget", "evicted", "allowed", "pods afterwards", "effect"], ...rows];
}

function boundText(bound: LowerBound | null): string {
  if (bound === null) return "-";
  return bound.nodes === 0
    ? "0"
    : `${bound.nodes} (${bound.resource === null ? "kept" : resourceTitle(bound.resource)})`;
}

export function poolTable({ pools, nodes, fewestNodes }: CapacityAnswer): Table {
  const resources = resourcesIn(nodes);
  const rows = pools.map((pool) => [
    pool.name,
    `${pool.nodesBefore}`,
    `${pool.nodes}`,
    ...fewestNodes ? [boundText(pool.lowerBound)] : [],
    ...resources.map((name) => percentText(shareOf(pool, pool.requested, name))),
    Object.entries(pool.nodesByZone).flatMap(([zone, count]) => zone === "" ? [] : `${count} in ${zone}`).join(", ") ||
    "-",
  ]);
  const titles = fewestNodes ? ["nodes now", "needed", "lower bound"] : ["nodes before", "after"];
  return [["pool", ...titles, ...resources.map(resourceTitle), "zones"], ...rows];
}

/** Returns the sentences that say how far an answer holds. */
export function caveatsOf(
  { verdict, remarks, fewestNodes, pods, workloads, preemptions, nodes }: CapacityAnswer,
): string[] {
  const open = remarks.filter((each) => each.verdict === "unknown");
  const compete = workloads.filter(({ pods }) => pods.unfit + pods.moved + pods.placed > 0).length > 1;
  const lacksRoom = workloads.some(({ pods, reason }) =>
    pods.unfit > 0 && messageKindsOf(reason ?? "").includes("room")
  );
  const overfull = nodes.filter(({ requested, allocatable }) =>
    ["cpu", "memory", "pods"].some((name) => (requested[name] ?? 0) > (allocatable[name] ?? 0))
  );
  const sentences = [
    verdict === "unknown" && open.length > 0 && acceptanceHint(open),
    fewestNodes !== null &&
    "The pods were placed largest first, with no room to spare for a rollout or a lost node. Each zone keeps a node, and the control plane keeps all.",
    fewestNodes !== null && fewestNodes.nodes > 0 &&
    (fewestNodes.nodesInRandomOrder === null
      ? "When the pods arrived in random orders, small ones took the room of large ones even with the present nodes."
      : `When the pods arrived in random orders, they needed ${counted(fewestNodes.nodesInRandomOrder, "node")}.`),
    fewestNodes === null && (compete && lacksRoom || preemptions.length > 0) &&
    "Which pods go without depends on the order in which they arrive and on ties. --repeat tries other seeds.",
    overfull.length > 0 &&
    `The input requests more than these nodes have: ${overfull.slice(0, 5).map(({ name }) => name).join(", ")}.`,
    pods.finished > 0 && `Finished pods, which take no room: ${pods.finished}.`,
  ];
  return sentences.filter((each) => each !== false);
}

export function remarkTable({ remarks }: CapacityAnswer): Table | null {
  const rows = remarks.filter(({ objects }) => objects.length > 0).map((
    { code, objects },
  ) => [code.replaceAll("-", " "), objects.join(", ")]);
  return rows.length === 0 ? null : [["remark", "objects"], ...rows];
}

export function assumptionTable(assumptions: readonly Assumption[]): Table | null {
  const rows = assumptions.map(({ object, field, assumed }) => [field === "" ? object : `${object} ${field}`, assumed]);
  return rows.length === 0 ? null : [["object", "assumed"], ...rows];
}

/** Returns a row for each of several runs. */
export function runTable(answers: readonly (CapacityAnswer & { scheduler: string; seed: number })[]): Table {
  const rows = answers.map(({ scheduler, seed, verdict, pods, nodes, preemptions, workloads }) => [
    scheduler,
    `${seed}`,
    verdict,
    `${nodes.length}`,
    `${pods.unfit + pods.lost + pods.unchecked}`,
    `${preemptions.length}`,
    workloads.filter(hasProblem).slice(0, 5).map(ownerText).join(", ") +
    (workloads.filter(hasProblem).length > 5 ? " and others" : ""),
  ]);
  return [["scheduler", "seed", "verdict", "nodes", "pods without a node", "preempted", "of"], ...rows];
}

/** Returns each scheduler's run that a report shows in full: one with the worst verdict, and most pods without a node. */
export function worstRuns<T extends CapacityAnswer & { scheduler: string }>(answers: readonly T[]): T[] {
  const severity = ({ verdict }: T) => ["fits", "unknown", "does not fit"].indexOf(verdict);
  const without = ({ pods }: T) => pods.unfit + pods.lost + pods.unchecked;
  const compare = (a: T, b: T) =>
    severity(a) - severity(b) || without(a) - without(b) || a.nodes.length - b.nodes.length;
  return [...Map.groupBy(answers, ({ scheduler }) => scheduler).values()].map((own) =>
    own.reduce((worst, each) => compare(each, worst) > 0 ? each : worst)
  );
}

/** Returns what has gone wrong besides the verdicts. */
export function failuresOf({ runs, capacity, interrupted }: BenchReport): string[] {
  const summaries = new Set(capacity.map(verdictText));
  const problems = new Set(runs.flatMap(({ problems }) => problems).filter((each) => !summaries.has(each)));
  return [...problems, ...interrupted ? ["interrupted"] : []].map((problem) => `FAILED: ${problem}`);
}
