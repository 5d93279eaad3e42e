import { allContainers } from "../api/pods.ts";
import { concatBytes, fromUtf8 } from "../base/bytes.ts";
import type { Pod } from "../api/gen/types.ts";
import * as limits from "./limits.ts";
import type { NodeContext } from "./node_context.ts";
import type { RuntimeContainer } from "./runtime/types.ts";
import { containerLog, readToLogEnd } from "./server/logs.ts";

/** Reads and caches the termination messages of one pod's exited containers. */
export class TerminationMessages {
  readonly #node: Pick<NodeContext, "runtime" | "files" | "log">;
  readonly #known = new Map<string, string>();

  constructor(node: Pick<NodeContext, "runtime" | "files" | "log">) {
    this.#node = node;
  }

  /** Returns the containers with their termination messages filled in. */
  async addTo(pod: Readonly<Pod>, containers: readonly RuntimeContainer[]): Promise<RuntimeContainer[]> {
    for (const id of this.#known.keys()) if (!containers.some((each) => each.id === id)) this.#known.delete(id);
    return await Promise.all(containers.map(async (container) => {
      if (container.state !== "exited") return container;
      let message = this.#known.get(container.id);
      if (message === undefined) {
        message = await this.#read(pod, container).catch((error) => `Error on reading termination log: ${error}`);
        this.#known.set(container.id, message);
      }
      return { ...container, message };
    }));
  }

  async #read(pod: Readonly<Pod>, container: RuntimeContainer): Promise<string> {
    const { runtime, files } = this.#node;
    if (container.message !== "") return container.message;
    const { podUid, name, attempt, exitCode } = container;
    const left = runtime.isolates && files !== null ? await files.readTerminationMessage(podUid, name, attempt) : "";
    if (left !== "" || exitCode === 0 || !runtime.reachable) return left;
    const spec = allContainers(pod.spec).find((each) => each.name === name);
    return spec?.terminationMessagePolicy === "FallbackToLogsOnError" ? await this.#endOfLog(container.id) : "";
  }

  async #endOfLog(id: string): Promise<string> {
    const last: Uint8Array[] = [];
    await readToLogEnd(containerLog(this.#node.runtime, id), (lines) => {
      for (const { text } of lines) last.push(text);
      last.splice(0, last.length - limits.maxTerminationLogLines);
    });
    const bytes = concatBytes(last);
    return fromUtf8(bytes.subarray(Math.max(0, bytes.length - limits.maxTerminationLogBytes)));
  }
}
