import { fromUtf8 } from "../../../base/bytes.ts";
import { procStatField } from "../../../base/proc_stat.ts";
import type { Disk } from "../../../platform/mod.ts";
import type { UsageStats } from "../../core/usage_types.ts";

/** USER_HZ is 100 on every processor that Deno runs on. */
const tickMicros = 10_000;

/** Measures processes with their groups and descendants through /proc, for hosts without cgroups. */
export class ProcessUsage {
  readonly #disk: Disk;
  /** The /proc scan in progress, which concurrent callers share. */
  #scan: Promise<Map<number, string[]>> | null = null;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  /**
   * Sums the usage of these processes and their relatives, including reaped children. The working set excludes file
   * pages, which are shared.
   */
  async of(leaders: readonly number[]): Promise<UsageStats> {
    const all = await (this.#scan ??= this.#statsByRelative().finally(() => this.#scan = null));
    const found = new Set(leaders.flatMap((pid) => all.get(pid) ?? []));
    for (const stat of found) for (const relative of all.get(parseInt(stat)) ?? []) found.add(relative);
    const stats = [...found];
    if (stats.length === 0) return {};
    const sum = (...fields: number[]) =>
      stats.flatMap((stat) => fields.map((field) => Number(procStatField(stat, field)))).reduce((a, b) => a + b);
    const statuses = await Promise.all(stats.map((stat) => this.#read(`${parseInt(stat)}/status`)));
    const bytes = (line: RegExp) =>
      statuses.reduce((total, text) => total + Number(line.exec(text)?.[1] ?? 0) * 1024, 0);
    const rssBytes = bytes(/^RssAnon:\s+(\d+)/m);
    return {
      cpuMicros: sum(14, 15, 16, 17) * tickMicros,
      processes: stats.length,
      memory: {
        usageBytes: bytes(/^VmRSS:\s+(\d+)/m),
        workingSetBytes: rssBytes + bytes(/^RssShmem:\s+(\d+)/m),
        rssBytes,
        pageFaults: sum(10, 11, 12, 13),
        majorPageFaults: sum(12, 13),
      },
    };
  }

  /** Reads every /proc/PID/stat, and indexes it by PID, parent PID and process group. */
  async #statsByRelative(): Promise<Map<number, string[]>> {
    const stats = new Map<number, string[]>();
    for (const name of await this.#disk.list("/proc").catch(() => [])) {
      const stat = /^\d+$/.test(name) ? await this.#read(`${name}/stat`) : "";
      if (stat === "") continue;
      for (const pid of [name, procStatField(stat, 4), procStatField(stat, 5)]) {
        stats.getOrInsert(Number(pid), []).push(stat);
      }
    }
    return stats;
  }

  /** Reads a file under /proc, or returns "" if the process has exited. */
  #read(path: string): Promise<string> {
    return this.#disk.readFile(`/proc/${path}`).then(fromUtf8, () => "");
  }
}
