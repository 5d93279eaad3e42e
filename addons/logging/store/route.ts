import type { Json } from "../../../api/json_value.ts";
import { findIndices, type Index } from "../core/catalogue.ts";
import { parseObject } from "../core/errors.ts";
import type { Reader } from "./reader.ts";
import type { LogStore } from "./store.ts";

/** `read`: some namespace's lines; `inspect`: all lines, whose names and numbers it shows; `greet`: being known. */
export type Right = "greet" | "read" | "inspect" | "write" | "manage";

/** A request that is allowed. */
export interface Call {
  readonly store: LogStore;
  readonly reader: Reader;
  /** Parts of the path, "" where it has none. */
  readonly index: string;
  readonly name: string;
  readonly query: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface Route {
  /** Separated by blanks. GET brings HEAD along. */
  readonly methods: string;
  /** With the groups `index` and `name`. */
  readonly path: RegExp;
  readonly right: Right;
  /** A Response, or a body for JSON. @throws Refusal */
  readonly answer: (call: Call) => object | Promise<object>;
}

/** @param path `/INDEX` and `/NAME` stand for a part, which a `?` after them makes optional */
export function route(methods: string, path: string, right: Right, answer: Route["answer"]): Route {
  const pattern = path.replace("/INDEX", "(?:/(?<index>_all|[^_/][^/]*))").replace("/NAME", "(?:/(?<name>[^/]+))");
  return { methods, path: new RegExp(`^${pattern}/?$`), right, answer };
}

export function indicesOf({ store, index, query }: Call): Index[] {
  return findIndices(store.catalogue, index, query.ignore_unavailable === "true");
}

export function bodyOf({ body }: Call): Json {
  return body.trim() === "" ? {} : parseObject(body, "body");
}
