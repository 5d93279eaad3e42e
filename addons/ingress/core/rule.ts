import type { Field } from "./message.ts";

/** The common form of an Ingress's path and a route's match. */
export interface Rule {
  readonly source: Source;
  readonly match: Match;
  readonly action: Action;
}

/** An object of the API, as events name it. */
export interface Source {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

/** A text is equal, an expression matches. */
export type Test = readonly [name: string, value: string | RegExp];

export type PathMatch =
  /** A prefix is of whole segments, and has no slash at its end: that of all paths is "". */
  | { readonly type: "exact" | "prefix"; readonly value: string }
  | { readonly type: "pattern"; readonly value: string; readonly pattern: RegExp }
  /** Matches the requests that no other rule of the host matches. */
  | { readonly type: "rest"; readonly value: "" };

export interface Match {
  readonly path: PathMatch;
  readonly method?: string | undefined;
  readonly headers: readonly Test[];
  readonly query: readonly Test[];
}

export interface Action {
  readonly filters: readonly Filter[];
  readonly backends: readonly Backend[];
  /** For requests whose backend is none or invalid: 503 of Ingresses, 500 of routes. */
  readonly invalidStatus: number;
  /** For the whole exchange, and without a byte; Infinity: no limit. */
  readonly timeoutMs: number;
  readonly silenceMs: number;
  readonly bodyBytesMax: number;
}

export interface Backend {
  readonly weight: number;
  /** Null: invalid. */
  readonly target: Target | null;
  readonly filters: readonly Filter[];
}

export interface Target {
  /** `namespace/name` */
  readonly service: string;
  /** As EndpointSlices call it. */
  readonly portName: string;
  readonly isHttp2: boolean;
  readonly isTls: boolean;
}

/** `template` has `$1` to `$9` for the groups of the path's pattern. */
export type PathChange = { readonly type: "full" | "prefix" | "template"; readonly value: string };

export interface HeaderChange {
  readonly remove: ReadonlySet<string>;
  readonly add: readonly Field[];
}

export interface Redirect {
  readonly status: number;
  /** All of it, in place of the parts. */
  readonly location?: string;
  readonly scheme?: string | undefined;
  readonly host?: string | undefined;
  readonly port?: number | undefined;
  readonly path?: PathChange | undefined;
}

export type Filter =
  | { readonly type: "requestHeaders" | "responseHeaders" } & HeaderChange
  | { readonly type: "redirect" } & Redirect
  | { readonly type: "rewrite"; readonly host?: string | undefined; readonly path?: PathChange | undefined }
  | { readonly type: "mirror"; readonly target: Target; readonly share: number }
  /** One that cannot be carried out. It may be what guards the backend, so it is not skipped. */
  | { readonly type: "invalid" };

/** A value of an object that cannot be served; the message is for its author. */
export class UnsupportedError extends Error {
  override readonly name = "UnsupportedError";
}
