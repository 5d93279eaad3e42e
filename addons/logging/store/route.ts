import type { Json } from "../../../api/json_value.ts";
import { findIndices, type Index } from "../core/catalogue.ts";
import { parseObject } from "../core/errors.ts";
import type { Ignore } from "../core/options.ts";
import type { ScopedLogReader } from "./reader.ts";
import type { LogStore } from "./store.ts";

/** `greet` needs any user, `read` one namespace's logs, and `inspect` all logs, since it reveals names and counts. */
export type Permission = "greet" | "read" | "inspect" | "write" | "manage";

/** An authorized request. */
export interface RouteContext {
  readonly store: LogStore;
  readonly reader: ScopedLogReader;
  /** Path parameters, or "" if the path has none. */
  readonly index: string;
  readonly name: string;
  /** The URL parameters that the route has declared. */
  readonly query: Readonly<Record<string, string>>;
  readonly body: string;
  readonly ignore: Ignore;
}

export interface Route {
  /** Space-separated HTTP methods. GET implies HEAD. */
  readonly methods: string;
  /** The path pattern, with the named groups `index` and `name`. */
  readonly path: RegExp;
  readonly right: Permission;
  /** The URL parameters that have an effect, space-separated. */
  readonly parameters: string;
  /** Returns a Response, or an object to send as JSON. @throws ElasticsearchError */
  readonly answer: (call: RouteContext) => object | Promise<object>;
}

/** @param path `/INDEX` and `/NAME` are placeholders for a segment, and a trailing `?` makes one optional */
export function route(
  methods: string,
  path: string,
  right: Permission,
  answer: Route["answer"],
  parameters = "",
): Route {
  const pattern = path.replace("/INDEX", "(?:/(?<index>_all|[^_/][^/]*))").replace("/NAME", "(?:/(?<name>[^/]+))");
  return { methods, path: new RegExp(`^${pattern}/?$`), right, answer, parameters };
}

export function indicesOf({ store, index, query }: RouteContext): Index[] {
  return findIndices(store.catalogue, index, query.ignore_unavailable === "true");
}

export function bodyOf({ body }: RouteContext): Json {
  return body.trim() === "" ? {} : parseObject(body, "body");
}
