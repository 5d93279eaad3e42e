/** The machines that the cluster autoscaler adds to a simulated cluster, and removes from it. */
import { type Instance, type TimerProfile, workerName, workerNumbers } from "../model/mod.ts";
import type { ClusterControl } from "../operations/control/mod.ts";

/**
 * The time from the request for a machine to the start of its kubelet. Cluster Autoscaler's FAQ gives three to four
 * minutes for GCE. The other profiles stand for a local cluster, whose new worker is only a process.
 */
export const machineBootMs: Readonly<Record<TimerProfile, number>> = { fast: 2_000, network: 2_000, upstream: 180_000 };

export class SimWorkerPool {
  readonly #control: ClusterControl;
  readonly #bootedAtMs = new Map<number | undefined, number>();

  constructor(control: ClusterControl) {
    this.#control = control;
  }

  /** Returns how long an instance's machine still needs to boot. */
  bootWaitMs({ worker }: Instance): number {
    return Math.max(0, (this.#bootedAtMs.get(worker?.number) ?? 0) - this.#control.platform.clock.monotonic());
  }

  async add(numbers: readonly number[]): Promise<void> {
    const spec = await this.#control.readSpec();
    const bootedAtMs = this.#control.platform.clock.monotonic() + machineBootMs[spec.timers];
    for (const number of numbers) this.#bootedAtMs.set(number, bootedAtMs);
    await this.#setWorkers([...new Set([...workerNumbers(spec), ...numbers])].sort((a, b) => a - b));
  }

  async remove(names: readonly string[]): Promise<void> {
    const spec = await this.#control.readSpec();
    await this.#setWorkers(workerNumbers(spec).filter((number) => !names.includes(workerName(spec, number))));
  }

  async #setWorkers(numbers: readonly number[]): Promise<void> {
    await this.#control.changeSpec((spec) => {
      // A worker that gets a removed one's number must not inherit its size.
      const kept = Object.entries(spec.workerOptions ?? {}).filter(([number]) => numbers.includes(Number(number)));
      return { ...spec, workers: numbers.length, workerNumbers: numbers, workerOptions: Object.fromEntries(kept) };
    });
    await this.#control.reload();
  }
}
