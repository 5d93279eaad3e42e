import type { PodUsageEntry, UsageSample } from "./usage.ts";
import { machineStats } from "./usage_summary.ts";
import type { UsageStats } from "./usage_types.ts";

type Labels = Readonly<Record<string, string>>;

/** Builds Prometheus exposition text, grouped by metric. */
export class PrometheusTextBuilder {
  readonly #lines = new Map<string, string[]>();
  readonly #timestamp: string;

  /** @param takenAtMs the timestamp of each sample, if any */
  constructor(takenAtMs: number | null) {
    this.#timestamp = takenAtMs === null ? "" : ` ${takenAtMs}`;
  }

  declare(name: string, type: "counter" | "gauge" | "histogram", help: string): void {
    if (!this.#lines.has(name)) this.#lines.set(name, [`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`]);
  }

  /** Adds a sample, unless its value is unknown. @param suffix the part of a histogram, such as `_sum` */
  add(name: string, labels: Labels, value: number | undefined, suffix = ""): void {
    if (value === undefined) return;
    const pairs = Object.entries(labels).map(([key, text]) => `${key}="${escaped(text)}"`).join(",");
    this.#lines.get(name)?.push(`${name}${suffix}${pairs === "" ? "" : `{${pairs}}`} ${value}${this.#timestamp}`);
  }

  /** Returns the text, omitting metrics that have no samples. */
  text(): string {
    const filled = [...this.#lines.values()].filter((lines) => lines.length > 2);
    return filled.map((lines) => `${lines.join("\n")}\n`).join("");
  }
}

function escaped(text: string): string {
  return text.replace(/[\\"\n]/g, (each) => each === "\n" ? "\\n" : `\\${each}`);
}

function seconds({ cpuMicros }: UsageStats): number | undefined {
  return cpuMicros === undefined ? undefined : cpuMicros / 1_000_000;
}

/** Returns the body of `GET /metrics/resource` for metrics-server, with upstream's stable names and help texts. */
export function resourceMetrics(pods: readonly PodUsageEntry[], { machine, runtime }: UsageSample): string {
  const out = new PrometheusTextBuilder(runtime.takenAtMs);
  for (const scope of ["container", "node", "pod"]) {
    const cpuHelp = `[STABLE] Cumulative cpu time consumed by the ${scope} in core-seconds`;
    out.declare(`${scope}_cpu_usage_seconds_total`, "counter", cpuHelp);
    out.declare(`${scope}_memory_working_set_bytes`, "gauge", `[STABLE] Current working set of the ${scope} in bytes`);
  }
  const startHelp = "[STABLE] Start time of the container since unix epoch in seconds";
  out.declare("container_start_time_seconds", "gauge", startHelp);
  const nodeStats = machineStats(machine);
  out.add("node_cpu_usage_seconds_total", {}, seconds(nodeStats));
  out.add("node_memory_working_set_bytes", {}, nodeStats.memory?.workingSetBytes);
  for (const { namespace, name: pod, stats, containers } of pods) {
    out.add("pod_cpu_usage_seconds_total", { namespace, pod }, seconds(stats));
    out.add("pod_memory_working_set_bytes", { namespace, pod }, stats.memory?.workingSetBytes);
    for (const { name, container, stats: own } of containers) {
      const labels = { container: name, namespace, pod };
      out.add("container_cpu_usage_seconds_total", labels, seconds(own));
      out.add("container_memory_working_set_bytes", labels, own.memory?.workingSetBytes);
      out.add("container_start_time_seconds", labels, container.startedAtMs / 1000);
    }
  }
  const error = "resource_scrape_error";
  return `${out.text()}# HELP ${error} [STABLE] 1 if there was an error while getting container metrics, 0 otherwise\n` +
    `# TYPE ${error} gauge\n${error} 0\n`;
}

/**
 * Returns the body of `GET /metrics/cadvisor`: the common container metrics, under cAdvisor's names.
 * @param partitions the text of /proc/partitions, which names the block devices
 */
export function cadvisorMetrics(
  pods: readonly PodUsageEntry[],
  { machine, runtime }: UsageSample,
  partitions = "",
): string {
  const out = new PrometheusTextBuilder(runtime.takenAtMs);
  out.declare("container_cpu_usage_seconds_total", "counter", "Cumulative cpu time consumed in seconds.");
  out.declare("container_memory_usage_bytes", "gauge", "Current memory usage in bytes, regardless of when accessed");
  out.declare("container_memory_working_set_bytes", "gauge", "Current working set in bytes.");
  out.declare("container_memory_rss", "gauge", "Size of RSS in bytes.");
  out.declare("container_processes", "gauge", "Number of processes running inside the container.");
  out.declare("container_fs_usage_bytes", "gauge", "Number of bytes that are consumed by the container.");
  out.declare("container_start_time_seconds", "gauge", "Start time of the container since unix epoch in seconds.");
  out.declare("container_memory_cache", "gauge", "Number of bytes of page cache memory.");
  out.declare("container_memory_swap", "gauge", "Container swap usage in bytes.");
  out.declare("container_cpu_cfs_periods_total", "counter", "Number of elapsed enforcement period intervals.");
  out.declare("container_cpu_cfs_throttled_periods_total", "counter", "Number of throttled period intervals.");
  out.declare("container_cpu_cfs_throttled_seconds_total", "counter", "Total time that the container was throttled.");
  const disk = [
    ["container_fs_reads_total", "Cumulative count of reads completed", "reads"],
    ["container_fs_reads_bytes_total", "Cumulative count of bytes read", "readBytes"],
    ["container_fs_writes_total", "Cumulative count of writes completed", "writes"],
    ["container_fs_writes_bytes_total", "Cumulative count of bytes written", "writtenBytes"],
  ] as const;
  const devices = new Map(
    partitions.matchAll(/^ *(\d+) +(\d+) +\d+ +(\S+)$/gm).map((
      [, major, minor, name],
    ) => [`${major}:${minor}`, `/dev/${name}`]),
  );
  const network = [
    ["container_network_receive_bytes_total", "Cumulative count of bytes received", "receivedBytes"],
    ["container_network_receive_errors_total", "Cumulative count of errors while receiving", "receiveErrors"],
    ["container_network_transmit_bytes_total", "Cumulative count of bytes transmitted", "sentBytes"],
    ["container_network_transmit_errors_total", "Cumulative count of errors while transmitting", "sendErrors"],
    ["container_network_receive_packets_total", "Cumulative count of packets received", "receivedPackets"],
    ["container_network_receive_packets_dropped_total", "Packets dropped while receiving", "receiveDrops"],
    ["container_network_transmit_packets_total", "Cumulative count of packets transmitted", "sentPackets"],
    ["container_network_transmit_packets_dropped_total", "Packets dropped while transmitting", "sendDrops"],
  ] as const;
  for (const [name, help] of [...network, ...disk]) out.declare(name, "counter", help);
  function add(labels: Labels, stats: UsageStats, startedAtMs: number): void {
    out.add("container_cpu_usage_seconds_total", { ...labels, cpu: "total" }, seconds(stats));
    out.add("container_memory_usage_bytes", labels, stats.memory?.usageBytes);
    out.add("container_memory_working_set_bytes", labels, stats.memory?.workingSetBytes);
    out.add("container_memory_rss", labels, stats.memory?.rssBytes);
    out.add("container_memory_cache", labels, stats.cacheBytes);
    out.add("container_memory_swap", labels, stats.swapBytes);
    if (stats.throttling !== undefined) {
      out.add("container_cpu_cfs_periods_total", labels, stats.throttling.periods);
      out.add("container_cpu_cfs_throttled_periods_total", labels, stats.throttling.throttledPeriods);
      out.add("container_cpu_cfs_throttled_seconds_total", labels, stats.throttling.throttledMicros / 1_000_000);
    }
    for (const each of stats.disks ?? []) {
      const device = devices.get(each.device) ?? each.device;
      for (const [name, , field] of disk) out.add(name, { ...labels, device }, each[field]);
    }
    out.add("container_processes", labels, stats.processes);
    out.add("container_start_time_seconds", labels, startedAtMs / 1000);
  }
  out.declare("machine_cpu_cores", "gauge", "Logical CPUs of the machine.");
  out.declare("machine_memory_bytes", "gauge", "Memory of the machine.");
  out.add("machine_cpu_cores", {}, machine.cores);
  out.add("machine_memory_bytes", {}, machine.totalBytes);
  for (const { namespace, name: pod, startedAtMs, stats, containers } of pods) {
    const podLabels = { container: "", id: stats.id, image: "", name: "", namespace, pod };
    add(podLabels, stats, startedAtMs);
    for (const each of stats.interfaces ?? []) {
      for (const [name, , field] of network) out.add(name, { ...podLabels, interface: each.name }, each[field]);
    }
    for (const { name, container, stats: own } of containers) {
      const labels = { container: name, id: own.id, image: container.image, name: own.id, namespace, pod };
      add(labels, own, container.startedAtMs);
      out.add("container_fs_usage_bytes", labels, own.writableBytes);
    }
  }
  return out.text();
}
