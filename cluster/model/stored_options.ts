/** The options of `up` as the spec stores them. */
import type { CompactionPolicy } from "../../store/mod.ts";

/** These are the entries of `clusterOptions` with `isStored`, whose help explains them. */
export interface StoredOptions {
  readonly allInOne?: boolean;
  readonly allocateNodeCidrs?: boolean;
  readonly isolateNodes?: boolean;
  /** In millicores. */
  readonly nodeCpus?: number;
  /** In bytes. */
  readonly nodeMemory?: number;
  readonly listen?: string;
  readonly tlsSan?: readonly string[];
  readonly virtualIp?: string;
  readonly leaseCheckpoints?: boolean;
  readonly controllers?: readonly string[];
  readonly evictionHard?: string;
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
