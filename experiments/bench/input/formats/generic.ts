/** The generic table, whose titles are the names of the fields or common synonyms. Alibaba's openb trace is one. */
import { type Dimension, units } from "../cells.ts";
import { type NodeFormat, type Source, titled, type TraceFormat } from "./format.ts";

/** Adds each unit as a suffix to each name, such as `memory_mib`. */
function withUnits(dimension: Dimension, ...names: string[]): Source[] {
  return names.flatMap((name) =>
    Object.keys(units[dimension]).map((unit) => ({ title: unit ? `${name}_${unit}` : name, unit }))
  );
}

function perhaps(sources: readonly Source[]): Source[] {
  return sources.map((source) => ({ ...source, mayBeOther: true }));
}

const shared = {
  name: titled("name", "sn", "pod_name", "job_name", "hostname"),
  cpu: [...withUnits("cpu", "cpu", "cpu_request"), ...titled("cpus", "cores")],
  memory: [
    ...withUnits("memory", "memory", "mem", "memory_request"),
    { title: "memory_bytes", unit: "b" },
  ],
  gpu: titled("gpu", "gpus", "num_gpu", "gpu_request", "gpu_count", "nvidia_com_gpu"),
  // A pod's `model` is more often a neural network than a GPU.
  gpu_model: titled("gpu_model", "gpu_spec", "gpu_type"),
  count: [{ title: "count", ambiguous: "inOwnTable" }],
} as const;

const name = "table";
const label = "a generic table";

export const genericNodes: NodeFormat = {
  name,
  label,
  columns: {
    ...shared,
    name: [...shared.name, { title: "node" }],
    gpu_model: [...shared.gpu_model, { title: "model" }],
    pods: titled("pods"),
    zone: titled("zone"),
    taints: titled("taints"),
  },
};

export const generic: TraceFormat = {
  name,
  label,
  nodes: genericNodes,
  columns: {
    ...shared,
    gpu_milli: titled("gpu_milli"),
    arrival: [
      ...withUnits("time", "arrival", "arrival_time", "creation_time", "submit_time"),
      ...perhaps(withUnits("time", "submission_time", "submitted_time", "submitted_at", "subtime"))
        .map((source) => ({ ...source, isFallback: true })),
    ],
    start: perhaps(withUnits("time", "start", "start_time")),
    duration: withUnits("time", "duration", "lifetime", "runtime"),
    end: withUnits("time", "end", "end_time", "deletion_time")
      .map((source) => source.title === "end" ? { ...source, ambiguous: "inOwnTable" } : source),
    estimate: perhaps(withUnits("time", "estimate")),
    min_pods: perhaps(titled("min_pods")),
    user: titled("user"),
    nodes: perhaps([{ title: "nodes", ambiguous: "ignored" }]),
    priority: [{ title: "priority", ambiguous: "read" }],
    group: [{ title: "group", ambiguous: "always" }, { title: "gang" }],
    pinned_node: titled("pinned_node"),
    tolerations: titled("tolerations"),
  },
};
