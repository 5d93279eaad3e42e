/** Writes to the Kubernetes API at a steady rate, so that a demo says that the API works only when it was seen to. */
import type { ConfigMap } from "../../api/gen/types.ts";
import { configMaps } from "../../api/resources.ts";
import { errorMessage } from "../../base/errors.ts";
import { isNotFound } from "../../client/mod.ts";
import { raceTimeout } from "../../platform/async/mod.ts";
import type { Timer } from "../../platform/mod.ts";
import { requestErrors } from "../engine/recording/rows.ts";
import type { Subject } from "../engine/subjects/subject.ts";
import { RequestLog } from "../engine/traffic/request_log.ts";

export const idlePace = { rate: 1, timeoutMs: 2_000 };

export class ApiProbe implements Disposable {
  pace = idlePace;
  /** The latest request among those that have ended. */
  last: { readonly sentAtMs: number; readonly isOk: boolean } | null = null;
  readonly log = new RequestLog();
  readonly #subject: Subject;
  #timer: Timer | undefined;
  #count = 0;

  constructor(subject: Subject) {
    this.#subject = subject;
  }

  start(): void {
    this.#timer = this.#subject.platform.timers.schedule(1_000 / this.pace.rate, () => this.start());
    void this.#send();
  }

  async #send(): Promise<void> {
    const { clock, timers } = this.#subject.platform;
    const dueMs = clock.monotonic();
    const outcome = this.#write().then(() => "", errorMessage);
    const error = await raceTimeout(timers, this.pace.timeoutMs, outcome, () => requestErrors.timeout);
    this.log.add({ dueMs, latencyMs: clock.monotonic() - dueMs, pod: "", error });
    if (dueMs > (this.last?.sentAtMs ?? -Infinity)) this.last = { sentAtMs: dueMs, isOk: error === "" };
  }

  async #write(): Promise<void> {
    const { client } = this.#subject;
    // The value must change, or the apiserver would answer without asking the store to commit anything.
    const object: ConfigMap = {
      metadata: { name: "sauropod-demo-probe", namespace: "kube-system" },
      data: { count: `${++this.#count}` },
    };
    try {
      await client.update(configMaps, object);
    } catch (error) {
      if (!isNotFound(error)) throw error;
      await client.create(configMaps, object);
    }
  }

  [Symbol.dispose](): void {
    this.#timer?.cancel();
  }
}
