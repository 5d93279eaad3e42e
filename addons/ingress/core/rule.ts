import type { ByHost } from "./hosts.ts";
import type { HeaderField } from "./message.ts";

/** A routing rule, built from either an Ingress path or a route match. */
export interface Rule {
  readonly source: Source;
  readonly match: Match;
  readonly action: Action;
}

/** A reference to an API object, in the form that Events use. */
export interface Source {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

/** A header or query parameter condition: a string must be equal, and a regex must match. */
export type ValueMatcher = readonly [name: string, value: string | RegExp];

export type PathPattern = Pick<RegExp, "source" | "exec">;

export type PathMatch =
  /** A prefix consists of whole segments and has no trailing slash, so "" matches every path. */
  | { readonly type: "exact" | "prefix"; readonly value: string }
  | { readonly type: "pattern"; readonly value: string; readonly pattern: PathPattern }
  /** Matches the requests that no other rule of the host matches. */
  | { readonly type: "rest"; readonly value: "" };

export interface Match {
  readonly path: PathMatch;
  /** The matching pattern or prefix with the highest rank wins. A prefix must outrank all shorter prefixes. */
  readonly rank: number;
  readonly method?: string | undefined;
  readonly headers: readonly ValueMatcher[];
  readonly query: readonly ValueMatcher[];
}

export interface Action {
  readonly filters: readonly Filter[];
  readonly backends: readonly Backend[];
  /** The status for requests without a valid backend: 503 for Ingresses, 500 for Gateway routes. */
  readonly invalidStatus: number;
  /** The timeout of the whole request; `silenceMs` is the idle timeout. Infinity means no limit. */
  readonly timeoutMs: number;
  readonly silenceMs: number;
  readonly bodyBytesMax: number;
}

export interface Backend {
  readonly weight: number;
  /** The target, or null if the backend reference is invalid. */
  readonly target: Target | null;
  readonly filters: readonly Filter[];
}

export interface Target {
  /** The Service's `namespace/name`. */
  readonly service: string;
  /** The port's name in the EndpointSlices. */
  readonly portName: string;
  readonly isHttp2: boolean;
  readonly isTls: boolean;
}

/** A path rewrite. A `template` may use `$1` to `$9` for the path pattern's capture groups. */
export type PathChange = { readonly type: "full" | "prefix" | "template"; readonly value: string };

export interface HeaderChange {
  readonly remove: ReadonlySet<string>;
  readonly add: readonly HeaderField[];
}

export interface Redirect {
  readonly status: number;
  /** The complete Location, which overrides the fields below. */
  readonly location?: string;
  readonly scheme?: string | undefined;
  readonly host?: string | undefined;
  readonly port?: number | undefined;
  readonly path?: PathChange | undefined;
}

export type Filter =
  | { readonly type: "requestHeaders" | "responseHeaders" } & HeaderChange
  | { readonly type: "redirect" } & Redirect
  /** Redirects plain HTTP requests for these hosts to HTTPS. */
  | { readonly type: "httpsRedirect"; readonly hosts: ByHost<true> }
  | { readonly type: "rewrite"; readonly host?: string | undefined; readonly path?: PathChange | undefined }
  | { readonly type: "mirror"; readonly target: Target; readonly share: number }
  /** An unsupported filter. It fails the request instead of being skipped, because it may protect the backend. */
  | { readonly type: "invalid" };

/** An object has an unsupported value. The message is reported to the object's author. */
export class UnsupportedError extends Error {
  override readonly name = "UnsupportedError";
}
