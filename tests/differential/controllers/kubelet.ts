import type { ContainerStatus, Pod, PodStatus } from "../../../api/gen/types.ts";
import { isPodTerminal, podCondition } from "../../../api/pods.ts";
import { pods as podsInfo } from "../../../api/resources.ts";
import { formatTime, parseTime } from "../../../api/time.ts";
import { createWorkQueue, type Informer, keyOf, type RestClient, runWorkers } from "../../../client/mod.ts";
import type { Clock, Platform } from "../../../platform/mod.ts";

/** The behaviour of a pod's containers. A pod begins with the one that its first image is named after. */
export type Behaviour = "pending" | "ready" | "unready" | `crash-${number}` | `exit-${number}`;

/** The pods of a node that is not ready are unready. Nothing is heard of a silent node or its pods. */
export type NodeState = "ready" | "not ready" | "silent";

/** A deleted pod with this grace period runs on until it is told to exit. */
export const slowToStopSeconds = 3_600;

/** Long enough for controllers to see a pod start and stop. No comparison depends on it. */
const transitionMs = 150;
const exitCodeOfSigterm = 143;

/** The kubelet of every node, the same on both sides. It runs nothing: it reports statuses and completes deletions. */
export class Kubelet implements AsyncDisposable {
  readonly #client: RestClient;
  readonly #pods: Informer<Pod>;
  readonly #clock: Clock;
  readonly #queue;
  readonly #working: Promise<void>;
  /** The behaviour that each pod was given, by UID. */
  readonly #told = new Map<string, Behaviour>();
  readonly #reported = new Map<string, Behaviour>();
  readonly #addresses = new Map<string, string>();
  readonly #nodeStates = new Map<string, NodeState>();

  constructor(client: RestClient, pods: Informer<Pod>, platform: Pick<Platform, "clock" | "timers" | "log">) {
    this.#pods = pods;
    this.#clock = platform.clock;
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

  stateOf(node: string): NodeState {
    return this.#nodeStates.get(node) ?? "ready";
  }

  /** Reports the node's pods again, since a controller may have marked them as unready meanwhile. */
  setState(node: string, state: NodeState): void {
    this.#nodeStates.set(node, state);
    for (const pod of this.#pods.list().filter(({ spec }) => spec?.nodeName === node)) {
      this.#reported.delete(pod.metadata?.uid ?? "");
      this.#queue.add(keyOf(pod));
    }
  }

  async #sync(pod: Readonly<Pod> | undefined): Promise<void> {
    if (!pod?.spec?.nodeName) return;
    const nodeState = this.stateOf(pod.spec.nodeName);
    if (nodeState === "silent") return;
    const { name = "", namespace = "", uid = "", deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata ?? {};
    if (isPodTerminal(pod)) {
      if (deletionTimestamp === undefined || deletionGracePeriodSeconds === 0) return;
      return await this.#client.delete(podsInfo, name, namespace, { gracePeriodSeconds: 0, preconditions: { uid } });
    }
    const stops = deletionTimestamp !== undefined && pod.spec.terminationGracePeriodSeconds !== slowToStopSeconds;
    const wanted: Behaviour = stops ? `exit-${exitCodeOfSigterm}` : this.#told.get(uid) ?? behaviourOf(pod);
    const behaviour = wanted === "ready" && nodeState === "not ready" ? "unready" : wanted;
    if (this.#reported.get(uid) === behaviour) return;
    const patch = { metadata: { uid }, status: statusOf(pod, behaviour, this.#addressOf(uid), this.#clock.now()) };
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

function statusOf(pod: Readonly<Pod>, behaviour: Behaviour, podIP: string, now: number): PodStatus {
  // Timestamps have whole seconds, and controllers tell one change from the next by them.
  const last = parseTime(podCondition(pod, "Ready")?.lastTransitionTime ?? "") ?? 0;
  const time = formatTime(Math.max(now, last + 1_000));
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
    containerStatuses: (pod.spec?.containers ?? []).map(({ name, image = "", resources }) => (
      // Kubernetes resizes a pod only if its kubelet reports the resources.
      { name, image, imageID: "", ready, restartCount, state, ...resources?.requests && { resources } }
    )),
  };
}
