/** Asks each apiserver to time pods, and gathers its marks by pod. */
import { type PodMarks, podTimingPath, type TimedClient } from "../../../api/pod_timing.ts";
import type { Transport } from "../../../client/mod.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { PodTimes } from "../analysis/pod_paths.ts";

/** Frequent requests keep each response short, so that it does not delay the pods that it reports on. */
const intervalMs = 1_000;

type GatheredTimes = { -readonly [Key in keyof PodTimes]: PodTimes[Key] } & {
  readonly sent: { readonly atMs: number; readonly client: TimedClient }[];
};

export class PathReader implements Disposable {
  readonly #apiServers: readonly Transport[];
  readonly #byUid = new Map<string, GatheredTimes>();
  readonly #stop = new AbortController();
  #polling: Promise<unknown> = Promise.resolve();

  /** @param apiServers a transport to each of them, because a pod's marks are spread over all */
  constructor(apiServers: readonly Transport[]) {
    this.#apiServers = apiServers;
  }

  async start(platform: Pick<Platform, "clock" | "timers">): Promise<void> {
    await this.#read("POST");
    const always = { timeoutMs: Infinity, intervalMs, signal: this.#stop.signal };
    this.#polling = poll(platform, always, () => this.#read("POST")).catch(() => {});
  }

  /** Ends the timing, and returns the times of the latest pod of each `namespace/name`. */
  async finish(): Promise<Map<string, PodTimes>> {
    this.#stop.abort();
    await this.#polling;
    await this.#read("DELETE");
    const created = this.#byUid.values().filter(({ key }) => key !== "").toArray();
    return new Map(created.sort((a, b) => a.createdMs - b.createdMs).map((times) => [times.key, times]));
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  /** A failed request leaves some pods without a path, and the report warns of those. */
  async #read(method: "POST" | "DELETE"): Promise<undefined> {
    for (const transport of this.#apiServers) {
      const marks: PodMarks | null = await transport(podTimingPath, { method, headers: {} })
        .then((response) => response.json()).catch(() => null);
      if (marks?.marks !== undefined) this.#add(marks);
    }
  }

  #add({ clients, marks }: PodMarks): void {
    for (const mark of marks) {
      const [, uid, atMs] = mark;
      const times = this.#byUid.getOrInsertComputed(
        uid,
        () => ({ key: "", createdMs: Infinity, sent: [], binding: undefined, boundMs: Infinity }),
      );
      if (mark[0] === "created") {
        times.key = mark[3];
        times.createdMs = Math.min(times.createdMs, atMs);
      } else if (mark[0] === "bound") times.boundMs = Math.min(times.boundMs, atMs);
      else {
        const client = clients[mark[3]];
        if (client === undefined) continue;
        if (mark[0] === "sent") times.sent.push({ atMs, client });
        else times.binding = { atMs, client };
      }
    }
  }
}
