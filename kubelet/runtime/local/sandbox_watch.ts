import { fromUtf8 } from "../../../base/bytes.ts";
import { type Disk, DiskError, type Platform, type Timer } from "../../../platform/mod.ts";
import { type ProcessId, runningProcessOf } from "../../../platform/process_id.ts";
import * as limits from "../../limits.ts";

/** Notices when the process that holds a sandbox's namespaces dies. */
export class SandboxWatch {
  readonly #deps: Pick<Platform, "disk" | "timers">;
  readonly #onLost: (id: string) => void;
  /** The watched sandboxes, each with the timer of its next check if it is being polled. */
  readonly #watched = new Map<string, Timer | null>();

  constructor(deps: Pick<Platform, "disk" | "timers">, onLost: (id: string) => void) {
    this.#deps = deps;
    this.#onLost = onLost;
  }

  /** @param pollFrom resolves when the holder may have died; until then, the watch costs nothing */
  add(id: string, holder: ProcessId, pollFrom: Promise<void>): void {
    this.#watched.set(id, null);
    void pollFrom.then(() => this.#check(id, holder));
  }

  remove(id: string): void {
    this.#watched.get(id)?.cancel();
    this.#watched.delete(id);
  }

  stop(): void {
    for (const id of this.#watched.keys()) this.remove(id);
  }

  async #check(id: string, holder: ProcessId): Promise<void> {
    if (!this.#watched.has(id)) return;
    const isHeld = await mayBeAlive(this.#deps.disk, holder);
    if (!this.#watched.has(id)) return;
    if (isHeld) {
      this.#watched.set(id, this.#deps.timers.schedule(limits.adoptedPollMs, () => void this.#check(id, holder)));
    } else {
      this.#watched.delete(id);
      this.#onLost(id);
    }
  }
}

/** A failed read, as for lack of file descriptors, is no evidence that the process has died. */
function mayBeAlive(disk: Disk, { pid, startTime }: ProcessId): Promise<boolean> {
  return disk.readFile(`/proc/${pid}/stat`).then(
    (stat) => runningProcessOf(pid, fromUtf8(stat))?.startTime === startTime,
    (error) => !(error instanceof DiskError && error.kind === "notFound"),
  );
}
