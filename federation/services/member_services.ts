import type { WorkQueue } from "../../client/mod.ts";
import { type FederationDeps, LifecycleScope } from "../context.ts";
import type { Member } from "../members.ts";
import { planImport } from "./core/imports.ts";
import type { ServiceSource } from "./core/types.ts";
import { installCrds } from "./install.ts";
import { type CacheEvents, MemberCache } from "./member_cache.ts";
import { performWrites, startQueue } from "./writer.ts";

/** The view of the whole federation that one member needs. */
export interface ClusterSet extends Pick<CacheEvents, "exportChanged" | "serviceChanged"> {
  readonly hubId: string;
  sources(key: string): ServiceSource[];
  exportedKeys(): string[];
  stateChanged(): void;
}

/** Reads one member's exports and writes its imports, with informers and a queue that no other member shares. */
export class MemberServices {
  readonly #member: Member;
  readonly #set: ClusterSet;
  readonly #deps: FederationDeps;
  readonly #scope: LifecycleScope;
  readonly #queue: WorkQueue<string>;
  #state: ServiceSource["state"];
  #cache: MemberCache | null = null;

  constructor(member: Member, set: ClusterSet, deps: FederationDeps) {
    this.#member = member;
    this.#set = set;
    this.#deps = deps;
    this.#scope = new LifecycleScope(deps);
    this.#state = member.isReady ? "starting" : "silent";
    this.#queue = startQueue(member.name, (key) => this.#reconcile(key), this.#scope, deps.log);
  }

  get cache(): MemberCache | null {
    return this.#cache;
  }

  source(key: string): ServiceSource {
    return { cluster: this.#member.name, state: this.#state, objects: this.#cache?.source(key) ?? null };
  }

  /** Enqueues a key if the member is live. Otherwise all its keys are reconciled when it becomes live again. */
  enqueue(key: string): void {
    if (this.#state === "live") this.#queue.add(key);
  }

  stop(): Promise<void> {
    return this.#scope.stop();
  }

  /** Watches the member until `signal` aborts. It uses new informers, since old ones are stale while they back off. */
  async connect(signal: AbortSignal): Promise<void> {
    const { name, rest } = this.#member;
    signal.addEventListener("abort", () => this.#setState("silent"));
    const resources = await installCrds(rest, name, signal, this.#deps);
    if (resources === null) return;
    const cache = new MemberCache(rest, resources, this.#deps);
    signal.addEventListener("abort", () => cache.stop());
    await cache.start();
    if (signal.aborted) return;
    cache.subscribe({
      exportChanged: this.#set.exportChanged,
      serviceChanged: this.#set.serviceChanged,
      importChanged: (key) => this.enqueue(key),
      namespaceAdded: (namespace) => {
        if (this.#state !== "live") return;
        for (const key of this.#set.exportedKeys()) if (key.startsWith(`${namespace}/`)) this.enqueue(key);
      },
    });
    this.#cache = cache;
    this.#setState("live");
  }

  #setState(state: ServiceSource["state"]): void {
    if (state === this.#state || this.#scope.signal.aborted) return;
    this.#state = state;
    this.#set.stateChanged();
  }

  async #reconcile(key: string): Promise<void> {
    const { name, rest } = this.#member;
    const cache = this.#cache;
    const isCurrent = () => this.#state === "live" && !this.#scope.signal.aborted;
    if (cache === null || !isCurrent()) return;
    const writes = planImport(
      { ...cache.importer(name, key), hubId: this.#set.hubId },
      this.#set.sources(key),
      this.#deps.clock.now(),
    );
    await performWrites(writes, { rest, resources: cache.resources }, isCurrent);
  }
}
