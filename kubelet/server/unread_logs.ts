/** Keeps the logs of removed pods for the log collector, which may not have opened that of a short Job yet. */
import type { Pod } from "../../api/gen/types.ts";
import type { Platform } from "../../platform/mod.ts";
import * as limits from "../limits.ts";
import type { ContainerRuntime } from "../runtime/types.ts";
import { containerLog, type LogSource, startOfRotated } from "./logs.ts";

export interface LogName {
  readonly namespace: string;
  readonly pod: string;
  readonly uid: string;
  readonly container: string;
  /** Whether it is the log of the container's last instance but one. */
  readonly previous: boolean;
}

interface Copy {
  readonly chunks: readonly Uint8Array[];
  readonly bytes: number;
  readonly expiresAtMs: number;
}

type UnreadLogsDeps = Pick<Platform, "clock" | "log"> & {
  readonly runtime: ContainerRuntime;
  readonly hasCollector: () => boolean;
};

/** The copies are in memory, so that they delay no removal, and leave nothing on the disk of a node that stops. */
export class UnreadLogs {
  readonly #deps: UnreadLogsDeps;
  /** The IDs of the containers that the collector follows. The runtime keeps their logs until it has read them. */
  readonly #followed = new Set<string>();
  /** The oldest copy comes first. */
  readonly #copies = new Map<string, Copy>();
  #bytes = 0;

  constructor(deps: UnreadLogsDeps) {
    this.#deps = deps;
  }

  noteFollowed(containerId: string): void {
    this.#followed.add(containerId);
    const [oldest = ""] = this.#followed;
    if (this.#followed.size > limits.maxFollowedLogs) this.#followed.delete(oldest);
  }

  /** Copies the unread logs of a pod whose containers have exited. A log that cannot be read must not block the removal. */
  async keep({ metadata: { namespace = "", name: pod = "", uid = "" } = {} }: Readonly<Pod>): Promise<void> {
    const { runtime, hasCollector, clock, log } = this.#deps;
    if (!hasCollector()) return;
    try {
      const byName = Map.groupBy(await runtime.listContainers(uid), ({ name }) => name);
      for (const [container, instances] of byName) {
        for (const [age, { id }] of instances.toSorted((a, b) => b.attempt - a.attempt).slice(0, 2).entries()) {
          const key = keyOf({ namespace, pod, uid, container, previous: age === 1 });
          if (this.#followed.has(id) || this.#copies.has(key)) continue;
          const copy = await copyOf(containerLog(runtime, id));
          this.#copies.set(key, { ...copy, expiresAtMs: clock.monotonic() + limits.unreadLogsKeptMs });
          this.#bytes += copy.bytes;
          this.#dropOld();
        }
      }
    } catch (error) {
      log.warn("cannot keep a removed pod's log for the collector", { pod: uid, error: String(error) });
    }
  }

  find(name: LogName): LogSource | undefined {
    this.#dropOld();
    const copy = this.#copies.get(keyOf(name));
    return copy && {
      isRunning: () => Promise.resolve(false),
      flush: () => Promise.resolve(),
      read(cursor) {
        const offset = cursor?.offset ?? 0;
        const bytes = copy.chunks[offset] ?? new Uint8Array(0);
        return Promise.resolve({ bytes, cursor: { generation: 0, offset: offset + 1 } });
      },
    };
  }

  #dropOld(): void {
    for (const [key, { bytes, expiresAtMs }] of this.#copies) {
      if (this.#bytes <= limits.maxUnreadLogBytes && expiresAtMs > this.#deps.clock.monotonic()) return;
      this.#copies.delete(key);
      this.#bytes -= bytes;
    }
  }
}

function keyOf({ namespace, pod, uid, container, previous }: LogName): string {
  return JSON.stringify([namespace, pod, uid, container, previous]);
}

async function copyOf(log: LogSource): Promise<Omit<Copy, "expiresAtMs">> {
  await log.flush();
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  let chunk = await log.read(await startOfRotated(log, -Infinity));
  for (; chunk.bytes.length > 0; chunk = await log.read(chunk.cursor)) {
    // A chunk may be a view of a much larger buffer.
    chunks.push(chunk.bytes.slice());
    bytes += chunk.bytes.length;
  }
  return { chunks, bytes };
}
