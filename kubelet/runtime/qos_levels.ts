import { type Cgroups, qosCgroup, qosResources } from "../../containers/mod.ts";
import { Mutex } from "../../platform/async/mod.ts";
import type { Log } from "../../platform/mod.ts";
import type { SandboxIsolation } from "./types.ts";

type Asked = Pick<SandboxIsolation, "qosClass" | "resources">;

/**
 * Weighs the cgroups of a node's QoS classes by what their pods asked for: when the CPUs are busy, pods that asked for
 * nothing get what the others leave, however many they are.
 */
export class QosLevels {
  readonly #place: { readonly cluster: string; readonly node: string };
  readonly #cgroups: Cgroups;
  readonly #log: Log;
  /** The requests of each pod, by its UID. */
  readonly #pods = new Map<string, Asked>();
  readonly #written = new Map<string, number>();
  readonly #mutex = new Mutex();

  constructor(place: { readonly cluster: string; readonly node: string }, cgroups: Cgroups, log: Log) {
    this.#place = place;
    this.#cgroups = cgroups;
    this.#log = log;
  }

  /** A pod whose cgroup exists, or what it was resized to. */
  set(podUid: string, { qosClass, resources }: Asked): Promise<void> {
    this.#pods.set(podUid, { qosClass, resources });
    return this.#apply();
  }

  remove(podUid: string): Promise<void> {
    return this.#pods.delete(podUid) ? this.#apply() : Promise.resolve();
  }

  /** One after the other, so that the newest is what stays. */
  #apply(): Promise<void> {
    return this.#mutex.run(() => this.#write()).catch((error) => {
      // Pods have their own limits all the same.
      this.#log.warn("failed to update the QoS cgroups", { error: String(error) });
    });
  }

  async #write(): Promise<void> {
    const pods = [...this.#pods.values()];
    const { burstable, besteffort } = qosResources(pods);
    for (const [qosClass, resources] of [["Burstable", burstable], ["BestEffort", besteffort]] as const) {
      const path = qosCgroup(this.#place, qosClass);
      const millis = resources.cpuRequestMillis ?? 0;
      // Before its first pod a class has no group.
      if (path === null || this.#written.get(path) === millis || !pods.some((each) => each.qosClass === qosClass)) {
        continue;
      }
      await this.#cgroups.open(path).update(resources);
      this.#written.set(path, millis);
    }
  }
}
