import type { Name } from "./names.ts";

/** The settings that a Corefile describes. */
export interface Settings {
  readonly blocks: readonly ServerBlock[];
  /** Where `/health` is answered; null: nowhere. */
  readonly healthPort: number | null;
  readonly readyPort: number | null;
  readonly metricsPort: number | null;
  /** How long queries are answered after the end was asked for. */
  readonly lameduckMs: number;
  /** Whether a changed Corefile is served without a new start. */
  readonly reload: boolean;
}

/** How names in a zone are answered: by each part in turn, until one knows. */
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

/** Null: nothing is passed on; otherwise names in these zones. */
export type Fallthrough = readonly Name[] | null;

export interface ClusterSettings {
  readonly zones: readonly Name[];
  /**
   * The subset of `zones` that serves imported Services. If it is empty, `clusterset.local` serves them while there are
   * any.
   */
  readonly clusterSetZones: readonly Name[];
  readonly pods: "disabled" | "insecure" | "verified";
  readonly ttlSeconds: number;
  readonly endpointPodNames: boolean;
  readonly ignoreEmptyServices: boolean;
  /** Empty: all. */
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
  /** A resolv.conf. */
  | { readonly kind: "file"; readonly path: string };

export interface CacheSettings {
  /** Names outside are not kept. */
  readonly zones: readonly Name[];
  readonly success: CacheLimits;
  readonly denial: CacheLimits;
  /** How long a server's failure is kept. */
  readonly failureSeconds: number;
  /** How long an answer that is over may be given when no server answers. */
  readonly staleSeconds: number;
}

export interface CacheLimits {
  readonly capacity: number;
  readonly maxSeconds: number;
  readonly minSeconds: number;
  /** Names in these are not kept. */
  readonly disabled: readonly Name[];
}

export interface HostsSettings {
  readonly path: string | null;
  readonly zones: readonly Name[];
  /** Lines of a hosts file. */
  readonly lines: readonly string[];
  readonly ttlSeconds: number;
  readonly reverse: boolean;
  readonly fallthrough: Fallthrough;
}

/** Another name that is asked for in the place of one. Answers carry the name that the client knows. */
export interface Rewrite {
  readonly match: "exact" | "prefix" | "suffix" | "substring" | "regex";
  readonly from: string;
  readonly to: string;
  /** Further rules are tried on the result. */
  readonly goesOn: boolean;
}
