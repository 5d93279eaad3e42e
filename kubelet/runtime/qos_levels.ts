import { type Cgroups, qosCgroup, qosResources } from "../../containers/mod.ts";
import { Mutex } from "../../platform/async/mod.ts";
import type { Log } from "../../platform/mod.ts";
import type { SandboxIsolation } from "./types.ts";

type PodRequests = Pick<SandboxIsolation, "qosClass" | "resources">;

/**
 * Sets the CPU weights of a node's QoS cgroups from their pods' requests. Under contention, BestEffort pods get only
 * the leftover CPU, however many of them there are.
 */
export class QosCgroups {
  readonly #owner: { readonly cluster: string; readonly node: string };
  readonly #cgroups: Cgroups;
  readonly #log: Log;
  /** The requests of each pod, by its UID. */
  readonly #pods = new Map<string, PodRequests>();
  readonly #written = new Map<string, number>();
  readonly #mutex = new Mutex();

  constructor(place: { readonly cluster: string; readonly node: string }, cgroups: Cgroups, log: Log) {
    this.#owner = place;
    this.#cgroups = cgroups;
    this.#log = log;
  }

  /** Records the requests of a new or resized pod, whose cgroup must exist. */
  set(podUid: string, { qosClass, resources }: PodRequests): Promise<void> {
    this.#pods.set(podUid, { qosClass, resources });
    return this.#apply();
  }

  remove(podUid: string): Promise<void> {
    return this.#pods.delete(podUid) ? this.#apply() : Promise.resolve();
  }

  /** Writes the weights. Writes are serialized, so the latest values win. */
  #apply(): Promise<void> {
    return this.#mutex.run(() => this.#write()).catch((error) => {
      // This is not fatal, because each pod's own limits still apply.
      this.#log.warn("failed to update the QoS cgroups", { error: String(error) });
    });
  }

  async #write(): Promise<void> {
    const pods = [...this.#pods.values()];
    const { burstable, besteffort } = qosResources(pods);
    for (const [qosClass, resources] of [["Burstable", burstable], ["BestEffort", besteffort]] as const) {
      const path = qosCgroup(this.#owner, qosClass);
      const millis = resources.cpuRequestMillis ?? 0;
      // A QoS class has no cgroup until its first pod starts.
      if (path === null || this.#written.get(path) === millis || !pods.some((each) => each.qosClass === qosClass)) {
        continue;
      }
      await this.#cgroups.open(path).update(resources);
      this.#written.set(path, millis);
    }
  }
}
