import type { KubeObject } from "../api/meta.ts";
import type { ResourceInfo } from "../api/resources.ts";
import {
  type ClosableTransport,
  createInformer,
  createWorkQueue,
  type Informer,
  type InformerOptions,
  type RestClient,
  runWorkers,
  type Transport,
  type WorkQueue,
} from "../client/mod.ts";
import type { Platform } from "../platform/mod.ts";
import { maxRetryMs } from "./limits.ts";
import type { MemberCredentials } from "./types.ts";

export interface FederationDeps extends Pick<Platform, "clock" | "timers" | "random" | "log"> {
  readonly hub: Transport;
  readonly connect: (credentials: MemberCredentials) => ClosableTransport;
}

/** Informers and work queues that stop together. */
export class LifecycleScope {
  readonly #deps: FederationDeps;
  readonly #stop = new AbortController();
  readonly #informers = new Set<Pick<Informer<KubeObject>, "stop">>();
  readonly #queues: WorkQueue<string>[] = [];
  readonly #workers: Promise<void>[] = [];

  constructor(deps: FederationDeps) {
    this.#deps = deps;
  }

  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  inform<T extends KubeObject>(client: RestClient, info: ResourceInfo, options: InformerOptions<T> = {}): Informer<T> {
    const informer = createInformer(client, info, options, this.#deps);
    if (this.signal.aborted) return informer;
    this.#informers.add(informer);
    informer.start();
    return informer;
  }

  release(informer: Pick<Informer<KubeObject>, "stop">): void {
    informer.stop();
    this.#informers.delete(informer);
  }

  /** Creates a work queue served by `workers` concurrent calls of `reconcile`. Failed keys are retried with backoff. */
  queue(workers: number, reconcile: (key: string) => Promise<void>): WorkQueue<string> {
    const queue = createWorkQueue<string>(this.#deps, { maxDelayMs: maxRetryMs });
    if (this.signal.aborted) queue.shutdown();
    this.#queues.push(queue);
    // A queue still returns its pending keys after shutdown, so skip them.
    const unlessStopped = async (key: string) => this.signal.aborted ? undefined : await reconcile(key);
    this.#workers.push(runWorkers(queue, workers, unlessStopped, this.#deps.log));
    return queue;
  }

  /** Stops all informers and queues, and waits for running reconciliations to finish. */
  async stop(): Promise<void> {
    this.#stop.abort();
    for (const informer of this.#informers) informer.stop();
    for (const queue of this.#queues) queue.shutdown();
    await Promise.all(this.#workers);
  }
}

/** Calls `listener` with every object that is added or deleted, and with both versions of one that changes. */
export function onChange<T extends KubeObject>(informer: Informer<T>, listener: (object: Readonly<T>) => void): void {
  informer.subscribe({
    added: listener,
    deleted: listener,
    updated(old, object) {
      listener(old);
      listener(object);
    },
  });
}
