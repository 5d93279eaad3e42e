import type { ContainerStatus, Pod, PodStatus } from "../../../api/gen/types.ts";
import { isPodTerminal, podCondition } from "../../../api/pods.ts";
import { pods as podsInfo } from "../../../api/resources.ts";
import { formatTime, parseTime } from "../../../api/time.ts";
import { createWorkQueue, type Informer, keyOf, type RestClient, runWorkers } from "../../../client/mod.ts";
import type { Platform } from "../../../platform/mod.ts";

/** The behaviour of a pod's containers. A pod begins with the one that its first image is named after. */
export type Behaviour = "pending" | "ready" | "unready" | `crash-${number}` | `exit-${number}`;

/** A deleted pod with this grace period runs on until it is told to exit. */
export const slowToStopSeconds = 3_600;

/** Long enough for controllers to see a pod start and stop. No comparison depends on it. */
const transitionMs = 150;
const exitCodeOfSigterm = 143;

/** The kubelet of every node, the same on both sides. It runs nothing: it reports statuses and completes deletions. */
export class Kubelet implements AsyncDisposable {
  readonly #client: RestClient;
  readonly #queue;
  readonly #working: Promise<void>;
  /** The behaviour that each pod was given, by UID. */
  readonly #told = new Map<string, Behaviour>();
  readonly #reported = new Map<string, Behaviour>();
  readonly #addresses = new Map<string, string>();

  constructor(client: RestClient, pods: Informer<Pod>, platform: Platform) {
    this.#client = client;
    this.#queue = createWorkQueue<string>(platform);
    const changed = (pod: Readonly<Pod>) => this.#queue.addAfter(keyOf(pod), transitionMs);
    pods.subscribe({ added: changed, updated: (_, pod) => changed(pod) });
    this.#working = runWorkers(this.#queue, 16, (key) => this.#sync(pods.get(key)), platform.log);
  }

  tell(pod: Readonly<Pod>, behaviour: Behaviour): void {
    this.#told.set(pod.metadata?.uid ?? "", behaviour);
    this.#queue.add(keyOf(pod));
  }

  async #sync(pod: Readonly<Pod> | undefined): Promise<void> {
    if (!pod?.spec?.nodeName) return;
    const { name = "", namespace = "", uid = "", deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata ?? {};
    if (isPodTerminal(pod)) {
      if (deletionTimestamp === undefined || deletionGracePeriodSeconds === 0) return;
      return await this.#client.delete(podsInfo, name, namespace, { gracePeriodSeconds: 0, preconditions: { uid } });
    }
    const stops = deletionTimestamp !== undefined && pod.spec.terminationGracePeriodSeconds !== slowToStopSeconds;
    const behaviour: Behaviour = stops ? `exit-${exitCodeOfSigterm}` : this.#told.get(uid) ?? behaviourOf(pod);
    if (this.#reported.get(uid) === behaviour) return;
    const patch = { metadata: { uid }, status: statusOf(pod, behaviour, this.#addressOf(uid)) };
    await this.#client.patch(podsInfo, { name, namespace, subresource: "status" }, "strategic", patch);
    this.#reported.set(uid, behaviour);
  }

  /** Nothing dials it. */
  #addressOf(uid: string): string {
    const { size } = this.#addresses;
    const address = this.#addresses.get(uid) ?? `198.18.${size >> 7}.${1 + size % 128}`;
    this.#addresses.set(uid, address);
    return address;
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#queue.shutdown();
    return this.#working;
  }
}

function behaviourOf({ spec }: Readonly<Pod>): Behaviour {
  // Scenarios make images by `podSpec`, which takes a Behaviour.
  return spec?.containers[0]?.image?.split(":")[0] as Behaviour;
}

function statusOf(pod: Readonly<Pod>, behaviour: Behaviour, podIP: string): PodStatus {
  // Timestamps have whole seconds, and controllers tell one change from the next by them.
  const last = parseTime(podCondition(pod, "Ready")?.lastTransitionTime ?? "") ?? 0;
  const time = formatTime(Math.max(Date.now(), last + 1_000));
  const [verb, argument] = behaviour.split("-");
  const number = Number(argument ?? 0);
  const ready = behaviour === "ready";
  const state: ContainerStatus["state"] = verb === "exit"
    ? { terminated: { exitCode: number, startedAt: time, finishedAt: time } }
    : verb === "ready" || verb === "unready"
    ? { running: { startedAt: time } }
    : { waiting: { reason: verb === "crash" ? "CrashLoopBackOff" : "ContainerCreating" } };
  const restartCount = verb === "crash" ? number : 0;
  return {
    phase: verb === "pending" ? "Pending" : verb !== "exit" ? "Running" : number === 0 ? "Succeeded" : "Failed",
    startTime: pod.status?.startTime ?? time,
    ...(verb === "pending" ? {} : { podIP, podIPs: [{ ip: podIP }] }),
    conditions: [{ type: "Ready", status: ready ? "True" : "False", lastTransitionTime: time }],
    containerStatuses: (pod.spec?.containers ?? []).map(({ name, image = "" }) => (
      { name, image, imageID: "", ready, restartCount, state }
    )),
  };
}
