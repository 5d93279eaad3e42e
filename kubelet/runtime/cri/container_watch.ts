import { grpcCode } from "../../../platform/grpc/mod.ts";
import type { Platform, Timer } from "../../../platform/mod.ts";
import type { RuntimeContainer } from "../types.ts";
import { type CriClient, isNotFound } from "./client.ts";
import {
  containerNameLabel,
  imageAnnotation,
  imageIdAnnotation,
  type PodOwner,
  podUidLabel,
  selectorOf,
  specImageAnnotation,
  stdinAnnotation,
  ttyAnnotation,
  valueOf,
} from "./labels.ts";
import { eventsRetryMs, relistMs } from "./limits.ts";
import { containerStates, type CriMessage } from "./messages.ts";

export interface KnownContainer extends RuntimeContainer {
  /** The absolute path of the container's log. */
  readonly logPath: string;
  readonly stdin: boolean;
  readonly tty: boolean;
}

/** The exit code and reason reported for a container whose state is unknown. */
const unknownExit = { exitCode: 137, reason: "ContainerStatusUnknown" } as const;

/**
 * Tracks container states, like upstream's PLEG. It relists every second and on runtime events. Listings lack details,
 * so ContainerStatus is called once for each of a container's three states.
 */
export class ContainerWatch {
  readonly #owner: PodOwner;
  readonly #client: CriClient;
  readonly #deps: Pick<Platform, "timers" | "log">;
  readonly #known = new Map<string, { readonly state: number; readonly container: KnownContainer }>();
  /** Maps each `ID STATE` key from the last listing to its pod's UID. */
  #seen = new Map<string, string>();
  #onChange: (podUid: string) => void = () => {};
  #relisting: Promise<void> | null = null;
  #timer: Timer | null = null;
  #cancelEvents: () => void = () => {};
  #failing = false;
  #stopped = false;

  constructor(owner: PodOwner, client: CriClient, deps: Pick<Platform, "timers" | "log">) {
    this.#owner = owner;
    this.#client = client;
    this.#deps = deps;
  }

  async start(onChange: (podUid: string) => void): Promise<void> {
    this.#onChange = onChange;
    this.#seen = await this.#listStates();
    this.#schedule();
    void this.#listen();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#timer?.cancel();
    this.#cancelEvents();
    await this.#relisting;
  }

  /** Returns a container as of the last listing. */
  get(id: string): KnownContainer | undefined {
    return this.#known.get(id)?.container;
  }

  async list(podUid?: string): Promise<KnownContainer[]> {
    const filter = { label_selector: selectorOf(this.#owner, podUid) };
    const { containers } = await this.#client.call("ListContainers", { filter });
    if (podUid === undefined) {
      const ids = new Set(containers.map(({ id }) => id));
      for (const id of this.#known.keys()) if (!ids.has(id)) this.#known.delete(id);
    }
    const found = await Promise.all(containers.map((each) => this.#describe(each)));
    return found.filter((each) => each !== null).sort((a, b) => b.attempt - a.attempt);
  }

  async #describe(listed: CriMessage<"Container">): Promise<KnownContainer | null> {
    const known = this.#known.get(listed.id);
    if (known?.state === listed.state) return known.container;
    try {
      const { status } = await this.#client.call("ContainerStatus", { container_id: listed.id });
      if (status === undefined) return null;
      const container = containerOf(listed, status);
      this.#known.set(listed.id, { state: status.state, container });
      return container;
    } catch (error) {
      if (isNotFound(error)) return null; // The container was removed after the listing.
      throw error;
    }
  }

  #schedule(): void {
    if (!this.#stopped) this.#timer = this.#deps.timers.schedule(relistMs, () => void this.#relist());
  }

  #relist(): Promise<void> {
    this.#timer?.cancel();
    return this.#relisting ??= this.#compare().finally(() => {
      this.#relisting = null;
      this.#schedule();
    });
  }

  async #compare(): Promise<void> {
    try {
      const before = this.#seen;
      this.#seen = await this.#listStates();
      const changed = new Set<string>();
      for (const [key, podUid] of this.#seen) if (!before.has(key)) changed.add(podUid);
      for (const [key, podUid] of before) if (!this.#seen.has(key)) changed.add(podUid);
      if (!this.#stopped) { for (const podUid of changed) this.#onChange(podUid); }
      this.#failing = false;
    } catch (error) {
      if (!this.#failing && !this.#stopped) {
        this.#deps.log.warn("failed to reach the container runtime", { error: String(error) });
      }
      this.#failing = true;
    }
  }

  /** Lists all containers and sandboxes, as a map from `ID STATE` to pod UID. */
  async #listStates(): Promise<Map<string, string>> {
    const filter = { label_selector: selectorOf(this.#owner) };
    const [{ containers }, { items }] = await Promise.all([
      this.#client.call("ListContainers", { filter }),
      this.#client.call("ListPodSandbox", { filter }),
    ]);
    return new Map(
      [...containers, ...items].map(({ id, state, labels }) => [`${id} ${state}`, valueOf(labels, podUidLabel)]),
    );
  }

  /** Relists on each container event. Runtimes before containerd 1.7 have no events and rely on polling. */
  async #listen(): Promise<void> {
    while (!this.#stopped) {
      const ended = Promise.withResolvers<number>();
      try {
        const call = await this.#client.events(
          () => void this.#relist(),
          (error) => ended.resolve(error?.code ?? grpcCode.ok),
        );
        this.#cancelEvents = () => {
          call.cancel();
          ended.resolve(grpcCode.unimplemented);
        };
        if (this.#stopped) this.#cancelEvents();
        if (await ended.promise === grpcCode.unimplemented) return;
      } catch {
        // The runtime is unreachable, which the periodic relist also detects and logs.
      }
      const waiting = new AbortController();
      this.#cancelEvents = () => waiting.abort();
      await this.#deps.timers.sleep(eventsRetryMs, waiting.signal).catch(() => {});
    }
  }
}

function containerOf(listed: CriMessage<"Container">, status: CriMessage<"ContainerStatus">): KnownContainer {
  const { labels, annotations, pod_sandbox_id: sandboxId } = listed;
  const isUnknown = status.state === containerStates.unknown;
  return {
    id: listed.id,
    sandboxId,
    podUid: valueOf(labels, podUidLabel),
    name: valueOf(labels, containerNameLabel),
    attempt: status.metadata?.attempt ?? 0,
    state: status.state === containerStates.created
      ? "created"
      : status.state === containerStates.running
      ? "running"
      : "exited",
    createdAtMs: millisOf(status.created_at),
    startedAtMs: millisOf(status.started_at),
    finishedAtMs: millisOf(status.finished_at),
    exitCode: isUnknown ? unknownExit.exitCode : status.exit_code,
    reason: isUnknown ? unknownExit.reason : status.reason,
    message: status.message,
    image: valueOf(annotations, imageAnnotation) || (status.image?.image ?? ""),
    ...(valueOf(annotations, specImageAnnotation) ? { specImage: valueOf(annotations, specImageAnnotation) } : {}),
    imageId: valueOf(annotations, imageIdAnnotation) || status.image_ref,
    logPath: status.log_path,
    stdin: valueOf(annotations, stdinAnnotation) === "true",
    tty: valueOf(annotations, ttyAnnotation) === "true",
  };
}

function millisOf(nanoseconds: bigint): number {
  return Number(nanoseconds / 1_000_000n);
}
