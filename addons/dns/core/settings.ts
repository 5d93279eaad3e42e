import type { Name } from "./names.ts";

export interface Settings {
  readonly blocks: readonly ServerBlock[];
  /** The ports of `health`, `ready` and `prometheus`. */
  readonly httpPorts: readonly number[];
  /** How long the server keeps answering queries after shutdown begins. */
  readonly lameduckMs: number;
  /** Whether Corefile changes are applied without a restart. */
  readonly reload: boolean;
  /** A sentence for each part of the Corefile that has no effect. */
  readonly notes: readonly string[];
}

/** The plugins configured for one zone. They are tried in turn until one answers. */
export interface ServerBlock {
  readonly zone: Name;
  readonly errors: boolean;
  readonly logs: readonly LogRule[];
  readonly loadbalance: boolean;
  readonly loop: boolean;
  readonly cache: CacheSettings | null;
  readonly rewrites: readonly Rewrite[];
  readonly hosts: HostsSettings | null;
  readonly cluster: ClusterSettings | null;
  readonly forwards: readonly ForwardSettings[];
}

export const responseClasses = ["success", "denial", "error", "all"] as const;

/** The first rule whose zones contain a name decides whether its query is logged. */
export interface LogRule {
  readonly zones: readonly Name[];
  /** The classes of responses to log. Empty means all. */
  readonly classes: readonly typeof responseClasses[number][];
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
  /** How long an expired response may be served. */
  readonly staleSeconds: number;
  /** An expired response is served only after the upstream servers have failed, and not while they are asked. */
  readonly verifiesStale: boolean;
}

export interface CacheLimits {
  readonly capacity: number;
  readonly maxSeconds: number;
  readonly minSeconds: number;
  /** Names in these zones are not cached. */
  readonly disabled: readonly Name[];
}

export interface HostsSettings {
  readonly path: string;
  /** The file is read again when it changes. */
  readonly reload: boolean;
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
  /** The rewriting is undone in all names of the response, and not only in the owners of the answer. */
  readonly isUndone: boolean;
  readonly answerRules: readonly AnswerRule[];
}

/** A regular expression and its replacement, for the owners of a response's records or the names in their data. */
export interface AnswerRule {
  readonly part: "name" | "value";
  readonly from: string;
  readonly to: string;
}
