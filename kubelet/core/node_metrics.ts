import { microsPerTick, parseMachineUsage, type ProcFileContents } from "./machine_usage.ts";
import { PrometheusTextBuilder } from "./usage_metrics.ts";

/** The CPU columns of /proc/stat. */
const modes = ["user", "nice", "system", "idle", "iowait", "irq", "softirq", "steal"];

export interface NodeSample extends ProcFileContents {
  readonly takenAtMs: number;
  /** The content of /proc/loadavg. */
  readonly load: string;
  /** The disk that pods use. */
  readonly disk: Readonly<Record<"totalBytes" | "freeBytes" | "totalFiles" | "freeFiles", number> & { path: string }>;
}

/**
 * Returns the body of `GET /metrics/node`: host metrics under node_exporter's names. Upstream's kubelet has no such
 * endpoint; it is separate so that users who run node_exporter do not count them twice.
 */
export function nodeMetrics(sample: NodeSample): string {
  const out = new PrometheusTextBuilder(sample.takenAtMs);
  function add(name: string, help: string, value: number | string, labels: Record<string, string> = {}): void {
    out.declare(`node_${name}`, name.endsWith("_total") ? "counter" : "gauge", help);
    out.add(`node_${name}`, labels, Number(value));
  }
  const { bootedAtMs, interfaces } = parseMachineUsage(sample);
  add("boot_time_seconds", "When the machine started.", bootedAtMs / 1000);
  for (const [, cpu = "", columns = ""] of sample.stat.matchAll(/^cpu(\d+) +(.*)$/gm)) {
    const seconds = columns.split(" ").map((ticks) => Number(ticks) * microsPerTick / 1e6);
    modes.forEach((mode, at) =>
      add("cpu_seconds_total", "Time of each CPU, by mode.", seconds[at] ?? 0, { cpu, mode })
    );
  }
  for (const [, name, kilobytes] of sample.memory.matchAll(/^(\w+): +(\d+) kB$/gm)) {
    add(`memory_${name}_bytes`, `${name} of /proc/meminfo.`, Number(kilobytes) * 1024);
  }
  sample.load.match(/\d+\.\d+/g)?.forEach((load, at) => add(`load${[1, 5, 15][at]}`, "Load average.", load));
  for (const { name: device, ...counted } of interfaces) {
    add("network_receive_bytes_total", "Bytes received.", counted.receivedBytes, { device });
    add("network_receive_errs_total", "Errors while receiving.", counted.receiveErrors, { device });
    add("network_transmit_bytes_total", "Bytes sent.", counted.sentBytes, { device });
    add("network_transmit_errs_total", "Errors while sending.", counted.sendErrors, { device });
  }
  const { path: mountpoint, ...disk } = sample.disk;
  add("filesystem_size_bytes", "Size of the disk that pods use.", disk.totalBytes, { mountpoint });
  add("filesystem_avail_bytes", "What is left of it to ordinary users.", disk.freeBytes, { mountpoint });
  add("filesystem_files", "Inodes of the disk that pods use.", disk.totalFiles, { mountpoint });
  add("filesystem_files_free", "Those that are free.", disk.freeFiles, { mountpoint });
  return out.text();
}
