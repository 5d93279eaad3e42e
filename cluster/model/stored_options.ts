/** The options of `up` as the spec stores them. */
import type { CompactionPolicy } from "../../store/mod.ts";

/** The entries of `clusterOptions` that the spec stores as they are. Their help explains them. */
export interface StoredOptions {
  readonly allInOne?: boolean;
  readonly zones?: number;
  readonly allocateNodeCidrs?: boolean;
  readonly isolateNodes?: boolean;
  /** In millicores. */
  readonly nodeCpus?: number;
  /** In bytes. */
  readonly nodeMemory?: number;
  readonly nodePods?: number;
  /** Each is `NAME=QUANTITY`. */
  readonly nodeResources?: readonly string[];
  readonly listen?: string;
  readonly tlsSan?: readonly string[];
  readonly virtualIp?: string;
  readonly leaseCheckpoints?: boolean;
  readonly controllers?: readonly string[];
  readonly scheduler?: "built-in" | "none";
  readonly evictionHard?: string;
  /** Each is `NAME=DURATION`. */
  readonly timerOverrides?: readonly string[];
  /** Read them with `clientRateLimitOf`. */
  readonly clientRateLimits?: readonly string[];
}

/** Whether each machine has its own value, or receives the cluster's when it joins. Every node can read a shared one. */
export const storedOptionScopes = {
  allInOne: "machine",
  zones: "shared",
  allocateNodeCidrs: "shared",
  isolateNodes: "shared",
  nodeCpus: "machine",
  nodeMemory: "machine",
  nodePods: "machine",
  nodeResources: "machine",
  listen: "machine",
  tlsSan: "shared",
  virtualIp: "shared",
  leaseCheckpoints: "shared",
  controllers: "shared",
  scheduler: "shared",
  evictionHard: "shared",
  timerOverrides: "shared",
  clientRateLimits: "shared",
} as const satisfies Record<keyof StoredOptions, Scope>;

type Scope = "machine" | "shared";
type Scopes = typeof storedOptionScopes;
type OptionOf<S extends Scope> = { [Name in keyof Scopes]: Scopes[Name] extends S ? Name : never }[keyof Scopes];

export function storedOptionsOfScope<S extends Scope>(scope: S): OptionOf<S>[] {
  // The cast is safe, because the filter does what the type does.
  return Object.entries(storedOptionScopes).flatMap(([name, each]) => each === scope ? [name as OptionOf<S>] : []);
}

export interface ApiServerOptions {
  readonly encryption?: true;
  readonly audit?: true;
  readonly authentication?: true;
  readonly tokens?: true;
  readonly tokenWebhook?: true;
  readonly eventTtlMs?: number;
  readonly admissionPlugins?: { readonly enable: readonly string[]; readonly disable: readonly string[] };
}

/** The store options as the spec stores them. An absent one has its default. */
export interface StoreOptions {
  readonly compaction?: CompactionPolicy;
  /** Null: no quota. */
  readonly quotaBytes?: number | null;
  /** The interval between corruption checks. Zero disables them. */
  readonly corruptCheckMs?: number;
}
