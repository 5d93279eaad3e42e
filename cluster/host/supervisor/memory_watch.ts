import type { Metrics, Platform } from "../../../platform/mod.ts";
import { abortAfter } from "../../../platform/async/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { parseObjectOrEmpty, tryRead, writeTransientFile } from "../../system/mod.ts";
import { type MemoryGrowth, MemoryHistory } from "../../model/mod.ts";
import type { ComponentStatus } from "./control.ts";

const responseMs = 5_000;

export interface MemoryMonitorConfig {
  readonly dataDirectory: string;
  readonly storeMetricsUrls: () => readonly string[];
}

/** Anonymous memory, resident or swapped. Mapped files, such as Deno's executable, do not count. */
function anonymousBytes(pid: number): number {
  const sizes = (tryRead(`/proc/${pid}/status`) ?? "").matchAll(/^(?:RssAnon|VmSwap):\s+(\d+) kB/gm);
  return sizes.reduce((sum, [, kilobytes]) => sum + 1024 * Number(kilobytes), 0);
}

/** Reports components that use more memory than the data explains. It is a heuristic, so it restarts nothing. */
export class MemoryMonitor {
  readonly #config: MemoryMonitorConfig;
  readonly #deps: Pick<Platform, "timers" | "network" | "log">;
  #byPid = new Map<number, { readonly history: MemoryHistory; readonly growth: MemoryGrowth | undefined }>();
  #published = "";

  constructor(config: MemoryMonitorConfig, deps: Pick<Platform, "timers" | "network" | "log">) {
    this.#config = config;
    this.#deps = deps;
  }

  growthOf(pid: number | null): MemoryGrowth | undefined {
    return pid === null ? undefined : this.#byPid.get(pid)?.growth;
  }

  /** Call this every `memoryCheckIntervalMs`. */
  async check(components: readonly Pick<ComponentStatus, "name" | "kind" | "pid">[]): Promise<void> {
    const running = [...Map.groupBy(components, ({ pid }) => pid)].flatMap(([pid, sharers]) => {
      if (pid === null || sharers[0] === undefined) return [];
      const history = this.#byPid.get(pid)?.history ?? new MemoryHistory(sharers[0].kind);
      // The components of a shared process each have their own copy of the data.
      return {
        name: sharers.map(({ name }) => name).join(),
        pid,
        history,
        bytes: anonymousBytes(pid) / sharers.length,
      };
    });
    const dataBytes = running.some(({ history, bytes }) => history.needsDataBytes(bytes))
      ? await this.#dataBytes()
      : null;
    this.#byPid = new Map(running.map(({ name, pid, history, bytes }) => {
      const growth = history.record(bytes, dataBytes);
      if (growth !== undefined && this.growthOf(pid) === undefined) {
        this.#deps.log.warn("component holds more memory than its data explains", { component: name, ...growth });
      }
      return [pid, { history, growth }];
    }));
    await this.#publish(components);
  }

  /** Returns the store's size including history, or null if no member responds. */
  async #dataBytes(): Promise<number | null> {
    const client = this.#deps.network.http.client({ http2: false, direct: true });
    using deadline = abortAfter(this.#deps.timers, responseMs);
    try {
      return await Promise.any(
        this.#config.storeMetricsUrls().map(async (url) => {
          const text = await (await client.fetch(url, { signal: deadline.signal })).text();
          const size = /^etcd_mvcc_db_total_size_in_use_in_bytes (\S+)$/m.exec(text)?.[1];
          if (size === undefined) throw new Error(`${url} does not show the store's size`);
          return Number(size);
        }),
      );
    } catch {
      return null;
    } finally {
      client.close();
    }
  }

  /** Writes the unexplained memory to a file that the balancer exports, because the supervisor serves no metrics. */
  async #publish(components: readonly Pick<ComponentStatus, "name" | "pid">[]): Promise<void> {
    const text = JSON.stringify(Object.fromEntries(components.map(({ name, pid }) => {
      const { bytes = 0, explainedBytes = 0 } = this.growthOf(pid) ?? {};
      return [name, bytes - explainedBytes];
    })));
    if (text === this.#published) return;
    await writeTransientFile(`${this.#config.dataDirectory}/${clusterPaths.unexplainedMemory}`, text);
    this.#published = text;
  }
}

export function exportUnexplainedMemory(metrics: Metrics, dataDirectory: string): void {
  const gauge = metrics.gauge(
    "sauropod_component_unexplained_memory_bytes",
    "Memory of a component on this machine beyond what the cluster's data explains, in bytes. Normally 0.",
  );
  let reportedComponents: string[] = [];
  metrics.onCollect(() => {
    const found = parseObjectOrEmpty(tryRead(`${dataDirectory}/${clusterPaths.unexplainedMemory}`));
    for (const component of reportedComponents) gauge.set(0, { component });
    reportedComponents = Object.keys(found);
    for (const component of reportedComponents) gauge.set(Number(found[component]), { component });
  });
}
