import type { Pod } from "../api/gen/types.ts";
import { allContainers } from "../api/pods.ts";
import { minimumGraceSeconds } from "./core/lifecycle.ts";
import { simulatedStopMs, unlessInvalid } from "./core/simulation.ts";
import { handlersFor, runHook } from "./handlers.ts";
import type { NodeContext } from "./node_context.ts";

export interface StopRequest {
  readonly id: string;
  readonly name: string;
  readonly graceSeconds: number;
  /** The message of the Killing event. */
  readonly message: string;
}

type RecordEvent = (container: string, type: "Normal" | "Warning", reason: string, message: string) => void;

/** Runs the preStop hooks of one pod's containers, once per instance, however often it is told to stop. */
export class PreStopHooks {
  readonly #node: Pick<NodeContext, "timers" | "prober">;
  readonly #recordEvent: RecordEvent;
  readonly #begun = new Map<string, { readonly done: Promise<void>; readonly abort: AbortController }>();

  constructor(node: Pick<NodeContext, "timers" | "prober">, recordEvent: RecordEvent) {
    this.#node = node;
    this.#recordEvent = recordEvent;
  }

  /** Starts a container's hook or joins the one under way, and cuts it short when this request's grace is over. */
  async run(pod: Readonly<Pod>, podIP: string, stop: StopRequest): Promise<void> {
    const { done, abort } = this.#begun.getOrInsertComputed(stop.id, () => {
      const abort = new AbortController();
      return { abort, done: this.#execute(pod, podIP, stop, abort.signal) };
    });
    // A simulated container's hook stands also for the time after SIGTERM.
    const isScripted = handlersFor(this.#node.prober.handlers, pod, stop.name) === null;
    const seconds = Math.max(stop.graceSeconds, isScripted ? minimumGraceSeconds : 0);
    const timer = this.#node.timers.schedule(seconds * 1000, () => abort.abort(new Error("the grace is over")));
    await done.finally(() => timer.cancel());
  }

  /** Aborts and forgets the hooks of all other containers. */
  keepOnly(running: readonly { readonly id: string }[]): void {
    for (const [id, { abort }] of this.#begun) {
      if (running.some((each) => each.id === id)) continue;
      this.#begun.delete(id);
      abort.abort(new Error("the hook is no longer needed"));
    }
  }

  async #execute(
    pod: Readonly<Pod>,
    podIP: string,
    { id, name, message, graceSeconds }: StopRequest,
    signal: AbortSignal,
  ): Promise<void> {
    this.#recordEvent(name, "Normal", "Killing", message);
    const { timers, prober } = this.#node;
    const handlers = handlersFor(prober.handlers, pod, name);
    if (handlers === null) {
      const stopMs = unlessInvalid(() => simulatedStopMs(pod, name), 0);
      // The sleep rejects only when it is cut short.
      if (stopMs > 0) await timers.sleep(stopMs, signal).catch(() => {});
      return;
    }
    const spec = allContainers(pod.spec).find((each) => each.name === name);
    if (spec?.lifecycle?.preStop === undefined || graceSeconds === 0) return;
    const outcome = await runHook(spec.lifecycle.preStop, { containerId: id, spec, podIP }, { signal }, handlers);
    if (!outcome.ok && this.#begun.has(id)) {
      this.#recordEvent(name, "Warning", "FailedPreStopHook", "PreStopHook failed");
    }
  }
}
