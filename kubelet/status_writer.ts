import type { KubeObject } from "../api/meta.ts";
import type { Pod, PodStatus } from "../api/gen/types.ts";
import { pods } from "../api/resources.ts";
import { isNotFound } from "../client/mod.ts";
import type { Timer } from "../platform/mod.ts";
import { sameJson, statusPatch } from "./core/status_patch.ts";
import * as limits from "./limits.ts";
import type { NodeContext } from "./node_context.ts";

type PodObject = Pod & KubeObject;

export interface StatusSubject {
  readonly pod: Readonly<PodObject>;
  /** The UID of the pod's object in the API, or null if it has none now. */
  readonly apiUid: string | null;
  /** Called with the pod that the API server returned after a write. */
  update(pod: Readonly<PodObject>): void;
  /** Retries `work` until it succeeds or the kubelet stops. */
  retry(work: () => Promise<void>): Promise<void>;
}

/** Writes one pod's status to the API server, one write at a time and always with the latest status. */
export class StatusWriter {
  readonly #node: Pick<NodeContext, "client" | "clock" | "timers" | "metrics">;
  readonly #subject: StatusSubject;
  #delayedWrite: Timer | null = null;
  #desired: PodStatus | null = null;
  /** The last status that the API server accepted. */
  #written: PodStatus | null = null;
  #writing = false;
  /** The monotonic time since which a status has been waiting to be written, or null if none is. */
  #unwrittenSince: number | null = null;
  #stopped = false;

  constructor(node: Pick<NodeContext, "client" | "clock" | "timers" | "metrics">, subject: StatusSubject) {
    this.#node = node;
    this.#subject = subject;
  }

  stop(): void {
    this.#stopped = true;
    this.#delayedWrite?.cancel();
  }

  /**
   * Queues a status for writing.
   * @param isTransient delays the write briefly. The pod has usually started or ended by then, so one write replaces several.
   */
  report(status: PodStatus, isTransient: boolean): void {
    this.#desired = status;
    this.#unwrittenSince ??= this.#node.clock.monotonic();
    if (isTransient && this.#delayedWrite !== null) return;
    this.#delayedWrite?.cancel();
    this.#delayedWrite = null;
    if (!isTransient) return void this.#write();
    this.#delayedWrite = this.#node.timers.schedule(limits.transientStatusDelayMs, () => {
      this.#delayedWrite = null;
      void this.#write();
    });
  }

  /** Whether the API server has the latest status. */
  get isWritten(): boolean {
    const desired = this.#desired;
    return desired === null || sameJson(this.#written, desired) ||
      statusPatch(this.#subject.pod.status ?? {}, desired) === null;
  }

  async #write(): Promise<void> {
    if (this.#writing) return;
    this.#writing = true;
    let wrote = false;
    let handled: PodStatus | null = null;
    try {
      await this.#subject.retry(async () => {
        for (;;) {
          const { pod, apiUid: uid } = this.#subject;
          const wanted = this.#desired;
          handled = wanted;
          if (wanted === null || uid === null || this.#stopped) return;
          const status = statusPatch(pod.status ?? {}, wanted);
          if (status === null) return this.#settled(wrote);
          const { name = "", namespace } = pod.metadata ?? {};
          const target = { name, ...(namespace === undefined ? {} : { namespace }), subresource: "status" };
          try {
            const response = await this.#node.client.patch<PodObject>(pods, target, "strategic", {
              metadata: { uid },
              status,
            });
            this.#written = wanted;
            wrote = true;
            this.#subject.update(response);
          } catch (error) {
            // The pod was deleted, which the informer will report.
            if (isNotFound(error)) return;
            throw error;
          }
          // Write again only for a newer status. Otherwise a value that the server normalizes would cause a loop.
          if (this.#desired === wanted) return this.#settled(wrote);
        }
      });
    } finally {
      this.#writing = false;
    }
    // A status may have been reported after the loop's last look, while `#writing` still kept it from being written.
    if (this.#desired !== handled && this.#delayedWrite === null && !this.#stopped) await this.#write();
  }

  /** Records that the API server is up to date. @param wrote whether that required a write */
  #settled(wrote: boolean): void {
    const { clock, metrics } = this.#node;
    if (wrote && this.#unwrittenSince !== null) {
      metrics.statusWritten((clock.monotonic() - this.#unwrittenSince) / 1000);
    }
    this.#unwrittenSince = null;
  }
}
