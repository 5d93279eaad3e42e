import type { Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { errorMessage } from "../../base/errors.ts";
import type { DiskWatch, Platform, Timer } from "../../platform/mod.ts";
import * as limits from "../limits.ts";

type PodObject = Pod & KubeObject;

export interface ManifestsConfig {
  /** Absolute. Made when it is missing. */
  readonly directory: string;
  readonly nodeName: string;
}

export interface ManifestsDeps extends Pick<Platform, "disk" | "clock" | "timers" | "log"> {
  /** All pods that the files describe now. */
  readonly onPods: (pods: readonly Readonly<PodObject>[]) => void;
  /** A file is no static pod; said once, until it changes its fault. */
  readonly onRefused: (path: string, reason: string) => void;
}

interface Described {
  readonly path: string;
  readonly pod: Readonly<PodObject>;
}

/**
 * Reads a directory of pods, a file each: at the start, soon after something in it has changed, and from time to time.
 * Directories and names that begin with a dot are passed over; whatever else a name ends in, it is read.
 */
export class Manifests {
  readonly #config: ManifestsConfig;
  readonly #deps: ManifestsDeps;
  /** The pod that each manifest describes, by its path. */
  #described = new Map<string, Readonly<PodObject>>();
  #refused = new Map<string, string>();
  #watch: DiskWatch | null = null;
  #timer: Timer | null = null;
  #reading: Promise<void> | null = null;
  #again = false;
  #stopped = false;

  constructor(config: ManifestsConfig, deps: ManifestsDeps) {
    this.#config = config;
    this.#deps = deps;
  }

  /** Resolves when the directory has been read once. */
  async start(): Promise<void> {
    const { disk, log } = this.#deps;
    const { directory } = this.#config;
    try {
      await disk.mkdir(directory);
      this.#watch = disk.watch?.(directory, () => this.#schedule(limits.manifestSettleMs)) ?? null;
    } catch (error) {
      log.warn("failed to watch the static pod directory: polling it instead", { directory, error: String(error) });
    }
    await this.#read();
    if (this.#stopped) this.stop();
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
    this.#watch?.close();
    this.#watch = null;
  }

  #schedule(delayMs: number): void {
    this.#timer?.cancel();
    if (!this.#stopped) this.#timer = this.#deps.timers.schedule(delayMs, () => void this.#read());
  }

  #read(): Promise<void> {
    if (this.#reading !== null) this.#again = true;
    return this.#reading ??= this.#readAll().catch((error) => {
      this.#deps.log.error("cannot read static pods", { directory: this.#config.directory, error: String(error) });
      return false;
    }).then((isUnsure) => {
      this.#reading = null;
      const isHurried = isUnsure || this.#again;
      this.#again = false;
      this.#schedule(isHurried ? limits.manifestRetryMs : limits.manifestCheckMs);
    });
  }

  /** @return whether a file that was a pod's is none now: it may be half written */
  async #readAll(): Promise<boolean> {
    const { disk, onPods, onRefused } = this.#deps;
    const { directory } = this.#config;
    const names = (await disk.list(directory)).filter((name) => !name.startsWith("."));
    const found: Described[] = [];
    const refused = new Map<string, string>();
    let isUnsure = false;
    for (const name of names) {
      const path = `${directory}/${name}`;
      try {
        const pod = await this.#podOf(path);
        if (pod !== null) found.push({ path, pod });
      } catch (error) {
        refused.set(path, errorMessage(error));
        // The pod of an unreadable file stays until the file is read again.
        const before = this.#described.get(path);
        if (before === undefined || this.#refused.has(path)) continue;
        found.push({ path, pod: before });
        isUnsure = true;
      }
    }
    const pods = found.length === 0 ? [] : await this.#unique(found, refused);
    if (this.#stopped) return false;
    for (const [path, reason] of refused) if (this.#refused.get(path) !== reason) onRefused(path, reason);
    this.#refused = refused;
    this.#described = new Map(pods.map(({ path, pod }) => [path, pod]));
    onPods(pods.map(({ pod }) => pod));
    return isUnsure;
  }

  async #unique(found: readonly Described[], refusedPaths: Map<string, string>): Promise<Described[]> {
    const { withoutDuplicates } = await loadReader();
    const { pods, refused } = withoutDuplicates(found);
    for (const { path, reason } of refused) refusedPaths.set(path, reason);
    return pods;
  }

  /** Null: nothing to read. */
  async #podOf(path: string): Promise<Readonly<PodObject> | null> {
    const { disk, clock } = this.#deps;
    const info = await disk.stat(path);
    if (info === null || info.isDirectory) return null;
    if (info.size > limits.maxManifestBytes) throw new Error(`larger than ${limits.maxManifestBytes} bytes`);
    const bytes = await disk.readFile(path);
    const { staticPodOf } = await loadReader();
    const pod = staticPodOf(bytes, { path, nodeName: this.#config.nodeName, now: clock.now() });
    const before = this.#described.get(path);
    // The same content is the same pod, seen since then.
    return before?.metadata?.uid === pod.metadata?.uid && before !== undefined ? before : pod;
  }
}

/** Loaded when needed: rules and YAML, which most nodes never read. */
function loadReader(): Promise<typeof import("./manifest.ts")> {
  return import("./manifest.ts");
}
