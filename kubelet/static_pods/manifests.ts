import type { Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { Features } from "../../api/versions/mod.ts";
import { errorMessage } from "../../base/errors.ts";
import type { DiskWatch, Platform, Timer } from "../../platform/mod.ts";
import * as limits from "../limits.ts";

type PodObject = Pod & KubeObject;

export interface ManifestWatcherConfig {
  /** The absolute path of the manifest directory, which is created if missing. */
  readonly directory: string;
  readonly nodeName: string;
  readonly features?: Features;
}

export interface ManifestWatcherDeps extends Pick<Platform, "disk" | "clock" | "timers" | "log"> {
  /** Called with the complete current set of static pods. */
  readonly onPods: (pods: readonly Readonly<PodObject>[]) => void;
  /** Called for an invalid manifest, once per file until its error changes. */
  readonly onRefused: (path: string, reason: string) => void;
}

interface ManifestPod {
  readonly path: string;
  readonly pod: Readonly<PodObject>;
}

/**
 * Reads a directory with one pod manifest per file: at start, shortly after changes, and periodically. Subdirectories
 * and dotfiles are skipped; file extensions do not matter.
 */
export class ManifestWatcher {
  readonly #config: ManifestWatcherConfig;
  readonly #deps: ManifestWatcherDeps;
  /** The pod that each manifest describes, by its path. */
  #podsByPath = new Map<string, Readonly<PodObject>>();
  #errorsByPath = new Map<string, string>();
  #watch: DiskWatch | null = null;
  #timer: Timer | null = null;
  #reading: Promise<void> | null = null;
  #needsReread = false;
  #stopped = false;

  constructor(config: ManifestWatcherConfig, deps: ManifestWatcherDeps) {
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
    if (this.#reading !== null) this.#needsReread = true;
    return this.#reading ??= this.#readAll().catch((error) => {
      this.#deps.log.error("cannot read static pods", { directory: this.#config.directory, error: String(error) });
      return false;
    }).then((shouldRetrySoon) => {
      this.#reading = null;
      const shouldRereadSoon = shouldRetrySoon || this.#needsReread;
      this.#needsReread = false;
      this.#schedule(shouldRereadSoon ? limits.manifestRetryMs : limits.manifestCheckMs);
    });
  }

  /** Reads all manifests. @return whether a previously valid one is now invalid, and so may be half written */
  async #readAll(): Promise<boolean> {
    const { disk, onPods, onRefused } = this.#deps;
    const { directory } = this.#config;
    const names = (await disk.list(directory)).filter((name) => !name.startsWith("."));
    const found: ManifestPod[] = [];
    const refused = new Map<string, string>();
    let shouldRetrySoon = false;
    for (const name of names) {
      const path = `${directory}/${name}`;
      try {
        const pod = await this.#podOf(path);
        if (pod !== null) found.push({ path, pod });
      } catch (error) {
        refused.set(path, errorMessage(error));
        // Keep the previous pod for one more read, in case the file is only half written.
        const before = this.#podsByPath.get(path);
        if (before === undefined || this.#errorsByPath.has(path)) continue;
        found.push({ path, pod: before });
        shouldRetrySoon = true;
      }
    }
    const pods = found.length === 0 ? [] : await this.#unique(found, refused);
    if (this.#stopped) return false;
    for (const [path, reason] of refused) if (this.#errorsByPath.get(path) !== reason) onRefused(path, reason);
    this.#errorsByPath = refused;
    this.#podsByPath = new Map(pods.map(({ path, pod }) => [path, pod]));
    onPods(pods.map(({ pod }) => pod));
    return shouldRetrySoon;
  }

  async #unique(found: readonly ManifestPod[], refusedPaths: Map<string, string>): Promise<ManifestPod[]> {
    const { withoutDuplicates } = await loadReader();
    const { pods, refused } = withoutDuplicates(found);
    for (const { path, reason } of refused) refusedPaths.set(path, reason);
    return pods;
  }

  /** Reads one manifest. Returns null for a missing file or a directory. */
  async #podOf(path: string): Promise<Readonly<PodObject> | null> {
    const { disk, clock } = this.#deps;
    const info = await disk.stat(path);
    if (info === null || info.isDirectory) return null;
    if (info.size > limits.maxManifestBytes) throw new Error(`larger than ${limits.maxManifestBytes} bytes`);
    const bytes = await disk.readFile(path);
    const { parseStaticPod } = await loadReader();
    const pod = parseStaticPod(bytes, { ...this.#config, path, now: clock.now() });
    const before = this.#podsByPath.get(path);
    // If the content is unchanged, keep the old object and its first-seen annotation.
    return before?.metadata?.uid === pod.metadata?.uid && before !== undefined ? before : pod;
  }
}

/** Lazily imports the manifest parser, because most nodes never need its validation rules and YAML. */
function loadReader(): Promise<typeof import("./manifest.ts")> {
  return import("./manifest.ts");
}
