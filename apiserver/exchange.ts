import type { Deprecation } from "../api/versions/apis.ts";
import type { RequestContext } from "../platform/mod.ts";
import type { Span } from "../platform/tracing/mod.ts";
import type { AuditDecision } from "./audit/policy.ts";
import type { User } from "./authn/user.ts";
import type { RequestInfo } from "./request_info.ts";

/** A request and its state in the filter chain. Filters set `user` and `body`. */
export interface Exchange {
  /** The method and the headers. Batched writes share this object, so use `url` and `body` for the rest. */
  readonly request: Request;
  readonly context: RequestContext;
  readonly url: URL;
  readonly info: RequestInfo;
  readonly auditId: string;
  /** Milliseconds since the epoch. It is set only while pods are timed. */
  readonly arrivedAtMs?: number | undefined;
  user: User;
  /** The request body, or an empty array if there is none. */
  body: Uint8Array<ArrayBuffer>;
  readonly warnings: string[];
  /** The request's audit record; absent if it is not audited. */
  audit?: AuditRecord;
  span?: Span;
  /** The UIDs of the request's FlowSchema and priority level; "" for a default that is not stored yet. */
  flow?: { readonly schemaUid: string; readonly levelUid: string };
  /** The time spent in a flow-control queue and in admission webhooks, which the latency SLI leaves out. */
  waitedMs?: number;
  /** Whether the request has changed an object. An eviction or the deletion of a pod takes several writes. */
  hasWritten?: true;
  /** Whether flow control turned the request away. */
  isTerminated?: true;
  /** Set if the request was for a deprecated API. */
  deprecation?: Deprecation;
}

export type Handler = (exchange: Exchange) => Promise<Response>;
/** A middleware that either responds itself or calls `next`. */
export type Filter = (exchange: Exchange, next: Handler) => Promise<Response>;

/** The subresources that upstream treats as long-running. */
const longRunning: ReadonlySet<string> = new Set(["attach", "exec", "log", "portforward", "proxy"]);

export function isLongRunning(info: RequestInfo): boolean {
  if (info.kind === "remote") return info.verb === "watch";
  if (info.kind !== "resource") return false;
  if (info.verb === "watch") return true;
  return longRunning.has(info.subresource);
}

/** Warns the client of a deprecated API, and marks the request for the metrics and the audit log. */
export function noteDeprecation(exchange: Exchange, deprecation: Deprecation | undefined): void {
  if (deprecation === undefined) return;
  exchange.deprecation = deprecation;
  exchange.warnings.push(deprecation.warning);
  if (exchange.audit === undefined) return;
  exchange.audit.annotations["k8s.io/deprecated"] = "true";
  if (deprecation.removedRelease !== "") {
    exchange.audit.annotations["k8s.io/removed-release"] = deprecation.removedRelease;
  }
}

export function isReadOnly(method: string): boolean {
  return method === "GET" || method === "HEAD" || method === "OPTIONS";
}

export interface AuditRecord {
  readonly verdict: AuditDecision;
  /** Milliseconds since 1970. */
  readonly receivedAt: number;
  readonly exchange: Exchange;
  readonly user: User | null;
  impersonated?: User;
  body?: Uint8Array;
  readonly annotations: Record<string, string>;
}
