import type { Name } from "./names.ts";

export interface Settings {
  readonly blocks: readonly ServerBlock[];
  /** The port that serves `/health`, or null if it is disabled. */
  readonly healthPort: number | null;
  readonly readyPort: number | null;
  readonly metricsPort: number | null;
  /** How long the server keeps answering queries after shutdown begins. */
  readonly lameduckMs: number;
  /** Whether Corefile changes are applied without a restart. */
  readonly reload: boolean;
}

/** The plugins configured for one zone. They are tried in turn until one answers. */
export interface ServerBlock {
  readonly zone: Name;
  readonly errors: boolean;
  readonly log: boolean;
  readonly loadbalance: boolean;
  readonly loop: boolean;
  readonly cache: CacheSettings | null;
  readonly rewrites: readonly Rewrite[];
  readonly hosts: HostsSettings | null;
  readonly cluster: ClusterSettings | null;
  readonly forwards: readonly ForwardSettings[];
}

/** The zones in which unknown names fall through to the next plugin, or null for none. */
export type Fallthrough = readonly Name[] | null;

export interface ClusterSettings {
  readonly zones: readonly Name[];
  /** The zones for imported Services. If empty, `clusterset.local` is served while any Service is imported. */
  readonly clusterSetZones: readonly Name[];
  readonly pods: "disabled" | "insecure" | "verified";
  readonly ttlSeconds: number;
  readonly endpointPodNames: boolean;
  readonly ignoreEmptyServices: boolean;
  /** The namespaces to expose. Empty means all. */
  readonly namespaces: readonly string[];
  readonly fallthrough: Fallthrough;
}

export interface ForwardSettings {
  readonly zone: Name;
  readonly except: readonly Name[];
  readonly to: readonly ForwardTarget[];
  readonly policy: "random" | "round_robin" | "sequential";
  readonly forceTcp: boolean;
  readonly maxConcurrent: number;
}

export type ForwardTarget =
  | { readonly kind: "server"; readonly host: string; readonly port: number }
  | { readonly kind: "file"; readonly path: string };

export interface CacheSettings {
  readonly zones: readonly Name[];
  readonly success: CacheLimits;
  readonly denial: CacheLimits;
  /** How long a SERVFAIL response is cached. */
  readonly failureSeconds: number;
  /** How long an expired response may be served while no upstream responds. */
  readonly staleSeconds: number;
}

export interface CacheLimits {
  readonly capacity: number;
  readonly maxSeconds: number;
  readonly minSeconds: number;
  /** Names in these zones are not cached. */
  readonly disabled: readonly Name[];
}

export interface HostsSettings {
  readonly path: string | null;
  readonly zones: readonly Name[];
  readonly lines: readonly string[];
  readonly ttlSeconds: number;
  readonly reverse: boolean;
  readonly fallthrough: Fallthrough;
}

/** A rule that rewrites the queried name. Responses carry the client's original name. */
export interface Rewrite {
  readonly match: "exact" | "prefix" | "suffix" | "substring" | "regex";
  readonly from: string;
  readonly to: string;
  /** Further rules are tried on the result. */
  readonly goesOn: boolean;
}
