import type { Pod, PodStatus } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { alignedDelayMs } from "../../base/aligned_delay.ts";
import { utf8 } from "../../base/bytes.ts";
import type { Timer } from "../../platform/mod.ts";
import { type ComponentState, componentStatus } from "../core/component_status.ts";
import { sameJson } from "../core/status_patch.ts";
import * as limits from "../limits.ts";
import type { NodeContext } from "../node_context.ts";
import { retry } from "../retry.ts";
import { StatusWriter } from "../status_writer.ts";
import type { ComponentLog } from "./component_log.ts";
import { parseStaticPod } from "./manifest.ts";
import type { StaticPodWorker } from "./static_pods.ts";

type PodObject = Pod & KubeObject;

/** A process of the cluster that has a mirror pod on this node, although the kubelet does not run it. */
export interface MirroredComponent {
  /** The pod, with one container, as a static pod's manifest would have it. */
  readonly manifest: Pod;
  readonly address: string;
  /** The component's key in the result of `ComponentSource.states`. */
  readonly process: string;
  readonly log: ComponentLog;
}

export interface ComponentSource {
  list(): readonly MirroredComponent[];
  /** Returns the state of each process. Rejects if the supervisor cannot be reached. */
  states(): Promise<ReadonlyMap<string, ComponentState>>;
}

type Deps = Pick<NodeContext, "nodeName" | "hostIP" | "client" | "clock" | "timers" | "random" | "log" | "metrics"> & {
  /** Receives the pods whenever the set changes. */
  readonly onPods: () => void;
  readonly onEnded: (uid: string) => void;
};

/** Keeps the status of the components' mirror pods current. `StaticPods` creates and deletes those pods. */
export class ComponentPods {
  readonly #source: ComponentSource;
  readonly #deps: Deps;
  readonly #workers = new Map<string, ComponentWorker>();
  readonly #abort = new AbortController();
  #listed: readonly MirroredComponent[] = [];
  #wanted: { readonly pod: PodObject; readonly component: MirroredComponent }[] = [];
  #states: ReadonlyMap<string, ComponentState> = new Map();
  #failures = 0;
  #timer: Timer | null = null;

  constructor(source: ComponentSource, deps: Deps) {
    this.#source = source;
    this.#deps = deps;
  }

  get pods(): PodObject[] {
    return this.#wanted.map(({ pod }) => pod);
  }

  start(): void {
    void this.#poll();
  }

  stop(): void {
    this.#abort.abort(new Error("the kubelet is stopping"));
    this.#timer?.cancel();
    for (const worker of this.#workers.values()) worker.stop();
  }

  /** Returns a worker for one of {@linkcode pods}, or null for any other pod. */
  run(pod: Readonly<PodObject>): StaticPodWorker | null {
    const component = this.#wanted.find((each) => each.pod === pod)?.component;
    if (component === undefined) return null;
    const worker = new ComponentWorker(pod, component, this.#abort.signal, {
      ...this.#deps,
      onEnded: (uid) => {
        this.#workers.delete(uid);
        this.#deps.onEnded(uid);
      },
    });
    this.#workers.set(worker.uid, worker);
    worker.observe(this.#states.get(component.process));
    return worker;
  }

  find(namespace: string, name: string): { pod: Readonly<PodObject>; component: MirroredComponent } | undefined {
    return this.#workers.values().find(({ pod }) =>
      pod.metadata?.namespace === namespace && pod.metadata.name === name
    );
  }

  async #poll(): Promise<void> {
    const { clock, timers, log } = this.#deps;
    try {
      this.#list();
      if (this.#wanted.length > 0) this.#states = await this.#source.states();
      this.#failures = 0;
    } catch (error) {
      log.debug("cannot read the components' states", { error: String(error) });
      // The supervisor is briefly down during an upgrade, so mark components not ready only after several failures.
      if (++this.#failures >= limits.componentPollFailures) {
        const problem = "the supervisor does not answer, so the state is unknown";
        this.#states = new Map([...this.#states].map(([name, state]) => [name, { ...state, problem }]));
      }
    }
    if (this.#abort.signal.aborted) return;
    for (const worker of this.#workers.values()) worker.observe(this.#states.get(worker.component.process));
    const isSettled = this.#wanted.every(({ component }) => this.#states.get(component.process)?.problem === null);
    const periodMs = isSettled ? limits.componentPollMs : limits.componentUnreadyPollMs;
    this.#timer = timers.schedule(alignedDelayMs(clock.now(), periodMs), () => void this.#poll());
  }

  #list(): void {
    const listed = this.#source.list();
    if (sameJson(listed, this.#listed)) return;
    const { nodeName, clock, onPods } = this.#deps;
    this.#wanted = listed.map((component) => {
      // The path is part of the UID, so a pod whose address changes is replaced.
      const source = { path: component.address, nodeName, now: clock.now() };
      return { pod: parseStaticPod(utf8(JSON.stringify(component.manifest)), source), component };
    });
    this.#listed = listed;
    onPods();
  }
}

class ComponentWorker implements StaticPodWorker {
  readonly uid: string;
  readonly component: MirroredComponent;
  /** The mirror pod, or the static pod while there is none. */
  pod: Readonly<PodObject>;
  apiUid: string | null = null;
  readonly #deps: Deps;
  readonly #signal: AbortSignal;
  readonly #writer: StatusWriter;
  #state: ComponentState | undefined;
  #status: PodStatus | null = null;
  #restartsBefore: number | null = null;

  constructor(pod: Readonly<PodObject>, component: MirroredComponent, signal: AbortSignal, deps: Deps) {
    this.uid = pod.metadata?.uid ?? "";
    this.pod = pod;
    this.component = component;
    this.#deps = deps;
    this.#signal = signal;
    this.#writer = new StatusWriter(deps, this);
  }

  observe(state: ComponentState | undefined): void {
    this.#state = state;
    this.#report();
  }

  mirrored(mirror: Readonly<PodObject> | null): void {
    this.apiUid = mirror?.metadata?.uid ?? null;
    if (mirror !== null) this.pod = mirror;
    this.#report();
  }

  update(pod: Readonly<PodObject>): void {
    if (pod.metadata?.uid === this.apiUid) this.pod = pod;
  }

  retry(work: () => Promise<void>): Promise<void> {
    const entry = {
      message: "failed to update the status of a mirror pod, will retry",
      pod: this.pod.metadata?.name ?? "",
    };
    return retry(this.#deps, this.#signal, entry, work);
  }

  remove(): void {
    this.stop();
    this.#deps.onEnded(this.uid);
  }

  stop(): void {
    this.#writer.stop();
  }

  #report(): void {
    const state = this.#state;
    // The first status must wait for the mirror pod, which holds the restart count from an earlier kubelet.
    if (state === undefined || (this.#status === null && this.apiUid === null)) return;
    const { name: container = "", image = "" } = this.pod.spec?.containers[0] ?? {};
    this.#status = componentStatus(this.#status ?? this.pod.status ?? {}, state, {
      container,
      image,
      podIP: this.component.address,
      hostIP: this.#deps.hostIP,
      now: this.#deps.clock.now(),
      restartsBefore: this.#restartsBefore,
    });
    if (state.process !== null) this.#restartsBefore = state.restarts;
    this.#writer.report(this.#status, false);
  }
}
