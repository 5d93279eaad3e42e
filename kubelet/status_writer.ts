import type { KubeObject } from "../api/meta.ts";
import type { Pod, PodStatus } from "../api/gen/types.ts";
import { pods } from "../api/resources.ts";
import { isNotFound } from "../client/mod.ts";
import type { Timer } from "../platform/mod.ts";
import { sameJson, statusPatch } from "./core/status_patch.ts";
import * as limits from "./limits.ts";
import type { NodeContext } from "./node_context.ts";

type PodObject = Pod & KubeObject;

/** The pod whose status is written. */
export interface StatusSubject {
  readonly pod: Readonly<PodObject>;
  /** The UID of the pod's object in the API, or null if it has none now. */
  readonly apiUid: string | null;
  /** The API has it as this now. */
  update(pod: Readonly<PodObject>): void;
  /** Until `work` succeeds or the kubelet stops. */
  retry(work: () => Promise<void>): Promise<void>;
}

/** Brings what the kubelet says of one pod to the API: one write at a time, always the newest. */
export class StatusWriter {
  readonly #node: Pick<NodeContext, "client" | "clock" | "timers" | "metrics">;
  readonly #subject: StatusSubject;
  /** Until what a starting pod has to say is written. */
  #later: Timer | null = null;
  #desired: PodStatus | null = null;
  /** The last one that the API took. */
  #written: PodStatus | null = null;
  #writing = false;
  /** When what the API has began to differ, monotonic; null: it does not. */
  #unwrittenSince: number | null = null;
  #stopped = false;

  constructor(node: Pick<NodeContext, "client" | "clock" | "timers" | "metrics">, subject: StatusSubject) {
    this.#node = node;
    this.#subject = subject;
  }

  /** Nothing more is written. */
  stop(): void {
    this.#stopped = true;
    this.#later?.cancel();
  }

  /**
   * @param isPassing something of the pod is being started. Its status waits a moment: mostly the pod runs by then, and one
   * write says all, where several would have held that one up.
   */
  report(status: PodStatus, isPassing: boolean): void {
    this.#desired = status;
    this.#unwrittenSince ??= this.#node.clock.monotonic();
    if (isPassing && this.#later !== null) return;
    this.#later?.cancel();
    this.#later = null;
    if (!isPassing) return void this.#write();
    this.#later = this.#node.timers.schedule(limits.startingStatusMs, () => {
      this.#later = null;
      void this.#write();
    });
  }

  /** Whether the API has the last word. */
  get isWritten(): boolean {
    const wanted = this.#desired;
    return wanted === null || sameJson(this.#written, wanted) ||
      statusPatch(this.#subject.pod.status ?? {}, wanted) === null;
  }

  async #write(): Promise<void> {
    if (this.#writing) return;
    this.#writing = true;
    let wrote = false;
    try {
      await this.#subject.retry(async () => {
        for (;;) {
          const { pod, apiUid: uid } = this.#subject;
          const wanted = this.#desired;
          if (wanted === null || uid === null || this.#stopped) return;
          const status = statusPatch(pod.status ?? {}, wanted);
          if (status === null) return this.#settled(wrote);
          const { name = "", namespace } = pod.metadata ?? {};
          const target = { name, ...(namespace === undefined ? {} : { namespace }), subresource: "status" };
          try {
            const answer = await this.#node.client.patch<PodObject>(pods, target, "strategic", {
              metadata: { uid },
              status,
            });
            this.#written = wanted;
            wrote = true;
            this.#subject.update(answer);
          } catch (error) {
            // The object has gone: the informer will say so.
            if (isNotFound(error)) return;
            throw error;
          }
          // Only what was decided since is written next: an API that keeps a value its own way is not argued with.
          if (this.#desired === wanted) return this.#settled(wrote);
        }
      });
    } finally {
      this.#writing = false;
    }
  }

  /** The API has all that was decided. @param wrote something had to be written for it */
  #settled(wrote: boolean): void {
    const { clock, metrics } = this.#node;
    if (wrote && this.#unwrittenSince !== null) {
      metrics.statusWritten((clock.monotonic() - this.#unwrittenSince) / 1000);
    }
    this.#unwrittenSince = null;
  }
}
