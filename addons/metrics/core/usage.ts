import type { Sample } from "./exposition.ts";

export interface Usage {
  /** The end of the window, milliseconds since the epoch. */
  readonly atMs: number;
  readonly windowMs: number;
  readonly cores: number;
  readonly memoryBytes: number;
}

/** The last sample that a kubelet reported for a node or a container. */
export interface Meter {
  atMs: number;
  cpuSeconds?: number;
  memoryBytes?: number;
  startedAt?: number;
  /** Undefined until there are two readings from the same container instance. */
  usage?: Usage | undefined;
}

export interface NodeMeters {
  readonly node: Readonly<Meter>;
  /** The meters by `namespace/name`, and then by container. */
  readonly pods: ReadonlyMap<string, ReadonlyMap<string, Readonly<Meter>>>;
}

const fields = new Map<string, "cpuSeconds" | "memoryBytes" | "startedAt">([
  ["node_cpu_usage_seconds_total", "cpuSeconds"],
  ["node_memory_working_set_bytes", "memoryBytes"],
  ["container_cpu_usage_seconds_total", "cpuSeconds"],
  ["container_memory_working_set_bytes", "memoryBytes"],
  ["container_start_time_seconds", "startedAt"],
]);

/** Updates the meters from a `/metrics/resource` scrape, dropping containers that it no longer lists. */
export function updateMeters(samples: readonly Sample[], before: NodeMeters | undefined): NodeMeters {
  const node: Meter = { atMs: 0 };
  const pods = new Map<string, Map<string, Meter>>();
  for (const { name, labels: { namespace, pod, container = "" }, value, atMs } of samples) {
    const field = fields.get(name);
    if (field === undefined) continue;
    const meter = name.startsWith("node_")
      ? node
      : pods.getOrInsert(`${namespace}/${pod}`, new Map()).getOrInsert(container, { atMs });
    meter[field] = value;
    if (field === "cpuSeconds") meter.atMs = atMs;
  }
  node.usage = usageBetween(before?.node, node);
  for (const [pod, containers] of pods) {
    for (const [name, meter] of containers) meter.usage = usageBetween(before?.pods.get(pod)?.get(name), meter);
  }
  return { node, pods };
}

/** Sums the containers' usage. Returns undefined if any is missing, since a partial sum would mislead autoscalers. */
export function sumContainerUsage(containers: ReadonlyMap<string, Readonly<Meter>>): Usage | undefined {
  const all = [...containers.values()].flatMap(({ usage }) => usage ?? []);
  if (all.length === 0 || all.length < containers.size) return undefined;
  return all.reduce((a, b) => ({ ...a, cores: a.cores + b.cores, memoryBytes: a.memoryBytes + b.memoryBytes }));
}

function usageBetween(before: Meter | undefined, now: Meter): Usage | undefined {
  const { atMs, cpuSeconds, memoryBytes } = now;
  if (before?.cpuSeconds === undefined || cpuSeconds === undefined || memoryBytes === undefined) return undefined;
  if (before.startedAt !== now.startedAt || cpuSeconds < before.cpuSeconds) return undefined;
  const windowMs = atMs - before.atMs;
  // Kubelets repeat a sample until they take a new one, which upstream can take ten seconds or more.
  if (windowMs <= 0) return before.usage;
  return { atMs, windowMs, cores: (cpuSeconds - before.cpuSeconds) * 1000 / windowMs, memoryBytes };
}
