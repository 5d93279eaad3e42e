/**
 * Does for the pods of a live run what their nodes' kubelets would. A hollow kubelet cannot, because a pod's end depends
 * on its gang, and because the same run must work on Kubernetes's own control plane.
 */
import type { ContainerState, Pod, PodStatus } from "../../../api/gen/types.ts";
import { pods } from "../../../api/resources.ts";
import { ApiError, type RestClient } from "../../../client/mod.ts";
import type { Clock } from "../../../platform/mod.ts";

type Phase = "Running" | "Succeeded" | "Failed";

export function hasTerminated({ status }: Readonly<Pod>): boolean {
  return status?.phase === "Succeeded" || status?.phase === "Failed";
}

/** The pod may be gone, or its name may belong to another UID by now. */
function ignoreIfGone(error: unknown): void {
  if (!(error instanceof ApiError) || ![404, 409, 422].includes(error.code)) throw error;
}

export class SimulatedNodes {
  readonly #client: RestClient;
  readonly #clock: Clock;
  /** The last write to each pod, by UID. The next one waits for it. */
  readonly #writes = new Map<string, { readonly state: Phase | "deleted"; readonly done: Promise<void> }>();

  constructor(client: RestClient, clock: Clock) {
    this.#client = client;
    this.#clock = clock;
  }

  /** Starts a pod that has got a node, and stops one that is being deleted. Both take no time. */
  async sync(pod: Readonly<Pod>): Promise<void> {
    const { uid = "", name = "", namespace, deletionTimestamp } = pod.metadata ?? {};
    const state = this.#writes.get(uid)?.state;
    if (!pod.spec?.nodeName || state === "deleted") return;
    if (deletionTimestamp === undefined) {
      if (state === undefined && !hasTerminated(pod)) {
        await this.#write(pod, "Running", () => this.#report(pod, "Running"));
      }
      return;
    }
    await this.#write(pod, "deleted", async () => {
      if (state !== "Succeeded" && !hasTerminated(pod)) await this.#report(pod, "Failed");
      await this.#client.delete(pods, name, namespace, { gracePeriodSeconds: 0, preconditions: { uid } });
    });
  }

  succeed(pod: Readonly<Pod>): Promise<void> {
    return this.#write(pod, "Succeeded", () => this.#report(pod, "Succeeded"));
  }

  forget({ metadata }: Readonly<Pod>): void {
    this.#writes.delete(metadata?.uid ?? "");
  }

  #write(
    { metadata: { uid = "" } = {} }: Readonly<Pod>,
    state: Phase | "deleted",
    send: () => Promise<void>,
  ): Promise<void> {
    const done = (this.#writes.get(uid)?.done ?? Promise.resolve()).then(send).catch(ignoreIfGone);
    this.#writes.set(uid, { state, done });
    return done;
  }

  async #report({ metadata, spec }: Readonly<Pod>, phase: Phase): Promise<void> {
    const { name = "", namespace = "", uid } = metadata ?? {};
    const now = new Date(this.#clock.now()).toISOString().replace(/\.\d+Z$/, "Z");
    const ready = phase === "Running";
    const exit = phase === "Failed" ? { exitCode: 143, reason: "Error" } : { exitCode: 0, reason: "Completed" };
    const state: ContainerState = ready
      ? { running: { startedAt: now } }
      : { terminated: { ...exit, finishedAt: now } };
    const status: PodStatus = {
      phase,
      ...ready && { startTime: now },
      conditions: ["Ready", "ContainersReady"].map((type) => ({
        type,
        status: ready ? "True" : "False",
        lastTransitionTime: now,
      })),
      containerStatuses: (spec?.containers ?? []).map(({ name, image = "" }) => ({
        name,
        image,
        imageID: "",
        ready,
        restartCount: 0,
        state,
      })),
    };
    await this.#client.patch(pods, { name, namespace, subresource: "status" }, "strategic", {
      metadata: { uid },
      status,
    });
  }
}
